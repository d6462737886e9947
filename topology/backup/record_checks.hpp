#pragma once
// Checks that read stored records before a command reports success.

#include "common/backup/restore_plan.hpp"
#include "common/client/cluster_client.hpp"

namespace sealane::topology {

// The target's names of the topics whose logs now begin after a record that the restore wrote.
[[nodiscard]] runtime::Task<Result<std::set<std::string>>> topics_that_lost_records(
    backup::Archive& archive,
    client::ClusterClient& target,
    backup::RestorePlan plan,
    backup::ByteProgress progress
);

// The shrunken topics, without those that share a record batch with the next topic of their name. A
// restore has brought those back, whereas a rebuilt cluster would have only new records.
[[nodiscard]] runtime::Task<Result<backup::FormerTopics>> unrestored_topics(
    backup::Archive& archive,
    const backup::FoundPoint& found,
    const backup::RestoreChoice& choice,
    backup::ByteProgress progress
);

}  // namespace sealane::topology
