#pragma once
// ShareWindow: the records of one partition that one share group has in flight (KIP-932), as a
// decider. Offsets below start() are settled, and those from end() on have never been delivered.
//
//                  acquire                accept, reject or gap
//   available ---------------> acquired --------------------------> settled
//       ^                         |                                    ^
//       +--- release or expiry ---+------- at the delivery limit ------+
//
// An available offset is also settled if the log has no job there.
//
// Invariants:
//  A. A record has at most one holder.
//  B. A record is settled only by its holder, by the delivery limit, or because the log lacks it.
//  C. No offset is delivered for the first time that is max_locks or more above start(). So the
//     window has at most max_locks + 1 runs, whatever the size of the batches and of the gaps.

#include "broker/queues/acknowledgement.hpp"
#include "common/base/time.hpp"
#include "common/kafka/messages/share_state.hpp"

#include <optional>
#include <utility>

namespace sealane::broker::queues {

// The share session that holds a lock.
using Holder = Id<struct HolderTag, std::uint64_t>;

struct WindowLimits {
    Duration lock{};
    std::int32_t delivery_limit = 0;
    std::int32_t max_locks = 0;
};

// What a fetch may still take, from all its partitions together.
struct Demand {
    Holder holder;
    std::int64_t records = 0;
    std::size_t bytes = 0;
    bool is_exact = false;     // otherwise `records` is rounded up to whole batches
    bool has_records = false;  // the first batch of a response may exceed `bytes`
};

struct LogBatch {
    Offset first;
    Offset last;
    std::size_t bytes = 0;
    bool has_jobs = true;  // false for a marker, an empty batch, or one of an aborted transaction
};

struct Delivery {
    Offset first;
    Offset last;
    std::int16_t count = 0;
    friend bool operator==(const Delivery&, const Delivery&) = default;
};

struct Acquisition {
    std::vector<Delivery> deliveries;
    std::vector<std::size_t> batches;  // the indexes of those that have the deliveries
    bool wants_more = true;            // the batches ended before the demand or the window did
};

// How many offsets have left the window or their holder, by the reason.
struct WindowTally {
    std::int64_t accepted = 0;
    std::int64_t rejected = 0;
    std::int64_t released = 0;   // by the holder, or because its lock or its session ended
    std::int64_t exhausted = 0;  // archived at the delivery limit
    std::int64_t expired = 0;    // deleted from the log before they were settled

    WindowTally& operator+=(const WindowTally& other) {
        accepted += other.accepted;
        rejected += other.rejected;
        released += other.released;
        exhausted += other.exhausted;
        expired += other.expired;
        return *this;
    }
};

class ShareWindow {
 public:
    // The snapshot must be well-formed, and have a start offset.
    ShareWindow(const kafka::ShareSnapshot& snapshot, WindowLimits limits);
    void set_limits(WindowLimits limits) { limits_ = limits; }

    // Where to read next, or nothing while the window is full.
    [[nodiscard]] std::optional<Offset> next_offset() const;
    // `batches` are all that the log has from `from` up to the last of them. `from` is what
    // next_offset() has returned at any earlier time.
    [[nodiscard]] Acquisition acquire(
        Instant now, Offset from, std::span<const LogBatch> batches, Demand& demand
    );
    // Applies all of them or none. It fails with kInvalidRecordState if the holder does not hold
    // one of the offsets. As in Kafka, offsets below start() are ignored.
    [[nodiscard]] Status acknowledge(
        Instant now, Holder holder, std::span<const Acknowledgement> all
    );
    void release(Holder holder);
    // Ends the locks that have expired. Call it no later than next_expiry().
    void expire(Instant now);
    [[nodiscard]] Instant next_expiry() const;
    void follow_log_start(Offset log_start);

    [[nodiscard]] Offset start() const { return start_; }
    [[nodiscard]] Offset end() const { return runs_.empty() ? start_ : runs_.back().last + 1; }
    // An acquired record is available in it, and its current delivery does not count.
    [[nodiscard]] kafka::ShareSnapshot snapshot() const;
    // Begins at 1, and rises whenever the snapshot changes.
    [[nodiscard]] std::int64_t version() const { return version_; }
    // Since the last call.
    [[nodiscard]] WindowTally take_tally() { return std::exchange(tally_, {}); }

 private:
    enum class State : std::uint8_t { kAvailable, kAcquired, kSettled };
    struct Condition {
        State state = State::kAvailable;
        std::int16_t deliveries = 0;
        Holder holder = {};  // these two are set while it is acquired
        Instant expires = {};
        friend bool operator==(const Condition&, const Condition&) = default;
    };
    struct Run {
        Offset first;
        Offset last;
        Condition condition;
        [[nodiscard]] std::int64_t size() const { return last - first + 1; }
    };

    // These two return whether the batch was taken to its end.
    [[nodiscard]] bool take_batch(Instant now, LogBatch batch, Demand& demand, Acquisition& into);
    [[nodiscard]] bool take_available(
        Instant now, LogBatch batch, Demand& demand, Acquisition& into
    );
    void skip(Offset first, Offset last);
    void apply(Instant now, AcknowledgeType type, Run& run);
    void give_back(Run& run);
    void settle(Run& run);
    // Splits runs so that the result covers exactly the part of the range that is in the window.
    [[nodiscard]] std::span<Run> runs_between(Offset first, Offset last);
    [[nodiscard]] std::size_t split_at(Offset offset);
    // Joins equal neighbours, and moves the start past settled offsets.
    void tidy();

    WindowLimits limits_;
    Offset start_;
    std::vector<Run> runs_;  // without holes from start_ on
    std::int64_t version_ = 1;
    WindowTally tally_;
};

}  // namespace sealane::broker::queues
