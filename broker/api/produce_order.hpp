#pragma once
// ProduceOrder: applies RefusedBatches to the Produce requests of all shards. It belongs to the
// broker and not to a partition, because batches are also refused before their partition is known
// or led here. A denial by an ACL is not noted: producers do not retry it, and a client without
// permissions must not evict the entries of others.

#include "broker/api/request_context.hpp"
#include "broker/api/topic_name.hpp"
#include "broker/log/log_state.hpp"
#include "broker/transactions/refused_batches.hpp"
#include "common/kafka/messages/produce.hpp"
#include "common/runtime/locked.hpp"

#include <array>

namespace sealane::broker {

class Partition;

class ProduceOrder {
 public:
    struct Batch {
        ProducerId producer;
        BatchAttempt attempt;
    };
    // The result is empty unless the records are a batch of an idempotent producer.
    [[nodiscard]] static std::optional<Batch> batch_of(
        const RequestContext& context,
        const TopicName& topic,
        const kafka::ProduceRequest::PartitionProduceData& data
    );

    [[nodiscard]] AppendOrigin origin_of(const Batch& batch, const Partition& led);

    // One of these must be called before the connection's next request begins.
    void on_stored(const Batch& batch);
    // `led` is null if this broker does not lead the partition.
    void on_refused(const Batch& batch, const Error& error, const Partition* led);
    void on_redirected(const RequestContext& context, const kafka::ProduceRequest& request);

 private:
    using Stripe = runtime::Locked<RefusedBatches>;
    // The shards rarely wait for the same lock. All stripes together take at most 8 MiB.
    static constexpr std::size_t kStripes = 16;

    [[nodiscard]] Stripe::Access lock_stripe(const Batch& batch);

    std::array<Stripe, kStripes> stripes_;
};

}  // namespace sealane::broker
