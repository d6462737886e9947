#include "topology/verify/time_window.hpp"

#include "common/client/list_offsets.hpp"
#include "common/link/origin_runs.hpp"

namespace sealane::topology {

using runtime::Task;

Task<Result<std::map<TopicPartition, LogExtent>>> look_up_windows(
    client::ClusterClient& source,
    std::vector<TopicPartition> partitions,
    VerifiedTimes times,
    Instant deadline
) {
    std::map<TopicPartition, LogExtent> windows;
    for (const TopicPartition& id : partitions) windows[id] = {Offset(0), Offset(INT64_MAX)};
    for (const bool at_end : {false, true}) {
        const auto time = at_end ? times.until : times.since;
        if (!time) continue;
        std::map<TopicPartition, client::StartAt> asked;
        for (const TopicPartition& id : partitions) asked[id] = client::StartAt::time(*time);
        const auto listed =
            co_await client::list_offsets(source, std::move(asked), false, deadline);
        for (const auto& [id, found] : listed) {
            if (!found) co_return fail(found.error().in(id.to_string()));
            (at_end ? windows[id].end : windows[id].start) =
                found->offset == kNoOffset ? Offset(INT64_MAX) : found->offset;
        }
    }
    co_return windows;
}

Task<Result<LogExtent>> window_in_aggregate(
    ComparedSides sides, kafka::MirrorOrigin origin, TopicPartition target
) {
    LogExtent found = sides.target_extent;
    for (const bool at_end : {false, true}) {
        const Offset at = at_end ? sides.window.end : sides.window.start;
        if (at == Offset(0) || at >= sides.source_extent.end || found.count() == 0) continue;
        const kafka::MirrorRunsRequest request{target.topic, target.partition, origin, at, 1};
        SEALANE_CO_TRY(
            const auto response,
            co_await client::request_runs(
                sides.target, request, sides.target.world().now() + sides.timeout
            )
        );
        if (response.runs.empty()) continue;
        const auto& run = response.runs.front();
        if (at_end) {
            found.end = run.target_base_offset + (run.source_end_offset - run.source_base_offset);
        } else if (run.source_base_offset <= at) {
            found.start = run.target_base_offset;
        }
    }
    co_return found.overlap(sides.target_extent);
}

}  // namespace sealane::topology
