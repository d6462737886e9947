#include "topology/cli/topics/client_commands.hpp"

#include "topology/cli/link_choice.hpp"
#include "topology/cli/output.hpp"
#include "topology/cli/pair_session.hpp"
#include "topology/cli/topology_source.hpp"
#include "topology/drill/client_readiness.hpp"
#include "topology/drill/group_kinds_check.hpp"
#include "topology/drill/readiness.hpp"

#include <boost/json/array.hpp>

namespace sealane::topology {
namespace {

using runtime::Task;

void warn_of_client_checks(const std::vector<ReadinessCheck>& checks) {
    for (const ReadinessCheck& check : checks)
        if (check.verdict != ReadinessCheck::Verdict::kOk)
            note("warning: " + check.what + (check.mend.empty() ? "" : "; " + check.mend));
}

std::string clients_text(const std::vector<SeenClient>& clients) {
    Table table(
        {"CLIENT ID",
         "PRINCIPAL",
         "HOST",
         "LIBRARY",
         "LISTENER",
         "CERTIFICATE EXPIRY",
         "SEEN",
         "WRITES",
         "READS",
         "GROUPS"}
    );
    for (const SeenClient& client : clients) {
        const auto cell = [&client](const std::set<std::string>& names) -> std::string {
            if (names.empty()) return client.has_more_names ? "unknown" : "-";
            return names_text({names.begin(), names.end()}) +
                   (client.has_more_names ? ", ..." : "");
        };
        const kafka::ClientIdentity& who = client.identity;
        table.row(
            {who.client_id,
             who.principal,
             who.host,
             client.library(),
             who.listener,
             who.certificate_expiry_ms < 0 ? "-" : utc_text({who.certificate_expiry_ms}),
             client.connections > 0 ? "connected" : duration_text(client.idle) + " ago",
             cell(client.writes),
             cell(client.reads),
             cell(client.groups)}
        );
    }
    return table.text();
}

void print_clients(
    const ClusterSession& session, const ClusterClients& seen, const ClusterClients& at_standby
) {
    if (!session.context.invocation.json()) {
        // An empty table would say that there are no clients.
        if (!seen.clients.empty() || seen.unknown.empty()) print(clients_text(seen.clients));
        if (!at_standby.clients.empty())
            print("\nAt the standby:\n" + clients_text(at_standby.clients));
        return;
    }
    boost::json::array rows;
    for (const SeenClient& client : seen.clients) rows.push_back(client_json(client));
    boost::json::array standby_rows;
    for (const SeenClient& client : at_standby.clients) standby_rows.push_back(client_json(client));
    print_json(boost::json::object{
        {"cluster", session.name},
        {"clients", std::move(rows)},
        {"standby_clients",
         at_standby.unknown.empty() ? boost::json::value(std::move(standby_rows))
                                    : boost::json::value()},
        {"unknown", boost::json::array(seen.unknown.begin(), seen.unknown.end())}
    });
}

bool may_use_topic(const SeenClient& client, const std::vector<std::string>& patterns) {
    for (const std::string& pattern : patterns)
        for (const auto* topics : {&client.writes, &client.reads})
            for (const std::string& topic : *topics)
                if (config::glob_matches(pattern, topic)) return true;
    return patterns.empty() || client.has_more_names;
}

// With --pair, the session is at the pair's primary.
Task<Result<ExitCode>> list_clients(ClusterSession& session) {
    const Invocation& invocation = session.context.invocation;
    const WallTime now = session.context.world.wall();
    const ClientKinds kinds =
        invocation.enabled("internal") ? ClientKinds::kAlsoSealane : ClientKinds::kApplications;
    ClusterClients seen = co_await read_clients(session.cluster, kinds, session.deadline);
    const std::vector<std::string> topics = invocation.list("topic");
    const auto is_filtered = [&topics](const SeenClient& one) {
        return !may_use_topic(one, topics);
    };
    std::erase_if(seen.clients, is_filtered);
    ClusterClients at_standby;
    std::vector<ReadinessCheck> checks;
    if (invocation.has("pair")) {
        SEALANE_CO_TRY(const Topology topology, command_topology(session.context));
        SEALANE_CO_TRY(const Pair* const pair, named_pair(topology, invocation.text("pair")));
        const std::size_t side = pair->index_of(session.name).value_or(0);
        const Link& link = *topology.find_link(
            (side == kFarMember ? pair->far->failback_links[0] : pair->links.at(side)).value
        );
        std::erase_if(seen.clients, [&link](const SeenClient& one) {
            return !is_client_of(link, one);
        });
        checks = judge_clients(link, pair, {seen.clients, {}}, now);
        ClusterPool pool = open_pool(session.context, topology);
        at_standby = co_await read_standby_clients(pool, link);
        co_await pool.stop();
        std::erase_if(at_standby.clients, is_filtered);
        std::ranges::move(judge_standby_clients(link, at_standby), std::back_inserter(checks));
        for (const std::string& why : at_standby.unknown)
            note("warning: clients of the standby " + link.to.value + " are unknown: " + why);
    } else {
        for (const SeenClient& client : seen.clients)
            if (auto due = judge_client_certificate(client, now)) checks.push_back(*std::move(due));
    }
    print_clients(session, seen, at_standby);
    warn_of_client_checks(checks);
    for (const std::string& why : seen.unknown)
        print_error({ErrorCode::kBadConfig, "clients of " + session.name + " are unknown: " + why});
    co_return seen.unknown.empty() ? ExitCode::kOk : ExitCode::kUnreachable;
}

}  // namespace

CommandSpec client_list_command() {
    return {
        .words = "client list",
        .arguments = "",
        .summary = "List connected clients, and the topics that they write and read",
        .details =
            "Each broker also remembers up to 1,000 closed connections for 24 hours, or until it "
            "restarts. For a\n"
            "pair, the command lists the clients at the primary, and warns of each one that would "
            "not follow a\n"
            "failover. It fails if a broker's clients are unknown. Clients that were left at the "
            "standby come last.",
        .flags = with_access({"topic", "internal"}),
        .body = [](CommandContext context
                ) { return with_cluster(context, list_clients, Patience::kLittle); }
    };
}

Task<void> warn_of_clients_left_behind(ClusterPool& pool, const Link& link) {
    // Apache Kafka lists no clients, and the preview says that all have to be redirected.
    if (!link.from_kafka)
        warn_of_client_checks(
            judge_link_clients(pool.topology(), link, co_await read_link_clients(pool, link))
        );
    for (const std::string& warning : co_await groups_left_behind(pool, link)) note(warning);
}

}  // namespace sealane::topology
