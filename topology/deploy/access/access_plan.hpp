#pragma once
// Decides a cluster's next access policy, and the changes to the users and ACLs that the file owns.
// The policy claims an entry before it is created and until it is removed, so a rerun after an
// interruption finds it. Entries that the file has never named stay as they are.

#include "common/kafka/messages/access_policy.hpp"
#include "topology/deploy/hosts/process_file.hpp"
#include "topology/model/topology.hpp"

namespace sealane::topology {

using kafka::AccessPolicy;

// What the configuration files of brokers say about access.
struct ConfiguredAccess {
    std::set<std::string> super_users;
    std::set<std::string> viewers;
    std::map<std::string, bool> enforces_acls;  // by pair, and "" for the cluster
    std::map<std::string, bool> has_sasl;       // by listener
};
[[nodiscard]] ConfiguredAccess configured_access(const ProcessFile& configuration);

struct PolicyFacts {
    AccessPolicy stored;
    std::vector<ConfiguredAccess> brokers;  // as their hosts have them
    std::set<std::string> marked;           // principals that were issued a personal certificate
    std::set<std::string> retired_addresses;
    std::set<std::string> used_addresses;  // of the file's hosts
};

// The cluster's own domain, and those of its pairs' clients.
[[nodiscard]] std::vector<const Domain*> admitted_domains(
    const Topology& topology, const Cluster& cluster
);
// The stored policy, or else the one that equals the brokers' files.
[[nodiscard]] AccessPolicy policy_in_effect(
    const Topology& topology, const Cluster& cluster, const PolicyFacts& facts
);
// It has the stored revision, and claims both the declared entries and those that it claimed
// before.
[[nodiscard]] AccessPolicy next_policy(
    const Topology& topology, const Cluster& cluster, const PolicyFacts& facts
);
// What the cluster's links need of it. Empty if it neither enforces ACLs nor has them on trial.
[[nodiscard]] std::vector<AccessPolicy::Grant> mirror_grants(
    const Topology& topology, const Cluster& cluster
);
// One line for each difference, apart from users and ACLs.
[[nodiscard]] std::vector<std::string> policy_changes(
    const AccessPolicy& before, const AccessPolicy& after
);

// "allow User:shop WRITE on TOPIC orders"
[[nodiscard]] std::string declared_acl_text(const identity::AclEntry& acl);

// Adds the claims of `other`, without its fingerprints.
void add_claims(AccessPolicy::Scope& scope, const AccessPolicy::Scope& other);
// Replaces the scope of that name. One that claims nothing is dropped.
void put_scope(AccessPolicy& policy, AccessPolicy::Scope scope);

struct ScopeFacts {
    AccessPolicy::Scope claimed;
    std::set<identity::AclEntry> acls;
    std::set<std::string> users;
    std::map<std::string, std::string> passwords;  // of the declared users, where they can be read
    bool keeps_acls = false;  // the file has turned them off, but some brokers still enforce them
};
struct ScopeChanges {
    std::vector<identity::AclEntry> added_acls;
    std::vector<identity::AclEntry> removed_acls;
    std::map<std::string, std::string> new_passwords;
    std::set<std::string> removed_users;
    std::vector<std::string> lines;  // one for each of the above
    AccessPolicy::Scope settled;     // the claims once the changes are made
};
[[nodiscard]] ScopeChanges plan_scope(const DeclaredAccess& declared, const ScopeFacts& facts);

// Everything about access that no rendered file shows, without secrets. Empty if there is nothing.
[[nodiscard]] std::string declared_access_text(const Topology& topology);

}  // namespace sealane::topology
