// Metadata, DescribeTopicPartitions, DescribeCluster and FindCoordinator on a pair listener. The
// primary amends its ordinary response, and the standby responds from the primary's view.

#include "broker/api/security/access.hpp"
#include "broker/api/topic_page.hpp"
#include "broker/pair/pair_apis.hpp"
#include "common/kafka/messages/cluster.hpp"
#include "common/kafka/messages/groups.hpp"
#include "common/kafka/messages/metadata.hpp"

#include <algorithm>
#include <ranges>

namespace sealane::broker {
namespace {

using kafka::PairView;
using runtime::Task;

// Runs the ordinary handler at the primary, and `redirect` at a standby that knows the primary.
// `show` amends the ordinary response.
template <class Request, class Show, class Redirect>
Task<PairReply> discover(
    Pair& pair,
    const ApiEntry& ordinary,
    RequestContext context,
    Request request,
    Show show,
    Redirect redirect
) {
    for (;;) {
        const PairRoute route = co_await pair.await_route(context.received);
        if (route == PairRoute::kClose) co_return pair.turn_away();
        if (route == PairRoute::kRedirect) co_return redirect(pair, context, request);
        PairReply::Form form = (co_await ordinary.decoded(context, request)).take();
        if (auto* error = std::get_if<Error>(&form)) co_return std::move(*error);
        auto* later = std::get_if<PairReply::Later>(&form);
        Result<AnyMessage> response =
            later != nullptr ? co_await (*later)() : std::get<AnyMessage>(std::move(form));
        if (!response) co_return std::move(response).error();
        // The handler may have waited, and then have read a standby's metadata.
        if (!pair.serves()) continue;
        show(pair, response->as<typename Request::Response>());
        co_return *std::move(response);
    }
}

template <class Request, class Show, class Redirect>
void add_discovery(const PairApis& apis, Show show, Redirect redirect) {
    apis.add_waiting<Request>(
        [show, redirect](Pair& pair, const ApiEntry& entry, RequestContext context, Request asked) {
            return discover(pair, entry, std::move(context), std::move(asked), show, redirect);
        }
    );
}

template <class Listed>
void list_brokers(const std::vector<PairView::Broker>& brokers, std::vector<Listed>& into) {
    for (const PairView::Broker& one : brokers)
        into.push_back({one.node_id, one.host, one.port, one.rack});
}

// For the responses of Metadata and DescribeCluster. Their brokers have been renumbered already.
template <class Response>
void show_pair_at_primary(Pair& pair, Response& response) {
    response.cluster_id = pair.config().cluster_id;
    response.controller_id = pair.config().shown(response.controller_id);
    list_brokers(pair.standby_brokers(), response.brokers);
}

template <class Response>
Response pair_from_standby(Pair& pair) {
    const PairView& primary = pair.primary_view();
    Response response;
    response.cluster_id = pair.config().cluster_id;
    // Every broker of the primary forwards to the active controller.
    if (!primary.brokers.empty()) response.controller_id = primary.brokers.front().node_id;
    list_brokers(primary.brokers, response.brokers);
    list_brokers(pair.own_brokers(), response.brokers);
    list_brokers(pair.standby_brokers(), response.brokers);
    return response;
}

void show_metadata(Pair& pair, kafka::MetadataResponse& response) {
    const PairConfig& config = pair.config();
    for (auto& broker : response.brokers) broker.node_id = config.shown(broker.node_id);
    for (auto& topic : response.topics) {
        for (auto& one : topic.partitions) {
            one.leader_id = config.shown(one.leader_id);
            for (auto* ids : {&one.replica_nodes, &one.isr_nodes, &one.offline_replicas})
                for (BrokerId& id : *ids) id = config.shown(id);
        }
    }
    show_pair_at_primary(pair, response);
}

PairReply redirect_metadata(
    Pair& pair, const RequestContext& context, const kafka::MetadataRequest& request
) {
    auto response = pair_from_standby<kafka::MetadataResponse>(pair);
    response.topics = describe_topics_of(pair.primary_view(), request, context.api_version);
    const bool would_create = request.allow_auto_topic_creation &&
                              pair.services().config.auto_create_topics &&
                              std::ranges::any_of(response.topics, [](const auto& topic) {
                                  return topic.error_code == ErrorCode::kUnknownTopicOrPartition;
                              });
    // Only the primary can create the topic, and the client would keep asking here.
    if (would_create) return pair.turn_away();
    return response;
}

void show_topic_page(Pair& pair, kafka::DescribeTopicPartitionsResponse& response) {
    const PairConfig& config = pair.config();
    for (auto& topic : response.topics) {
        for (auto& one : topic.partitions) {
            one.leader_id = config.shown(one.leader_id);
            for (auto* ids :
                 {&one.replica_nodes,
                  &one.isr_nodes,
                  &one.offline_replicas,
                  &*one.eligible_leader_replicas,
                  &*one.last_known_elr})
                for (BrokerId& id : *ids) id = config.shown(id);
        }
    }
}

PairReply redirect_topic_page(
    Pair& pair,
    const RequestContext& /*context*/,
    const kafka::DescribeTopicPartitionsRequest& request
) {
    const PairView& primary = pair.primary_view();
    const auto describe = [&primary](const PairView::Partition& partition) {
        PagedPartition row;
        row.leader_id = partition.leader;
        row.leader_epoch = partition.leader_epoch;
        row.replica_nodes = partition.replicas;
        row.isr_nodes = partition.isr;
        row.eligible_leader_replicas = partition.elr;
        row.last_known_elr = partition.last_known_elr;
        for (const BrokerId replica : partition.replicas)
            if (broker_in(primary, replica) == nullptr) row.offline_replicas.push_back(replica);
        return row;
    };
    const auto find = [&primary](const std::string& name) { return topic_in(primary, name); };
    return topic_page(
        request, std::views::transform(primary.topics, &PairView::Topic::name), find, describe
    );
}

// For a request without names. It lists the primary's topics that the client may see.
void name_visible_topics(
    Pair& pair,
    PairRoute route,
    const RequestContext& context,
    kafka::DescribeTopicPartitionsRequest& request
) {
    const auto add = [&](const std::string& name) {
        if (pair.services().access.would_allow(
                context, AclOperation::kDescribe, ResourceType::kTopic, name
            ))
            request.topics.emplace_back().name = name;
    };
    if (route == PairRoute::kRedirect) {
        for (const PairView::Topic& topic : pair.primary_view().topics) add(topic.name);
    } else {
        for (const auto& [name, topic] : pair.services().metadata.image()->topics()) add(name);
    }
}

Task<PairReply> pair_topic_page(
    Pair& pair,
    const ApiEntry& ordinary,
    RequestContext context,
    kafka::DescribeTopicPartitionsRequest request
) {
    const PairRoute route = co_await pair.await_route(context.received);
    if (route == PairRoute::kClose) co_return pair.turn_away();
    if (request.topics.empty()) name_visible_topics(pair, route, context, request);
    if (request.topics.empty()) co_return kafka::DescribeTopicPartitionsResponse{};
    co_return co_await discover(
        pair, ordinary, std::move(context), std::move(request), show_topic_page, redirect_topic_page
    );
}

void show_cluster(Pair& pair, kafka::DescribeClusterResponse& response) {
    if (response.error_code != ErrorCode::kNone) return;
    for (auto& broker : response.brokers) broker.broker_id = pair.config().shown(broker.broker_id);
    show_pair_at_primary(pair, response);
}

PairReply redirect_cluster(
    Pair& pair, const RequestContext& /*context*/, const kafka::DescribeClusterRequest& request
) {
    if (request.endpoint_type != kafka::DescribeClusterResponse{}.endpoint_type)
        return pair.turn_away();
    return pair_from_standby<kafka::DescribeClusterResponse>(pair);
}

void show_coordinators(Pair& pair, kafka::FindCoordinatorResponse& response) {
    response.node_id = pair.config().shown(response.node_id);
    for (auto& one : response.coordinators) one.node_id = pair.config().shown(one.node_id);
}

// `found` is the response itself in old versions, and one of its coordinators in newer ones.
template <class Found>
void name_coordinator(Found& found, const PairView::Broker* coordinator) {
    found.error_message.reset();
    if (coordinator == nullptr) {
        found.error_code = ErrorCode::kCoordinatorNotAvailable;
        found.node_id = kNoBroker;
        found.port = -1;
        return;
    }
    found.node_id = coordinator->node_id;
    found.host = coordinator->host;
    found.port = coordinator->port;
}

PairReply redirect_coordinators(
    Pair& pair, const RequestContext& context, const kafka::FindCoordinatorRequest& request
) {
    constexpr std::int16_t kSeveralKeysSince = 4;
    const PairView& primary = pair.primary_view();
    // The access rule has refused every other type of key.
    const auto& coordinators =
        request.key_type == 0 ? primary.group_coordinators : primary.transaction_coordinators;
    kafka::FindCoordinatorResponse response;
    if (context.api_version < kSeveralKeysSince)
        name_coordinator(response, coordinator_in(primary, coordinators, request.key));
    for (const std::string& key : request.coordinator_keys) {
        auto& found = response.coordinators.emplace_back();
        found.key = key;
        name_coordinator(found, coordinator_in(primary, coordinators, key));
    }
    return response;
}

}  // namespace

void add_pair_discovery_apis(const PairApis& apis) {
    add_discovery<kafka::MetadataRequest>(apis, show_metadata, redirect_metadata);
    apis.add_waiting<kafka::DescribeTopicPartitionsRequest>(pair_topic_page);
    add_discovery<kafka::DescribeClusterRequest>(apis, show_cluster, redirect_cluster);
    add_discovery<kafka::FindCoordinatorRequest>(apis, show_coordinators, redirect_coordinators);
}

}  // namespace sealane::broker
