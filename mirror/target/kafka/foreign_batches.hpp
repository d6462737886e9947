#pragma once
// Makes batches for Produce requests out of a source's batches. Most go as they are: only fields of
// the header will change. Written anew are those that a broker would not take from a producer
// (holes of compaction, append times) and small ones, of which a request could carry only one for
// each partition. A core.

#include "common/kafka/records/link_position.hpp"
#include "mirror/link/run_splitter.hpp"

#include <vector>

namespace sealane::mirror {

struct ForeignBatch {
    BufferSlice bytes;
    // Where the source's records lie in it: `target` counts from 0.
    std::vector<kafka::CarriedRange> ranges;
};

// `combined_bytes`: small batches are joined up to this size. kCorruptMessage: a batch that must be
// written anew cannot be read.
[[nodiscard]] Result<std::vector<ForeignBatch>> foreign_batches(
    const std::vector<SourceRun>& runs, std::size_t combined_bytes
);

}  // namespace sealane::mirror
