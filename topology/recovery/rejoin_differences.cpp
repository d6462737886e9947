#include "topology/recovery/rejoin_differences.hpp"

#include "common/base/text.hpp"
#include "common/client/admin.hpp"
#include "common/client/topic_settings.hpp"
#include "topology/links/link_groups.hpp"
#include "topology/links/stranded_groups.hpp"

#include <algorithm>

namespace sealane::topology {
namespace {

using runtime::Task;

struct ComparedClusters {
    const Topology& topology;
    const Link& link;
    const Link& reverse;
    client::ClusterClient& old_primary;
    client::ClusterClient& new_primary;
};

// The settings that decide which records a topic keeps and accepts.
const std::vector<std::string> kComparedSettings{
    "cleanup.policy",
    "delete.retention.ms",
    "max.compaction.lag.ms",
    "max.message.bytes",
    "message.timestamp.type",
    "min.compaction.lag.ms",
    "retention.bytes",
    "retention.ms",
    "sealane.flush"
};

Task<Status> add_differing_settings(
    ComparedClusters at,
    std::vector<std::string> topics,
    std::vector<std::string>& lines,
    Instant deadline
) {
    SEALANE_CO_TRY(
        const auto at_old,
        co_await client::read_topic_settings(at.old_primary, topics, kComparedSettings, deadline)
    );
    SEALANE_CO_TRY(
        auto at_new,
        co_await client::read_topic_settings(at.new_primary, topics, kComparedSettings, deadline)
    );
    for (const auto& [topic, settings] : at_old) {
        for (const auto& [key, setting] : settings) {
            // The reverse link does not replicate what either link overrides or excludes.
            if (!at.link.topic_policy.follows(key) || !at.reverse.topic_policy.follows(key))
                continue;
            const auto there = at_new[topic].find(key);
            if (there == at_new[topic].end() || there->second.value == setting.value) continue;
            if (!setting.own && !there->second.own) continue;
            lines.push_back(concat(
                topic,
                " has ",
                key,
                "=",
                setting.value,
                " at ",
                at.reverse.to.value,
                " and ",
                there->second.value,
                " at ",
                at.reverse.from.value,
                ", whose settings are replicated from now on"
            ));
        }
    }
    co_return Status{};
}

Task<Status> add_unreplicated_groups(
    ComparedClusters at,
    std::set<std::string> topics,
    std::vector<std::string>& lines,
    Instant deadline
) {
    SEALANE_CO_TRY(
        auto groups,
        co_await groups_of_topics(
            at.old_primary, std::move(topics), is_group_of(at.reverse), deadline
        )
    );
    client::Admin admin(at.new_primary);
    SEALANE_CO_TRY(const auto listed, co_await admin.list_groups(deadline));
    for (const auto& group : listed) {
        groups.erase(group.group_id);
        groups.erase(group_name_at_target(at.topology, at.reverse, group.group_id));
    }
    for (const auto& [name, group] : groups)
        if (at.reverse.groups.selects(name) && !group.offsets.empty())
            lines.push_back(concat(
                "group ",
                name,
                " exists only at ",
                at.reverse.to.value,
                " and keeps its offsets there: delete it there if it was deleted at ",
                at.reverse.from.value
            ));
    co_return Status{};
}

}  // namespace

Task<Result<std::vector<std::string>>> rejoin_differences(
    ClusterPool& pool,
    const Link& link,
    const Link& reverse,
    std::set<std::string> topics,
    Instant deadline
) {
    std::vector<std::string> lines;
    if (topics.empty()) co_return lines;
    SEALANE_CO_TRY(client::ClusterClient* const old_primary, pool.get(reverse.to.value));
    SEALANE_CO_TRY(client::ClusterClient* const new_primary, pool.get(reverse.from.value));
    const ComparedClusters at{pool.topology(), link, reverse, *old_primary, *new_primary};
    std::vector<std::string> names(topics.begin(), topics.end());
    SEALANE_CO_CHECK(co_await add_differing_settings(at, std::move(names), lines, deadline));
    SEALANE_CO_CHECK(co_await add_unreplicated_groups(at, std::move(topics), lines, deadline));
    co_return lines;
}

}  // namespace sealane::topology
