#pragma once
// Does for Apache Kafka what a Sealane controller does with an AlterMirrorLink request. Each step
// is stored before the next one begins, so any mirror or command can finish an interrupted
// takeover.

#include "common/client/cluster_client.hpp"
#include "common/link/kafka_roles.hpp"

namespace sealane::client {

[[nodiscard]] runtime::Task<Result<KafkaFacts>> read_kafka_facts(
    ClusterClient& cluster, Instant deadline
);

[[nodiscard]] runtime::Task<Result<kafka::AlterMirrorLinkResponse>> order_at_kafka(
    ClusterClient& cluster, kafka::AlterMirrorLinkRequest request, Instant deadline
);

// Finishes all takeovers that have begun, and applies the fence.
[[nodiscard]] runtime::Task<Status> settle_roles(ClusterClient& cluster, Instant deadline);

}  // namespace sealane::client
