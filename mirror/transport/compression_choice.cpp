#include "mirror/transport/compression_choice.hpp"

#include <algorithm>
#include <utility>

namespace sealane::mirror {
namespace {

constexpr std::size_t kLargeWriteBytes = 16U << 10U;
// After a write that has shrunk by less than a tenth, this many times its size is not compressed.
constexpr std::size_t kSkippedAfterPoorGain = 16;
constexpr Duration kRatePeriod = std::chrono::milliseconds(50);
constexpr double kCoreMayLimitRate = 64e6;
constexpr double kWorthwhileSpeedup = 1.25;
constexpr Duration kLongestTrialPause = std::chrono::seconds(10);
// A shorter bypass may only have filled the sockets' buffers.
constexpr Duration kSuccessfulBypass = std::chrono::milliseconds(250);

}  // namespace

bool CompressionChoice::compresses(Instant now, std::size_t bytes) {
    if (now - period_began_ >= kRatePeriod) end_period(now);
    period_bytes_ += bytes;
    if (bytes < kLargeWriteBytes) return true;
    const bool skips = bytes_to_skip_ > 0;
    bytes_to_skip_ -= std::min(bytes_to_skip_, bytes);
    return !skips && !bypass_;
}

void CompressionChoice::on_compressed(std::size_t before, std::size_t after) {
    if (before >= kLargeWriteBytes && after * 10 > before * 9)
        bytes_to_skip_ = before * kSkippedAfterPoorGain;
}

void CompressionChoice::end_period(Instant now) {
    const std::chrono::duration<double> period = now - std::exchange(period_began_, now);
    const double rate = static_cast<double>(std::exchange(period_bytes_, 0)) / period.count();
    if (!bypass_) {
        if (rate >= kCoreMayLimitRate && now >= next_trial_)
            bypass_ = {rate * kWorthwhileSpeedup, now};
    } else if (rate < bypass_->rate_to_beat) {
        trial_pause_ = now - bypass_->since >= kSuccessfulBypass
                           ? Duration(0)
                           : std::clamp(trial_pause_ * 2, kRatePeriod, kLongestTrialPause);
        next_trial_ = now + trial_pause_;
        bypass_.reset();
    }
}

}  // namespace sealane::mirror
