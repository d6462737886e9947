#pragma once
// The one rejoin, which makes a fenced primary the standby. The command line and the old primary's
// mirror both run it. It can be rerun after an interruption at any point.
//
//   fenced --compare()--> compared --save()--> saved --truncate()--> following

#include "common/kafka/messages/mirror.hpp"
#include "common/link/new_primary.hpp"
#include "common/link/salvage_keeper.hpp"

namespace sealane::client {

struct RejoinOrder {
    SalvagedFailover failover;
    std::string reverse_link;  // over which the old primary will follow
    failover::SharedTopics shared;
    failover::TopicTest replicates;  // whether the reverse link covers a topic
    // The reverse link will delete what lies before the new primary's log starts.
    bool follows_log_start = false;
    // No operator has read the plan, so topics are set aside instead of being deleted.
    bool is_unattended = false;
    // Kafka has no digests, and its offsets may differ, so the caller decides where to truncate.
    bool has_kafka = false;
    // Set for a standby that follows already, to the epoch of its link. The caller compares the
    // logs.
    std::optional<std::int32_t> standby_epoch = std::nullopt;
};

struct RejoinComparison {
    std::vector<failover::RejoinTopic> topics;
    failover::LinkEnds common;  // where the logs diverge
    failover::LinkEnds cuts;    // where the old primary is truncated
    std::map<TopicPartition, Offset> old_ends;
    std::vector<SalvagePart> parts;
    bool cuts_nothing = false;  // so no group offset can be above a truncation
    // The records in `parts` that a synchronous pair should not have lost. Empty for other links.
    std::optional<std::int64_t> missing_records;
    // The primary of a synchronous pair had continued alone, so it may also have changed topics.
    bool was_alone = false;
};

// Writers wait for the rejoin of a switchover, whose logs the link has just found to be equal.
// A far standby may have read another cluster of its pair than the one that rejoins.
enum class RejoinAfter : std::uint8_t { kFailover, kSwitchover, kFarFailover };

class Rejoin {
 public:
    // Removes the records that reach the new primary in another way.
    using Exclusion = std::function<runtime::Task<Status>(std::vector<SalvagePart>&)>;

    // `timeout` limits each step, and not the whole rejoin.
    Rejoin(ClusterClient& old_primary, NewPrimary& new_primary, RejoinOrder order, Duration timeout)
        : old_(old_primary), new_(new_primary), order_(std::move(order)), timeout_(timeout) {}

    // Changes nothing.
    [[nodiscard]] runtime::Task<Result<RejoinComparison>> compare(
        std::vector<kafka::MirrorLinkTopic> fenced,
        Exclusion exclude = {},
        RejoinAfter after = RejoinAfter::kFailover
    );
    // Salvages the parts, reports the missing records, and gives both clusters the same topics.
    // Returns how many records this run has salvaged.
    [[nodiscard]] runtime::Task<Result<std::int64_t>> save(
        const RejoinComparison& plan, std::optional<SalvagedFailover> kept_as = std::nullopt
    );
    // The new primary must need its lease again before this, because a standby can take over.
    [[nodiscard]] runtime::Task<Status> truncate(const RejoinComparison& plan);

 private:
    [[nodiscard]] Instant deadline() const { return old_.world().now() + timeout_; }
    [[nodiscard]] runtime::Task<Result<kafka::MirrorLinksResponse::Fence>> read_fence();
    [[nodiscard]] runtime::Task<Status> count_parts(RejoinComparison& plan);
    [[nodiscard]] runtime::Task<Status> check_still_fenced(const RejoinComparison& plan);
    [[nodiscard]] runtime::Task<Status> lower_groups(const RejoinComparison& plan);
    [[nodiscard]] runtime::Task<Status> add_to_new_primary(const failover::RejoinTopic& topic);
    [[nodiscard]] runtime::Task<Status> remove_from_old_primary(std::string topic);
    [[nodiscard]] runtime::Task<Status> remove_from_standby(const failover::RejoinTopic& topic);
    [[nodiscard]] runtime::Task<Status> alter_reverse_link(kafka::AlterMirrorLinkRequest request);

    ClusterClient& old_;
    NewPrimary& new_;
    RejoinOrder order_;
    Duration timeout_;
};

}  // namespace sealane::client
