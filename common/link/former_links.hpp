#pragma once
// Apache Kafka stores a link's positions under the link's name, so a renamed link would replicate
// everything again. This finds the positions that other names have left.

#include "common/link/link_positions.hpp"

#include <set>

namespace sealane::client {

struct FormerPosition {
    std::string link;
    kafka::MirrorOrigin origin;
    kafka::LinkPosition position;
};

// Returns the positions in existing topics of `target` that belong to none of `current_links`.
// It leaves out links that the caller may not read. The caller must have listed all topics.
[[nodiscard]] runtime::Task<Result<std::vector<FormerPosition>>> read_former_positions(
    ClusterClient& target, std::set<std::string> current_links, Duration timeout
);

}  // namespace sealane::client
