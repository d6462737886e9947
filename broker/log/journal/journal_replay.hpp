#pragma once
// Copies journal entries into the segments of closed logs, and syncs those segments. It reads one
// file at a time, and never creates a partition or a segment.

#include "broker/log/journal/journal_files.hpp"

#include <map>

namespace sealane::broker {

struct FailedReplay {
    Error cause;
    std::vector<JournalHold> files = {};  // those that may have entries of the log
};

// Returns the directories that could not be written. Fails if a journal file cannot be read.
[[nodiscard]] runtime::Task<Result<std::map<std::string, FailedReplay>>> replay_journal(
    runtime::World& world,
    std::vector<JournalHold> journal,
    std::vector<std::string> log_directories,
    std::size_t max_open_files
);

}  // namespace sealane::broker
