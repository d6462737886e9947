#include "topology/cli/help.hpp"

#include "common/base/words.hpp"
#include "topology/cli/aliases.hpp"
#include "topology/cli/backup/backup_store.hpp"
#include "topology/cli/cluster_session.hpp"
#include "topology/cli/command.hpp"
#include "topology/cli/flags.hpp"
#include "topology/cli/spellings.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <map>

namespace sealane::topology {
namespace {

// Each group but the last is a folder of topology/cli.
struct HelpGroup {
    std::string_view heading;
    std::string_view nouns;   // the first words of all its commands
    std::string_view common;  // the commands that the overview shows
};
constexpr auto kHelpGroups = std::to_array<HelpGroup>({
    {"Get started", "demo profile", "demo up,demo down"},
    {"Deploy", "topology", "init,plan,apply"},
    {"Monitor", "status explain events console debug", "status,explain,events,console"},
    {"Recover (NAME is a pair, a link or a site)",
     "switchover failover rejoin failback salvage drill",
     "switchover,failover,rejoin,failback,salvage list,drill run"},
    {"Replication", "pair link", "pair client-config,link list,link verify"},
    {"Backups", "backup", "backup list,backup restore"},
    {"Topics and consumers",
     "topic group transaction client",
     "topic list,topic create,topic describe,topic produce,topic consume,group describe,group reset"
    },
    {"Clusters", "cluster", "cluster info,cluster config set"},
    {"Security", "domain user acl quota", "domain init,user create,acl add"},
    {"Other", "completion reference version", ""},
});

// --down also checks that the cluster is silent. A message names this flag where only it helps.
constexpr std::string_view kHiddenFlag = "other-side-is-off";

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
    for (const std::string& name : command.flags)
        if (name != kHiddenFlag) text += flag_line(command, *find_flag(name));
    text += "\nFlags of every command\n";
    for (const std::string& name : global_flags()) text += flag_line(command, *find_flag(name));
    return text;
}

std::string summary_line(std::string_view words, std::string_view summary) {
    return fmt::format("  {:<24} {}\n", words, summary);
}

std::string overview() {
    std::string text =
        "sealane: manage clusters, replication between them, and disaster recovery\n"
        "\n"
        "usage: sealane COMMAND [ARGUMENT ...] [--flag=value ...]\n";
    for (const HelpGroup& group : kHelpGroups) {
        if (!group.common.empty()) text += fmt::format("\n{}\n", group.heading);
        for (std::string words : words_of(group.common, ',')) {
            const CommandSpec* const command = command_called(words);
            SEALANE_ASSERT(command != nullptr);
            if (!command->words.contains(' '))
                words += " " + command->arguments.substr(0, command->arguments.find(' '));
            text += fmt::format("  {:<19} {}\n", words, command->summary);
        }
    }
    text +=
        "\n"
        "More help:     sealane help --all, sealane help topic, sealane help failover\n"
        "The topology:  --topology=FILE, SEALANE_TOPOLOGY or a profile; default: that of the demo\n"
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

// The flags that several commands take and that none of `groups` has, sorted by name.
std::vector<std::string> other_shared_flags(const std::vector<FlagGroup>& groups) {
    std::map<std::string, int> takers;
    for (const CommandSpec& command : command_table())
        for (const std::string& name : command.flags) ++takers[name];
    for (const FlagGroup& group : groups)
        for (const std::string& name : group.flags) takers.erase(name);
    std::vector<std::string> names;
    for (const auto& [name, count] : takers)
        if (count > 1) names.push_back(name);
    return names;
}

std::vector<FlagGroup> flag_groups() {
    std::vector<FlagGroup> groups{
        {"Connection", "connection-flags", with_access()},
        {"Store", "store-flags", with_store_access({})},
    };
    groups.push_back({"Other shared", "other-shared-flags", other_shared_flags(groups)});
    return groups;
}

// The manual needs the details of these commands, because no guide has them. Those of the others
// are only in the help and the manual page.
constexpr auto kDetailedInReference = std::to_array<std::string_view>({
    "cluster config set",
    "cluster reassign apply",
    "group reset",
    "link renew",
    "link resend",
    "topic consume",
    "topic produce",
    "topology apply",
    "topology drift",
    "topology init",
    "topology plan",
    "user import",
});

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
    if (std::ranges::count(kDetailedInReference, std::string_view(command.words)) > 0)
        text += "\n" + command.details + "\n";
    if (!command.flags.empty()) text += "\n" + markdown_command_flags(command);
    return text;
}

std::string markdown_aliases() {
    std::string text =
        "\n## Aliases\n\n`ls` stands for `list`, and `security` may stand before `user` and `acl`. "
        "Before a recovery verb, `pair`, `link` or\n`site` chooses among things that have the same "
        "name. The style of Kafka's scripts works too, as in `sealane topics --describe --topic "
        "orders`.\n\n"
        "| Command | Aliases |\n|---|---|\n";
    for (const CommandSpec& command : command_table()) {
        std::vector<std::string_view> names;
        for (const CommandAlias& alias : command_aliases())
            if (alias.command == command.words) names.push_back(alias.words);
        if (!names.empty())
            text += fmt::format("| `{}` | `{}` |\n", command.words, fmt::join(names, "`, `"));
    }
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
            list += summary_line(command.words, command.summary);
    for (const CommandAlias& alias : command_aliases())
        if (!alias.arguments.empty() && alias.words.starts_with(words + " "))
            list += summary_line(alias.words, fmt::format("Alias of `sealane {}`", alias.command));
    return list;
}

std::string all_commands_text() {
    std::string text;
    for (const HelpGroup& group : kHelpGroups) {
        text += fmt::format("{}\n", group.heading);
        for (const std::string& noun : words_of(group.nouns, ' '))
            for (const CommandSpec& command : command_table())
                if ((command.words + " ").starts_with(noun + " "))
                    text += summary_line(command.words, command.summary);
        text += "\n";
    }
    return text + "Aliases\n" + alias_list();
}

std::string alias_list() {
    std::string list;
    for (const CommandAlias& alias : command_aliases())
        list += summary_line(alias.words, alias.command);
    return list;
}

std::string help_text(const std::vector<std::string>& words) {
    if (words.empty()) return overview();
    const std::string wanted = fmt::format("{}", fmt::join(words, " "));
    if (const CommandSpec* const command = command_called(wanted)) return command_help(*command);
    const std::string list = command_list(wanted);
    return list.empty() ? "" : "sealane " + wanted + "\n\n" + list;
}

std::string reference_markdown() {
    std::string text =
        "# Commands of `sealane`\n\n"
        "This page is the output of `sealane reference`, and lists every command and flag.\n"
        "`sealane help COMMAND` and `man sealane` describe each command in full.\n";
    text += "\n## Flags of every command\n\n" + markdown_flags(global_flags());
    for (const FlagGroup& group : flag_groups())
        text += fmt::format("\n## {} flags\n\n{}", group.name, markdown_flags(group.flags));
    for (const CommandSpec& command : command_table()) text += markdown_command(command);
    return text + markdown_aliases();
}

}  // namespace sealane::topology
