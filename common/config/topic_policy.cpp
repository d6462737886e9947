#include "common/config/topic_policy.hpp"

#include "common/config/scalar.hpp"
#include "common/config/yaml.hpp"

#include <algorithm>

namespace sealane::config {

bool TopicPolicy::excludes(std::string_view setting) const {
    return std::ranges::any_of(exclude, [setting](const std::string& glob) {
        return glob_matches(glob, setting);
    });
}

bool TopicPolicy::follows(std::string_view setting) const {
    return sync && !excludes(setting) && !overrides.contains(std::string(setting));
}

bool TopicPolicy::replicates(std::string_view setting) const {
    const auto known = std::ranges::find(kReplicatedSettings, setting, &ReplicatedSetting::name);
    return known != kReplicatedSettings.end() && follows(setting);
}

std::string policy_lines(const TopicPolicy& policy, char separator) {
    const auto key = [separator](std::string words) {
        std::ranges::replace(words, ' ', separator);
        return "    " + words + ":";
    };
    std::string settings = policy.sync ? "" : "      sync: false\n";
    if (!policy.exclude.empty()) settings += "      exclude:\n";
    for (const std::string& glob : policy.exclude)
        settings += "        - " + yaml_quote(glob) + "\n";
    if (!policy.overrides.empty()) settings += "      override:\n";
    for (const auto& [name, value] : policy.overrides)
        settings += "        " + yaml_quote(name) + ": " + yaml_quote(value) + "\n";
    std::string lines = settings.empty() ? "" : key("topic config") + "\n" + settings;
    if (policy.replication_factor > 0)
        lines += key("replication factor") + " " + std::to_string(policy.replication_factor) + "\n";
    if (policy.alter_shared) lines += key("alter shared topics") + " true\n";
    return lines;
}

}  // namespace sealane::config
