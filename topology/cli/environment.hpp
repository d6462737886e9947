#pragma once
// Which cluster a command works on, where its flags do not say: the variables SEALANE_CLUSTER,
// SEALANE_PAIR, SEALANE_TOPOLOGY and so on (one for each flag of with_access()), or a profile.

#include "topology/base/suggested_command.hpp"
#include "topology/cli/command.hpp"

namespace sealane::topology {

// Adds flags to those that were typed. A typed flag wins, and with it its way to name a cluster: by
// the topology or by addresses. A profile that is named replaces the variables. The current profile
// applies only if nothing else names a topology, a demo or an address, so that its credentials are
// never sent to another cluster.
[[nodiscard]] Status add_environment(const CommandSpec& command, Invocation& invocation);

// Of `names`, the flags that a suggested command must repeat: the shell has the others as
// variables.
[[nodiscard]] CommandFlags flags_to_repeat(
    const Invocation& invocation, const std::vector<std::string>& names
);
// The flags by which a suggested command finds the same topology.
[[nodiscard]] CommandFlags command_place(const CommandSpec& command, const Invocation& invocation);

// A variable that is set and takes precedence over the current profile; empty if there is none.
[[nodiscard]] std::string variable_overriding_profile();

}  // namespace sealane::topology
