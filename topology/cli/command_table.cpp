// The command table: each noun's file contributes its rows.

#include "topology/cli/commands.hpp"
#include "topology/cli/pair_choice.hpp"
#include "topology/cli/pair_forms.hpp"
#include "topology/cli/topics/client_commands.hpp"

#include <algorithm>
#include <iterator>

namespace sealane::topology {
namespace {

std::vector<CommandSpec> all_commands() {
    std::vector<CommandSpec> table;
    for (auto* rows :
         {&demo_commands,     &cluster_commands,     &topic_commands, &topic_changes,
          &group_commands,    &group_changes,        &user_commands,  &acl_commands,
          &quota_commands,    &transaction_commands, &pair_commands,  &link_commands,
          &recovery_commands, &salvage_commands,     &init_commands,  &topology_commands,
          &render_commands,   &apply_commands,       &drift_commands, &domain_commands,
          &drill_commands,    &console_commands,     &shell_commands}) {
        auto more = (*rows)();
        std::ranges::move(more, std::back_inserter(table));
    }
    for (auto* rows :
         {&backup_commands, &status_commands, &events_commands, &debug_commands, &profile_commands})
        std::ranges::move((*rows)(), std::back_inserter(table));
    table.push_back(client_list_command());
    add_pair_forms(table);
    add_pair_choice(table);
    return table;
}

}  // namespace

const std::vector<CommandSpec>& command_table() {
    static const std::vector<CommandSpec> table = all_commands();
    return table;
}

}  // namespace sealane::topology
