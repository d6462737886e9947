#include "broker/log/cleaning/purge_hold.hpp"

#include <algorithm>

namespace sealane::broker {

namespace {
constexpr Duration kCopyIdleTimeout = std::chrono::minutes(1);
constexpr Duration kLongestCopy = std::chrono::days(7);
}  // namespace

PurgeVerdict decide_purge(
    Offset end, WallTime horizon, WallTime now, std::span<const PurgeHold> holds
) {
    if (now < horizon) return PurgeVerdict::kKeep;
    PurgeVerdict verdict = PurgeVerdict::kPurge;
    for (const PurgeHold& hold : holds) {
        if (end <= hold.from) continue;
        if (now.ms - hold.ms < horizon.ms) return PurgeVerdict::kKeep;
        verdict = PurgeVerdict::kPurgeAfterHold;
    }
    return verdict;
}

// A marker stays as long as a record of its transaction, so it may be purged after later ones.
// The offset rises even then, for an interrupted copy that has `before` as its baseline.
Offset next_purge_offset(Offset before, Purges purges, Offset cleaned_to) {
    const bool must_rise = purges.after_hold && before < cleaned_to;
    return std::max(must_rise ? before + 1 : before, purges.end);
}

bool CopyInProgress::is_reading(Instant now) const {
    return from_ != kNoOffset && now - read_at_ < kCopyIdleTimeout;
}

void CopyInProgress::on_read(Instant now, Offset from) {
    if (!is_reading(now)) {
        began_ = now;
    } else if (from > from_ && now - read_at_ < kCopyIdleTimeout / 2) {
        return;  // this may be a second, faster copy
    }
    from_ = from;
    read_at_ = now;
}

std::optional<PurgeHold> CopyInProgress::hold(Instant now) const {
    if (!is_reading(now) || now - began_ >= kLongestCopy) return std::nullopt;
    return PurgeHold{from_, INT64_MAX};
}

}  // namespace sealane::broker
