#include "topology/cluster/hanging_transactions.hpp"

#include "common/client/admin.hpp"
#include "common/client/transaction_list.hpp"
#include "common/kafka/messages/mirror.hpp"
#include "common/kafka/messages/transaction_admin.hpp"

#include <set>

namespace sealane::topology {
namespace {

using runtime::Task;
using OpenTransactions = std::vector<OpenTransaction>;

Task<Result<std::set<std::string>>> read_replica_topics(
    client::ClusterClient& cluster, Instant deadline
) {
    std::set<std::string> topics;
    const auto response = co_await cluster.send_any(kafka::MirrorLinksRequest{}, deadline);
    if (!response && response.error().code() == ErrorCode::kUnsupportedVersion) co_return topics;
    if (!response) co_return fail(response.error());
    if (response->error_code != ErrorCode::kNone)
        co_return fail(response->error_code, "list links");
    for (const auto& link : response->links) {
        if (link.kind != kafka::kReplicaLink || kafka::has_opened(link.state)) continue;
        for (const auto& topic : link.topics) topics.insert(topic.target_topic);
    }
    co_return topics;
}

Status add_open_transactions(
    OpenTransactions& open, BrokerId leader, const kafka::DescribeProducersResponse& response
) {
    for (const auto& topic : response.topics) {
        for (const auto& partition : topic.partitions) {
            const TopicPartition id{topic.name, partition.partition_index};
            if (partition.error_code != ErrorCode::kNone)
                return fail(partition.error_code, id.to_string());
            for (const auto& producer : partition.active_producers) {
                if (producer.current_txn_start_offset != kNoOffset)
                    open.push_back({id, leader, producer});
            }
        }
    }
    return {};
}

Task<Result<OpenTransactions>> read_open_transactions(
    client::ClusterClient& cluster, Instant deadline
) {
    client::Admin admin(cluster);
    SEALANE_CO_TRY(const auto topics, co_await admin.list_topics(deadline));
    SEALANE_CO_TRY(const auto replicas, co_await read_replica_topics(cluster, deadline));
    std::map<BrokerId, kafka::DescribeProducersRequest> requests;
    for (const client::TopicInfo& topic : topics) {
        if (replicas.contains(topic.name)) continue;
        for (const client::PartitionInfo& partition : topic.partitions) {
            if (partition.leader == kNoBroker)
                co_return fail(
                    ErrorCode::kLeaderNotAvailable,
                    TopicPartition{topic.name, partition.id}.to_string() +
                        " has no leader; see sealane status"
                );
            auto& asked = requests[partition.leader].topics;
            if (asked.empty() || asked.back().name != topic.name) asked.push_back({topic.name, {}});
            asked.back().partition_indexes.push_back(partition.id);
        }
    }
    OpenTransactions open;
    for (const auto& [leader, request] : requests) {
        SEALANE_CO_TRY(
            const auto response,
            co_await cluster.send_to(leader, client::Lane::kControl, request, deadline)
        );
        SEALANE_CO_CHECK(add_open_transactions(open, leader, response));
    }
    co_return open;
}

// Coordinators leave out the transactions that the caller may not describe, and those would look
// hanging. Only a permission for all IDs covers an ID that no application uses.
Task<Status> check_sees_all_transactions(client::ClusterClient& cluster, Instant deadline) {
    kafka::DescribeTransactionsRequest request;
    request.transactional_ids = {"?any transactional ID"};
    SEALANE_CO_TRY(const auto response, co_await cluster.send_any(std::move(request), deadline));
    for (const auto& state : response.transaction_states) {
        if (state.error_code == ErrorCode::kTransactionalIdAuthorizationFailed)
            co_return fail(
                state.error_code,
                "running transactions would look hanging to you; rerun as a principal with "
                "Describe on the transactional ID *"
            );
    }
    co_return Status{};
}

}  // namespace

Task<Result<OpenTransactions>> find_hanging_transactions(
    client::ClusterClient& cluster, Instant deadline
) {
    SEALANE_CO_CHECK(co_await check_sees_all_transactions(cluster, deadline));
    // A transaction that is open both before and after the listing cannot have ended in between.
    SEALANE_CO_TRY(const auto before, co_await read_open_transactions(cluster, deadline));
    SEALANE_CO_TRY(const auto listed, co_await client::list_transactions(cluster, deadline));
    SEALANE_CO_TRY(auto hanging, co_await read_open_transactions(cluster, deadline));
    std::set<std::pair<ProducerId, TopicPartition>> known;
    for (const auto& transaction : listed) {
        for (const auto& topic : transaction.topics) {
            for (const PartitionId partition : topic.partitions)
                known.insert({transaction.producer_id, {topic.topic, partition}});
        }
    }
    std::erase_if(hanging, [&](const OpenTransaction& one) {
        return known.contains({one.producer.producer_id, one.partition}) ||
               std::ranges::find(before, one) == before.end();
    });
    co_return hanging;
}

Task<Status> abort_in_partition(
    client::ClusterClient& cluster, OpenTransaction transaction, Instant deadline
) {
    kafka::WriteTxnMarkersRequest request;
    auto& marker = request.markers.emplace_back();
    marker.producer_id = transaction.producer.producer_id;
    marker.producer_epoch =
        ProducerEpoch(static_cast<std::int16_t>(transaction.producer.producer_epoch));
    marker.transaction_result = false;
    marker.coordinator_epoch = std::max(0, transaction.producer.coordinator_epoch);
    auto& topic = marker.topics.emplace_back();
    topic.name = transaction.partition.topic;
    topic.partition_indexes = {transaction.partition.partition};
    SEALANE_CO_TRY(
        const auto response,
        co_await cluster.send_to(
            transaction.leader, client::Lane::kControl, std::move(request), deadline
        )
    );
    if (response.markers.empty() || response.markers[0].topics.empty() ||
        response.markers[0].topics[0].partitions.empty())
        co_return fail(ErrorCode::kMalformed, "the response lacks the partition");
    const ErrorCode code = response.markers[0].topics[0].partitions[0].error_code;
    if (code != ErrorCode::kNone) co_return fail(code, transaction.partition.to_string());
    co_return Status{};
}

}  // namespace sealane::topology
