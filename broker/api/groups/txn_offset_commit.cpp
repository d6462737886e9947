// TxnOffsetCommit (KIP-98, KIP-447): offsets that count when the transaction is committed. Before
// they are written the transaction's coordinator confirms that it goes on (KIP-890).

#include "broker/api/groups/group_handlers.hpp"
#include "broker/api/groups/pair_offsets.hpp"
#include "broker/api/transaction_gate.hpp"
#include "common/kafka/messages/transactions.hpp"

namespace sealane::broker {
namespace {

using kafka::TxnOffsetCommitRequest;
using kafka::TxnOffsetCommitResponse;
using runtime::Task;
using Entry = groups::CommitRequest::Entry;

constexpr kafka::ApiKey kTxnOffsetCommitApi = kafka::ApiKey::kTxnOffsetCommit;
constexpr Duration kVerifyPatience = 5s;

std::vector<Entry> entries_of(const Services& broker, const TxnOffsetCommitRequest& wire) {
    std::vector<Entry> entries;
    const auto image = broker.metadata.image();
    for (const auto& topic : wire.topics) {
        const auto known = image->topic(topic.name);
        for (const auto& partition : topic.partitions) {
            Entry entry;
            entry.partition = {topic.name, partition.partition_index};
            if (known != nullptr) entry.topic_id = known->id;
            entry.offset = partition.committed_offset;
            entry.leader_epoch = partition.committed_leader_epoch;
            entry.metadata = partition.committed_metadata.value_or("");
            const auto index = partition.partition_index.value;
            if (known == nullptr || index < 0 ||
                std::cmp_greater_equal(index, known->partitions.size())) {
                entry.error = ErrorCode::kUnknownTopicOrPartition;
            }
            entries.push_back(std::move(entry));
        }
    }
    return entries;
}

Task<ErrorCode> verify(
    GroupServicesPtr services, std::int16_t version, const TxnOffsetCommitRequest& wire
) {
    Services& broker = services->broker;
    if (const Status ready = co_await services->coordinator.ensure_ready(); !ready)
        co_return wire_code(ready.error());
    const TopicPartition offsets{
        services->topic.name(), services->coordinator.partition_of(wire.group_id)
    };
    const auto led =
        find_partition(broker, TopicName{offsets.topic, {}}, offsets.partition, kNoLeaderEpoch);
    if (!led || !services->topic.is_open()) co_return ErrorCode::kNotCoordinator;
    const PartitionPtr partition = *led;
    const ProducerId id = wire.producer_id;
    const ProducerEpoch epoch = wire.producer_epoch;
    if (!partition->producers().needs_verification(id, epoch)) co_return ErrorCode::kNone;
    const std::uint64_t token = partition->producers().begin_verification(id, epoch);
    TransactionQuestion question;
    question.transactional_id = wire.transactional_id;
    question.producer = {id, epoch};
    question.partitions = {offsets};
    question.adds = adds_partitions(kTxnOffsetCommitApi, version);
    question.deadline = broker.world.now() + kVerifyPatience;
    const auto answer = co_await broker.transactions.ask(std::move(question));
    if (partition->closed()) co_return ErrorCode::kNotCoordinator;
    const ErrorCode error = finish_verification(
        partition->producers(), {id, epoch}, token, answer.errors.front(), answer.coordinator_epoch
    );
    co_return verification_code(error, kTxnOffsetCommitApi, version);
}

Task<Reply<TxnOffsetCommitResponse>> txn_offset_commit(
    GroupServicesPtr services, RequestContext context, TxnOffsetCommitRequest wire
) {
    const std::int16_t version = context.api_version;
    ErrorCode all = ErrorCode::kNone;
    Result<groups::CommitReply> reply;
    if (wire.group_id.empty()) all = ErrorCode::kInvalidGroupId;
    if (all == ErrorCode::kNone && wire.generation_id_or_member_epoch.value < 0) {
        const Status migrated = co_await migrate_group(services, wire.group_id);
        if (!migrated) all = wire_code(migrated.error());
    }
    if (all == ErrorCode::kNone)
        all = commit_code(co_await verify(services, version, wire), context.client_id);
    if (all == ErrorCode::kNone) {
        groups::CommitRequest request;
        request.group_id = wire.group_id;
        request.generation = wire.generation_id_or_member_epoch;
        request.member_id = wire.member_id;
        request.instance_id = wire.group_instance_id;
        request.producer = TransactionalProducer{wire.producer_id, wire.producer_epoch};
        request.entries = entries_of(services->broker, wire);
        check_pair_commit(*services, context, request);
        reply = co_await services->coordinator.commit(std::move(request));
        if (!reply) all = wire_code(reply.error());
    }
    TxnOffsetCommitResponse response;
    std::size_t at = 0;
    for (const auto& topic : wire.topics) {
        auto& topic_answer = response.topics.emplace_back();
        topic_answer.name = topic.name;
        for (const auto& partition : topic.partitions) {
            const ErrorCode error = all == ErrorCode::kNone ? reply->errors.at(at++) : all;
            topic_answer.partitions.push_back(
                {partition.partition_index, wire_code(error, kTxnOffsetCommitApi, version)}
            );
        }
    }
    co_return response;
}

}  // namespace

void add_txn_offset_commit(ApiRegistry& registry, GroupCoordinatorsPtr all) {
    registry.add_waiting<TxnOffsetCommitRequest>(
        {0, 5},
        [all](
            RequestContext context, TxnOffsetCommitRequest request
        ) -> Task<Reply<TxnOffsetCommitResponse>> {
            const auto services = all->route(context, request.group_id);
            // A transaction of the cluster's own coordinator cannot include a pair's group.
            if (services != all->of_listener(context)) request.group_id.clear();
            return txn_offset_commit(services, std::move(context), std::move(request));
        }
    );
}

}  // namespace sealane::broker
