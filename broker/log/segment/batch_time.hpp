#pragma once
// The largest time of the records of a stored batch. A core.
//
// Its header has it, but for batches that an older version stored as some clients send them (sarama
// up to 1.44): there it is -1, and the records have to be asked.

#include "common/base/time.hpp"
#include "common/kafka/records/record_batch.hpp"

namespace sealane::broker {

// Whether the records have times that the header does not say.
[[nodiscard]] inline bool hides_times(const kafka::RecordBatchView& batch) {
    return batch.max_timestamp().ms == -1 && batch.base_timestamp().ms != -1 &&
           batch.record_count() > 0;
}

// -1: no record has a time.
[[nodiscard]] WallTime latest_time(const kafka::RecordBatchView& batch);

}  // namespace sealane::broker
