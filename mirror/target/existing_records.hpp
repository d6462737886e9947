#pragma once
// Finds target partitions that something other than this mirror's links has filled. A link without
// a position for such a partition would write the same records a second time.

#include "mirror/link/half_context.hpp"

#include <set>

namespace sealane::mirror {

// Those of `partitions` that hold a committed record, and in which no other link of this
// configuration keeps a position. Aborted records do not count: the link itself leaves them behind
// when it dies in its first transaction.
[[nodiscard]] runtime::Task<Result<std::set<TopicPartition>>> find_existing_records(
    const HalfContext& context, std::set<TopicPartition> partitions, Instant deadline
);

}  // namespace sealane::mirror
