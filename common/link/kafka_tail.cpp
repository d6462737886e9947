#include "common/link/kafka_tail.hpp"

#include "common/client/list_offsets.hpp"
#include "common/failover/carried_ranges.hpp"
#include "common/link/record_stream.hpp"

#include <algorithm>

namespace sealane::client {
namespace {

using runtime::Task;

kafka::TargetMark target_mark_of(const kafka::RecordBatchView& batch) {
    if (batch.base_sequence() < 0) return {};
    return {
        batch.last_offset(),
        batch.producer_id(),
        batch.producer_epoch(),
        kafka::advance_sequence(batch.last_sequence(), 1)
    };
}

// Fails with kOffsetOutOfRange or kBusy if the log has no batch at the mark.
Task<Result<CopyTail>> check_marked_batch(
    ClusterClient& target, TopicPartition partition, kafka::TargetMark mark, Duration timeout
) {
    const auto fetch = [&](Offset offset, Isolation isolation) {
        return fetch_batch(target, partition, offset, isolation, timeout);
    };
    auto fetched = co_await fetch(mark.last_offset, Isolation::kReadCommitted);
    if (!fetched && fetched.error().code() == ErrorCode::kBusy)
        fetched = co_await fetch(mark.last_offset, Isolation::kReadUncommitted);
    if (!fetched) co_return fail(fetched.error());
    const kafka::RecordBatchView batch = fetched->batches.front().view();
    // Compaction empties an aborted batch too.
    if (batch.base_offset() > mark.last_offset || batch.record_count() == 0)
        co_return fail(ErrorCode::kOffsetOutOfRange, "compaction has removed the batch");
    SEALANE_CO_TRY(const auto aborted, aborted_batches(*fetched));
    if (target_mark_of(batch) != mark || std::ranges::binary_search(aborted, batch.base_offset()))
        co_return CopyTail::kLost;
    if (fetched->last_stable_offset > mark.last_offset) co_return CopyTail::kIntact;
    SEALANE_CO_TRY(
        const auto open, co_await fetch(fetched->last_stable_offset, Isolation::kReadUncommitted)
    );
    co_return open.batches.front()->producer_id() == mark.producer ? CopyTail::kUncommitted
                                                                   : CopyTail::kIntact;
}

}  // namespace

Task<Result<CopyTail>> check_tail(
    ClusterClient& target, TopicPartition partition, kafka::LinkPosition position, Duration timeout
) {
    if (position.ranges.empty()) co_return CopyTail::kIntact;
    SEALANE_CO_TRY(
        const auto end,
        co_await list_offset(target, partition, StartAt::latest(), target.world().now() + timeout)
    );
    if (end.offset < failover::target_end(position.ranges)) co_return CopyTail::kLost;
    if (position.written.last_offset != kNoOffset) {
        const auto tail = co_await check_marked_batch(target, partition, position.written, timeout);
        if (tail ||
            (!is_unreadable_batch(tail.error().code()) && tail.error().code() != ErrorCode::kBusy))
            co_return tail;
    }
    co_return position.has_lost_tail ? CopyTail::kLost : CopyTail::kIntact;
}

// The link commits nothing after a loss, so only markers and aborted records follow that end.
Task<Result<Offset>> surviving_end(
    ClusterClient& standby, TopicPartition partition, kafka::LinkPosition position, Instant deadline
) {
    SEALANE_CO_TRY(
        const auto start, co_await list_offset(standby, partition, StartAt::earliest(), deadline)
    );
    SEALANE_CO_TRY(
        const auto stable,
        co_await list_offset(standby, partition, StartAt::latest(), deadline, true)
    );
    Offset to = std::min(stable.offset, failover::target_end(position.ranges) - 1);
    for (std::int64_t window = 16; to > start.offset; window *= 4) {
        const Offset from = std::max(start.offset, to - window);
        std::optional<Offset> last;
        const auto keep = [&last](const kafka::Record& record) { last = record.offset; };
        SEALANE_CO_CHECK(co_await visit_committed(
            standby, partition, {from, to}, keep, deadline - standby.world().now()
        ));
        if (last) co_return *last + 1;
        to = from;
    }
    co_return to;
}

std::string lost_tail_text(const std::string& target) {
    return target + " has lost replicated records. Save the records that only " + target +
           " has, and delete the topic there; the link then copies what its source still has";
}

}  // namespace sealane::client
