#pragma once
// The scenario `regions`: three sites feed two regions, and both regions feed a global cluster.
// Any of them is cut off, killed, or lost with its disk and rebuilt. Each record must arrive once,
// in its site's order, and the loss of a region must need no command.

#include "tests/simulation/scenario/topology_sites.hpp"

#include <array>

namespace sealane::simulation {
namespace regions {

// Each cluster has one broker on the host of its name, and a mirror on the host "m-NAME".
inline constexpr std::array<const char*, 3> kSites{"seoul", "busan", "daegu"};
inline constexpr std::array<const char*, 2> kRegions{"east", "west"};
inline constexpr const char* kGlobal = "global";
// A record's writer is "SITE/N", where N counts the site's rebuilds.
inline constexpr const char* kTrips = "trips";

using Violations = std::vector<checker::Violation>;

// A further property of the scenario, with its own clients. It is destroyed before the sites.
class Check {
 public:
    virtual ~Check() = default;
    // After the topic has been created at the sites.
    virtual void start(TopologySites& sites) = 0;
    // The cluster has just gone down, and will return with an empty disk.
    virtual void on_lost(const std::string& /*cluster*/) {}
    // In each round, while its faults last.
    virtual void during_faults(TopologySites& /*sites*/, Violations& /*found*/) {}
    // The writers have stopped, and all records have arrived.
    virtual void finish(
        TopologySites& sites, const std::map<std::string, WholeCluster>& records, Violations& found
    ) = 0;
};

}  // namespace regions

[[nodiscard]] ScenarioResult run_regions(std::uint64_t seed, const ScenarioOptions& options);

}  // namespace sealane::simulation
