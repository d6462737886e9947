#include "topology/drill/disk_reader.hpp"

#include "common/client/admin_cluster.hpp"
#include "common/client/list_offsets.hpp"
#include "common/config/scalar.hpp"
#include "topology/model/internal_topics.hpp"

#include <algorithm>

namespace sealane::topology {
namespace {

using runtime::Task;

Task<ClusterDisks> read_cluster_disks(ClusterPool& pool, std::string name, Instant deadline) {
    ClusterDisks disks;
    const auto cluster = pool.get(name);
    if (!cluster || pool.silent(name) != nullptr) co_return disks;
    ClusterState state;
    for (const BrokerId broker : (*cluster)->metadata().broker_ids())
        state.brokers.push_back({broker, "", "", false});
    disks.of_brokers = co_await read_disks(**cluster, state, deadline);
    disks.complete = disks.of_brokers.size() == state.brokers.size();
    for (const ClusterBroker& broker : state.brokers)
        for (const auto& [partition, bytes] : disks.of_brokers[broker.id].sizes)
            disks.sizes[partition] = std::max(disks.sizes[partition], bytes);
    co_return disks;
}

std::int64_t retention_limit(const client::ClusterAdmin::Configs& config, const std::string& key) {
    const auto found = config.find(key);
    return found == config.end() ? -1 : config::parse_int(found->second).value_or(-1);
}

// Of every topic at the standby, since all of them fill the same disks. The size of a topic that is
// only compacted depends on its keys, and counts as constant.
Task<Result<std::map<TopicPartition, PartitionGrowth>>> read_growth(
    client::ClusterClient& standby, const PartitionSizes& sizes, Instant deadline
) {
    using client::StartAt;
    std::map<TopicPartition, PartitionGrowth> growth;
    std::set<std::string> topics;
    for (const auto& [partition, bytes] : sizes)
        if (bytes > 0 && !partition.topic.starts_with("__")) topics.insert(partition.topic);
    if (topics.empty()) co_return growth;
    client::ClusterAdmin admin(standby);
    std::vector<std::string> keys{"cleanup.policy", "retention.ms", "retention.bytes"};
    SEALANE_CO_TRY(
        auto configs, co_await admin.topic_configs({topics.begin(), topics.end()}, keys, deadline)
    );
    const WallTime now = standby.world().wall();
    std::map<TopicPartition, StartAt> firsts;
    std::map<TopicPartition, StartAt> recents;
    std::map<TopicPartition, StartAt> lasts;
    for (const auto& [partition, bytes] : sizes) {
        if (bytes == 0 || !configs[partition.topic]["cleanup.policy"].contains("delete")) continue;
        firsts[partition] = StartAt::earliest();
        recents[partition] =
            StartAt::time({std::max<std::int64_t>(0, now.ms - to_ms(kGrowthWindow))});
        lasts[partition] = StartAt::latest();
    }
    const auto starts = co_await client::list_offsets(standby, firsts, false, deadline);
    const auto since = co_await client::list_offsets(standby, recents, false, deadline);
    const auto ends = co_await client::list_offsets(standby, lasts, false, deadline);
    for (const auto& [partition, listed] : starts) {
        SEALANE_CO_TRY(const auto start, listed);
        SEALANE_CO_TRY(const auto recent, since.at(partition));
        SEALANE_CO_TRY(const auto end, ends.at(partition));
        if (recent.offset == kNoOffset) continue;
        const auto& config = configs.at(partition.topic);
        growth[partition] = growth_of(
            {.bytes = sizes.at(partition),
             .records = end.offset - start.offset,
             .recent_records = end.offset - recent.offset,
             .recent_ms = now.ms - recent.timestamp.ms,
             .retention_ms = retention_limit(config, "retention.ms"),
             .retention_bytes = retention_limit(config, "retention.bytes")}
        );
    }
    co_return growth;
}

}  // namespace

Task<DiskFacts> read_disk_facts(ClusterPool& pool, const Link& link, Instant deadline) {
    DiskFacts facts;
    facts.standby = co_await read_cluster_disks(pool, link.to.value, deadline);
    if (facts.standby.of_brokers.empty()) co_return facts;
    facts.primary = co_await read_cluster_disks(pool, link.from.value, deadline);
    std::erase_if(facts.primary.sizes, [&link](const auto& entry) {
        return is_internal_to(link, entry.first.topic) || !link.topics.selects(entry.first.topic);
    });
    facts.growth = co_await read_growth(**pool.get(link.to.value), facts.standby.sizes, deadline);
    co_return facts;
}

ReadinessCheck judge_standby_disks(const Link& link, const DiskFacts& facts) {
    const std::string& name = link.to.value;
    const auto& [standby, primary, growth] = facts;
    if (standby.of_brokers.empty()) return judge_room(name, {});
    // Partitions that the standby has not created yet take at least one replica's worth.
    std::int64_t unplaced = 0;
    for (const auto& [partition, bytes] : primary.sizes)
        if (!standby.sizes.contains(partition)) unplaced += bytes;
    std::vector<BrokerRoom> rooms;
    for (const auto& [broker, disk] : standby.of_brokers) {
        BrokerRoom& room = rooms.emplace_back();
        room.broker = name + " broker " + std::to_string(broker.value);
        room.free_bytes = disk.free_bytes;
        room.used_bytes = disk.used_bytes;
        room.missing_bytes = unplaced / std::ssize(standby.of_brokers);
        for (const auto& [partition, bytes] : disk.sizes) {
            const auto full = primary.sizes.find(partition);
            if (full != primary.sizes.end())
                room.missing_bytes += std::max<std::int64_t>(0, full->second - bytes);
            if (growth && growth->contains(partition)) room.growth.push_back(growth->at(partition));
        }
    }
    ReadinessCheck check = judge_room(name, rooms);
    if (check.verdict == ReadinessCheck::Verdict::kOk && (!growth || !primary.complete)) {
        check.verdict = ReadinessCheck::Verdict::kUnknown;
        check.what += growth ? "; " + link.from.value + " does not report the size of every topic"
                             : "; its growth is not known: " + growth.error().to_string();
    }
    return check;
}

}  // namespace sealane::topology
