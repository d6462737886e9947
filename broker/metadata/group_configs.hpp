#pragma once
// The settings of groups in the metadata. They are extension records, because brokers of version
// 0.3 keep those in their snapshots, and would drop Kafka's ConfigRecord for a group. As in Kafka,
// the group need not exist, and its settings outlive it. A pair's groups have qualified names here.

#include "broker/config/per_group_settings.hpp"
#include "broker/metadata/config_records.hpp"
#include "broker/metadata/image.hpp"

#include <set>

namespace sealane::broker {

[[nodiscard]] ConfigOverrides own_group_configs(const Image& image, std::string_view group);
// A pair's group inherits from the cluster's group of the same name, so that an application keeps
// its settings when it moves to the pair listener.
[[nodiscard]] ConfigOverrides inherited_group_configs(const Image& image, std::string_view group);
// The group's own settings, and those that it inherits.
[[nodiscard]] ConfigOverrides group_configs(const Image& image, std::string_view group);
[[nodiscard]] std::set<std::string> configured_groups(const Image& image);

// Fails with kInvalidRequest for an empty name.
[[nodiscard]] Status check_group_resource(std::string_view group);
// Sets or clears keys. It fails with kInvalidRequest, kInvalidConfig or kPolicyViolation.
[[nodiscard]] Result<Records> configure_group(
    const Image& image,
    const BrokerConfig& broker,
    std::string_view group,
    const ConfigChanges& changes
);

}  // namespace sealane::broker
