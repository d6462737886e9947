#pragma once
// The latest facts of the console's tasks, and the answers of topology/judge for them. Pure.

#include "topology/console/console_rows.hpp"
#include "topology/status/deployment_survey.hpp"

namespace sealane::topology {

template <class Fact>
struct DatedFact {
    Fact fact;
    Instant asked_at;
};

// A replica link and its reverse link, inside or outside a pair.
struct ReplicaRoles {
    std::array<const Link*, 2> links{};  // [1] may be null
    std::string primary = {};            // empty if there is none
    // When the primary last changed, or a cluster came or went. Older facts give no advice.
    Instant changed_at = {};
};

struct ConsoleFacts {
    std::map<std::string, SeenCluster> clusters;
    std::map<std::string, DatedFact<LinkStatus>> links;
    std::map<std::string, DatedFact<PairStatus>> pairs;
    std::map<std::string, ReplicaRoles> roles;  // by the name of each replica link
    std::map<std::string, LinkStatus> backups;
    std::optional<DeploymentNotes> notes;

    // Whether `link` is between the near clusters of a pair whose far standby is the primary.
    [[nodiscard]] bool far_standby_writes(const Topology& topology, const Link& link) const;
    // The next step for a link, which it shares with its pair or its reverse link.
    [[nodiscard]] NextStep step_for(const Topology& topology, const Link& link) const;
    // The first three lines of `sealane status`. Null while a fact is missing or outdated.
    [[nodiscard]] boost::json::value answer(
        const Topology& topology, const OfferedCommands& commands
    ) const;
};

}  // namespace sealane::topology
