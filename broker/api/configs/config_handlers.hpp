#pragma once
// The handlers of the configuration APIs, one file per API; config_apis.cpp registers them.

#include "broker/api/configs/config_decisions.hpp"
#include "broker/api/mentions.hpp"
#include "broker/api/registry.hpp"
#include "broker/api/services.hpp"
#include "broker/config/key_store_settings.hpp"
#include "broker/errors/error_map.hpp"

#include <algorithm>
#include <functional>
#include <string_view>
#include <utility>
#include <vector>

namespace sealane::broker {

void add_describe_configs(ApiRegistry& registry, Services& services);
void add_alter_configs(ApiRegistry& registry, Services& services);
void add_incremental_alter_configs(ApiRegistry& registry, Services& services);
void add_list_config_resources(ApiRegistry& registry, Services& services);

// One resource of a request that changes configurations.
struct ConfigAlteration {
    std::int8_t resource_type = 0;
    std::string resource_name;
    std::string client_id;
    // From what is set now to what changes.
    std::function<Result<ConfigChanges>(const ConfigOverrides& before)> decide;
    bool validate_only = false;
    bool repeated = false;     // the request names the resource twice
    bool stayed_here = false;  // the request was not forwarded, because it names a key store
};
template <class Resource>
[[nodiscard]] Mentions<std::pair<std::int8_t, std::string_view>> mentions_of(
    const std::vector<Resource>& resources
) {
    Mentions<std::pair<std::int8_t, std::string_view>> named;
    for (const Resource& one : resources) named.add({one.resource_type, one.resource_name});
    return named;
}
// Only the broker itself knows its key stores, so such a request is not forwarded.
[[nodiscard]] bool names_key_store(const auto& request) {
    return std::ranges::any_of(request.resources, [](const auto& resource) {
        return resource.resource_type == kBrokerResource &&
               std::ranges::any_of(resource.configs, [](const auto& one) {
                   return is_key_store_setting(one.name);
               });
    });
}
// Changes it, or checks that it could: a topic, a group, a broker, or (the empty name) all brokers.
[[nodiscard]] runtime::Task<Status> alter_config(Services& services, ConfigAlteration alteration);

}  // namespace sealane::broker
