#include "topology/cli/pair_choice.hpp"

#include "topology/cli/cluster_session.hpp"
#include "topology/cli/link_choice.hpp"
#include "topology/cli/output.hpp"
#include "topology/cli/pair_namesakes.hpp"

namespace sealane::topology {
namespace {

runtime::Task<ExitCode> run_on_pair_or_cluster(CommandContext context, CommandBody body) {
    Invocation invocation = context.invocation;
    if (invocation.has("pair") || !has_topology(invocation)) co_return co_await body(context);
    const auto topology = command_topology(context);
    // The command reports a bad topology in its own way.
    if (!topology) co_return co_await body(context);
    if (const Pair* const pair = targeted_pair(invocation, *topology)) {
        invocation.flags["pair"] = {pair->name.value};
        const bool has_other_clusters = topology->clusters.size() > (pair->witness ? 3U : 2U);
        if (has_other_clusters && !invocation.enabled("quiet"))
            note("using pair " + pair->name.value + "; --cluster=NAME chooses a cluster instead");
    } else if (const Status meant = co_await check_pair_namesakes(context, *topology); !meant) {
        co_return refused(meant.error());
    }
    co_return co_await body({context.world, invocation, context.interrupted, context.commit});
}

}  // namespace

bool targets_pair_or_cluster(const CommandSpec& command) {
    // For `events`, --pair is a filter that would hide other sites.
    return command.takes("pair") && command.takes("cluster") && command.words != "events" &&
           !command.words.starts_with("profile ");
}

const Pair* targeted_pair(const Invocation& invocation, const Topology& topology) {
    if (invocation.has("pair")) return topology.find_pair(invocation.text("pair"));
    return !invocation.has("cluster") && topology.pairs.size() == 1 ? &topology.pairs.front()
                                                                    : nullptr;
}

void add_pair_choice(std::vector<CommandSpec>& table) {
    for (CommandSpec& command : table) {
        // A restore often goes to another place than production, so its target is never guessed.
        if (!targets_pair_or_cluster(command) || command.words == "backup restore") continue;
        command.body = [body = command.body](CommandContext context) {
            return run_on_pair_or_cluster(std::move(context), body);
        };
    }
}

}  // namespace sealane::topology
