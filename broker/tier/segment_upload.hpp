#pragma once
// Uploads a range of a partition as one tiered segment. The batches come through the partition's
// ordinary reads, which check them against their checksums and digests. The indexes, the digest and
// the histories are rewritten for exactly that range, so no damage of theirs reaches the tier.

#include "broker/replication/partition.hpp"
#include "broker/tier/tiered_log.hpp"

namespace sealane::broker {

struct UploadOrder {
    TierObjectId id;
    OffsetRange range;
    // Of the segment that ends where the range begins. Without one, the tier begins with the whole
    // first batch.
    std::optional<SegmentContents> previous;
};

// The result ends earlier than the range if that ends inside a batch, and is empty if the first one
// does. Fails unless the partition leads all the time.
[[nodiscard]] runtime::Task<Result<std::optional<UploadedSegment>>> upload_segment(
    TierStore& store, const TierFolder& folder, Partition& partition, UploadOrder order
);

}  // namespace sealane::broker
