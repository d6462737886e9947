#include "topology/plan/content_plan.hpp"

#include "common/base/tier_setting.hpp"
#include "topology/base/suggested_command.hpp"

#include <algorithm>
#include <optional>

namespace sealane::topology {
namespace {

std::string counted(std::int64_t count, const std::string& thing) {
    return std::to_string(count) + " " + thing + (count == 1 ? "" : "s");
}

std::string number_text(const std::optional<double>& value) {
    if (!value) return "none";
    std::string text = std::to_string(*value);
    text.erase(text.find_last_not_of('0') + 1);
    if (text.ends_with('.')) text.pop_back();
    return text;
}

std::string creation_text(const WantedTopic& topic) {
    std::vector<std::string> parts;
    if (topic.partitions > 0) parts.push_back(counted(topic.partitions, "partition"));
    if (topic.replication_factor > 0) parts.push_back(counted(topic.replication_factor, "replica"));
    for (const auto& [key, value] : topic.config) parts.push_back(key + "=" + value);
    std::string text = "+ topic " + topic.name.value;
    for (const std::string& part : parts) text += (&part == parts.data() ? ": " : ", ") + part;
    return text;
}

// Such values have had no effect so far, and the file does not show them.
std::string stored_local_retention(const WantedTopic& wanted, const HeldTopic& held) {
    std::string text;
    for (const auto& [key, value] : held.config)
        if (key.starts_with("local.retention.") && value != "-2" && !wanted.config.contains(key))
            text += ", with the stored " + key + "=" + value;
    return text;
}

void plan_topic(
    const std::string& cluster, const WantedTopic& wanted, const HeldTopic& held, ContentPlan& plan
) {
    const std::string& name = wanted.name.value;
    if (wanted.partitions > held.partitions) {
        plan.changes.push_back(
            {"~ topic " + name + ": " + counted(held.partitions, "partition") + " -> " +
                 std::to_string(wanted.partitions),
             TopicGrowth{name, wanted.partitions}}
        );
    } else if (wanted.partitions > 0 && wanted.partitions < held.partitions) {
        plan.impossible.push_back(
            "topic " + name + " has " + counted(held.partitions, "partition") + ", the file says " +
            std::to_string(wanted.partitions) + ": partitions cannot be removed"
        );
    }
    if (wanted.replication_factor > 0 && wanted.replication_factor != held.replicas)
        plan.impossible.push_back(
            "topic " + name + " has " + counted(held.replicas, "replica") + ", the file says " +
            std::to_string(wanted.replication_factor) + ": " +
            SuggestedCommand{
                "cluster reassign plan",
                {},
                {{"topic", name},
                 {"replication-factor", std::to_string(wanted.replication_factor)},
                 {"cluster", cluster}}
            }.text()
        );
    TopicSettings settings{name, {}};
    std::string text;
    for (const auto& [key, value] : wanted.config) {
        const auto now = held.config.find(key);
        if (now != held.config.end() && now->second == value) continue;
        settings.config[key] = value;
        text += (text.empty() ? "" : ", ") + key + " " +
                (now != held.config.end() ? now->second + " " : "") + "-> " + value;
        if (key == kTierSetting && enables_tier(value))
            text += stored_local_retention(wanted, held);
    }
    if (!settings.config.empty())
        plan.changes.push_back({"~ topic " + name + ": " + text, std::move(settings)});
}

// A replica takes its partitions and settings from the link's source.
void plan_replica(const WantedTopic& wanted, const HeldTopic& held, ContentPlan& plan) {
    WantedTopic shared = wanted;
    shared.replication_factor = -1;
    ContentPlan differences;
    plan_topic("", shared, held, differences);
    const std::string what =
        "topic " + wanted.name.value + " is a replica that link " + held.filled_by + " fills";
    if (differences.has_work()) {
        plan.impossible.push_back(
            what + ", and differs from the file: change it at the link's source"
        );
    } else {
        plan.left.push_back(what + ": its settings come from the link's source");
    }
}

void plan_quota(const WantedQuota& wanted, const HeldContents& held, ContentPlan& plan) {
    const auto found = std::ranges::find(held.quotas, wanted.entity, &WantedQuota::entity);
    WantedQuota change{wanted.entity, {}};
    std::string text;
    for (const auto& [key, value] : wanted.limits) {
        std::optional<double> now;
        if (found != held.quotas.end() && found->limits.contains(key)) now = found->limits.at(key);
        if (now == value) continue;
        change.limits[key] = value;
        text +=
            (text.empty() ? "" : ", ") + key + " " + number_text(now) + " -> " + number_text(value);
    }
    if (!change.limits.empty())
        plan.changes.push_back(
            {"~ quota of " + quota_holder(wanted.entity) + ": " + text, std::move(change)}
        );
}

}  // namespace

std::string quota_holder(const std::map<std::string, std::optional<std::string>>& entity) {
    std::string text;
    for (const auto& [type, name] : entity)
        text += (text.empty() ? "" : ", ") + type + " " + name.value_or("* (all others)");
    return text;
}

ContentPlan plan_contents(
    const std::string& cluster,
    const std::vector<WantedTopic>& topics,
    const std::vector<WantedQuota>& quotas,
    const HeldContents& held
) {
    ContentPlan plan;
    for (const WantedTopic& wanted : topics) {
        const auto found = held.topics.find(wanted.name.value);
        if (found == held.topics.end()) {
            plan.changes.push_back({creation_text(wanted), wanted});
        } else if (!found->second.filled_by.empty()) {
            plan_replica(wanted, found->second, plan);
        } else {
            plan_topic(cluster, wanted, found->second, plan);
        }
    }
    for (const WantedQuota& wanted : quotas) plan_quota(wanted, held, plan);
    return plan;
}

}  // namespace sealane::topology
