// Changes of topics on a pair listener, and the way of every change to the controller.

#include "broker/api/mutation_quota.hpp"
#include "broker/pair/act_as_broker.hpp"
#include "broker/pair/pair_apis.hpp"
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

Task<PairReply> pair_create_topics(
    Pair& pair, const ApiEntry& ordinary, RequestContext context, kafka::CreateTopicsRequest request
) {
    for (auto& topic : request.topics)
        for (auto& partition : topic.assignments) to_own_ids(pair.config(), partition.broker_ids);
    return mutate_at_primary(pair, ordinary, std::move(context), std::move(request));
}

Task<PairReply> pair_create_partitions(
    Pair& pair,
    const ApiEntry& ordinary,
    RequestContext context,
    kafka::CreatePartitionsRequest request
) {
    for (auto& topic : request.topics)
        if (topic.assignments)
            for (auto& partition : *topic.assignments)
                to_own_ids(pair.config(), partition.broker_ids);
    return mutate_at_primary(pair, ordinary, std::move(context), std::move(request));
}

}  // namespace

void to_own_ids(const PairConfig& pair, std::vector<BrokerId>& shown) {
    for (BrokerId& id : shown)
        id = id.value < pair.node_id_offset ? kNoBroker : BrokerId(id.value - pair.node_id_offset);
}

Task<PairReply> run_at_controller(
    Pair& pair,
    const ApiEntry& ordinary,
    RequestContext context,
    AnyMessage request,
    AnyMessage response
) {
    if (co_await pair.await_route(context.received) != PairRoute::kServe)
        co_return pair.turn_away();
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
}

}  // namespace sealane::broker
