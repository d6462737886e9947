#include "common/backup/restore_plan.hpp"

#include "common/base/text.hpp"
#include "common/config/pair_logs.hpp"
#include "common/config/scalar.hpp"
#include "common/identity/sha256.hpp"

#include <algorithm>

namespace sealane::backup {
namespace {

using identity::AclEntry;
using identity::ResourceType;

// Says where to find a topic that the point lacks.
std::string advice_for_missing_topic(const FoundPoint& found, const std::string& pattern) {
    const auto matches = [&pattern](const std::string& name) {
        return config::glob_matches(pattern, name) && !name.starts_with(config::kBackupDrillPrefix);
    };
    std::string advice;
    if (const auto replica = std::ranges::find_if(found.point.replicas, matches);
        replica != found.point.replicas.end())
        advice = concat(
            "; the cluster was not the primary for ", *replica, ", so use the primary's backup"
        );
    for (const auto& [name, time] : found.last_seen)
        if (matches(name))
            return concat(
                advice, "; the last point with ", name, ": --time=", point_time_text(time)
            );
    return advice.empty() ? "; `sealane backup list` shows when topics were deleted" : advice;
}

Status check_topic_patterns(const FoundPoint& found, const RestoreChoice& choice) {
    const std::string point = "the point " + point_time_text(found.point.time);
    const auto is_probe = [](const auto& entry) {
        return entry.first.starts_with(config::kBackupDrillPrefix);
    };
    if (choice.topics.empty() && std::ranges::all_of(found.point.topics, is_probe))
        return fail(
            ErrorCode::kNotFound, point + " has no topics" + advice_for_missing_topic(found, "*")
        );
    for (const std::string& pattern : choice.topics) {
        const auto matches = [&](const auto& entry) {
            return config::glob_matches(pattern, entry.first);
        };
        if (std::ranges::none_of(found.point.topics, matches))
            return fail(
                ErrorCode::kNotFound,
                concat(
                    point, " has no topic '", pattern, "'", advice_for_missing_topic(found, pattern)
                )
            );
    }
    return {};
}

Result<std::string> restored_name(std::string rename, const std::string& topic) {
    constexpr std::string_view kPlaceholder = "{topic}";
    if (const std::size_t at = rename.find(kPlaceholder); at != std::string::npos)
        rename.replace(at, kPlaceholder.size(), topic);
    const bool is_legal =
        !rename.empty() && rename.size() <= 249 &&
        (!rename.starts_with("__") || rename.starts_with(config::kBackupDrillPrefix)) &&
        rename.find_first_not_of("abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789._-"
        ) == std::string::npos;
    if (is_legal) return rename;
    return fail(ErrorCode::kBadConfig, "--as gives '" + rename + "', which is not a topic name");
}

void plan_topic_settings(PlannedTopic& topic, bool keeps_retention) {
    // A target whose default is to compact must not compact a topic that was not.
    for (const SavedSetting& setting : topic.saved.settings)
        if (!setting.is_default || setting.name == "cleanup.policy")
            topic.settings[setting.name] = setting.value;
    // They name brokers of the source.
    topic.settings.erase("leader.replication.throttled.replicas");
    topic.settings.erase("follower.replication.throttled.replicas");
    if (keeps_retention || saved_setting(topic.saved, "cleanup.policy") == "compact") return;
    for (const char* const name : {"retention.ms", "retention.bytes"}) {
        const std::string value = saved_setting(topic.saved, name);
        if (!value.empty() && value != "-1") topic.withheld_retention[name] = value;
        topic.settings[name] = "-1";
    }
}

bool acl_applies_to(const AclEntry& acl, ResourceType type, const std::string& name) {
    if (acl.resource_type != type) return false;
    if (acl.pattern_type == identity::PatternType::kPrefixed)
        return name.starts_with(acl.resource_name);
    return acl.resource_name == name || acl.resource_name == identity::kWildcard;
}

// A partial restore must grant nothing on other topics and groups of the target, so prefixes and
// wildcards become literal names.
void plan_literal_acls(const RestorePoint& point, RestorePlan& plan) {
    for (const SavedAcl& saved : point.acls) {
        const AclEntry acl = acl_entry_of(saved);
        const auto add = [&](const std::string& name) {
            AclEntry literal = acl;
            literal.pattern_type = identity::PatternType::kLiteral;
            literal.resource_name = name;
            plan.acls.insert(std::move(literal));
        };
        for (const PlannedTopic& topic : plan.topics)
            if (acl_applies_to(acl, ResourceType::kTopic, topic.saved.name)) add(topic.name);
        for (const SavedGroup& group : plan.groups)
            if (acl_applies_to(acl, ResourceType::kGroup, group.name)) add(group.name);
    }
}

}  // namespace

Result<RestorePlan> plan_restore(const FoundPoint& found, const RestoreChoice& choice) {
    SEALANE_CHECK(check_topic_patterns(found, choice));
    RestorePlan plan{found.generation, found.manifest, found.point.time, {}, {}, {}, {}};
    std::map<std::string, std::string> names;
    std::string identity = concat(found.generation.source_cluster_id, " ", found.point.time.ms);
    for (const auto& [name, saved] : found.point.topics) {
        const auto matches = [&name](const std::string& glob) {
            return config::glob_matches(glob, name);
        };
        if (choice.topics.empty() ? name.starts_with(config::kBackupDrillPrefix)
                                  : std::ranges::none_of(choice.topics, matches))
            continue;
        PlannedTopic& topic = plan.topics.emplace_back();
        topic.saved = saved;
        SEALANE_TRY(topic.name, restored_name(choice.rename, name));
        plan_topic_settings(topic, choice.keeps_retention);
        for (const SavedPartition& partition : saved.partitions)
            if (const auto bytes = found.log_bytes.find(partition.log);
                bytes != found.log_bytes.end())
                topic.bytes += bytes->second;
        names[name] = topic.name;
        identity += concat(" ", name, ">", topic.name);
    }
    if (plan.topics.size() > 1 && !choice.rename.contains("{topic}"))
        return fail(ErrorCode::kBadConfig, "--as must contain {topic} to restore several topics");
    plan.link = concat(kRestoreLinkPrefix, identity::sha256_hex(identity).substr(0, 16));
    for (const auto& [name, saved] : found.point.groups) {
        SavedGroup group{name, {}};
        for (const SavedOffset& offset : saved.offsets)
            if (const auto renamed = names.find(offset.topic); renamed != names.end())
                group.offsets.push_back(
                    {renamed->second, offset.partition, offset.offset, offset.metadata}
                );
        if (choice.with_groups && !group.offsets.empty()) plan.groups.push_back(std::move(group));
    }
    if (!choice.with_acls) return plan;
    if (choice.topics.empty() && choice.rename == "{topic}") {
        for (const SavedAcl& acl : found.point.acls) plan.acls.insert(acl_entry_of(acl));
    } else {
        plan_literal_acls(found.point, plan);
    }
    return plan;
}

std::vector<SavedGroup> groups_for_target(
    const std::vector<SavedGroup>& saved, const std::set<std::string>& existing
) {
    std::map<std::string, std::map<TopicPartition, SavedOffset>> merged;
    // The offsets of a pair's group replace those that its applications left on other listeners.
    for (const bool of_pairs : {false, true}) {
        for (const SavedGroup& group : saved) {
            const auto key = config::PairKey::parse(group.name);
            if (key.has_value() != of_pairs) continue;
            const std::string name(key && !existing.contains(group.name) ? key->key : group.name);
            for (const SavedOffset& offset : group.offsets)
                merged[name][{offset.topic, offset.partition}] = offset;
        }
    }
    std::vector<SavedGroup> groups;
    for (const auto& [name, offsets] : merged) {
        groups.push_back({name, {}});
        for (const auto& [id, offset] : offsets) groups.back().offsets.push_back(offset);
    }
    return groups;
}

}  // namespace sealane::backup
