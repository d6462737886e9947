// What becomes of a pair's groups when their log has changed clusters.

#include "broker/groups/coordinator_core.hpp"

#include <algorithm>

namespace sealane::broker::groups {
namespace {

// A partition that was added too late to be replicated ends at 0. Offsets of a topic that is
// missing altogether are deleted by follow_topics().
Offset end_at_takeover(const std::map<TopicPartition, Offset>& ends, const TopicPartition& which) {
    if (const auto found = ends.find(which); found != ends.end()) return found->second;
    return ends.contains({which.topic, PartitionId(0)}) ? Offset(0) : Offset(INT64_MAX);
}

}  // namespace

void CoordinatorCore::translate_topic_ids(const std::map<Uuid, Uuid>& ids) {
    if (ids.empty()) return;
    shares_.translate_topic_ids(ids);
    const auto translate = [&](const Group& group, Offsets& offsets) {
        for (auto& [partition, value] : offsets) {
            const auto own = ids.find(value.topic_id);
            if (own == ids.end()) continue;
            forget({group.id, partition, value});
            value.topic_id = own->second;
            ++topics_[{partition.topic, value.topic_id}];
        }
    };
    for (auto& [id, group] : groups_) {
        translate(group, group.offsets);
        for (auto& [producer, pending] : group.pending) translate(group, pending.offsets);
    }
}

void CoordinatorCore::adapt(
    const PairTakeover& takeover, WallTime wall, std::size_t limit, Effects& out
) const {
    ShareGroups::Records of_shares;
    const auto end_of = [&](const TopicPartition& which) {
        return end_at_takeover(takeover.ends, which);
    };
    shares_.adapt(end_of, takeover.kind == PairTakeover::Kind::kLossless, limit, of_shares);
    add_records(std::move(of_shares), out);
    for (const auto& [id, group] : groups_) {
        if (out.records.size() >= limit) return;
        if (takeover.kind != PairTakeover::Kind::kLossless) remove_all_members(group, wall, out);
        lower_offsets(group, takeover.ends, out);
    }
}

// A member that continued from its own position could skip the new primary's first records. A group
// of either protocol becomes an empty classic one, whose offsets are retained from now on.
void CoordinatorCore::remove_all_members(const Group& group, WallTime wall, Effects& out) {
    const bool has_classic = group.persisted && !group.persisted->members.empty();
    if (!has_classic && (!group.consumer || group.consumer->members().empty())) return;
    GroupMetadata empty;
    empty.state_since = wall;
    if (group.consumer) {
        empty.protocol_type = "consumer";
        empty.generation = GroupGeneration(group.consumer->epoch() + 1);
        for (ConsumerRecord& record : group.consumer->tombstones(group.id))
            out.records.emplace_back(std::move(record));
    }
    if (has_classic) {
        empty.protocol_type = group.persisted->protocol_type;
        empty.generation = group.persisted->generation + 1;
    }
    out.records.emplace_back(GroupRecord{group.id, std::move(empty)});
}

// The offset of an open transaction cannot be changed, but a later record supersedes it. The group
// then stays where it was, because the transaction may still be aborted.
void CoordinatorCore::lower_offsets(
    const Group& group, const std::map<TopicPartition, Offset>& ends, Effects& out
) {
    std::set<TopicPartition> beyond;
    for (const auto& [partition, value] : group.offsets)
        if (value.offset > end_at_takeover(ends, partition)) beyond.insert(partition);
    for (const auto& [producer, pending] : group.pending) {
        for (const auto& [partition, value] : pending.offsets) {
            const auto committed = group.offsets.find(partition);
            const bool counts =
                committed == group.offsets.end() || committed->second.position < value.position;
            if (counts && value.offset > end_at_takeover(ends, partition)) beyond.insert(partition);
        }
    }
    for (const TopicPartition& partition : beyond) {
        OffsetRecord record{group.id, partition, std::nullopt};
        if (const auto committed = group.offsets.find(partition);
            committed != group.offsets.end()) {
            CommittedOffset& value = record.value.emplace(committed->second);
            value.offset = std::min(value.offset, end_at_takeover(ends, partition));
            value.leader_epoch = kNoLeaderEpoch;
            ++value.committed.ms;  // an equal value would keep its place in the order of the log
        }
        out.records.emplace_back(std::move(record));
    }
}

}  // namespace sealane::broker::groups
