// sealane pair status, client-config, waive, hold, resume.

#include "topology/cli/client_config_command.hpp"
#include "topology/cli/cluster_session.hpp"
#include "topology/cli/commands.hpp"
#include "topology/cli/link_choice.hpp"
#include "topology/cli/monitor/status_command.hpp"
#include "topology/cli/output.hpp"
#include "topology/cli/pair_forms.hpp"
#include "topology/cli/pair_session.hpp"
#include "topology/cli/recovery/link_recovery.hpp"
#include "topology/cli/topology_source.hpp"
#include "topology/links/pair_hold.hpp"
#include "topology/links/who_asks.hpp"
#include "topology/model/pair.hpp"

#include <boost/json/object.hpp>

#include <algorithm>

namespace sealane::topology {
namespace {

using runtime::Task;

Task<ExitCode> waive_standby(CommandContext context) {
    const auto topology = command_topology(context);
    if (!topology) co_return refused(topology.error());
    co_return co_await with_pair_direction(
        context,
        *topology,
        context.invocation.arguments.front(),
        [&](ClusterPool& pool, const Pair& pair, PairDirection direction
        ) -> Task<Result<ExitCode>> {
            const Link& link = *topology->find_link(pair.links.at(direction.primary).value);
            co_return co_await run_link_waiver(context, pool, link);
        }
    );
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
        pair_client_config_command(),
        pair_import_command(),
        {.words = "pair waive",
         .arguments = "PAIR",
         .summary = "Let a pair's primary accept writes while its standby is off",
         .details = "Runs `sealane link waive` on the link from the primary. If the standby is "
                    "only isolated and takes\nover, both clusters will accept writes.",
         .flags = {"topology", "yes", "down"},
         .arguments_min = 1,
         .arguments_max = 1,
         .body = waive_standby},
    };
    for (CommandSpec& command : pair_hold_commands()) commands.push_back(std::move(command));
    return commands;
}

}  // namespace sealane::topology
