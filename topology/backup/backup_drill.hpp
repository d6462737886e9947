#pragma once
// A drill of a backup. It writes transactions to a probe topic, then garbage, deletes the topic,
// restores it to the time before the garbage, and compares. Then it restores a sample of the real
// topics under temporary names. It changes no other topic or group.

#include "common/backup/archive.hpp"
#include "common/client/cluster_client.hpp"
#include "topology/backup/sample_restore.hpp"
#include "topology/base/operation.hpp"

#include <set>
#include <string>
#include <vector>

namespace sealane::topology {

struct BackupDrillReport {
    std::string topic;
    WallTime point;
    std::int64_t records = 0;  // committed before the garbage
    Duration rpo{};            // from the last commit until a point with it was in the store
    Duration rto{};            // of the restore
    std::vector<std::string> findings;  // empty: all that was restored is as it was
    SampleReport sample;
    std::vector<std::string> leftovers;  // the topics of other drills, when this one began
    std::set<std::string> known_topics;  // to the point, also as a standby's copies
};

// `cluster` is the backup's source. `wait` limits the time until a point appears.
[[nodiscard]] runtime::Task<Result<BackupDrillReport>> run_backup_drill(
    OperationContext context,
    backup::Archive& archive,
    client::ClusterClient& cluster,
    Duration wait,
    ProgressSink& progress
);

// What does not fail the finished `drill`, but needs attention: damage to earlier generations, and
// the topics of other drills.
[[nodiscard]] runtime::Task<Result<std::vector<std::string>>> backup_drill_warnings(
    backup::Archive& archive, const BackupDrillReport& drill, std::optional<Duration> keep
);

}  // namespace sealane::topology
