#include "topology/deploy/harm.hpp"

#include "common/base/text.hpp"
#include "common/base/tier_setting.hpp"
#include "common/client/admin.hpp"
#include "common/client/partition_offsets.hpp"
#include "common/runtime/at_once.hpp"
#include "topology/base/response_timeout.hpp"
#include "topology/base/text_format.hpp"
#include "topology/cluster/connected_clients.hpp"
#include "topology/deploy/short_list.hpp"
#include "topology/links/cluster_pool.hpp"
#include "topology/model/name_sets.hpp"

#include <algorithm>
#include <ranges>

namespace sealane::topology {
namespace {

using runtime::Task;
using HarmLines = std::vector<std::string>;
using PartitionOffsets = std::map<TopicPartition, Offset>;

constexpr ResponseTimeout kHarmQuestionTimeout{10s};

struct CleanupRules {
    bool compacts = false;
    std::optional<std::int64_t> retention_ms;  // empty without a limit
    std::optional<std::int64_t> retention_bytes;
    bool is_tiered = false;
};

CleanupRules cleanup_rules(std::map<std::string, std::string> settings) {
    const std::string& policy = settings["cleanup.policy"];
    const auto limit = [&](const char* key) -> std::optional<std::int64_t> {
        const std::int64_t value = config::parse_int(settings[key]).value_or(-1);
        if (value < 0 || !policy.contains("delete")) return std::nullopt;
        return value;
    };
    return {
        policy.contains("compact"),
        limit("retention.ms"),
        limit("retention.bytes"),
        enables_tier(settings[kTierSetting])
    };
}

bool is_lower_limit(std::optional<std::int64_t> after, std::optional<std::int64_t> before) {
    return after && (!before || *after < *before);
}

Task<Result<PartitionOffsets>> offsets_at(
    client::ClusterClient& cluster, const client::TopicInfo& topic, client::StartAt place
) {
    std::set<TopicPartition> partitions;
    for (const client::PartitionInfo& one : topic.partitions)
        partitions.insert({topic.name, one.id});
    return client::partition_offsets(
        cluster, std::move(partitions), place, false, cluster.world().now() + kHarmQuestionTimeout
    );
}

// A partition without an offset in `until` counts up to its end.
std::int64_t count_between(
    const PartitionOffsets& starts, const PartitionOffsets& until, const PartitionOffsets& ends
) {
    std::int64_t count = 0;
    for (const auto& [partition, start] : starts) {
        const Offset last =
            until.at(partition) == kNoOffset ? ends.at(partition) : until.at(partition);
        count += std::max<std::int64_t>(last.value - start.value, 0);
    }
    return count;
}

Task<Result<HarmLines>> harm_of_settings(
    client::ClusterClient& cluster, const TopicSettings& change, std::string what
) {
    client::Admin admin(cluster);
    const Instant deadline = cluster.world().now() + kHarmQuestionTimeout;
    SEALANE_CO_TRY(
        const auto described,
        co_await admin.describe_configs(
            {client::ConfigResource::Type::kTopic, change.topic}, deadline
        )
    );
    std::map<std::string, std::string> settings;
    for (const auto& [key, entry] : described) settings[key] = entry.value.value_or("");
    const CleanupRules before = cleanup_rules(settings);
    for (const auto& [key, value] : change.config) settings[key] = value;
    const CleanupRules after = cleanup_rules(settings);
    SEALANE_CO_TRY(const auto topic, co_await admin.describe_topic(change.topic, deadline));
    SEALANE_CO_TRY(
        const auto starts, co_await offsets_at(cluster, topic, client::StartAt::earliest())
    );
    SEALANE_CO_TRY(const auto ends, co_await offsets_at(cluster, topic, client::StartAt::latest()));
    HarmLines lines;
    const std::int64_t total = count_between(starts, ends, ends);
    if (total == 0) co_return lines;
    const std::string records = concat("the ", count_text(total), " records of ", what);
    if (is_lower_limit(after.retention_ms, before.retention_ms)) {
        const WallTime oldest{
            std::max<std::int64_t>(cluster.world().wall().ms - *after.retention_ms, 0)
        };
        SEALANE_CO_TRY(
            const auto kept, co_await offsets_at(cluster, topic, client::StartAt::time(oldest))
        );
        if (const std::int64_t expired = count_between(starts, kept, ends); expired > 0)
            lines.push_back(concat(
                count_text(expired),
                " of ",
                records,
                " expire, because they are older than retention.ms=",
                *after.retention_ms
            ));
    }
    if (is_lower_limit(after.retention_bytes, before.retention_bytes))
        lines.push_back(concat(
            "The oldest of ",
            records,
            " are deleted where a partition exceeds retention.bytes=",
            *after.retention_bytes
        ));
    if (before.is_tiered && !after.is_tiered)
        lines.push_back(concat("Of ", records, ", all that are in the tier are given up"));
    if (after.compacts && !before.compacts)
        lines.push_back(concat("Of ", records, ", compaction keeps only the latest of each key"));
    co_return lines;
}

bool changes_cleanup(const TopicSettings& change) {
    return change.config.contains("retention.ms") || change.config.contains("retention.bytes") ||
           change.config.contains("cleanup.policy") || change.config.contains(kTierSetting);
}

HarmLines refused_clients_text(
    const std::string& cluster, const AccessLosses& losses, const ClusterClients& seen
) {
    std::map<std::string, std::set<std::string>> by_reason;
    const auto rules = losses.rules.find(cluster);
    for (const SeenClient& client : seen.clients) {
        if (client.connections == 0) continue;
        for (const Lockout& lockout : losses.lockouts)
            if (lockout.cluster == cluster &&
                lockout.covers(client.identity.pair, client.identity.principal))
                by_reason[lockout.reason].insert(client.name());
        if (rules == losses.rules.end()) continue;
        for (const std::string& reason : rules->second.losses_of(client))
            by_reason[reason].insert(client.name());
    }
    HarmLines lines;
    for (const auto& [reason, names] : by_reason)
        lines.push_back(concat(
            names.size(),
            names.size() == 1 ? " client that is connected to " : " clients that are connected to ",
            cluster,
            names.size() == 1 ? " is affected by " : " are affected by ",
            reason,
            ": ",
            short_list(names)
        ));
    if (!seen.unknown.empty())
        lines.push_back(concat(
            "It is not known which clients of ", cluster, " lose access: ", seen.unknown.front()
        ));
    return lines;
}

std::string ending_synchrony(const AppliedTopology& before, const Pair& pair) {
    const auto link = std::ranges::find(before.links, pair.name.value, &AppliedLink::pair);
    if (link == before.links.end() || link->synchronous.include.empty()) return {};
    const NameSet& had = link->synchronous;
    std::string text = "Pair " + pair.name.value + " is no longer synchronous";
    if (pair.synchronous.include.empty()) return text;
    const NameSet has = NameSet::of(pair.synchronous);
    if (had == has) return {};
    const auto topic = find_name({had, NameSet::of(pair.topics)}, {has});
    return topic ? text + " for topics such as '" + *topic + "'" : "";
}

}  // namespace

Task<HarmLines> find_expiring_records(
    runtime::World& world, const Topology& topology, const std::vector<PlannedContents>& contents
) {
    std::map<std::string, HarmLines> by_cluster;
    ClusterPool pool(world, topology);
    const auto look = [&](const PlannedContents* planned) -> Task<void> {
        for (const ContentChange& one : planned->plan.changes) {
            const auto* const change = std::get_if<TopicSettings>(&one.change);
            if (change == nullptr || !changes_cleanup(*change)) continue;
            const std::string what = "topic " + change->topic + " at " + planned->cluster;
            const auto cluster = pool.get(planned->cluster);
            if (!cluster) co_return;
            const auto found = co_await harm_of_settings(**cluster, *change, what);
            HarmLines& lines = by_cluster[planned->cluster];
            if (found) std::ranges::copy(*found, std::back_inserter(lines));
            if (!found)
                lines.push_back(concat(
                    "It is not known how many records of ",
                    what,
                    " expire: ",
                    found.error().detail()
                ));
        }
    };
    std::vector<const PlannedContents*> all;
    for (const PlannedContents& one : contents) all.push_back(&one);
    co_await runtime::for_each_at_once<const PlannedContents*>(world, std::move(all), look);
    co_await pool.stop();
    HarmLines lines;
    for (auto& [cluster, own] : by_cluster) std::ranges::move(own, std::back_inserter(lines));
    co_return lines;
}

Task<HarmLines> find_refused_clients(
    runtime::World& world, const Topology& topology, const AccessLosses& losses
) {
    std::map<std::string, ClusterClients> seen;
    std::vector<std::string> names;
    for (const Lockout& one : losses.lockouts) seen.try_emplace(one.cluster);
    for (const auto& [cluster, change] : losses.rules) seen.try_emplace(cluster);
    std::ranges::copy(std::views::keys(seen), std::back_inserter(names));
    ClusterPool pool(world, topology);
    const auto read = [&](std::string name) -> Task<void> {
        const auto cluster = pool.get(name);
        if (!cluster) {
            seen.at(name).unknown.push_back(cluster.error().detail());
            co_return;
        }
        seen.at(name) = co_await read_clients(
            **cluster, ClientKinds::kApplications, world.now() + kHarmQuestionTimeout
        );
    };
    co_await runtime::for_each_at_once<std::string>(world, std::move(names), read);
    co_await pool.stop();
    HarmLines lines;
    for (const auto& [cluster, clients] : seen)
        std::ranges::move(
            refused_clients_text(cluster, losses, clients), std::back_inserter(lines)
        );
    co_return lines;
}

HarmLines ending_protection(
    const AppliedTopology& before,
    const Topology& topology,
    const std::map<std::string, std::set<std::string>>& dropped_topics
) {
    HarmLines lines;
    for (const Pair& pair : topology.pairs) {
        const std::string& name = pair.name.value;
        if (dropped_topics.contains(name))
            lines.push_back(concat(
                "Pair ",
                name,
                " no longer replicates ",
                short_list(dropped_topics.at(name)),
                ", which its clients can then neither read nor write"
            ));
        if (std::string text = ending_synchrony(before, pair); !text.empty())
            lines.push_back(text + ", so a failover can lose acknowledged records");
        const auto failover = before.topology.find("pairs[" + name + "].failover");
        if (!pair.automatic_failover && failover != before.topology.end() &&
            failover->second == "automatic")
            lines.push_back("Pair " + name + " no longer fails over by itself");
        if (!pair.far && std::ranges::count(before.links, name, &AppliedLink::far_pair) > 0)
            lines.push_back(
                "The clients of pair " + name + " can no longer fail over to a far standby"
            );
    }
    std::map<std::string, std::set<std::string>> links_by_topic;
    for (const AppliedLink& old : before.links) {
        const Link* const link = topology.find_link(old.name);
        if (link == nullptr || dropped_topics.contains(link->pair)) continue;
        const NameSet had{old.include, old.exclude};
        if (const NameSet has = NameSet::of(link->topics); had != has)
            if (const auto topic = find_name({had}, {has}))
                links_by_topic[*topic].insert(link->pair.empty() ? old.name : "pair " + link->pair);
    }
    for (const auto& [topic, links] : links_by_topic)
        lines.push_back(
            concat("Topics such as '", topic, "' are no longer replicated by ", short_list(links))
        );
    return lines;
}

}  // namespace sealane::topology
