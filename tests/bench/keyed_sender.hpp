#pragma once
// KeyedSender: the records of one idempotent producer for one leader. It batches as the Java client
// does: when the oldest record has lingered, one request takes a batch of every waiting partition.
// client::Producer lingers for each partition, which would send about one request for each record.

#include "common/kafka/messages/produce.hpp"
#include "tests/bench/load.hpp"

#include <deque>
#include <map>

namespace sealane::bench {

class KeyedSender {
 public:
    struct Record {
        std::string key;
        Instant due;
    };
    struct Request {
        kafka::ProduceRequest message;
        std::vector<Instant> due;  // of each record
    };

    KeyedSender(const Load& load, Uuid topic_id, ProducerId producer)
        : load_(load),
          topic_id_(topic_id),
          producer_(producer),
          value_(payload(load.record_bytes, 0)) {}

    void add(PartitionId partition, Record record);
    [[nodiscard]] bool is_ready(Instant now) const;
    [[nodiscard]] Result<Request> take(WallTime now);
    void note_response() { --in_flight_; }

 private:
    struct Queue {
        std::vector<Record> records;
        std::int32_t sequence = 0;
    };

    const Load& load_;
    Uuid topic_id_;
    ProducerId producer_;
    BufferSlice value_;
    std::map<PartitionId, Queue> queues_;
    std::deque<PartitionId> waiting_;  // the partitions whose queue has records
    Instant waiting_since_;
    int in_flight_ = 0;
};

}  // namespace sealane::bench
