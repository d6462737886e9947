#include "common/link/sibling_partitions.hpp"

#include "common/base/mutants.hpp"
#include "common/link/many_partitions.hpp"
#include "common/link/sibling_places.hpp"

namespace sealane::client {
namespace {

std::set<kafka::MirrorOrigin> roots_of_positions(const std::vector<kafka::RootPosition>& positions
) {
    std::set<kafka::MirrorOrigin> roots;
    for (const kafka::RootPosition& position : positions) roots.insert(position.origin);
    return roots;
}

}  // namespace

runtime::Task<Result<std::vector<kafka::MirrorOrigin>>> read_partition_roots(
    ClusterClient& cluster, TopicPartition partition
) {
    const Instant deadline = cluster.world().now() + kSiblingQueryTimeout;
    SEALANE_CO_TRY(auto states, co_await read_root_states(cluster, std::move(partition), deadline));
    std::vector<kafka::MirrorOrigin> roots;
    for (kafka::RootState& state : states) roots.push_back(std::move(state.origin));
    co_return roots;
}

runtime::Task<Status> refresh_roots_by_partition(
    ClusterClient& cluster, std::string topic, RootsByPartition& roots
) {
    const Instant deadline = cluster.world().now() + kSiblingQueryTimeout;
    const std::set names{topic};
    SEALANE_CO_CHECK(co_await cluster.refresh(names, deadline));
    const TopicInfo* const info = cluster.metadata().topic(topic);
    if (info == nullptr) co_return fail(ErrorCode::kUnknownTopicOrPartition, "topic " + topic);
    RootsByPartition present;
    std::vector<PartitionId> partitions;
    for (const PartitionInfo& partition : info->partitions) {
        present[partition.id] = std::move(roots[partition.id]);
        partitions.push_back(partition.id);
    }
    roots = std::move(present);
    Status outcome;
    const auto read = [&](std::size_t i) -> runtime::Task<Status> {
        const TopicPartition partition{topic, partitions[i]};
        if (auto found = co_await read_partition_roots(cluster, partition))
            roots[partition.partition] = *std::move(found);
        else
            outcome = fail(found.error());
        co_return Status{};
    };
    // No step fails, so that the others are read.
    (void)co_await for_each_index(cluster.world(), partitions.size(), kRootQueriesAtOnce, read);
    co_return outcome;
}

void add_unread_roots(
    std::vector<kafka::RootPosition>& positions, const std::vector<kafka::MirrorOrigin>& roots
) {
    const std::set<kafka::MirrorOrigin> listed = roots_of_positions(positions);
    for (const kafka::MirrorOrigin& root : roots)
        if (!listed.contains(root)) positions.push_back({root, Offset(0)});
}

std::map<PartitionId, SiblingReader> readers_in_sibling(
    const PositionsByPartition& committed, const RootsByPartition& sibling
) {
    std::map<kafka::MirrorOrigin, std::pair<PartitionId, const kafka::RootPosition*>> by_root;
    for (const auto& [partition, positions] : committed)
        for (const kafka::RootPosition& position : positions)
            by_root.try_emplace(position.origin, partition, &position);
    if (SEALANE_MUTANT("groups-by-partition-number")) by_root.clear();
    std::map<PartitionId, SiblingReader> readers;
    for (const auto& [partition, roots] : sibling) {
        SiblingReader reader;
        if (const auto same = committed.find(partition); same != committed.end())
            reader = {{partition}, same->second};
        const std::set<kafka::MirrorOrigin> listed = roots_of_positions(reader.positions);
        for (const kafka::MirrorOrigin& root : roots) {
            const auto elsewhere = by_root.find(root);
            if (elsewhere == by_root.end() || listed.contains(root)) continue;
            reader.sources.insert(elsewhere->second.first);
            reader.positions.push_back(*elsewhere->second.second);
        }
        if (!reader.sources.empty()) readers.emplace(partition, std::move(reader));
    }
    return readers;
}

}  // namespace sealane::client
