#pragma once
// A backup link: from a cluster of this domain into a store.

#include "common/config/backup_settings.hpp"

#include <string>
#include <vector>

namespace sealane::mirror {

struct BackupConfig {
    std::string link;
    std::string cluster;  // name of a ClusterAccess
    config::StoreAccess store;
    // The patterns are those of NameFilter.
    std::vector<std::string> topics_include;
    std::vector<std::string> topics_exclude;
    std::vector<std::string> groups_include;  // empty: no group offsets are saved
    std::vector<std::string> groups_exclude;
    bool acls = false;
    config::BackupSchedule schedule;
    // Set if the cluster is backed up as one of a pair: the pair's two links, and whether the
    // cluster is the primary until the first switchover or failover.
    std::vector<std::string> pair_links = {};
    bool is_first_of_pair = false;
    // Set if the pair has a far standby.
    std::string far_link = {};
    // The pair's name if the cluster is that far standby, which has no `pair_links`.
    std::string far_pair = {};
    [[nodiscard]] bool is_of_pair() const { return !pair_links.empty() || !far_link.empty(); }
    friend bool operator==(const BackupConfig&, const BackupConfig&) = default;
};

}  // namespace sealane::mirror
