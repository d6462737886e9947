// AddOffsetsToTxn: the partition of __consumer_offsets that holds a group joins the transaction.

#include "broker/api/transactions/transaction_handlers.hpp"
#include "common/kafka/messages/transactions.hpp"

namespace sealane::broker {
namespace {

using kafka::AddOffsetsToTxnRequest;
using kafka::AddOffsetsToTxnResponse;
using runtime::Task;

constexpr std::string_view kOffsetsTopic = "__consumer_offsets";

Task<ErrorCode> add(TransactionServicesPtr services, AddOffsetsToTxnRequest wire) {
    const Services& broker = services->broker;
    std::string topic(kOffsetsTopic);
    if (services->pair != nullptr) {
        topic = config::pair_groups_log(services->pair->name);
    } else if (const Status ready = co_await broker.groups.ensure_ready(); !ready) {
        co_return wire_code(ready.error());
    }
    const CoordinatorPlace group =
        coordinator_place(*broker.metadata.image(), topic, wire.group_id);
    if (group.partition.topic.empty()) co_return ErrorCode::kCoordinatorNotAvailable;
    transactions::AddRequest request;
    request.id = wire.transactional_id;
    request.producer = {wire.producer_id, wire.producer_epoch};
    request.takeover = takeover_for(*services, wire.producer_id);
    request.partitions = {group.partition};
    const auto reply = co_await services->coordinator.add(std::move(request));
    co_return reply ? reply->error : wire_code(reply.error());
}

}  // namespace

void add_offsets_to_txn(ApiRegistry& registry, TransactionCoordinatorsPtr all) {
    registry.add_waiting<AddOffsetsToTxnRequest>(
        {0, 4},
        [all](
            RequestContext context, AddOffsetsToTxnRequest request
        ) -> Task<Reply<AddOffsetsToTxnResponse>> {
            AddOffsetsToTxnResponse response;
            const ErrorCode error = co_await add(all->of_listener(context), std::move(request));
            response.error_code = wire_code(
                commit_code(error, context.client_id),
                kafka::ApiKey::kAddOffsetsToTxn,
                context.api_version
            );
            co_return response;
        }
    );
}

}  // namespace sealane::broker
