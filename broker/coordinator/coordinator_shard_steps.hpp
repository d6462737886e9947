#pragma once
// The functions of CoordinatorShard. Included once for each Machine, by the file that instantiates
// it.

#include "broker/coordinator/coordinator_shard.hpp"
#include "broker/coordinator/takeover_mark.hpp"
#include "broker/errors/error_map.hpp"
#include "common/base/assert.hpp"
#include "common/base/mutants.hpp"
#include "common/kafka/records/batch_cursor.hpp"

#include <algorithm>

namespace sealane::broker {
namespace shard {

inline constexpr std::size_t kLoadChunkBytes = 1U << 20U;
inline constexpr std::size_t kExpiryRecords = 1000;  // tombstones of one append
inline constexpr Duration kRetryLoad = 1s;
// Longer than any phase of a rebalance may take; the core answers long before.
inline constexpr Duration kAnswerDeadline = std::chrono::hours(2);

// Whether the records stay in the log and may yet become durable.
inline bool may_pass(ErrorCode error) {
    return error == ErrorCode::kRequestTimedOut || error == ErrorCode::kDeadlineExceeded ||
           error == ErrorCode::kNotEnoughReplicasAfterAppend;
}

// A batch must fit a segment. Returns whether to retry with the new limit.
inline bool halve_if_too_large(std::size_t& limit, const Error& error) {
    limit /= 2;
    return error.code() == ErrorCode::kRecordListTooLarge && limit > 0;
}

}  // namespace shard

template <class Machine>
CoordinatorShard<Machine>::CoordinatorShard(
    runtime::World& world, Config config, Place place, CoordinatorTopic& topic
)
    : world_(world),
      config_(config),
      limits_(Machine::limits(config_)),
      place_(place),
      topic_(topic),
      log_lines_(world.log(Machine::kName)),
      tasks_(world),
      queued_(world.waits()),
      undurable_changed_(world.waits()),
      look_again_(world.waits()),
      changed_(world.waits()),
      turn_(world.waits()) {}

template <class Machine>
void CoordinatorShard<Machine>::start() {
    tasks_.on_stop([this] {
        queued_.notify_all();
        undurable_changed_.notify_all();
        look_again_.notify_all();
    });
    tasks_.spawn([this] { return run(); });
    tasks_.spawn([this] { return release(); });
}

template <class Machine>
void CoordinatorShard<Machine>::resign() {
    state_ = State::kStopped;
    unload(ErrorCode::kNotCoordinator);
    tasks_.stop();
}

template <class Machine>
void CoordinatorShard<Machine>::look_again() {
    look_again_.notify_all();
    next_topics_ = std::min(next_topics_, world_.now() + kTopicsPause);
    queued_.notify_all();
}

template <class Machine>
runtime::Task<void> CoordinatorShard<Machine>::stop() {
    resign();
    co_await tasks_.join();
}

template <class Machine>
Status CoordinatorShard<Machine>::check_open() const {
    // The metadata may say so before whoever owns this shard got round to stopping it.
    const bool leads = topic_.leadership(place_.partition) == place_.leadership;
    if (state_ == State::kStopped || !leads) return fail(ErrorCode::kNotCoordinator);
    if (state_ == State::kLoading) return fail(ErrorCode::kCoordinatorLoadInProgress);
    return {};
}

template <class Machine>
runtime::Task<Status> CoordinatorShard<Machine>::confirm_leadership() {
    if (check_open() && !topic_.is_in_touch()) co_await topic_.wait_for_controller();
    SEALANE_CO_CHECK(check_open());
    if (!topic_.is_in_touch())
        co_return fail(ErrorCode::kCoordinatorNotAvailable, "another broker may lead by now");
    co_return Status{};
}

template <class Machine>
runtime::Task<Result<typename CoordinatorShard<Machine>::Reply>> CoordinatorShard<Machine>::submit(
    Request request
) {
    SEALANE_CO_CHECK(check_open());
    if (queue_.size() >= kMaxQueued) co_return fail(ErrorCode::kCoordinatorLoadInProgress);
    const Ticket ticket = next_ticket_++;
    const auto mine = std::make_shared<Waiting>(world_.waits());
    waiting_.emplace(ticket, mine);
    queue_.push_back({ticket, std::move(request)});
    queued_.notify_all();
    const Instant deadline = world_.now() + shard::kAnswerDeadline;
    while (!mine->reply) {
        if (co_await mine->changed.wait_until(deadline) || mine->reply) continue;
        waiting_.erase(ticket);
        co_return fail(ErrorCode::kRequestTimedOut);
    }
    if (mine->is_read) SEALANE_CO_CHECK(co_await confirm_leadership());
    co_return *std::move(mine->reply);
}

template <class Machine>
runtime::Task<Status> CoordinatorShard<Machine>::wait_turn() {
    const Ticket before = next_ticket_ - 1;
    while (state_ == State::kLoaded && stepped_ < before)
        (void)co_await turn_.wait_until(Instant::never());
    co_return co_await confirm_leadership();
}

template <class Machine>
runtime::Task<Status> CoordinatorShard<Machine>::wait_shown() {
    const std::shared_ptr<CoordinatorLog> log = log_;
    const Offset end = end_;
    if (log->durable_offset() < end) {
        const Instant deadline =
            world_.now() + std::chrono::milliseconds(limits_.commit_timeout_ms);
        const Status durable = co_await log->wait_durable(end, deadline);
        if (!durable)
            co_return fail(coordinator_code(durable.error().code()), durable.error().detail());
    }
    co_return co_await confirm_leadership();
}

template <class Machine>
runtime::Task<void> CoordinatorShard<Machine>::run() {
    while (!tasks_.stopping()) {
        const Status loaded = co_await load();
        if (tasks_.stopping()) co_return;
        Error cause(ErrorCode::kNone);
        if (loaded) {
            state_ = State::kLoaded;
            changed_.notify_all();
            co_await serve();
            if (tasks_.stopping()) co_return;
            state_ = State::kLoading;
            unload(ErrorCode::kNotCoordinator);
        } else {
            cause = loaded.error();
        }
        if (!co_await pause_after(std::move(cause))) co_return;
    }
}

// Before the next attempt to load. False: stopping.
template <class Machine>
runtime::Task<bool> CoordinatorShard<Machine>::pause_after(Error cause) {
    if (cause.code() == ErrorCode::kNotLeaderOrFollower) {
        // The metadata says that this node leads, but the log is not ready, or lost already.
        (void)co_await look_again_.wait_until(world_.now() + shard::kRetryLoad);
        co_return !tasks_.stopping();
    }
    if (cause.code() != ErrorCode::kNone) {
        log_lines_.error("not loaded", {{"partition", place_.partition}, {"error", cause}});
    }
    co_return co_await tasks_.sleep(shard::kRetryLoad);
}

template <class Machine>
runtime::Task<Status> CoordinatorShard<Machine>::load() {
    const Instant began = world_.now();
    SEALANE_CO_TRY(
        std::unique_ptr<CoordinatorLog> opened, topic_.open(place_.partition, place_.leadership)
    );
    log_ = std::move(opened);
    core_ = Machine::make(config_);
    // Also what the leader before this one could not get committed: it is in this node's log, so it
    // will be, and reads wait until it is.
    Offset at = log_->start_offset();
    const Offset end = log_->end_offset();
    std::uint64_t read_bytes = 0;
    std::optional<PairTakeover> takeover = topic_.takeover();
    std::optional<WallTime> marked;
    const bool has_far_turn = place_.leadership.far_turn >= 0 && !place_.leadership.drains;
    std::optional<std::int32_t> marked_turn;
    while (at < end && !tasks_.stopping()) {
        SEALANE_CO_TRY(BufferSlice bytes, co_await log_->read(at, shard::kLoadChunkBytes));
        if (bytes.empty()) break;
        read_bytes += bytes.size();
        SEALANE_CO_TRY(
            const auto batches, kafka::split_batches(std::move(bytes), kafka::Truncation::kIsError)
        );
        for (const kafka::RecordBatch& batch : batches) {
            SEALANE_CO_CHECK(Machine::replay(batch, *core_));
            at = std::max(at, batch->next_offset());
            if (takeover && !marked && is_takeover_mark(batch, place_.leadership.epoch))
                marked = batch->max_timestamp();
            if (const auto turn = has_far_turn ? far_turn_marked_by(batch) : std::nullopt)
                marked_turn = turn;
        }
    }
    end_ = end;
    if (takeover && !tasks_.stopping())
        SEALANE_CO_CHECK(co_await take_over(*std::move(takeover), marked));
    if (has_far_turn && !tasks_.stopping()) SEALANE_CO_CHECK(co_await follow_far_turn(marked_turn));
    Machine::begin(*core_, ShardClock{world_.now(), world_.wall()});
    next_expiry_ = world_.now() + std::chrono::milliseconds(limits_.expiry_check_ms);
    if (SEALANE_MUTANT("offsets-expire-on-load")) next_expiry_ = world_.now();
    next_topics_ = world_.now();  // some may have gone while nobody looked
    log_lines_.info(
        "loaded",
        {{"partition", place_.partition},
         {"epoch", place_.leadership.epoch},
         {"keys", Machine::size(*core_)},
         {"bytes", read_bytes},
         {"ms", (world_.now() - began) / std::chrono::milliseconds(1)}}
    );
    co_return Status{};
}

template <class Machine>
runtime::Task<Status> CoordinatorShard<Machine>::take_over(
    PairTakeover takeover, std::optional<WallTime> marked
) {
    const bool drains = place_.leadership.drains;
    const bool is_new = !marked && follows_takeover(place_.leadership.epoch);
    const WallTime since = marked.value_or(is_new ? world_.wall() : WallTime{});
    Machine::inherit(*core_, takeover, since);
    if (!is_new && !drains) co_return Status{};
    SEALANE_CO_CHECK(co_await adapt_to(takeover));
    if (drains) co_return Status{};
    SEALANE_CO_TRY(ShardAppend mark, encode_takeover_mark(since));
    SEALANE_CO_TRY(end_, co_await log_->append(std::move(mark.batch), mark.origin));
    log_lines_.info(
        "took over a pair's log",
        {{"partition", place_.partition},
         {"clients", takeover.kind == PairTakeover::Kind::kLossless ? "continue" : "start anew"}}
    );
    co_return Status{};
}

// In the turns of the other side, the clients have used its coordinators. A log without a mark is
// new, or is that of a pair that has just got its far standby.
template <class Machine>
runtime::Task<Status> CoordinatorShard<Machine>::follow_far_turn(std::optional<std::int32_t> marked
) {
    const std::int32_t turn = place_.leadership.far_turn;
    if (marked == turn) co_return Status{};
    if (marked) {
        PairTakeover takeover;
        takeover.kind = PairTakeover::Kind::kResumed;
        SEALANE_CO_CHECK(co_await adapt_to(std::move(takeover)));
    }
    SEALANE_CO_TRY(ShardAppend mark, encode_far_turn_mark(world_.wall(), turn));
    SEALANE_CO_TRY(end_, co_await log_->append(std::move(mark.batch), mark.origin));
    co_return Status{};
}

template <class Machine>
runtime::Task<Status> CoordinatorShard<Machine>::adapt_to(PairTakeover takeover) {
    for (std::size_t limit = shard::kExpiryRecords;;) {
        Effects effects;
        const ShardClock clock{world_.now(), world_.wall()};
        Machine::adapt(*core_, takeover, clock, limit, effects);
        if (!Machine::writes(effects)) co_return Status{};
        const Status appended = co_await append(effects);
        if (!appended && !shard::halve_if_too_large(limit, appended.error())) co_return appended;
    }
}

// Ends when the coordinator stops, or with the log in a state that needs loading again.
template <class Machine>
runtime::Task<void> CoordinatorShard<Machine>::serve() {
    const std::uint64_t failures = failures_;
    while (!tasks_.stopping() && failures_ == failures) {
        const Instant wake = std::min({core_->next_wake(), next_expiry_, next_topics_});
        if (queue_.empty() && world_.now() < wake) {
            (void)co_await queued_.wait_until(wake);
            continue;
        }
        Effects effects;
        const ShardClock clock{world_.now(), world_.wall()};
        Ticket taken = stepped_;
        core_->tick(clock, effects);
        if (!Machine::writes(effects) && effects.answers.empty() && !queue_.empty()) {
            Queued next = std::move(queue_.front());
            queue_.pop_front();
            taken = next.ticket;
            core_->handle(clock, next.ticket, std::move(next.request), effects);
        }
        co_await perform(std::move(effects));
        end_turn(taken);
        if (world_.now() >= next_topics_) co_await follow_topics();
        if (world_.now() >= next_expiry_) co_await expire();
    }
}

template <class Machine>
runtime::Task<void> CoordinatorShard<Machine>::perform(Effects effects) {
    const bool are_reads = Machine::kAnswersAreReads && !Machine::writes(effects);
    if (Machine::writes(effects)) {
        const Status appended = co_await append(effects);
        if (tasks_.stopping()) co_return;
        if (!appended) {
            log_lines_.warning(
                "records not written",
                {{"partition", place_.partition}, {"error", appended.error()}}
            );
            Effects instead;
            const ShardClock clock{world_.now(), world_.wall()};
            const ErrorCode cause = appended.error().code();
            const ErrorCode error = coordinator_code(cause);
            // The partition is gone or broken: what is in memory may not be what is stored.
            if (cause == ErrorCode::kNotLeaderOrFollower || cause == ErrorCode::kKafkaStorageError)
                ++failures_;
            core_->append_failed(clock, std::move(effects), error, instead);
            // What is left to write describes only the soft state that follows from the failure.
            effects.answers = std::move(instead.answers);
        }
    }
    park(std::move(effects.answers), are_reads);
}

template <class Machine>
runtime::Task<Status> CoordinatorShard<Machine>::append(const Effects& effects) {
    SEALANE_CO_TRY(ShardAppend encoded, Machine::encode(effects, world_.wall()));
    SEALANE_CO_TRY(
        const Offset end, co_await log_->append(std::move(encoded.batch), encoded.origin)
    );
    end_ = end;
    Machine::apply(effects, *core_);
    changed_.notify_all();
    co_return Status{};
}

// Answers that show nothing new leave at once; the others when the log is durable up to them.
template <class Machine>
void CoordinatorShard<Machine>::park(Answers answers, bool are_reads) {
    const bool durable = undurable_.empty() && log_->durable_offset() >= end_;
    for (Answer& each : answers) {
        const bool soft = Machine::is_soft(each.reply);
        if (durable || soft) {
            release_one(std::move(each), are_reads);
        } else {
            undurable_.push_back({end_, std::move(each), are_reads});
        }
    }
    if (!undurable_.empty()) undurable_changed_.notify_all();
}

template <class Machine>
runtime::Task<void> CoordinatorShard<Machine>::release() {
    while (!tasks_.stopping()) {
        if (undurable_.empty()) {
            (void)co_await undurable_changed_.wait_until(Instant::never());
            continue;
        }
        const std::shared_ptr<CoordinatorLog> log = log_;
        const Instant deadline =
            world_.now() + std::chrono::milliseconds(limits_.commit_timeout_ms);
        const Offset end = undurable_.front().end;
        const Status durable = co_await log->wait_durable(end, deadline);
        if (tasks_.stopping()) co_return;
        if (log != log_) continue;  // loaded again meanwhile
        if (durable) {
            release_durable();
        } else {
            fail_undurable(durable.error());
        }
    }
}

template <class Machine>
void CoordinatorShard<Machine>::release_one(Answer done, bool is_read) {
    if (const auto found = waiting_.find(done.ticket); found != waiting_.end())
        found->second->is_read = is_read;
    answer(done.ticket, std::move(done.reply));
}

template <class Machine>
void CoordinatorShard<Machine>::release_durable() {
    const Offset durable = log_->durable_offset();
    while (!undurable_.empty() && undurable_.front().end <= durable) {
        Undurable done = std::move(undurable_.front());
        undurable_.pop_front();
        release_one(std::move(done.answer), done.is_read);
    }
}

template <class Machine>
void CoordinatorShard<Machine>::fail_undurable(const Error& cause) {
    const bool lost_leadership = cause.code() == ErrorCode::kNotLeaderOrFollower;
    if (shard::may_pass(cause.code()) || lost_leadership) {
        log_lines_.warning(
            "records not replicated", {{"partition", place_.partition}, {"error", cause}}
        );
    } else {
        log_lines_.error(
            "records not durable", {{"partition", place_.partition}, {"error", cause}}
        );
    }
    // Nobody knows what the disk holds, or this log is not ours any more: read it again.
    if (!shard::may_pass(cause.code())) ++failures_;
    const std::deque<Undurable> lost = std::exchange(undurable_, {});
    const ErrorCode error = coordinator_code(cause.code());
    for (const Undurable& each : lost) answer(each.answer.ticket, fail(error));
    queued_.notify_all();
}

template <class Machine>
runtime::Task<void> CoordinatorShard<Machine>::sweep(std::string_view done, Sweep decide) {
    for (std::size_t limit = shard::kExpiryRecords; !tasks_.stopping();) {
        Effects effects;
        decide(*core_, limit, effects);
        if (!Machine::writes(effects)) co_return;
        const Status appended = co_await append(effects);
        if (appended) {
            log_lines_.info(
                done, {{"partition", place_.partition}, {"records", effects.records.size()}}
            );
        } else if (!shard::halve_if_too_large(limit, appended.error())) {
            log_lines_.warning(
                "records not written",
                {{"partition", place_.partition}, {"error", appended.error()}}
            );
            co_return;  // the next look tries again
        }
    }
}

template <class Machine>
runtime::Task<void> CoordinatorShard<Machine>::follow_topics() {
    next_topics_ = Instant::never();
    return sweep("followed topics", [this](const Core& core, std::size_t limit, Effects& effects) {
        const TopicIds ids = [this](const std::string& topic) { return topic_.topic_id(topic); };
        Machine::follow_topics(core, ids, limit, effects);
    });
}

template <class Machine>
runtime::Task<void> CoordinatorShard<Machine>::expire() {
    next_expiry_ = world_.now() + std::chrono::milliseconds(limits_.expiry_check_ms);
    next_topics_ = world_.now();
    return sweep("expired", [this](const Core& core, std::size_t limit, Effects& effects) {
        Machine::expire(core, world_.wall(), limit, effects);
    });
}

template <class Machine>
void CoordinatorShard<Machine>::answer(Ticket ticket, Result<Reply> reply) {
    const auto at = waiting_.find(ticket);
    if (at == waiting_.end()) return;  // its client's wait ended
    const std::shared_ptr<Waiting> waiting = at->second;
    waiting_.erase(at);
    waiting->reply = std::move(reply);
    waiting->changed.notify_all();
}

template <class Machine>
void CoordinatorShard<Machine>::end_turn(Ticket done) {
    if (done <= stepped_) return;
    stepped_ = done;
    turn_.notify_all();
}

template <class Machine>
void CoordinatorShard<Machine>::unload(ErrorCode reason) {
    end_turn(next_ticket_ - 1);
    queue_.clear();
    undurable_.clear();
    std::vector<Ticket> tickets;
    for (const auto& [ticket, waiting] : waiting_) tickets.push_back(ticket);
    for (const Ticket ticket : tickets) answer(ticket, fail(reason));
}

}  // namespace sealane::broker
