#pragma once
// ReadPlan: the batches that answer a read, according to the segment's digest. With it, a read
// takes exactly the bytes that it returns from the segment, and knows what they must be.

#include "broker/log/partition_log.hpp"
#include "broker/log/segment/segment.hpp"
#include "broker/log/segment/verified_runs.hpp"

#include <optional>
#include <span>
#include <vector>

namespace sealane::broker {

// Both members are empty if the digest is lost or damaged at that offset.
struct ReadPlan {
    std::vector<BatchFacts> batches;     // adjacent in the file
    std::optional<BatchFacts> excluded;  // the next batch, which exceeds a limit of the read
};

// Whether a response that has `collected` bytes has room for a batch of `size` bytes.
[[nodiscard]] bool fits_read(const LogRead& request, std::size_t collected, std::size_t size);
// The size of one or more adjacent batches.
[[nodiscard]] std::size_t stored_size(std::span<const BatchFacts> batches);

// kCorrupt: the digest belongs to another topic.
[[nodiscard]] runtime::Task<Result<ReadPlan>> plan_read(
    const SegmentFiles& files, const Segment& segment, Uuid topic_id, LogRead request
);

// Checks the checksums of the batches in `bytes`, and that the first ones are those `expected`.
// Checksums leave offsets out, so a batch from another place or partition has a good one. The bytes
// begin where `found` ends, and extend it as far as they are intact.
[[nodiscard]] Status check_read(
    const SegmentFiles& files,
    const Segment& segment,
    ByteView bytes,
    std::span<const BatchFacts> expected,
    VerifiedRun& found
);

}  // namespace sealane::broker
