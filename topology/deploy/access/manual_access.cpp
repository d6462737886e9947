#include "topology/deploy/access/manual_access.hpp"

#include "common/base/text.hpp"
#include "topology/base/suggested_command.hpp"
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

void find_sweeping_grants(
    const Topology& topology,
    const SurveyedScope& scope,
    const DeclaredAccess& declared,
    Differences& found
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
    for (const identity::AclEntry& acl : scope.acls)
        if (is_sweeping_grant(acl) && !known.contains(acl))
            found.push_back(
                {concat(scope.name(), " has an ACL that the file lacks: ", declared_acl_text(acl)),
                 advice}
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
        const std::size_t primary = pair->clusters[0].value == name ? 0 : 1;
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
    const SurveyedScope& scope,
    const DeclaredAccess& declared,
    ManualAccess& manual
) {
    auto options = scram_client_options(topology, scope);
    if (!options || scope.unread_password) co_return;
    for (const auto& [user, file] : declared.password_files) {
        if (scope.changes.new_passwords.contains(user)) continue;
        options->sasl->user = user;
        options->sasl->secret_file = file;
        const Status login = co_await try_scram_login(world, *options);
        if (login) continue;
        if (login.error().code() != ErrorCode::kSaslAuthenticationFailed) {
            manual.unchecked.push_back(concat(
                "the passwords of ", scope.name(), " were not tried: ", login.error().detail()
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

Task<ManualAccess> find_manual_access(
    runtime::World& world, const Topology& topology, const AccessSurvey& survey
) {
    ManualAccess manual;
    for (const SurveyedScope& scope : survey.scopes) {
        if (scope.trouble) continue;
        const DeclaredAccess& declared =
            scope.pair != nullptr ? scope.pair->access
                                  : topology.find_cluster(scope.clusters.front())->access;
        if (!declared.acls.empty()) find_sweeping_grants(topology, scope, declared, manual.found);
        co_await find_changed_passwords(world, topology, scope, declared, manual);
    }
    co_return manual;
}

}  // namespace sealane::topology
