// RecordFeed: notices a source that has other records at replicated offsets, although its leader
// epochs fit. A pair is checked only when an assignment begins, because its brokers recognize a
// restored primary while they reach the standby.

#include "common/link/many_partitions.hpp"
#include "common/link/range_reader.hpp"
#include "common/link/restore_signs.hpp"
#include "common/link/source_mark.hpp"
#include "mirror/source/record_feed.hpp"
#include "mirror/source/run_in_progress.hpp"

namespace sealane::mirror {

using runtime::Task;

Task<Result<RecordFeed::MarkCheck>> RecordFeed::check_mark(
    Assign what, Result<client::LogExtent> log
) {
    MarkCheck check;
    if (!context_.half.pair.empty() && what.mark.offset == kNoOffset) co_return check;
    if (tasks_.stopping()) co_return fail(Error::stopped());
    const TopicPartition partition{what.topic, what.partition};
    SEALANE_CO_TRY(
        check.session,
        co_await LeaderSession::open(
            context_.cluster, partition, consumer_->lane(), context_.world.now() + kPatience
        )
    );
    Result<client::FetchedPartition> fetched = fail(ErrorCode::kBusy);
    if (what.mark.offset != kNoOffset)
        fetched = co_await client::fetch_batch(
            context_.cluster,
            partition,
            what.mark.offset,
            client::Isolation::kReadUncommitted,
            context_.cluster.options().request_timeout
        );
    // The log's extent shows whether a missing batch has expired or was truncated.
    if (!fetched && fetched.error().code() != ErrorCode::kBusy &&
        !client::is_unreadable_batch(fetched.error().code()))
        co_return fail(fetched.error());
    check.is_contradicted = fetched && client::contradicts(what.mark, fetched->batches.front());
    if (fetched && client::is_comparable(what.mark, fetched->batches.front())) co_return check;
    // Compaction has changed the marked batch here or at the target, so the target side compares a
    // record instead.
    if (!context_.half.pair.empty() || !log || what.offset > log->end) co_return check;
    SEALANE_CO_TRY(check.last_record, co_await sample_last(partition, log->start, what.offset));
    co_return check;
}

Task<std::vector<Result<RecordFeed::MarkCheck>>> RecordFeed::check_marks(
    std::vector<Assign> led, const std::map<TopicPartition, Result<client::LogExtent>>& logs
) {
    std::vector<Result<MarkCheck>> checks(led.size());
    const auto check_one = [&](std::size_t i) -> Task<Status> {
        checks[i] = co_await check_mark(led[i], logs.at({led[i].topic, led[i].partition}));
        co_return Status{};
    };
    (void)co_await client::for_each_index(
        context_.world, led.size(), client::kShortReadsAtOnce, check_one
    );
    co_return checks;
}

Task<void> RecordFeed::add_run_in_progress(
    TopicPartition partition, Offset from, Result<MarkCheck>& check
) {
    if (!check || from <= Offset(0) || tasks_.stopping()) co_return;
    auto run = co_await find_run_in_progress(
        context_.cluster, partition, from, context_.world.now() + kPatience
    );
    if (run) {
        check->run = *std::move(run);
    } else {
        check = fail(run.error());
    }
}

bool RecordFeed::needs_recheck(const TopicPartition& partition, const Assigned& assigned) const {
    return assigned.started && assigned.what.offset > Offset(0) && context_.half.pair.empty() &&
           !assigned.leader.lasts(context_.cluster, partition);
}

// The request waits in the backlog, because the records before it are still to be sent.
void RecordFeed::queue_recheck(const TopicPartition& partition, const Assigned& assigned) {
    consumer_->unassign(partition);
    Fetched request{{}, assigned.what.assignment, {}, 0, true};
    request.data.partition = partition;
    backlog_.push(partition.topic, std::move(request), 0);
}

void RecordFeed::recheck_idle_partitions() {
    const Instant now = context_.world.now();
    if (now < next_recheck_) return;
    next_recheck_ = now + 1s;
    for (auto& [partition, assigned] : assigned_) {
        if (!needs_recheck(partition, assigned)) continue;
        // The consumer finds the next leader sooner than a new start would.
        if (!assigned.leader_lost_at) assigned.leader_lost_at = now;
        if (consumer_->was_fetched(partition, *assigned.leader_lost_at))
            queue_recheck(partition, assigned);
    }
}

}  // namespace sealane::mirror
