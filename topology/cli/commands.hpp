#pragma once
// The rows of the command table by noun; one file each (demo_commands.cpp, ...).

#include "topology/cli/command.hpp"

namespace sealane::topology {

[[nodiscard]] std::vector<CommandSpec> demo_commands();  // up, status, env, down
[[nodiscard]] std::vector<CommandSpec> topic_commands(
);                                                       // create, list, describe, produce, consume
[[nodiscard]] std::vector<CommandSpec> topic_changes();  // set, grow, trim, delete
[[nodiscard]] std::vector<CommandSpec> status_commands();
[[nodiscard]] std::vector<CommandSpec> profile_commands();      // create, use, clear, list, delete
[[nodiscard]] std::vector<CommandSpec> setting_commands();      // cluster config list, get, set
[[nodiscard]] std::vector<CommandSpec> group_commands();        // list, describe
[[nodiscard]] std::vector<CommandSpec> group_changes();         // reset, delete
[[nodiscard]] std::vector<CommandSpec> user_commands();         // list, set, delete
[[nodiscard]] std::vector<CommandSpec> acl_commands();          // list, add, remove
[[nodiscard]] std::vector<CommandSpec> quota_commands();        // list, set
[[nodiscard]] std::vector<CommandSpec> transaction_commands();  // list, abort
[[nodiscard]] std::vector<CommandSpec> cluster_commands(
);  // info, brokers, health, release, reassign ..., drain, remove, voter ..., elect
[[nodiscard]] std::vector<CommandSpec> link_commands(
);  // list, status, verify, pause, resume, renew, waive, promote
[[nodiscard]] std::vector<CommandSpec> pair_commands();      // status, client-config, hold, ...
[[nodiscard]] std::vector<CommandSpec> recovery_commands();  // switchover, failover, ...
[[nodiscard]] std::vector<CommandSpec> salvage_commands();   // list, read, produce
[[nodiscard]] std::vector<CommandSpec> topology_commands();  // validate, graph, status
[[nodiscard]] std::vector<CommandSpec> render_commands();
[[nodiscard]] std::vector<CommandSpec> init_commands();
[[nodiscard]] std::vector<CommandSpec> events_commands();
[[nodiscard]] std::vector<CommandSpec> debug_commands();
[[nodiscard]] std::vector<CommandSpec> apply_commands();  // topology plan, apply
[[nodiscard]] std::vector<CommandSpec> drift_commands();  // topology drift
[[nodiscard]] std::vector<CommandSpec> backup_commands();
[[nodiscard]] std::vector<CommandSpec> console_commands();
[[nodiscard]] std::vector<CommandSpec> domain_commands();  // ca, issue, expiry
[[nodiscard]] std::vector<CommandSpec> drill_commands();   // run
[[nodiscard]] std::vector<CommandSpec> shell_commands();   // completion, reference, version

[[nodiscard]] std::vector<CommandSpec> record_rule_commands();  // link preview, skip, resend

[[nodiscard]] CommandSpec group_config_command();
[[nodiscard]] CommandSpec group_delete_command();

}  // namespace sealane::topology
