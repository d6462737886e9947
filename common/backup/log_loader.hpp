#pragma once
// Copies the records of a restore from the archive into the topics of its replica link.

#include "common/backup/restore_plan.hpp"
#include "common/client/cluster_client.hpp"
#include "common/kafka/messages/mirror.hpp"

namespace sealane::backup {

// Succeeds only if every partition then ends where the point does. It continues where an earlier
// call stopped. `link` is the running link as the target reports it.
[[nodiscard]] runtime::Task<Status> load_logs(
    Archive& archive,
    client::ClusterClient& target,
    const RestorePlan& plan,
    kafka::MirrorLinksResponse::Link link,
    ByteProgress progress
);

}  // namespace sealane::backup
