// DescribeCluster (KIP-700).

#include "broker/api/cluster_view.hpp"
#include "broker/api/handlers.hpp"
#include "broker/api/security/access.hpp"
#include "broker/api/services.hpp"
#include "broker/errors/error_map.hpp"
#include "common/kafka/messages/cluster.hpp"

namespace sealane::broker {

using kafka::DescribeClusterRequest;
using kafka::DescribeClusterResponse;
using runtime::Task;

namespace {

constexpr std::int8_t kBrokers = 1;
constexpr std::int8_t kControllers = 2;

// What tools with --bootstrap-controller ask first (KIP-919).
void add_controllers(const Services& services, DescribeClusterResponse& response) {
    response.controller_id = services.active_controller();
    for (const auto& [id, voter] : services.quorum.voters().nodes()) {
        const auto at = services.quorum.endpoint_of(id);
        if (!at) continue;
        auto& controller = response.brokers.emplace_back();
        controller.broker_id = id;
        controller.host = at->host;
        controller.port = at->port;
    }
}

DescribeClusterResponse describe_cluster(
    const Services& services, const RequestContext& context, const DescribeClusterRequest& request
) {
    DescribeClusterResponse response;
    response.endpoint_type = request.endpoint_type;
    const bool controls = services.config.is_controller_listener(context.listener);
    if (request.endpoint_type != (controls ? kControllers : kBrokers)) {
        const bool known =
            request.endpoint_type == kControllers || request.endpoint_type == kBrokers;
        response.error_code =
            known ? ErrorCode::kMismatchedEndpointType : ErrorCode::kUnsupportedEndpointType;
        return response;
    }
    response.cluster_id = services.cluster_id;
    if (request.include_cluster_authorized_operations) {
        response.cluster_authorized_operations = all_operations(ResourceType::kCluster);
    }
    if (controls) {
        add_controllers(services, response);
        return response;
    }
    const MetadataStore::ImagePtr image = services.metadata.image();
    response.controller_id =
        controller_for_clients(*image, services.active_controller(), services.config.node_id);
    for (const auto& [id, state] : image->brokers()) {
        const BrokerState::Listener* listener = listener_of(state, context.listener);
        if (listener == nullptr || (state.fenced && !request.include_fenced_brokers)) continue;
        auto& broker = response.brokers.emplace_back();
        broker.broker_id = id;
        broker.host = listener->host;
        broker.port = listener->port;
        broker.rack = state.rack;
        broker.is_fenced = state.fenced;
    }
    return response;
}

}  // namespace

void add_describe_cluster(ApiRegistry& registry, Services& services) {
    registry.add<DescribeClusterRequest>(
        {0, 2},
        [&services](
            RequestContext context, DescribeClusterRequest request
        ) -> Task<Reply<DescribeClusterResponse>> {
            co_return describe_cluster(services, context, request);
        }
    );
}

}  // namespace sealane::broker
