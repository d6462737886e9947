// IncrementalAlterConfigs (KIP-339): sets, deletes, appends and subtracts single values.

#include "broker/api/configs/config_handlers.hpp"
#include "broker/api/configs/loggers.hpp"

#include <algorithm>

namespace sealane::broker {
namespace {

using kafka::IncrementalAlterConfigsRequest;
using kafka::IncrementalAlterConfigsResponse;
using runtime::Task;

// Such a request is not forwarded to the controller.
bool alters_loggers(const IncrementalAlterConfigsRequest& request) {
    return std::ranges::any_of(request.resources, [](const auto& resource) {
        return resource.resource_type == kLoggerResource;
    });
}

Task<Reply<IncrementalAlterConfigsResponse>> incremental_alter_configs(
    Services& services, std::string client_id, IncrementalAlterConfigsRequest request
) {
    const auto named = mentions_of(request.resources);
    const bool has_key_store = names_key_store(request);
    const bool stayed_here = alters_loggers(request);
    IncrementalAlterConfigsResponse response;
    for (const auto& resource : request.resources) {
        std::vector<ConfigEdit> edits;
        for (const auto& config : resource.configs)
            edits.push_back({config.name, config.config_operation, config.value});
        ConfigAlteration alteration;
        alteration.client_id = client_id;
        alteration.resource_type = resource.resource_type;
        alteration.resource_name = resource.resource_name;
        alteration.decide = [edits](const ConfigOverrides& before) {
            return edited(before, edits);
        };
        alteration.stayed_here = has_key_store;
        alteration.validate_only = request.validate_only;
        alteration.repeated = named.repeats({resource.resource_type, resource.resource_name});
        Status altered;
        if (resource.resource_type == kLoggerResource) {
            altered = check_logger_resource(services.config.node_id, resource.resource_name);
            if (altered)
                altered = alter_loggers(services.world.log_sink(), edits, request.validate_only);
        } else if (stayed_here) {
            altered = fail(
                ErrorCode::kInvalidRequest, "Alter loggers and other resources in separate requests"
            );
        } else {
            altered = co_await alter_config(services, std::move(alteration));
        }
        auto& answer = response.responses.emplace_back();
        answer.resource_type = resource.resource_type;
        answer.resource_name = resource.resource_name;
        answer.error_message.reset();
        if (altered) continue;
        answer.error_code = wire_code(altered.error());
        answer.error_message = wire_message(altered.error());
    }
    co_return response;
}

}  // namespace

void add_incremental_alter_configs(ApiRegistry& registry, Services& services) {
    registry.add_controller<IncrementalAlterConfigsRequest>(
        {0, 1},
        [&services](
            RequestContext context, IncrementalAlterConfigsRequest request
        ) -> Task<Reply<IncrementalAlterConfigsResponse>> {
            return incremental_alter_configs(
                services, std::move(context.client_id), std::move(request)
            );
        }
    );
    registry.keep_local(
        kafka::ApiKey::kIncrementalAlterConfigs,
        [](const RequestContext& context, BufferSlice body) {
            const auto request =
                kafka::decode_prefix<IncrementalAlterConfigsRequest>(body, context.api_version);
            return request && (alters_loggers(*request) || names_key_store(*request));
        }
    );
}

}  // namespace sealane::broker
