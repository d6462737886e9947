#include "broker/stepdown/disk_rule.hpp"

#include <algorithm>
#include <utility>

namespace sealane::broker {
namespace {

// A process that was paused sees an old operation once, before it handles the completion.
constexpr Duration kStallConfirmation = 400ms;
// Bridges the moment between two slow operations.
constexpr Duration kStallReportTime = 2s;
// Only stalls in close succession prolong the report. A pair acts on it, so a report that outlasts
// the stall could replace a primary that works, or rule out a standby that works.
constexpr Duration kStallSeriesGap = 20s;
constexpr Duration kDiskRecoveryTime = 5s;
// A transaction waits for many syncs in a row, so a disk that stays slow blocks it like a stall.
constexpr Duration kOutlierSeriesGap = 3s;
// One operation may take this many stall limits while syncs complete.
constexpr int kLimitsOfOneOperation = 15;
constexpr Duration kLongestJudgingGap = 1s;

}  // namespace

// The wait is sampled early in most operations, and concurrent ones each get only a share of it.
// The latency shows how long they take, but also counts a queue that advances quickly.
bool DiskReading::is_slow() const {
    return latency_ms >= kSlowDiskMs && wait_ms >= kSlowDiskMs / kOutlierFactor;
}

std::int64_t DiskReading::faster_ms() const {
    return std::max(wait_ms, kSlowDiskMs) / kOutlierFactor;
}

DiskRule::DiskRule()
    : stalled_(kStallConfirmation, kStallReportTime, kStallSeriesGap),
      unfit_(kStallConfirmation, kDiskRecoveryTime) {}

DiskVerdict DiskRule::judge(
    Instant now, const DiskReading& disk, Successors successors, Duration stall_limit
) {
    const bool is_stalled = disk.wait_ms >= to_ms(stall_limit);
    const bool is_outlier = disk.is_slow() && successors == Successors::kFaster;
    const bool is_still_slow = disk.wait_ms >= kSlowDiskMs && disk.latency_ms >= to_ms(stall_limit);
    stalled_.observe(now, is_stalled || (stalled_.is_set() && is_still_slow));
    const bool is_unfit =
        time_as_outlier(now, is_outlier) >= 2 * stall_limit || (is_stalled && is_outlier);
    // Either sign postpones the return.
    unfit_.observe(now, unfit_.is_set() ? is_stalled || is_outlier : is_unfit);
    if (!is_stalled && successors == Successors::kNone) unfit_.clear(now);
    return {stalled_.is_set(), is_outlier, unfit_.is_set(), is_hung(now, disk, stall_limit)};
}

Duration DiskRule::time_as_outlier(Instant now, bool is_outlier) {
    if (outliers_ && now - outliers_->last > kOutlierSeriesGap) outliers_.reset();
    if (is_outlier) outliers_ = {outliers_ ? outliers_->first : now, now};
    return outliers_ ? outliers_->last - outliers_->first : Duration{};
}

bool DiskRule::is_hung(Instant now, const DiskReading& disk, Duration stall_limit) {
    // If the process was paused, it has not seen the completions of that time yet.
    if (now - std::exchange(observed_.last, now) > kLongestJudgingGap) observed_.first = now;
    const Duration observed = now - observed_.first;
    if (disk.blocked > stall_limit * kLimitsOfOneOperation) return observed >= kStallConfirmation;
    return !disk.has_synced_within_limit && std::min(disk.blocked, observed) > stall_limit;
}

}  // namespace sealane::broker
