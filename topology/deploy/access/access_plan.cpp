#include "topology/deploy/access/access_plan.hpp"

#include "common/base/text.hpp"
#include "common/identity/scram.hpp"
#include "common/identity/sha256.hpp"
#include "topology/model/identity_files.hpp"
#include "topology/model/pair.hpp"

#include <ranges>

namespace sealane::topology {
namespace {

using identity::AclEntry;
using PrincipalSet = std::set<std::string>;

constexpr std::string_view kSuperUsersKey = "super.users";
constexpr std::string_view kViewersKey = "sealane.viewer.principals";

std::vector<std::string> in_order(const std::set<std::string>& names) {
    return {names.begin(), names.end()};
}

void insert_all(std::set<std::string>& into, const auto& names) {
    into.insert(names.begin(), names.end());
}

// Clusters store this digest, so its form must not change.
std::string claim_of_acl(const AclEntry& acl) {
    const std::string kinds{
        static_cast<char>(acl.resource_type),
        static_cast<char>(acl.pattern_type),
        static_cast<char>(acl.operation),
        static_cast<char>(acl.permission)
    };
    return identity::sha256_hex(kinds + acl.resource_name + '\0' + acl.principal + '\0' + acl.host)
        .substr(0, 16);
}

// It shows that a password has changed, and is as slow to guess from as a SCRAM credential.
std::string password_fingerprint(const std::string& user, const std::string& password) {
    const std::string derived = identity::salted_password(
        identity::ScramMechanism::kSha256,
        password,
        "sealane topology " + user,
        identity::kMinScramIterations
    );
    return identity::sha256_hex(derived).substr(0, 8);
}

AccessPolicy::Scope claims_of(const std::string& pair, const DeclaredAccess& declared) {
    AccessPolicy::Scope scope{pair, declared.trial};
    for (const auto& [user, file] : declared.password_files) scope.users.push_back({user, ""});
    for (const AclEntry& acl : declared.acls) scope.acls.push_back(claim_of_acl(acl));
    std::ranges::sort(scope.acls);
    return scope;
}

void claim_declared(AccessPolicy& policy, const std::string& pair, const DeclaredAccess& declared) {
    const AccessPolicy::Scope* const before = policy.find_scope(pair);
    AccessPolicy::Scope scope = before == nullptr ? AccessPolicy::Scope{pair} : *before;
    scope.trial = declared.trial;
    add_claims(scope, claims_of(pair, declared));
    put_scope(policy, std::move(scope));
}

AccessPolicy roles_in_file(const Topology& topology, const Cluster& cluster) {
    const Domain& own = *topology.find_domain(cluster.domain.value);
    PrincipalSet admins(own.admins.begin(), own.admins.end());
    admins.erase(operator_identity(own).principal);
    PrincipalSet viewers;
    for (const Domain* domain : admitted_domains(topology, cluster))
        insert_all(viewers, domain->viewers);
    AccessPolicy policy;
    policy.admins = in_order(admins);
    policy.viewers = in_order(viewers);
    return policy;
}

// The principals that the file still has a use for, also if they are no longer admins or viewers.
PrincipalSet principals_in_use(const Topology& topology, const Cluster& cluster) {
    PrincipalSet used{"User:ANONYMOUS"};
    for (const Domain* domain : admitted_domains(topology, cluster)) {
        insert_all(used, domain->admins);
        for (const char* const role : {"operator", "broker", "mirror", "client"})
            used.insert(role_identity(*domain, role).principal);
        for (const Broker& broker : cluster.brokers)
            used.insert(broker_identity(*domain, broker).principal);
    }
    const auto add_allowed = [&used](const DeclaredAccess& declared) {
        for (const AclEntry& acl : declared.acls)
            if (acl.permission == identity::AclPermission::kAllow) used.insert(acl.principal);
    };
    if (cluster.has_authorizer()) add_allowed(cluster.access);
    for (const PairSide& side : pair_sides_of(topology, cluster))
        if (side.pair.acls &&
            (cluster.has_authorizer() ||
             client_domain_of(topology, side.pair) != topology.find_domain(cluster.domain.value)))
            add_allowed(side.pair.access);
    return used;
}

void add_departed_people(
    const Topology& topology, const Cluster& cluster, const PolicyFacts& facts, AccessPolicy& policy
) {
    PrincipalSet former = facts.marked;
    for (const Domain* domain : admitted_domains(topology, cluster))
        for (const std::string& admin : domain->admins) former.erase(admin);
    for (const auto* names : {&facts.stored.admins, &facts.stored.viewers, &facts.stored.former})
        insert_all(former, *names);
    for (const ConfiguredAccess& broker : facts.brokers)
        for (const auto* names : {&broker.super_users, &broker.viewers}) insert_all(former, *names);
    for (const auto* names : {&policy.admins, &policy.viewers})
        for (const std::string& principal : *names) former.erase(principal);
    former.erase(operator_identity(*topology.find_domain(cluster.domain.value)).principal);
    policy.former = in_order(former);
    for (const std::string& principal : principals_in_use(topology, cluster))
        former.erase(principal);
    for (const Domain* domain : admitted_domains(topology, cluster))
        insert_all(former, domain->revoked);
    policy.revoked = in_order(former);
}

// A listener that returns to certificates accepts them until its brokers have restarted.
std::vector<std::string> certificate_listeners(
    const Topology& topology, const Cluster& cluster, const PolicyFacts& facts
) {
    std::set<std::string> names;
    const auto add = [&](const Listener& listener) {
        const std::string& name = listener.name.value;
        const auto has_sasl = [&name](const ConfiguredAccess& broker) {
            return broker.has_sasl.contains(name) && broker.has_sasl.at(name);
        };
        const bool is_kept = std::ranges::count(facts.stored.certificate_listeners, name) > 0 &&
                             std::ranges::any_of(facts.brokers, has_sasl);
        if (listener.sasl ? listener.sasl->or_certificate : is_kept) names.insert(name);
    };
    for (const Broker& broker : cluster.brokers) {
        std::ranges::for_each(broker.listeners, add);
        for (const PairSide& side : pair_sides_of(topology, cluster)) add(side.listener(broker));
    }
    return in_order(names);
}

std::vector<std::string> trials_in(const AccessPolicy& policy) {
    std::vector<std::string> names;
    for (const AccessPolicy::Scope& scope : policy.scopes)
        if (scope.trial) names.push_back(scope.pair.empty() ? "the cluster" : "pair " + scope.pair);
    return names;
}

}  // namespace

std::string declared_acl_text(const AclEntry& acl) {
    return concat(
        acl.permission == identity::AclPermission::kAllow ? "allow " : "deny ",
        acl.principal,
        " ",
        name_of(acl.operation),
        " on ",
        name_of(acl.resource_type),
        acl.pattern_type == identity::PatternType::kPrefixed ? " prefix " : " ",
        acl.resource_name,
        acl.host == identity::kWildcard ? "" : " from " + acl.host
    );
}

ConfiguredAccess configured_access(const ProcessFile& configuration) {
    const config::Node& root = configuration.root();
    const auto at = [](const config::Node& mapping, std::string_view key) {
        const config::Node* const value = mapping.find(key);
        return value == nullptr ? config::Node() : *value;
    };
    ConfiguredAccess access;
    for (const config::Node& one : at(root, kSuperUsersKey).items)
        access.super_users.insert(one.scalar);
    for (const config::Node& one : at(root, kViewersKey).items) access.viewers.insert(one.scalar);
    access.enforces_acls[""] = !at(root, "authorizer.class.name").scalar.empty();
    for (const config::Node& listener : at(root, "listeners").items) {
        access.has_sasl[at(listener, "name").scalar] = listener.find("sasl") != nullptr;
        if (const config::Node* const pair = listener.find("pair"))
            access.enforces_acls[at(*pair, "name").scalar] = at(*pair, "acls").scalar == "true";
    }
    return access;
}

std::vector<const Domain*> admitted_domains(const Topology& topology, const Cluster& cluster) {
    std::vector domains{topology.find_domain(cluster.domain.value)};
    for (const PairSide& side : pair_sides_of(topology, cluster))
        if (const Domain* const clients = client_domain_of(topology, side.pair))
            domains.push_back(clients);
    return domains;
}

AccessPolicy policy_in_effect(
    const Topology& topology, const Cluster& cluster, const PolicyFacts& facts
) {
    if (facts.stored.revision > 0) return facts.stored;
    AccessPolicy policy = roles_in_file(topology, cluster);
    for (const ConfiguredAccess& broker : facts.brokers) {
        std::erase_if(policy.admins, [&](const auto& name) {
            return !broker.super_users.contains(name);
        });
        std::erase_if(policy.viewers, [&](const auto& name) {
            return !broker.viewers.contains(name);
        });
    }
    return policy;
}

AccessPolicy next_policy(
    const Topology& topology, const Cluster& cluster, const PolicyFacts& facts
) {
    AccessPolicy policy = roles_in_file(topology, cluster);
    policy.revision = facts.stored.revision;
    add_departed_people(topology, cluster, facts, policy);
    std::set<std::string> retired = facts.retired_addresses;
    insert_all(retired, facts.stored.retired_addresses);
    std::ranges::set_difference(
        retired, facts.used_addresses, std::back_inserter(policy.retired_addresses)
    );
    policy.certificate_listeners = certificate_listeners(topology, cluster, facts);
    policy.mirror_grants = mirror_grants(topology, cluster);
    const auto has_authorizer = [](const auto& broker) { return broker.enforces_acls.at(""); };
    if (!cluster.has_authorizer() && policy.mirror_grants.empty() &&
        std::ranges::any_of(facts.brokers, has_authorizer))
        policy.mirror_grants = facts.stored.mirror_grants;
    // The brokers keep the entries of a dissolved pair, so its claims stay too.
    policy.scopes = facts.stored.scopes;
    for (AccessPolicy::Scope& scope : policy.scopes) scope.trial = false;
    claim_declared(policy, "", cluster.access);
    for (const PairSide& side : pair_sides_of(topology, cluster))
        claim_declared(policy, side.pair.name.value, side.pair.access);
    return policy;
}

std::vector<std::string> policy_changes(const AccessPolicy& before, const AccessPolicy& after) {
    std::vector<std::string> lines;
    const auto compare = [&lines](const std::string& what, const auto& old, const auto& now) {
        for (const std::string& name : old)
            if (std::ranges::count(now, name) == 0) lines.push_back("- " + what + name);
        for (const std::string& name : now)
            if (std::ranges::count(old, name) == 0) lines.push_back("+ " + what + name);
    };
    compare("admin ", before.admins, after.admins);
    compare("viewer ", before.viewers, after.viewers);
    compare("revocation of ", before.revoked, after.revoked);
    for (const std::string& name : after.former)
        if (std::ranges::count(before.former, name) + std::ranges::count(after.revoked, name) == 0)
            lines.push_back("~ " + name + " is not revoked, because the file still uses it");
    compare("refusal of the retired host at ", before.retired_addresses, after.retired_addresses);
    compare(
        "login by certificate on listener ",
        before.certificate_listeners,
        after.certificate_listeners
    );
    compare("trial of the ACLs of ", trials_in(before), trials_in(after));
    if (before.mirror_grants != after.mirror_grants)
        lines.emplace_back("~ the permissions that the mirrors need for their links");
    return lines;
}

void add_claims(AccessPolicy::Scope& scope, const AccessPolicy::Scope& other) {
    std::set<std::string> acls(scope.acls.begin(), scope.acls.end());
    insert_all(acls, other.acls);
    scope.acls = in_order(acls);
    for (const AccessPolicy::User& user : other.users)
        if (std::ranges::count(scope.users, user.name, &AccessPolicy::User::name) == 0)
            scope.users.push_back({user.name, ""});
    std::ranges::sort(scope.users, {}, &AccessPolicy::User::name);
}

void put_scope(AccessPolicy& policy, AccessPolicy::Scope scope) {
    std::erase_if(policy.scopes, [&scope](const auto& one) { return one.pair == scope.pair; });
    if (scope != AccessPolicy::Scope{scope.pair}) policy.scopes.push_back(std::move(scope));
    std::ranges::sort(policy.scopes, {}, &AccessPolicy::Scope::pair);
}

ScopeChanges plan_scope(const DeclaredAccess& declared, const ScopeFacts& facts) {
    ScopeChanges changes;
    const AccessPolicy::Scope& claimed = facts.claimed;
    changes.settled = claims_of(claimed.pair, declared);
    for (AccessPolicy::User& user : changes.settled.users) {
        const auto known = std::ranges::find(claimed.users, user.name, &AccessPolicy::User::name);
        if (known != claimed.users.end()) user.fingerprint = known->fingerprint;
        const auto password = facts.passwords.find(user.name);
        if (password == facts.passwords.end()) continue;
        const std::string fingerprint = password_fingerprint(user.name, password->second);
        const bool exists = facts.users.contains(user.name);
        if (exists && user.fingerprint == fingerprint) continue;
        user.fingerprint = fingerprint;
        changes.new_passwords.insert(*password);
        changes.lines.push_back((exists ? "~ password of user " : "+ user ") + user.name);
    }
    for (const AccessPolicy::User& user : claimed.users) {
        if (declared.password_files.contains(user.name) || !facts.users.contains(user.name))
            continue;
        changes.removed_users.insert(user.name);
        changes.lines.push_back("- user " + user.name);
    }
    std::ranges::set_difference(declared.acls, facts.acls, std::back_inserter(changes.added_acls));
    for (const AclEntry& acl : changes.added_acls)
        changes.lines.push_back("+ " + declared_acl_text(acl));
    if (facts.keeps_acls) add_claims(changes.settled, {.pair = claimed.pair, .acls = claimed.acls});
    for (const AclEntry& acl : facts.acls) {
        if (facts.keeps_acls || declared.acls.contains(acl) ||
            !std::ranges::binary_search(claimed.acls, claim_of_acl(acl)))
            continue;
        changes.removed_acls.push_back(acl);
        changes.lines.push_back("- " + declared_acl_text(acl));
    }
    return changes;
}

std::string declared_access_text(const Topology& topology) {
    std::string text;
    const auto add = [&text](const Text& owner, const auto& names) {
        for (const std::string& name : names) text += owner.value + " " + name + "\n";
    };
    const auto add_declared = [&](const Text& owner, const DeclaredAccess& declared) {
        add(owner, claims_of("", declared).acls);
        add(owner, std::views::keys(declared.password_files));
        if (declared.trial) text += owner.value + " on trial\n";
    };
    for (const Domain& domain : topology.domains) add(domain.name, domain.revoked);
    for (const Pair& pair : topology.pairs) add_declared(pair.name, pair.access);
    for (const Cluster& cluster : topology.clusters) {
        add_declared(cluster.name, cluster.access);
        add(cluster.name, certificate_listeners(topology, cluster, {}));
    }
    return text;
}

}  // namespace sealane::topology
