#pragma once
// Reads from both clusters of a link what applications need at the standby besides the link's
// topics, for topic_dependencies.hpp and client_access.hpp to judge. Changes nothing.

#include "topology/drill/client_access.hpp"
#include "topology/drill/topic_dependencies.hpp"
#include "topology/links/cluster_pool.hpp"

namespace sealane::topology {

struct ApplicationFacts {
    PrimaryApplications primary;
    AccessComparison access;
    std::optional<std::vector<ClientCertificate>> certificates;
};

[[nodiscard]] runtime::Task<Result<ApplicationFacts>> read_application_facts(
    ClusterPool& pool, const Link& link, Instant deadline
);
// What could not be read is unknown.
[[nodiscard]] std::vector<ReadinessCheck> judge_applications(const Result<ApplicationFacts>& facts);

}  // namespace sealane::topology
