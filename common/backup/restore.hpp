#pragma once
// Runs a restore. It is a replica link from the archive: its topics refuse producers until they are
// complete, and the link's promotion aborts the transactions that were open at the point. The
// target holds all progress, so rerunning an interrupted restore resumes it.
//
// A restore with new offsets has no link. A consumer group with the link's name marks its topics
// until they are complete.

#include "common/backup/restore_target.hpp"

#include <string>
#include <vector>

namespace sealane::backup {

// Returns one sentence for each group or setting that the target refused. All records are restored
// even so. kAlreadyExists: another command has completed or aborted the same restore meanwhile.
// A plan with gaps or new offsets must be scanned.
[[nodiscard]] runtime::Task<Result<std::vector<std::string>>> run_restore(
    Archive& archive, client::ClusterClient& target, const RestorePlan& plan, ByteProgress progress
);

// The topics of all unfinished restores, by link or by the group that marks them.
using UnfinishedRestores = std::map<std::string, std::vector<std::string>>;
[[nodiscard]] runtime::Task<Result<UnfinishedRestores>> unfinished_restores(
    client::ClusterClient& target, Instant deadline
);
// Deletes those restores with their incomplete topics.
[[nodiscard]] runtime::Task<Status> abort_restores(
    client::ClusterClient& target, UnfinishedRestores restores
);
// Deletes the topics, and has the brokers set their logs aside. The running link keeps their names.
[[nodiscard]] runtime::Task<Status> set_pinned_topics_aside(
    client::ClusterClient& target, std::string link, std::vector<std::string> topics
);
// Deletes topics whose restore has lost its link, and has the brokers set their logs aside. They
// can have clients' records, if an asynchronous failover has lost the removal of the mark.
[[nodiscard]] runtime::Task<Status> set_topics_aside(
    client::ClusterClient& target, std::vector<std::string> topics
);

}  // namespace sealane::backup
