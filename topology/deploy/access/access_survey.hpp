#pragma once
// Reads the access policies, users and ACLs of a topology's clusters, and compares them with the
// file.

#include "common/client/cluster_client.hpp"
#include "topology/deploy/access/access_plan.hpp"
#include "topology/deploy/hosts/host_plan.hpp"

#include <functional>

namespace sealane::topology {

// What a deployment knows beyond the hosts' answers. Each set holds names of clusters.
struct AccessStage {
    std::set<std::string> restarted;  // their brokers have the file's configuration by now
    std::set<std::string> detached;   // they do not depend on the hosts that have left the file
    std::set<std::string> ignored;    // they are not asked
};

struct SurveyedPolicy {
    PolicyFacts facts;
    AccessPolicy current;
    AccessPolicy next;
    std::optional<Error> trouble;  // kUnsupportedVersion: one of the brokers is too old
};

struct SurveyedScope {
    const Pair* pair = nullptr;  // null for a cluster's own users and ACLs
    // The first one takes the changes. In a pair, the second one is the near standby, or the near
    // primary if the far standby writes.
    std::vector<std::string> clusters;
    std::set<identity::AclEntry> acls;  // every ACL that the cluster or pair has
    std::set<std::string> users;        // likewise
    ScopeChanges changes;
    std::optional<Error> trouble;  // `changes` then assumes that it has no entries
    std::optional<Error> unread_password;
    [[nodiscard]] std::string name() const {
        return pair == nullptr ? clusters.front() : "pair " + pair->name.value;
    }
};

// It refers to the topology.
struct AccessSurvey {
    std::map<std::string, SurveyedPolicy> policies;  // by cluster
    std::vector<SurveyedScope> scopes;
};

[[nodiscard]] runtime::Task<AccessSurvey> survey_access(
    runtime::World& world,
    const Topology& topology,
    const std::vector<PlannedProcess>& processes,
    AccessStage stage
);

// A running broker keeps a file that differs only in its admins and viewers, if its cluster can
// take those from the access policy. The next other change brings the file up to date.
[[nodiscard]] runtime::Task<void> spare_restarts_for_roles(
    runtime::World& world, const Topology& topology, std::vector<PlannedProcess>& processes
);

// Runs `body` with a client of the operator, whose users and ACLs are those of `pair` if it is set.
[[nodiscard]] runtime::Task<Status> with_access_client(
    runtime::World& world,
    const Topology& topology,
    std::string cluster,
    const Pair* pair,
    std::function<runtime::Task<Status>(client::ClusterClient&)> body
);
// The policies of the live brokers that respond, the newest last. The result is never empty.
[[nodiscard]] runtime::Task<Result<std::vector<AccessPolicy>>> read_policies(
    client::ClusterClient& cluster
);

}  // namespace sealane::topology
