#pragma once
// The backup of a pair is one backup for each of its members. All copy the pair's topics all the
// time, but only the points of the primary have them. A reader picks the member that was the
// primary at the wanted time.

#include "common/backup/restore_plan.hpp"

#include <optional>
#include <string>
#include <vector>

namespace sealane::backup {

struct NamedArchive {
    std::string name;
    Archive* archive = nullptr;
};

// The index of a far standby's part of the store, behind those of the near clusters.
inline constexpr std::size_t kFarPart = 2;

// How many parts a pair's backup has in the store: 0 without one, and 3 with a far standby's.
[[nodiscard]] runtime::Task<Result<std::size_t>> count_pair_parts(store::Store& store);

struct PairPoint {
    std::size_t cluster = 0;  // the index of its archive
    FoundPoint found;
    // Another member had been replaced, but still acted as the primary at this later point.
    std::optional<WallTime> diverged_point;
    std::size_t diverged_cluster = 0;
    // The pair had a far standby at the point, and its archive was not among those given.
    bool lacks_far_part = false;
};
// The primary's last point at or before `time`. It fails unless all backups can be read, because
// each may have that point. Errors begin with the archive's name.
[[nodiscard]] runtime::Task<Result<PairPoint>> find_pair_point(
    std::vector<NamedArchive> archives,
    std::optional<WallTime> time,
    LostManifests lost = LostManifests::kRefuse
);

// As scan_records(), but the plan takes what `own` has lost from the other members' packs.
[[nodiscard]] runtime::Task<Status> scan_pair_records(
    Archive& own, std::vector<Archive*> others, RestorePlan& plan, ByteProgress progress
);

// Adds the report of one cluster to that of the pair, which has only the points of primaries.
void add_to_pair_report(ArchiveReport& pair, ArchiveReport one, const std::string& name);

}  // namespace sealane::backup
