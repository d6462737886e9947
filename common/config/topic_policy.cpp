#include "common/config/topic_policy.hpp"

#include "common/config/scalar.hpp"
#include "common/config/yaml.hpp"

#include <algorithm>

namespace sealane::config {

TopicPolicy TopicPolicy::for_topic(const std::string& target) const {
    TopicPolicy policy{
        sync, exclude, overrides, replication_factor, alter_shared, follow_retention
    };
    if (const auto found = declared.find(target); found != declared.end())
        for (const auto& [name, value] : found->second) policy.exclude.push_back(name);
    return policy;
}

bool TopicPolicy::declares_retention(const std::string& target) const {
    const auto found = declared.find(target);
    return found != declared.end() &&
           (found->second.contains("retention.ms") || found->second.contains("retention.bytes"));
}

std::int32_t TopicPolicy::partitions_of(const std::string& target) const {
    return declared_partitions.contains(target) ? declared_partitions.at(target) : 0;
}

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
    if (policy.follow_retention) settings += "  " + key("follow retention") + " true\n";
    std::string lines = settings.empty() ? "" : key("topic config") + "\n" + settings;
    if (policy.replication_factor > 0)
        lines += key("replication factor") + " " + std::to_string(policy.replication_factor) + "\n";
    if (policy.alter_shared) lines += key("alter shared topics") + " true\n";
    if (!policy.declared.empty()) lines += key("declared topics") + "\n";
    for (const auto& [topic, values] : policy.declared) {
        lines += "      - name: " + yaml_quote(topic) + "\n        config:\n";
        for (const auto& [name, value] : values)
            lines += "          " + yaml_quote(name) + ": " + yaml_quote(value) + "\n";
    }
    return lines;
}

}  // namespace sealane::config
