#pragma once
// Apache Kafka cannot protect a link's copies. It may lose their ends in a power failure, and lets
// admins create topics beside them. The link's positions show none of that.

#include "topology/links/part_reader.hpp"

namespace sealane::topology {

[[nodiscard]] runtime::Task<Result<LostLogEnds>> find_lost_ends(PartRequest request);
// Returns a topic with records that both links select and only the target has, or an empty name.
[[nodiscard]] runtime::Task<Result<std::string>> find_standby_only_topic(PartRequest request);

}  // namespace sealane::topology
