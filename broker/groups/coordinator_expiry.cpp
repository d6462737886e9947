// What goes by itself: offsets and groups that nobody uses, and offsets of topics that are gone.

#include "broker/groups/coordinator_core.hpp"
#include "common/base/mutants.hpp"

#include <algorithm>

namespace sealane::broker::groups {

void CoordinatorCore::expire(WallTime wall, std::size_t limit, Effects& out) const {
    const auto retention = config_.offsets_retention_ms;
    for (const auto& [id, group] : groups_) {
        const ClassicGroup& live = group.live;
        const bool empty = live.state == GroupState::kEmpty;
        const auto subscribed = empty ? std::nullopt : live.subscribed_topics();
        const bool simple = live.protocol_type.empty();
        std::size_t left = group.offsets.size();
        for (const auto& [partition, value] : group.offsets) {
            if (out.records.size() >= limit) return;
            // A group with members keeps what it reads; one that had members keeps all until
            // the retention after it became empty.
            const bool consumed =
                is_consumer(group) && group.consumer->is_subscribed(partition.topic);
            const bool in_use =
                consumed || (!empty && (live.state != GroupState::kStable || !subscribed ||
                                        subscribed->contains(partition.topic)));
            std::int64_t expires = value.committed.ms + retention;
            if (empty && !simple && live.state_since.ms >= 0)
                expires = live.state_since.ms + retention;
            if (value.expires.ms >= 0) expires = value.expires.ms;
            const bool expired =
                SEALANE_MUTANT("offsets-expire-on-load") || (!in_use && wall.ms >= expires);
            // Its tombstone would take a pending offset along.
            const bool pending = is_pending(group, partition);
            if (pending || !expired) continue;
            out.records.push_back(OffsetRecord{id, partition, std::nullopt});
            --left;
        }
        if (out.records.size() >= limit) return;
        if (left > 0 || !live.is_husk() || has_consumers(group) || !group.pending.empty()) continue;
        if (is_consumer(group)) {
            for (ConsumerRecord& record : group.consumer->tombstones(id))
                out.records.emplace_back(std::move(record));
        } else {
            out.records.push_back(GroupRecord{id, std::nullopt});
        }
    }
}

void CoordinatorCore::follow_topics(const TopicIds& ids, std::size_t limit, Effects& out) const {
    ShareGroups::Records of_shares;
    shares_.follow_topics(ids, limit, of_shares);
    add_records(std::move(of_shares), out);
    const bool settled = std::ranges::all_of(topics_, [&ids](const auto& entry) {
        const auto& [name, id] = entry.first;
        return ids(name) == id;
    });
    if (settled) return;
    for (const auto& [id, group] : groups_) {
        for (const auto& [partition, value] : group.offsets) {
            if (out.records.size() >= limit) return;
            const std::optional<Uuid> topic = ids(partition.topic);
            // What is written now is later than a pending offset, which would count no more.
            if (topic == value.topic_id || is_pending(group, partition)) continue;
            OffsetRecord record{id, partition, std::nullopt};
            if (is_about(value, topic)) {
                record.value = value;
                record.value->topic_id = *topic;
            }
            out.records.emplace_back(std::move(record));
        }
    }
}

}  // namespace sealane::broker::groups
