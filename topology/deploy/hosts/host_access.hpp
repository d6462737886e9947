#pragma once
// Runs a script on a host, by the command that the topology names for it (ssh).

#include "topology/base/operation.hpp"

#include <string>
#include <vector>

namespace sealane::topology {

// What the script printed. kUnreachable-like errors: the command could not be run, did not end in
// time, or ended with another status than 0; with the last line that it said.
[[nodiscard]] runtime::Task<Result<std::string>> run_on_host(
    OperationContext context,
    std::vector<std::string> reach,
    std::string host,
    std::string script,
    Instant deadline
);
// The same on this machine.
[[nodiscard]] runtime::Task<Result<std::string>> run_here(
    OperationContext context, std::string script, Instant deadline
);

}  // namespace sealane::topology
