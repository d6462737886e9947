#pragma once
// The transactional producers that write a link's records into Apache Kafka: the leading mirror,
// and the workers to which it has given partitions.

#include "common/link/link_positions.hpp"

namespace sealane::client {

[[nodiscard]] inline std::string transactional_id_of(const std::string& link) {
    return "sealane-link." + link;
}
// Workers are numbered from 1.
[[nodiscard]] inline std::string transactional_id_of(const std::string& link, std::int32_t worker) {
    return transactional_id_of(link) + "#" + std::to_string(worker);
}

// Takes the transactional IDs of the first `count` workers, which ends their transactions.
[[nodiscard]] runtime::Task<Status> fence_workers(
    ClusterClient& cluster, std::string link, std::int32_t count, Instant deadline
);

enum class Writers : std::uint8_t { kWorkers, kAll };
// Fences the link's writers, and reads all that they have committed. The caller must first have
// stored what keeps them from writing again, because they can take their IDs back.
[[nodiscard]] runtime::Task<Status> fence_and_read(
    ClusterClient& cluster,
    std::string link,
    Writers writers,
    LinkPositionsReader& reader,
    Instant deadline
);

}  // namespace sealane::client
