#include "broker/mirrored/append_bytes.hpp"

#include "common/kafka/records/batch_cursor.hpp"
#include "common/kafka/records/batch_patch.hpp"

#include <algorithm>

namespace sealane::broker {
namespace {

using Run = kafka::MirrorAppendRequest::Run;

// Smaller pieces cost the log more one by one than it costs to copy them together.
constexpr std::size_t kWorthASlice = 16U << 10U;

Status check_batch(const kafka::RecordBatchView& batch, std::size_t max_batch_bytes) {
    if (batch.size() > max_batch_bytes)
        return fail(
            ErrorCode::kMessageTooLarge,
            "the batch at source offset " + std::to_string(batch.base_offset().value) + " has " +
                std::to_string(batch.size()) + " bytes, max.message.bytes is " +
                std::to_string(max_batch_bytes)
        );
    return batch.check_crc();
}

// Checks one run's batches, clears their producer fields where they lie, and notes what the
// announcement has to say.
Status prepare_run(
    const AggregateAppend& append, const Run& run, kafka::MirrorRunRecord& announced
) {
    kafka::BatchPatch cleared;
    cleared.producer_id = kNoProducerId;
    cleared.producer_epoch = kNoProducerEpoch;
    cleared.base_sequence = kafka::kNoSequence;
    SEALANE_TRY(const auto batches, kafka::split_batches(run.records, kafka::Truncation::kIsError));
    if (batches.empty()) return fail(ErrorCode::kInvalidRequest, "a run without batches");
    Offset next = run.source_base_offset;
    announced.batch_crcs.reserve(batches.size());
    for (const kafka::RecordBatch& batch : batches) {
        SEALANE_CHECK(check_batch(batch.view(), append.max_batch_bytes));
        if (batch->base_offset() != next)
            return fail(
                ErrorCode::kInvalidRequest, "the batches of a run do not follow each other"
            );
        if (batch->is_control() || batch->is_transactional())
            return fail(
                ErrorCode::kInvalidRequest, "control and transactional batches are not aggregated"
            );
        next = batch->next_offset();
        kafka::patch(kafka::writable(batch.view()), cleared);
        announced.batch_crcs.push_back(static_cast<std::int32_t>(batch->crc()));
        announced.source_epoch = batch->leader_epoch();
    }
    announced.source_last_offset = next - 1;
    return {};
}

Result<Offset> source_end_of(const Run& run) {
    kafka::BatchCursor cursor(run.records, kafka::Truncation::kIsError);
    for (Offset end = run.source_base_offset;;) {
        SEALANE_TRY(const auto batch, cursor.next());
        if (!batch) return end;
        end = (*batch)->next_offset();
    }
}

// The announcement and then the run's batches, if any.
Status append_run(
    const AggregateAppend& append,
    const Run& run,
    kafka::MirrorRunRecord& announced,
    BufferChain& all
) {
    const bool moves = run.expected_source_offset != run.source_base_offset;
    if (run.records.empty() && (moves || run.hole_reason == kafka::kRestated)) {
        announced.source_last_offset = run.source_base_offset - 1;
        announced.source_epoch = run.source_epoch;
    } else {
        SEALANE_CHECK(prepare_run(append, run, announced));
    }
    SEALANE_TRY(const auto control, kafka::build_run_batch(announced, append.now));
    all.append(control.bytes());
    all.append(run.records);
    return {};
}

}  // namespace

Status check_aggregate_runs(const kafka::MirrorAppendRequest::Partition& partition) {
    if (partition.runs.empty()) return fail(ErrorCode::kInvalidRequest, "no runs");
    std::optional<Offset> next;
    for (const Run& run : partition.runs) {
        const bool first = run.expected_source_offset == kNoOffset && !next;
        const bool hole = !first && run.expected_source_offset != run.source_base_offset;
        const bool explained =
            run.hole_reason > kafka::kNoHole &&
            (run.hole_reason <= kafka::kHoleInLedger || run.hole_reason == kafka::kHoleFiltered) &&
            run.expected_source_offset < run.source_base_offset;
        const bool goes_back = run.hole_reason == kafka::kForked && run.records.empty() &&
                               run.expected_source_offset > run.source_base_offset;
        if (run.hole_reason == kafka::kRestated && (first || !run.records.empty()))
            return fail(ErrorCode::kInvalidRequest, "only a known position can be restated");
        if (hole && !explained && !goes_back)
            return fail(ErrorCode::kInvalidRequest, "a hole before the run without a reason");
        if (next && run.expected_source_offset != *next)
            return fail(ErrorCode::kInvalidRequest, "the runs do not follow each other");
        if (!run.root.is_valid())
            return fail(ErrorCode::kInvalidRequest, "a run with an invalid root");
        SEALANE_TRY(next, source_end_of(run));
    }
    return {};
}

Result<BufferChain> aggregate_bytes(const AggregateAppend& append) {
    SEALANE_CHECK(check_aggregate_runs(append.partition));
    BufferChain all;
    for (const Run& run : append.partition.runs) {
        kafka::MirrorRunRecord announced;
        announced.origin = append.partition.origin;
        announced.origin_chain = run.origin_chain;
        announced.expected_source_offset = run.expected_source_offset;
        announced.source_base_offset = run.source_base_offset;
        announced.hole_reason = run.hole_reason;
        announced.root = run.root;
        announced.restated_roots = append.restated_roots;
        SEALANE_CHECK(append_run(append, run, announced, all));
    }
    if (all.size() < all.slices().size() * kWorthASlice) return all.joined();
    return all;
}

Result<Offset> check_replica_run(const Run& run, std::size_t max_batch_bytes) {
    kafka::BatchCursor cursor(run.records, kafka::Truncation::kIsError);
    Offset next = run.source_base_offset;
    bool any = false;
    while (true) {
        SEALANE_TRY(const auto batch, cursor.next());
        if (!batch) break;
        SEALANE_CHECK(check_batch(batch->view(), max_batch_bytes));
        const bool follows =
            any ? (*batch)->base_offset() >= next : (*batch)->base_offset() == next;
        if (!follows)
            return fail(
                ErrorCode::kInvalidRequest, "the batches of a run do not follow each other"
            );
        next = (*batch)->next_offset();
        any = true;
    }
    if (!any) return fail(ErrorCode::kInvalidRequest, "a run without batches");
    return next;
}

}  // namespace sealane::broker
