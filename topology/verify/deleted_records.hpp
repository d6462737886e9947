#pragma once
// Source records that precede the start of the target's log. They are a difference unless the
// retention that the link asks for, or the link's start position explains why the target lacks
// them.

#include "common/client/topic_settings.hpp"
#include "topology/links/retained_since.hpp"
#include "topology/verify/compare_replica.hpp"

#include <optional>

namespace sealane::topology {

// The target's settings, but with the link's values where the target keeps less or they are not
// known. Either side is null if its settings cannot be read.
[[nodiscard]] client::TopicSettings excused_retention(
    const config::TopicPolicy& policy,
    const client::TopicSettings* at_source,
    const client::TopicSettings* at_target
);

// The first source offset that the target must have; the source's end if there is none.
[[nodiscard]] runtime::Task<Result<Offset>> first_required_offset(
    ComparedSides sides, TopicPartition source, std::optional<WallTime> since
);

// Adds these source offsets to the verdict, as different from `sides.first_required` on.
void count_deleted(const ComparedSides& sides, LogExtent offsets, PartitionVerdict& verdict);

}  // namespace sealane::topology
