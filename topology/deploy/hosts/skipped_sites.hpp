#pragma once
// A deployment skips a site behind NAT, or an intermittent one, if none of its hosts responds. Its
// changes do not count as pending, and a later deployment makes them.

#include "topology/deploy/deployment.hpp"

namespace sealane::topology {

[[nodiscard]] std::set<std::string> skipped_sites(const DeploymentPlan& planned);
// One line for each pending change, except those of skipped sites.
[[nodiscard]] std::vector<std::string> pending_lines(const DeploymentPlan& planned);

}  // namespace sealane::topology
