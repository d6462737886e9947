#pragma once
// Commands on the users, ACLs and quotas of a pair, which its present primary administers.

#include "topology/cli/cluster_session.hpp"

namespace sealane::topology {

// kBadConfig lists the pairs that there are.
[[nodiscard]] Result<const Pair*> named_pair(const Topology& topology, const std::string& name);

// Like with_cluster(), unless the command has --pair.
[[nodiscard]] runtime::Task<ExitCode> with_cluster_or_pair(
    CommandContext context, ClusterBody body
);

// Returns whether it has warned that the pair of --pair does not enforce its own ACLs.
bool warn_if_pair_ignores_acls(const ClusterSession& session);

[[nodiscard]] CommandSpec pair_import_command();

}  // namespace sealane::topology
