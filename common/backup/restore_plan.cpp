#include "common/backup/restore_plan.hpp"

#include "common/base/text.hpp"
#include "common/base/topic_name.hpp"
#include "common/client/group_kinds.hpp"
#include "common/config/pair_logs.hpp"
#include "common/config/relay_topics.hpp"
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
    for (const MissingRecords& later : found.later_records)
        if (matches(later.partition.topic))
            return "; " + later.cause + ", so name that store and add --accept-gaps";
    std::string advice;
    if (const auto replica = std::ranges::find_if(found.point.replicas, matches);
        replica != found.point.replicas.end())
        advice = concat(
            "; the cluster was not the primary for ",
            *replica,
            ", so use the primary's backup",
            found.point.copies.contains(*replica)
                ? ", or add --accept-gaps to restore the standby's copy"
                : ""
        );
    for (const auto& [name, time] : found.history.last_seen())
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
        !rename.empty() && rename.size() <= kLongestTopicName &&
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
    if (topic.saved.has_stale_settings) topic.settings.try_emplace("cleanup.policy", "delete");
    topic.settings.erase(std::string(kafka::kUnfinishedRestore));
    // A restore with new offsets is a producer. The links that need the setting restore it.
    topic.settings.erase(std::string(config::kRelayOnly));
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

std::string cause_of_open_end(const SavedPartition& saved) {
    if (!saved.is_offline) return "a restore of the topic was unfinished";
    return saved.offline_cause.empty() ? "the partition had no leader" : saved.offline_cause;
}

// A group of an unknown type may read any topic. Mere settings belong to a full restore.
bool belongs_to_restore(const SavedGroup& group, const RestoreChoice& choice) {
    if (!group.offsets.empty() ||
        client::classify_group(group.type).kind == client::GroupKind::kUnknown)
        return true;
    return !group.settings.empty() && choice.topics.empty() && choice.rename == "{topic}";
}

// In Apache Kafka, only a consumer group marks the topics of an unfinished restore.
void mark_if_being_restored(const FoundPoint& found, SavedTopic& topic) {
    const RestorePoint& point = found.point;
    for (auto at = point.groups.lower_bound(std::string(kRestoreGroupPrefix));
         at != point.groups.end() && at->first.starts_with(kRestoreGroupPrefix);
         ++at)
        for (const SavedOffset& offset : at->second.offsets)
            if (offset.topic == topic.name &&
                offset.metadata.starts_with(
                    restore_claim_prefix(at->first, found.generation.source_cluster_id, topic.id)
                ))
                topic.settings.push_back(
                    {std::string(kafka::kUnfinishedRestore),
                     std::string(kafka::kRestoreAtNewOffsets)}
                );
}

}  // namespace

std::string restore_claim_prefix(
    const std::string& group, const std::string& cluster_id, const Uuid& topic_id
) {
    return concat(group, " cluster=", cluster_id, " topic=", topic_id.to_string(), " producer=");
}

bool is_being_restored(const SavedTopic& topic) {
    const std::string mark = saved_setting(topic, kafka::kUnfinishedRestore);
    return !mark.empty() && mark != kafka::kNoRestore;
}

bool acl_applies_to(const AclEntry& acl, ResourceType type, const std::string& name) {
    if (acl.resource_type != type) return false;
    if (acl.pattern_type == identity::PatternType::kPrefixed)
        return name.starts_with(acl.resource_name);
    return acl.resource_name == name || acl.resource_name == identity::kWildcard;
}

bool RestoreChoice::selects(const std::string& topic) const {
    if (topics.empty()) return !topic.starts_with(config::kBackupDrillPrefix);
    return std::ranges::any_of(topics, [&topic](const std::string& glob) {
        return config::glob_matches(glob, topic);
    });
}

bool LogOmissions::is_in_gap(Offset offset) const {
    const auto gap = std::ranges::upper_bound(gaps, offset, {}, &OffsetGap::to);
    return gap != gaps.end() && gap->from <= offset;
}

bool LogOmissions::omits(ProducerId producer, Offset offset) const {
    if (is_in_gap(offset)) return true;
    const auto after = transactions.upper_bound({producer, offset});
    if (after == transactions.begin()) return false;
    const auto& [begin, transaction] = *std::prev(after);
    return begin.first == producer && offset < transaction.to;
}

std::map<TopicPartition, SavedPartition> RestorePlan::partitions() const {
    std::map<TopicPartition, SavedPartition> all;
    for (const PlannedTopic& topic : topics) {
        std::int32_t index = 0;
        for (const SavedPartition& saved : topic.saved.partitions)
            all[{topic.name, PartitionId(index++)}] = saved;
    }
    return all;
}

const LogOmissions& RestorePlan::omissions_of(const Uuid& log) const {
    static const LogOmissions none;
    const auto found = omissions.find(log);
    return found == omissions.end() ? none : found->second;
}

Status RestorePlan::check_no_gaps() const {
    for (const auto& [log, omitted] : omissions)
        if (!omitted.gaps.empty())
            return fail(
                ErrorCode::kCorrupt, "records cannot be read: " + omitted.gaps.front().cause
            );
    return {};
}

std::vector<MissingRecords> missing_records(const RestorePlan& plan) {
    std::vector<MissingRecords> all = plan.later_records;
    for (const PlannedTopic& topic : plan.topics) {
        std::int32_t index = 0;
        for (const SavedPartition& saved : topic.saved.partitions) {
            const TopicPartition id{topic.saved.name, PartitionId(index++)};
            const LogOmissions& omitted = plan.omissions_of(saved.log);
            for (const OffsetGap& gap : omitted.gaps)
                all.push_back({id, gap.from, gap.to, kNoProducerId, gap.cause});
            for (const auto& [begin, transaction] : omitted.transactions)
                if (transaction.is_undecided)
                    all.push_back(
                        {id,
                         begin.second,
                         transaction.to,
                         begin.first,
                         "their transaction may have been aborted in a gap"}
                    );
            for (const InDoubtTransaction& open : saved.in_doubt)
                all.push_back(
                    {id,
                     open.from,
                     saved.end,
                     open.producer,
                     "its last transaction may have been committed, but the point lacks the marker"}
                );
            if (saved.is_offline || is_being_restored(topic.saved))
                all.push_back(
                    {id,
                     saved.end,
                     std::nullopt,
                     kNoProducerId,
                     cause_of_open_end(saved) + " at this point"}
                );
        }
    }
    return all;
}

FormerTopics shrunken_topics(const FoundPoint& found, const RestoreChoice& choice) {
    FormerTopics shrunken;
    for (const auto& [name, former] : found.history.former_topics(found.point)) {
        const auto now = found.point.topics.find(name);
        const bool has_shrunk =
            former.went_with_all_others ||
            (now != found.point.topics.end() && offsets_written(now->second) < former.offsets);
        if (has_shrunk && choice.selects(name)) shrunken.emplace(name, former);
    }
    return shrunken;
}

Status check_not_wiped(
    const FoundPoint& found, const RestoreChoice& choice, const FormerTopics& shrunken
) {
    const bool is_empty = std::ranges::none_of(found.point.topics, [&choice](const auto& entry) {
        return choice.selects(entry.first) && offsets_written(entry.second) > 0;
    });
    // The latest loss of all topics comes first, because a rollback also recreates a topic.
    std::map<std::pair<bool, WallTime>, std::pair<std::string, std::int64_t>, std::greater<>>
        losses;
    for (const auto& [name, former] : shrunken)
        if (is_empty || former.went_with_all_others)
            losses.try_emplace(
                {former.went_with_all_others, former.last_point}, name, former.offsets
            );
    if (losses.empty()) return {};
    const auto& [latest, topic] = *losses.begin();
    std::string text = concat(
        "the newest point may lack the earlier records of ",
        topic.first,
        ", because ",
        latest.first ? "every topic was deleted or recreated, as when a cluster is rebuilt"
                     : "the topic was recreated",
        ". Nothing was restored.\nFor the last point with those records, add --time=",
        point_time_text(latest.second),
        "\nFor the newest point, add --time=",
        point_time_text(found.point.time)
    );
    for (const auto& [when, other] : losses)
        if (losses.size() > 1)
            text += concat(
                "\nAt --time=",
                point_time_text(when.second),
                ", ",
                other.first,
                " had ",
                other.second,
                " offsets before it was deleted or recreated."
            );
    for (const std::string& damage : found.history_damage)
        text += "\nA later point with those records may be lost: " + damage;
    return fail(ErrorCode::kNotFound, std::move(text));
}

Result<RestorePlan> plan_restore(const FoundPoint& found, const RestoreChoice& choice) {
    SEALANE_CHECK(check_topic_patterns(found, choice));
    RestorePlan plan{found.generation, found.manifest, found.point.time, {}, {}, {}, {}};
    plan.choice = choice;
    plan.lost_manifests = found.lost_manifests;
    for (const MissingRecords& later : found.later_records)
        if (choice.selects(later.partition.topic)) plan.later_records.push_back(later);
    if (choice.with_groups) plan.stale_groups_cause = found.point.stale_groups_cause;
    std::map<std::string, std::string> names;
    std::string identity = concat(found.generation.source_cluster_id, " ", found.point.time.ms);
    for (const auto& [name, saved] : found.point.topics) {
        if (!choice.selects(name)) continue;
        PlannedTopic& topic = plan.topics.emplace_back();
        topic.saved = saved;
        mark_if_being_restored(found, topic.saved);
        SEALANE_TRY(topic.name, restored_name(choice.rename, name));
        plan_topic_settings(topic, choice.keeps_retention);
        for (const SavedPartition& partition : saved.partitions) {
            topic.bytes += found.logs.bytes_of(partition.log);
            if (auto gaps = found.logs.gaps_in(partition); !gaps.empty())
                plan.omissions[partition.log].gaps = std::move(gaps);
        }
        names[name] = topic.name;
        identity += concat(" ", name, ">", topic.name);
    }
    if (plan.topics.size() > 1 && !choice.rename.contains("{topic}"))
        return fail(ErrorCode::kBadConfig, "--as must contain {topic} to restore several topics");
    plan.link = concat(
        choice.has_new_offsets ? kRestoreGroupPrefix : kRestoreLinkPrefix,
        identity::sha256_hex(identity).substr(0, kRestoreIdDigits)
    );
    for (const auto& [name, saved] : found.point.groups) {
        const auto is_claim = [&name](const SavedOffset& one) {
            return one.metadata.starts_with(name);
        };
        if (is_restore_group(name) && std::ranges::any_of(saved.offsets, is_claim)) continue;
        SavedGroup group{name, {}, saved.type, saved.settings};
        // A copy under another name must not change how the group reads its live topics.
        if (choice.rename != "{topic}") group.settings.clear();
        for (const SavedOffset& offset : saved.offsets)
            if (const auto renamed = names.find(offset.topic); renamed != names.end())
                group.offsets.push_back(
                    {renamed->second, offset.partition, offset.offset, offset.metadata}
                );
        if (choice.with_groups && belongs_to_restore(group, choice))
            plan.groups.push_back(std::move(group));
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
    std::map<std::string, SavedGroup> described;
    // The offsets of a pair's group replace those that its applications left on other listeners.
    for (const bool of_pairs : {false, true}) {
        for (const SavedGroup& group : saved) {
            const auto key = config::PairKey::parse(group.name);
            if (key.has_value() != of_pairs) continue;
            const std::string name(key && !existing.contains(group.name) ? key->key : group.name);
            auto& settings = described.try_emplace(name, SavedGroup{name, {}, group.type})
                                 .first->second.settings;
            settings.insert(settings.end(), group.settings.begin(), group.settings.end());
            for (const SavedOffset& offset : group.offsets)
                merged[name][{offset.topic, offset.partition}] = offset;
        }
    }
    std::vector<SavedGroup> groups;
    for (const auto& [name, group] : described) {
        groups.push_back(group);
        for (const auto& [id, offset] : merged[name]) groups.back().offsets.push_back(offset);
    }
    return groups;
}

}  // namespace sealane::backup
