#include "topology/deploy/access/manual_access.hpp"

#include "common/base/printable.hpp"
#include "common/base/text.hpp"
#include "topology/base/suggested_command.hpp"
#include "topology/deploy/access/client_rules.hpp"
#include "topology/deploy/short_list.hpp"
#include "topology/links/cluster_access.hpp"
#include "topology/links/pair_access.hpp"
#include "topology/model/quorum.hpp"

namespace sealane::topology {
namespace {

using runtime::Task;

// Teams may keep the ACLs of single applications outside the file.
bool is_sweeping_grant(const identity::AclEntry& acl) {
    using enum identity::AclOperation;
    if (acl.permission != identity::AclPermission::kAllow) return false;
    if (acl.resource_type == identity::ResourceType::kCluster)
        return acl.operation == kAll || acl.operation == kAlter;
    return acl.principal == identity::kEveryPrincipal ||
           (acl.resource_type == identity::ResourceType::kTopic &&
            acl.pattern_type == identity::PatternType::kLiteral &&
            acl.resource_name == identity::kWildcard);
}

bool covers_resource_of(const identity::AclEntry& wide, const identity::AclEntry& narrow) {
    if (wide.pattern_type == identity::PatternType::kPrefixed)
        return narrow.resource_name.starts_with(wide.resource_name);
    return wide.resource_name == identity::kWildcard || wide.resource_name == narrow.resource_name;
}

bool overrides_grant(const identity::AclEntry& denial, const identity::AclEntry& grant) {
    using enum identity::AclOperation;
    const bool shares_principal = denial.principal == grant.principal ||
                                  denial.principal == identity::kEveryPrincipal ||
                                  grant.principal == identity::kEveryPrincipal;
    // Clients describe a resource before they use it.
    const bool shares_operation = denial.operation == grant.operation || denial.operation == kAll ||
                                  denial.operation == kDescribe || grant.operation == kAll;
    return grant.permission == identity::AclPermission::kAllow && shares_principal &&
           shares_operation && denial.resource_type == grant.resource_type &&
           (covers_resource_of(denial, grant) || covers_resource_of(grant, denial));
}

bool permits_more(const identity::AclEntry& grant, const identity::AclTable& declared) {
    // Only entries that cover the whole pattern match a name that continues in this way.
    std::string name = grant.resource_name;
    if (grant.pattern_type == identity::PatternType::kPrefixed) name += '\0';
    const identity::AclQuestion question{
        grant.principal, grant.host, grant.operation, grant.resource_type, name
    };
    return declared.ask(question) != identity::AclAnswer::kAllowed &&
           !declared.has_denial(question);
}

// Returns the links that replicate ACLs into the scope. A pair shares its own between its clusters.
std::vector<const Link*> acl_links_into(const Topology& topology, const SurveyedScope& scope) {
    std::vector<const Link*> links;
    for (const Link& link : topology.links)
        if (scope.pair == nullptr && link.acls && link.to.value == scope.clusters.front())
            links.push_back(&link);
    return links;
}

SuggestedCommand command_in_scope(SuggestedCommand command, const SurveyedScope& scope) {
    if (scope.pair != nullptr) return command.with({{"pair", scope.pair->name.value}});
    return command.with({{"cluster", scope.clusters.front()}});
}

void find_undeclared_acls(
    const Topology& topology,
    const SurveyedScope& scope,
    const DeclaredAccess& declared,
    ManualAccess& manual
) {
    // An ACL that the file has dropped is among the deployment's changes.
    std::set<identity::AclEntry> known = declared.acls;
    known.insert(scope.changes.removed_acls.begin(), scope.changes.removed_acls.end());
    std::string advice = "add it to `access.acls`, or remove it with: " +
                         command_in_scope({"acl remove"}, scope).text() + " ...";
    for (const Link* link : acl_links_into(topology, scope)) {
        if (const Cluster* const source = topology.find_cluster(link->from.value))
            known.insert(source->access.acls.begin(), source->access.acls.end());
        advice += concat(" If ", link->from.value, " has it too, remove it there.");
    }
    std::set<identity::AclEntry> others;
    std::ranges::set_difference(scope.acls, known, std::inserter(others, others.end()));
    for (const identity::AclEntry& acl : acls_against_file(others, declared.acls)) {
        manual.found.push_back(
            {concat(scope.name(), " has an ACL that the file lacks: ", declared_acl_text(acl)),
             advice}
        );
        others.erase(acl);
    }
    std::set<std::string> principals;
    for (const identity::AclEntry& acl : others) principals.insert(printable(acl.principal));
    if (!principals.empty())
        manual.notes.push_back(
            concat(scope.name(), " has ACLs outside the file for ", short_list(principals))
        );
}

void note_undeclared_users(
    const SurveyedScope& scope, const DeclaredAccess& declared, ManualAccess& manual
) {
    for (const std::string& user : scope.users)
        if (!declared.password_files.contains(user) && !scope.changes.removed_users.contains(user))
            manual.notes.push_back(
                concat(scope.name(), " has the user ", printable(user), ", which the file lacks")
            );
}

client::SaslOptions scram_login_at(const ListenerSasl& listener) {
    using enum identity::SaslMechanism;
    client::SaslOptions login;
    login.mechanism = listener.offers(kScramSha512) ? kScramSha512 : kScramSha256;
    return login;
}

// The options lack the user. The result is empty if no listener offers SCRAM.
std::optional<client::ClientOptions> scram_client_options(
    const Topology& topology, const SurveyedScope& scope
) {
    const std::string& name = scope.clusters.front();
    if (const Pair* const pair = scope.pair) {
        if (!pair->sasl || !pair->sasl->offers_scram()) return std::nullopt;
        const std::size_t primary = *pair->index_of(name);
        return pair_client_options(topology, *pair, scram_login_at(*pair->sasl), primary);
    }
    const Cluster& cluster = *topology.find_cluster(name);
    auto options = client_options(topology, cluster);
    if (!options) return std::nullopt;
    have_little_patience(*options);
    options->bootstrap.clear();
    std::string chosen;
    for (const Broker& broker : cluster.brokers)
        for (const Listener& listener : broker.listeners) {
            const auto address = reachable_address(listener);
            if (!address || !listener.sasl || !listener.sasl->offers_scram()) continue;
            if (chosen.empty()) chosen = listener.name.value;
            if (listener.name.value != chosen) continue;
            options->bootstrap.push_back({address->host, address->port, ""});
            options->sasl = scram_login_at(*listener.sasl);
            if (listener.security == ListenerSecurity::kPlain) options->tls.reset();
        }
    if (chosen.empty()) return std::nullopt;
    return *std::move(options);
}

// The first broker that responds decides.
Task<Status> try_scram_login(runtime::World& world, client::ClientOptions options) {
    Status outcome = fail(ErrorCode::kBadConfig, "its listener has no address");
    for (const runtime::Endpoint& address : std::exchange(options.bootstrap, {})) {
        options.bootstrap.assign(1, address);
        client::ClusterClient cluster(world, options);
        const auto open = co_await cluster.any_connection(world.now() + options.request_timeout);
        outcome = open ? Status() : Status(fail(open.error()));
        co_await cluster.stop();
        if (outcome || outcome.error().code() == ErrorCode::kSaslAuthenticationFailed) break;
    }
    co_return outcome;
}

Task<void> find_changed_passwords(
    runtime::World& world,
    const Topology& topology,
    const AccessPolicy& policy,
    const SurveyedScope& scope,
    const DeclaredAccess& declared,
    ManualAccess& manual
) {
    auto options = scram_client_options(topology, scope);
    if (!options || scope.unread_password) co_return;
    for (const auto& [user, file] : declared.password_files) {
        // A broker closes the connection of a revoked user.
        if (scope.changes.new_passwords.contains(user) ||
            std::ranges::count(policy.revoked, "User:" + user) > 0)
            continue;
        options->sasl->user = user;
        options->sasl->secret_file = file;
        const Status login = co_await try_scram_login(world, *options);
        if (login) continue;
        if (login.error().code() != ErrorCode::kSaslAuthenticationFailed) {
            manual.unchecked.push_back(concat(
                "the passwords of ",
                scope.name(),
                " were not tried: logging in as ",
                user,
                ": ",
                login.error().detail()
            ));
            co_return;
        }
        const SuggestedCommand reset{"user set", {user}, {{"password-file", file}}};
        manual.found.push_back(
            {concat(
                 "user ", user, " of ", scope.name(), " has a password that differs from ", file
             ),
             "write the new password into that file and apply, or set it back: " +
                 command_in_scope(reset, scope).text()}
        );
    }
}

}  // namespace

std::set<identity::AclEntry> acls_against_file(
    const std::set<identity::AclEntry>& undeclared, const std::set<identity::AclEntry>& declared
) {
    const identity::AclTable table = acl_table_of(declared);
    std::set<std::string> principals;
    for (const identity::AclEntry& acl : declared)
        if (acl.permission == identity::AclPermission::kAllow) principals.insert(acl.principal);
    std::set<identity::AclEntry> found;
    for (const identity::AclEntry& acl : undeclared) {
        const auto is_overridden = [&acl](const auto& one) { return overrides_grant(acl, one); };
        const bool is_against =
            acl.permission == identity::AclPermission::kDeny
                ? std::ranges::any_of(declared, is_overridden)
                : is_sweeping_grant(acl) ||
                      (principals.contains(acl.principal) && permits_more(acl, table));
        if (is_against) found.insert(acl);
    }
    return found;
}

Task<ManualAccess> find_manual_access(
    runtime::World& world, const Topology& topology, const AccessSurvey& survey
) {
    ManualAccess manual;
    for (const SurveyedScope& scope : survey.scopes) {
        if (scope.trouble) continue;
        const DeclaredAccess& declared =
            scope.pair != nullptr ? scope.pair->access
                                  : topology.find_cluster(scope.clusters.front())->access;
        if (!declared.acls.empty()) find_undeclared_acls(topology, scope, declared, manual);
        if (!declared.password_files.empty()) note_undeclared_users(scope, declared, manual);
        const AccessPolicy& policy = survey.policies.at(scope.clusters.front()).current;
        co_await find_changed_passwords(world, topology, policy, scope, declared, manual);
    }
    co_return manual;
}

}  // namespace sealane::topology
