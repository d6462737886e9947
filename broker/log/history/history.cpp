#include "broker/log/history/history.hpp"

#include "common/base/assert.hpp"

#include <algorithm>

namespace sealane::broker {

void HistoryEntry::begin_at(Offset from) {
    if (base >= from) return;
    base = from;
    is_announced = false;
}

std::int64_t HistoryEntry::offsets_from(Offset from) const {
    return end - std::clamp(from, base, end);
}

bool HistoryEntry::continues(const HistoryEntry& before) const {
    return !is_announced && base == before.end && key == before.key && values == before.values;
}

void History::add(HistoryEntry entry) {
    SEALANE_ASSERT(entry.base <= entry.end && entry.first_offset() < entry.end);
    if (entry.end <= end()) return;
    entry.begin_at(end());
    if (!recent_.empty() && entry.continues(recent_.back())) {
        recent_.back().end = entry.end;
    } else {
        recent_.push_back(entry);
    }
}

void History::drop_ending_by(Offset offset) {
    while (!recent_.empty() && recent_.front().end <= offset) recent_.pop_front();
}

void History::log_starts_at(Offset start) {
    drop_ending_by(start);
    stored_.from = std::clamp(start, stored_.from, stored_.to);
}

void History::forget(std::span<const Offset> bases) {
    if (bases.empty()) return;
    std::erase_if(recent_, [bases](const HistoryEntry& entry) {
        return std::ranges::binary_search(bases, entry.base);
    });
}

std::vector<HistoryEntry> History::recent_below(Offset to) const {
    std::vector<HistoryEntry> below;
    for (const HistoryEntry& entry : recent_) {
        if (entry.end > to && entry.base >= to) break;
        below.push_back(entry);
        below.back().end = std::min(entry.end, to);
    }
    return below;
}

void History::note_stored(Stored range) {
    SEALANE_ASSERT(range.from <= range.to && stored_.to <= range.to);
    stored_ = {stored_.empty() ? range.from : stored_.from, range.to};
    drop_ending_by(range.to);
    if (!recent_.empty()) recent_.front().begin_at(range.to);
}

void History::scan_recent(const HistoryScan& scan) const {
    auto entry = std::ranges::upper_bound(recent_, scan.from, {}, &HistoryEntry::end);
    while (entry != recent_.end() && scan.offer(*entry)) ++entry;
}

}  // namespace sealane::broker
