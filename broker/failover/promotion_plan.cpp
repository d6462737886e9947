#include "broker/failover/promotion_plan.hpp"

#include "broker/failover/far_fence.hpp"
#include "broker/failover/rejoin.hpp"
#include "broker/failover/standby_retention.hpp"
#include "broker/failover/sync_coverage.hpp"
#include "broker/log/epoch_turns.hpp"
#include "broker/metadata/producer_id_blocks.hpp"
#include "broker/metadata/replica_sets.hpp"
#include "common/base/mutants.hpp"

#include <algorithm>

namespace sealane::broker {
namespace {

// The old writer may go on for a while and count its own elections, and both sides may take over
// without having all of the other's records: each begins at multiples that only it uses.
bool is_own_multiple(std::int32_t multiple, std::string_view own_id, std::string_view source_id) {
    const bool takes_even = own_id < source_id;
    return takes_even == (multiple % 2 == 0);
}

// Calls `visit(id, state)` for every partition of the link's topics; ends at its first error.
template <class Visit>
Status for_each_partition(const Image& image, const LinkState& link, Visit visit) {
    for (const kafka::MirrorLinkTopic& bound : link.topics) {
        const Image::TopicPtr topic = image.topic(bound.target_topic);
        if (topic == nullptr) continue;
        for (std::size_t i = 0; i < topic->partitions.size(); ++i) {
            const PartitionId index(static_cast<std::int32_t>(i));
            SEALANE_CHECK(visit(TopicPartition{topic->name, index}, topic->partitions[i]));
        }
    }
    return {};
}

// A replica that was away during a rejoin must not bring the truncated records back in an election.
// Records that only it has were not salvaged, so it sets those aside.
void give_up_absent_tails(
    Records& records, const Uuid& topic, PartitionId id, const PartitionState& state
) {
    kafka::PartitionChangeRecord record;
    record.topic_id = topic;
    record.partition_id = id;
    for (const BrokerId absent : without(state.replicas, state.isr)) {
        const ReplicaTail tail = state.tail_of(absent);
        if (is_decided(tail)) continue;
        const auto next =
            tail == ReplicaTail::kUncompared ? ReplicaTail::kCompared : ReplicaTail::kSalvaged;
        record.tails.push_back({absent, std::to_underlying(next)});
    }
    if (!record.tails.empty()) records.emplace_back(std::move(record));
}

}  // namespace

LeaderEpoch first_epoch_of(
    std::int32_t reign, LeaderEpoch last, std::string_view own_id, std::string_view other_id
) {
    if (SEALANE_MUTANT("shared-epochs")) return last + 1;
    // Two multiples for each reign, one for either cluster.
    std::int32_t multiple = std::max(last.value / kEpochsOfOneTurn + 1, 2 * reign - 1);
    if (!is_own_multiple(multiple, own_id, other_id)) ++multiple;
    return LeaderEpoch(multiple * kEpochsOfOneTurn);
}

bool is_own_epoch(LeaderEpoch epoch, std::string_view own_id, std::string_view source_id) {
    const std::int32_t multiple = epoch.value / kEpochsOfOneTurn;
    return multiple > 0 && is_own_multiple(multiple, own_id, source_id);
}

Result<std::map<BrokerId, std::vector<TopicPartition>>> partitions_to_open(
    const Image& image, std::string_view name
) {
    const LinkTable links = LinkTable::of(image);
    const LinkState* link = links.find(name);
    if (link == nullptr) return fail(ErrorCode::kResourceNotFound, "no link of this name");
    std::map<BrokerId, std::vector<TopicPartition>> by_leader;
    const auto visit = [&](TopicPartition id, const PartitionState& state) -> Status {
        if (state.leader == kNoBroker)
            return fail(ErrorCode::kLeaderNotAvailable, id.to_string() + " has no leader");
        by_leader[state.leader].push_back(std::move(id));
        return {};
    };
    SEALANE_CHECK(for_each_partition(image, *link, visit));
    return by_leader;
}

Result<Records> end_promotion(
    const Image& image,
    std::string_view name,
    const std::vector<OpenedPartition>& opened,
    std::string_view own_id,
    const TopicConfig& defaults
) {
    const LinkTable links = LinkTable::of(image);
    const LinkState* link = links.find(name);
    if (link == nullptr) return fail(ErrorCode::kResourceNotFound, "no link of this name");
    if (kafka::has_opened(link->state)) return Records{};
    if (!kafka::is_changing_role(link->state))
        return fail(ErrorCode::kInvalidRequest, "the link is not being promoted");
    Records records;
    std::vector<kafka::MirrorLinkEnd> ends;
    std::int64_t used_below = 0;
    const std::int32_t reign = reign_over(image, link->topics);
    const bool gives_up_far = link->reopened && is_failback_link(FenceTable::of(image), *link);
    const auto above_unheard = [&](LeaderEpoch known) {
        if (link->source_reign > 0) return above_unheard_near_epochs(known);
        return gives_up_far ? above_unheard_far_epochs(known) : known;
    };
    std::map<TopicPartition, const OpenedPartition*> by_id;
    for (const OpenedPartition& one : opened) by_id.emplace(one.id, &one);
    const auto visit = [&](const TopicPartition& id, const PartitionState& state) -> Status {
        const OpenedPartition* const answer = by_id[id];
        const bool holds = answer != nullptr && answer->leader_epoch == state.leader_epoch &&
                           answer->partition_epoch == state.partition_epoch;
        if (!holds)
            return fail(ErrorCode::kFencedLeaderEpoch, id.to_string() + " has changed meanwhile");
        // Always a new leadership: it begins where every in-sync replica was found to end.
        const LeaderEpoch above =
            std::max({answer->last_record_epoch, state.leader_epoch, link->source_epoch});
        const LeaderEpoch first =
            link->rejoining
                ? above + 1
                : first_epoch_of(reign, above_unheard(above), own_id, link->source_cluster_id);
        SEALANE_TRY(auto raised, raise_leader_epoch(image, id, first));
        for (MetadataRecord& record : raised) records.push_back(std::move(record));
        if (link->rejoining)
            give_up_absent_tails(records, image.topic(id.topic)->id, id.partition, state);
        used_below = std::max(used_below, answer->next_producer_id);
        ends.push_back(
            {id.topic,
             id.partition,
             answer->end,
             image.topic(id.topic)->id,
             answer->open_since,
             answer->start,
             first}
        );
        return {};
    };
    SEALANE_CHECK(for_each_partition(image, *link, visit));
    for (MetadataRecord& record : keep_producer_ids_apart(image, own_id, used_below))
        records.push_back(std::move(record));
    kafka::SyncCoverage coverage = sync_coverage(image, *link, defaults);
    coverage.aborted_partitions = static_cast<std::int32_t>(
        std::ranges::count_if(opened, &OpenedPartition::has_ordinary_transaction)
    );
    auto finished = finish_promotion(image, name, std::move(ends), coverage);
    if (!finished) return fail(ErrorCode::kUnknownServerError, "the link cannot be written");
    records.push_back(*std::move(finished));
    if (link->rejoining) return records;
    for (MetadataRecord& record : keep_retention(image, *link, defaults))
        records.push_back(std::move(record));
    SEALANE_TRY(auto lifted, lift_fences(image, *link));
    for (MetadataRecord& record : lifted) records.push_back(std::move(record));
    return records;
}

}  // namespace sealane::broker
