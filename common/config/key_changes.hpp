#pragma once
// What a running broker or mirror needs to take a change of a top-level key of its file. The
// planner chooses its steps from this table, and a mirror refuses to reload what needs a restart.

#include "common/config/added_keys.hpp"

#include <algorithm>
#include <array>
#include <cstdint>
#include <string_view>

namespace sealane::config {

// A later value includes the earlier ones.
// kAccessPolicy: a broker also takes the change from its cluster's access policy.
enum class FileChange : std::uint8_t { kNone, kAccessPolicy, kReload, kRestart };

struct KeyChange {
    std::string_view key;
    FileChange change;
    // A key of the list's items, which all sites of a link must change together.
    std::string_view joint_key = {};
};

// Every other key needs a restart.
inline constexpr auto kKeyChanges = std::to_array<KeyChange>({
    {"super.users", FileChange::kAccessPolicy},
    {"sealane.viewer.principals", FileChange::kAccessPolicy},
    {"topic.interval.ms", FileChange::kReload},
    {"group.interval.ms", FileChange::kReload},
    {"stalled.after.ms", FileChange::kReload},
    {"lagging.records", FileChange::kReload},
    {"lagging.age.ms", FileChange::kReload},
    {"clusters", FileChange::kReload},
    {"peers", FileChange::kReload},
    {kAddedKeysList, FileChange::kReload},
    {"backups", FileChange::kReload},
    {"halves", FileChange::kReload},
    {"halves", FileChange::kReload, "pair"},
    {"halves", FileChange::kReload, "lease.ms"},
    {"halves", FileChange::kReload, "witness.peer"},
    {"halves", FileChange::kReload, "automatic.failover"},
    {"halves", FileChange::kReload, "synchronous"},  // its presence, and not its topics
});

[[nodiscard]] constexpr FileChange change_of_key(std::string_view top_level_key) {
    const auto row = std::ranges::find(kKeyChanges, top_level_key, &KeyChange::key);
    return row == kKeyChanges.end() ? FileChange::kRestart : row->change;
}

}  // namespace sealane::config
