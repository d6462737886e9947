#pragma once
// Other names of commands: short forms, those of earlier releases, and those of rpk. An alias runs
// the body of the command that it stands for.

#include "topology/cli/command.hpp"

#include <span>

namespace sealane::topology {

struct CommandAlias {
    std::string_view words;    // "topic alter-config"
    std::string_view command;  // "topic set"
    // If these are set, the alias takes only these arguments and flags, and its command sees the
    // alias in Invocation::words. Otherwise, the two cannot be told apart after parsing.
    std::string_view arguments = {};
    std::string_view flags = {};
};
[[nodiscard]] std::span<const CommandAlias> command_aliases();

struct CommandName {
    std::string words;
    const CommandSpec* command = nullptr;
};
// Every command under its own name and under each alias.
[[nodiscard]] const std::vector<CommandName>& command_names();
// Returns "topic" for "topics", and any other word unchanged.
[[nodiscard]] std::string own_noun(std::string_view typed);
// Returns null if no command or alias has these words.
[[nodiscard]] const CommandSpec* command_called(std::string_view words);

}  // namespace sealane::topology
