#pragma once
// DiskRule: judges one disk, whether it holds the metadata or only replicas. A broker steps down
// for an unfit metadata disk, and takes any other unfit disk offline.

#include "broker/stepdown/hysteresis.hpp"

#include <cstdint>

namespace sealane::broker {

// A disk that takes this long for one operation is slow.
inline constexpr std::int64_t kSlowDiskMs = 1000;
// A disk is an outlier if others are this many times faster.
inline constexpr std::int64_t kOutlierFactor = 5;
// A sync shows for this long that its disk works.
inline constexpr Duration kSyncEvidenceLifetime = 2s;

struct DiskReading {
    // DiskTimer's figures for the operations that commits wait for.
    std::int64_t wait_ms = 0;
    std::int64_t latency_ms = 0;
    // The wait for any operation, including those that take long on a healthy disk.
    Duration blocked{};
    bool has_synced_within_limit = true;

    [[nodiscard]] bool is_slow() const;
    // The highest latency of a disk that counts as much faster than this one.
    [[nodiscard]] std::int64_t faster_ms() const;
};

// The disks that would take over the work.
enum class Successors : std::uint8_t { kNone, kNotFaster, kFaster };

struct DiskVerdict {
    bool is_stalled = false;  // an operation has exceeded the stall limit
    bool is_outlier = false;  // it is slow at this moment, and its successors are faster
    bool is_unfit = false;    // it is an outlier that has stalled, or has stayed slow
    bool is_hung = false;     // it makes no progress, whatever other disks do
};

class DiskRule {
 public:
    DiskRule();

    // Call at least once a second.
    [[nodiscard]] DiskVerdict judge(
        Instant now, const DiskReading& disk, Successors successors, Duration stall_limit
    );

 private:
    [[nodiscard]] Duration time_as_outlier(Instant now, bool is_outlier);
    [[nodiscard]] bool is_hung(Instant now, const DiskReading& disk, Duration stall_limit);

    Hysteresis stalled_;
    Hysteresis unfit_;
    struct Series {
        Instant first;
        Instant last;
    };
    std::optional<Series> outliers_;  // slow operations in close succession
    Series observed_;                 // calls without a pause of this process between them
};

}  // namespace sealane::broker
