#include "topology/deploy/clusters/content_resets.hpp"

#include "common/client/admin.hpp"
#include "common/client/client_quotas.hpp"
#include "topology/base/suggested_command.hpp"

#include <algorithm>

namespace sealane::topology {
namespace {

// Retention counts from a record's timestamp, and a link's hold suspends it.
bool default_may_delete_records(std::string_view key) {
    return key.contains("retention.") || key.contains("compaction.") || key.contains(".hold.") ||
           key.starts_with("remote.") || key == "cleanup.policy" ||
           key == "message.timestamp.type" || key == "unclean.leader.election.enable";
}

const WantedTopic* declared_topic(const Cluster* cluster, const std::string& name) {
    if (cluster == nullptr) return nullptr;
    const auto found = std::ranges::find_if(cluster->topics, [&name](const WantedTopic& one) {
        return one.name == name;
    });
    return found == cluster->topics.end() ? nullptr : &*found;
}

// The command still works after a failover if it names the pair.
SuggestedCommand unset_command(
    const Topology& topology, const AppliedContent& one, const std::string& at
) {
    for (const Link& link : topology.links)
        if (topology.find_pair(link.common_pair()) != nullptr && link.from == at &&
            link.topics.selects(one.topic) && link.topic_policy.follows(one.setting))
            return {
                "topic set", {one.topic}, {{"unset", one.setting}, {"pair", link.common_pair()}}
            };
    return {"topic set", {one.topic}, {{"unset", one.setting}, {"cluster", at}}};
}

}  // namespace

ResetPlan plan_resets(
    const Topology& topology,
    const std::vector<AppliedContent>& departed,
    const LinkPrimaries& primaries,
    const std::set<std::string>& silent
) {
    ResetPlan plan;
    for (const AppliedContent& one : departed) {
        const Cluster* const listed = topology.find_cluster(one.cluster);
        if (listed == nullptr) continue;
        const std::string stays = "The file no longer has " + one.what + ", which ";
        if (one.setting.empty()) {
            plan.kept.push_back(stays + one.cluster + " keeps with its settings");
            continue;
        }
        std::string at = one.cluster;
        if (!one.topic.empty()) {
            if (declared_topic(listed, one.topic) == nullptr) continue;
            at = cluster_of_setting(topology, primaries, one.cluster, one.topic, one.setting)
                     .value_or("");
            const WantedTopic* const own = declared_topic(topology.find_cluster(at), one.topic);
            if (own != nullptr && own->config.contains(one.setting)) continue;
        }
        if (!at.empty() && default_may_delete_records(one.setting)) {
            plan.kept.push_back(
                stays + at +
                " keeps, because its default could delete records. To reset it, run: " +
                unset_command(topology, one, at).text()
            );
        } else {
            (at.empty() || silent.contains(at) ? plan.pending : plan.due).push_back({one, at});
        }
    }
    return plan;
}

runtime::Task<Status> reset_content(
    client::ClusterClient& cluster, AppliedContent content, Instant deadline
) {
    if (content.topic.empty()) {
        client::QuotaEntity entity;
        for (const std::string& part : content.quota) {
            const std::size_t end = part.find('=');
            std::optional<std::string>& name = entity[part.substr(0, end)];
            if (end != std::string::npos) name = part.substr(end + 1);
        }
        co_return co_await client::change_quota(
            cluster, std::move(entity), {{content.setting, std::nullopt}}, deadline
        );
    }
    client::Admin admin(cluster);
    // An earlier deployment may have failed to create the topic, or to set a misspelt key.
    SEALANE_CO_TRY(const auto topics, co_await admin.list_topics(deadline));
    if (std::ranges::count(topics, content.topic, &client::TopicInfo::name) == 0)
        co_return Status{};
    const client::ConfigResource topic{client::ConfigResource::Type::kTopic, content.topic};
    SEALANE_CO_TRY(const auto settings, co_await admin.describe_configs(topic, deadline));
    if (!settings.contains(content.setting) || settings.at(content.setting).is_default)
        co_return Status{};
    co_return co_await admin.alter_configs(
        topic, {{content.setting, client::ConfigChange::Operation::kDelete, {}}}, deadline
    );
}

}  // namespace sealane::topology
