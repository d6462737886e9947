#include "common/link/origin_runs.hpp"

#include "common/link/leader_retry.hpp"

#include <algorithm>
#include <ranges>

namespace sealane::client {

using runtime::Task;

Task<Result<kafka::MirrorRunsResponse>> request_runs(
    ClusterClient& cluster, kafka::MirrorRunsRequest request, Instant deadline
) {
    const TopicPartition partition{request.topic_name, request.partition_index};
    const auto attempt = [&](Leader leader) -> Task<Result<kafka::MirrorRunsResponse>> {
        auto response = co_await cluster.send_to(leader.broker, Lane::kControl, request, deadline);
        if (!response || response->error_code == ErrorCode::kNone) co_return response;
        co_return fail(response->error_code, "reading the offset map of " + partition.to_string());
    };
    co_return co_await retry_at_leader(cluster, partition, deadline, attempt);
}

Task<Result<std::vector<kafka::CarriedRange>>> read_copied_ranges(
    ClusterClient& target, const CopiedLog& copy, Offset from, Instant deadline
) {
    std::vector<kafka::CarriedRange> ranges;
    if (copy.has_ranges) {
        for (const kafka::CarriedRange& range : copy.position.ranges)
            if (range.source + range.count > from) ranges.push_back(range);
        co_return ranges;
    }
    const kafka::MirrorRunsRequest request{
        copy.position.target_topic, copy.target_partition, copy.origin, from
    };
    SEALANE_CO_TRY(const auto response, co_await request_runs(target, request, deadline));
    for (const auto& run : response.runs)
        ranges.push_back(
            {run.source_base_offset,
             run.target_base_offset,
             run.source_end_offset - run.source_base_offset}
        );
    co_return ranges;
}

Task<Result<kafka::CarriedRange>> read_last_range(
    ClusterClient& target, const CopiedLog& copy, Instant deadline
) {
    const Offset next = copy.position.next;
    Offset from = next;
    for (std::int64_t window = 16; from > Offset(0);
         window = std::min(window, INT64_MAX / 64) * 64) {
        from = std::max(Offset(0), next - window);
        SEALANE_CO_TRY(
            const auto ranges, co_await read_copied_ranges(target, copy, from, deadline)
        );
        for (kafka::CarriedRange range : std::views::reverse(ranges)) {
            range.count = std::min(range.count, next - range.source);
            if (range.count > 0) co_return range;
        }
    }
    co_return kafka::CarriedRange{};
}

}  // namespace sealane::client
