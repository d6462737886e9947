#pragma once
// Decides what a connected client could no longer do after a deployment, from the rules that its
// cluster has before and after. No I/O.

#include "common/identity/acl_table.hpp"
#include "common/kafka/messages/access_policy.hpp"
#include "topology/cluster/connected_clients.hpp"
#include "topology/deploy/hosts/process_file.hpp"
#include "topology/model/name_sets.hpp"

namespace sealane::topology {

struct ListenerRules {
    std::string address;  // that clients connect to
    bool has_tls = false;
    bool requires_certificate = false;
    std::set<std::string> mechanisms;  // empty without SASL
    bool certificate_replaces_login = false;
    std::string pair;  // if it is empty, so are the following
    NameSet topics;
    NameSet groups;
    bool has_own_acls = false;
    friend bool operator==(const ListenerRules&, const ListenerRules&) = default;
};

struct BrokerRules {
    std::map<std::string, ListenerRules> listeners;  // by name
    std::set<std::string> super_users;
    bool has_authorizer = false;
    bool allows_without_acl = false;
    friend bool operator==(const BrokerRules&, const BrokerRules&) = default;
};
[[nodiscard]] BrokerRules broker_rules(const ProcessFile& file, const kafka::AccessPolicy& policy);

// Both sides of a change list the same brokers in the same order.
struct ClientRules {
    std::vector<BrokerRules> brokers;
    std::map<std::string, std::set<identity::AclEntry>> acls;  // by pair, and "" for the cluster
};

[[nodiscard]] identity::AclTable acl_table_of(const std::set<identity::AclEntry>& entries);

class ClientRulesChange {
 public:
    ClientRulesChange(ClientRules before, ClientRules after);

    // False if no client can lose anything, so that the cluster need not list its clients.
    [[nodiscard]] bool may_take_access() const;
    // Each text continues "the client is affected by".
    [[nodiscard]] std::set<std::string> losses_of(const SeenClient& client) const;

 private:
    ClientRules before_;
    ClientRules after_;
    std::map<std::string, identity::AclTable> tables_before_;
    std::map<std::string, identity::AclTable> tables_after_;
};

}  // namespace sealane::topology
