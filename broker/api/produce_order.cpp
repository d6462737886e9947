#include "broker/api/produce_order.hpp"

#include "broker/errors/error_map.hpp"
#include "broker/replication/partition.hpp"
#include "common/kafka/records/record_batch.hpp"

#include <bit>

namespace sealane::broker {

std::optional<ProduceOrder::Batch> ProduceOrder::batch_of(
    const RequestContext& context,
    const TopicName& topic,
    const kafka::ProduceRequest::PartitionProduceData& data
) {
    if (!data.records) return std::nullopt;
    const auto batch = kafka::RecordBatchView::parse(data.records->view());
    if (!batch || !batch->has_producer()) return std::nullopt;
    const auto named = std::bit_cast<std::array<std::int64_t, 2>>(
        topic.id.is_zero() ? digest_of(as_bytes(topic.name)) : topic.id.bytes
    );
    const std::array<std::int64_t, 5> stream{
        named[0],
        named[1],
        data.index.value,
        batch->producer_id().value,
        batch->producer_epoch().value
    };
    return Batch{
        batch->producer_id(),
        {digest_of(std::as_bytes(std::span(stream))), batch->base_sequence(), context.connection}
    };
}

AppendOrigin ProduceOrder::origin_of(const Batch& batch, const Partition& led) {
    const bool is_oldest =
        lock_stripe(batch)->is_oldest(batch.attempt, {led.topic_id(), led.leader_epoch()});
    return is_oldest ? AppendOrigin::kClientRetry : AppendOrigin::kClient;
}

void ProduceOrder::on_stored(const Batch& batch) {
    lock_stripe(batch)->on_stored(batch.attempt);
}

void ProduceOrder::on_refused(const Batch& batch, const Error& error, const Partition* led) {
    std::optional<RefusedBatches::Leadership> awaited_by;
    // For any other producer, the log's own sequence numbers keep the order.
    if (led != nullptr && led->producers().may_lack_batches(batch.producer) &&
        is_retriable(wire_code(error)))
        awaited_by = {led->topic_id(), led->leader_epoch()};
    lock_stripe(batch)->on_refused(batch.attempt, awaited_by);
}

void ProduceOrder::on_redirected(
    const RequestContext& context, const kafka::ProduceRequest& request
) {
    for (const auto& topic : request.topic_data) {
        const TopicName name{topic.name, topic.topic_id};
        for (const auto& data : topic.partition_data) {
            if (const auto batch = batch_of(context, name, data))
                lock_stripe(*batch)->on_refused(batch->attempt, std::nullopt);
        }
    }
}

ProduceOrder::Stripe::Access ProduceOrder::lock_stripe(const Batch& batch) {
    return stripes_.at(batch.attempt.stream.back() % kStripes).lock();
}

}  // namespace sealane::broker
