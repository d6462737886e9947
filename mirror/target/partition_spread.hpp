#pragma once
// `partitions: spread`: which target partition gets a source partition. The origin maps are the
// record of it. A partition stays where the target has its position, so more partitions, or
// switching the option on or off, repeat and reorder nothing.

#include "mirror/target/link_board.hpp"

namespace sealane::mirror {

// Sets CarriedTopic::placement if the link spreads partitions, or has ever done so.
[[nodiscard]] runtime::Task<Status> place_partitions(
    LinkBoard& board, const Topics::Topic& topic, std::string target
);
[[nodiscard]] PartitionId placed_partition(
    const LinkBoard& board, const std::string& source_topic, std::int32_t index
);

}  // namespace sealane::mirror
