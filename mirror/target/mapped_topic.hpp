#pragma once
// A cluster that serves no mirror API may be a Sealane cluster all the same, whose
// mirror.principals has lost the mirror. What links carried there before is in the offset maps,
// which such a mirror cannot read: going on from the beginning would double everything.

#include "common/client/cluster_client.hpp"

#include <optional>
#include <string>
#include <vector>

namespace sealane::mirror {

// The first of these topics with a partition whose beginning was written by a link through the
// mirror API; nothing: there is none. What links wrote behind records of others is not found: that
// would mean reading whole topics.
[[nodiscard]] runtime::Task<Result<std::optional<std::string>>> find_mapped(
    client::ClusterClient& cluster, std::vector<client::TopicInfo> topics, Instant deadline
);

}  // namespace sealane::mirror
