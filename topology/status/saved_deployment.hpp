#pragma once
// A survey as a file, from which any machine can print the status. It holds no secrets.

#include "topology/status/deployment_survey.hpp"

namespace sealane::topology {

struct SavedDeployment {
    Topology topology;
    DeploymentSurvey survey;
};

[[nodiscard]] std::string saved_deployment_text(
    const Topology& topology, const DeploymentSurvey& survey
);
[[nodiscard]] Result<SavedDeployment> parse_saved_deployment(std::string_view text);

}  // namespace sealane::topology
