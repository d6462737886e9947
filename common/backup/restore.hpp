#pragma once
// Runs a restore. It is a replica link from the archive: its topics refuse producers until they are
// complete, and the link's promotion aborts the transactions that were open at the point. The
// target holds all progress, so rerunning an interrupted restore resumes it.

#include "common/backup/restore_plan.hpp"
#include "common/client/cluster_client.hpp"
#include "common/kafka/messages/mirror.hpp"

#include <string>
#include <vector>

namespace sealane::backup {

// How the target stands to a plan.
struct RestoreTarget {
    bool is_resumed = false;                    // an earlier run of the same plan was interrupted
    std::set<identity::AclEntry> missing_acls;  // which the restore adds
    std::vector<SavedGroup> groups;             // under the names that they get in the target
    std::vector<std::string> active_groups;     // have members, so their offsets cannot be set
    // The paused aggregate links that filled the topics, each with only its pins for them.
    std::vector<kafka::MirrorLinksResponse::Link> aggregates;
};
// kTopicAlreadyExists: a restore never overwrites a topic. kPolicyViolation: the target is a
// standby for a topic, or a link owns its name and is no paused aggregate link.
// kUnsupportedVersion: the target is not a Sealane cluster, or the principal may not use its mirror
// API.
[[nodiscard]] runtime::Task<Result<RestoreTarget>> check_restore_target(
    client::ClusterClient& target, const RestorePlan& plan, Instant deadline
);

// Returns one sentence for each group or setting that the target refused. All records are restored
// even so. kAlreadyExists: another command has completed or aborted the same restore meanwhile.
[[nodiscard]] runtime::Task<Result<std::vector<std::string>>> run_restore(
    Archive& archive, client::ClusterClient& target, const RestorePlan& plan, ByteProgress progress
);

// The topics of all unfinished restores, by link.
using UnfinishedRestores = std::map<std::string, std::vector<std::string>>;
[[nodiscard]] runtime::Task<Result<UnfinishedRestores>> unfinished_restores(
    client::ClusterClient& target, Instant deadline
);
// Deletes those restores with their incomplete topics.
[[nodiscard]] runtime::Task<Status> abort_restores(
    client::ClusterClient& target, UnfinishedRestores restores
);

}  // namespace sealane::backup
