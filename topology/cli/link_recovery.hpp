#pragma once
// Bodies of the link commands that change which cluster accepts writes. They show a plan of
// topology/recovery, ask, run it and print the outcome.

#include "topology/cli/command.hpp"

namespace sealane::topology {

[[nodiscard]] runtime::Task<ExitCode> switchover_command(CommandContext context);
[[nodiscard]] runtime::Task<ExitCode> failover_command(CommandContext context);
[[nodiscard]] runtime::Task<ExitCode> rejoin_command(CommandContext context);
[[nodiscard]] runtime::Task<ExitCode> promote_command(CommandContext context);
[[nodiscard]] runtime::Task<ExitCode> waive_command(CommandContext context);
[[nodiscard]] runtime::Task<ExitCode> renew_command(CommandContext context);

}  // namespace sealane::topology
