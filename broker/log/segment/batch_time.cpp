#include "broker/log/segment/batch_time.hpp"

#include "common/kafka/records/record_check.hpp"

namespace sealane::broker {

WallTime latest_time(const kafka::RecordBatchView& batch) {
    if (!hides_times(batch)) return batch.max_timestamp();
    kafka::RecordCheck records;
    records.begin(batch, {});
    while (!records.go_on(SIZE_MAX >> 1U)) {
    }
    return records.max_timestamp();
}

}  // namespace sealane::broker
