#include "common/backup/restore_point.hpp"

#include "common/base/text.hpp"

#include <algorithm>
#include <array>
#include <ctime>
#include <iterator>

namespace sealane::backup {
namespace {

template <class Item>
void compare_by_name(
    const std::map<std::string, Item>& before,
    const std::map<std::string, Item>& now,
    std::vector<Item>& changed,
    std::vector<std::string>& removed
) {
    for (const auto& [name, item] : now) {
        const auto old = before.find(name);
        if (old == before.end() || old->second != item) changed.push_back(item);
    }
    for (const auto& [name, item] : before)
        if (!now.contains(name)) removed.push_back(name);
}

}  // namespace

void RestorePoint::advance(const Manifest& manifest) {
    if (!manifest.has_point) return;
    const PointChanges& changes = manifest.point;
    if (changes.is_whole) *this = {};
    time = WallTime{manifest.last_point_ms};
    for (const std::string& name : changes.removed_topics) topics.erase(name);
    for (const std::string& name : changes.removed_groups) groups.erase(name);
    for (const SavedAcl& acl : changes.removed_acls) acls.erase(acl);
    for (const SavedTopic& topic : changes.topics) topics[topic.name] = topic;
    for (const SavedGroup& group : changes.groups) groups[group.name] = group;
    acls.insert(changes.acls.begin(), changes.acls.end());
    for (const std::string& name : changes.removed_replicas) replicas.erase(name);
    replicas.insert(changes.replicas.begin(), changes.replicas.end());
    for (const std::string& name : changes.removed_copies) copies.erase(name);
    for (const SavedTopic& topic : changes.copies) copies[topic.name] = topic;
    pair_epoch = manifest.pair_epoch;
    stale_groups_cause = manifest.stale_groups_cause;
}

void RestorePoint::keep_groups_of(const RestorePoint& earlier) {
    const auto is_gone = [&](const SavedOffset& offset) {
        const auto now = topics.find(offset.topic);
        const auto then = earlier.topics.find(offset.topic);
        return now == topics.end() || then == earlier.topics.end() ||
               now->second.id != then->second.id;
    };
    for (const auto& [name, group] : earlier.groups) {
        if (groups.contains(name) && !groups.at(name).offsets.empty()) continue;
        SavedGroup kept = group;
        std::erase_if(kept.offsets, is_gone);
        if (!kept.offsets.empty()) groups[name] = std::move(kept);
    }
}

void RestorePoint::adopt_copies(const std::function<bool(const std::string&)>& selects) {
    for (const auto& [name, copy] : copies) {
        if (!selects(name)) continue;
        SavedTopic& topic = topics[name] = copy;
        for (SavedPartition& partition : topic.partitions) {
            partition.is_offline = true;
            partition.offline_cause = "the cluster was not the topic's primary";
        }
        replicas.erase(name);
        stale_groups_cause = "the cluster was a standby, so no group has offsets in its copies";
    }
}

PointChanges RestorePoint::changes_since(const RestorePoint* before) const {
    const RestorePoint empty;
    const RestorePoint& old = before == nullptr ? empty : *before;
    PointChanges changes;
    changes.is_whole = before == nullptr;
    compare_by_name(old.topics, topics, changes.topics, changes.removed_topics);
    compare_by_name(old.copies, copies, changes.copies, changes.removed_copies);
    compare_by_name(old.groups, groups, changes.groups, changes.removed_groups);
    std::ranges::set_difference(acls, old.acls, std::back_inserter(changes.acls));
    std::ranges::set_difference(old.acls, acls, std::back_inserter(changes.removed_acls));
    std::ranges::set_difference(replicas, old.replicas, std::back_inserter(changes.replicas));
    std::ranges::set_difference(
        old.replicas, replicas, std::back_inserter(changes.removed_replicas)
    );
    return changes;
}

SavedAcl saved_acl_of(const identity::AclEntry& entry) {
    return {
        static_cast<std::int8_t>(entry.resource_type),
        entry.resource_name,
        static_cast<std::int8_t>(entry.pattern_type),
        entry.principal,
        entry.host,
        static_cast<std::int8_t>(entry.operation),
        static_cast<std::int8_t>(entry.permission)
    };
}

identity::AclEntry acl_entry_of(const SavedAcl& saved) {
    return {
        static_cast<identity::ResourceType>(saved.resource_type),
        saved.resource_name,
        static_cast<identity::PatternType>(saved.pattern_type),
        saved.principal,
        saved.host,
        static_cast<identity::AclOperation>(saved.operation),
        static_cast<identity::AclPermission>(saved.permission)
    };
}

std::int64_t offsets_written(const SavedTopic& topic) {
    std::uint64_t sum = 0;
    for (const SavedPartition& partition : topic.partitions)
        sum += static_cast<std::uint64_t>(partition.end.value);
    return static_cast<std::int64_t>(sum);
}

std::string saved_setting(const SavedTopic& topic, std::string_view name) {
    const auto found = std::ranges::find(topic.settings, name, &SavedSetting::name);
    return found == topic.settings.end() ? std::string() : found->value;
}

std::string point_time_text(WallTime time) {
    const std::time_t seconds = time.ms / 1000;
    std::tm parts{};
    gmtime_r(&seconds, &parts);
    std::array<char, 40> text{};
    const std::size_t size = std::strftime(text.data(), text.size(), "%Y-%m-%dT%H:%M:%S.", &parts);
    const std::string millis = std::to_string(2000 + time.ms % 1000).substr(1);
    return concat(std::string_view(text.data(), size), millis, "Z");
}

}  // namespace sealane::backup
