#pragma once
// A site that was retired while it was down still has its certificates and its own cluster. The
// rosters of the other mirrors keep it from confirming writes or claiming the primary's role.

#include "topology/deploy/revisions/applied_store.hpp"
#include "topology/deploy/steps/steps.hpp"

namespace sealane::topology {

// AppliedTopology::shut_out for `file`. A mirror stays in it until a file names it again.
[[nodiscard]] std::vector<std::string> mirrors_to_shut_out(
    const AppliedCopies& copies, const AppliedTopology& file, const StepPlan& plan
);

// The rosters of the host's mirrors, by their paths below /etc/sealane.
[[nodiscard]] std::map<std::string, std::string> rosters_of_host(
    const AppliedTopology& applied, const std::string& host
);

}  // namespace sealane::topology
