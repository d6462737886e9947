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
    friend bool operator==(const BackupConfig&, const BackupConfig&) = default;
};

}  // namespace sealane::mirror
