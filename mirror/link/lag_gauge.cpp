#include "mirror/link/lag_gauge.hpp"

#include <algorithm>
#include <utility>

namespace sealane::mirror {

namespace {
std::int64_t clamped_count(__int128 count) {
    return static_cast<std::int64_t>(std::clamp<__int128>(count, 0, INT64_MAX));
}
}  // namespace

void LagGauge::on_source(Instant now, Offset offset) {
    const bool was_unobserved = !told_at_ || now - *told_at_ > kUnobservedAfter;
    if (was_unobserved && position_ >= backlog_.end) backlog_ = {told_at_};
    backlog_.end = was_unobserved ? offset : std::min(backlog_.end, offset);
    told_at_ = now;
    if (!rate_from_ || offset < source_end_) {
        rate_from_ = rate_next_ = {now, offset};
    } else if (now - rate_next_.at >= kRateWindow) {
        rate_from_ = std::exchange(rate_next_, {now, offset});
    }
    const bool grew = offset > source_end_;
    source_end_ = offset;
    while (!marks_.empty() && marks_.back().end > offset) marks_.pop_back();  // truncated
    if (!grew || offset <= position_) return;
    marks_.push_back({now, offset});
    if (marks_.size() <= kMaxMarks) return;
    // Halve: neighbours become one with the older time, so that age is never understated.
    std::deque<Mark> kept;
    for (std::size_t i = 0; i < marks_.size(); i += 2)
        kept.push_back({marks_[i].at, marks_[std::min(i + 1, marks_.size() - 1)].end});
    marks_ = std::move(kept);
}

void LagGauge::on_source_at_least(Instant now, Offset offset) {
    on_source(now, std::max(offset, source_end_));
}

void LagGauge::on_read(Offset offset, Instant written) {
    if (offset >= backlog_.end || (backlog_.oldest && position_ < backlog_.oldest->end)) return;
    backlog_.oldest = {std::max(written, backlog_.since.value_or(written)), offset + 1};
}

void LagGauge::on_copied(Offset offset, Carried carried) {
    copied_bytes_ += carried.bytes;
    copied_records_ += carried.records;
    if (offset <= position_) return;
    position_ = offset;
    while (!marks_.empty() && marks_.front().end <= position_) marks_.pop_front();
}

void LagGauge::restart(Offset position) {
    has_position_ = true;
    position_ = position;
    while (!marks_.empty() && marks_.front().end <= position_) marks_.pop_front();
}

std::int64_t LagGauge::records() const {
    return clamped_count(static_cast<__int128>(source_end_.value) - position_.value);
}

std::int64_t LagGauge::bytes() const {
    if (copied_records_ == 0) return 0;
    const auto wide = static_cast<__int128>(copied_bytes_) * records();
    return clamped_count(wide / copied_records_);
}

std::optional<double> LagGauge::source_rate() const {
    if (!rate_from_ || *told_at_ - rate_from_->at < std::chrono::seconds(1)) return std::nullopt;
    const std::chrono::duration<double> span = *told_at_ - rate_from_->at;
    const auto grown = static_cast<__int128>(source_end_.value) - rate_from_->end.value;
    return static_cast<double>(grown) / span.count();
}

Duration LagGauge::age(Instant now) const {
    Instant oldest = marks_.empty() ? now : std::min(now, marks_.front().at);
    if (backlog_.oldest && position_ < backlog_.end) oldest = std::min(oldest, backlog_.oldest->at);
    return now - oldest;
}

}  // namespace sealane::mirror
