#pragma once
// Finds changes by hand that defeat the users and ACLs of the file. A deployment leaves them alone,
// because they may be the response to an incident.

#include "topology/deploy/access/access_survey.hpp"
#include "topology/deploy/differences.hpp"

namespace sealane::topology {

struct ManualAccess {
    Differences found;
    std::vector<std::string> unchecked;  // passwords that this machine could not try
    std::vector<std::string> notes;      // other users and ACLs, which teams may manage by hand
};

// The ACLs among `undeclared` that give everyone or everything away, that override a declared
// ALLOW, or that permit more to a principal for which the file has an ALLOW.
[[nodiscard]] std::set<identity::AclEntry> acls_against_file(
    const std::set<identity::AclEntry>& undeclared, const std::set<identity::AclEntry>& declared
);

// No API returns a credential, so it logs in once as each declared user.
[[nodiscard]] runtime::Task<ManualAccess> find_manual_access(
    runtime::World& world, const Topology& topology, const AccessSurvey& survey
);

}  // namespace sealane::topology
