#include "topology/cli/environment.hpp"

#include "topology/cli/client_file.hpp"
#include "topology/cli/cluster_session.hpp"
#include "topology/cli/flags.hpp"
#include "topology/cli/pair_choice.hpp"
#include "topology/cli/profiles.hpp"

#include <algorithm>
#include <array>
#include <cstdlib>

namespace sealane::topology {
namespace {

constexpr std::array<std::string_view, 4> kByTopology{"topology", "cluster", "listener", "pair"};

bool is_by_topology(std::string_view flag) {
    return std::ranges::find(kByTopology, flag) != kByTopology.end();
}

std::string variable_of(std::string_view flag) {
    std::string name = "SEALANE_";
    for (const char c : flag) name += c == '-' ? '_' : static_cast<char>(c & ~0x20);
    return name;
}

std::string value_of_variable(const std::string& name) {
    const char* const value = std::getenv(name.c_str());
    return value == nullptr ? "" : value;
}

Profile flags_of_variables() {
    Profile flags;
    for (const std::string& flag : with_access({"pair"}))
        if (std::string value = value_of_variable(variable_of(flag)); !value.empty())
            flags[flag] = std::move(value);
    return flags;
}

// A cluster, link or drill that was named already takes precedence over an inherited pair.
bool inherits_pair(const CommandSpec& command, const Invocation& invocation) {
    if (command.words == "drill run")
        return invocation.arguments.empty() && !invocation.has("link");
    return targets_pair_or_cluster(command) && !invocation.has("cluster");
}

void add_missing_flags(const CommandSpec& command, const Profile& more, Invocation& invocation) {
    const std::vector<std::string> access = with_access();
    const auto typed = [&](bool by_topology) {
        return std::ranges::any_of(access, [&](const std::string& flag) {
            return is_by_topology(flag) == by_topology && invocation.has(flag);
        });
    };
    const bool only_topology = typed(true) || invocation.has("pair");
    // A drill takes the SASL flags for the listeners of its topology's pair.
    const bool only_addresses = typed(false) && command.takes("bootstrap");
    const bool takes_pair = inherits_pair(command, invocation) && !more.contains("bootstrap");
    for (const auto& [flag, value] : more) {
        if (flag == "pair" && !takes_pair) continue;
        const bool other_way = is_by_topology(flag) ? only_addresses : only_topology;
        if (!other_way && command.takes(flag) && !invocation.has(flag))
            invocation.flags[flag].push_back(value);
    }
}

bool names_its_place(const Invocation& invocation) {
    return invocation.has("topology") || invocation.has("bootstrap") || invocation.has("home");
}

Status add_named_profile(
    const CommandSpec& command, const std::string& name, Invocation& invocation
) {
    SEALANE_TRY(const Profiles saved, load_profiles());
    SEALANE_TRY(const Profile profile, saved.named(name));
    add_missing_flags(command, profile, invocation);
    // Otherwise the command would work on the demo or on the local broker.
    if (!invocation.has("topology") && !invocation.has("bootstrap"))
        return fail(
            ErrorCode::kBadConfig,
            "profile " + name + " names " +
                (profile.contains("topology") ? "a topology" : "addresses") +
                ", which this command cannot use with these flags"
        );
    return {};
}

}  // namespace

Status add_environment(const CommandSpec& command, Invocation& invocation) {
    const bool names_client_file = invocation.has("command-config");
    SEALANE_CHECK(add_client_file(command, invocation));
    // The demo has a topology of its own, and a profile holds only what was typed.
    if (command.words.starts_with("demo ") || command.words.starts_with("profile ") ||
        !command.takes("topology"))
        return {};
    std::string name = invocation.text("profile");
    if (name.empty() && invocation.has("profile"))
        return fail(ErrorCode::kBadConfig, "--profile is empty; see: sealane profile list");
    if (name.empty() && !names_its_place(invocation)) name = value_of_variable("SEALANE_PROFILE");
    invocation.flags.erase("profile");
    if (!name.empty()) return add_named_profile(command, name, invocation);
    add_missing_flags(command, flags_of_variables(), invocation);
    if (!names_client_file) SEALANE_CHECK(add_client_file(command, invocation));
    if (names_its_place(invocation) || !value_of_variable("SEALANE_DEMO_HOME").empty()) return {};
    SEALANE_TRY(const Profiles saved, load_profiles());
    if (saved.current.empty()) return {};
    SEALANE_TRY(const Profile profile, saved.named(saved.current));
    add_missing_flags(command, profile, invocation);
    return {};
}

std::string variable_overriding_profile() {
    for (const char* name :
         {"SEALANE_PROFILE", "SEALANE_BOOTSTRAP", "SEALANE_TOPOLOGY", "SEALANE_DEMO_HOME"})
        if (!value_of_variable(name).empty()) return name;
    return "";
}

CommandFlags flags_to_repeat(const Invocation& invocation, const std::vector<std::string>& names) {
    CommandFlags flags;
    for (const std::string& name : names) {
        if (!invocation.has(name)) continue;
        const bool is_variable =
            name != "home" && invocation.text(name) == value_of_variable(variable_of(name));
        if (!is_variable) flags.push_back({name, invocation.text(name)});
    }
    return flags;
}

CommandFlags command_place(const CommandSpec& command, const Invocation& invocation) {
    // The demo works on its own copy of the file that it was given.
    if (command.words.starts_with("demo ")) return flags_to_repeat(invocation, {"home"});
    // The console's commands are pasted into other shells, so it names the place itself.
    if (command.words == "console") return {};
    Invocation named = invocation;
    if (command.arguments == "[FILE]" && !invocation.arguments.empty())
        named.flags["topology"] = {invocation.arguments.front()};
    return flags_to_repeat(named, {named.has("topology") ? "topology" : "home"});
}

}  // namespace sealane::topology
