// DescribeConfigs: topics, groups, and this broker and its loggers by its number.

#include "broker/api/configs/config_handlers.hpp"
#include "broker/api/configs/loggers.hpp"
#include "broker/metadata/dynamic_config.hpp"
#include "broker/metadata/file_defaults.hpp"
#include "broker/metadata/group_configs.hpp"

#include <algorithm>
#include <set>

namespace sealane::broker {
namespace {

using kafka::DescribeConfigsRequest;
using kafka::DescribeConfigsResponse;
using runtime::Task;
using Described = Result<std::vector<DescribedConfig>>;

// Unless the topic has its own, the number that holds for as many replicas as it has.
void tell_min_insync(
    std::vector<DescribedConfig>& configs,
    const Image& image,
    const ConfigLayers& layers,
    const TopicState& topic
) {
    constexpr std::string_view kKey = "min.insync.replicas";
    const auto row = std::ranges::find(configs, kKey, &DescribedConfig::name);
    if (row == configs.end() || topic.partitions.empty() || topic.configs.contains(kKey)) return;
    const TopicConfig defaults = topic_defaults(layers.file.topic_defaults, image);
    row->value =
        std::to_string(effective_min_isr(topic.partitions[0], defaults.min_insync_replicas));
}

Described describe_setting(
    const Image& image,
    const ConfigLayers& layers,
    const DescribeConfigsRequest::DescribeConfigsResource& resource,
    const DescribeOptions& options
) {
    const std::string& name = resource.resource_name;
    if (resource.resource_type == kTopicResource) {
        SEALANE_CHECK(check_topic_name(name));
        const auto topic = image.topic(name);
        if (topic == nullptr) return fail(ErrorCode::kUnknownTopicOrPartition);
        auto configs = describe_topic_configs(layers, topic->configs, options);
        tell_min_insync(configs, image, layers, *topic);
        return configs;
    }
    if (resource.resource_type == kGroupResource) {
        SEALANE_CHECK(check_group_resource(name));
        return describe_group_configs(image, layers.file, name, options);
    }
    if (resource.resource_type == kBrokerResource) {
        if (name.empty()) return describe_all_brokers(layers, options);
        const std::string own = std::to_string(layers.file.node_id.value);
        if (name == own) return describe_broker_configs(layers, options);
        return fail(
            ErrorCode::kInvalidRequest, "Unexpected broker id, expected " + own + ", not " + name
        );
    }
    return fail(
        ErrorCode::kInvalidRequest,
        "Unsupported resource type " + std::to_string(resource.resource_type)
    );
}

Described describe_own_loggers(
    const Services& services, const std::string& name, const DescribeOptions& options
) {
    SEALANE_CHECK(check_logger_resource(services.config.node_id, name));
    return describe_loggers(services.world.log_sink(), options);
}

DescribeConfigsResponse describe_all(
    const Services& services, const DescribeConfigsRequest& request
) {
    DescribeConfigsResponse response;
    const auto image = services.metadata.image();
    const std::int16_t replicas =
        default_replication_factor(*image, services.controller_duties.policy(*image));
    BrokerConfig file = with_replicas(services.file_config, replicas);
    file.topic_defaults = with_safest_cleanup(file.topic_defaults, *image);
    const ConfigLayers layers{
        .file = file,
        .everywhere = image->broker_configs(kNoBroker),
        .own = image->broker_configs(file.node_id),
        .defaults = with_replicas({}, replicas),
    };
    for (const auto& resource : request.resources) {
        DescribeOptions options;
        options.keys = resource.configuration_keys.value_or(std::vector<std::string>{});
        options.synonyms = request.include_synonyms;
        options.documentation = request.include_documentation;
        auto& result = response.results.emplace_back();
        result.resource_type = resource.resource_type;
        result.resource_name = resource.resource_name;
        result.error_message.reset();
        auto described = resource.resource_type == kLoggerResource
                             ? describe_own_loggers(services, resource.resource_name, options)
                             : describe_setting(*image, layers, resource, options);
        if (described) {
            result.configs = *std::move(described);
        } else {
            result.error_code = wire_code(described.error());
            result.error_message = wire_message(described.error());
        }
    }
    return response;
}

}  // namespace

void add_describe_configs(ApiRegistry& registry, Services& services) {
    registry.add<DescribeConfigsRequest>(
        {0, 4},
        [&services](
            RequestContext, DescribeConfigsRequest request
        ) -> Task<Reply<DescribeConfigsResponse>> { co_return describe_all(services, request); }
    );
    registry.run_on(kafka::ApiKey::kDescribeConfigs, RunsOn::kFirstShard);
}

}  // namespace sealane::broker
