#pragma once
// Everything that a status reads, as a plain value.

#include "topology/judge/completeness_findings.hpp"
#include "topology/judge/survey.hpp"
#include "topology/status/status_scope.hpp"
#include "topology/status/waiting_salvage.hpp"

namespace sealane::topology {

// What may need an operator although it changes no verdict of a cluster, link or pair.
struct DeploymentNotes {
    std::map<std::string, Result<CompletenessFacts>> completeness;  // by link
    std::map<std::string, Result<WaitingSalvage>> salvage;          // by link
    // By cluster. Only a whole scope looks for removed pairs.
    std::map<std::string, Result<std::set<std::string>>> removed_pairs;
    std::map<std::string, Result<std::string>> unfinished;  // see read_unfinished_deployment()
};

struct DeploymentSurvey : DeploymentNotes {
    DeploymentScope scope;
    Survey replication;
    std::map<std::string, Result<ClusterState>> clusters;
    bool was_cut_short = false;  // a stage ran out of time, so a slow cluster may look down
};

// It ends within `timeout`, and stops the pool if requests are still waiting then. Use a new pool
// each time, because it also gives up on the clusters that do not respond.
[[nodiscard]] runtime::Task<DeploymentSurvey> survey_deployment(
    ClusterPool& pool, DeploymentScope scope, Duration timeout
);

// The last stage of that. `clusters` are those that have responded; their states are read before
// the first request, so they may be replaced meanwhile.
[[nodiscard]] runtime::Task<DeploymentNotes> read_deployment_notes(
    ClusterPool& pool,
    DeploymentScope scope,
    std::map<std::string, const ClusterState*> clusters,
    std::vector<LinkStatus> links
);

// One cluster's part of a survey. `declared` are its brokers in the topology file, if there is one.
[[nodiscard]] runtime::Task<Result<ClusterState>> survey_one_cluster(
    client::ClusterClient& cluster, std::vector<BrokerId> declared, Instant deadline
);

}  // namespace sealane::topology
