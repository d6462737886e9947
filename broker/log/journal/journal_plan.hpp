#pragma once
// The journal's decisions: its size, the pace of its writes and of the write-back, and what a
// replay does with an entry. A core.

#include "common/base/time.hpp"

#include <cstdint>
#include <optional>

namespace sealane::broker {

// The journal writes bytes twice. From this size on, that costs more than a sync of the segment.
inline constexpr std::size_t kSmallestBypassedAppend = 32U << 10U;
inline constexpr std::uint64_t kLargestJournalFile = 4U << 20U;
// A file that was not written for so long is removed, with its copies of records.
inline constexpr Duration kJournalFileIdleTime = std::chrono::minutes(10);

// A small disk gives at most a sixty-fourth. `disk_bytes` is zero if the size is not known.
[[nodiscard]] std::uint64_t journal_limit(std::uint64_t configured, std::uint64_t disk_bytes);

struct JournalSpace {
    std::uint64_t limit = 0;
    std::uint64_t held = 0;  // in files with entries that are still needed
    std::uint64_t free = 0;
};
// The size of the file that the journal should add, or zero.
[[nodiscard]] std::uint64_t next_journal_file_bytes(const JournalSpace& space);

// The least time from the start of one block to that of the next, while appends keep waiting.
[[nodiscard]] Duration journal_block_interval(std::size_t unsynced_logs);

// One more log syncs its segment when either the time has passed or the bytes were journaled.
struct WriteBackPace {
    Duration time;
    std::uint64_t bytes = 0;
};
[[nodiscard]] WriteBackPace write_back_pace(std::size_t unsynced_logs, std::uint64_t limit);

// The cases of an intact entry whose generation has not ended.
//
// Only kRestored changes a file. If a skipped entry was durable and is still needed, the log's
// recovery finds that it ends below its durable offset, and reports damage.
enum class ReplayCase : std::uint8_t {
    kMissingSegment,  // retention deleted it, or its name never became durable
    kShortSegment,    // a bypassed append before the entry was lost, so neither was acknowledged
    kRestored,
};
// `segment_size` is the size before the replay, and empty if there is no file.
[[nodiscard]] ReplayCase judge_replay(
    std::optional<std::uint64_t> segment_size, std::uint64_t needed_size
);

}  // namespace sealane::broker
