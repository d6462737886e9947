#pragma once
// The backup of a pair is one backup for each of its clusters. Both copy the pair's topics all the
// time, but only the points of the primary have them. A reader picks the cluster that was the
// primary at the wanted time.

#include "common/backup/restore_plan.hpp"

#include <array>
#include <optional>
#include <string>

namespace sealane::backup {

struct NamedArchive {
    std::string name;
    Archive* archive = nullptr;
};

// Whether the store has the folder of either cluster of a pair.
[[nodiscard]] runtime::Task<Result<bool>> holds_pair_backup(store::Store& store);

struct PairPoint {
    std::size_t cluster = 0;  // the index of its archive
    FoundPoint found;
    // The other cluster had been replaced, but still acted as the primary at this later point.
    std::optional<WallTime> diverged_point;
};
// The primary's last point at or before `time`. It fails unless both backups can be read, because
// either may have that point. Errors begin with the archive's name.
[[nodiscard]] runtime::Task<Result<PairPoint>> find_pair_point(
    std::array<NamedArchive, 2> archives,
    std::optional<WallTime> time,
    LostManifests lost = LostManifests::kRefuse
);

// As scan_records(), but the plan takes what `own` has lost from the other cluster's packs.
[[nodiscard]] runtime::Task<Status> scan_pair_records(
    Archive& own, Archive& other, RestorePlan& plan, ByteProgress progress
);

// Adds the report of one cluster to that of the pair, which has only the points of primaries.
void add_to_pair_report(ArchiveReport& pair, ArchiveReport one, const std::string& name);

}  // namespace sealane::backup
