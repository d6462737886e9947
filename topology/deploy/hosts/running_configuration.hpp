#pragma once
// Compares the configuration that running processes report at their admin addresses with the file.
// It needs no login and no key, so it also works for pods and for viewers.

#include "topology/deploy/differences.hpp"

#include <functional>

namespace sealane::topology {

struct ComparedConfigurations {
    Differences found;
    std::vector<std::string> unknown;   // a line for each process that has not reported
    std::vector<std::string> warnings;  // about values that no process ever reports
};

// Compares the processes for which `is_compared` holds. Admins and viewers are left out, because
// brokers take them from their cluster's access policy.
[[nodiscard]] runtime::Task<ComparedConfigurations> compare_configurations(
    runtime::World& world,
    const Topology& topology,
    std::function<bool(const HostFolder&)> is_compared
);

// Decides by its report whether a process runs with the file that its host has. Without a report,
// the times of the file and of the process's start decide.
[[nodiscard]] runtime::Task<void> find_unread_files(
    runtime::World& world, const Topology& topology, std::vector<PlannedProcess>& all
);

}  // namespace sealane::topology
