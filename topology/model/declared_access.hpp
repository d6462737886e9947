#pragma once
// The users and ACLs that the topology file declares for a cluster or a pair.

#include "common/identity/acl.hpp"

#include <map>
#include <set>
#include <string>

namespace sealane::topology {

struct DeclaredAccess {
    std::map<std::string, std::string> password_files;  // by SCRAM user
    std::set<identity::AclEntry> acls;
    bool trial = false;  // brokers log what the ACLs would deny

    [[nodiscard]] bool has_acls() const { return trial || !acls.empty(); }
    [[nodiscard]] bool empty() const { return !has_acls() && password_files.empty(); }
};

}  // namespace sealane::topology
