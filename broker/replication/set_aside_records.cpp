#include "broker/replication/set_aside_records.hpp"

#include "broker/log/directory/disk_space.hpp"
#include "broker/replication/replica_condition_reasons.hpp"
#include "common/kafka/records/batch_cursor.hpp"

#include <algorithm>

namespace sealane::broker {

using runtime::Task;

namespace {

// Returns false if the log cannot be read.
Task<bool> visit_transactional(
    PartitionPtr partition,
    Offset from,
    Offset to,
    runtime::TaskGroup& owner,
    std::function<void(const kafka::RecordBatch&)> visit
) {
    constexpr std::size_t kVisitedAtOnce = 1U << 20U;
    // A long log in the page cache must not keep other work waiting.
    while (from < to && co_await owner.sleep(Duration(1))) {
        const auto read =
            co_await partition->read(from, kVisitedAtOnce, true, Partition::UpTo::kLogEnd);
        if (!read || read->records.empty()) co_return false;
        const auto batches =
            kafka::split_batches(read->records.joined(), kafka::Truncation::kIsError);
        if (!batches) co_return false;
        for (const kafka::RecordBatch& batch : *batches) {
            if (batch->is_transactional() && batch->base_offset() < to) visit(batch);
        }
        from = read->next_offset;
    }
    co_return true;
}

// The first offset of the transactions that have their markers at or above `tail`, and at most
// `tail`. Without its marker, a transaction may end the other way at the leader. If the
// log cannot be read, a transaction may begin anywhere.
Task<Offset> start_of_split_transactions(
    PartitionPtr partition, Offset tail, runtime::TaskGroup& owner
) {
    std::map<ProducerId, Offset> starts;
    const bool knows_markers = co_await visit_transactional(
        partition,
        tail,
        partition->log_end(),
        owner,
        [&](const kafka::RecordBatch& batch) {
            if (batch->is_control()) starts.emplace(batch->producer_id(), tail);
        }
    );
    if (!knows_markers) co_return partition->local_start().offset;
    if (starts.empty() || partition->closed()) co_return tail;
    const bool knows_starts = co_await visit_transactional(
        partition,
        partition->local_start().offset,
        tail,
        owner,
        [&](const kafka::RecordBatch& batch) {
            const auto start = starts.find(batch->producer_id());
            if (start == starts.end()) return;
            start->second =
                batch->is_control() ? tail : std::min(start->second, batch->base_offset());
        }
    );
    if (!knows_starts) co_return partition->local_start().offset;
    for (const auto& [producer, start] : starts) tail = std::min(tail, start);
    co_return tail;
}

// A truncation removes the whole batch that holds its offset.
Task<Offset> start_of_batch(PartitionPtr partition, Offset offset) {
    const auto read = co_await partition->read(offset, 1, true, Partition::UpTo::kLogEnd);
    if (!read || read->records.empty()) co_return offset;
    const BufferSlice bytes = read->records.joined();
    const auto batch = kafka::RecordBatchView::parse(bytes.view());
    co_return batch ? std::min(offset, std::max(batch->base_offset(), read->log_start)) : offset;
}

}  // namespace

Task<Status> set_aside_records(
    LogDirectory& directory,
    PartitionPtr partition,
    Offset from,
    SetAsideReason reason,
    const runtime::TaskGroup& owner
) {
    constexpr std::size_t kCopiedAtOnce = 1U << 20U;
    const Offset end = partition->log_end();
    const LeaderEpoch epoch = partition->leader_epoch();
    if (from >= end) co_return Status{};
    const auto check_unchanged = [&]() -> Status {
        if (owner.stopping()) return fail(Error::stopped());
        if (partition->log_end() == end && partition->leader_epoch() == epoch) return {};
        return fail(ErrorCode::kNotLeaderOrFollower, "the log changed while it was set aside");
    };
    const auto copy = [&](SegmentWriter& writer) -> Task<Status> {
        for (Offset next = from; next < end;) {
            SEALANE_CO_TRY(
                auto read,
                co_await partition->read(next, kCopiedAtOnce, true, Partition::UpTo::kLogEnd)
            );
            SEALANE_CO_CHECK(check_unchanged());
            if (read.records.empty())
                co_return fail(ErrorCode::kKafkaStorageError, "the log is offline");
            SEALANE_CO_CHECK(
                co_await directory.disk().admit(read.records.size(), ReserveAccess::kNone)
            );
            SEALANE_CO_CHECK(co_await writer.append(next, std::move(read.records)));
            if (writer.is_full()) SEALANE_CO_CHECK(co_await writer.finish());
            next = read.next_offset;
        }
        co_return Status{};
    };
    SEALANE_CO_CHECK(
        co_await directory.set_aside_store().save(partition->id(), std::move(reason), copy)
    );
    co_return check_unchanged();
}

Task<Status> set_aside_contested_tail(
    LogDirectory& directory, PartitionPtr partition, runtime::TaskGroup& owner
) {
    const LogTailRange tail = *partition->contested_tail();
    if (const Offset cut = std::max(tail.from, partition->local_start().offset); cut < tail.end) {
        const Offset first = co_await start_of_batch(partition, cut);
        const Offset split = co_await start_of_split_transactions(partition, first, owner);
        if (partition->closed() || partition->contested_tail() != tail) co_return Status{};
        const Offset from = std::max(split, partition->local_start().offset);
        const SetAsideReason reason = reason_for_retired_tail(
            partition->id(), {from, first, tail.end, partition->committed(), partition->tail()}
        );
        SEALANE_CO_CHECK(co_await set_aside_records(directory, partition, from, reason, owner));
    }
    partition->release_tail(tail);
    co_return Status{};
}

}  // namespace sealane::broker
