#pragma once
// Keeps a deployment from undoing the work of others: later revisions, newer certificates, and the
// processes of another deployment.

#include "topology/deploy/deployment.hpp"

namespace sealane::topology {

// Adds the refusals and warnings, and appends the file's revision to the history. `undone` has the
// values of --undo. kBadConfig: one of them is neither a number nor "certificates".
[[nodiscard]] runtime::Task<Status> protect_others_work(
    OperationContext context, DeploymentPlan& planned, const std::set<std::string>& undone
);

}  // namespace sealane::topology
