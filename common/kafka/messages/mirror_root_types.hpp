#pragma once
// A record's root is its first origin: the partition to which a producer wrote it. It stays the
// same through any number of aggregate links. These values are shared by stored announcements,
// snapshots and the private API. Offsets are the root's unless their name says "target".

#include "common/kafka/messages/mirror_types.hpp"

#include <vector>

namespace sealane::kafka {

// More values of HoleReason.
inline constexpr std::int8_t kHoleFiltered = 16;  // record rules have withheld whole batches
// The records may be lost, or an earlier version may have stored them without their root.
inline constexpr std::int8_t kHoleUnknown = 7;
inline constexpr std::int8_t kHoleBeforeFirst = 8;  // before the first record that has arrived
// No hole: a compacted topic takes the root's records again from this offset.
inline constexpr std::int8_t kRewound = 9;

// Whether a hole may have had records that another path can still deliver.
[[nodiscard]] constexpr bool is_gap(std::int8_t reason) {
    return reason == kHoleInLedger || reason == kHoleUnknown || reason == kHoleBeforeFirst;
}

// The place of a run in its root. The run has as many offsets there as in its source.
struct RootRun {
    MirrorOrigin origin;
    Offset expected = kNoOffset;  // where the hole before the run begins; -1 in a root's first run
    Offset base = kNoOffset;
    std::int8_t hole_reason = kNoHole;
    LeaderEpoch epoch = kNoLeaderEpoch;
    // The run is out of order, so it does not show how far its path has come after a break.
    bool leaves_break = false;

    [[nodiscard]] bool is_valid() const {
        constexpr Offset kLargest{INT64_MAX / 4};
        return base >= kNoOffset && base <= kLargest && expected >= kNoOffset &&
               expected <= kLargest;
    }
    // If it is not set, the run's source is its root.
    [[nodiscard]] bool is_set() const { return base != kNoOffset; }
    // For a run without records that moves only its link's position.
    [[nodiscard]] static RootRun none() { return {{}, kNoOffset, Offset(0)}; }
    static void fields(auto& io, auto& m) {
        io.field("Origin", m.origin, Since{0});
        io.field("Expected", m.expected, Since{0});
        io.field("Base", m.base, Since{0});
        io.field("HoleReason", m.hole_reason, Since{0});
        io.field("Epoch", m.epoch, Since{0});
        io.field("LeavesBreak", m.leaves_break, Since{0});
    }
    friend bool operator==(const RootRun&, const RootRun&) = default;
};

struct RootGap {
    Offset from{};
    Offset end{};
    std::int8_t reason = kHoleInLedger;  // is_gap() holds
    static void fields(auto& io, auto& m) {
        io.field("From", m.from, Since{0});
        io.field("End", m.end, Since{0});
        io.field("Reason", m.reason, Since{0});
    }
    friend bool operator==(const RootGap&, const RootGap&) = default;
};

// The root lost [from, end) in a failover or a restore, and wrote other records there.
struct RootFork {
    Offset from{};
    Offset end{};
    Offset target_end{};                 // the copies of the lost records are below it
    LeaderEpoch epoch = kNoLeaderEpoch;  // no lost record has a later epoch or timestamp
    std::int64_t max_timestamp_ms = -1;
    static void fields(auto& io, auto& m) {
        io.field("From", m.from, Since{0});
        io.field("End", m.end, Since{0});
        io.field("TargetEnd", m.target_end, Since{0});
        io.field("Epoch", m.epoch, Since{0});
        io.field("MaxTimestampMs", m.max_timestamp_ms, Since{0});
    }
    friend bool operator==(const RootFork&, const RootFork&) = default;
};

// The first batch that has arrived of one of the root's leader epochs.
struct RootEpoch {
    LeaderEpoch epoch = kNoLeaderEpoch;
    Offset from{};
    std::int64_t timestamp_ms = -1;
    static void fields(auto& io, auto& m) {
        io.field("Epoch", m.epoch, Since{0});
        io.field("From", m.from, Since{0});
        io.field("TimestampMs", m.timestamp_ms, Since{0});
    }
    friend bool operator==(const RootEpoch&, const RootEpoch&) = default;
};

// A source partition that has offered records of the root. It may be the root itself.
struct RootPath {
    MirrorOrigin source;
    // Why the path may have left out records of the root since its last run, or kNoHole.
    std::int8_t break_reason = kNoHole;
    Offset stored_end = kNoOffset;  // of the records stored from this path since the last fork
    Offset forked_at = kNoOffset;   // in the last fork that this path has reported
    Offset target_end = kNoOffset;  // of the last record stored from this path
    static void fields(auto& io, auto& m) {
        io.field("Source", m.source, Since{0});
        io.field("BreakReason", m.break_reason, Since{0});
        io.field("StoredEnd", m.stored_end, Since{0});
        io.field("ForkedAt", m.forked_at, Since{0});
        io.field("TargetEnd", m.target_end, Since{0});
    }
    friend bool operator==(const RootPath&, const RootPath&) = default;
};

// What a target partition has received of one root. It outlives retention.
struct RootState {
    MirrorOrigin origin;
    Offset next{0};                  // everything below it has arrived, except the gaps
    std::vector<RootGap> gaps = {};  // ascending
    std::int64_t arrived = 0;        // records in the stored batches
    std::int64_t filtered = 0;       // offsets in holes with kHoleFiltered, or unused in batches
    std::int64_t written_off = 0;    // offsets of old gaps that are not listed any more
    std::int64_t max_timestamp_ms = -1;
    Offset target_begin = kNoOffset;  // one past the root's first announcement
    // From this target offset on, the root's records are in their order.
    Offset target_ordered_from{0};
    std::vector<RootEpoch> epochs = {};  // ascending
    std::vector<RootFork> forks = {};    // oldest first
    std::vector<RootPath> paths = {};

    [[nodiscard]] LeaderEpoch last_epoch() const {
        return epochs.empty() ? kNoLeaderEpoch : epochs.back().epoch;
    }
    // The number of offsets in gaps with this reason. kHoleInLedger gives the known loss.
    [[nodiscard]] std::int64_t missing(std::int8_t reason) const {
        std::int64_t count = reason == kHoleInLedger ? written_off : 0;
        for (const RootGap& gap : gaps)
            if (gap.reason == reason) count += gap.end - gap.from;
        return count;
    }
    static void fields(auto& io, auto& m) {
        io.field("Origin", m.origin, Since{0});
        io.field("Next", m.next, Since{0});
        io.field("Gaps", m.gaps, Since{0});
        io.field("Arrived", m.arrived, Since{0});
        io.field("Filtered", m.filtered, Since{0});
        io.field("WrittenOff", m.written_off, Since{0});
        io.field("MaxTimestampMs", m.max_timestamp_ms, Since{0});
        io.field("TargetBegin", m.target_begin, Since{0});
        io.field("TargetOrderedFrom", m.target_ordered_from, Since{0});
        io.field("Epochs", m.epochs, Since{0});
        io.field("Forks", m.forks, Since{0});
        io.field("Paths", m.paths, Since{0});
    }
    friend bool operator==(const RootState&, const RootState&) = default;
};

// A reader has read the root's records below `offset`. The other fields tell a sibling cluster
// which branch of the root that was.
struct RootPosition {
    MirrorOrigin origin;
    Offset offset{};
    LeaderEpoch epoch = kNoLeaderEpoch;  // the reader has read no record of a later epoch
    std::vector<RootFork> forks = {};    // the reader has read their lost records
    std::vector<RootGap> gaps = {};      // the reader's cluster lacks them, so they are unread
    static void fields(auto& io, auto& m) {
        io.field("Origin", m.origin, Since{0});
        io.field("Offset", m.offset, Since{0});
        io.field("Epoch", m.epoch, Since{0});
        io.field("Forks", m.forks, Since{0});
        io.field("Gaps", m.gaps, Since{0});
    }
    friend bool operator==(const RootPosition&, const RootPosition&) = default;
};

}  // namespace sealane::kafka
