#include "broker/log/tail_cache.hpp"

#include <algorithm>
#include <span>

namespace sealane::broker {

void LogTail::add(Offset base, Offset next, const BufferSlice& batches) {
    if (batches.size() > cache_->max_bytes_per_log_ || batches.size() > cache_->max_bytes_) {
        clear();  // nothing older may stay: pieces of a log are contiguous
        return;
    }
    auto& pieces = cache_->pieces_;
    pieces.push_back({this, base, next, batches.trimmed()});
    SEALANE_ASSERT(entries_.empty() || entries_.back().base < base);
    entries_.push_back({base, std::prev(pieces.end())});
    bytes_ += batches.size();
    cache_->bytes_ += pieces.back().batches.retained_bytes();
    while (bytes_ > cache_->max_bytes_per_log_) drop_oldest();
    while (cache_->bytes() > cache_->max_bytes_) pieces.front().owner->drop_oldest();
}

const LogTail::Piece* LogTail::find(Offset offset) const {
    const auto kept = std::span(entries_).subspan(dropped_);
    // Followers and consumers usually ask for the newest piece.
    const bool is_in_newest = !kept.empty() && kept.back().base <= offset;
    const auto after =
        is_in_newest ? kept.end() : std::ranges::upper_bound(kept, offset, {}, &Entry::base);
    if (after == kept.begin()) return nullptr;
    const Piece& piece = *std::prev(after)->piece;
    return offset < piece.next ? &piece : nullptr;
}

void LogTail::drop_below(Offset offset) {
    while (!entries_.empty() && entries_[dropped_].piece->next <= offset) drop_oldest();
}

void LogTail::clear() {
    while (!entries_.empty()) drop_oldest();
}

void LogTail::drop_oldest() {
    const auto piece = entries_[dropped_++].piece;
    bytes_ -= piece->batches.size();
    cache_->bytes_ -= piece->batches.retained_bytes();
    cache_->pieces_.erase(piece);
    if (2 * dropped_ < entries_.size()) return;
    // A new vector also returns the memory of a log that has become idle.
    const auto kept = std::span(entries_).subspan(std::exchange(dropped_, 0));
    entries_ = std::vector<Entry>(kept.begin(), kept.end());
}

}  // namespace sealane::broker
