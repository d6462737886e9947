#pragma once
// Asks the file system and git where a topology file comes from.

#include "topology/base/operation.hpp"
#include "topology/deploy/revisions/revision_history.hpp"

namespace sealane::topology {

// What cannot be found out, for example because git is not installed, keeps its default.
[[nodiscard]] runtime::Task<LocalFile> look_at_local_file(
    OperationContext context, std::string file, const RevisionHistory& history
);

}  // namespace sealane::topology
