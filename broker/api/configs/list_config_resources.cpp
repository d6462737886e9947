// ListConfigResources (KIP-1142): the topics, the groups with settings, and this broker; there are
// no client-metrics resources, which is all that version 0 asks for.

#include "broker/api/configs/config_handlers.hpp"
#include "broker/api/configs/loggers.hpp"
#include "broker/metadata/group_configs.hpp"

#include <algorithm>
#include <array>

namespace sealane::broker {
namespace {

using kafka::ListConfigResourcesRequest;
using kafka::ListConfigResourcesResponse;
using runtime::Task;

constexpr std::int16_t kByType = 1;
// Topics, brokers, loggers of brokers, client metrics, groups.
constexpr std::array<std::int8_t, 5> kTypes{
    kTopicResource, kBrokerResource, kLoggerResource, 16, kGroupResource
};

ListConfigResourcesResponse list(
    const Services& services, const ListConfigResourcesRequest& request, std::int16_t version
) {
    ListConfigResourcesResponse response;
    if (version < kByType) return response;
    const bool all_known = std::ranges::all_of(request.resource_types, [](std::int8_t type) {
        return std::ranges::find(kTypes, type) != kTypes.end();
    });
    if (!all_known) {
        response.error_code = ErrorCode::kUnsupportedVersion;
        return response;
    }
    const auto wanted = [&](std::int8_t type) {
        return request.resource_types.empty() ||
               std::ranges::find(request.resource_types, type) != request.resource_types.end();
    };
    if (wanted(kTopicResource)) {
        for (const auto& [name, topic] : services.metadata.image()->topics())
            response.config_resources.push_back({name, kTopicResource});
    }
    if (wanted(kGroupResource)) {
        for (const std::string& name : configured_groups(*services.metadata.image()))
            response.config_resources.push_back({name, kGroupResource});
    }
    for (const std::int8_t type : {kBrokerResource, kLoggerResource}) {
        if (!wanted(type)) continue;
        response.config_resources.push_back({std::to_string(services.config.node_id.value), type});
    }
    return response;
}

}  // namespace

void add_list_config_resources(ApiRegistry& registry, Services& services) {
    registry.add<ListConfigResourcesRequest>(
        {0, 1},
        [&services](
            RequestContext context, ListConfigResourcesRequest request
        ) -> Task<Reply<ListConfigResourcesResponse>> {
            co_return list(services, request, context.api_version);
        }
    );
}

}  // namespace sealane::broker
