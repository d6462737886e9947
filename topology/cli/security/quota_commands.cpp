// sealane quota list, set: what clients may use up.

#include "common/client/client_quotas.hpp"
#include "topology/cli/cluster_session.hpp"
#include "topology/cli/commands.hpp"
#include "topology/cli/link_choice.hpp"
#include "topology/cli/name_value.hpp"
#include "topology/cli/output.hpp"
#include "topology/cli/pair_session.hpp"
#include "topology/cli/security/access_listings.hpp"
#include "topology/model/quota_value.hpp"
#include "topology/plan/content_plan.hpp"

#include <boost/json/object.hpp>

#include <algorithm>

namespace sealane::topology {
namespace {

using runtime::Task;

constexpr std::size_t kLimitsMax = 10;
constexpr std::string_view kEverybody = "*";

client::QuotaEntity entity_of(const Invocation& invocation) {
    client::QuotaEntity entity;
    for (const auto& [flag, type] :
         {std::pair("user", "user"), std::pair("client-id", "client-id"), std::pair("host", "ip")
         }) {
        if (!invocation.has(flag)) continue;
        const std::string name = invocation.text(flag);
        entity[type] = name == kEverybody ? std::nullopt : std::optional(name);
    }
    return entity;
}

Task<Result<ExitCode>> list_quotas(ClusterSession& session) {
    SEALANE_CO_TRY(
        const auto quotas, co_await client::list_quotas(session.cluster, session.deadline)
    );
    auto [table, rows] = quota_listing(quotas, entity_of(session.context.invocation));
    if (session.context.invocation.json()) {
        print_json(boost::json::object{{"cluster", session.name}, {"quotas", std::move(rows)}});
    } else {
        print(table.text());
    }
    co_return ExitCode::kOk;
}

// The domain of the session's clients, if the topology shows that they have no other names than the
// subjects of their certificates.
std::optional<std::string> domain_of_subject_names(const ClusterSession& session) {
    const Invocation& invocation = session.context.invocation;
    if (invocation.has("bootstrap")) return std::nullopt;
    const auto topology = command_topology(session.context);
    if (!topology) return std::nullopt;
    const Pair* const pair =
        invocation.has("pair") ? topology->find_pair(invocation.text("pair")) : nullptr;
    const Cluster* const cluster =
        topology->find_cluster(pair != nullptr ? pair->clusters.front().value : session.name);
    if (cluster == nullptr || cluster->kind != ClusterKind::kSealane) return std::nullopt;
    for (const BrokerOption& option : cluster->options)
        if (option.key.value.ends_with("ssl.principal.mapping.rules")) return std::nullopt;
    if (pair != nullptr) {
        if (pair->sasl || !pair->client_domain) return std::nullopt;
        return pair->client_domain->value;
    }
    // A cluster's quotas also apply on its pair listeners.
    for (const Pair& one : topology->pairs)
        if (one.sasl && one.index_of(session.name)) return std::nullopt;
    for (const Broker& broker : cluster->brokers)
        for (const auto& listener : broker.listeners)
            if (listener.sasl) return std::nullopt;
    if (!cluster->has_tls_listener()) return std::nullopt;
    return cluster->domain.value;
}

void warn_of_unmatched_quota_user(const ClusterSession& session, const std::string& user) {
    if (user.starts_with("User:")) {
        note("warning: unlike an ACL, a quota names its user without the prefix User:");
        return;
    }
    if (user == kEverybody || user == "ANONYMOUS" || user.contains('=')) return;
    if (const auto domain = domain_of_subject_names(session))
        note(
            "warning: this quota matches no client, because " + session.name +
            " knows its clients by the subjects of their certificates, as in --user=CN=" + user +
            ",O=" + *domain
        );
}

Task<Result<ExitCode>> set(ClusterSession& session) {
    const Invocation& invocation = session.context.invocation;
    const client::QuotaEntity entity = entity_of(invocation);
    if (entity.empty())
        co_return fail(
            ErrorCode::kBadConfig,
            "name --user, --client-id or --host; * sets the default for all others"
        );
    std::map<std::string, std::optional<double>> limits;
    for (const std::string& word : invocation.arguments) {
        SEALANE_CO_TRY(const auto limit, parse_name_value(word));
        const auto number = parse_quota_value(limit.second);
        if (!number) co_return fail(number.error().in(limit.first));
        limits[limit.first] = *number;
    }
    for (const std::string& name : invocation.list("unset")) limits[name] = std::nullopt;
    if (limits.empty())
        co_return fail(
            ErrorCode::kBadConfig,
            "name a limit, as in: sealane quota set producer_byte_rate=10MB " + session.access
        );
    SEALANE_CO_CHECK(
        co_await client::change_quota(session.cluster, entity, limits, session.deadline)
    );
    note("quota of " + quota_holder(entity) + " changed in " + session.name);
    if (invocation.has("user") && !invocation.arguments.empty())
        warn_of_unmatched_quota_user(session, invocation.text("user"));
    co_return ExitCode::kOk;
}

}  // namespace

std::vector<CommandSpec> quota_commands() {
    return {
        {.words = "quota list",
         .arguments = "",
         .summary = "List client quotas",
         .details = "The filters also show the defaults that can apply.",
         .flags = with_access({"user", "client-id", "host", "pair"}),
         .body = [](CommandContext context) { return with_cluster_or_pair(context, list_quotas); }},
        {.words = "quota set",
         .arguments = "[LIMIT=VALUE ...]",
         .summary = "Set the quota of a user, a client id or a host",
         .details =
             "The limits are producer_byte_rate, consumer_byte_rate, request_percentage and\n"
             "controller_mutation_rate, and "
             "connection_creation_rate for --host.\n"
             "sealane quota set --user=reports consumer_byte_rate=10MB",
         .flags = with_access({"user", "client-id", "host", "unset", "pair"}),
         .arguments_max = kLimitsMax,
         .body = [](CommandContext context) { return with_cluster_or_pair(context, set); }},
    };
}

}  // namespace sealane::topology
