#pragma once
// The commands `cluster config` for a pair.

#include "topology/cli/cluster_session.hpp"

namespace sealane::topology {

// Both add --pair to the command.
[[nodiscard]] CommandSpec reading_at_primary(CommandSpec command);
[[nodiscard]] CommandSpec changing_both_clusters(CommandSpec command);

// Prints a note if the command has changed only one cluster of a pair in a way that its clients can
// notice. `names` are those of the changed settings.
void note_one_sided_change(const ClusterSession& session, const std::vector<std::string>& names);

}  // namespace sealane::topology
