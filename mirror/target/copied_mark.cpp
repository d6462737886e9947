#include "mirror/target/copied_mark.hpp"

#include "common/kafka/messages/mirror_queries.hpp"
#include "common/link/range_reader.hpp"
#include "common/link/source_mark.hpp"
#include "mirror/target/kafka/foreign_target.hpp"

namespace sealane::mirror {
namespace {

using runtime::Task;

// The position follows the last run by the markers and aborted records that were passed over. The
// range is empty if there is no run.
Task<Result<kafka::CarriedRange>> read_last_run(
    client::ClusterClient& cluster, TopicPartition target, kafka::MirrorOrigin origin, Offset next
) {
    const Instant deadline = cluster.world().now() + kPatience;
    SEALANE_CO_TRY(const client::Leader leader, co_await cluster.leader(target, deadline));
    kafka::MirrorRunsRequest request{target.topic, target.partition, std::move(origin), next};
    for (std::int64_t window = 16; request.from_offset > Offset(0);
         window = std::min(window, INT64_MAX / 64) * 64) {
        request.from_offset = std::max(Offset(0), next - window);
        SEALANE_CO_TRY(
            const auto response,
            co_await cluster.send_to(leader.broker, client::Lane::kControl, request, deadline)
        );
        if (response.error_code != ErrorCode::kNone) co_return fail(response.error_code);
        for (const auto& run : std::views::reverse(response.runs))
            if (const Offset end = std::min(next, run.source_end_offset);
                run.source_base_offset < end)
                co_return kafka::CarriedRange{
                    run.source_base_offset, run.target_base_offset, end - run.source_base_offset
                };
    }
    co_return kafka::CarriedRange{};
}

}  // namespace

Task<Result<kafka::SourceMark>> read_copied_mark(
    LinkBoard& board, LinkBoard::Key key, kafka::MirrorPositionsResponse::Partition log
) {
    const kafka::SourceMark none;
    const HalfConfig& half = board.context.half;
    const auto carried = board.copies.find(key);
    // A primary that waits for this standby has acknowledged no other records.
    if (carried == board.copies.end() || log.error_code != ErrorCode::kNone || board.primary_waits)
        co_return none;
    if (board.foreign != nullptr) co_return board.foreign->mark_of(carried->second);
    const kafka::MirrorOrigin origin = carried->second.origin;
    const TopicPartition target{carried->second.target_topic, key.second};
    const auto next = position_in(half.kind, origin, log).next;
    // For a topic without an ID, an earlier source side would misread an aggregate's mark.
    const bool is_aggregate = half.kind == LinkKind::kAggregate;
    if (!next || (is_aggregate && origin.topic_id.is_zero())) co_return none;
    client::ClusterClient& cluster = board.context.cluster;
    kafka::CarriedRange run{Offset(0), Offset(0), next->value};
    if (is_aggregate) {
        SEALANE_CO_TRY(run, co_await read_last_run(cluster, target, origin, *next));
    }
    const Offset last = run.target + run.count - 1;
    if (last < log.log_start_offset) co_return none;
    if (last >= log.high_watermark)
        co_return fail(ErrorCode::kBusy, "the last batch is not committed yet");
    const auto fetched = co_await client::fetch_batch(
        cluster,
        target,
        last,
        client::Isolation::kReadUncommitted,
        cluster.options().request_timeout
    );
    if (!fetched && fetched.error().code() != ErrorCode::kBusy &&
        !client::is_unreadable_batch(fetched.error().code()))
        co_return fail(fetched.error());
    if (!fetched || fetched->batches.front()->last_offset() != last) co_return none;
    const kafka::RecordBatchView batch = fetched->batches.front().view();
    if (!is_aggregate) co_return client::source_mark_of(batch).value_or(none);
    const Offset source = run.source + (batch.base_offset() - run.target);
    co_return client::source_mark_of_aggregated(
        batch, source, half.schemas.framing_of(key.first).has_ids()
    )
        .value_or(none);
}

}  // namespace sealane::mirror
