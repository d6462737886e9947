#include "broker/replication/partition.hpp"

#include "broker/log/directory/disk_space.hpp"
#include "broker/log/epoch_turns.hpp"
#include "common/base/mutants.hpp"
#include "common/runtime/damaged_file.hpp"

namespace sealane::broker {

using runtime::Task;

namespace {

std::unexpected<Error> not_leader(const TopicPartition& id) {
    return fail(ErrorCode::kNotLeaderOrFollower, id.to_string() + " is not led here");
}

LeaderTerms terms_of(PartitionState state) {
    LeaderTerms terms;
    terms.epoch = state.leader_epoch;
    terms.partition_epoch = state.partition_epoch;
    terms.counted_replicas = static_cast<std::int32_t>(effective_min_isr(state, INT32_MAX));
    terms.replicas = std::move(state.replicas);
    terms.isr = std::move(state.isr);
    terms.elr = std::move(state.elr);
    terms.recovering = state.recovering;
    return terms;
}

// No other replica can then lead without another unclean election, so the leader's log is final.
bool has_overruled_all(const PartitionState& state) {
    return state.recovering && state.elr.empty() &&
           std::ranges::all_of(state.replicas, [&state](BrokerId replica) {
               return replica == state.leader || is_overruled(state.tail_of(replica));
           });
}

// Called before the log grows. A follower that holds the whole log has been caught up until now,
// although its fetch session repeats its position only once in `lag_max`. A follower that has been
// silent for longer gets no more time than that.
void repeat_resting_fetches(
    PartitionLeader& leadership, const ReplicaContext& context, Offset log_end
) {
    for (const PartitionLeader::Follower& follower : leadership.followers()) {
        if (!follower.insync || follower.log_end != log_end || follower.disk_full) continue;
        const FollowerFetch same{
            .replica = follower.id,
            .broker_epoch = follower.broker_epoch,
            .offset = follower.log_end,
            .log_start = follower.log_start,
            .eligible = follower.eligible,
        };
        const Instant at = std::min(context.world.now(), follower.fetched + context.lag_max);
        (void)leadership.on_fetch(at, same, log_end);
    }
}

}  // namespace

std::vector<LogState*> PartitionStates::all() {
    std::vector<LogState*> states{&producers};
    for (const auto& other : others) states.push_back(other.get());
    return states;
}

Partition::Partition(
    ReplicaContext& context,
    LogDirectory& directory,
    PartitionLog& log,
    std::unique_ptr<PartitionStates> states,
    Offset high_watermark
)
    : context_(context),
      log_(&log),
      id_(log.topic_partition()),
      topic_id_(log.topic_id()),
      reserve_access_(reserve_access_of(id_.topic)),
      states_(std::move(states)),
      leadership_(context.self),
      high_watermark_(std::clamp(high_watermark, log.log_start_offset(), log.end_offset())),
      changed_(context.world.waits()),
      directory_(directory) {
    log_->set_listener(this);
    states_->producers.on_high_watermark(high_watermark_);
}

Offset Partition::reached() const {
    if (closed_) return kNoOffset;
    return config_.flush == FlushMode::kOs ? log_->end_offset() : log_->durable_offset();
}

Offset Partition::stable_below(Offset end) const {
    if (closed_) return kNoOffset;
    return std::max(states_->producers.last_stable(end), log_start());
}

Task<Status> Partition::lead(PartitionState state, LogEpochs epochs) {
    SEALANE_ASSERT(runtime::holds_shard(runtime::kEveryShard));
    if (closed_) co_return not_leader(id_);
    awaits_tier_ = false;
    replica_count_ = state.replicas.size();
    const bool leads_on = role_ == ReplicaRole::kLeader;
    const LeaderEpoch epoch = state.leader_epoch;
    if (leads_on && epoch == leadership_.epoch()) {
        if (state.partition_epoch < leadership_.partition_epoch()) co_return Status{};
        leadership_.adopt(context_.world.now(), terms_of(std::move(state)));
        advance();
        notify();
        co_return Status{};
    }
    // Appends that were admitted before this line are in the log before the epoch begins, later
    // ones carry it: the log serves its callers in their order.
    if (!leads_on) role_ = ReplicaRole::kNone;
    ++context_.upsets;
    leader_ = context_.self;
    leader_epoch_ = epoch;
    // A leader's log is what the others are compared with: all of it counts, also what an unclean
    // stop left. Whoever is elected has all that was committed, compared or not.
    log_->trust_to(log_->end_offset());
    if (epochs == LogEpochs::kOwn && epoch > log_->epochs().latest()) {
        SEALANE_CO_CHECK(co_await log_->start_epoch(epoch));
        if (closed_ || leader_epoch_ != epoch) co_return not_leader(id_);
    }
    // A copy gets batches of the source's epochs, below one in which clients wrote nothing here.
    if (epochs == LogEpochs::kElsewhere) {
        SEALANE_CO_CHECK(co_await log_->forget_empty_epochs());
        if (closed_ || leader_epoch_ != epoch) co_return not_leader(id_);
    }
    states_->producers.writes_since(
        epochs == LogEpochs::kOwn ? turn_start(log_->epochs(), epoch) : kNoOffset
    );
    if (SEALANE_MUTANT("forgotten-high-watermark") && !leads_on)
        high_watermark_ = log_->log_start_offset();
    const bool is_final = has_overruled_all(state);
    leadership_.begin(context_.world.now(), terms_of(std::move(state)), log_->end_offset());
    // A leader that only enters a new epoch keeps its log, so its confirmations still hold.
    if (!leads_on) standby_.lead(context_.world.now(), {high_watermark_, log_->end_offset()});
    role_ = ReplicaRole::kLeader;
    if (is_final) commit_to(reached());
    advance();
    notify();
    co_return Status{};
}

Task<Status> Partition::follow(PartitionState state) {
    if (closed_) co_return Status{};
    awaits_tier_ = false;
    replica_count_ = state.replicas.size();
    const bool follows_on = role_ == ReplicaRole::kFollower && leader_ == state.leader &&
                            leader_epoch_ == state.leader_epoch;
    if (follows_on) co_return Status{};
    end_reign();
    leader_ = state.leader;
    leader_epoch_ = state.leader_epoch;
    notify();
    // An epoch in which this node led without a record is not in the log: batches of an older one
    // may yet come to stand there.
    Status done;
    if (!log_->offline_cause()) done = co_await log_->forget_empty_epochs();
    if (SEALANE_MUTANT("cut-to-high-watermark") && !closed_ && !log_->offline_cause())
        (void)co_await log_->truncate_to(std::max(high_watermark_, log_->log_start_offset()));
    if (!closed_ && leader_epoch_ == state.leader_epoch) role_ = ReplicaRole::kFollower;
    notify();
    co_return done;
}

void Partition::await_tier(LeaderEpoch epoch) {
    end_reign();
    leader_ = context_.self;
    leader_epoch_ = epoch;
    awaits_tier_ = true;
    notify();
    tier_->catch_up();
}

void Partition::on_loaded_from_tier(Offset tier_end) {
    high_watermark_ = std::min(tier_end, log_->end_offset());
    remember_committed(checkpointed_commit_);
    states_->producers.on_high_watermark(high_watermark_);
    notify();
}

void Partition::on_first_segments_replaced() {
    damage_.reset();
    notify();
}

void Partition::end_reign() {
    SEALANE_ASSERT(runtime::holds_shard(runtime::kEveryShard));
    ++reign_;
    ++context_.upsets;
    role_ = ReplicaRole::kNone;
}

void Partition::configure(const TopicConfig& config) {
    SEALANE_ASSERT(runtime::holds_shard(runtime::kEveryShard));
    config_ = config;
    log_->set_config(log_config(config));
    advance();
}

void Partition::close() {
    if (closed_) return;
    closed_ = true;
    end_reign();
    log_->set_listener(nullptr);
    notify();
}

Status Partition::check_leads() const {
    if (!leads()) return not_leader(id_);
    return {};
}

Status Partition::check_follows(LeaderEpoch epoch) const {
    if (closed_) return not_leader(id_);
    if (role_ != ReplicaRole::kFollower || leader_epoch_ != epoch) {
        return fail(ErrorCode::kFencedLeaderEpoch, id_.to_string() + ": that leadership has ended");
    }
    return {};
}

PartitionLeader::Position Partition::position() const {
    return {log_->end_offset(), reached(), high_watermark_};
}

void Partition::appended() {
    if (closed_) return;
    advance();
    notify_end();
}

Status Partition::check_appends() const {
    SEALANE_CHECK(check_leads());
    if (disk_full() && leadership_.has_successor()) return not_leader(id_);
    if (tier_ && tier_->is_ahead_of_log()) return not_leader(id_);
    return {};
}

Error Partition::refusal(Error cause) {
    if (closed_) return not_leader(id_).error();
    const ErrorCode code = cause.code();
    // A report wakes tasks that pause all shards, so a disk that is known to be full gets none.
    const bool is_known = disk_full() && directory_.disk().budget().state() != DiskState::kWritable;
    if (code == ErrorCode::kNoSpace && !is_known)
        context_.note_full_disk(directory_, reserve_access_);
    const bool disk = code == ErrorCode::kNoSpace || code == ErrorCode::kKafkaStorageError;
    if (!disk || !leads() || !leadership_.has_successor()) return cause;
    return not_leader(id_).error();
}

Task<Result<AppendOutcome>> Partition::append(BufferChain batches, AppendOrigin origin) {
    SEALANE_CO_CHECK(check_appends());
    const std::size_t bytes = batches.size();
    repeat_resting_fetches(leadership_, context_, log_->end_offset());
    // Restored metadata can have an older epoch than the log. Recovery would drop such a batch.
    const LeaderEpoch epoch = std::max(leader_epoch_, log_->epochs().latest());
    std::optional<WallTime> time;
    if (config_.log_append_time)
        time = context_.clock.for_timestamp(context_.world.now(), context_.world.wall());
    auto outcome = co_await log_->append(std::move(batches), epoch, origin, time);
    appended();
    if (!outcome) co_return fail(refusal(std::move(outcome).error()));
    count_appended(*outcome, bytes);
    co_return outcome;
}

Task<Result<AppendOutcome>> Partition::append_as_is(BufferSlice batches, OffsetGaps gaps) {
    SEALANE_CO_CHECK(check_appends());
    const std::size_t bytes = batches.size();
    repeat_resting_fetches(leadership_, context_, log_->end_offset());
    auto outcome = co_await log_->append_as_is(std::move(batches), gaps);
    appended();
    if (!outcome) co_return fail(refusal(std::move(outcome).error()));
    count_appended(*outcome, bytes);
    co_return outcome;
}

void Partition::count_appended(const AppendOutcome& outcome, std::size_t bytes) {
    if (outcome.kind != AppendOutcome::Kind::kAppended) return;
    traffic_.records_in +=
        static_cast<std::uint64_t>(outcome.last_offset - outcome.base_offset) + 1;
    traffic_.bytes_in += bytes;
}

std::int32_t Partition::min_isr() const {
    const auto replicas = static_cast<std::size_t>(leadership_.counted_replicas());
    return min_insync_replicas(config_.min_insync_replicas, replicas);
}

Status Partition::check_min_isr() const {
    if (!is_under_min_isr()) return {};
    return fail(
        ErrorCode::kNotEnoughReplicas,
        "min.insync.replicas=" + std::to_string(min_isr()) + ": " +
            std::to_string(leadership_.isr().size()) + " in sync"
    );
}

Status Partition::check_min_isr_for_marker() const {
    const Instant now = context_.world.now();
    if (leadership_.commits_on_full_disks(now, min_isr(), context_.lag_max)) return {};
    return check_min_isr();
}

Task<Status> Partition::wait_visible(
    Offset end, Instant deadline, std::optional<std::uint64_t> reign, Commit commit
) {
    const std::uint64_t mine = reign.value_or(reign_);
    if (commit == Commit::kTransaction) standby_.on_waiter(end);
    for (;;) {
        if (!leads() || reign_ != mine) co_return not_leader(id_);
        if (acknowledged_end(commit) >= end) co_return Status{};
        if (standby_.decides(commit) && !standby_.is_tracked()) co_return not_leader(id_);
        if (log_->offline_cause()) {
            co_return fail(
                refusal(Error(ErrorCode::kKafkaStorageError, log_->offline_cause()->to_string()))
            );
        }
        // Below the minimum, the records may still be committed when followers return in time. A
        // producer that gave up now would write them again.
        const bool told = co_await changed_.wait_until(deadline);
        if (!told && leads() && reign_ == mine && acknowledged_end(commit) < end) {
            const char* how = high_watermark_ < end ? "replicated" : "confirmed by the standby";
            co_return fail(
                ErrorCode::kRequestTimedOut,
                id_.to_string() + ": not " + how + " up to " + std::to_string(end.value) +
                    " in time"
            );
        }
    }
}

Task<Result<ReadResult>> Partition::read(
    Offset from,
    std::size_t max_bytes,
    bool at_least_one,
    UpTo up_to,
    bool to_be_sent,
    Download download
) {
    if (closed_) co_return not_leader(id_);
    const bool to_end = up_to == UpTo::kLogEnd || SEALANE_MUTANT("read-above-high-watermark");
    const bool is_local = up_to == UpTo::kLogEnd || up_to == UpTo::kLocalHighWatermark;
    ReadResult result{
        .records = {},
        .high_watermark = is_local ? high_watermark_ : readable_end(),
        .last_stable = is_local ? last_stable() : readable_stable(),
        .log_start = log_start(),
        .log_end = log_end(),
        .next_offset = kNoOffset,
    };
    if (from < result.log_start || from > result.log_end) {
        co_return fail(
            ErrorCode::kOffsetOutOfRange,
            std::to_string(from.value) + " is not in [" + std::to_string(result.log_start.value) +
                ", " + std::to_string(result.log_end.value) + "]"
        );
    }
    const Offset committed =
        up_to == UpTo::kLastStable && !SEALANE_MUTANT("committed-reads-to-high-watermark")
            ? result.last_stable
            : result.high_watermark;
    const Offset end = to_end ? result.log_end : committed;
    if (from >= end || (max_bytes == 0 && !at_least_one)) co_return result;
    LogRead request;
    request.from = from;
    request.max_bytes = max_bytes;
    request.up_to = end;
    request.at_least_one = at_least_one;
    request.to_be_sent = to_be_sent;
    if (tier_) {
        SEALANE_CO_CHECK(co_await read_records(request, download, result));
        co_return result;
    }
    auto outcome = co_await log_->read(request);
    if (closed_) co_return not_leader(id_);  // whatever the read met: its files are going
    if (!outcome) co_return fail(note_failed_read(std::move(outcome).error()));
    result.take(*std::move(outcome));
    co_return result;
}

Task<Status> Partition::read_records(LogRead request, Download download, ReadResult& result) {
    for (;;) {
        const bool is_tiered = is_only_in_tier(request.from);
        Result<std::optional<LogReadOutcome>> outcome;
        if (is_tiered) {
            outcome = co_await tier_->read(request, download);
        } else {
            outcome = co_await log_->read(request);
        }
        if (closed_) co_return not_leader(id_);
        // Its segment has left the disk during the read.
        if (!outcome && !is_tiered && is_only_in_tier(request.from)) continue;
        if (!outcome) co_return fail(note_failed_read(std::move(outcome).error()));
        if (!*outcome) {
            result.source = ReadResult::Source::kRunningDownload;
            co_return Status{};
        }
        LogReadOutcome& read = **outcome;
        if (read.records.empty() && read.next_offset > request.from) {
            request.from = read.next_offset;
            continue;
        }
        if (is_tiered) result.source = ReadResult::Source::kTier;
        result.take(std::move(read));
        co_return Status{};
    }
}

// Clients retry a storage error, and by then another replica leads. They give up on corrupt
// records, which is right if there is no other copy.
Error Partition::note_failed_read(Error cause) {
    if (closed_ || !runtime::is_file_damage(cause)) return cause;
    note_damage(cause);
    return replica_count_ > 1 ? Error(ErrorCode::kKafkaStorageError, cause.detail()) : cause;
}

Task<Status> Partition::truncate_to(Offset end) {
    SEALANE_CO_CHECK(check_leads());
    SEALANE_CO_CHECK(co_await (tier_ ? tier_->truncate_to(end) : log_->truncate_to(end)));
    if (closed_) co_return not_leader(id_);
    high_watermark_ = std::min(high_watermark_, log_->end_offset());
    remember_committed(checkpointed_commit_);
    leadership_.on_cut(log_->end_offset());
    notify();
    co_return Status{};
}

Task<Status> Partition::restart_at(Offset start) {
    SEALANE_CO_CHECK(check_leads());
    repeat_resting_fetches(leadership_, context_, log_->end_offset());
    SEALANE_CO_CHECK(co_await (tier_ ? tier_->restart_at(start) : log_->restart_at(start)));
    if (closed_) co_return not_leader(id_);
    high_watermark_ = start;
    remember_committed(checkpointed_commit_);
    leadership_.on_cut(start);
    if (replica_count() < 2) damage_.reset();  // otherwise its repair has begun
    notify();
    co_return Status{};
}

Task<Status> Partition::delete_records(Offset new_start) {
    SEALANE_CO_CHECK(check_leads());
    SEALANE_CO_CHECK(co_await log_->delete_records(new_start));
    if (!closed_) notify();
    co_return Status{};
}

Task<Result<std::size_t>> Partition::apply_retention(WallTime now, const LogHold& hold) {
    if (closed_) co_return not_leader(id_);
    std::vector<SegmentFacts> tiered;
    if (tier_ && leads()) tiered = co_await tier_->segments_if_expiring(now);
    if (closed_) co_return not_leader(id_);
    const Offset bound = leads() ? high_watermark_ : log_start();
    auto gone = co_await log_->apply_retention(now, bound, hold, std::move(tiered));
    if (!closed_ && gone && *gone != 0) notify();
    if (!gone || !is_stalled() || high_watermark_ <= log_start()) co_return gone;
    // The segment that holds the high watermark stays until the followers are back, and full
    // followers need space for that. They free it when the log start has passed their records.
    const Offset committed = high_watermark_;
    SEALANE_CO_TRY(const Offset expired, co_await log_->expired_end(now, hold));
    if (expired > committed && is_stalled()) SEALANE_CO_CHECK(co_await delete_records(committed));
    co_return gone;
}

void Partition::note_damage(const Error& cause, Fault fault) {
    if (damage_) return;
    fault_ = fault;
    damage_ = cause;
    ++context_.upsets;
    context_.facts_changed.notify_all();
}

void Partition::on_durable(Offset /*durable_offset*/) {
    advance();
}

void Partition::on_offline(const Error& /*cause*/) {
    notify();
    ++context_.upsets;
    context_.facts_changed.notify_all();
}

void Partition::advance() {
    if (!leads()) return;
    const Instant now = leadership_.alone() ? Instant{} : context_.world.now();
    commit_to(leadership_.high_watermark(now, position(), min_isr(), context_.lag_max));
}

void Partition::commit_to(Offset end) {
    if (end <= high_watermark_) return;
    high_watermark_ = end;
    if (standby_.is_tracked()) standby_.on_commit(context_.world.now(), end);
    states_->producers.on_high_watermark(readable_end());
    notify();
}

void Partition::notify() {
    changed().notify_all();
    notify_end();
    visible_changes_.tell();
}

void Partition::notify_end() {
    if (!closed_) appended_bytes_.store(log_->figures().appended_bytes, std::memory_order_relaxed);
    end_changes_.tell();
}

}  // namespace sealane::broker
