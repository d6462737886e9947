// Reads the key `access` of a cluster or a pair.

#include "topology/model/parse_security.hpp"
#include "topology/model/principal.hpp"

namespace sealane::topology {
namespace {

using config::ObjectReader;
using identity::AclEntry;
using identity::ResourceType;

// One entry for each resource, in which only the resource is set.
std::vector<AclEntry> read_acl_resources(ObjectReader& r) {
    std::vector<AclEntry> entries;
    for (const auto& [key, type] :
         {std::pair{"topics", ResourceType::kTopic},
          std::pair{"groups", ResourceType::kGroup},
          std::pair{"transactional_ids", ResourceType::kTransactionalId}}) {
        std::vector<std::string> names;
        r.optional(key, names);
        for (const std::string& name : names) {
            AclEntry& entry = entries.emplace_back();
            entry.resource_type = type;
            entry.resource_name = name;
            if (name == identity::kWildcard) continue;
            if (name.ends_with('*')) {
                entry.pattern_type = identity::PatternType::kPrefixed;
                entry.resource_name.pop_back();
            }
            if (entry.resource_name.find_first_of("*?") != std::string::npos)
                r.wrong(key, "an ACL cannot match '" + name + "'", "write NAME, PREFIX* or *");
        }
    }
    if (bool cluster = false; r.optional("cluster", cluster) && cluster) {
        entries.emplace_back().resource_type = ResourceType::kCluster;
        entries.back().resource_name = identity::kClusterName;
    }
    if (entries.empty())
        r.wrong(
            "topics", "the ACL has no resource", "add topics, groups, transactional_ids or cluster"
        );
    return entries;
}

void read_declared_acl(ObjectReader& r, std::set<AclEntry>& acls) {
    std::string principal;
    const bool allows = r.optional("allow", principal, config::not_empty());
    const bool denies = r.optional("deny", principal, config::not_empty());
    std::string host(identity::kWildcard);
    r.optional("host", host);
    if (const Status valid = identity::check_acl_host(host); !valid)
        r.wrong("host", valid.error().detail());
    std::vector<std::string> operations;
    r.required("operations", operations, config::not_empty());
    const std::vector<AclEntry> resources = read_acl_resources(r);
    if (allows == denies)
        return r.wrong("allow", "an ACL needs one principal", "write allow: NAME or deny: NAME");
    for (const std::string& name : operations) {
        const auto operation = identity::acl_operation_named(name);
        if (!operation) return r.wrong("operations", "an operation " + operation.error().detail());
        for (AclEntry entry : resources) {
            entry.principal = Principal(principal).text();
            entry.host = host;
            entry.operation = *operation;
            entry.permission =
                allows ? identity::AclPermission::kAllow : identity::AclPermission::kDeny;
            if (const Status valid = check(entry); !valid)
                return r.wrong(allows ? "allow" : "deny", valid.error().detail());
            acls.insert(std::move(entry));
        }
    }
}

}  // namespace

DeclaredAccess read_declared_access(ObjectReader& r, bool is_enforced) {
    DeclaredAccess access;
    r.object("access", [&](ObjectReader& inner) {
        inner.each("users", [&access](ObjectReader& user) {
            std::string name;
            std::string file;
            user.required("password_file", file, config::not_empty());
            if (user.required("name", name, config::not_empty()) &&
                !access.password_files.emplace(name, file).second)
                user.wrong("name", "user '" + name + "' is listed twice", "remove one entry");
        });
        inner.each("acls", [&access](ObjectReader& acl) { read_declared_acl(acl, access.acls); });
        if (inner.optional("trial", access.trial) && access.trial && is_enforced)
            inner.wrong(
                "trial",
                "these ACLs are enforced, and a trial does not suspend that",
                "remove trial, or else the pair's `acls: true` or the cluster's authorizer"
            );
    });
    return access;
}

}  // namespace sealane::topology
