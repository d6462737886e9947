// DescribeCluster (KIP-700) and DescribeLogDirs (KIP-113, KIP-827).

#include "broker/api/cluster_view.hpp"
#include "broker/api/handlers.hpp"
#include "broker/api/security/access.hpp"
#include "broker/api/services.hpp"
#include "broker/errors/error_map.hpp"
#include "broker/log/disk_space.hpp"
#include "common/kafka/messages/broker_conditions.hpp"
#include "common/kafka/messages/cluster.hpp"

#include <set>

namespace sealane::broker {

using kafka::DescribeClusterRequest;
using kafka::DescribeClusterResponse;
using kafka::DescribeLogDirsRequest;
using kafka::DescribeLogDirsResponse;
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

// The partitions asked for; empty: all.
std::set<TopicPartition> wanted_partitions(const DescribeLogDirsRequest& request) {
    std::set<TopicPartition> wanted;
    if (!request.topics) return wanted;
    for (const auto& topic : *request.topics) {
        for (const PartitionId partition : topic.partitions) {
            wanted.insert(TopicPartition{topic.topic, partition});
        }
    }
    return wanted;
}

Task<Reply<DescribeLogDirsResponse>> describe_log_dirs(
    Services& services, DescribeLogDirsRequest request
) {
    DescribeLogDirsResponse response;
    auto& directory = response.results.emplace_back();
    directory.log_dir = services.config.log_dir;
    if (services.conditions) {
        for (auto& one : services.conditions()) {
            const bool is_warning = kafka::condition::is_sent_as_warning(one.kind);
            (is_warning ? response.warnings : response.conditions).push_back(std::move(one));
        }
    }
    // A health check asks for no partitions, and must not wait for a disk that may be stalled. It
    // gets the last observation.
    DiskSpace& disk = services.partitions.directory().disk();
    if (!request.topics || !request.topics->empty()) co_await disk.observe();
    if (const DiskFacts& facts = disk.budget().facts(); facts.total_bytes != 0) {
        directory.total_bytes = static_cast<std::int64_t>(facts.total_bytes);
        directory.usable_bytes = static_cast<std::int64_t>(facts.free_bytes);
    }
    const std::set<TopicPartition> wanted = wanted_partitions(request);
    for (const auto& [id, partition] : services.partitions.all()) {
        if (request.topics && !wanted.contains(id)) continue;
        if (directory.topics.empty() || directory.topics.back().name != id.topic) {
            directory.topics.emplace_back().name = id.topic;
        }
        auto& row = directory.topics.back().partitions.emplace_back();
        row.partition_index = id.partition;
        row.partition_size = static_cast<std::int64_t>(partition->log().size_bytes());
    }
    co_return response;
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

void add_describe_log_dirs(ApiRegistry& registry, Services& services) {
    registry.add<DescribeLogDirsRequest>(
        {0, 5},
        [&services](RequestContext /*context*/, DescribeLogDirsRequest request) {
            return describe_log_dirs(services, std::move(request));
        }
    );
}

}  // namespace sealane::broker
