#pragma once
// What a restore creates in its target: topics, settings, group offsets and ACLs. No I/O.

#include "common/backup/catalog.hpp"

#include <map>
#include <set>
#include <string>
#include <vector>

namespace sealane::backup {

// A restore fills its topics through a replica link whose name begins like this.
inline constexpr std::string_view kRestoreLinkPrefix = "restore+";

struct RestoreChoice {
    std::vector<std::string> topics = {};  // globs; empty: all
    std::string rename = "{topic}";
    bool with_groups = true;
    bool with_acls = true;
    // False: retention is turned off, because it would delete the records of an old point.
    bool keeps_retention = false;
};

struct PlannedTopic {
    SavedTopic saved;
    std::string name;  // in the target
    std::map<std::string, std::string> settings;
    std::map<std::string, std::string> withheld_retention;  // the values that were turned off
    std::int64_t bytes = 0;                                 // at most
};

struct RestorePlan {
    Generation generation;
    std::int64_t manifest = 0;
    WallTime time;
    std::string link;  // the same for the same point and names, so that a rerun resumes
    std::vector<PlannedTopic> topics;
    std::vector<SavedGroup> groups;  // with the target's topic names
    std::set<identity::AclEntry> acls;
};

// kNotFound: a pattern matches no topic at the point. kBadConfig: the new names are not valid.
[[nodiscard]] Result<RestorePlan> plan_restore(
    const FoundPoint& found, const RestoreChoice& choice
);

// The group "pair:orders:billing" keeps that name only if the target has it among its `existing`
// groups. Otherwise it becomes "billing", which is right for an ordinary cluster, and whose offsets
// a pair adopts when the group first joins.
[[nodiscard]] std::vector<SavedGroup> groups_for_target(
    const std::vector<SavedGroup>& saved, const std::set<std::string>& existing
);

}  // namespace sealane::backup
