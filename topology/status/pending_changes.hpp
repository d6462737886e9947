#pragma once
// The changes that a deployment has not brought to one cluster or its mirrors yet. A standby that
// lacks them would serve applications differently after a failover.

#include "topology/status/deployment_survey.hpp"

namespace sealane::topology {

struct PendingAtCluster {
    std::string what;
    std::string remedy;
    bool is_certain = true;
};

// Asks the clusters that `notes` shows with the mark of an unfinished deployment, and the pods.
[[nodiscard]] runtime::Task<std::vector<PendingAtCluster>> read_pending_changes(
    ClusterPool& pool, std::string cluster, const DeploymentNotes& notes
);

}  // namespace sealane::topology
