#include "mirror/target/copied_mark.hpp"

#include "common/link/origin_runs.hpp"
#include "common/link/range_reader.hpp"
#include "common/link/source_mark.hpp"
#include "mirror/target/kafka/foreign_target.hpp"
#include "mirror/target/rule_watch.hpp"

namespace sealane::mirror {

using runtime::Task;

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
    const bool may_be_transformed = has_had_rules(board, carried->second);
    const TopicPartition target = carried->second.target();
    const auto next = position_in(half.kind, origin, log).next;
    // For a topic without an ID, an earlier source side would misread an aggregate's mark.
    const bool is_aggregate = half.kind == LinkKind::kAggregate;
    if (!next || (is_aggregate && origin.topic_id.is_zero())) co_return none;
    client::ClusterClient& cluster = board.context.cluster;
    kafka::CarriedRange run{Offset(0), Offset(0), next->value};
    if (is_aggregate) {
        client::CopiedLog copy{origin, {}};
        copy.position.target_topic = target.topic;
        copy.position.next = *next;
        SEALANE_CO_TRY(
            run, co_await client::read_last_range(cluster, copy, board.world().now() + kPatience)
        );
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
    if (may_be_transformed)
        co_return client::source_mark_of_transformed(fetched->batches.front(), source);
    co_return client::source_mark_of_aggregated(
        batch, source, half.schemas.framing_of(key.first).has_ids()
    )
        .value_or(none);
}

}  // namespace sealane::mirror
