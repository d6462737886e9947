#include "broker/queues/share_window.hpp"

#include "broker/groups/share/share_snapshot.hpp"
#include "common/base/assert.hpp"
#include "common/base/text.hpp"

#include <algorithm>

namespace sealane::broker::queues {

ShareWindow::ShareWindow(const kafka::ShareSnapshot& snapshot, WindowLimits limits)
    : limits_(limits), start_(snapshot.start) {
    SEALANE_ASSERT(snapshot.start >= Offset(0) && groups::is_well_formed(snapshot));
    for (const auto& range : snapshot.ranges) {
        if (range.first > end()) runs_.push_back({end(), range.first - 1, {}});
        runs_.push_back(
            {range.first,
             range.last,
             range.is_settled ? Condition{State::kSettled}
                              : Condition{State::kAvailable, range.deliveries}}
        );
    }
    tidy();
}

std::optional<Offset> ShareWindow::next_offset() const {
    for (const Run& run : runs_)
        if (run.condition.state == State::kAvailable) return run.first;
    if (end() - start_ >= limits_.max_locks) return std::nullopt;
    return end();
}

Acquisition ShareWindow::acquire(
    Instant now, Offset from, std::span<const LogBatch> batches, Demand& demand
) {
    SEALANE_ASSERT(from <= end());
    Acquisition acquired;
    for (std::size_t i = 0; i < batches.size() && acquired.wants_more; ++i) {
        LogBatch batch = batches[i];
        if (batch.last < from) continue;
        if (batch.first > from) skip(from, batch.first - 1);
        batch.first = std::max(batch.first, from);
        from = batch.last + 1;
        if (!batch.has_jobs) {
            skip(batch.first, batch.last);
            continue;
        }
        const std::int64_t wanted = demand.records;
        acquired.wants_more = take_batch(now, batch, demand, acquired);
        if (demand.records == wanted) continue;
        acquired.batches.push_back(i);
        demand.bytes -= std::min(demand.bytes, batch.bytes);
    }
    tidy();
    if (demand.records <= 0) acquired.wants_more = false;
    return acquired;
}

bool ShareWindow::take_batch(Instant now, LogBatch batch, Demand& demand, Acquisition& into) {
    if (demand.records <= 0 || (demand.has_records && batch.bytes > demand.bytes)) return false;
    const Offset last = std::min(batch.last, start_ + (limits_.max_locks - 1));
    // Each part of a batch costs the transfer of all of it, so a new one is split only if need be.
    if (last < batch.last && batch.first >= end() && demand.has_records) return false;
    if (last >= end()) runs_.push_back({end(), last, {}});
    return take_available(now, batch, demand, into) && batch.last < end();
}

bool ShareWindow::take_available(Instant now, LogBatch batch, Demand& demand, Acquisition& into) {
    for (Offset at = std::max(batch.first, start_); at <= batch.last && at < end();) {
        const Run next = runs_between(at, batch.last).front();
        at = next.last + 1;
        if (next.condition.state != State::kAvailable) continue;
        // A record that crashes its worker must not use up the deliveries of its neighbours. So
        // after two failures, the last delivery of each record is a response of its own.
        const auto count =
            static_cast<std::int16_t>(std::min(next.condition.deliveries + 1, INT16_MAX - 1));
        const bool goes_alone = count > 2 && count >= limits_.delivery_limit;
        if ((goes_alone && demand.has_records) || (demand.is_exact && demand.records <= 0))
            return false;
        std::int64_t size = demand.is_exact ? std::min(next.size(), demand.records) : next.size();
        if (goes_alone) size = 1;
        const Offset last = next.first + (size - 1);
        runs_between(next.first, last).front().condition = {
            State::kAcquired, count, demand.holder, now + limits_.lock
        };
        into.deliveries.push_back({next.first, last, count});
        demand.records = goes_alone ? 0 : demand.records - size;
        demand.has_records = true;
        if (goes_alone || last < next.last) return false;
    }
    return true;
}

// The log has no job in this range. A record that is still held there waits for its holder.
void ShareWindow::skip(Offset first, Offset last) {
    SEALANE_ASSERT(first <= end());
    if (last >= end()) runs_.push_back({end(), last, {}});
    for (Run& run : runs_between(first, last))
        if (run.condition.state == State::kAvailable) settle(run);
    tidy();
}

Status ShareWindow::acknowledge(Instant now, Holder holder, std::span<const Acknowledgement> all) {
    const auto is_held = [holder](const Run& run) {
        return run.condition.state == State::kAcquired && run.condition.holder == holder;
    };
    for (const Acknowledgement& one : all) {
        if (one.last < end() && std::ranges::all_of(runs_between(one.first, one.last), is_held))
            continue;
        tidy();
        return fail(
            ErrorCode::kInvalidRecordState,
            concat(
                "The member does not hold all offsets from ",
                one.first.value,
                " to ",
                one.last.value,
                ". Their lock may have expired."
            )
        );
    }
    for (const Acknowledgement& one : all)
        for (Run& run : runs_between(one.first, one.last)) apply(now, one.type, run);
    tidy();
    return {};
}

void ShareWindow::apply(Instant now, AcknowledgeType type, Run& run) {
    switch (type) {
        case AcknowledgeType::kAccept:
            tally_.accepted += run.size();
            return settle(run);
        case AcknowledgeType::kReject:
            tally_.rejected += run.size();
            return settle(run);
        case AcknowledgeType::kGap:
            return settle(run);
        case AcknowledgeType::kRelease:
            return give_back(run);
        case AcknowledgeType::kRenew:
            run.condition.expires = now + limits_.lock;
            return;
    }
}

void ShareWindow::release(Holder holder) {
    for (Run& run : runs_)
        if (run.condition.state == State::kAcquired && run.condition.holder == holder)
            give_back(run);
    tidy();
}

void ShareWindow::expire(Instant now) {
    for (Run& run : runs_)
        if (run.condition.state == State::kAcquired && run.condition.expires <= now) give_back(run);
    tidy();
}

Instant ShareWindow::next_expiry() const {
    Instant next = Instant::never();
    for (const Run& run : runs_)
        if (run.condition.state == State::kAcquired) next = std::min(next, run.condition.expires);
    return next;
}

void ShareWindow::follow_log_start(Offset log_start) {
    if (log_start <= start_) return;
    if (log_start > end()) runs_.push_back({end(), log_start - 1, {}});
    for (Run& run : runs_between(start_, log_start - 1)) {
        if (run.condition.state == State::kAvailable) tally_.expired += run.size();
        settle(run);
    }
    tidy();
}

kafka::ShareSnapshot ShareWindow::snapshot() const {
    kafka::ShareSnapshot snapshot{start_};
    auto& ranges = snapshot.ranges;
    for (const auto& [first, last, condition] : runs_) {
        const bool is_settled = condition.state == State::kSettled;
        const auto deliveries = static_cast<std::int16_t>(
            condition.deliveries - (condition.state == State::kAcquired ? 1 : 0)
        );
        if (!is_settled && deliveries == 0) continue;
        if (!ranges.empty() && ranges.back().last + 1 == first &&
            ranges.back().deliveries == deliveries) {
            ranges.back().last = last;
        } else {
            ranges.push_back({first, last, is_settled, deliveries});
        }
    }
    return snapshot;
}

void ShareWindow::give_back(Run& run) {
    if (run.condition.deliveries >= limits_.delivery_limit) {
        tally_.exhausted += run.size();
        return settle(run);
    }
    tally_.released += run.size();
    run.condition = {State::kAvailable, run.condition.deliveries};
    ++version_;
}

void ShareWindow::settle(Run& run) {
    run.condition = {State::kSettled};
    ++version_;
}

std::span<ShareWindow::Run> ShareWindow::runs_between(Offset first, Offset last) {
    const std::size_t begin = split_at(first);
    const std::size_t after = split_at(last + 1);
    return std::span(runs_).subspan(begin, after - begin);
}

// Returns the index of the first run at or after the offset.
std::size_t ShareWindow::split_at(Offset offset) {
    auto run = std::ranges::lower_bound(runs_, offset, {}, &Run::last);
    if (run != runs_.end() && run->first < offset) {
        const Run upper{offset, run->last, run->condition};
        run->last = offset - 1;
        run = runs_.insert(std::next(run), upper);
    }
    return static_cast<std::size_t>(run - runs_.begin());
}

void ShareWindow::tidy() {
    std::size_t kept = 0;
    for (const Run& run : runs_) {
        SEALANE_ASSERT(
            run.first == (kept == 0 ? start_ : runs_[kept - 1].last + 1) && run.first <= run.last
        );
        if (kept == 0 && run.condition.state == State::kSettled) {
            start_ = run.last + 1;
        } else if (kept > 0 && runs_[kept - 1].condition == run.condition) {
            runs_[kept - 1].last = run.last;
        } else {
            runs_[kept++] = run;
        }
    }
    runs_.resize(kept);
}

}  // namespace sealane::broker::queues
