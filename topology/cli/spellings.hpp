#pragma once
// Other spellings of flags: those that users of rpk and kcat type. Each is translated
// into the command table's own words before anything else looks at the command line.

#include "topology/base/suggested_command.hpp"
#include "topology/cli/command.hpp"

#include <string>
#include <string_view>
#include <vector>

namespace sealane::topology {

// Results of a translation that are not flags of the table.
inline constexpr std::string_view kAsArgument = "<argument>";
inline constexpr std::string_view kAsName = "<name>";  // an argument before the others
inline constexpr std::string_view kNeedsTls = "<tls>";
// The same for SASL.
inline constexpr std::string_view kNeedsSasl = "<sasl>";

struct FlagSpelling {
    std::string_view command;  // its first words; empty: every command that takes `flag`
    std::string_view typed;    // "-r", "--replicas"
    std::string_view flag;     // what it stands for; empty: it asks for what happens anyway
    // For a value that has to be rewritten, or that chooses the flag.
    Result<CommandFlags> (*translate)(const std::string& value) = nullptr;

    [[nodiscard]] bool takes_value() const;
    // The flags that this spelling means with this value.
    [[nodiscard]] Result<CommandFlags> meaning(const std::string& value) const;
};
// Returns null if the command has no such spelling. Without a command, any command's will do.
[[nodiscard]] const FlagSpelling* find_spelling(const CommandSpec* command, std::string_view typed);
// The other ways to write one of the command's flags.
[[nodiscard]] std::vector<std::string_view> spellings_of(
    const CommandSpec& command, std::string_view flag
);

// Returns the flag for a key of -X, such as "tls-ca" for ssl.ca.location, or an empty text.
[[nodiscard]] std::string flag_of_client_option(std::string_view key);

// kcat has no command words: one of the flags -C, -G, -P and -L chooses what it does. Returns null
// if `flags` has none of them.
[[nodiscard]] const CommandSpec* kcat_command(const std::vector<std::string>& flags);

}  // namespace sealane::topology
