#pragma once
// Sends MirrorTranslate to the leader of its partition.

#include "common/client/cluster_client.hpp"
#include "common/kafka/messages/mirror_queries.hpp"

namespace sealane::mirror {

// kNotLeaderOrFollower, and what the cluster client returns when the partition has no leader.
[[nodiscard]] runtime::Task<Result<kafka::MirrorTranslateResponse>> ask_translation(
    client::ClusterClient& cluster, kafka::MirrorTranslateRequest request, Instant deadline
);

}  // namespace sealane::mirror
