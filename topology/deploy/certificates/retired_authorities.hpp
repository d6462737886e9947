#pragma once
// The hosts of a removed domain keep their certificates, so trusting its CA again would admit them.
// The applied revision remembers such CAs. That holds for every copy of the keys, and does not
// affect other deployments that share their folder.

#include "topology/deploy/deployment.hpp"

namespace sealane::topology {

// Fills in the authorities of the new revision. Adds a warning for each domain whose CA is retired
// now, and a refusal for each that has a retired CA and is not `readmitted`.
// kBadConfig: `readmitted` names a domain that the file lacks.
[[nodiscard]] Status plan_authorities(
    DeploymentPlan& planned, const std::set<std::string>& readmitted
);

}  // namespace sealane::topology
