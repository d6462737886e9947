#include "broker/log/journal/journal_plan.hpp"

#include "common/base/mutants.hpp"

#include <algorithm>
#include <bit>

namespace sealane::broker {

std::uint64_t journal_limit(std::uint64_t configured, std::uint64_t disk_bytes) {
    constexpr std::uint64_t kDiskShare = 64;
    return disk_bytes == 0 ? configured : std::min(configured, disk_bytes / kDiskShare);
}

// The journal doubles while it is small, so a quiet broker keeps a few hundred kilobytes.
std::uint64_t next_journal_file_bytes(const JournalSpace& space) {
    constexpr std::uint64_t kSmallestFile = 2 * kSmallestBypassedAppend;
    constexpr std::uint64_t kFewestFilesAtLimit = 16;
    const std::uint64_t spare = std::min(space.held / 4, 2 * kLargestJournalFile);
    if (space.free > spare) return 0;
    const std::uint64_t total = space.held + space.free;
    const std::uint64_t wanted = std::bit_floor(std::min(total, space.limit / kFewestFilesAtLimit));
    const std::uint64_t size = std::clamp(wanted, kSmallestFile, kLargestJournalFile);
    return total + size <= space.limit ? size : 0;
}

// 400 blocks a second leave most of 3,000 IOPS free. A few logs cause no more syncs than they would
// without a journal, so they need not wait.
Duration journal_block_interval(std::size_t unsynced_logs) {
    constexpr std::size_t kManyUnsyncedLogs = 16;
    return unsynced_logs < kManyUnsyncedLogs ? Duration::zero() : Duration(2500us);
}

// A round ends before Linux writes all dirty pages back at once, which it does after 30 s.
WriteBackPace write_back_pace(std::size_t unsynced_logs, std::uint64_t limit) {
    const auto logs = std::max<std::int64_t>(static_cast<std::int64_t>(unsynced_logs), 1);
    const Duration round = std::clamp<Duration>(64ms * logs, 1s, 20s);
    return {round / logs, limit / 2 / static_cast<std::uint64_t>(logs)};
}

ReplayCase judge_replay(std::optional<std::uint64_t> segment_size, std::uint64_t needed_size) {
    if (!segment_size) return ReplayCase::kMissingSegment;
    if (*segment_size < needed_size && !SEALANE_MUTANT("replay-creates-segments"))
        return ReplayCase::kShortSegment;
    return ReplayCase::kRestored;
}

}  // namespace sealane::broker
