#pragma once
// The part of a restore that depends on a group's type and settings.

#include "common/backup/manifest.hpp"
#include "common/client/group_kinds.hpp"

namespace sealane::backup {

// The words before the group's name in the preview.
[[nodiscard]] std::string group_restore_step(const SavedGroup& group);

// Restores the group's settings, and returns whether the target can take its offsets. `refused`
// gets a sentence for each thing that the target cannot take.
[[nodiscard]] runtime::Task<Result<bool>> prepare_restored_group(
    client::ClusterClient& target,
    const SavedGroup& group,
    std::vector<std::string>& refused,
    Instant deadline
);

}  // namespace sealane::backup
