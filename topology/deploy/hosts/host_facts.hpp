#pragma once
// Turns the files that hosts have, and those that they should have, into the planner's facts.

#include "topology/deploy/clusters/pair_changes.hpp"
#include "topology/deploy/hosts/host_survey.hpp"
#include "topology/deploy/steps/situation.hpp"

namespace sealane::topology {

// Leaves the file on the host alone if only its layout differs, because rewriting it would restart
// a broker for nothing.
void keep_equivalent_file(PlannedProcess& one);

// The processes keep their order. The clusters' states and roles are left for the caller to read.
// `topology` includes the departed sites, and `skipped` has names of clusters and hosts.
[[nodiscard]] Situation situation_of(
    const Topology& topology,
    const HostSurvey& survey,
    const PairChanges& pairs,
    const std::set<std::string>& skipped
);

// The pairs that a broker serves now, and will not serve after its change.
[[nodiscard]] std::set<std::string> dropped_pair_listeners(const PlannedProcess& one);
// The changed certificates of the process's own domains, with their keys. Unlike its other files,
// they also suit the configuration that the host has now.
[[nodiscard]] std::vector<const WantedFile*> renewed_certificates(const PlannedProcess& one);
// The changes of a broker's options that can delete records: "log.retention.ms from 5 to 1".
[[nodiscard]] std::set<std::string> changed_cleanup_options(const PlannedProcess& one);

// The processes of a deployment that has no revision, as far as the configurations of the file's
// `brokers` show them. Empty unless a voter's host has left the file. Such a host is taken to have
// had a mirror too, if its domain has mirrors.
[[nodiscard]] std::vector<AppliedProcess> unrecorded_processes(
    const Topology& topology, const std::vector<PlannedProcess>& brokers
);

}  // namespace sealane::topology
