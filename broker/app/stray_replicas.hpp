#pragma once
// A stray replica is a log that the metadata does not assign to this broker, although the broker
// has seen no record that deletes its topic or moves it away. The metadata may be outdated or
// recovered, so the log is set aside instead of deleted.

#include "broker/log/log_directory.hpp"
#include "broker/metadata/image.hpp"

#include <set>

namespace sealane::broker {

// Looks for such records in the metadata log below `committed`. An empty log is never a stray.
[[nodiscard]] runtime::Task<std::set<TopicPartition>> find_stray_replicas(
    LogDirectory& directory, std::shared_ptr<const Image> image, BrokerId node, Offset committed
);

}  // namespace sealane::broker
