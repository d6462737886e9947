// Settings on a pair listener. Clients can change those of the pair's topics and groups, and can
// read the brokers' defaults and limits.

#include "broker/metadata/group_configs.hpp"
#include "broker/pair/act_as_broker.hpp"
#include "broker/pair/pair_apis.hpp"
#include "broker/pair/shown_ids.hpp"
#include "broker/pair/view_settings.hpp"
#include "common/config/pair_logs.hpp"

namespace sealane::broker {
namespace {

using runtime::Task;

// Returns whether there was a group among the resources.
bool qualify_groups(const PairConfig& pair, auto& resources) {
    bool has_group = false;
    for (auto& one : resources) {
        if (one.resource_type != kGroupResource) continue;
        one.resource_name = config::PairKey{pair.name, one.resource_name}.qualified();
        has_group = true;
    }
    return has_group;
}

void unqualify_groups(auto& results) {
    for (auto& one : results) {
        const auto name = config::PairKey::parse(one.resource_name);
        if (one.resource_type == kGroupResource && name) one.resource_name = std::string(name->key);
    }
}

// The access rule may have refused every resource. The standby must then deliver that refusal,
// because a client sends a change of a broker to that broker only.
template <class Request>
Task<PairReply> pair_alter_configs(
    Pair& pair, const ApiEntry& ordinary, RequestContext context, Request request
) {
    if (request.resources.empty()) return reply_now(typename Request::Response{});
    for (auto& resource : request.resources)
        for (auto& one : resource.configs)
            if (one.value) one.value = with_own_ids(pair.config(), one.name, *one.value);
    if (qualify_groups(pair.config(), request.resources))
        act_as_broker(pair.services().config, context);
    return amended(
        change_at_primary(pair, ordinary, std::move(context), std::move(request)),
        [](AnyMessage& any) { unqualify_groups(any.as<typename Request::Response>().responses); }
    );
}

bool names_one_broker(const auto& resource) {
    return resource.resource_type == kBrokerResource && !resource.resource_name.empty();
}

void show_broker_settings(
    BrokerId shown,
    const kafka::DescribeConfigsRequest& request,
    kafka::DescribeConfigsResponse& response
) {
    const std::string self = std::to_string(shown.value);
    for (std::size_t i = 0; i < request.resources.size(); ++i) {
        auto& result = response.results.at(i);
        if (result.resource_type != kBrokerResource) continue;
        result.resource_name = request.resources[i].resource_name;
        std::erase_if(result.configs, [](const auto& one) { return !is_shown_to_pair(one.name); });
        if (!names_one_broker(result) || result.resource_name == self) continue;
        result.configs.clear();
        result.error_code = ErrorCode::kInvalidRequest;
        result.error_message =
            "Unexpected broker id, expected " + self + ", not " + result.resource_name;
    }
}

void show_node_ids(const PairConfig& pair, kafka::DescribeConfigsResponse& response) {
    const auto show = [&pair](auto& one) {
        if (one.value) one.value = with_shown_ids(pair, one.name, *one.value);
    };
    for (auto& result : response.results) {
        for (auto& setting : result.configs) {
            show(setting);
            std::ranges::for_each(setting.synonyms, show);
        }
    }
}

Task<PairReply> pair_describe_configs(
    Pair& pair,
    const ApiEntry& ordinary,
    RequestContext context,
    kafka::DescribeConfigsRequest request
) {
    const PairRoute route = co_await pair.await_route(context.received);
    if (route == PairRoute::kClose) co_return pair.turn_away();
    const BrokerId self = pair.services().config.node_id;
    kafka::DescribeConfigsRequest own = request;
    qualify_groups(pair.config(), own.resources);
    for (auto& resource : own.resources)
        if (names_one_broker(resource)) resource.resource_name = std::to_string(self.value);
    const auto show = [&pair, route, self, request = std::move(request)](AnyMessage& any) {
        auto& response = any.as<kafka::DescribeConfigsResponse>();
        unqualify_groups(response.results);
        show_node_ids(pair.config(), response);
        if (route == PairRoute::kRedirect)
            show_primary_settings(pair.primary_view(), request, response);
        show_broker_settings(pair.config().shown(self), request, response);
    };
    co_return co_await amended(ordinary.decoded(std::move(context), std::move(own)), show);
}

// The primary's brokers come first, as in Metadata.
kafka::ListConfigResourcesResponse pair_config_resources(Pair& pair, PairRoute route) {
    kafka::ListConfigResourcesResponse response;
    auto& all = response.config_resources;
    for (const std::string& group : configured_groups(*pair.services().metadata.image())) {
        const auto name = config::PairKey::parse(group);
        if (name && name->pair == pair.config().name)
            all.push_back({std::string(name->key), kGroupResource});
    }
    const auto add_brokers = [&all](const std::vector<kafka::PairView::Broker>& brokers) {
        for (const auto& one : brokers)
            all.push_back({std::to_string(one.node_id.value), kBrokerResource});
    };
    if (route == PairRoute::kRedirect) {
        for (const auto& topic : pair.primary_view().topics)
            all.push_back({topic.name, kTopicResource});
        add_brokers(pair.primary_view().brokers);
        add_brokers(pair.own_brokers());
        add_brokers(pair.standby_brokers());
        return response;
    }
    for (const auto& [name, topic] : pair.services().metadata.image()->topics())
        if (pair.config().has_topic(name)) all.push_back({name, kTopicResource});
    add_brokers(pair.own_brokers());
    add_brokers(pair.standby_brokers());
    return response;
}

// The ordinary handler checks the types. Version 0 asks only for client metrics.
Task<PairReply> pair_list_config_resources(
    Pair& pair,
    const ApiEntry& ordinary,
    RequestContext context,
    kafka::ListConfigResourcesRequest request
) {
    const PairRoute route = co_await pair.await_route(context.received);
    if (route == PairRoute::kClose) co_return pair.turn_away();
    const auto show = [&pair, route, version = context.api_version, types = request.resource_types](
                          AnyMessage& any
                      ) {
        auto& response = any.as<kafka::ListConfigResourcesResponse>();
        if (version == 0 || response.error_code != ErrorCode::kNone) return;
        response = pair_config_resources(pair, route);
        std::erase_if(response.config_resources, [&types](const auto& one) {
            return !types.empty() && std::ranges::count(types, one.resource_type) == 0;
        });
    };
    co_return co_await amended(ordinary.decoded(std::move(context), std::move(request)), show);
}

}  // namespace

void add_pair_config_apis(const PairApis& apis) {
    using Incremental = kafka::IncrementalAlterConfigsRequest;
    apis.add_waiting<kafka::AlterConfigsRequest>(pair_alter_configs<kafka::AlterConfigsRequest>);
    apis.add_waiting<Incremental>(pair_alter_configs<Incremental>);
    apis.add_waiting<kafka::DescribeConfigsRequest>(pair_describe_configs);
    apis.registry.run_on(kafka::ApiKey::kDescribeConfigs, RunsOn::kFirstShard);
    apis.add_waiting<kafka::ListConfigResourcesRequest>(pair_list_config_resources);
}

}  // namespace sealane::broker
