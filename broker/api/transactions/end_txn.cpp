// EndTxn: answered when the decision is durable; markers follow. Version 5 gives the producer its
// next epoch (KIP-890).

#include "broker/api/transactions/transaction_handlers.hpp"
#include "common/kafka/messages/transactions.hpp"

#include <algorithm>

namespace sealane::broker {
namespace {

using kafka::EndTxnRequest;
using kafka::EndTxnResponse;
using runtime::Task;

constexpr std::int16_t kEpochPerTransactionSince = 5;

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
    if (request.commit && !co_await may_commit(services, request.id)) {
        EndTxnResponse refused;  // with what every client tries again
        refused.error_code = ErrorCode::kConcurrentTransactions;
        co_return refused;
    }
    const auto reply = co_await services->coordinator.end(std::move(request));
    const ErrorCode error = reply ? reply->error : wire_code(reply.error());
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
