// The stored state of share groups: what leaders, administrators and takeovers change.

#include "broker/groups/share/share_groups.hpp"
#include "broker/groups/share/share_snapshot.hpp"
#include "common/base/coverage_marks.hpp"

#include <algorithm>

namespace sealane::broker::groups {
namespace {

using StoredTopic = kafka::ShareGroupValue::Topic;

ChangeSharesReply share_group_in_use() {
    return {ErrorCode::kNonEmptyGroup, "The share group has members. Stop them first."};
}

SharePartitionRecord share_partition_record(
    const std::string& group_id,
    const TopicPartition& partition,
    std::optional<kafka::SharePartitionValue> value
) {
    return {{group_id, partition.topic, partition.partition}, std::move(value)};
}

ShareStart share_start_of(
    const TopicPartition& partition, const kafka::SharePartitionValue& value
) {
    const kafka::ShareSnapshot& snapshot = value.snapshot;
    return {
        partition, value.topic_id, snapshot.start, settled_count(snapshot), snapshot.last_epoch
    };
}

}  // namespace

void ShareGroups::apply(const ShareRecord& record) {
    const std::string& id = std::visit(
        [](const auto& typed) -> const std::string& { return typed.key.group_id; }, record
    );
    Group& group = groups_[id];
    if (const auto* change = std::get_if<ShareGroupRecord>(&record)) {
        group.stored = change->value;
    } else if (const auto& [key, value] = std::get<SharePartitionRecord>(record); value) {
        group.partitions[{key.topic, key.partition}] = *value;
    } else {
        group.partitions.erase({key.topic, key.partition});
    }
    if (!group.stored && group.partitions.empty() && group.members.empty()) groups_.erase(id);
}

void ShareGroups::add_topic(kafka::ShareGroupValue& value, StoredTopic topic) {
    const auto at = std::ranges::lower_bound(value.topics, topic.name, {}, &StoredTopic::name);
    if (at == value.topics.end() || at->name != topic.name) {
        value.topics.insert(at, std::move(topic));
    } else if (at->id != topic.id) {
        *at = std::move(topic);
    }
}

StoreSharesReply ShareGroups::store(StoreSharesRequest request, Records& out) const {
    StoreSharesReply reply;
    for (StoreSharesRequest::Partition& asked : request.partitions)
        reply.partitions.push_back(store_one(std::move(asked), out));
    return reply;
}

StoreSharesReply::Partition ShareGroups::store_one(
    StoreSharesRequest::Partition asked, Records& out
) const {
    kafka::SharePartitionValue& value = asked.value;
    if (value.claim.is_zero() || !is_well_formed(value.snapshot))
        return {ErrorCode::kInvalidRequest};
    const Group* const group = find(asked.key.group_id);
    const kafka::SharePartitionValue* stored = nullptr;
    if (group != nullptr) {
        const auto found = group->partitions.find({asked.key.topic, asked.key.partition});
        if (found != group->partitions.end() && found->second.topic_id == value.topic_id)
            stored = &found->second;
    }
    if (!asked.is_claim()) {
        if (stored == nullptr || stored->claim != value.claim)
            return {ErrorCode::kFencedStateEpoch};
        // A write that has timed out may arrive after its successor.
        if (value.version > stored->version)
            out.emplace_back(SharePartitionRecord{std::move(asked.key), std::move(value)});
        return {};
    }
    if (group == nullptr || !group->stored) return {ErrorCode::kGroupIdNotFound};
    const auto topic = std::ranges::find(group->stored->topics, value.topic_id, &StoredTopic::id);
    if (topic == group->stored->topics.end() || topic->name != asked.key.topic)
        return {ErrorCode::kUnknownTopicOrPartition};
    value.snapshot = stored == nullptr ? kafka::ShareSnapshot{} : stored->snapshot;
    StoreSharesReply::Partition reply{
        ErrorCode::kNone, value.snapshot, asked.key.partition.value >= topic->initial_partitions
    };
    if (stored == nullptr || stored->claim != value.claim)
        out.emplace_back(SharePartitionRecord{std::move(asked.key), std::move(value)});
    return reply;
}

ChangeSharesReply ShareGroups::reset(const ResetSharesRequest& request, Records& out) const {
    const Group absent;
    const Group& group = knows(request.group_id) ? *find(request.group_id) : absent;
    if (group.is_in_use()) return share_group_in_use();
    if (request.starts.empty()) return {};
    kafka::ShareGroupValue value = group.stored.value_or(kafka::ShareGroupValue{});
    for (const ShareStart& start : request.starts) {
        // A link may not have set the topic's other partitions yet, so they must not start at their
        // end.
        add_topic(value, {start.partition.topic, start.topic_id, 0});
        const kafka::SharePartitionValue fresh{
            .topic_id = start.topic_id, .snapshot = {start.offset}
        };
        const auto stored = group.partitions.find(start.partition);
        if (stored == group.partitions.end() || stored->second != fresh)
            out.emplace_back(share_partition_record(request.group_id, start.partition, fresh));
    }
    if (value != group.stored)
        out.emplace_back(ShareGroupRecord{{request.group_id}, std::move(value)});
    return {};
}

ChangeSharesReply ShareGroups::delete_topics(const DeleteSharesRequest& request, Records& out)
    const {
    const Group* const group = find(request.group_id);
    if (group == nullptr || !group->stored)
        return {ErrorCode::kGroupIdNotFound, "Share group " + request.group_id + " not found."};
    if (group->is_in_use()) return share_group_in_use();
    ChangeSharesReply reply{.unknown_topics = request.topics};
    kafka::ShareGroupValue value = *group->stored;
    for (const StoredTopic& topic : value.topics) reply.unknown_topics.erase(topic.name);
    if (std::erase_if(value.topics, [&](const StoredTopic& topic) {
            return request.topics.contains(topic.name);
        }) > 0)
        out.emplace_back(ShareGroupRecord{{request.group_id}, std::move(value)});
    for (const auto& [partition, stored] : group->partitions)
        if (request.topics.contains(partition.topic))
            out.emplace_back(share_partition_record(request.group_id, partition, std::nullopt));
    return reply;
}

ErrorCode ShareGroups::delete_group(const std::string& group_id, Records& out) const {
    const Group* const group = find(group_id);
    if (group == nullptr) return ErrorCode::kGroupIdNotFound;
    if (group->is_in_use()) return ErrorCode::kNonEmptyGroup;
    for (const auto& [partition, stored] : group->partitions)
        out.emplace_back(share_partition_record(group_id, partition, std::nullopt));
    out.emplace_back(ShareGroupRecord{{group_id}, std::nullopt});
    return ErrorCode::kNone;
}

void ShareGroups::follow_topics(const TopicIds& ids, std::size_t limit, Records& out) const {
    const auto is_deleted = [&ids](const StoredTopic& topic) {
        return ids(topic.name) != topic.id;
    };
    for (const auto& [id, group] : groups_) {
        for (const auto& [partition, stored] : group.partitions) {
            if (out.size() >= limit) return;
            if (ids(partition.topic) != stored.topic_id)
                out.emplace_back(share_partition_record(id, partition, std::nullopt));
        }
        if (out.size() >= limit) return;
        if (!group.stored || std::ranges::none_of(group.stored->topics, is_deleted)) continue;
        kafka::ShareGroupValue value = *group.stored;
        std::erase_if(value.topics, is_deleted);
        out.emplace_back(ShareGroupRecord{{id}, std::move(value)});
    }
}

void ShareGroups::translate_topic_ids(const std::map<Uuid, Uuid>& ids) {
    const auto translate = [&ids](Uuid& id) {
        if (const auto own = ids.find(id); own != ids.end()) id = own->second;
    };
    for (auto& [id, group] : groups_) {
        for (auto& [partition, stored] : group.partitions) translate(stored.topic_id);
        if (!group.stored) continue;
        for (StoredTopic& topic : group.stored->topics) translate(topic.id);
    }
}

void ShareGroups::adapt(const EndOf& end_of, bool is_lossless, std::size_t limit, Records& out)
    const {
    for (const auto& [id, group] : groups_) {
        for (const auto& [partition, stored] : group.partitions) {
            if (out.size() >= limit) return;
            kafka::SharePartitionValue value{
                .topic_id = stored.topic_id,
                .snapshot = truncated(stored.snapshot, end_of(partition))
            };
            if (value.snapshot.ranges != stored.snapshot.ranges)
                SEALANE_MARK("takeover-truncates-share-ranges");
            // They may show the leader an earlier truncation, of which the coordinator knows
            // nothing.
            value.snapshot.last_epoch = stored.snapshot.last_epoch;
            value.snapshot.last_epoch_start = stored.snapshot.last_epoch_start;
            if (value != stored)
                out.emplace_back(share_partition_record(id, partition, std::move(value)));
        }
        if (out.size() >= limit) return;
        if (is_lossless || !group.stored) continue;
        // The first snapshot of a partition may have been lost.
        kafka::ShareGroupValue value = *group.stored;
        for (StoredTopic& topic : value.topics) topic.initial_partitions = 0;
        value.may_lack_topics = true;
        // Its members may be at a far standby, whose link must be able to reset the group.
        value.has_members = false;
        if (value != group.stored) out.emplace_back(ShareGroupRecord{{id}, std::move(value)});
    }
}

std::vector<ShareStart> ShareGroups::starts(
    const std::string& group_id, const TopicCatalog& catalog
) const {
    std::vector<ShareStart> all;
    const Group* const group = find(group_id);
    if (group == nullptr || !group->stored) return all;
    for (const StoredTopic& topic : group->stored->topics) {
        const auto known = catalog.find(topic.name);
        for (std::int32_t i = 0; known && known->id == topic.id && i < known->partitions; ++i) {
            const TopicPartition partition{topic.name, PartitionId(i)};
            const auto stored = group->partitions.find(partition);
            const bool is_stored = stored != group->partitions.end() &&
                                   stored->second.topic_id == topic.id &&
                                   stored->second.snapshot.start != kNoOffset;
            const Offset unstored = i >= topic.initial_partitions ? Offset(0) : kNoOffset;
            all.push_back(
                is_stored ? share_start_of(partition, stored->second)
                          : ShareStart{partition, topic.id, unstored}
            );
        }
    }
    return all;
}

ShareGroups::Records ShareGroups::persisted() const {
    Records all;
    for (const auto& [id, group] : groups_) {
        if (group.stored) all.emplace_back(ShareGroupRecord{{id}, group.stored});
        for (const auto& [partition, stored] : group.partitions)
            all.emplace_back(share_partition_record(id, partition, stored));
    }
    return all;
}

const ShareGroups::Group* ShareGroups::find(const std::string& group_id) const {
    const auto found = groups_.find(group_id);
    return found == groups_.end() ? nullptr : &found->second;
}

}  // namespace sealane::broker::groups
