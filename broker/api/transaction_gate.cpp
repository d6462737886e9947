#include "broker/api/transaction_gate.hpp"

#include "broker/api/partition_lookup.hpp"
#include "broker/errors/error_map.hpp"
#include "broker/transactions/drawn_producer_id.hpp"
#include "common/kafka/records/record_batch.hpp"
#include "common/runtime/on_shard.hpp"

#include <algorithm>

namespace sealane::broker {

using runtime::Task;

namespace {
constexpr kafka::ApiKey kGated = kafka::ApiKey::kProduce;
constexpr Duration kPatience = 5s;
}  // namespace

ErrorCode finish_verification(
    ProducerState& producers,
    TransactionalProducer producer,
    std::uint64_t token,
    ErrorCode verdict,
    std::int32_t coordinator_epoch
) {
    if (producers.is_outdated(producer.id, coordinator_epoch)) return ErrorCode::kNetworkException;
    if (verdict != ErrorCode::kNone) return verdict;
    const bool is_confirmed = producers.confirm(producer.id, producer.epoch, token);
    return is_confirmed ? ErrorCode::kNone : ErrorCode::kNetworkException;
}

void TransactionGate::look(Partition& partition, const BufferSlice& records) {
    const auto batch = kafka::RecordBatchView::parse(records.view());
    if (!batch || !batch->is_transactional() || !batch->has_producer()) return;
    const TransactionalProducer owner{batch->producer_id(), batch->producer_epoch()};
    if (producer_ && producer_->id != owner.id) mixed_ = true;
    producer_ = owner;
    ProducerState& producers = partition.producers();
    if (!producers.needs_verification(owner.id, owner.epoch)) return;
    asked_[partition.id()].token = producers.begin_verification(owner.id, owner.epoch);
}

Task<void> TransactionGate::ask(std::string transactional_id) {
    has_id_ = true;
    if (asked_.empty() || mixed_) co_return;
    // A pair's clients must not reach the cluster's own coordinator.
    if (on_pair_listener_ && !is_drawn(producer_->id)) {
        for (auto& [id, asked] : asked_) asked.answer = ErrorCode::kInvalidProducerIdMapping;
        co_return;
    }
    TransactionQuestion question;
    question.transactional_id = std::move(transactional_id);
    question.producer = *producer_;
    question.adds = adds_partitions(kGated, version_);
    question.deadline = services_.world.now() + kPatience;
    for (const auto& [id, asked] : asked_) question.partitions.push_back(id);
    const auto answer = co_await runtime::on_shard(services_.world, runtime::kFirstShard, [&] {
        return services_.transactions.ask(std::move(question));
    });
    std::size_t at = 0;
    for (auto& [id, asked] : asked_) asked.answer = answer.errors.at(at++);
    coordinator_epoch_ = answer.coordinator_epoch;
}

Status TransactionGate::check(Partition& partition, const kafka::RecordBatchView& batch) const {
    if (!batch.is_transactional()) return {};
    if (!has_id_)
        return fail(
            ErrorCode::kTransactionalIdAuthorizationFailed,
            "a transactional batch without a transactional id"
        );
    if (mixed_)
        return fail(
            ErrorCode::kInvalidProducerIdMapping, "transactional batches of several producers"
        );
    const auto found = asked_.find(partition.id());
    if (found == asked_.end()) return {};
    const ErrorCode error = finish_verification(
        partition.producers(),
        {batch.producer_id(), batch.producer_epoch()},
        found->second.token,
        found->second.answer,
        coordinator_epoch_
    );
    if (error == ErrorCode::kNone) return {};
    return fail(
        verification_code(error, kGated, version_),
        "the transaction coordinator has not let the batch in"
    );
}

}  // namespace sealane::broker
