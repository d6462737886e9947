#pragma once
// RestorePoint: a cluster's topics, group offsets and ACLs at one moment, at which every
// transaction was either committed everywhere or nowhere.

#include "common/backup/manifest.hpp"
#include "common/base/time.hpp"
#include "common/identity/acl.hpp"

#include <functional>
#include <map>
#include <set>
#include <string>

namespace sealane::backup {

struct RestorePoint {
    WallTime time;
    std::map<std::string, SavedTopic> topics;
    std::map<std::string, SavedGroup> groups;
    std::set<SavedAcl> acls;
    // The selected topics that the point lacks because the cluster was not their primary.
    std::set<std::string> replicas = {};
    // For the primary of a pair: the sum of the authority epochs of the pair's links, which rises
    // with each switchover and failover.
    std::int32_t pair_epoch = kNotPairPrimary;
    // Why some group offsets may be older than the records, or absent. It is usually empty.
    std::string stale_groups_cause = {};
    // What was copied of the `replicas`. Their partitions do not end at one moment.
    std::map<std::string, SavedTopic> copies = {};

    // Moves on to the manifest's point, if it has one.
    void advance(const Manifest& manifest);
    // Adds the groups that only `earlier` has, with their offsets in the topics that still exist.
    void keep_groups_of(const RestorePoint& earlier);
    // Makes the selected copies topics of the point. A restore lists them as incomplete.
    void adopt_copies(const std::function<bool(const std::string&)>& selects);
    // The changes that lead here from `before`, or from an empty point if that is null.
    [[nodiscard]] PointChanges changes_since(const RestorePoint* before) const;
};

[[nodiscard]] SavedAcl saved_acl_of(const identity::AclEntry& entry);
[[nodiscard]] identity::AclEntry acl_entry_of(const SavedAcl& saved);
// The sum of the end offsets, which is 0 if the topic has never had a record.
[[nodiscard]] std::int64_t offsets_written(const SavedTopic& topic);
// Empty if the setting was not saved.
[[nodiscard]] std::string saved_setting(const SavedTopic& topic, std::string_view name);
// "2027-03-01T09:59:00.250Z", as --time takes it.
[[nodiscard]] std::string point_time_text(WallTime time);

}  // namespace sealane::backup
