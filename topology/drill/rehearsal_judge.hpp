#pragma once
// What a rehearsal has read, as a plain value, and the checks that follow from it. The verdicts on
// the link, the pair and the clusters are those of the status.

#include "topology/drill/application_reader.hpp"
#include "topology/drill/client_readiness.hpp"
#include "topology/drill/disk_reader.hpp"
#include "topology/drill/group_kinds_check.hpp"
#include "topology/drill/offsite_copies.hpp"
#include "topology/drill/pair_readiness.hpp"
#include "topology/drill/schema_readiness.hpp"
#include "topology/recovery/failover_cost.hpp"
#include "topology/status/deployment_status.hpp"
#include "topology/status/pending_changes.hpp"

namespace sealane::topology {

// A certificate file on the rehearsal's host.
struct LocalCertificate {
    std::string file;
    Result<std::vector<WallTime>> expiries;  // of each certificate in it; never empty
};

struct RehearsedCluster {
    std::string name;
    std::vector<LocalCertificate> certificates;
    Status contact;  // the rest is read only if the cluster responds
    std::map<BrokerId, bool> responding_brokers;
    Status may_change_roles;
    CheckedCluster checked;
};

struct RehearsalFacts {
    WallTime at;
    std::vector<RehearsedCluster> clusters;  // the primary and the standby
    std::vector<LocalCertificate> application_certificates;
    LinkStatus link;
    std::vector<LinkStatus> following;  // the aggregate links that would move to the standby
    DeploymentNotes notes;
    std::vector<PendingAtCluster> pending_at_standby;
    std::optional<LastWord> mirror_lag;
    std::optional<PairReadinessFacts> pair;
    std::optional<Result<GroupsSeen>> groups;  // empty unless both clusters respond
    GroupFacts group_kinds;
    DiskFacts disks;
    Result<ApplicationFacts> applications;
    SchemaFacts schemas;
    LinkClients clients;
    RehearsalHost host;
};

[[nodiscard]] std::vector<ReadinessCheck> judge_rehearsal(
    const Topology& topology, const Link& link, const RehearsalFacts& facts
);

// Adds to the checks of a pair's near standby those of its far standby that say something else and
// are not ok. They get one name, so that they do not keep the near probes from moving.
void add_far_standby_checks(
    const Pair& pair, const std::vector<ReadinessCheck>& of_far, std::vector<ReadinessCheck>& checks
);
// The only check of a pair whose far standby has taken over.
[[nodiscard]] ReadinessCheck far_standby_is_primary(const Pair& pair);

// Returns a source topic that the link does not replicate, or an empty name.
[[nodiscard]] std::string unreplicated_topic(const LinkStatus& status);

}  // namespace sealane::topology
