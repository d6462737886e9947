#pragma once
// A deployment's plan as text and as JSON.

#include "topology/deploy/deployment.hpp"
#include "topology/deploy/viewer_plan.hpp"

namespace sealane::topology {

// The revision, the effects on applications and protection, the changes, and what stays pending.
[[nodiscard]] std::string planned_text(const DeploymentPlan& planned, PlanDetail detail);
// Empty if nothing stays pending.
[[nodiscard]] std::string pending_text(const DeploymentPlan& planned);
[[nodiscard]] boost::json::object planned_json(const DeploymentPlan& planned);
// Record counts may differ, because they change while the operator reads the plan.
[[nodiscard]] bool is_same_deployment(const DeploymentPlan& confirmed, const DeploymentPlan& now);
// A sentence for each pair of which a broker's host leaves the file.
[[nodiscard]] std::vector<std::string> bootstrap_notices(const DeploymentPlan& planned);

[[nodiscard]] std::string planned_text(const ViewerPlan& planned);
[[nodiscard]] boost::json::object planned_json(const ViewerPlan& planned);

}  // namespace sealane::topology
