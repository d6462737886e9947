#pragma once
// Whether the primary's clients would be let in at the standby, with the same permissions and
// limits: ACLs, SCRAM users, quotas and client certificates. Pure.

#include "common/client/client_quotas.hpp"
#include "common/client/scram_users.hpp"
#include "common/identity/acl.hpp"
#include "topology/drill/drill_state.hpp"
#include "topology/model/topology.hpp"

#include <set>

namespace sealane::topology {

// What one cluster reports. An error makes the check that needs it unknown.
struct ClusterAccess {
    Result<std::set<identity::AclEntry>> acls;  // kSecurityDisabled: it has no authorizer
    Result<std::vector<client::ScramUser>> users;
    Result<std::vector<client::ClientQuota>> quotas;
};

struct AccessComparison {
    Link link;
    std::string primary_domain;
    std::string standby_domain;
    std::set<std::string> topics;  // at the primary
    std::set<std::string> groups;
    ClusterAccess primary;
    ClusterAccess standby;
    bool pair_enforces_acls = false;
};

// Compares what the ACLs permit, not their form: a link replicates a prefixed ACL as literal ones.
// A principal is mapped by the link's `acl_principals`, or else to its namesake in the standby's
// domain.
[[nodiscard]] ReadinessCheck judge_acls(const AccessComparison& access);
[[nodiscard]] ReadinessCheck judge_users(const AccessComparison& access);
[[nodiscard]] ReadinessCheck judge_quotas(const AccessComparison& access);

// The common names of the certificates that have ACLs on the link's topics or groups.
[[nodiscard]] std::set<std::string> certificate_clients(const AccessComparison& access);

struct ClientCertificate {
    enum class Outcome : std::uint8_t { kAccepted, kRefused, kNotTried };
    std::string name;
    std::string file;          // that was shown to the standby
    bool for_standby = false;  // the file is of the standby's domain
    Outcome outcome = Outcome::kNotTried;
    std::string why;  // it was refused or not tried
};
[[nodiscard]] std::vector<ReadinessCheck> judge_client_certificates(
    const std::string& standby,
    const std::string& standby_domain,
    const std::vector<ClientCertificate>& clients
);

}  // namespace sealane::topology
