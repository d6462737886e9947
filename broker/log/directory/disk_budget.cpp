#include "broker/log/directory/disk_budget.hpp"

#include <algorithm>

namespace sealane::broker {

namespace {

constexpr std::uint64_t kReserveShare = 16;
constexpr std::uint64_t kLargestReserve = 256U << 20U;
constexpr std::uint64_t kLargestInodeReserve = 4096;
constexpr std::uint64_t kMarginShare = 8;
// Larger than the metadata's reserve file, so that releasing that file does not admit producers.
constexpr std::uint64_t kSmallestDiskMargin = 2U << 20U;
constexpr std::uint64_t kLargestDiskMargin = 8U << 20U;
// Another program may take the reserve, and the metadata then releases its reserve file. Internal
// topics may write this much in all, as long as the rest stays free.
constexpr std::uint64_t kLeastInternalBytes = 1U << 20U;
constexpr std::uint64_t kLeastFreeBytes = 256U << 10U;
constexpr std::uint64_t kUsualInternalAppend = 16U << 10U;
// Several rounds of retention, which frees space in steps.
constexpr Duration kForecastWindow = std::chrono::minutes(30);
constexpr Duration kShortestForecastWindow = 30s;
constexpr Duration kForecastSampleInterval = 10s;
constexpr std::chrono::seconds kFillingHorizon = std::chrono::hours(6);
constexpr std::uint64_t kFillingShare = 10;

}  // namespace

ReserveAccess reserve_access_of(std::string_view topic) {
    if (topic == "__cluster_metadata") return ReserveAccess::kAll;
    const bool internal = topic == "__consumer_offsets" || topic == "__transaction_state" ||
                          topic.starts_with("__sealane_") || topic.starts_with("__pair.");
    return internal ? ReserveAccess::kHalf : ReserveAccess::kNone;
}

std::uint64_t DiskBudget::reserve_bytes() const {
    if (configured_reserve_ >= 0) return static_cast<std::uint64_t>(configured_reserve_);
    return std::min(facts_.total_bytes / kReserveShare, kLargestReserve);
}

std::uint64_t DiskBudget::reserve_inodes() const {
    return std::min(facts_.total_inodes / kReserveShare, kLargestInodeReserve);
}

std::uint64_t DiskBudget::available_bytes() const {
    return facts_.free_bytes - std::min(facts_.free_bytes, reserve_bytes());
}

std::uint64_t DiskBudget::resume_bytes() const {
    return reserve_bytes() +
           std::clamp(facts_.total_bytes / kMarginShare, kSmallestDiskMargin, kLargestDiskMargin);
}

bool DiskBudget::has_margin() const {
    return state_ == DiskState::kWritable &&
           (facts_.total_bytes == 0 || facts_.free_bytes >= resume_bytes());
}

DiskState DiskBudget::next_state() const {
    if (facts_.read_only) return DiskState::kReadOnly;
    const auto was = [this](DiskState state) { return state_ == state || !was_observed_; };
    const std::uint64_t bytes = was(DiskState::kFull) ? resume_bytes() : reserve_bytes();
    if (facts_.total_bytes != 0 && facts_.free_bytes < bytes) return DiskState::kFull;
    const std::uint64_t inodes = reserve_inodes() * (was(DiskState::kOutOfInodes) ? 2 : 1);
    return facts_.free_inodes < inodes ? DiskState::kOutOfInodes : DiskState::kWritable;
}

void DiskBudget::observe(Instant now, const DiskFacts& facts) {
    const bool resized = facts.total_bytes != facts_.total_bytes;
    facts_ = facts;
    observed_ = now;
    state_ = next_state();
    was_observed_ = true;
    if (state_ == DiskState::kWritable) internal_bytes_ = refused_internal_bytes_ = 0;
    // Indexes and other processes write too. Handing out half makes observations more frequent as
    // the reserve comes closer.
    allowance_ = facts.total_bytes == 0 ? UINT64_MAX : available_bytes() / 2;
    if (state_ != DiskState::kWritable) allowance_ = 0;
    if (state_ != DiskState::kWritable || resized) samples_.clear();
    while (!samples_.empty() && now - samples_.front().at > kForecastWindow) samples_.pop_front();
    if (samples_.empty() || now - samples_.back().at >= kForecastSampleInterval)
        samples_.push_back({now, facts.free_bytes + facts.journal_bytes});
}

bool DiskBudget::fits(std::uint64_t bytes, ReserveAccess access) const {
    if (facts_.total_bytes == 0) return true;
    std::uint64_t kept = reserve_bytes();
    if (access == ReserveAccess::kQuarter) kept -= kept / 4;
    if (access == ReserveAccess::kHalf) {
        kept /= 2;
        if (internal_bytes_ + bytes <= kLeastInternalBytes) kept = std::min(kept, kLeastFreeBytes);
    }
    return facts_.free_bytes >= kept + bytes;
}

bool DiskBudget::has_space_for_internal_topics() const {
    return state_ != DiskState::kReadOnly &&
           fits(std::max(refused_internal_bytes_, kUsualInternalAppend), ReserveAccess::kHalf);
}

bool DiskBudget::admit(std::uint64_t bytes, ReserveAccess access) {
    if (access == ReserveAccess::kAll) return true;
    if (state_ == DiskState::kReadOnly) return false;
    if (state_ != DiskState::kWritable && access == ReserveAccess::kNone) return false;
    if (facts_.total_bytes == 0) return true;
    const bool admitted = fits(bytes, access);
    if (access == ReserveAccess::kHalf) {
        internal_bytes_ += admitted ? bytes : 0;
        refused_internal_bytes_ = admitted ? 0 : bytes;
    }
    if (!admitted) {
        state_ = DiskState::kFull;
        allowance_ = 0;
        return false;
    }
    facts_.free_bytes -= bytes;
    allowance_ -= std::min(allowance_, bytes);
    return true;
}

std::optional<std::chrono::seconds> DiskBudget::time_until_full() const {
    if (samples_.empty() || state_ != DiskState::kWritable) return std::nullopt;
    const Sample& oldest = samples_.front();
    const std::chrono::duration<double> span = observed_ - oldest.at;
    const std::uint64_t free = facts_.free_bytes + facts_.journal_bytes;
    if (span < kShortestForecastWindow || oldest.free_bytes <= free) return std::nullopt;
    const double rate = static_cast<double>(oldest.free_bytes - free) / span.count();
    constexpr double kLongest = 1e15;  // fits the result, whatever the rate
    const double seconds = std::min(static_cast<double>(available_bytes()) / rate, kLongest);
    return std::chrono::seconds(static_cast<std::int64_t>(seconds));
}

bool DiskBudget::is_short_for_tier() const {
    constexpr std::uint64_t kShortShare = 4;
    return state_ != DiskState::kWritable || available_bytes() < facts_.total_bytes / kShortShare ||
           is_filling();
}

bool DiskBudget::is_filling() const {
    if (state_ != DiskState::kWritable) return false;
    if (facts_.free_inodes < facts_.total_inodes / kFillingShare) return true;
    if (available_bytes() < facts_.total_bytes / kFillingShare) return true;
    const auto left = time_until_full();
    if (!left || *left >= kFillingHorizon) return false;
    // A burst in the first minute after a start says nothing about the next hours.
    constexpr int kLongestExtrapolation = 15;
    return *left < kLongestExtrapolation * (observed_ - samples_.front().at) &&
           available_bytes() < facts_.total_bytes / 2;
}

}  // namespace sealane::broker
