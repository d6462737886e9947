// Registers the configuration APIs, and what both ways to alter have in common.

#include "broker/api/configs/config_handlers.hpp"
#include "broker/api/setting_warning.hpp"
#include "broker/metadata/dynamic_config.hpp"
#include "broker/metadata/group_configs.hpp"

namespace sealane::broker {
namespace {

using runtime::Task;

Result<Records> decide(
    const Image& image, const Services& services, const ConfigAlteration& alteration
) {
    const Controller& controller = services.controller_duties;
    const std::string& name = alteration.resource_name;
    if (alteration.resource_type == kBrokerResource) {
        const auto broker = broker_of_resource(name);
        if (!broker) {
            return fail(ErrorCode::kInvalidRequest, "'" + name + "' is no broker's number");
        }
        SEALANE_TRY(const ConfigChanges changes, alteration.decide(image.broker_configs(*broker)));
        return configure_broker(image, controller.policy_from_file(), *broker, changes);
    }
    if (alteration.resource_type == kGroupResource) {
        SEALANE_TRY(const ConfigChanges changes, alteration.decide(own_group_configs(image, name)));
        return configure_group(image, services.config, name, changes);
    }
    if (alteration.resource_type != kTopicResource) {
        return fail(
            ErrorCode::kInvalidRequest,
            "Unsupported resource type " + std::to_string(alteration.resource_type)
        );
    }
    if (name.empty()) {
        return fail(
            ErrorCode::kInvalidRequest,
            "Topics have no default resource: set the brokers' defaults instead."
        );
    }
    SEALANE_CHECK(check_topic_name(name));
    const auto topic = image.topic(name);
    if (topic == nullptr)
        return fail(
            ErrorCode::kUnknownTopicOrPartition, "The topic '" + name + "' does not exist."
        );
    SEALANE_TRY(const ConfigChanges changes, alteration.decide(topic->configs));
    SEALANE_CHECK(services.may_configure(image, *topic, changes, alteration.client_id));
    return configure_topic(image, controller.policy(image), name, changes);
}

// AlterConfigs repeats the broker's other settings, which is fine as long as they do not change.
Status confirm_key_stores(const Services& services, const ConfigAlteration& alteration) {
    const BrokerId self = services.config.node_id;
    const Error mixed(
        ErrorCode::kInvalidRequest,
        "Set key stores for one broker at a time, at that broker, and separately from other changes"
    );
    if (alteration.resource_type != kBrokerResource ||
        alteration.resource_name != config_resource(self))
        return fail(mixed);
    const auto image = services.metadata.image();
    const ConfigOverrides& before = image->broker_configs(self);
    SEALANE_TRY(ConfigChanges changes, alteration.decide(before));
    for (const auto& [key, value] : changes)
        if (value && is_key_store_setting(key))
            SEALANE_CHECK(check_key_store_unchanged(services.file_config, key, *value));
    std::erase_if(changes, [](const auto& one) { return is_key_store_setting(one.first); });
    if (!config_records(kBrokerResource, alteration.resource_name, before, changes).empty())
        return fail(mixed);
    return {};
}

}  // namespace

Task<Status> alter_config(Services& services, ConfigAlteration alteration) {
    if (alteration.repeated)
        co_return fail(ErrorCode::kInvalidRequest, "Each resource must appear at most once.");
    if (alteration.stayed_here) co_return confirm_key_stores(services, alteration);
    if (alteration.validate_only) {
        const auto records = decide(*services.metadata.newest(), services, alteration);
        if (!records) co_return fail(records.error());
        co_return Status{};
    }
    const Status changed =
        co_await services.metadata.change([&services, alteration](const Image& newest) {
            return decide(newest, services, alteration);
        });
    if (!changed) co_return fail(changed.error());
    const config::SettingOf resource{alteration.resource_type};
    for (const auto& [key, value] : alteration.decide({}).value_or(ConfigChanges{}))
        if (value) warn_if_without_effect(services.world, resource, alteration.resource_name, key);
    co_return Status{};
}

void register_config_apis(ApiRegistry& registry, Services& services) {
    add_describe_configs(registry, services);
    add_alter_configs(registry, services);
    add_incremental_alter_configs(registry, services);
    add_list_config_resources(registry, services);
}

}  // namespace sealane::broker
