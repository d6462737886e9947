#include "broker/metadata/group_configs.hpp"

#include "common/base/text.hpp"
#include "common/config/pair_logs.hpp"

namespace sealane::broker {
namespace {

// An entry is named "GROUP KEY". A group's name may contain spaces, but a key does not.
constexpr std::string_view kGroupConfigFamily = "group-config";
constexpr std::size_t kMostGroupConfigs = 100'000;
constexpr std::size_t kLongestConfiguredGroup = 1024;

}  // namespace

ConfigOverrides own_group_configs(const Image& image, std::string_view group) {
    const Image::Extensions& all = image.extensions(kGroupConfigFamily);
    const std::string prefix = concat(group, " ");
    ConfigOverrides configs;
    for (auto at = all.lower_bound(prefix); at != all.end() && at->first.starts_with(prefix); ++at)
        if (at->first.rfind(' ') == group.size())
            configs.emplace(at->first.substr(prefix.size()), at->second.text());
    return configs;
}

ConfigOverrides inherited_group_configs(const Image& image, std::string_view group) {
    const auto of_pair = config::PairKey::parse(group);
    if (!of_pair || config::PairKey::parse(of_pair->key)) return {};
    return own_group_configs(image, of_pair->key);
}

ConfigOverrides group_configs(const Image& image, std::string_view group) {
    ConfigOverrides configs = own_group_configs(image, group);
    configs.merge(inherited_group_configs(image, group));
    return configs;
}

std::set<std::string> configured_groups(const Image& image) {
    std::set<std::string> names;
    for (const auto& [name, value] : image.extensions(kGroupConfigFamily))
        names.insert(name.substr(0, name.rfind(' ')));
    return names;
}

Status check_group_resource(std::string_view group) {
    const auto of_pair = config::PairKey::parse(group);
    if (!(of_pair ? of_pair->key : group).empty()) return {};
    return fail(
        ErrorCode::kInvalidRequest,
        "Groups have no default resource: set the brokers' defaults instead."
    );
}

Result<Records> configure_group(
    const Image& image,
    const BrokerConfig& broker,
    std::string_view group,
    const ConfigChanges& changes
) {
    SEALANE_CHECK(check_group_resource(group));
    if (group.size() > kLongestConfiguredGroup)
        return fail(
            ErrorCode::kInvalidRequest,
            concat(
                "a group with settings needs a name of at most ", kLongestConfiguredGroup, " bytes"
            )
        );
    const bool is_full = image.extensions(kGroupConfigFamily).size() >= kMostGroupConfigs;
    ConfigOverrides configs = own_group_configs(image, group);
    Records records;
    for (const auto& [key, value] : changes) {
        ExtensionRecord record{std::string(kGroupConfigFamily), concat(group, " ", key), {}};
        if (value) {
            SEALANE_TRY(const std::string text, checked_group_value(broker, key, *value));
            const auto [stored, is_new] = configs.emplace(key, text);
            if (!is_new && stored->second == text) continue;
            if (is_new && is_full)
                return fail(
                    ErrorCode::kPolicyViolation,
                    concat(
                        "groups have ",
                        kMostGroupConfigs,
                        " settings already; unset those of unused groups"
                    )
                );
            stored->second = text;
            record.value = BufferSlice::copy_of(text);
        } else if (configs.erase(key) == 0) {
            continue;
        }
        records.emplace_back(std::move(record));
    }
    configs.merge(inherited_group_configs(image, group));
    SEALANE_CHECK(check_group_timeouts(broker, configs));
    return records;
}

}  // namespace sealane::broker
