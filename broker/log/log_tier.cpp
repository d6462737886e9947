// A log's side of tiering: which segments may be uploaded, which may leave the disk, and continuing
// after a segment of the tier. broker/tier decides when.

#include "broker/log/history/stored_history.hpp"
#include "broker/log/log_inner.hpp"
#include "broker/log/segment/segment_name.hpp"

#include <algorithm>

namespace sealane::broker {

using runtime::Task;

std::optional<Offset> PartitionLog::finished_end(Offset from) const {
    const Inner& in = *inner_;
    if (!in.check_usable() || in.swapping || in.may_have_wrong_states()) return std::nullopt;
    const std::size_t segment = in.segment_index(from);
    const Offset end = in.end_of(segment);
    const bool awaits_snapshot =
        in.saving || (!in.snapshots_to_write.empty() && in.snapshots_to_write.front().at <= end);
    if (segment + 1 == in.segments.size() || awaits_snapshot) return std::nullopt;
    if (end > std::min(in.segment_synced, trusted_end())) return std::nullopt;
    return end;
}

SegmentFiles PartitionLog::indexer() const {
    return inner_->files;
}

std::string_view PartitionLog::history_suffix(const LogState& state) const {
    return inner_->history_of(state)->history().suffix();
}

Task<std::vector<StateSnapshot>> PartitionLog::Inner::read_snapshots(Offset at) {
    std::vector<StateSnapshot> all;
    for (const LogState* state : opening.states) {
        auto bytes = co_await runtime::read_file(
            shared.world.files(), files.path(at, state->suffix()), kMaxSnapshot
        );
        const std::unique_ptr<LogState> trial = state->make_empty();
        if (!bytes || (trial != nullptr && !trial->load(*bytes)))
            co_return std::vector<StateSnapshot>{};
        all.push_back({std::string(state->suffix()), *std::move(bytes)});
    }
    co_return all;
}

Task<std::vector<StateSnapshot>> PartitionLog::read_snapshots(Offset at) {
    const Inner::Use use(*inner_);
    co_return co_await inner_->read_snapshots(at);
}

std::string_view PartitionLog::tier_commit() const {
    const std::optional<TierBounds>& tier = inner_->bounds.tier;
    return tier ? std::string_view(tier->commit) : "";
}

Task<Status> PartitionLog::save_tier_commit(std::string commit) {
    const Inner::Use use(*inner_);
    const auto turn = co_await inner_->turns.take();
    SEALANE_CO_CHECK(inner_->check_usable());
    co_await inner_->try_to_save_log_start();
    LogBounds next = inner_->bounds;
    next.tier = TierBounds{next.log_start(), std::move(commit)};
    co_return co_await inner_->save_bounds(std::move(next));
}

// It is saved with the next commit. Until then, each start of the broker repeats the call.
void PartitionLog::note_tier_start(Offset start) {
    const Offset raised = std::min(start, inner_->local_start);
    if (raised > inner_->log_start && !inner_->swapping) inner_->note_log_start(raised);
}

Task<Status> PartitionLog::roll_if_outlived(WallTime now, LocalRetention keep) {
    const Inner::Use use(*inner_);
    const auto turn = co_await inner_->turns.take();
    SEALANE_CO_CHECK(inner_->check_usable());
    Segment& active = inner_->active();
    if (active.size == 0) co_return Status{};
    bool is_due = keep.bytes >= 0 && std::cmp_greater(active.size, keep.bytes);
    if (!is_due && keep.ms >= 0) {
        // A restart forgets when the segment was created, but not the time of its first record.
        const bool was_reopened = inner_->opened_end > active.base;
        WallTime since = active.active->created;
        if (was_reopened && active.active->first_timestamp.ms >= 0)
            since = std::min(since, active.active->first_timestamp);
        is_due = now.ms - since.ms > keep.ms;
    }
    co_return is_due ? co_await inner_->roll_now() : Status{};
}

Task<Result<LocalStart>> PartitionLog::Inner::locally_expired_end(
    WallTime now, LocalRetention keep, Offset covered
) {
    LogConfig rules;
    rules.retention_ms = keep.ms;
    rules.retention_bytes = keep.bytes;
    std::vector<SegmentFacts> facts;
    bool ages = keep.ms >= 0;
    for (std::size_t i = 0; i < segments.size(); ++i) {
        const SegmentPtr segment = segments[i];
        SegmentFacts& fact = facts.emplace_back(segment->base, end_of(i), segment->size);
        if (!ages || fact.next_base > covered || segment->size == 0) continue;
        SEALANE_CO_TRY(fact.newest, co_await files.newest_time(*segment, end_of(i)));
        // A future timestamp holds back total retention, but need not keep a copy on the disk.
        if (fact.newest > now) {
            SEALANE_CO_TRY(fact.newest, co_await files.last_written(*segment));
        }
        ages = is_too_old(rules, fact, now);
    }
    const Offset limit = std::min({covered, active().base, segment_synced, trusted_to});
    // The states must never be replayed from the local start without their snapshots: a transaction
    // that is open there would be forgotten, although its records are in the tier.
    for (std::size_t count = plan_retention(rules, facts, local_start, limit, now).segments;
         count > 0;
         --count) {
        const Offset start = end_of(count - 1);
        if ((co_await read_snapshots(start)).size() == opening.states.size())
            co_return LocalStart{std::max(start, local_start)};
    }
    co_return LocalStart{local_start};
}

Task<Result<LocalStart>> PartitionLog::locally_expired_end(
    WallTime now, LocalRetention keep, Offset covered
) {
    const Inner::Use use(*inner_);
    const auto turn = co_await inner_->turns.take();
    SEALANE_CO_CHECK(inner_->check_usable());
    if (inner_->may_have_wrong_states()) co_return local_start();
    co_return co_await inner_->locally_expired_end(now, keep, covered);
}

Task<Status> PartitionLog::Inner::drop_tiered_segments(LocalStart start, std::string commit) {
    // The log may have been truncated or restarted since the caller has compared it with the tier.
    if (start.offset <= local_start || !is_segment_base(start.offset)) co_return Status{};
    // No batch will be left from which an opening could recover the older epochs.
    SEALANE_CO_CHECK(co_await save_deferred_epochs());
    LogBounds next = bounds;
    next.local_start = start.offset;
    next.tier = TierBounds{log_start, std::move(commit)};
    SEALANE_CO_CHECK(co_await save_bounds(std::move(next)));
    note_local_start(start.offset);
    co_return co_await drop_first_segments(sealed_below(local_start));
}

Task<Status> PartitionLog::drop_tiered_segments(LocalStart start, std::string commit) {
    const Inner::Use use(*inner_);
    const auto turn = co_await inner_->turns.take();
    SEALANE_CO_CHECK(inner_->check_usable());
    co_return co_await inner_->drop_tiered_segments(start, std::move(commit));
}

Task<Status> PartitionLog::replace_first_segments(TierBounds tier) {
    const Inner::Use use(*inner_);
    Inner& in = *inner_;
    const auto turn = co_await in.turns.take();
    SEALANE_CO_CHECK(in.check_usable());
    if (in.replayed_damage ||
        (co_await in.read_snapshots(in.local_start)).size() != in.opening.states.size())
        co_return fail(
            ErrorCode::kKafkaStorageError,
            "the log lacks its first segments, and the snapshots after them"
        );
    LogBounds next = in.bounds;
    tier.log_start = std::min(std::max(tier.log_start, next.log_start()), in.local_start);
    next.local_start = in.local_start;
    next.tier = std::move(tier);
    SEALANE_CO_CHECK(co_await in.save_bounds(std::move(next)));
    in.lacks_first_segments = false;
    in.log_start = in.bounds.log_start();
    in.note_local_start(in.local_start);
    co_return Status{};
}

// The log is empty. Until the bounds are saved, an opening finds it so, and ignores the snapshots
// and epochs above its end.
Task<Status> PartitionLog::Inner::continue_from(TierBoundary boundary) {
    const Offset start = boundary.start.offset;
    for (const StateSnapshot& snapshot : boundary.snapshots)
        SEALANE_CO_CHECK(co_await runtime::write_file_atomically(
            shared.world.files(), files.path(start, snapshot.suffix), snapshot.bytes
        ));
    epochs = std::move(boundary.epochs);
    epochs.truncate_from_end(start);
    epochs.truncate_from_start(log_start);
    epochs_dirty = true;
    SEALANE_CO_CHECK(co_await save_epochs());
    SEALANE_CO_CHECK(co_await drop_last_segments(0));
    LogBounds next = bounds;
    next.local_start = start;
    next.rewritten_to = std::clamp(boundary.rewritten_to, log_start, start);
    next.tier = std::move(boundary.bounds);
    SEALANE_CO_CHECK(co_await save_bounds(std::move(next)));
    end = local_start = written_point = sync_requested = start;
    rewritten_to = bounds.rewritten_to;
    reset_durable(start);
    note_durable_change();
    SEALANE_CO_CHECK(co_await add_segment(start));
    co_return co_await restore_states();
}

Task<Status> PartitionLog::restart_from(TierBoundary boundary) {
    const Inner::Use use(*inner_);
    Inner& in = *inner_;
    const auto turn = co_await in.turns.take();
    SEALANE_CO_CHECK(in.check_usable());
    SEALANE_CO_CHECK(co_await in.end_generation());
    const Offset log_start = boundary.bounds.log_start;
    SEALANE_CO_CHECK(co_await in.restart_in_turn(std::min(log_start, boundary.start.offset)));
    if (boundary.start.offset <= log_start) co_return Status{};
    const auto history_turn = co_await in.history_turns.take();
    in.begin_cut();
    const Status done = co_await in.continue_from(std::move(boundary));
    in.end_cut();
    if (done) co_return done;
    in.go_offline(done.error().in("restarting " + in.files.directory() + " from the tier"));
    co_return in.check_usable();
}

}  // namespace sealane::broker
