// What a fetcher does with an answer. Order: divergences and records partition by partition, the
// high watermark of a partition only after both (KAFKA-14704); then the syncs of all; then the
// partitions whose leader has to be asked for its bounds.

#include "broker/replication/first_writes.hpp"
#include "broker/replication/replica_fetcher.hpp"
#include "common/base/mutants.hpp"

#include <algorithm>

namespace sealane::broker {

using kafka::FetchResponse;
using runtime::Task;

namespace {

constexpr Duration kShortestPause = 50ms;
constexpr Duration kLongestPause = 1s;
constexpr Duration kSyncPatience = 1s;

LeaderAnswer answer_of(const FetchResponse::PartitionData& data) {
    LeaderAnswer answer;
    answer.error = data.error_code;
    answer.diverging = {data.diverging_epoch.epoch, data.diverging_epoch.end_offset};
    answer.high_watermark = data.high_watermark;
    answer.log_start = data.log_start_offset;
    if (data.records && !data.records->empty()) {
        const auto first = kafka::RecordBatchView::parse(data.records->joined().view());
        // Bytes that are no batch are for the log to refuse.
        if (first) answer.first_base = first->base_offset();
    }
    return answer;
}

// The end of the last batch that shows compaction, among batches that were read from `from`.
Offset end_of_compacted(BufferSlice batches, Offset from) {
    Offset end = from;
    while (const auto batch = kafka::RecordBatchView::parse(batches.view())) {
        if (batch->base_offset() > from || batch->record_count() <= batch->last_offset_delta() ||
            batch->attributes().has_delete_horizon())
            end = batch->next_offset();
        from = batch->next_offset();
        batches = batches.from(batch->size());
    }
    return end;
}

// What a crash has left cannot be compared with batches that the leader has compacted since, and a
// difference does not mean that the leader lacks records. That range is trusted as far as it has no
// hole. True: the response is of no more use. The next fetch checks the leader epoch.
Task<bool> trust_compacted_range(PartitionPtr partition, BufferSlice fetched) {
    const Offset from = partition->log().trusted_end();
    const Offset end = end_of_compacted(std::move(fetched), from);
    if (end == from) co_return false;
    if (!partition->retire_if(partition->history().check_compacted())) co_return true;
    constexpr std::size_t kTrustedAtOnce = 4U << 20U;
    const auto own = co_await partition->read(from, kTrustedAtOnce, true, Partition::UpTo::kLogEnd);
    if (!own || partition->log().trusted_end() != from) co_return false;
    Offset next = from;
    for (BufferSlice rest = own->records.joined(); next < end;) {
        const auto batch = kafka::RecordBatchView::parse(rest.view());
        if (!batch || batch->base_offset() > next) break;
        next = batch->next_offset();
        rest = rest.from(batch->size());
    }
    partition->log().trust_to(next);
    co_return next > from;
}

// A replica that has missed a purge is rebuilt like a damaged one.
Task<Status> follow_leaders_purges(PartitionPtr partition, Offset purged_to) {
    if (partition->closed()) co_return fail(ErrorCode::kNotLeaderOrFollower);
    const Status followed = co_await partition->log().follow_purges(purged_to);
    if (!followed && followed.error().code() == ErrorCode::kOffsetOutOfRange)
        partition->note_damage(followed.error(), Partition::Fault::kOutdated);
    co_return followed;
}

}  // namespace

Task<void> ReplicaFetcher::take(FetchResponse response) {
    out_of_range_.clear();
    const auto writes = [](const PartitionData& data) {
        return data.records && !data.records->empty();
    };
    using Topic = FetchResponse::FetchableTopicResponse;
    const auto written = [this, writes](const Topic& topic, const PartitionData& data) {
        const Followed* followed = find({topic.topic_id, data.partition_index});
        return followed != nullptr && writes(data) ? followed->partition : nullptr;
    };
    FirstWrites first_writes;
    for (auto& topic : response.responses) {
        for (auto& data : topic.partitions) {
            if (tasks_.stopping()) co_return;
            const Key key{topic.topic_id, data.partition_index};
            Followed* followed = find(key);
            if (followed != nullptr && writes(data) && first_writes.is_due(*followed->partition)) {
                co_await first_writes.prepare(
                    context_.world, response.responses, &Topic::partitions, written
                );
                followed = find(key);
            }
            co_await take_one(key, followed, std::move(data));
        }
    }
    if (!out_of_range_.empty()) co_await ask_bounds(out_of_range_);
}

// Assignments may change at every await: entries are looked up again after each.
Task<void> ReplicaFetcher::take_one(Key key, Followed* followed, PartitionData data) {
    if (followed == nullptr || followed->partition->closed()) co_return;
    awake_.emplace(key, followed);
    const PartitionPtr partition = followed->partition;
    const LeaderEpoch epoch = followed->told.current_leader_epoch;
    if (partition->leader_epoch() != epoch) co_return;
    // Answers that read on are for appending at the log's end, and for nothing else: whatever else
    // there is to say comes again with the next fetch from what is held.
    const bool diverges = data.diverging_epoch.end_offset != kNoOffset;
    const bool continues = data.read_from == partition->fetch_position().offset;
    if (reads_on_ && (data.error_code != ErrorCode::kNone || diverges || !continues)) {
        lost_place_ = true;
        co_return;
    }
    LeaderAnswer answer = answer_of(data);
    if (partition->compares()) {
        answer.first_base = kNoOffset;  // comparing looks at the records themselves
        // Nothing there: the leader may have cut its log since it was asked.
        if (!data.records || data.records->empty()) followed->bounded_epoch = kNoLeaderEpoch;
    }
    const FollowerStep next = on_answer(partition->follower_log(), answer);
    switch (next.kind) {
        case FollowerStep::Kind::kAppend:
        case FollowerStep::Kind::kBegin: {
            Status done;
            const Offset from = reads_on_ ? data.read_from : followed->told.fetch_offset;
            if (next.kind == FollowerStep::Kind::kBegin) {
                done = co_await step(partition, next);
            } else if (from != partition->fetch_position().offset) {
                // Records for another position would leave a hole.
                done = fail(ErrorCode::kOutOfOrderSequenceNumber, "the log has moved meanwhile");
            }
            followed = find(key);
            if (followed == nullptr) co_return;
            if (done) done = co_await append(*followed, std::move(data));
            settle(key, done);
            co_return;
        }
        case FollowerStep::Kind::kTruncate:
        case FollowerStep::Kind::kRestart: {
            followed->bounded_epoch = kNoLeaderEpoch;  // no record in common may be left
            const Status done = co_await step(partition, next);
            settle(key, done);
            co_return;
        }
        case FollowerStep::Kind::kAskBounds:
            out_of_range_.push_back(key);
            co_return;
        case FollowerStep::Kind::kWaitForMetadata:
            followed->ended_epoch = epoch;
            co_return;
        case FollowerStep::Kind::kLoadFromTier:
            if (PartitionTier* const tier = partition->tier()) tier->catch_up();
            [[fallthrough]];
        case FollowerStep::Kind::kTryAgain:
            pause(*followed);
            co_return;
    }
}

Task<Status> ReplicaFetcher::append(Followed& followed, PartitionData data) {
    const PartitionPtr partition = followed.partition;
    const LeaderEpoch epoch = followed.told.current_leader_epoch;
    const bool throttled = followed.throttled;
    const bool from_reserve = followed.needed && partition->disk_full();
    const auto access = from_reserve ? ReserveAccess::kQuarter : ReserveAccess::kNone;
    const std::size_t size = data.records ? data.records->size() : 0;
    if (size != 0 && partition->compares()) {
        if (partition->config().cleanup_compact &&
            co_await trust_compacted_range(partition, data.records->joined()))
            co_return Status{};
        SEALANE_CO_TRY(
            data.records, co_await partition->compare_fetched(data.records->joined(), epoch)
        );
        if (partition->closed()) co_return fail(ErrorCode::kNotLeaderOrFollower);
        SEALANE_CO_CHECK(partition->retire_if(
            partition->history().check_overlap(partition->extent(), data.log_start_offset)
        ));
        if (partition->has_unproven_start(data.log_start_offset))
            co_return co_await partition->restart_fetched(data.log_start_offset, epoch);
    }
    if (!partition->compares()) partition->history().on_matching_fetch();
    if (data.records && !data.records->empty()) {
        if (data.purged_to > Offset(0))
            SEALANE_CO_CHECK(co_await follow_leaders_purges(partition, data.purged_to));
        SEALANE_CO_TRY(
            const AppendOutcome outcome,
            co_await partition->append_fetched(data.records->joined(), epoch, access)
        );
        if (outcome.kind == AppendOutcome::Kind::kUnexpectedPosition) {
            co_return fail(ErrorCode::kOutOfOrderSequenceNumber, "the log has moved meanwhile");
        }
        context_.figures.bytes += size;
        if (throttled) {
            context_.throttle.lock()->spend(
                context_.world.now(), size, context_.config.throttle_bytes
            );
        }
        written_.push_back({partition, outcome.expected});
    }
    co_return co_await partition->take_bounds(data.high_watermark, data.log_start_offset, epoch);
}

Task<Status> ReplicaFetcher::step(PartitionPtr partition, FollowerStep next) {
    const LeaderEpoch epoch = partition->leader_epoch();
    // Below its log start, the leader cannot show which records an election has kept.
    const bool is_unproven =
        next.kind == FollowerStep::Kind::kRestart && has_lost_election(partition->tail());
    if (next.kind != FollowerStep::Kind::kBegin)
        SEALANE_CO_CHECK(partition->check_may_drop(is_unproven ? partition->log_start() : next.to));
    const bool anew = next.kind != FollowerStep::Kind::kTruncate;
    const bool committed = next.to < partition->high_watermark() || anew;
    const runtime::Log::Fields fields = {
        {"partition", partition->id().to_string()},
        {"leader", leader_},
        {"leader_epoch", epoch},
        {"log_end", partition->log_end()},
        {"high_watermark", partition->high_watermark()},
        {"to", next.to},
    };
    const std::string_view what = anew ? "replica begins anew" : "replica truncates";
    if (committed) {
        log_.warning(what, fields);
    } else {
        log_.info(what, fields);
    }
    ++(anew ? context_.figures.restarts : context_.figures.truncations);
    if (anew) co_return co_await partition->restart_fetched(next.to, epoch);
    co_return co_await partition->cut_fetched(next.to, epoch);
}

// The syncs run beside each other; waiting for one after the other costs as much as the slowest.
Task<void> ReplicaFetcher::wait_written() {
    const Instant deadline = context_.world.now() + kSyncPatience;
    for (const Written& written : std::exchange(written_, {})) {
        if (written.partition->closed()) continue;
        if (written.partition->config().flush == FlushMode::kOs ||
            SEALANE_MUTANT("unsynced-position"))
            continue;
        // Late or failed: ready() leaves the partition out until it has caught up.
        (void)co_await written.partition->log().wait_synced(written.end, deadline);
    }
}

void ReplicaFetcher::settle(const Key& key, const Status& done) {
    Followed* followed = find(key);
    if (followed == nullptr) return;
    if (done) {
        followed->pause = Duration{};
        return;
    }
    const ErrorCode code = done.error().code();
    if (code == ErrorCode::kFencedLeaderEpoch || code == ErrorCode::kNotLeaderOrFollower) return;
    // A full disk is logged once for the whole broker, and a contested tail once for its partition.
    if (code == ErrorCode::kNoSpace || followed->partition->contested_tail())
        return pause(*followed);
    log_.warning(
        "replica cannot be copied",
        {{"partition", followed->partition->id().to_string()},
         {"leader", leader_},
         {"error", done.error()}}
    );
    pause(*followed);
}

void ReplicaFetcher::pause(Followed& followed) {
    followed.pause = std::clamp(followed.pause * 2, kShortestPause, kLongestPause);
    followed.retry_at = context_.world.now() + followed.pause;
}

}  // namespace sealane::broker
