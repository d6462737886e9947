#pragma once
// A target keeps one position for each cluster ID, topic ID and partition. A site with the IDs of
// another one would continue and move that site's positions.

#include "mirror/target/link_board.hpp"

namespace sealane::mirror {

// A site that dials is admitted by its certificate, but it states its cluster ID itself.
// kPolicyViolation: the target knows the source's cluster ID from the link of another peer.
[[nodiscard]] runtime::Task<Status> check_site_identity(LinkBoard& board);

// Returns those of `pins` that another running link has too, by source topic, with that link's
// name. Clusters that share only their cluster ID, as many installations of Kafka do, have none.
[[nodiscard]] runtime::Task<Result<std::map<std::string, std::string>>> find_cloned_topics(
    LinkBoard& board, std::vector<kafka::MirrorLinkTopic> pins
);

}  // namespace sealane::mirror
