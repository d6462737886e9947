#pragma once
// Changes that would separate a process from its data, its clients or its deployment. No I/O.

#include "topology/deploy/revisions/applied_store.hpp"

namespace sealane::topology {

// The files of the host that the decision needs, besides those that the process gets.
[[nodiscard]] std::vector<std::string> files_to_compare(const PlannedProcess& one);

// The data directories that a broker loses, unless host_refusals() judges the change.
[[nodiscard]] std::vector<std::string> dropped_directories(const PlannedProcess& one);

// The data directory of a single broker that has only the settings of the Debian package's file.
// Empty for every other process.
[[nodiscard]] std::string packaged_directory(const PlannedProcess& one);
// If that broker has no topics, makes `one` a new broker that replaces it.
void plan_takeover(PlannedProcess& one);

// A sentence for each of these changes.
[[nodiscard]] std::vector<std::string> host_refusals(
    const std::vector<PlannedProcess>& all, const AppliedCopies& applied = {}
);

}  // namespace sealane::topology
