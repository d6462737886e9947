#include "broker/replication/contested_tails.hpp"

#include "broker/replication/set_aside_records.hpp"
#include "common/base/text.hpp"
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
    if (!knows_markers) co_return partition->log_start();
    if (starts.empty() || partition->closed()) co_return tail;
    const bool knows_starts = co_await visit_transactional(
        partition,
        partition->log_start(),
        tail,
        owner,
        [&](const kafka::RecordBatch& batch) {
            const auto start = starts.find(batch->producer_id());
            if (start == starts.end()) return;
            start->second =
                batch->is_control() ? tail : std::min(start->second, batch->base_offset());
        }
    );
    if (!knows_starts) co_return partition->log_start();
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

void ContestedTails::start() {
    tasks_.on_stop([this] { table_.context().contested.notify_all(); });
    tasks_.spawn([this] { return run(); });
}

Task<void> ContestedTails::stop() {
    co_await tasks_.stop_and_join();
}

// A fetcher retries its truncation at least once a second, which wakes this loop again.
Task<void> ContestedTails::run() {
    while (!tasks_.stopping()) {
        (void)co_await table_.context().contested.wait_until(Instant::never());
        std::vector<PartitionPtr> contested;
        for (const auto& [id, partition] : table_.all()) {
            if (partition->contested_tail()) contested.push_back(partition);
        }
        if (!tasks_.stopping()) co_await settle(std::move(contested));
    }
}

Task<void> ContestedTails::settle(std::vector<PartitionPtr> contested) {
    std::vector<kafka::ReportReplicaLogsRequest::Log> objections;
    for (const PartitionPtr& partition : contested) {
        if (partition->tail() != ReplicaTail::kCompared &&
            table_.may_drop_tail(table_.image(), partition->id(), table_.context().self)) {
            partition->release_tail(*partition->contested_tail());
        } else if (!is_decided(partition->tail())) {
            auto& log = objections.emplace_back();
            log.topic_id = partition->topic_id();
            log.partition = partition->id().partition;
            log.leader_epoch = partition->leader_epoch();
        }
    }
    Status objected;
    if (!objections.empty()) objected = co_await ports_.report_logs(std::move(objections));
    // A controller of version 0.2 holds no such election.
    const bool is_unheard = !objected && objected.error().code() == ErrorCode::kUnsupportedVersion;
    for (const PartitionPtr& partition : contested) {
        if (!partition->contested_tail() || !(is_decided(partition->tail()) || is_unheard))
            continue;
        const Status saved = co_await set_aside(partition);
        if (saved || saved.error().is_stopped()) continue;
        // Moving the whole log aside takes no space.
        if (saved.error().code() == ErrorCode::kNoSpace && !partition->closed()) {
            (void)partition->retire_if("the disk has no room for a copy of only those records");
            continue;
        }
        log_.warning(
            "records cannot be set aside, so the replica stays out of sync",
            {{"partition", partition->id().to_string()}, {"error", saved.error()}}
        );
    }
}

Task<Status> ContestedTails::set_aside(PartitionPtr partition) {
    const LogTailRange tail = *partition->contested_tail();
    if (const Offset cut = std::max(tail.from, partition->log_start()); cut < tail.end) {
        const Offset first = co_await start_of_batch(partition, cut);
        const Offset split = co_await start_of_split_transactions(partition, first, tasks_);
        if (partition->closed() || partition->contested_tail() != tail) co_return Status{};
        const Offset from = std::max(split, partition->log_start());
        const bool was_committed = first < partition->committed();
        const bool was_forced = is_overruled(partition->tail());
        const SetAsideReason reason{
            was_committed || was_forced ? SetAsideKind::kLost : SetAsideKind::kDiverged,
            concat(
                "offsets ",
                first.value,
                " to ",
                tail.end.value - 1,
                " of ",
                partition->id().to_string(),
                ", which ",
                was_forced ? "its leader lacks after an unclean election" : "its leader lacks",
                was_committed ? concat(
                                    " (committed up to offset ",
                                    partition->committed().value - 1,
                                    " at least)"
                                )
                              : " (it is not known whether they were acknowledged)",
                from < first ? concat(
                                   "; they end transactions that may now have the opposite "
                                   "outcome, so the copy begins at offset ",
                                   from.value
                               )
                             : ""
            )
        };
        SEALANE_CO_CHECK(
            co_await set_aside_records(table_.directory(), partition, from, reason, tasks_)
        );
    }
    partition->release_tail(tail);
    co_return Status{};
}

}  // namespace sealane::broker
