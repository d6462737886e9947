#pragma once
// Whether the records of a backup could be decoded after the loss of their cluster.

#include "common/config/service_access.hpp"
#include "common/schemas/id_check.hpp"
#include "topology/backup/backup_drill.hpp"

namespace sealane::topology {

// Returns kMissing if sampled records have schema IDs, and the backup lacks the topic in which
// `cluster` stores its registry. Returns kUnknown if the schemas are stored elsewhere.
[[nodiscard]] runtime::Task<schemas::IdVerdict> check_backed_up_schemas(
    client::ClusterClient& cluster,
    std::optional<config::RegistryAccess> access,
    const BackupDrillReport& drill
);

}  // namespace sealane::topology
