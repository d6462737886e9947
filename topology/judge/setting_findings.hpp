#pragma once
// Compares the broker defaults and limits of a pair's two clusters.

#include "topology/judge/status_finding.hpp"

#include <map>
#include <set>
#include <string>

namespace sealane::topology {

struct SiteSettings {
    struct Setting {
        std::set<std::string> values;  // several if the cluster's brokers differ
        bool is_set = false;           // some broker does not use the built-in default
        bool needs_restart = false;
    };
    std::string cluster;
    std::map<std::string, Setting> settings = {};
};

// Returns one finding for each setting that would change for clients with the primary.
[[nodiscard]] StatusFindings judge_pair_settings(
    const std::string& pair, const SiteSettings& primary, const SiteSettings& standby
);

}  // namespace sealane::topology
