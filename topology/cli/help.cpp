#include "topology/cli/help.hpp"

#include "topology/cli/backup_store.hpp"
#include "topology/cli/cluster_session.hpp"
#include "topology/cli/command.hpp"
#include "topology/cli/completion.hpp"
#include "topology/cli/flags.hpp"
#include "topology/cli/spellings.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <ranges>

namespace sealane::topology {
namespace {

constexpr std::size_t kHelpColumns = 100;

// The overview: the first words of commands, under headings. A noun that is missing here is listed
// under the last heading.
struct HelpGroup {
    std::string_view heading;
    std::string_view nouns;
};
constexpr std::array kHelpGroups{
    HelpGroup{"Get started", "demo status events console profile"},
    HelpGroup{"Topics and consumers", "topic group transaction client"},
    HelpGroup{"Clusters", "cluster topology"},
    HelpGroup{"Security", "user acl quota domain"},
    HelpGroup{"Replication and disaster recovery", "pair site link drill salvage backup"},
    HelpGroup{"Other", "debug completion reference version"},
};

std::string flag_usage(const FlagSpec& flag) {
    return flag.value_name.empty() ? "--" + flag.name : "--" + flag.name + "=" + flag.value_name;
}

// 0 and -1 stand for a flag that was not given, and a switch is off by default.
bool has_default(const FlagSpec& flag) {
    return !flag.value_name.empty() && !flag.default_value.empty() && flag.default_value != "0" &&
           flag.default_value != "-1";
}

std::string flag_line(const CommandSpec& command, const FlagSpec& flag) {
    std::string meaning = flag.meaning;
    if (has_default(flag)) meaning += " (" + flag.default_value + ")";
    const auto others = spellings_of(command, flag.name);
    if (!others.empty()) meaning += fmt::format(" [{}]", fmt::join(others, ", "));
    return fmt::format("  {:<28} {}\n", flag_usage(flag), meaning);
}

std::string command_help(const CommandSpec& command) {
    std::string text =
        fmt::format("sealane {} {}\n\n{}\n", command.words, command.arguments, command.summary);
    if (!command.details.empty()) text += "\n" + command.details + "\n";
    std::vector<std::string> aliases;
    for (const CommandName& name : command_names())
        if (name.command == &command && name.words != command.words) aliases.push_back(name.words);
    if (!aliases.empty()) text += fmt::format("\nAliases: {}\n", fmt::join(aliases, ", "));
    if (!command.flags.empty()) text += "\nFlags\n";
    for (const std::string& name : command.flags) text += flag_line(command, *find_flag(name));
    text += "\nFlags of every command\n";
    for (const std::string& name : global_flags()) text += flag_line(command, *find_flag(name));
    return text;
}

// The noun with its verbs, or with its summary if it is a whole command.
std::string noun_lines(const std::string& noun) {
    std::string line = fmt::format("  {:<13}", noun);
    const auto whole = std::ranges::find(command_table(), noun, &CommandSpec::words);
    if (whole != command_table().end()) return line + whole->summary + "\n";
    const std::vector<std::string> verbs = next_words(noun);
    std::string text;
    for (const std::string& verb : verbs) {
        if (line.size() + verb.size() >= kHelpColumns) {
            text += line.substr(0, line.size() - 1) + "\n";
            line = fmt::format("  {:<13}", "");
        }
        line += verb + (verb == verbs.back() ? "" : ", ");
    }
    return text + line + "\n";
}

std::string overview() {
    std::string text =
        "sealane: manage clusters, replication between them, and disaster recovery\n"
        "\n"
        "usage: sealane NOUN VERB [ARGUMENT ...] [--flag=value ...]\n";
    std::vector<std::string> left = next_words("");
    for (const HelpGroup& group : kHelpGroups) {
        text += fmt::format("\n{}\n", group.heading);
        for (const auto word : std::views::split(group.nouns, ' ')) {
            const std::string noun(word.begin(), word.end());
            if (std::erase(left, noun) > 0) text += noun_lines(noun);
        }
    }
    for (const std::string& noun : left) text += noun_lines(noun);
    text +=
        "\n"
        "First steps:   sealane demo up      then   sealane status\n"
        "More help:     sealane help topic   and    sealane help topic create\n"
        "The cluster:   -b HOST:PORT, --topology=FILE --cluster=NAME, or a profile; default "
        "127.0.0.1:9092\n"
        "Exit codes:    ";
    for (const char letter : exit_code_summary())
        text += letter == '\n' ? "\n               " : std::string(1, letter);
    return text + "\n";
}

// Flags that many commands share. The reference describes them once, under "NAME flags".
struct FlagGroup {
    std::string_view name;
    std::string_view anchor;
    std::vector<std::string> flags;
};

std::vector<FlagGroup> flag_groups() {
    return {
        {"Connection", "connection-flags", with_access()},
        {"Store", "store-flags", with_store_access({})},
    };
}

std::string markdown_flags(const std::vector<std::string>& names) {
    std::string list;
    for (const std::string& name : names) {
        const FlagSpec& flag = *find_flag(name);
        list += fmt::format("- `{}`: {}", flag_usage(flag), flag.meaning);
        list += has_default(flag) ? fmt::format("; default: `{}`\n", flag.default_value) : "\n";
    }
    return list;
}

// Describes the command's own flags, and only names those that belong to a group.
std::string markdown_command_flags(const CommandSpec& command) {
    std::vector<std::string> own = command.flags;
    std::string shared;
    for (const FlagGroup& group : flag_groups()) {
        std::vector<std::string> taken;
        for (const std::string& name : group.flags)
            if (std::erase(own, name) > 0) taken.push_back("`--" + name + "`");
        if (taken.size() == group.flags.size())
            shared += fmt::format("- [{} flags](#{})\n", group.name, group.anchor);
        else if (!taken.empty())
            shared += fmt::format("- [{}](#{})\n", fmt::join(taken, ", "), group.anchor);
    }
    return markdown_flags(own) + shared;
}

std::string markdown_command(const CommandSpec& command) {
    std::string text = fmt::format("\n## sealane {}\n", command.words);
    if (!command.arguments.empty())
        text += fmt::format("\n`sealane {} {}`\n", command.words, command.arguments);
    text += "\n" + command.summary + ".\n";
    if (!command.details.empty()) text += "\n" + command.details + "\n";
    if (!command.flags.empty()) text += "\n" + markdown_command_flags(command);
    return text;
}

}  // namespace

std::string_view exit_code_summary() {
    return "0 ok, 1 failed, 2 differences, 3 objective missed, 4 unreachable, 5 not trusted,\n"
           "10 unhealthy, 64 usage, 65 bad data, 78 bad configuration, 130 interrupted";
}

std::string command_list(const std::string& words) {
    std::string list;
    for (const CommandSpec& command : command_table())
        if (command.words.starts_with(words + " "))
            list += fmt::format("  {:<24} {}\n", command.words, command.summary);
    return list;
}

std::string help_text(const std::vector<std::string>& words) {
    if (words.empty()) return overview();
    const std::string wanted = fmt::format("{}", fmt::join(words, " "));
    const auto found = std::ranges::find(command_table(), wanted, &CommandSpec::words);
    if (found != command_table().end()) return command_help(*found);
    const std::string list = command_list(wanted);
    return list.empty() ? "" : "sealane " + wanted + "\n\n" + list;
}

std::string reference_markdown() {
    std::string text =
        "# Commands of `sealane`\n\nThis page is the output of `sealane reference`.\n";
    text += "\n## Flags of every command\n\n" + markdown_flags(global_flags());
    for (const FlagGroup& group : flag_groups())
        text += fmt::format("\n## {} flags\n\n{}", group.name, markdown_flags(group.flags));
    for (const CommandSpec& command : command_table()) text += markdown_command(command);
    return text;
}

}  // namespace sealane::topology
