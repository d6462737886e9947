#include "tests/bench/keyed_sender.hpp"

namespace sealane::bench {
namespace {

// The defaults of the Java client 4.
constexpr Duration kLinger = 5ms;
constexpr std::size_t kBatchBytes = 16U << 10U;
constexpr std::size_t kRequestBytes = 1U << 20U;
constexpr int kRequestsInFlight = 5;
constexpr std::int32_t kRequestTimeoutMs = 30'000;

}  // namespace

void KeyedSender::add(PartitionId partition, Record record) {
    if (waiting_.empty()) waiting_since_ = record.due;
    std::vector<Record>& records = queues_[partition].records;
    if (records.empty()) waiting_.push_back(partition);
    records.push_back(std::move(record));
}

bool KeyedSender::is_ready(Instant now) const {
    return !waiting_.empty() && in_flight_ < kRequestsInFlight && now - waiting_since_ >= kLinger;
}

Result<KeyedSender::Request> KeyedSender::take(WallTime now) {
    Request request;
    request.message.acks = -1;
    request.message.timeout_ms = kRequestTimeoutMs;
    auto& topic = request.message.topic_data.emplace_back();
    topic.name = load_.topic;
    topic.topic_id = topic_id_;
    std::size_t bytes = 0;
    for (auto left = waiting_.size(); left > 0 && bytes + kBatchBytes <= kRequestBytes; --left) {
        const PartitionId partition = waiting_.front();
        waiting_.pop_front();
        Queue& queue = queues_[partition];
        kafka::RecordBatchBuilder builder({.size_limit = kBatchBytes});
        builder.set_producer(producer_, ProducerEpoch(0), queue.sequence);
        for (const Record& record : queue.records) {
            if (!builder.add(now, as_bytes(record.key), value_.view())) break;
            request.due.push_back(record.due);
        }
        queue.sequence += builder.record_count();
        queue.records.erase(queue.records.begin(), queue.records.begin() + builder.record_count());
        if (!queue.records.empty()) waiting_.push_back(partition);
        SEALANE_TRY(const auto batch, std::move(builder).build());
        bytes += batch.size();
        topic.partition_data.push_back({partition, batch.bytes()});
    }
    ++in_flight_;
    return request;
}

}  // namespace sealane::bench
