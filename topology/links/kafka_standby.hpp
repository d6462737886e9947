#pragma once
// What the status of a replica link says about Apache Kafka as its primary or standby.

#include "common/link/kafka_roles.hpp"
#include "common/link/salvage_keeper.hpp"
#include "topology/links/link_status.hpp"

namespace sealane::topology {

// Creates the role topic and stores the topology's `fence`. Does nothing for a Sealane cluster.
[[nodiscard]] runtime::Task<Status> declare_if_kafka(
    ClusterPool& pool, std::string cluster, Instant deadline
);

// The ranges of a Kafka standby in which the mirror has found records of other producers.
[[nodiscard]] runtime::Task<Result<std::vector<client::SalvagePart>>> find_stray_records(
    client::ClusterClient& standby, const LinkStatus& state, Instant deadline
);
// Such records make the link BROKEN, and a fence with a hole makes it STALLED.
[[nodiscard]] runtime::Task<void> judge_kafka_standby(
    ClusterPool& pool, const Link& link, LinkStatus& status, Instant deadline
);

// Adds to `status.drilled` the topics that the reverse link replicates while this link runs too.
[[nodiscard]] runtime::Task<void> add_reversed_topics(
    ClusterPool& pool, const Link& link, LinkStatus& status, Instant deadline
);

}  // namespace sealane::topology
