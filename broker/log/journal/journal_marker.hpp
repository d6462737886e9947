#pragma once
// A log's generation is named by an empty file in its directory, and a replay applies only entries
// whose marker it finds. So entries follow neither a name nor a topic ID to another log, and ending
// a generation needs neither disk space nor an intact journal.

#include "common/base/ids.hpp"
#include "common/runtime/files.hpp"

#include <optional>

namespace sealane::broker {

[[nodiscard]] std::string journal_marker_name(const Uuid& generation);
[[nodiscard]] std::optional<Uuid> parse_journal_marker(std::string_view name);
[[nodiscard]] runtime::Task<Result<std::vector<Uuid>>> list_journal_markers(
    runtime::FileSystem& files, std::string log_directory
);
// Durably ends the generations of a log. This must precede every change of its segments other than
// an append or the deletion of the oldest ones.
[[nodiscard]] runtime::Task<Status> remove_journal_markers(
    runtime::FileSystem& files, std::string log_directory
);

}  // namespace sealane::broker
