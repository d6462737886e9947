// sealane profile create, use, clear, list, delete.

#include "topology/cli/cluster_session.hpp"
#include "topology/cli/commands.hpp"
#include "topology/cli/environment.hpp"
#include "topology/cli/link_choice.hpp"
#include "topology/cli/output.hpp"
#include "topology/cli/pair_session.hpp"
#include "topology/cli/profiles.hpp"

#include <boost/json/array.hpp>
#include <boost/json/object.hpp>

#include <filesystem>

namespace sealane::topology {
namespace {

// Changes the profiles, and returns the sentence that reports it.
using ProfileChange = Result<std::string> (*)(const CommandContext&, Profiles&);

bool names_a_file(const std::string& flag) {
    return flag == "topology" || flag.starts_with("tls-") || flag == "sasl-secret-file" ||
           flag == "command-config";
}

std::string current_profile_text(const std::string& name) {
    const std::string variable = variable_overriding_profile();
    if (variable.empty()) return "commands use profile " + name + " from now on";
    return "profile " + name + " is current, but " + variable +
           " takes precedence; unset it, or add " + flags_text({{"profile", name}}) +
           " to commands";
}

Result<std::string> create_profile(const CommandContext& context, Profiles& profiles) {
    const Invocation& invocation = context.invocation;
    const std::string& name = invocation.arguments.front();
    if (name.empty()) return fail(ErrorCode::kBadConfig, "a profile needs a name");
    if (profiles.all.contains(name))
        return fail(
            ErrorCode::kBadConfig,
            "profile " + name + " exists; to replace it, first run: " +
                SuggestedCommand{"profile delete", {name}}.text({})
        );
    if (invocation.has("bootstrap") == invocation.has("topology"))
        return fail(
            ErrorCode::kBadConfig, "a profile needs either --bootstrap=HOST:PORT or --topology=FILE"
        );
    if (invocation.has("bootstrap") && (invocation.has("cluster") || invocation.has("listener")))
        return fail(
            ErrorCode::kBadConfig, "--cluster and --listener need --topology, not --bootstrap"
        );
    if (invocation.has("pair")) {
        if (invocation.has("bootstrap"))
            return fail(ErrorCode::kBadConfig, "--pair needs --topology, not --bootstrap");
        SEALANE_TRY(const Topology topology, command_topology(context));
        SEALANE_CHECK(named_pair(topology, invocation.text("pair")));
    }
    if (invocation.has("bootstrap") || invocation.has("cluster")) {
        SEALANE_CHECK(choose_cluster(invocation));
    } else {
        SEALANE_CHECK(command_topology(context));
    }
    Profile& profile = profiles.all[name];
    for (const std::string& flag : with_access({"pair"})) {
        if (!invocation.has(flag)) continue;
        const std::string value = invocation.text(flag);
        profile[flag] = names_a_file(flag) ? std::filesystem::absolute(value).string() : value;
    }
    profiles.current = name;
    return "profile " + name + " is saved; " + current_profile_text(name);
}

Result<std::string> use_profile(const CommandContext& context, Profiles& profiles) {
    profiles.current = context.invocation.arguments.front();
    SEALANE_CHECK(profiles.named(profiles.current));
    return current_profile_text(profiles.current);
}

Result<std::string> clear_profile(const CommandContext& /*context*/, Profiles& profiles) {
    profiles.current.clear();
    return "commands use no profile from now on";
}

Result<std::string> delete_profile(const CommandContext& context, Profiles& profiles) {
    const std::string& name = context.invocation.arguments.front();
    SEALANE_CHECK(profiles.named(name));
    profiles.all.erase(name);
    if (profiles.current == name) profiles.current.clear();
    return "profile " + name + " is deleted";
}

template <ProfileChange kChange>
runtime::Task<ExitCode> change_profiles(CommandContext context) {
    auto profiles = load_profiles();
    if (!profiles) co_return refused(profiles.error());
    const auto done = kChange(context, *profiles);
    if (!done) co_return refused(done.error());
    if (const Status saved = save_profiles(*profiles); !saved) co_return refused(saved.error());
    note(*done);
    co_return ExitCode::kOk;
}

runtime::Task<ExitCode> list_profiles(CommandContext context) {
    const auto profiles = load_profiles();
    if (!profiles) co_return refused(profiles.error());
    Table table({"PROFILE", "CURRENT", "FLAGS"});
    boost::json::array rows;
    for (const auto& [name, profile] : profiles->all) {
        CommandFlags flags;
        boost::json::object values;
        for (const auto& [flag, value] : profile) {
            flags.push_back({flag, value});
            values[flag] = value;
        }
        const bool is_current = name == profiles->current;
        table.row({name, is_current ? "yes" : "", flags_text(flags)});
        rows.push_back(boost::json::object{
            {"profile", name}, {"current", is_current}, {"flags", std::move(values)}
        });
    }
    if (context.invocation.json()) {
        print_json(boost::json::object{{"profiles", std::move(rows)}});
    } else {
        print(table.text());
    }
    co_return ExitCode::kOk;
}

}  // namespace

std::vector<CommandSpec> profile_commands() {
    return {
        {.words = "profile create",
         .arguments = "NAME",
         .summary = "Save the flags that choose a cluster or a pair as a profile, and use it",
         .details =
             "sealane profile create staging -b kafka1:9093 --tls-ca=ca.crt\n"
             "sealane profile create prod --topology=prod.yaml --pair=main\n"
             "The current profile applies to every command that names no topology and no address, "
             "by a flag\n"
             "or by a variable. --profile or SEALANE_PROFILE chooses another one. Profiles are "
             "kept in\n"
             "~/.config/sealane/profiles.json, which names the files of secrets and holds none.",
         .flags = with_access({"pair"}),
         .arguments_min = 1,
         .arguments_max = 1,
         .body = change_profiles<create_profile>},
        {.words = "profile use",
         .arguments = "PROFILE",
         .summary = "Make a profile the current one",
         .details = "",
         .flags = {},
         .arguments_min = 1,
         .arguments_max = 1,
         .body = change_profiles<use_profile>},
        {.words = "profile clear",
         .arguments = "",
         .summary = "Stop using the current profile, and keep it",
         .details = "",
         .flags = {},
         .body = change_profiles<clear_profile>},
        {.words = "profile list",
         .arguments = "",
         .summary = "List the saved profiles",
         .details = "",
         .flags = {},
         .body = list_profiles},
        {.words = "profile delete",
         .arguments = "PROFILE",
         .summary = "Delete a profile",
         .details = "",
         .flags = {},
         .arguments_min = 1,
         .arguments_max = 1,
         .body = change_profiles<delete_profile>},
    };
}

}  // namespace sealane::topology
