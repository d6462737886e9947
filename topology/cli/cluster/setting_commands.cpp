// sealane cluster config list, get, set: the settings of brokers.

#include "common/config/pair_settings.hpp"
#include "common/config/problems.hpp"
#include "topology/cli/cluster/cluster_command.hpp"
#include "topology/cli/cluster/log_levels.hpp"
#include "topology/cli/cluster/pair_setting_forms.hpp"
#include "topology/cli/cluster/setting_changes.hpp"
#include "topology/cli/commands.hpp"
#include "topology/cli/output.hpp"
#include "topology/cli/topology_source.hpp"

#include <boost/json/array.hpp>
#include <boost/json/object.hpp>

#include <algorithm>

namespace sealane::topology {
namespace {

using runtime::Task;

constexpr std::size_t kBrokerSettingsMax = 100;

// The broker that --broker names, or else the one with the lowest ID.
Task<Result<client::ConfigResource>> asked_broker(ClusterSession& session) {
    const Invocation& invocation = session.context.invocation;
    client::Admin admin(session.cluster);
    SEALANE_CO_TRY(const auto cluster, co_await admin.describe_cluster(session.deadline));
    std::optional<BrokerId> chosen;
    std::string ids;
    for (const client::BrokerInfo& broker : cluster.brokers) {
        ids += (ids.empty() ? "" : ", ") + std::to_string(broker.id.value);
        const bool fits =
            !invocation.has("broker") || invocation.number("broker") == broker.id.value;
        if (fits && (!chosen || broker.id < *chosen)) chosen = broker.id;
    }
    if (!chosen)
        co_return fail(
            ErrorCode::kBrokerNotAvailable,
            "broker " + invocation.text("broker") + " is not among the live brokers: " + ids
        );
    co_return client::ConfigResource{
        client::ConfigResource::Type::kBroker, std::to_string(chosen->value)
    };
}

std::string source_of_setting(const client::ConfigEntry& entry) {
    if (entry.changed_live) return "dynamic";
    return entry.is_default ? "default" : "file";
}

boost::json::object setting_json(const std::string& name, const client::ConfigEntry& entry) {
    return {
        {"name", name},
        {"value", entry.value ? boost::json::value(*entry.value) : boost::json::value()},
        {"source", source_of_setting(entry)},
        {"read_only", entry.read_only},
        {"sensitive", entry.sensitive}
    };
}

std::string setting_value_text(const client::ConfigEntry& entry) {
    return entry.sensitive ? "(hidden)" : entry.value.value_or("");
}

Task<Result<ExitCode>> list_broker_settings(ClusterSession& session) {
    const Invocation& invocation = session.context.invocation;
    SEALANE_CO_TRY(const auto broker, co_await asked_broker(session));
    client::Admin admin(session.cluster);
    SEALANE_CO_TRY(const auto settings, co_await admin.describe_configs(broker, session.deadline));
    Table table({"SETTING", "SOURCE", "READ-ONLY", "VALUE"});
    boost::json::array rows;
    for (const auto& [name, entry] : settings) {
        if (entry.is_default && !invocation.enabled("all")) continue;
        table.row(
            {name, source_of_setting(entry), entry.read_only ? "yes" : "", setting_value_text(entry)
            }
        );
        rows.push_back(setting_json(name, entry));
    }
    if (invocation.json()) {
        print_json(boost::json::object{
            {"cluster", session.name},
            {"broker", std::stoi(broker.name)},
            {"settings", std::move(rows)}
        });
    } else {
        print("broker " + broker.name + " in " + session.name + "\n" + table.text());
    }
    co_return ExitCode::kOk;
}

Error no_such_broker_setting(
    const ClusterSession& session, const std::string& name, const auto& settings
) {
    std::vector<std::string_view> names;
    for (const auto& entry : settings) names.push_back(entry.first);
    const std::string near = config::nearest(name, names);
    return {
        ErrorCode::kInvalidConfig,
        "brokers have no setting '" + name + "'; " +
            (near.empty() ? "see: " + session.line_of({"cluster config list", {}, {{"all"}}})
                          : "did you mean: " + session.line_of({"cluster config get", {near}}))
    };
}

Task<Result<ExitCode>> get_broker_setting(ClusterSession& session) {
    const std::string& name = session.context.invocation.arguments.front();
    SEALANE_CO_TRY(const auto broker, co_await asked_broker(session));
    client::Admin admin(session.cluster);
    SEALANE_CO_TRY(auto settings, co_await admin.describe_configs(broker, session.deadline));
    if (is_log_level(name)) {
        SEALANE_CO_TRY(
            settings[name], co_await read_log_level(session, BrokerId(std::stoi(broker.name)), name)
        );
    }
    const auto found = settings.find(name);
    if (found == settings.end()) co_return fail(no_such_broker_setting(session, name, settings));
    if (session.context.invocation.json()) {
        print_json(setting_json(name, found->second));
    } else {
        print(setting_value_text(found->second) + "\n");
    }
    co_return ExitCode::kOk;
}

// A broker advises editing its file, which the next `topology apply` would overwrite.
Task<Error> with_topology_advice(
    ClusterSession& session,
    client::ConfigResource broker,
    std::vector<std::string> names,
    Error error
) {
    if (error.code() != ErrorCode::kInvalidRequest) co_return error;
    client::Admin admin(session.cluster);
    const auto known = co_await admin.describe_configs(std::move(broker), session.deadline);
    for (const std::string& name : names) {
        if (!known || !known->contains(name) || !known->at(name).read_only) continue;
        const bool is_of_pair =
            session.context.invocation.has("pair") && config::is_pair_broker_setting(name);
        co_return Error(
            error.code(),
            error.detail() + "\nIf the topology deploys these brokers, add " + name +
                " to the `options` of the " + (is_of_pair ? "pair" : "cluster") +
                " instead, and run: " + SuggestedCommand{"topology apply"}.text()
        );
    }
    co_return error;
}

Task<Result<ExitCode>> set_broker_settings(ClusterSession& session) {
    const Invocation& invocation = session.context.invocation;
    std::vector<std::string> settings = invocation.arguments;
    if (settings.size() == 2 && !settings[0].contains('='))
        settings = {settings[0] + "=" + settings[1]};
    SEALANE_CO_TRY(auto changes, setting_changes(settings, invocation));
    if (changes.empty())
        co_return fail(
            ErrorCode::kBadConfig,
            "name a setting, as in: " +
                session.line_of({"cluster config set", {"log.retention.ms", "86400000"}})
        );
    SEALANE_CO_TRY(const auto broker, co_await asked_broker(session));
    if (std::ranges::any_of(changes, is_log_level, &client::ConfigChange::key))
        co_return co_await change_log_levels(session, std::move(changes));
    if (invocation.has("unset")) {  // a broker accepts the removal of any name
        client::Admin admin(session.cluster);
        SEALANE_CO_TRY(const auto known, co_await admin.describe_configs(broker, session.deadline));
        for (const std::string& name : invocation.list("unset"))
            if (!known.contains(name)) co_return fail(no_such_broker_setting(session, name, known));
    }
    const bool is_one = invocation.has("broker");
    const client::ConfigResource resource{broker.type, is_one ? broker.name : ""};
    const std::string what = is_one ? "broker " + broker.name : "all brokers";
    std::vector<std::string> names;
    for (const client::ConfigChange& change : changes) names.push_back(change.key);
    auto code = co_await change_settings(session, resource, broker, what, std::move(changes));
    if (code) note_one_sided_change(session, names);
    if (!code && has_topology(invocation))
        co_return fail(co_await with_topology_advice(session, broker, names, code.error()));
    co_return code;
}

}  // namespace

std::vector<CommandSpec> setting_commands() {
    return {
        reading_at_primary(cluster_command({
            .words = "config list",
            .summary = "List the settings of a broker",
            .details = "Without --broker, the broker with the lowest ID is asked. SOURCE is "
                       "default, file, or dynamic for a\n"
                       "setting that was changed while the cluster runs. A read-only setting is "
                       "changed in the broker's file.",
            .flags = {"broker", "all"},
            .body = list_broker_settings,
        })),
        reading_at_primary(cluster_command({
            .words = "config get",
            .arguments = "NAME",
            .summary = "Print the value of one broker setting",
            .flags = {"broker"},
            .arguments_min = 1,
            .arguments_max = 1,
            .body = get_broker_setting,
        })),
        changing_both_clusters(cluster_command({
            .words = "config set",
            .arguments = "[NAME=VALUE ...]",
            .summary = "Change settings of all brokers, or of one, while they run",
            .details =
                "sealane cluster config set log.retention.ms=86400000 --unset=log.retention.bytes\n"
                "One setting may also be written as NAME VALUE. A change outlasts restarts and "
                "overrides the files.\n"
                "With --pair, it changes both clusters of the pair, and so also their topics "
                "outside the pair.\n"
                "log.level=debug and log.level.LOGGER=debug change log levels, only until a broker "
                "restarts.",
            .flags = {"broker", "unset"},
            .arguments_max = kBrokerSettingsMax,
            .body = set_broker_settings,
        })),
    };
}

}  // namespace sealane::topology
