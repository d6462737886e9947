#pragma once
// Which log files a demo feeds into its clusters.

#include "common/base/result.hpp"

#include <string>
#include <vector>

namespace sealane::topology {

struct LogFile {
    std::string path;
    std::string topic;  // logs.system, logs.packages, or logs.files for files that a person named
};

// This machine's own logs and package changelogs, sorted by path; changelogs are limited to the
// first `changelogs_max` (a machine has thousands).
[[nodiscard]] std::vector<LogFile> find_machine_logs(std::size_t changelogs_max);
// Files that a person named; kNotFound names the first that cannot be read.
[[nodiscard]] Result<std::vector<LogFile>> named_logs(const std::vector<std::string>& paths);

}  // namespace sealane::topology
