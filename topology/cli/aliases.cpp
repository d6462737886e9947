#include "topology/cli/aliases.hpp"

#include "common/base/assert.hpp"
#include "common/base/words.hpp"

#include <algorithm>
#include <array>
#include <list>

namespace sealane::topology {
namespace {

// Besides these, `list` may be `ls`, and `security` may stand before `user` and `acl`.
constexpr auto kCommandAliases = std::to_array<CommandAlias>({
    {"init", "topology init"},
    {"plan", "topology plan"},
    {"apply", "topology apply"},
    {"pair switchover",
     "switchover",
     "PAIR [CLUSTER]",
     "topology yes abort down force other-side-is-off delete-stale-copies"},
    {"link switchover",
     "switchover",
     "LINK",
     "topology yes abort down force other-side-is-off delete-stale-copies topic"},
    {"site switchover", "switchover", "DATACENTER", "topology yes delete-stale-copies"},
    {"pair failover",
     "failover",
     "PAIR [CLUSTER]",
     "topology yes down force other-side-is-off was-waived"},
    {"link failover", "failover", "LINK", "topology yes down force other-side-is-off was-waived"},
    {"site failover",
     "failover",
     "DATACENTER",
     "topology yes down force other-side-is-off was-waived"},
    {"pair rejoin", "rejoin", "PAIR", "topology yes"},
    {"link rejoin", "rejoin", "LINK", "topology yes topic"},
    {"site rejoin", "rejoin", "DATACENTER", "topology yes"},
    {"pair failback", "failback", "PAIR", "topology yes abort delete-stale-copies"},
    {"link failback", "failback", "LINK", "topology yes abort delete-stale-copies"},
    {"site failback", "failback", "DATACENTER", "topology yes delete-stale-copies"},
    {"pair verify", "link verify", "PAIR", "topology records since until"},
    {"pair list", "pair status"},
    {"cluster list", "status"},
    {"broker list", "cluster brokers"},
    {"produce", "topic produce"},
    {"consume", "topic consume"},
    {"topic info", "topic describe"},
    {"topic alter", "topic set"},
    {"topic alter-config", "topic set"},
    {"topic add-partitions", "topic grow"},
    {"topic trim-prefix", "topic trim"},
    {"group seek", "group reset"},
    {"group reset-offsets", "group reset"},
    {"group offset-delete", "group delete-offsets"},
    {"cluster logdirs describe", "cluster disk"},
    {"user update", "user set"},
    {"acl create", "acl add"},
    {"acl delete", "acl remove"},
    {"acl user create", "user create"},
    {"acl user list", "user list"},
    {"acl user delete", "user delete"},
    {"cluster metadata", "cluster info"},
    {"cluster status", "cluster info"},
    {"cluster txn list", "transaction list"},
    {"cluster quotas describe", "quota list"},
});

// The names of Kafka's scripts, and other plurals.
constexpr auto kNounAliases = std::to_array<std::pair<std::string_view, std::string_view>>({
    {"acls", "acl"},
    {"consumer-groups", "group"},
    {"groups", "group"},
    {"links", "link"},
    {"pairs", "pair"},
    {"quotas", "quota"},
    {"topics", "topic"},
    {"transactions", "transaction"},
    {"users", "user"},
});

const CommandSpec* command_of_alias(const CommandAlias& alias) {
    const auto found = std::ranges::find(command_table(), alias.command, &CommandSpec::words);
    SEALANE_ASSERT(found != command_table().end());
    if (alias.arguments.empty()) return &*found;
    static std::list<CommandSpec> narrowed;
    CommandSpec& command = narrowed.emplace_back(*found);
    command.words = alias.words;
    command.arguments = alias.arguments;
    command.flags = words_of(alias.flags, ' ');
    command.arguments_min = 1;
    command.arguments_max = words_of(alias.arguments, ' ').size();
    return &command;
}

std::vector<CommandName> all_command_names() {
    std::vector<CommandName> names;
    for (const CommandSpec& command : command_table()) names.push_back({command.words, &command});
    for (const CommandAlias& alias : kCommandAliases)
        names.push_back({std::string(alias.words), command_of_alias(alias)});
    for (const CommandName& name : std::vector(names))
        if (name.words.ends_with(" list"))
            names.push_back({name.words.substr(0, name.words.rfind(' ')) + " ls", name.command});
    for (const CommandName& name : std::vector(names))
        if (name.words.starts_with("user ") || name.words.starts_with("acl "))
            names.push_back({"security " + name.words, name.command});
    return names;
}

}  // namespace

std::span<const CommandAlias> command_aliases() {
    return kCommandAliases;
}

const std::vector<CommandName>& command_names() {
    static const std::vector<CommandName> names = all_command_names();
    return names;
}

std::string own_noun(std::string_view typed) {
    const auto found =
        std::ranges::find(kNounAliases, typed, [](const auto& one) { return one.first; });
    return std::string(found == kNounAliases.end() ? typed : found->second);
}

const CommandSpec* command_called(std::string_view words) {
    const auto found = std::ranges::find(command_names(), words, &CommandName::words);
    return found == command_names().end() ? nullptr : found->command;
}

}  // namespace sealane::topology
