// What leaders serve, on a pair listener. Outside the primary every partition has
// NOT_LEADER_OR_FOLLOWER, and never a hint of this cluster's own leaders: a standby's leader epochs
// can be above the primary's, and a client that has seen one ignores the primary's metadata from
// then on.

#include "broker/api/produce_order.hpp"
#include "broker/pair/pair_apis.hpp"
#include "common/kafka/messages/fetch.hpp"
#include "common/kafka/messages/list_offsets.hpp"
#include "common/kafka/messages/produce.hpp"
#include "common/kafka/messages/producers.hpp"
#include "common/kafka/messages/topics.hpp"

namespace sealane::broker {
namespace {

using runtime::Task;

constexpr ErrorCode kLedElsewhere = ErrorCode::kNotLeaderOrFollower;
constexpr std::int16_t kProduceHintsSince = 10;  // KIP-951

kafka::ProduceResponse produce_elsewhere(const kafka::ProduceRequest& request) {
    kafka::ProduceResponse response;
    for (const auto& topic : request.topic_data) {
        auto& refused = response.responses.emplace_back();
        refused.name = topic.name;
        refused.topic_id = topic.topic_id;
        for (const auto& partition : topic.partition_data) {
            auto& one = refused.partition_responses.emplace_back();
            one.index = partition.index;
            one.error_code = kLedElsewhere;
            one.base_offset = kNoOffset;
        }
    }
    return response;
}

void hint_at_leaders(const kafka::PairView& primary, kafka::ProduceResponse& response) {
    for (auto& topic : response.responses) {
        const auto* known = topic.topic_id.is_zero() ? topic_in(primary, topic.name)
                                                     : topic_in(primary, topic.topic_id);
        if (known == nullptr) continue;
        for (auto& partition : topic.partition_responses) {
            const auto index = static_cast<std::size_t>(partition.index.value);
            if (index >= known->partitions.size() || known->partitions[index].leader == kNoBroker)
                continue;
            partition.current_leader.leader_id = known->partitions[index].leader;
            partition.current_leader.leader_epoch = known->partitions[index].leader_epoch;
        }
    }
    for (const auto& one : primary.brokers)
        response.node_endpoints.push_back({one.node_id, one.host, one.port, one.rack});
}

// Waits out a switchover and names the primary's leaders. franz-go follows such a hint at once, but
// asks for metadata only every 5 s.
Task<Result<AnyMessage>> redirect_produce(
    Pair& pair, Instant received, kafka::ProduceResponse response
) {
    if (co_await pair.await_route(received) == PairRoute::kRedirect)
        hint_at_leaders(pair.primary_view(), response);
    co_return AnyMessage(std::move(response));
}

// Acknowledgements stay as they are: the ordinary handler has checked the fence for each.
void show_produced(Pair& pair, kafka::ProduceResponse& response) {
    const PairConfig& config = pair.config();
    const bool serves = pair.serves();
    if (!serves) response.node_endpoints.clear();
    for (auto& endpoint : response.node_endpoints)
        endpoint.node_id = config.shown(endpoint.node_id);
    for (auto& topic : response.responses) {
        for (auto& partition : topic.partition_responses) {
            auto& hint = partition.current_leader;
            if (!serves) hint = {};
            hint.leader_id = config.shown(hint.leader_id);
        }
    }
}

Task<PairReply> pair_produce(
    Pair& pair, const ApiEntry& ordinary, RequestContext context, kafka::ProduceRequest request
) {
    if (!pair.serves()) {
        if (request.acks == 0) return reply_now(pair.turn_away());
        pair.services().produce_order.on_redirected(context, request);
        if (context.api_version < kProduceHintsSince) return reply_now(produce_elsewhere(request));
        return reply_now(PairReply::later(
            [&pair, received = context.received, refusal = produce_elsewhere(request)] {
                return redirect_produce(pair, received, refusal);
            }
        ));
    }
    return amended(
        ordinary.decoded(std::move(context), std::move(request)),
        [&pair](AnyMessage& response) {
            show_produced(pair, response.as<kafka::ProduceResponse>());
        }
    );
}

kafka::FetchResponse::PartitionData partition_elsewhere(PartitionId index) {
    kafka::FetchResponse::PartitionData data;
    data.partition_index = index;
    data.error_code = kLedElsewhere;
    data.high_watermark = kNoOffset;
    return data;
}

kafka::FetchResponse fetch_elsewhere(const kafka::FetchRequest& request) {
    kafka::FetchResponse response;
    // An incremental fetch does not name its partitions. The client's next one does.
    if (request.session_epoch > 0) {
        response.error_code = ErrorCode::kFetchSessionIdNotFound;
        return response;
    }
    for (const auto& topic : request.topics) {
        auto& refused = response.responses.emplace_back();
        refused.topic = topic.topic;
        refused.topic_id = topic.topic_id;
        for (const auto& partition : topic.partitions)
            refused.partitions.push_back(partition_elsewhere(partition.partition));
    }
    return response;
}

// A fetch may have waited through a switchover and the rejoin.
void show_fetched(Pair& pair, kafka::FetchResponse& response) {
    const PairConfig& config = pair.config();
    const bool serves = pair.serves();
    if (!serves) response.node_endpoints.clear();
    for (auto& endpoint : response.node_endpoints)
        endpoint.node_id = config.shown(endpoint.node_id);
    for (auto& topic : response.responses) {
        for (auto& data : topic.partitions) {
            if (!serves) data = partition_elsewhere(data.partition_index);
            data.current_leader.leader_id = config.shown(data.current_leader.leader_id);
            data.preferred_read_replica = config.shown(data.preferred_read_replica);
        }
    }
}

Task<PairReply> pair_fetch(
    Pair& pair, const ApiEntry& ordinary, RequestContext context, kafka::FetchRequest request
) {
    if (!pair.serves()) return reply_now(fetch_elsewhere(request));
    return amended(
        ordinary.decoded(std::move(context), std::move(request)),
        [&pair](AnyMessage& response) { show_fetched(pair, response.as<kafka::FetchResponse>()); }
    );
}

// For ListOffsets and DeleteRecords, which have the same shape.
template <class Request>
typename Request::Response partitions_elsewhere(const Request& request) {
    typename Request::Response response;
    for (const auto& topic : request.topics) {
        auto& refused = response.topics.emplace_back();
        refused.name = topic.name;
        for (const auto& partition : topic.partitions) {
            auto& one = refused.partitions.emplace_back();
            one.partition_index = partition.partition_index;
            one.error_code = kLedElsewhere;
        }
    }
    return response;
}

kafka::OffsetForLeaderEpochResponse epochs_elsewhere(
    const kafka::OffsetForLeaderEpochRequest& request
) {
    kafka::OffsetForLeaderEpochResponse response;
    for (const auto& topic : request.topics) {
        auto& refused = response.topics.emplace_back();
        refused.topic = topic.topic;
        for (const auto& partition : topic.partitions) {
            auto& one = refused.partitions.emplace_back();
            one.partition = partition.partition;
            one.error_code = kLedElsewhere;
        }
    }
    return response;
}

kafka::DescribeProducersResponse producers_elsewhere(const kafka::DescribeProducersRequest& request
) {
    kafka::DescribeProducersResponse response;
    for (const auto& topic : request.topics) {
        auto& refused = response.topics.emplace_back();
        refused.name = topic.name;
        for (const PartitionId partition : topic.partition_indexes) {
            auto& one = refused.partitions.emplace_back();
            one.partition_index = partition;
            one.error_code = kLedElsewhere;
        }
    }
    return response;
}

}  // namespace

Task<PairReply> reply_now(PairReply reply) {
    co_return reply;
}

Task<PairReply> amended(Task<PairReply> handler, std::function<void(AnyMessage&)> change) {
    PairReply::Form form = (co_await std::move(handler)).take();
    if (auto* response = std::get_if<AnyMessage>(&form)) {
        change(*response);
        co_return std::move(*response);
    }
    if (auto* error = std::get_if<Error>(&form)) co_return std::move(*error);
    auto* later = std::get_if<PairReply::Later>(&form);
    if (later == nullptr) co_return PairReply::none();
    co_return PairReply::later(
        [task = std::move(*later), change = std::move(change)]() -> Task<Result<AnyMessage>> {
            SEALANE_CO_TRY(AnyMessage response, co_await task());
            change(response);
            co_return response;
        }
    );
}

void add_pair_data_apis(const PairApis& apis) {
    apis.add<kafka::ProduceRequest>(pair_produce);
    apis.add<kafka::FetchRequest>(pair_fetch);
    apis.add_at_primary<kafka::ListOffsetsRequest>(partitions_elsewhere<kafka::ListOffsetsRequest>);
    apis.add_at_primary<
        kafka::DeleteRecordsRequest>(partitions_elsewhere<kafka::DeleteRecordsRequest>);
    apis.add_at_primary<kafka::OffsetForLeaderEpochRequest>(epochs_elsewhere);
    apis.add_at_primary<kafka::DescribeProducersRequest>(producers_elsewhere);
}

}  // namespace sealane::broker
