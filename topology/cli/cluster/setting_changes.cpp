#include "topology/cli/cluster/setting_changes.hpp"

#include "common/config/problems.hpp"
#include "topology/cli/name_value.hpp"
#include "topology/cli/output.hpp"

namespace sealane::topology {

Result<std::vector<client::ConfigChange>> setting_changes(
    std::span<const std::string> settings, const Invocation& invocation
) {
    std::vector<client::ConfigChange> changes;
    for (const std::string& text : settings) {
        SEALANE_TRY(const auto setting, parse_name_value(text));
        changes.push_back({.key = setting.first, .value = setting.second});
    }
    for (const std::string& name : invocation.list("unset"))
        changes.push_back(
            {.key = name,
             .operation = client::ConfigChange::Operation::kDelete,
             .value = std::nullopt}
        );
    return changes;
}

runtime::Task<Error> with_nearest_setting(
    ClusterSession& session,
    client::ConfigResource example,
    std::vector<std::string> typed,
    Error error
) {
    if (error.code() != ErrorCode::kInvalidConfig && error.code() != ErrorCode::kInvalidRequest)
        co_return error;
    client::Admin admin(session.cluster);
    const auto known = co_await admin.describe_configs(std::move(example), session.deadline);
    if (!known) co_return error;
    std::vector<std::string_view> names;
    for (const auto& entry : *known) names.push_back(entry.first);
    for (const std::string& name : typed) {
        const std::string near = config::nearest(name, names);
        if (!near.empty() && near != name && error.detail().contains(name))
            co_return Error(error.code(), error.detail() + "; did you mean '" + near + "'?");
    }
    co_return error;
}

void note_if_without_effect(config::SettingOf resource, const std::string& name) {
    const std::string reason(config::why_without_effect(resource, name));
    if (!reason.empty())
        note("warning: " + name + " has no effect on Sealane's brokers: " + reason);
}

runtime::Task<Result<ExitCode>> change_settings(
    ClusterSession& session,
    client::ConfigResource resource,
    client::ConfigResource example,
    std::string what,
    std::vector<client::ConfigChange> changes
) {
    client::Admin admin(session.cluster);
    const config::SettingOf kind{std::to_underlying(resource.type)};
    const Status done =
        co_await admin.alter_configs(std::move(resource), changes, session.deadline);
    std::vector<std::string> names;
    for (const client::ConfigChange& change : changes) {
        names.push_back(change.key);
        if (done)
            note(
                what + " in " + session.name + ": " + change.key +
                (change.value ? "=" + *change.value : " has its default again")
            );
        if (done && change.value) note_if_without_effect(kind, change.key);
    }
    if (done) co_return ExitCode::kOk;
    co_return fail(
        co_await with_nearest_setting(session, std::move(example), std::move(names), done.error())
    );
}

}  // namespace sealane::topology
