#pragma once
// Where a link puts its topics and its positions at the target.

#include "common/client/cluster_client.hpp"
#include "common/kafka/records/link_position.hpp"
#include "topology/model/topology.hpp"

namespace sealane::topology {

// The target's name of a source topic.
[[nodiscard]] std::string target_topic_of(const Link& link, const std::string& source_topic);

// The link that the probe topic is promoted by. What it has, its link carries no more.
[[nodiscard]] std::string probe_link_of(const std::string& link);

// What an aggregate link has carried, where it keeps that itself because the target keeps no offset
// map (Apache Kafka); nothing: the target does, or nothing was ever carried.
[[nodiscard]] runtime::Task<Result<std::optional<kafka::LinkPositions>>> positions_kept_by(
    client::ClusterClient& target, const Link& link, Instant deadline
);

}  // namespace sealane::topology
