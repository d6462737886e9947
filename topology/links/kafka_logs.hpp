#pragma once
// Apache Kafka cannot protect a link's copies. It may lose their ends in a power failure, and lets
// admins create topics beside them. The link's positions show none of that.

#include "topology/links/link_status.hpp"

namespace sealane::topology {

// Adds a finding if the target's logs are not what the link has made them. Records that the target
// has lost from the end of a log are added to the lag.
[[nodiscard]] runtime::Task<Status> judge_kafka_logs(
    ClusterPool& pool, const Link& link, LinkStatus& status, Instant deadline
);

}  // namespace sealane::topology
