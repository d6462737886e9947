#include "broker/log/segment/verified_runs.hpp"

#include <algorithm>
#include <utility>

namespace sealane::broker {

namespace {
constexpr std::uint32_t kSpacing = 64U << 10U;
constexpr std::size_t kLargeAppend = 32U << 10U;
constexpr unsigned kSmallAppends = 64;
constexpr std::size_t kMostRuns = 8;
}  // namespace

void VerifiedRun::add(End end) {
    const std::uint32_t before = ends_.size() < 2 ? begin_ : ends_[ends_.size() - 2].position;
    if (!ends_.empty() && end.position - before < kSpacing) {
        ends_.back() = end;
    } else {
        ends_.push_back(end);
    }
}

void VerifiedRun::add(const VerifiedRun& following) {
    for (const End& one : following.ends_) {
        if (one.position > end()) add(one);
    }
}

std::optional<VerifiedRun::End> VerifiedRun::last_end(std::uint32_t from, End limits) const {
    if (from < begin_) return std::nullopt;
    const auto beyond = std::ranges::partition_point(ends_, [&limits](const End& one) {
        return one.position <= limits.position && one.next <= limits.next;
    });
    if (beyond == ends_.begin() || std::prev(beyond)->position <= from) return std::nullopt;
    return *std::prev(beyond);
}

std::optional<std::uint32_t> VerifiedRun::position_of(std::uint32_t next) const {
    const auto found = std::ranges::lower_bound(ends_, next, {}, &End::next);
    if (found == ends_.end() || found->next != next) return std::nullopt;
    return found->position;
}

std::optional<std::uint32_t> VerifiedRuns::position_of(std::uint32_t next) const {
    for (const VerifiedRun& run : runs_) {
        if (const auto position = run.position_of(next)) return position;
    }
    return std::nullopt;
}

void VerifiedRuns::look(const runtime::FileStamp& now) {
    if (now.is_known() && now == stamp_) return;
    clear();
    stamp_ = now;
}

bool VerifiedRuns::is_worth_noting(std::size_t bytes) {
    if (bytes >= kLargeAppend) {
        small_in_a_row_ = 0;
        return true;
    }
    return !runs_.empty() && ++small_in_a_row_ <= kSmallAppends;
}

void VerifiedRuns::add(VerifiedRun run) {
    if (!stamp_.is_known() || run.end() == run.begin()) return;
    const auto before = std::ranges::find_if(runs_, [&run](const VerifiedRun& one) {
        return one.begin() <= run.begin() && run.begin() <= one.end();
    });
    if (before != runs_.end()) return before->add(run);
    if (runs_.size() == kMostRuns) runs_.erase(runs_.begin());
    runs_.push_back(std::move(run));
}

std::optional<VerifiedRun::End> VerifiedRuns::find(std::uint32_t begin, VerifiedRun::End limits)
    const {
    std::optional<VerifiedRun::End> longest;
    for (const VerifiedRun& run : runs_) {
        const auto end = run.last_end(begin, limits);
        if (end && (!longest || end->position > longest->position)) longest = end;
    }
    return longest;
}

}  // namespace sealane::broker
