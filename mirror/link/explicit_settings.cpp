#include "mirror/link/explicit_settings.hpp"

#include "common/config/pair_logs.hpp"
#include "common/config/pair_settings.hpp"

namespace sealane::mirror {
namespace {

bool lists_setting(const std::vector<Topics::Config>& settings, std::string_view name) {
    return std::ranges::count(settings, name, &Topics::Config::name) > 0;
}

bool is_explicit_at(const Topics::Topic& source, std::string_view name) {
    return lists_setting(source.configs, name) && !lists_setting(source.defaults, name);
}

// The replication settings of coordinator logs come from each cluster's own configuration.
bool shares_explicit_settings(const Topics::Topic& source) {
    return !config::is_pair_log(source.name) &&
           (lists_setting(source.configs, kAlwaysReportedByPairs) ||
            lists_setting(source.defaults, kAlwaysReportedByPairs));
}

}  // namespace

std::vector<std::string> with_pair_settings(std::vector<std::string> names, std::string_view pair) {
    if (pair.empty()) return names;
    for (const std::string_view name : config::kPairTopicSettings)
        if (std::ranges::count(names, name) == 0) names.emplace_back(name);
    return names;
}

bool has_pinned_default(const Topics::Topic& source, const TargetSettings& there) {
    return shares_explicit_settings(source) &&
           std::ranges::any_of(there, [&source](const auto& entry) {
               return entry.second.own && !is_explicit_at(source, entry.first);
           });
}

std::vector<SettingChange> to_match_explicit(
    const Topics::Topic& source, const config::TopicPolicy& policy, const TargetSettings& there
) {
    std::vector<SettingChange> changes;
    if (!shares_explicit_settings(source)) return changes;
    for (const auto& [name, value] : source.configs) {
        const auto found = there.find(name);
        const bool has_value = found != there.end() && found->second.value == value;
        if (!is_explicit_at(source, name) || (has_value && found->second.own)) continue;
        if (config::is_pair_topic_setting(name) || has_value) changes.push_back({name, value});
    }
    for (const auto& [name, setting] : there)
        if (setting.own && !is_explicit_at(source, name) &&
            (config::is_pair_topic_setting(name) || setting.equals_default))
            changes.push_back({name, std::nullopt});
    std::erase_if(changes, [&](const SettingChange& one) {
        return !policy.follows(one.name) || lists_setting(source.local_configs, one.name);
    });
    return changes;
}

}  // namespace sealane::mirror
