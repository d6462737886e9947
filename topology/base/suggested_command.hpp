#pragma once
// A `sealane` command that a message or the console suggests. It is built from typed parts and
// quoted in one place, so that pasting it into a shell does what it shows, whatever a name holds.

#include <optional>
#include <string>
#include <vector>

namespace sealane::topology {

struct CommandFlag {
    std::string name;                                 // "cluster"
    std::optional<std::string> value = std::nullopt;  // a switch has none
    friend bool operator==(const CommandFlag&, const CommandFlag&) = default;
};
using CommandFlags = std::vector<CommandFlag>;

struct SuggestedCommand {
    std::string words;  // "link rejoin"; always a literal of this program
    std::vector<std::string> arguments = {};
    CommandFlags flags = {};

    // The command with `more` after its own flags.
    [[nodiscard]] SuggestedCommand with(const CommandFlags& more) const;
    // The line to paste. It ends with the flags of `place` (--topology, --home) that it needs. A
    // recovery verb is shown without its noun, so "pair failover" becomes "failover".
    [[nodiscard]] std::string text(const CommandFlags& place) const;
    // The same with the place that this process was started with.
    [[nodiscard]] std::string text() const;
    // The line with exactly these words and flags.
    [[nodiscard]] std::string verbatim() const;
    friend bool operator==(const SuggestedCommand&, const SuggestedCommand&) = default;
};

// "--cluster=korea --topology='my file.yaml'"
[[nodiscard]] std::string flags_text(const CommandFlags& flags);

// Records how this process was told where its topology is. main() calls it once, before any
// command runs: like argv, the place belongs to the process and not to one operation.
void set_command_place(CommandFlags place);
// Keeps the noun of a recovery verb before this name, which is ambiguous in the topology.
void keep_noun_before(const std::string& name);
// Keeps every such noun, because the process was started with one: scripts may read its output.
void keep_all_nouns();

}  // namespace sealane::topology
