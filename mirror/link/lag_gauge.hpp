#pragma once
// LagGauge: how far a copy is behind its source, in records, bytes and seconds. Seconds are the
// time for which the oldest record that is not yet at the target has been known to exist, so they
// are right while nothing flows too.

#include "common/base/ids.hpp"
#include "common/base/time.hpp"

#include <algorithm>
#include <cstdint>
#include <deque>
#include <optional>

namespace sealane::mirror {

// For counts that derive from another domain's offsets. `sum` is not negative, and ends at
// INT64_MAX.
inline void add_saturating(std::int64_t& sum, std::int64_t count) {
    sum += std::clamp<std::int64_t>(count, 0, INT64_MAX - sum);
}

class LagGauge {
 public:
    // The source's high watermark is `offset` now.
    void on_source(Instant now, Offset offset);
    // The batch at `offset` has this timestamp. Producers choose timestamps, so they count only for
    // records that appeared while the source was not observed.
    void on_read(Offset offset, Instant written);
    // As on_source(), from a frame of records that newer reports may have overtaken on a slow line.
    void on_source_at_least(Instant now, Offset offset);
    struct Carried {
        std::int64_t records = 0;
        std::int64_t bytes = 0;
    };
    // Everything below `offset` that is for the target is durable there; `carried` came with this
    // step.
    void on_copied(Offset offset, Carried carried);
    // The copy starts anew at `position`.
    void restart(Offset position);

    // When the source last said where it ends; nothing: it never has, or the target has not said
    // where the copy is.
    [[nodiscard]] std::optional<Instant> told_at() const {
        return has_position_ ? told_at_ : std::nullopt;
    }
    [[nodiscard]] Offset source_end() const { return source_end_; }
    [[nodiscard]] Offset position() const { return position_; }
    // Offsets, which is records unless the source is compacted or transactional.
    [[nodiscard]] std::int64_t records() const;
    // From the mean size of what was copied; 0 while nothing was.
    [[nodiscard]] std::int64_t bytes() const;
    [[nodiscard]] Duration age(Instant now) const;
    // False while age() may be too low, because no record of such a backlog has been read.
    [[nodiscard]] bool is_dated() const { return backlog_.oldest || position_ >= backlog_.end; }
    // Records a second by which the source grew in the 15 to 30 s before it last reported its end.
    // Empty until it has been observed for a second.
    [[nodiscard]] std::optional<double> source_rate() const;
    [[nodiscard]] std::int64_t copied_records() const { return copied_records_; }
    [[nodiscard]] std::int64_t copied_bytes() const { return copied_bytes_; }

 private:
    static constexpr std::size_t kMaxMarks = 128;
    static constexpr Duration kRateWindow = std::chrono::seconds(15);
    static constexpr Duration kUnobservedAfter = std::chrono::seconds(5);
    // At `at` the source ended at `end`.
    struct Mark {
        Instant at;
        Offset end;
    };
    // The records below `end` appeared at unknown times after `since`.
    struct Backlog {
        std::optional<Instant> since;
        Offset end{0};
        std::optional<Mark> oldest = std::nullopt;  // by its timestamp
    };
    Backlog backlog_;
    std::optional<Instant> told_at_;
    Offset source_end_{0};
    Offset position_{0};
    bool has_position_ = false;
    std::int64_t copied_records_ = 0;
    std::int64_t copied_bytes_ = 0;
    std::optional<Mark> rate_from_;  // the rate is measured from here
    Mark rate_next_{};               // and from here when this is kRateWindow old
    std::deque<Mark> marks_;         // ascending in both, ends above position_
};

}  // namespace sealane::mirror
