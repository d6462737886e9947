#pragma once
// What can be asked of one segment with nothing but its files, whether they are local or tiered.

#include "broker/log/partition_log.hpp"
#include "broker/log/segment/segment.hpp"

namespace sealane::broker {

struct OffsetRange {
    Offset from;
    Offset to;
};

// The first record in the range whose timestamp is at or after `at`.
[[nodiscard]] runtime::Task<Result<std::optional<TimestampOffset>>> first_record_since(
    runtime::WaitQueue& waits,
    const SegmentFiles& files,
    std::shared_ptr<Segment> segment,
    WallTime at,
    OffsetRange range
);
// Reads the whole segment. The result is -1 if no batch from that offset on has a record.
[[nodiscard]] runtime::Task<Result<WallTime>> largest_time_from(
    const SegmentFiles& files, std::shared_ptr<Segment> segment, Offset from
);

void add_to_digest(RangeDigest& digest, const BatchFacts& batch);
// Adds the batches that lie wholly in the range.
[[nodiscard]] runtime::Task<Status> add_to_digest(
    const SegmentFiles& files,
    std::shared_ptr<Segment> segment,
    Uuid topic_id,
    OffsetRange range,
    RangeDigest& digest
);

}  // namespace sealane::broker
