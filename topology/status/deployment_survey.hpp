#pragma once
// Everything that a status reads, as a plain value.

#include "topology/judge/completeness_findings.hpp"
#include "topology/judge/survey.hpp"
#include "topology/status/status_scope.hpp"
#include "topology/status/waiting_salvage.hpp"

namespace sealane::topology {

struct DeploymentSurvey {
    DeploymentScope scope;
    Survey replication;
    std::map<std::string, Result<ClusterState>> clusters;
    std::map<std::string, Result<CompletenessFacts>> completeness;  // by link
    std::map<std::string, Result<WaitingSalvage>> salvage;          // by link
    // By cluster. Only a whole scope looks for removed pairs.
    std::map<std::string, Result<std::set<std::string>>> removed_pairs;
    std::map<std::string, Result<std::string>> unfinished;  // see read_unfinished_deployment()
};

// Use a new pool each time, because it gives up on the clusters that do not respond. Each stage
// gets `timeout`, so that a lost site does not use up the time of the others.
[[nodiscard]] runtime::Task<DeploymentSurvey> survey_deployment(
    ClusterPool& pool, DeploymentScope scope, Duration timeout
);

// One cluster's part of that. `declared` are its brokers in the topology file, if there is one.
[[nodiscard]] runtime::Task<Result<ClusterState>> survey_one_cluster(
    client::ClusterClient& cluster, std::vector<BrokerId> declared, Instant deadline
);

}  // namespace sealane::topology
