#pragma once
// Help, the reference and the manual page: all made from the command table.

#include <string>
#include <string_view>
#include <vector>

namespace sealane::topology {

// Help on the common commands (no words), on a noun ("topic") or on one command ("topic create").
// Empty when nothing starts with these words.
[[nodiscard]] std::string help_text(const std::vector<std::string>& words);
// The output of `help --all`.
[[nodiscard]] std::string all_commands_text();
// One line for each alias, with its command.
[[nodiscard]] std::string alias_list();
// One line for each command that begins with these words ("topic").
[[nodiscard]] std::string command_list(const std::string& words);
// The command reference as Markdown (ops/docs/reference/commands.md; a test compares).
[[nodiscard]] std::string reference_markdown();
// The same as manual page sealane(1), for man (manual_page.cpp).
[[nodiscard]] std::string manual_page();
// "0 ok, 1 failed, ...": in two lines.
[[nodiscard]] std::string_view exit_code_summary();

}  // namespace sealane::topology
