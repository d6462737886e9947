#include "mirror/link/line_pace.hpp"

#include <algorithm>

namespace sealane::mirror {
namespace {

constexpr Duration kArrivalResolution = std::chrono::milliseconds(100);
// It lasts 2 s at 2 Mbit/s, and lets a lossy line use several connections.
constexpr std::int64_t kSmallestLineWindow = 512 << 10;
constexpr std::int64_t kIdleLineRate = 256 << 10;
// From this rate on, everything that a channel can have fetched is sent within a few seconds.
constexpr std::int64_t kFastLineRate = 32 << 20;
constexpr std::int64_t kFramesPerSecond = 10;
// What a frame holds is appended whole.
constexpr std::int64_t kLargestDataFrame = 512 << 10;
constexpr std::int64_t kSmallestFetch = 16 << 10;
// The queue outlasts a fetch that waits at a quiet leader.
constexpr std::int64_t kQueueSeconds = 2;

}  // namespace

void LinePace::on_sent(Instant now, std::int64_t bytes) {
    sent_ += bytes;
    if (receipts_ == Receipts::kNone) note_arrival(now, sent_);
}

Status LinePace::on_receipt(Instant now, std::int64_t total) {
    if (total > sent_) return fail(ErrorCode::kMalformed, "a receipt for more than was sent");
    if (total > arrived_) note_arrival(now, total);
    return {};
}

void LinePace::note_arrival(Instant now, std::int64_t total) {
    while (!arrivals_.empty() && now - arrivals_.front().at >= kHorizon) arrivals_.pop_front();
    if (arrivals_.empty() || now - arrivals_.back().at >= kArrivalResolution)
        arrivals_.push_back({now, arrived_});
    arrived_ = total;
}

std::int64_t LinePace::recent_bytes(Instant now) const {
    const auto first = std::ranges::find_if(arrivals_, [now](const Arrival& one) {
        return now - one.at < kHorizon;
    });
    return first == arrivals_.end() ? 0 : arrived_ - first->total_before;
}

std::int64_t LinePace::rate(Instant now) const {
    const std::int64_t least = limit_ > 0 ? std::min(limit_, kIdleLineRate) : kIdleLineRate;
    return std::max(least, recent_bytes(now) / (kHorizon / std::chrono::seconds(1)));
}

bool LinePace::is_window_full(Instant now) const {
    return sent_ - arrived_ >= std::max(kSmallestLineWindow, recent_bytes(now));
}

bool LinePace::awaits_large_frame(Instant now) const {
    return sent_ - arrived_ >= kBytesBetweenReceipts && recent_bytes(now) == 0;
}

std::int64_t LinePace::frame_bytes(Instant now) const {
    return std::min(kLargestDataFrame, rate(now) / kFramesPerSecond);
}

// Until the line has been the limit, only a fetch that exceeds the rate can raise it quickly.
std::int32_t LinePace::fetch_bytes(Instant now) const {
    std::int64_t bytes = is_slow_and_full(now) ? rate(now) / 2 : rate(now) * 2;
    if (limit_ > 0) bytes = std::min(bytes, std::max(limit_, rate(now)) / 2);
    return static_cast<std::int32_t>(std::clamp(bytes, kSmallestFetch, kMostQueueBytes));
}

std::int64_t LinePace::queue_bytes(Instant now) const {
    return std::min(rate(now) * kQueueSeconds, kMostQueueBytes);
}

bool LinePace::needs_fair_shares(Instant now) const {
    return limit_ > 0 || is_slow_and_full(now);
}

bool LinePace::is_slow_and_full(Instant now) const {
    return is_congested(now) && rate(now) < kFastLineRate;
}

}  // namespace sealane::mirror
