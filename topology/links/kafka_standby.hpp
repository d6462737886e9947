#pragma once
// Requests to Apache Kafka as the primary or standby of a replica link.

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
// "3 records to orders-0"
[[nodiscard]] runtime::Task<Result<std::string>> describe_stray_records(
    client::ClusterClient& standby, const LinkStatus& state, Instant deadline
);

// Topics that a wave has moved from the link's target to its source, and that no link replicates
// until the target has rejoined. Each has the name of its wave.
[[nodiscard]] runtime::Task<Result<std::map<std::string, std::string>>> find_topics_awaiting_rejoin(
    ClusterPool& pool, const Link& link, const LinkStatus& status, Instant deadline
);

// Adds to `status.drilled` the topics that the reverse link replicates while this link runs too.
[[nodiscard]] runtime::Task<void> add_reversed_topics(
    ClusterPool& pool, const Link& link, LinkStatus& status, Instant deadline
);

}  // namespace sealane::topology
