#pragma once
// TransactionGate: lets the batches of one produce request into transactions (KIP-890). The first
// batch that a transaction has in a partition is written only when the coordinator has confirmed
// that the transaction goes on there; with Produce 12 it puts the partition into it. One question
// for all partitions of the request; none when their transactions are open already.

#include "broker/api/services.hpp"
#include "common/kafka/messages/produce.hpp"

#include <map>

namespace sealane::broker {

// Applies the coordinator's `verdict` to the verification that `token` has begun. A marker, a
// request of another epoch or a reloaded log voids the token, although the transaction may still be
// open. The result is then kNetworkException, as for an outdated coordinator, so that the client
// retries and the coordinator decides again.
[[nodiscard]] ErrorCode finish_verification(
    ProducerState& producers,
    TransactionalProducer producer,
    std::uint64_t token,
    ErrorCode verdict,
    std::int32_t coordinator_epoch
);

class TransactionGate {
 public:
    TransactionGate(Services& services, const RequestContext& context)
        : services_(services),
          version_(context.api_version),
          on_pair_listener_(context.pair != nullptr) {}

    // Shows it a batch of a request with a transactional ID, on the partition's shard. One at a
    // time.
    void look(Partition& partition, const BufferSlice& records);
    // Asks for what needs to be asked about those batches.
    [[nodiscard]] runtime::Task<void> ask(std::string transactional_id);
    // Right before the batch is appended. kTransactionalIdAuthorizationFailed (no id),
    // kInvalidProducerIdMapping, kInvalidProducerEpoch, kNotEnoughReplicas (the coordinator was not
    // reached: every client tries again), kTransactionAbortable, kInvalidTxnState.
    [[nodiscard]] Status check(Partition& partition, const kafka::RecordBatchView& batch) const;

 private:
    struct Asked {
        std::uint64_t token = 0;
        ErrorCode answer = ErrorCode::kNone;
    };

    Services& services_;
    std::int16_t version_;
    bool on_pair_listener_;
    bool has_id_ = false;
    bool mixed_ = false;  // batches of several producers
    std::optional<TransactionalProducer> producer_;
    std::map<TopicPartition, Asked> asked_;
    std::int32_t coordinator_epoch_ = -1;  // of the answers
};

}  // namespace sealane::broker
