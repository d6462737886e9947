#pragma once
// `partitions: spread`: which target partition gets a source partition. The link's options decide
// that for a new partition. From then on the origin maps and the link's notes keep it there, so
// growth, a rebuilt site, or a change of the options repeat and reorder nothing.

#include "mirror/target/link_board.hpp"

namespace sealane::mirror {

// Sets CarriedTopic::placement if the link spreads partitions, or has ever done so.
[[nodiscard]] runtime::Task<Status> place_partitions(
    LinkBoard& board, const Topics::Topic& topic, std::string target
);
[[nodiscard]] PartitionId placed_partition(
    const LinkBoard& board, const std::string& source_topic, std::int32_t index
);
// Returns a warning if a rebuilt target would place the topic's partitions elsewhere than this one
// has them, and otherwise an empty text.
[[nodiscard]] std::string describe_misplacement(const LinkBoard& board, const Topics::Topic& topic);

}  // namespace sealane::mirror
