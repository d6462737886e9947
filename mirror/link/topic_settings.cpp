#include "mirror/link/topic_settings.hpp"

#include "common/config/pair_logs.hpp"
#include "common/kafka/messages/mirror_restore.hpp"

#include <algorithm>

namespace sealane::mirror {
namespace {

// No policy applies to this setting, because a failover must not open an incomplete topic.
constexpr config::ReplicatedSetting kRestoreMark{kafka::kUnfinishedRestore};

constexpr auto kStandbyProducerSettings = std::to_array<std::string_view>({
    "compression.gzip.level",
    "compression.lz4.level",
    "compression.zstd.level",
    "max.decompressed.message.bytes",
});

const config::ReplicatedSetting* replicated_setting(std::string_view name) {
    if (name == kRestoreMark.name) return &kRestoreMark;
    const auto& all = config::kReplicatedSettings;
    const auto found = std::ranges::find(all, name, &config::ReplicatedSetting::name);
    return found == all.end() ? nullptr : &*found;
}

const std::string* value_in(const std::vector<Topics::Config>& configs, std::string_view name) {
    const auto found = std::ranges::find(configs, name, &Topics::Config::name);
    return found == configs.end() ? nullptr : &found->value;
}

bool differs(const Topics::Config& wanted, const TargetSettings& there) {
    const auto found = there.find(wanted.name);
    return found == there.end() || found->second.value != wanted.value;
}

// The source's settings without what another link has overridden there.
std::vector<Topics::Config> original_settings(const Topics::Topic& source) {
    std::vector<Topics::Config> settings;
    for (const Topics::Config& setting : source.configs)
        if (value_in(source.local_configs, setting.name) == nullptr) settings.push_back(setting);
    for (const Topics::Config& setting : source.local_configs)
        if (!setting.value.empty()) settings.push_back(setting);
    return settings;
}

}  // namespace

std::vector<std::string> carried_setting_names(bool with_other_settings) {
    std::vector<std::string> names{std::string(kRestoreMark.name)};
    for (const auto& one : config::kReplicatedSettings) names.emplace_back(one.name);
    if (with_other_settings)
        names.insert(names.end(), kOtherTopicSettings.begin(), kOtherTopicSettings.end());
    else
        names.insert(names.end(), kStandbyProducerSettings.begin(), kStandbyProducerSettings.end());
    return names;
}

std::vector<Topics::Config> carried_settings(
    const std::vector<Topics::Config>& source, TargetKind target
) {
    std::vector<Topics::Config> carried;
    std::ranges::copy_if(source, std::back_inserter(carried), [target](const auto& config) {
        const bool known = target == TargetKind::kSealane || !config.name.starts_with("sealane.");
        return known && replicated_setting(config.name) != nullptr;
    });
    std::ranges::sort(carried, {}, &Topics::Config::name);
    return carried;
}

const config::TopicPolicy& policy_for(
    const Topics::Topic& source, const config::TopicPolicy& of_link
) {
    static const config::TopicPolicy kAsAtSource;
    return config::is_pair_log(source.name) ? kAsAtSource : of_link;
}

std::vector<Topics::Config> wanted_settings(
    const Topics::Topic& source, const config::TopicPolicy& of_link, const TargetTraits& target
) {
    const config::TopicPolicy& policy = policy_for(source, of_link);
    std::map<std::string, std::string> values;
    for (Topics::Config& setting : carried_settings(original_settings(source), target.kind))
        values[setting.name] = std::move(setting.value);
    if (target.takes_other_settings)
        for (Topics::Config& setting : original_settings(source))
            if (std::ranges::find(kOtherTopicSettings, setting.name) != kOtherTopicSettings.end())
                values[setting.name] = std::move(setting.value);
    if (target.limits_times) values[std::string(kTimesAhead)] = std::to_string(INT64_MAX);
    // With LogAppendTime such a target would replace the source's timestamps. In Apache Kafka that
    // may also be the cluster's default.
    if (!target.keeps_timestamps) values.erase(std::string(kTimestampType));
    if (target.kind == TargetKind::kForeign) values[std::string(kTimestampType)] = "CreateTime";
    std::erase_if(values, [&policy](const auto& entry) {
        return entry.first != kRestoreMark.name && policy.excludes(entry.first);
    });
    for (const auto& [name, value] : policy.overrides) values[name] = value;
    std::vector<Topics::Config> wanted;
    for (auto& [name, value] : values) wanted.push_back({name, std::move(value)});
    return wanted;
}

std::vector<Topics::Config> local_settings(
    const Topics::Topic& source, const config::TopicPolicy& policy
) {
    const std::vector<Topics::Config> original = original_settings(source);
    std::vector<Topics::Config> local;
    const auto add_unless_followed = [&](std::string_view name) {
        if (policy_for(source, policy).follows(name)) return;
        const std::string* value = value_in(original, name);
        local.push_back({std::string(name), value == nullptr ? "" : *value});
    };
    for (const auto& setting : config::kReplicatedSettings) add_unless_followed(setting.name);
    for (const std::string_view name : kStandbyProducerSettings) add_unless_followed(name);
    return local;
}

bool compacts(const std::vector<Topics::Config>& settings) {
    const std::string* policy = value_in(settings, "cleanup.policy");
    return policy != nullptr && policy->contains("compact");
}

std::vector<SettingChange> to_be_equal(
    const std::vector<Topics::Config>& wanted, const TargetSettings& there
) {
    std::vector<SettingChange> changes;
    for (const Topics::Config& config : wanted)
        if (differs(config, there)) changes.push_back({config.name, config.value});
    for (const auto& [name, setting] : there)
        if (setting.own && replicated_setting(name) != nullptr && value_in(wanted, name) == nullptr)
            changes.push_back({name, std::nullopt});
    return changes;
}

std::vector<SettingChange> to_pass_on(
    const std::vector<Topics::Config>& before, const std::vector<Topics::Config>& wanted
) {
    std::vector<SettingChange> changes;
    for (const Topics::Config& config : wanted) {
        const std::string* was = value_in(before, config.name);
        if (was == nullptr || *was != config.value) changes.push_back({config.name, config.value});
    }
    for (const Topics::Config& config : before)
        if (value_in(wanted, config.name) == nullptr)
            changes.push_back({config.name, std::nullopt});
    return changes;
}

std::vector<SettingChange> to_fit(
    const std::vector<Topics::Config>& wanted, const TargetSettings& there
) {
    std::vector<SettingChange> changes = to_be_equal(wanted, there);
    std::erase_if(changes, [](const SettingChange& change) {
        const config::ReplicatedSetting* setting = replicated_setting(change.name);
        return setting == nullptr || !setting->is_format;
    });
    return changes;
}

void keep_following(
    std::vector<SettingChange>& changes,
    const Topics::Topic& source,
    const config::TopicPolicy& policy,
    const TargetSettings& there
) {
    std::erase_if(changes, [&](const SettingChange& change) {
        if (change.name != kRestoreMark.name && !policy.follows(change.name)) return true;
        if (value_in(source.local_configs, change.name) != nullptr) return true;
        const auto found = there.find(change.name);
        if (found == there.end()) return false;
        return change.value ? *change.value == found->second.value : !found->second.own;
    });
}

config::Retention asked_retention(
    const Topics::Topic& source, const config::TopicPolicy& policy, LinkKind kind
) {
    config::Retention values;
    for (const auto* settings : {&source.defaults, &source.configs})
        for (const Topics::Config& setting : *settings) values[setting.name] = setting.value;
    if (kind == LinkKind::kReplica)
        for (const Topics::Config& setting : source.local_configs) values.erase(setting.name);
    return config::asked_retention(values, policy);
}

std::vector<SettingChange> to_retain(const config::Retention& asked, const TargetSettings& there) {
    config::Retention values;
    for (const auto& [name, setting] : there) values[name] = setting.value;
    std::vector<SettingChange> changes;
    for (const std::string& name : config::retention_shortfalls(asked, values))
        changes.push_back({name, asked.at(name)});
    return changes;
}

void avoid_resets(
    std::vector<SettingChange>& changes,
    const config::Retention& asked,
    const TargetSettings& there,
    bool applies_retention
) {
    const auto is_reset = [&asked](const SettingChange& one) {
        return !one.value && asked.contains(one.name);
    };
    std::erase_if(changes, [&](const SettingChange& one) {
        return is_reset(one) && !differs({one.name, asked.at(one.name)}, there);
    });
    for (SettingChange& change : changes)
        if (applies_retention && is_reset(change)) change.value = asked.at(change.name);
}

TargetSettings with_changes(TargetSettings there, const std::vector<SettingChange>& changes) {
    for (const SettingChange& change : changes) {
        there.erase(change.name);
        if (change.value) there[change.name] = {*change.value, true};
    }
    return there;
}

std::vector<SettingChange> to_match_producer_settings(
    const Topics::Topic& source, const config::TopicPolicy& policy, const TargetSettings& there
) {
    std::vector<SettingChange> changes;
    for (const std::string_view setting : kStandbyProducerSettings) {
        const std::string name(setting);
        if (const std::string* value = value_in(source.configs, name))
            changes.push_back({name, *value});
        else if (there.contains(name))
            changes.push_back({name, std::nullopt});
    }
    keep_following(changes, source, policy, there);
    return changes;
}

std::vector<SettingChange> to_override(
    const config::TopicPolicy& policy, const TargetSettings& there
) {
    std::vector<SettingChange> changes;
    for (const auto& [name, value] : policy.overrides) {
        const auto found = there.find(name);
        if (found == there.end() || !found->second.own || found->second.value != value)
            changes.push_back({name, value});
    }
    return changes;
}

}  // namespace sealane::mirror
