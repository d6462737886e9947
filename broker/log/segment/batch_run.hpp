#pragma once
// Finds the batches that answer a read among bytes of a segment.

#include "broker/log/partition_log.hpp"

#include <string>

namespace sealane::broker {

// The run of batches of `bytes` that answers a read.
struct BatchRun {
    std::size_t begin = 0;    // of the first batch that is not wholly below `from`
    std::size_t end = 0;      // after the last batch of the answer
    Offset next = kNoOffset;  // after the last batch of the answer
    std::size_t wanted = 0;  // bytes from `begin` that the next batch needs; 0: the run is complete
    std::string damage;      // why the bytes at `end` are no batch that belongs there
};

// `bytes` begin with a batch. No batch may reach `log_end`.
[[nodiscard]] BatchRun select_batches(ByteView bytes, const LogRead& request, Offset log_end);

}  // namespace sealane::broker
