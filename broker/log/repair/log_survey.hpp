#pragma once
// Finds out which offsets of a closed log are damaged or missing. It changes nothing.

#include "broker/log/checkpoint_text.hpp"
#include "common/runtime/files.hpp"

#include <functional>
#include <set>
#include <string>
#include <vector>

namespace sealane::broker {

// A log that LogDirectory has closed for a repair.
struct ClosedLog {
    TopicPartition partition;
    Uuid topic_id;
    std::string directory;
    Offset recovery_point{0};  // these two are from the data directory's checkpoints
    Offset durable_end{0};
    Offset open_end{0};  // where it ended, if it was open
};

struct LogGap {
    enum class Place : std::uint8_t {
        kBeforeSegments,  // the first segments are gone
        kInSegment,       // intact batches follow in the same file
        kAfterSegment,    // the file's end, or whole segments after it
        kAtEnd,           // nothing follows
    };
    Place place = Place::kInSegment;
    Offset from;
    Offset to;
    Offset segment = kNoOffset;  // the bytes [begin, end) of this segment are damaged
    std::uint64_t begin = 0;
    std::uint64_t end = 0;
    std::uint64_t segment_size = 0;
    LeaderEpoch next_epoch = kNoLeaderEpoch;  // of the batch that follows in the same file
};

struct LogSurvey {
    bool exists = true;  // whether its directory does
    LogBounds bounds;
    EpochCache epochs;
    Offset end{0};  // after the last intact batch
    std::vector<LogGap> gaps;
};

// Fails with kStopped once `is_wanted` returns false. If `only` has base offsets, it reads just
// those segments, and the result's `end` means nothing.
[[nodiscard]] runtime::Task<Result<LogSurvey>> survey_log(
    runtime::FileSystem& files,
    ClosedLog log,
    std::function<bool()> is_wanted,
    std::set<Offset> only = {}
);

}  // namespace sealane::broker
