// Transactions that the source of a link had open when its target took over. Their coordinator is
// in the other cluster and never ends them here, so the leaders of the target do: aborted, in their
// own leadership, behind everything that was carried. The coordinator of a pair comes along, and
// its transactions continue if nothing was lost.

#include "broker/api/local_call.hpp"
#include "broker/failover/pair_takeover.hpp"
#include "broker/failover/promotion_plan.hpp"
#include "broker/metadata/settle_images.hpp"
#include "broker/mirrored/mirror_services.hpp"
#include "broker/transactions/drawn_producer_id.hpp"
#include "common/kafka/messages/transaction_admin.hpp"

#include <algorithm>
#include <vector>

namespace sealane::broker {
namespace {

using runtime::Task;

constexpr Duration kTryAgain = 200ms;

using Open = std::vector<std::pair<ProducerId, ProducerEntry>>;

// As a coordinator has its markers written.
Task<Status> abort(Services& broker, TopicPartition partition, Open open) {
    kafka::WriteTxnMarkersRequest request;
    for (const auto& [id, producer] : open) {
        auto& marker = request.markers.emplace_back();
        marker.producer_id = id;
        marker.producer_epoch = producer.epoch;
        marker.transaction_result = false;
        marker.coordinator_epoch = std::max(0, producer.coordinator_epoch);
        auto& topic = marker.topics.emplace_back();
        topic.name = partition.topic;
        topic.partition_indexes = {partition.partition};
    }
    const LocalCaller caller{broker.registry, broker.config.node_id, broker.world};
    SEALANE_CO_TRY(const auto answer, co_await local_call(caller, std::move(request)));
    for (const auto& marker : answer.markers) {
        const ErrorCode error = marker.topics.front().partitions.front().error_code;
        if (error != ErrorCode::kNone) co_return fail(error, partition.to_string());
    }
    co_return Status{};
}

// What clients have begun here has a coordinator here. Not so what they had begun before this
// cluster followed: it has ended, and its markers may have been cut.
Task<Status> end_in(Services& broker, const LinkState& link, PartitionPtr partition, Offset end) {
    Open open;
    for (const auto& [id, producer] : partition->producers().entries()) {
        const Offset start = producer.open_transaction_start;
        if (!producer.in_transaction() || start >= end) continue;
        if (is_drawn(id) && keeps_open_transactions(link)) continue;
        const LeaderEpoch epoch = partition->epochs().epoch_at(start);
        const bool is_own = is_own_epoch(epoch, broker.cluster_id, link.source_cluster_id);
        if (link.reopened && is_own) continue;
        open.emplace_back(id, producer);
    }
    if (open.empty()) co_return Status{};
    SEALANE_CO_CHECK(co_await abort(broker, partition->id(), open));
    broker.world.log("mirrored")
        .info(
            "aborted transactions of the old primary",
            {{"partition", partition->id().to_string()}, {"transactions", open.size()}}
        );
    co_return Status{};
}

// Whether this node leads the partition, in the leadership that the image has: epochs of an earlier
// one are the source's.
bool is_led(const Partition& partition, const Image& image, const kafka::MirrorLinkEnd& end) {
    const auto topic = image.topic(end.topic);
    const auto index = static_cast<std::size_t>(end.partition_index.value);
    return topic != nullptr && index < topic->partitions.size() && partition.leads() &&
           partition.topic_id() == topic->id &&
           (end.topic_id.is_zero() || end.topic_id == topic->id) &&
           partition.leader_epoch() == topic->partitions[index].leader_epoch;
}

// False: something is left to do.
Task<bool> end_all(MirrorServices& mirror, std::shared_ptr<const Image> image) {
    bool done = true;
    const LinkTable links = LinkTable::of(*image);
    for (const auto& [name, link] : links.links()) {
        if (!kafka::has_opened(link.state)) continue;
        for (const kafka::MirrorLinkEnd& end : link.ends) {
            const PartitionPtr partition =
                mirror.broker.partitions.find(end.topic, end.partition_index);
            if (partition == nullptr || !is_led(*partition, *image, end)) continue;
            // Retention may have deleted all records of an open transaction.
            if (partition->producers().last_stable(end.end_offset) >= end.end_offset) continue;
            const Status ended = co_await end_in(mirror.broker, link, partition, end.end_offset);
            done = done && ended;
        }
    }
    co_return done;
}

}  // namespace

Task<void> end_abandoned_transactions(MirrorServices& mirror) {
    return settle_images(
        mirror.broker.metadata,
        mirror.broker.tasks,
        kTryAgain,
        [&mirror](MetadataStore::ImagePtr image) { return end_all(mirror, std::move(image)); }
    );
}

}  // namespace sealane::broker
