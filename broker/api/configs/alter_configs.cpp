// AlterConfigs, the old way: a resource gets exactly the values of the request.

#include "broker/api/configs/config_handlers.hpp"

namespace sealane::broker {
namespace {

using kafka::AlterConfigsRequest;
using kafka::AlterConfigsResponse;
using runtime::Task;

Task<Reply<AlterConfigsResponse>> alter_configs(
    Services& services, std::string client_id, AlterConfigsRequest request
) {
    const auto named = mentions_of(request.resources);
    const bool has_key_store = names_key_store(request);
    AlterConfigsResponse response;
    for (const auto& resource : request.resources) {
        std::vector<ConfigEdit> edits;
        for (const auto& config : resource.configs) edits.push_back({config.name, 0, config.value});
        ConfigAlteration alteration;
        alteration.client_id = client_id;
        alteration.resource_type = resource.resource_type;
        alteration.resource_name = resource.resource_name;
        alteration.decide = [edits](const ConfigOverrides& before) {
            return replaced(before, edits);
        };
        alteration.stayed_here = has_key_store;
        alteration.validate_only = request.validate_only;
        alteration.repeated = named.repeats({resource.resource_type, resource.resource_name});
        const Status altered = co_await alter_config(services, std::move(alteration));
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

void add_alter_configs(ApiRegistry& registry, Services& services) {
    registry.add_controller<AlterConfigsRequest>(
        {0, 2},
        [&services](
            RequestContext context, AlterConfigsRequest request
        ) -> Task<Reply<AlterConfigsResponse>> {
            return alter_configs(services, std::move(context.client_id), std::move(request));
        }
    );
    registry.keep_local(
        kafka::ApiKey::kAlterConfigs,
        [](const RequestContext& context, BufferSlice body) {
            const auto request =
                kafka::decode_prefix<AlterConfigsRequest>(body, context.api_version);
            return request && names_key_store(*request);
        }
    );
}

}  // namespace sealane::broker
