#pragma once
// Commands that take a pair, and run another command on its primary or on the link that is in use.

#include "topology/cli/command.hpp"
#include "topology/links/pair_status.hpp"

namespace sealane::topology {

// Adds --pair to the topic and group commands.
void add_pair_forms(std::vector<CommandSpec>& table);

// Returns a predicate for the topics of --pair, which admits all without that flag.
[[nodiscard]] Result<std::function<bool(const std::string&)>> topics_of_chosen_pair(
    const CommandContext& context
);

// Runs `body` with a new pool, and with the roles that the named pair's clusters have now.
using OnPair =
    std::function<runtime::Task<Result<ExitCode>>(ClusterPool&, const Pair&, PairDirection)>;
[[nodiscard]] runtime::Task<ExitCode> with_pair_direction(
    CommandContext context, const Topology& topology, std::string name, OnPair body
);

}  // namespace sealane::topology
