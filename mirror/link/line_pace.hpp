#pragma once
// LinePace: sizes a channel's fetches, frames and queues from the rate at which its records arrive
// at the target side. A backlog then waits in the fair queue, where another topic can pass it, and
// not in sockets or routers. While the line keeps up, all sizes double with each round trip. A
// core.

#include "common/base/result.hpp"
#include "common/base/time.hpp"

#include <cstdint>
#include <deque>

namespace sealane::mirror {

// Far less than the smallest window of LinePace, so the source side never waits for the rest.
inline constexpr std::int64_t kBytesBetweenReceipts = 64 << 10;

class LinePace {
 public:
    // Without receipts, records count as arrived when they are sent.
    enum class Receipts : std::uint8_t { kNone, kExpected };
    explicit LinePace(Receipts receipts) : receipts_(receipts) {}

    // In bytes per second; 0: no limit.
    void set_limit(std::int64_t limit) { limit_ = limit; }
    void on_sent(Instant now, std::int64_t bytes);
    // `total` is as in Credit::received. kMalformed: it exceeds what was sent.
    [[nodiscard]] Status on_receipt(Instant now, std::int64_t total);
    // A frame that has waited for the line or for credit since `began` is being sent.
    void on_wait_ended(Instant began, Instant now) {
        if (now - began >= kNoticeableWait) queues_until_ = now + kHorizon;
    }

    // Record bytes per second. An idle line counts as a slow one.
    [[nodiscard]] std::int64_t rate(Instant now) const;
    [[nodiscard]] bool is_window_full(Instant now) const;
    [[nodiscard]] std::int64_t frame_bytes(Instant now) const;
    [[nodiscard]] std::int32_t fetch_bytes(Instant now) const;
    // What all topics together may have in the fair queue.
    [[nodiscard]] std::int64_t queue_bytes(Instant now) const;
    // Whether records have been waiting for their turn. A line that is dead ends the session.
    [[nodiscard]] bool is_congested(Instant now) const {
        return now < queues_until_ || is_window_full(now);
    }
    // Whether one large frame occupies a slow line, with nothing waiting behind it.
    [[nodiscard]] bool awaits_large_frame(Instant now) const;
    // Whether fetched records would wait long enough for their order to matter.
    [[nodiscard]] bool needs_fair_shares(Instant now) const;

    static constexpr std::int64_t kMostQueueBytes = 32 << 20;

 private:
    // The line holds as much as has arrived in this time, which bounds another topic's delay.
    static constexpr Duration kHorizon = std::chrono::seconds(3);
    // A frame waits for less than this while a connection with room takes the one before.
    static constexpr Duration kNoticeableWait = std::chrono::milliseconds(5);
    struct Arrival {
        Instant at;
        std::int64_t total_before = 0;
    };
    [[nodiscard]] bool is_slow_and_full(Instant now) const;
    void note_arrival(Instant now, std::int64_t total);
    [[nodiscard]] std::int64_t recent_bytes(Instant now) const;

    Receipts receipts_;
    std::int64_t limit_ = 0;
    std::int64_t sent_ = 0;
    std::int64_t arrived_ = 0;
    std::deque<Arrival> arrivals_;  // at most one for each 100 ms
    Instant queues_until_;
};

}  // namespace sealane::mirror
