// Changes of topics on a pair listener, and the way of every change to the controller.

#include "broker/api/mutation_quota.hpp"
#include "broker/pair/act_as_broker.hpp"
#include "broker/pair/not_controller.hpp"
#include "broker/pair/pair_apis.hpp"
#include "broker/pair/shown_ids.hpp"
#include "common/kafka/messages/cluster.hpp"
#include "common/kafka/messages/topics.hpp"

namespace sealane::broker {
namespace {

using runtime::Task;

// The request goes the way of one from an ordinary listener, to the active controller. The pair's
// access rule has already removed what lies outside the pair.
Task<Result<BufferSlice>> pass_to_controller(
    const ApiEntry& ordinary, RequestContext context, BufferSlice body
) {
    context.pair = nullptr;
    RawReply::Form form = (co_await ordinary.handler(std::move(context), std::move(body))).take();
    if (auto* error = std::get_if<Error>(&form)) co_return fail(std::move(*error));
    if (auto* ready = std::get_if<BufferChain>(&form)) co_return ready->joined();
    SEALANE_CO_TRY(const BufferChain response, co_await std::get<RawReply::Later>(form)());
    co_return response.joined();
}

// The controller does not know the pair's quotas.
template <class Request>
Task<PairReply> mutate_at_primary(
    Pair& pair, const ApiEntry& ordinary, RequestContext context, Request request
) {
    return within_mutation_quota<Request>(
        pair.services(),
        std::move(context),
        std::move(request),
        std::bind_front(&change_at_primary<Request>, std::ref(pair), std::cref(ordinary))
    );
}

using RefusalsByTopic = std::map<std::string, std::string>;

// The controller's own messages have its own node IDs, and know nothing of the standby's brokers.
void explain_placement(const Pair& pair, const RefusalsByTopic& refusals, auto& results) {
    for (auto& one : results) {
        if (one.error_code == ErrorCode::kInvalidReplicaAssignment && refusals.contains(one.name))
            one.error_message = refusals.at(one.name);
        if (one.error_code == ErrorCode::kInvalidReplicationFactor)
            one.error_message = one.error_message.value_or("") + ". " + primary_brokers_text(pair);
    }
}

Task<PairReply> pair_create_topics(
    Pair& pair, const ApiEntry& ordinary, RequestContext context, kafka::CreateTopicsRequest request
) {
    RefusalsByTopic refusals;
    for (auto& topic : request.topics) {
        for (auto& partition : topic.assignments)
            if (auto why = to_own_replicas(pair, partition.broker_ids))
                refusals[topic.name] = *std::move(why);
        for (auto& one : topic.configs)
            if (one.value) one.value = with_own_ids(pair.config(), one.name, *one.value);
    }
    return amended(
        mutate_at_primary(pair, ordinary, std::move(context), std::move(request)),
        [&pair, refusals = std::move(refusals)](AnyMessage& any) {
            auto& topics = any.as<kafka::CreateTopicsResponse>().topics;
            explain_placement(pair, refusals, topics);
            for (auto& topic : topics)
                if (topic.configs)
                    for (auto& one : *topic.configs)
                        if (one.value)
                            one.value = with_shown_ids(pair.config(), one.name, *one.value);
        }
    );
}

Task<PairReply> pair_create_partitions(
    Pair& pair,
    const ApiEntry& ordinary,
    RequestContext context,
    kafka::CreatePartitionsRequest request
) {
    RefusalsByTopic refusals;
    for (auto& topic : request.topics)
        if (topic.assignments)
            for (auto& partition : *topic.assignments)
                if (auto why = to_own_replicas(pair, partition.broker_ids))
                    refusals[topic.name] = *std::move(why);
    return amended(
        mutate_at_primary(pair, ordinary, std::move(context), std::move(request)),
        [&pair, refusals = std::move(refusals)](AnyMessage& any) {
            explain_placement(pair, refusals, any.as<kafka::CreatePartitionsResponse>().results);
        }
    );
}

// A client sees the node IDs and the feature levels that these requests name, so it gets a reason
// instead of an unsupported API.
template <class Request>
Task<PairReply>
refuse_cluster_change(Pair& /*pair*/, const ApiEntry& /*ordinary*/, const RequestContext& /*context*/, const Request&) {
    typename Request::Response response;
    response.error_code = ErrorCode::kClusterAuthorizationFailed;
    response.error_message =
        "A pair listener does not administer brokers or feature levels. Use an ordinary listener "
        "of the cluster, and the node IDs that it shows.";
    return reply_now(std::move(response));
}

}  // namespace

Task<PairReply> run_at_controller(
    Pair& pair,
    const ApiEntry& ordinary,
    RequestContext context,
    AnyMessage request,
    AnyMessage response
) {
    const PairRoute route = co_await pair.await_route(context.received);
    // The client's next request for metadata finds the controller only if the view names it.
    if (route == PairRoute::kRedirect)
        if (auto refusal = not_controller_response(pair.library_of(context.connection), request))
            co_return *std::move(refusal);
    if (route != PairRoute::kServe) co_return pair.turn_away();
    if (pair.config().acls) act_as_broker(pair.services().config, context);
    const std::int16_t version = context.api_version;
    const auto body = request.view().encode_chain(version);
    if (!body) co_return body.error();
    auto bytes = co_await pass_to_controller(ordinary, std::move(context), body->joined());
    if (!bytes) co_return std::move(bytes).error();
    const Status read = kafka::decode_prefix_into(response.get(), response.view(), *bytes, version);
    if (!read) co_return read.error();
    co_return std::move(response);
}

void add_pair_admin_apis(const PairApis& apis) {
    apis.add_waiting<kafka::CreateTopicsRequest>(pair_create_topics);
    apis.add_waiting<kafka::CreatePartitionsRequest>(pair_create_partitions);
    apis.add_waiting<kafka::DeleteTopicsRequest>(mutate_at_primary<kafka::DeleteTopicsRequest>);
    apis.add<kafka::UnregisterBrokerRequest>(refuse_cluster_change<kafka::UnregisterBrokerRequest>);
    apis.add<kafka::UpdateFeaturesRequest>(refuse_cluster_change<kafka::UpdateFeaturesRequest>);
}

}  // namespace sealane::broker
