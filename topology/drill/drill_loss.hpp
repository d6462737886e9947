#pragma once
// How the primary of a drill is lost: by the operator's command, or by hand.

#include "topology/base/operation.hpp"
#include "topology/drill/drill_run.hpp"
#include "topology/links/link_status.hpp"

namespace sealane::topology {

// Shows the operator what to do by hand.
using Instruct = std::function<void(std::string_view)>;
using LosePrimary = std::function<runtime::Task<Result<std::string>>()>;

// Runs `command` by /bin/sh, or asks for hands where it is empty. Nothing is done to a primary that
// does not answer any more.
[[nodiscard]] LosePrimary lose_by(
    OperationContext context,
    ClusterPool& pool,
    std::string primary,
    std::string command,
    Instruct instruct
);

}  // namespace sealane::topology
