#pragma once
// What the handlers of the private mirror APIs share. Shells: they ask the deciders of this folder
// and act on partitions and the metadata log.

#include "broker/api/partition_lookup.hpp"
#include "broker/api/reply.hpp"
#include "broker/api/request_context.hpp"
#include "broker/api/services.hpp"
#include "broker/failover/fence.hpp"
#include "broker/failover/hold.hpp"
#include "broker/failover/lease_holder.hpp"
#include "broker/failover/link_state.hpp"
#include "broker/failover/live_mirrors.hpp"
#include "broker/failover/published_view.hpp"
#include "broker/failover/ready_standbys.hpp"
#include "broker/failover/standby_watch.hpp"
#include "broker/failover/unreadable_records.hpp"
#include "broker/mirrored/appends_under_way.hpp"
#include "broker/mirrored/origin_index.hpp"
#include "common/kafka/messages/mirror_append.hpp"
#include "common/kafka/messages/mirror_promote.hpp"
#include "common/kafka/messages/mirror_queries.hpp"
#include "common/kafka/messages/mirror_roots.hpp"
#include "common/runtime/per_shard.hpp"

#include <map>
#include <memory>
#include <string>
#include <string_view>

namespace sealane::broker {

// One link's promotion as the active controller goes about it. Whoever asks for it waits for the
// same one.
struct Promotion {
    explicit Promotion(runtime::WaitQueue& waits) : changed(waits) {}
    bool running = true;
    // Where the partitions were opened, once they are.
    std::optional<std::vector<kafka::AlterMirrorLinkResponse::PromotedPartition>> done;
    Error trouble{ErrorCode::kNone};  // why it is not done yet
    runtime::Event changed;
};

struct MirrorServices {
    explicit MirrorServices(Services& services)
        : broker(services),
          leases(services, fences),
          appends(services.world, services.world.waits()) {}

    Services& broker;
    PublishedView<LinkTable> links{broker.metadata};
    PublishedView<FenceTable> fences{broker.metadata};
    PublishedView<HoldTable> holds{broker.metadata};
    LeaseHolder leases;
    StandbyWatch watch{broker, links};
    ReadyStandbys ready_standbys;
    LiveMirrors live_mirrors;
    runtime::PerShard<AppendsUnderWay> appends;  // by the partition's owner
    // As the witness of a pair, by link: from when this process gives the source leases.
    std::map<std::string, Instant> leases_from;
    // As the primary of a pair, by link: until when a mirror vouches that the standby is ready.
    std::map<std::string, Instant> successor_until;
    WallTime started = broker.world.wall();
    bool is_registered = false;  // this process, so that the image shows its restart
    std::map<std::string, std::shared_ptr<Promotion>, std::less<>> promotions;

    [[nodiscard]] const LinkTable& table() { return links.get(); }
    [[nodiscard]] const Status& check_readable() {
        checked_.run(broker.metadata, [this] { (void)unreadable_.check(broker.metadata.image()); });
        return unreadable_.last_result();
    }
    [[nodiscard]] runtime::ShardId shard_of(std::string_view topic, PartitionId partition) const {
        return owner_of(broker, topic, partition);
    }
    // The partition if this node leads it: kUnknownTopicOrPartition, kNotLeaderOrFollower.
    [[nodiscard]] Result<PartitionPtr> led(std::string_view topic, PartitionId partition) const;
    // At the active controller only.
    [[nodiscard]] GivenLeases& given() {
        given_.rule(broker.quorum.epoch(), broker.world.now());
        return given_;
    }

 private:
    GivenLeases given_;
    OncePerImage checked_;
    UnreadableRecords unreadable_;
};

// One function per API; `mirror` outlives every call.
[[nodiscard]] runtime::Task<Reply<kafka::MirrorPositionsResponse>> mirror_positions(
    MirrorServices& mirror, kafka::MirrorPositionsRequest request
);
[[nodiscard]] runtime::Task<Reply<kafka::MirrorAppendResponse>> mirror_append(
    MirrorServices& mirror, kafka::MirrorAppendRequest request
);
[[nodiscard]] runtime::Task<Reply<kafka::MirrorLinksResponse>> mirror_links(
    MirrorServices& mirror, kafka::MirrorLinksRequest request
);
[[nodiscard]] runtime::Task<Reply<kafka::AlterMirrorLinkResponse>> alter_mirror_link(
    MirrorServices& mirror, kafka::AlterMirrorLinkRequest request
);
[[nodiscard]] runtime::Task<Reply<kafka::MirrorTranslateResponse>> mirror_translate(
    MirrorServices& mirror, kafka::MirrorTranslateRequest request
);
[[nodiscard]] runtime::Task<Reply<kafka::PartitionDigestResponse>> partition_digest(
    MirrorServices& mirror, kafka::PartitionDigestRequest request
);
[[nodiscard]] runtime::Task<Reply<kafka::MirrorRunsResponse>> mirror_runs(
    MirrorServices& mirror, kafka::MirrorRunsRequest request
);
[[nodiscard]] runtime::Task<Reply<kafka::MirrorRootsResponse>> mirror_roots(
    MirrorServices& mirror, kafka::MirrorRootsRequest request
);
[[nodiscard]] runtime::Task<Reply<kafka::AlterMirrorLeaseResponse>> alter_mirror_lease(
    MirrorServices& mirror, kafka::AlterMirrorLeaseRequest request
);
// At a leader: ends the filling of its partitions of a link that is promoting.
[[nodiscard]] runtime::Task<kafka::MirrorPromoteResponse> mirror_promote(
    MirrorServices& mirror, kafka::MirrorPromoteRequest request
);

// Runs until the broker stops.
[[nodiscard]] runtime::Task<void> end_abandoned_transactions(MirrorServices& mirror);

// At the active controller, of a link that is promoting. kBusy: its source may still be written.
[[nodiscard]] Status check_leases_ended(MirrorServices& mirror, const LinkState& link);
// At the active controller: promotes a link in state promoting, for as long as that takes and this
// node is the controller. The one that runs already, if it does.
[[nodiscard]] std::shared_ptr<Promotion> begin_promotion(MirrorServices& mirror, std::string link);
// Goes on with every promotion that a crash or a change of controller interrupted. Does nothing
// where this node is not the active controller.
void resume_promotions(MirrorServices& mirror);

}  // namespace sealane::broker
