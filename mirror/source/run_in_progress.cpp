#include "mirror/source/run_in_progress.hpp"

#include "common/link/origin_runs.hpp"
#include "common/link/root_queries.hpp"

#include <algorithm>

namespace sealane::mirror {
namespace {

using runtime::Task;

LeaderEpoch epoch_of_range(const kafka::MirrorRootsResponse& map, const kafka::RootRange& range) {
    LeaderEpoch found = kNoLeaderEpoch;
    const auto root = std::ranges::find(map.roots, range.root, &kafka::RootState::origin);
    if (root == map.roots.end() || range.is_lost) return found;
    for (const kafka::RootEpoch& epoch : root->epochs)
        if (epoch.from <= range.root_base) found = epoch.epoch;
    return found;
}

}  // namespace

Task<Result<RunInProgress>> find_run_in_progress(
    client::ClusterClient& source, TopicPartition partition, Offset offset, Instant deadline
) {
    RunInProgress found;
    const kafka::MirrorRunsRequest first{partition.topic, partition.partition, {}, offset, 1};
    const auto runs = co_await client::request_runs(source, first, deadline);
    if (!runs && runs.error().code() == ErrorCode::kUnsupportedVersion) co_return found;
    if (!runs) co_return fail(runs.error());
    if (runs->runs.empty() || runs->origins.empty()) co_return found;
    const auto& run = runs->runs.front();
    if (run.target_base_offset > offset) co_return found;
    const Offset base = run.source_base_offset + (offset - run.target_base_offset);
    found.root = {runs->origins.front(), base, base};
    found.end = offset + (run.source_end_offset - base);
    found.chain = {found.root.origin.cluster_id};

    // An earlier broker knows only the run's source.
    kafka::MirrorRootsRequest request{partition.topic, partition.partition, true};
    request.ranges_from = offset;
    request.max_ranges = 4;
    const auto map = co_await client::request_roots(source, request, deadline);
    if (!map && map.error().code() == ErrorCode::kUnsupportedVersion) co_return found;
    if (!map) co_return fail(map.error());
    if (map->ranges.empty() || map->ranges.front().target_base != offset) co_return found;
    const kafka::RootRange& range = map->ranges.front();
    found.root = {range.root, range.root_base, range.root_base};
    found.root.epoch = epoch_of_range(*map, range);
    found.chain = {range.source_cluster_id};
    if (range.root.cluster_id != range.source_cluster_id)
        found.chain.push_back(range.root.cluster_id);
    // A fork splits a run, and an announcement lies between any two runs.
    for (const kafka::RootRange& part : map->ranges)
        if (part.target_base <= found.end)
            found.end = std::max(found.end, part.target_base + part.count);
    co_return found;
}

}  // namespace sealane::mirror
