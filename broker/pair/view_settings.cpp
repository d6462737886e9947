#include "broker/pair/view_settings.hpp"

#include "broker/api/configs/config_decisions.hpp"
#include "broker/metadata/dynamic_config.hpp"
#include "broker/metadata/file_defaults.hpp"
#include "broker/pair/shown_ids.hpp"
#include "common/config/pair_settings.hpp"

namespace sealane::broker {
namespace {

ConfigOverrides overrides_in_view(const std::vector<kafka::PairView::Setting>& settings) {
    ConfigOverrides overrides;
    for (const auto& [name, value] : settings) overrides[name] = value;
    return overrides;
}

std::vector<DescribedConfig> describe_viewed_topic(
    const kafka::PairView::Topic& topic, const ConfigLayers& layers, const DescribeOptions& options
) {
    const ConfigOverrides own = overrides_in_view(topic.settings);
    std::vector<DescribedConfig> configs = describe_topic_configs(layers, own, options);
    for (DescribedConfig& one : configs)
        if (one.name == "min.insync.replicas" && !own.contains(one.name))
            one.value = std::to_string(topic.default_min_isr);
    return configs;
}

}  // namespace

bool is_shown_to_pair(std::string_view broker_setting) {
    const NamedSetting* const named = find_broker_setting(broker_setting);
    return named != nullptr && (named->setting->is_default_of_topics() ||
                                config::is_pair_broker_setting(named->setting->broker[0].name));
}

void add_settings(
    kafka::PairView& view,
    const Image& image,
    const PairConfig& pair,
    const TopicConfig& file_defaults
) {
    view.has_settings = true;
    const TopicConfig of_files = with_safest_cleanup(file_defaults, image);
    for (const Setting* setting : topic_settings()) {
        std::string value = text_of(*setting, of_files);
        if (value != text_of(*setting, TopicConfig{}))
            view.file_defaults.push_back({std::string(setting->topic), std::move(value)});
    }
    for (const auto& [name, value] : image.broker_configs(kNoBroker))
        if (is_shown_to_pair(name)) view.dynamic_defaults.push_back({name, value});
    const std::int32_t min_isr = topic_defaults(file_defaults, image).min_insync_replicas;
    for (kafka::PairView::Topic& shown : view.topics) {
        const Image::TopicPtr topic = image.topic(shown.name);
        for (const auto& [name, value] : topic->configs)
            shown.settings.push_back({name, with_shown_ids(pair, name, value)});
        if (!topic->partitions.empty())
            shown.default_min_isr =
                static_cast<std::int32_t>(effective_min_isr(topic->partitions[0], min_isr));
    }
}

void show_primary_settings(
    const kafka::PairView& primary,
    const kafka::DescribeConfigsRequest& request,
    kafka::DescribeConfigsResponse& response
) {
    if (!primary.has_settings) return;
    BrokerConfig file;
    file.topic_defaults = effective_config({}, overrides_in_view(primary.file_defaults));
    const ConfigOverrides dynamic = overrides_in_view(primary.dynamic_defaults);
    const ConfigOverrides none;
    const ConfigLayers layers{.file = file, .everywhere = dynamic, .own = none};
    for (std::size_t i = 0; i < request.resources.size(); ++i) {
        const auto& asked = request.resources[i];
        auto& result = response.results.at(i);
        const DescribeOptions options{
            asked.configuration_keys.value_or(std::vector<std::string>{}),
            request.include_synonyms,
            request.include_documentation
        };
        if (asked.resource_type == kBrokerResource && asked.resource_name.empty())
            result.configs = describe_all_brokers(layers, options);
        if (asked.resource_type != kTopicResource || !check_topic_name(asked.resource_name))
            continue;
        if (const auto* topic = topic_in(primary, asked.resource_name)) {
            result.error_code = ErrorCode::kNone;
            result.error_message.reset();
            result.configs = describe_viewed_topic(*topic, layers, options);
        } else {
            result.error_code = ErrorCode::kUnknownTopicOrPartition;
            result.configs.clear();
        }
    }
}

}  // namespace sealane::broker
