#pragma once
// DiskTimer: times the disk operations that clients wait for.

#include "common/base/time.hpp"

#include <cstdint>
#include <deque>
#include <optional>

namespace sealane::broker {

class DiskTimer {
 public:
    using Ticket = std::uint64_t;
    // latency() remembers an operation for one to two of these.
    static constexpr Duration kWindow = 5s;
    static constexpr Duration kSlow = 100ms;

    [[nodiscard]] Ticket begin(Instant now);
    void end(Instant now, Ticket ticket);
    void note_synced(Instant now) { synced_at_ = now; }
    // A sync of a large backlog takes long on a healthy disk, so it is counted but not timed.
    void begin_bulk() { ++bulk_syncs_; }
    void end_bulk() { --bulk_syncs_; }

    // How long the oldest operation has been the oldest. Time in a queue that advances does not
    // count, but one operation that hangs does, even if later ones complete.
    [[nodiscard]] Duration wait(Instant now) const;
    // The highest latency of the recent and the pending operations, including their queueing.
    [[nodiscard]] Duration latency(Instant now) const;
    // Whether an operation that is pending, or that ended within `time`, took longer than kSlow.
    [[nodiscard]] bool was_slow_within(Instant now, Duration time) const;
    [[nodiscard]] bool has_synced_within(Instant now, Duration time) const {
        return synced_at_ && now - *synced_at_ <= time;
    }
    [[nodiscard]] bool has_bulk_sync() const { return bulk_syncs_ > 0; }

 private:
    struct Operation {
        Ticket ticket = 0;
        Instant began;
    };

    std::deque<Operation> pending_;  // oldest first
    Ticket next_ticket_ = 0;
    Instant oldest_since_;
    std::optional<Instant> synced_at_;
    std::optional<Instant> slow_at_;
    int bulk_syncs_ = 0;
    std::int64_t window_ = 0;
    Duration highest_{};         // in that window
    Duration highest_before_{};  // in the window before it
};

}  // namespace sealane::broker
