// Groups and transactions on a pair listener. The pair's coordinators serve them at the primary,
// and every other broker responds with NOT_COORDINATOR.

#include "broker/pair/pair_apis.hpp"
#include "broker/transactions/drawn_producer_id.hpp"
#include "common/kafka/messages/consumer_groups.hpp"
#include "common/kafka/messages/group_admin.hpp"
#include "common/kafka/messages/groups.hpp"
#include "common/kafka/messages/offsets.hpp"
#include "common/kafka/messages/producers.hpp"
#include "common/kafka/messages/share_groups.hpp"
#include "common/kafka/messages/share_offsets.hpp"
#include "common/kafka/messages/transaction_admin.hpp"
#include "common/kafka/messages/transactions.hpp"

namespace sealane::broker {
namespace {

using runtime::Task;

constexpr ErrorCode kCoordinatedElsewhere = ErrorCode::kNotCoordinator;

template <class Request>
typename Request::Response coordinated_elsewhere(const Request& /*request*/) {
    typename Request::Response response;
    response.error_code = kCoordinatedElsewhere;
    return response;
}

// For OffsetCommit and TxnOffsetCommit.
template <class Request>
typename Request::Response commit_elsewhere(const Request& request) {
    typename Request::Response response;
    for (const auto& topic : request.topics) {
        auto& refused = response.topics.emplace_back();
        refused.name = topic.name;
        if constexpr (requires { refused.topic_id = topic.topic_id; })
            refused.topic_id = topic.topic_id;
        for (const auto& partition : topic.partitions)
            refused.partitions.push_back({partition.partition_index, kCoordinatedElsewhere});
    }
    return response;
}

// Version 1 has errors only for partitions, versions 2 to 7 for the request, and later ones for
// each group.
Task<PairReply> pair_offset_fetch(
    Pair& pair, const ApiEntry& ordinary, RequestContext context, kafka::OffsetFetchRequest request
) {
    if (pair.serves()) return ordinary.decoded(std::move(context), std::move(request));
    kafka::OffsetFetchResponse response;
    for (const auto& group : request.groups)
        response.groups.push_back({group.group_id, {}, kCoordinatedElsewhere});
    if (context.api_version > 1 && request.groups.empty())
        response.error_code = kCoordinatedElsewhere;
    if (context.api_version > 1 || !request.topics) return reply_now(std::move(response));
    for (const auto& topic : *request.topics) {
        auto& refused = response.topics.emplace_back();
        refused.name = topic.name;
        for (const PartitionId partition : topic.partition_indexes) {
            auto& one = refused.partitions.emplace_back();
            one.partition_index = partition;
            one.committed_offset = kNoOffset;
            one.error_code = kCoordinatedElsewhere;
        }
    }
    return reply_now(std::move(response));
}

template <class Result>
void groups_elsewhere(const std::vector<std::string>& groups, std::vector<Result>& results) {
    for (const std::string& group : groups) {
        Result& result = results.emplace_back();
        result.group_id = group;
        result.error_code = kCoordinatedElsewhere;
    }
}

// Clients ask every listed broker, and join the lists. While neither cluster serves the pair,
// empty lists would tell them that nothing exists.
template <class Request>
Task<PairReply> list_at_primary(
    Pair& pair, const ApiEntry& ordinary, RequestContext context, Request request
) {
    const PairRoute route = co_await pair.await_route(context.received);
    if (route == PairRoute::kServe)
        co_return co_await ordinary.decoded(std::move(context), std::move(request));
    typename Request::Response response;
    const PairFacts facts = pair.facts();
    if (is_writer(facts) || route_of(facts) == PairRoute::kWait)
        response.error_code = ErrorCode::kCoordinatorLoadInProgress;
    co_return response;
}

void add_transaction_administration(const PairApis& apis) {
    apis.add_at_primary<kafka::DescribeTransactionsRequest>([](const auto& request) {
        kafka::DescribeTransactionsResponse response;
        for (const std::string& id : request.transactional_ids) {
            auto& state = response.transaction_states.emplace_back();
            state.transactional_id = id;
            state.error_code = kCoordinatedElsewhere;
        }
        return response;
    });
    apis.add_waiting<
        kafka::ListTransactionsRequest>(list_at_primary<kafka::ListTransactionsRequest>);
}

void add_group_administration(const PairApis& apis) {
    apis.add_at_primary<kafka::DescribeGroupsRequest>([](const auto& request) {
        kafka::DescribeGroupsResponse response;
        groups_elsewhere(request.groups, response.groups);
        return response;
    });
    apis.add_at_primary<kafka::ConsumerGroupDescribeRequest>([](const auto& request) {
        kafka::ConsumerGroupDescribeResponse response;
        groups_elsewhere(request.group_ids, response.groups);
        return response;
    });
    apis.add_at_primary<kafka::ShareGroupDescribeRequest>([](const auto& request) {
        kafka::ShareGroupDescribeResponse response;
        groups_elsewhere(request.group_ids, response.groups);
        return response;
    });
    apis.add_at_primary<kafka::DescribeShareGroupOffsetsRequest>([](const auto& request) {
        kafka::DescribeShareGroupOffsetsResponse response;
        for (const auto& group : request.groups)
            response.groups.push_back({group.group_id, {}, kCoordinatedElsewhere});
        return response;
    });
    apis.add_at_primary<kafka::DeleteGroupsRequest>([](const auto& request) {
        kafka::DeleteGroupsResponse response;
        groups_elsewhere(request.groups_names, response.results);
        return response;
    });
    apis.add_waiting<kafka::ListGroupsRequest>(list_at_primary<kafka::ListGroupsRequest>);
}

// An idempotent producer asks any broker for its id.
Task<PairReply> pair_init_producer(
    Pair& pair, const ApiEntry& entry, RequestContext context, kafka::InitProducerIdRequest request
) {
    if (pair.serves()) return entry.decoded(std::move(context), std::move(request));
    kafka::InitProducerIdResponse response;
    if (request.transactional_id) {
        response.error_code = kCoordinatedElsewhere;
        response.producer_id = kNoProducerId;
        response.producer_epoch = kNoProducerEpoch;
    } else {
        response.producer_id = drawn_producer_id(pair.services().world.random_uuid());
        response.producer_epoch = ProducerEpoch(0);
    }
    return reply_now(response);
}

kafka::AddPartitionsToTxnResponse add_elsewhere(const kafka::AddPartitionsToTxnRequest& request) {
    kafka::AddPartitionsToTxnResponse response;
    for (const auto& topic : request.v3_and_below_topics) {
        auto& refused = response.results_by_topic_v3_and_below.emplace_back();
        refused.name = topic.name;
        for (const PartitionId partition : topic.partitions)
            refused.results_by_partition.push_back({partition, kCoordinatedElsewhere});
    }
    return response;
}

template <class... Requests>
void add_with_one_error(const PairApis& apis) {
    (apis.add_at_primary<Requests>(coordinated_elsewhere<Requests>), ...);
}

}  // namespace

void add_pair_coordinator_apis(const PairApis& apis) {
    using kafka::OffsetCommitRequest;
    using kafka::TxnOffsetCommitRequest;
    add_with_one_error<
        kafka::JoinGroupRequest,
        kafka::HeartbeatRequest,
        kafka::ConsumerGroupHeartbeatRequest,
        kafka::ShareGroupHeartbeatRequest,
        kafka::AlterShareGroupOffsetsRequest,
        kafka::DeleteShareGroupOffsetsRequest,
        kafka::SyncGroupRequest,
        kafka::LeaveGroupRequest,
        kafka::OffsetDeleteRequest,
        kafka::AddOffsetsToTxnRequest,
        kafka::EndTxnRequest>(apis);
    apis.add_at_primary<OffsetCommitRequest>(commit_elsewhere<OffsetCommitRequest>);
    apis.add_at_primary<TxnOffsetCommitRequest>(commit_elsewhere<TxnOffsetCommitRequest>);
    apis.add<kafka::OffsetFetchRequest>(pair_offset_fetch);
    add_group_administration(apis);
    add_transaction_administration(apis);
    apis.add<kafka::InitProducerIdRequest>(pair_init_producer);
    apis.add_at_primary<kafka::AddPartitionsToTxnRequest>(add_elsewhere);
}

}  // namespace sealane::broker
