// EndTxn: answered when the decision is durable; markers follow, except as in await_standby().
// Version 5 gives the producer its next epoch (KIP-890).

#include "broker/api/local_call.hpp"
#include "broker/api/transactions/transaction_handlers.hpp"
#include "broker/metadata/topic_decisions.hpp"
#include "broker/peers/peers.hpp"
#include "common/kafka/messages/pair.hpp"
#include "common/kafka/messages/transactions.hpp"

#include <algorithm>

namespace sealane::broker {
namespace {

using kafka::EndTxnRequest;
using kafka::EndTxnResponse;
using runtime::Task;

constexpr std::int16_t kEpochPerTransactionSince = 5;
constexpr Duration kStandbyMarkersTimeout = 3s;
constexpr Duration kLongestMarkerPoll = 20ms;

// False: the transaction has records in topics that another cluster has taken over. It may still be
// aborted; a commit that was decided before goes on.
Task<bool> may_commit(TransactionServicesPtr services, std::string id) {
    const Services& broker = services->broker;
    if (!broker.cuts_transactions()) co_return true;
    const auto found = co_await services->coordinator.describe(std::move(id));
    if (!found || !*found || (*found)->status != transactions::TransactionStatus::kOngoing)
        co_return true;
    const auto image = broker.metadata.image();
    co_return std::ranges::all_of((*found)->partitions, [&](const TopicPartition& partition) {
        return broker.may_produce(*image, partition.topic).has_value();
    });
}

// Asks a group coordinator in which synchronous topics the producer's transaction commits offsets.
Task<Result<std::vector<std::string>>> offset_topics_of(
    Services& broker, TopicPartition offsets, ProducerId producer
) {
    kafka::DescribePairRequest request;
    request.producer_id = producer;
    request.offsets_partition = offsets.partition;
    const auto image = broker.metadata.image();
    const PartitionState* const state = image->partition(offsets);
    const BrokerId leader = state == nullptr ? kNoBroker : state->leader;
    const Instant now = broker.world.now();
    Result<kafka::DescribePairResponse> response = fail(ErrorCode::kCoordinatorNotAvailable);
    if (leader == broker.config.node_id) {
        response = co_await local_call({broker.registry, leader, broker.world}, std::move(request));
    } else if (leader != kNoBroker) {
        response = co_await broker.peers.send(
            leader, PeerLane::kBroker, std::move(request), now + kStandbyMarkersTimeout
        );
    }
    const ErrorCode code = response ? response->error_code : response.error().code();
    if (code == ErrorCode::kNone) co_return std::move(response->offset_topics);
    // That broker has no pair listener, or is an earlier version.
    if (code == ErrorCode::kUnsupported || code == ErrorCode::kUnsupportedVersion ||
        code == ErrorCode::kResourceNotFound)
        co_return std::vector<std::string>{};
    co_return fail(code);
}

bool is_lost_to_failover(const Services& broker, const std::string& topic) {
    return broker.is_fenced(topic) && !broker.may_acknowledge(*broker.metadata.image(), topic);
}

// The coordinator forgets each partition as soon as it has its marker. Returns false if the commit
// must not be decided now.
Task<bool> note_unconfirmed(
    TransactionServicesPtr services, std::string id, TransactionalProducer producer
) {
    Services& broker = services->broker;
    const auto found = co_await services->coordinator.describe(id);
    if (!found || !*found) co_return true;
    const bool is_ongoing = (*found)->status == transactions::TransactionStatus::kOngoing;
    // A retry may concern a commit that another coordinator has decided.
    TransactionServices::UnconfirmedCommit commit{producer, {}, !is_ongoing};
    for (const TopicPartition& partition : (*found)->partitions) {
        if (broker.waits_for_standby(partition.topic)) commit.topics.insert(partition.topic);
        if (partition.topic != kConsumerOffsetsTopic || !is_ongoing) continue;
        const auto topics = co_await offset_topics_of(broker, partition, producer.id);
        if (!topics) co_return false;
        for (const std::string& topic : *topics) {
            if (is_lost_to_failover(broker, topic)) co_return false;
            commit.topics.insert(topic);
            commit.has_offsets = true;
        }
    }
    auto& unconfirmed = services->unconfirmed_commits;
    if (const auto last = unconfirmed.find(id);
        last != unconfirmed.end() && (last->second.producer != producer || is_ongoing))
        unconfirmed.erase(last);
    if (!commit.topics.empty() || commit.has_offsets)
        unconfirmed.try_emplace(std::move(id), std::move(commit));
    co_return true;
}

// The cluster's own transaction log is not replicated to a pair's standby, which learns of a commit
// only from its markers. So the commit is acknowledged when the standby has confirmed them.
Task<ErrorCode> await_standby(
    TransactionServicesPtr services, std::string id, TransactionalProducer producer
) {
    const Services& broker = services->broker;
    const Instant began = broker.world.now();
    auto& unconfirmed = services->unconfirmed_commits;
    const auto known = unconfirmed.find(id);
    if (known == unconfirmed.end() || known->second.producer != producer)
        co_return ErrorCode::kNone;
    const TransactionServices::UnconfirmedCommit commit = known->second;
    while (true) {
        const auto found = co_await services->coordinator.describe(id);
        if (!found) co_return wire_code(found.error());
        if (!*found || (*found)->status != transactions::TransactionStatus::kPrepareCommit) break;
        const Duration waited = broker.world.now() - began;
        if (waited >= kStandbyMarkersTimeout ||
            !co_await broker.tasks.sleep(std::clamp<Duration>(waited / 8, 1ms, kLongestMarkerPoll)))
            co_return ErrorCode::kConcurrentTransactions;
    }
    // A cluster that was fenced meanwhile has written the markers without the standby.
    const auto is_taken_over = [&broker](const std::string& topic) {
        return is_lost_to_failover(broker, topic);
    };
    if (std::ranges::any_of(commit.topics, is_taken_over)) co_return ErrorCode::kProducerFenced;
    if (commit.has_offsets)
        for (const auto& await_offsets : broker.await_offsets)
            if (!co_await await_offsets()) co_return ErrorCode::kConcurrentTransactions;
    unconfirmed.erase(id);
    co_return ErrorCode::kNone;
}

Task<Reply<EndTxnResponse>> end_txn(
    TransactionServicesPtr services, RequestContext context, EndTxnRequest wire
) {
    const std::int16_t version = context.api_version;
    transactions::EndRequest request;
    request.id = wire.transactional_id;
    request.producer = {wire.producer_id, wire.producer_epoch};
    request.commit = wire.committed;
    request.takeover = takeover_for(*services, wire.producer_id);
    if (version >= kEpochPerTransactionSince)
        request.client_version = transactions::kEpochPerTransaction;
    const bool may_wait =
        wire.committed && services->pair == nullptr && services->broker.has_synchronous_pair();
    if ((request.commit && !co_await may_commit(services, request.id)) ||
        (may_wait && !co_await note_unconfirmed(services, request.id, request.producer))) {
        EndTxnResponse refused;  // with what every client tries again
        refused.error_code = ErrorCode::kConcurrentTransactions;
        co_return refused;
    }
    const auto reply = co_await services->coordinator.end(std::move(request));
    ErrorCode error = reply ? reply->error : wire_code(reply.error());
    const bool is_decided =
        error == ErrorCode::kNone || error == ErrorCode::kConcurrentTransactions;
    if (is_decided && may_wait) {
        const ErrorCode confirmed = co_await await_standby(
            services, wire.transactional_id, {wire.producer_id, wire.producer_epoch}
        );
        if (confirmed != ErrorCode::kNone) error = confirmed;
    }
    EndTxnResponse response;
    response.error_code =
        wire_code(commit_code(error, context.client_id), kafka::ApiKey::kEndTxn, version);
    if (error == ErrorCode::kNone) {
        response.producer_id = reply->producer.id;
        response.producer_epoch = reply->producer.epoch;
    }
    co_return response;
}

}  // namespace

void add_end_txn(ApiRegistry& registry, TransactionCoordinatorsPtr all) {
    registry.add_waiting<EndTxnRequest>(
        {0, 5},
        [all](RequestContext context, EndTxnRequest request) -> Task<Reply<EndTxnResponse>> {
            auto services = all->of_listener(context);
            return end_txn(std::move(services), std::move(context), std::move(request));
        }
    );
}

}  // namespace sealane::broker
