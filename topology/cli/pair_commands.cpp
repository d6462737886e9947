// sealane pair status, client-config, switchover, failover, rejoin, hold, resume.

#include "common/runtime/task_group.hpp"
#include "topology/cli/cluster_session.hpp"
#include "topology/cli/commands.hpp"
#include "topology/cli/link_choice.hpp"
#include "topology/cli/link_recovery.hpp"
#include "topology/cli/output.hpp"
#include "topology/cli/pair_session.hpp"
#include "topology/cli/status_command.hpp"
#include "topology/cli/topology_source.hpp"
#include "topology/links/current_primary.hpp"
#include "topology/links/pair_hold.hpp"
#include "topology/links/who_asks.hpp"
#include "topology/model/far_standby.hpp"
#include "topology/model/pair.hpp"
#include "topology/plan/pair_client_config.hpp"
#include "topology/recovery/working_primary.hpp"
#include "topology/report/pair_report.hpp"

#include <boost/json/array.hpp>

#include <algorithm>

namespace sealane::topology {
namespace {

using runtime::Task;

Task<ExitCode> print_client_config(CommandContext context) {
    const auto topology = command_topology(context);
    if (!topology) co_return refused(topology.error());
    const auto& words = context.invocation.arguments;
    const auto pair = named_pair(*topology, words.front());
    if (!pair) co_return refused(pair.error());
    const std::string library = words.size() > 1 ? words[1] : "java";
    if (library != "java" && library != "librdkafka")
        co_return refused(
            {ErrorCode::kBadConfig, "no settings for '" + library + "'; write java or librdkafka"}
        );
    const std::string properties = pair_client_config(
        *topology, **pair, library == "java" ? ClientLibrary::kJava : ClientLibrary::kLibrdkafka
    );
    if (context.invocation.json()) {
        boost::json::array dns;
        for (const SecondAddress& second : second_addresses_of(*topology, **pair))
            dns.push_back(boost::json::object{
                {"name", second.name},
                {"hosts", boost::json::array{second.own_host, second.other_host}}
            });
        print_json(boost::json::object{
            {"bootstrap", pair_bootstrap(*topology, **pair)},
            {"properties", properties},
            {"dns", std::move(dns)}
        });
    } else {
        print(properties);
    }
    co_return ExitCode::kOk;
}

// The side that the command line names as the new primary; none: the present standby.
Result<std::optional<std::size_t>> named_side(const Invocation& invocation, const Pair& pair) {
    const std::string both = pair.clusters[0].value + " or " + pair.clusters[1].value;
    if (invocation.words == "pair failback") return 0;
    if (invocation.arguments.size() < 2) {
        // A rerun would otherwise force the pair back.
        if (!invocation.enabled("force")) return std::nullopt;
        return fail(ErrorCode::kBadConfig, "with --force, name the new primary: " + both);
    }
    for (const std::size_t side : {0U, 1U})
        if (pair.clusters.at(side) == invocation.arguments[1]) return side;
    return fail(
        ErrorCode::kBadConfig,
        "cluster '" + invocation.arguments[1] + "' is not in the pair; name " + both
    );
}

Task<ExitCode> operate_pair(
    CommandContext context, ClusterPool& pool, const Pair& pair, LinkOperation operation
) {
    const bool rejoins = operation == LinkOperation::kRejoin;
    const auto named = rejoins ? std::nullopt : named_side(context.invocation, pair);
    if (!named) co_return refused(named.error());
    const auto deadline = command_deadline(context);
    if (!deadline) co_return refused(deadline.error());
    const PairDirection now = co_await pair_direction(pool, pair, *deadline);
    if (now.has_renamed_links) co_return refused({ErrorCode::kBadConfig, renamed_links_text(pair)});
    const std::size_t to = named->value_or(rejoins ? now.primary : 1 - now.primary);
    const std::string& primary = pair.clusters.at(to).value;
    const Link& link = *pool.topology().find_link(pair.links.at(1 - to).value);
    // The link's operation can be rerun, but it knows nothing of a primary that never moved.
    if (!rejoins && to == now.primary && !now.lacks_primary && !now.has_moved &&
        pool.silent(primary) == nullptr) {
        const Status works = co_await check_working_primary(pool, link);
        if (!works) co_return refused(works.error());
        if (context.invocation.json()) {
            print_json(boost::json::object{{"pair", pair.name.value}, {"primary", primary}});
        } else {
            print(primary + " is the primary already\n");
        }
        co_return ExitCode::kOk;
    }

    co_return co_await run_link_operation(context, pool, link, operation);
}

template <LinkOperation kOperation>
Task<ExitCode> on_pair(CommandContext context) {
    const auto topology = command_topology(context);
    if (!topology) co_return refused(topology.error());
    const auto pair = named_pair(*topology, context.invocation.arguments.front());
    if (!pair) co_return refused(pair.error());
    ClusterPool pool = open_pool(context, *topology);
    const ExitCode code = co_await operate_pair(context, pool, **pair, kOperation);
    co_await pool.stop();
    co_return code;
}

template <bool kHolds>
Task<ExitCode> set_pair_hold(CommandContext context) {
    const auto topology = command_topology(context);
    if (!topology) co_return refused(topology.error());
    const auto pair = named_pair(*topology, context.invocation.arguments.front());
    if (!pair) co_return refused(pair.error());
    const auto deadline = command_deadline(context);
    if (!deadline) co_return refused(deadline.error());
    ClusterPool pool = open_pool(context, *topology);
    const Status done = co_await (
        kHolds
            ? hold_pair(pool, **pair, who_sits_here(), context.invocation.text("reason"), *deadline)
            : resume_pair(pool, **pair, *deadline)
    );
    co_await pool.stop();
    if (!done) co_return refused(done.error());
    const std::string& name = (*pair)->name.value;
    if (context.invocation.json()) {
        print_json(boost::json::object{{"pair", name}, {"on_hold", kHolds}});
    } else if (kHolds) {
        print(
            name + " does not fail over by itself until you run: " +
            SuggestedCommand{"pair resume", {name}}.text() + "\n"
        );
    } else {
        note("resumed pair " + name);
        print(name + " is not on hold, and no earlier failover delays the next one\n");
    }
    co_return ExitCode::kOk;
}

CommandSpec pair_status_command() {
    return {
        .words = "pair status",
        .arguments = "[PAIR]",
        .summary = "Show each pair's primary, and what happens if it is lost now",
        .details =
            "A pair is ready if its link from the primary is OK, and every live broker has "
            "the pair's listener and\n"
            "a recent view of the other cluster. It is at risk if it\n"
            "protects less than its topology says, for example while it is out of sync or "
            "on hold.\n"
            "On a terminal, it shows each cause once; --verbose adds the symptoms.",
        .flags = {"topology", "exit-code"},
        .arguments_min = 0,
        .arguments_max = 1,
        .body = show_pair_status
    };
}

std::vector<CommandSpec> pair_hold_commands() {
    return {
        {.words = "pair hold",
         .arguments = "PAIR",
         .summary = "Suspend a pair's automatic failover, for example during maintenance",
         .details = "The pair's witness stores the hold, and grants no automatic failover until "
                    "`sealane pair resume`.\n"
                    "Replication, switchovers and manual failovers are not affected.",
         .flags = {"topology", "reason"},
         .arguments_min = 1,
         .arguments_max = 1,
         .body = set_pair_hold<true>},
        {.words = "pair resume",
         .arguments = "PAIR",
         .summary = "Allow a pair's automatic failover again",
         .details = "Ends a hold. It also ends the 30 minutes after an automatic failover in which "
                    "the witness grants no other,\n"
                    "and dismisses the notice that a failover has lost records.",
         .flags = {"topology"},
         .arguments_min = 1,
         .arguments_max = 1,
         .body = set_pair_hold<false>},
    };
}

}  // namespace

std::vector<CommandSpec> pair_commands() {
    std::vector<CommandSpec> commands{
        pair_status_command(),
        {.words = "pair client-config",
         .arguments = "PAIR [java|librdkafka]",
         .summary = "Print the settings that applications need for a pair",
         .details =
             "Prints a properties file with the addresses of both clusters, the TLS and SASL "
             "settings, and shorter\n"
             "timeouts. If the pair has `clients.names`, a comment lists the DNS records "
             "to create. Other libraries\n"
             "need only the addresses, the TLS files and the login.",
         .flags = {"topology"},
         .arguments_min = 1,
         .arguments_max = 2,
         .body = print_client_config},
        pair_import_command(),
        {.words = "pair switchover",
         .arguments = "PAIR [CLUSTER]",
         .summary = "Make a pair's standby the primary without losing records",
         .details = "Runs `sealane link switchover` on the link that leads to CLUSTER, which is "
                    "the standby by default.\n"
                    "Name CLUSTER in scripts: without it, a second run switches back.",
         .flags =
             {"topology",
              "yes",
              "abort",
              "down",
              "force",
              "other-side-is-off",
              "delete-stale-copies"},
         .arguments_min = 1,
         .arguments_max = 2,
         .body = on_pair<LinkOperation::kSwitchover>},
        {.words = "pair failover",
         .arguments = "PAIR [CLUSTER]",
         .summary = "Make a pair's standby the primary after losing the primary",
         .details = "Runs `sealane link failover` on the link that leads to CLUSTER, which is the "
                    "standby by default.\n"
                    "It shows what is lost and asks for confirmation. With --force, CLUSTER is "
                    "required.",
         .flags = {"topology", "yes", "down", "force", "other-side-is-off", "was-waived"},
         .arguments_min = 1,
         .arguments_max = 2,
         .body = on_pair<LinkOperation::kFailover>},
        {.words = "pair rejoin",
         .arguments = "PAIR",
         .summary = "Rejoin a pair's old primary as the standby after a failover",
         .details =
             "Runs `sealane link rejoin` on the link that failed over. Records that only "
             "the old primary has are\n"
             "kept in its salvage. It also repairs a standby whose logs differ from the primary's.",
         .flags = {"topology", "yes"},
         .arguments_min = 1,
         .arguments_max = 1,
         .body = on_pair<LinkOperation::kRejoin>},
    };
    for (CommandSpec& command : pair_hold_commands()) commands.push_back(std::move(command));
    return commands;
}

}  // namespace sealane::topology
