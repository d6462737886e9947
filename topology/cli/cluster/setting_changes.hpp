#pragma once
// Changing the settings of a topic, a group or brokers, with a suggestion for a mistyped name.

#include "common/client/admin.hpp"
#include "common/config/ineffective_settings.hpp"
#include "topology/cli/cluster_session.hpp"

#include <span>

namespace sealane::topology {

// The changes that `settings` (NAME=VALUE) and --unset ask for.
[[nodiscard]] Result<std::vector<client::ConfigChange>> setting_changes(
    std::span<const std::string> settings, const Invocation& invocation
);

// Adds "did you mean" to a refusal if one of the `typed` names is nearly a setting of `example`.
[[nodiscard]] runtime::Task<Error> with_nearest_setting(
    ClusterSession& session,
    client::ConfigResource example,
    std::vector<std::string> typed,
    Error error
);

// Warns if Sealane stores the setting but does not act on it.
void note_if_without_effect(config::SettingOf resource, const std::string& name);

// Applies the changes and reports each one. `what` names the resource: "topic orders". `example`
// is a resource that lists every setting.
[[nodiscard]] runtime::Task<Result<ExitCode>> change_settings(
    ClusterSession& session,
    client::ConfigResource resource,
    client::ConfigResource example,
    std::string what,
    std::vector<client::ConfigChange> changes
);

}  // namespace sealane::topology
