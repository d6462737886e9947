#pragma once
// OffsetSet: a set of offsets, which is stored as ranges.

#include "common/base/ids.hpp"

#include <algorithm>
#include <map>

namespace sealane::topology {

class OffsetSet {
 public:
    // `to` is exclusive.
    void add(Offset from, Offset to) {
        if (from >= to) return;
        auto next = ranges_.upper_bound(from);
        if (next != ranges_.begin() && std::prev(next)->second >= from) --next;
        for (; next != ranges_.end() && next->first <= to; next = ranges_.erase(next)) {
            from = std::min(from, next->first);
            to = std::max(to, next->second);
        }
        ranges_.emplace(from, to);
    }
    void add(const OffsetSet& other) {
        for (const auto& [from, to] : other.ranges_) add(from, to);
    }
    [[nodiscard]] bool contains(Offset offset) const {
        const auto next = ranges_.upper_bound(offset);
        return next != ranges_.begin() && offset < std::prev(next)->second;
    }
    [[nodiscard]] std::int64_t count() const {
        std::int64_t sum = 0;
        for (const auto& [from, to] : ranges_) sum += to - from;
        return sum;
    }
    // The end of each range, by its first offset. No two of them touch.
    [[nodiscard]] const std::map<Offset, Offset>& ranges() const { return ranges_; }

 private:
    std::map<Offset, Offset> ranges_;
};

}  // namespace sealane::topology
