#pragma once
// In the scenario `regions`, no group skips a record. A consumer changes its region at random, and
// every record below the offset that it finds must be one that it has read. At the end, new groups
// must resume exactly at their first unread record.

#include "tests/simulation/scenario/regions.hpp"

namespace sealane::simulation::regions {

// Adds the groups links of both directions to these two lists of the topology file.
void add_groups_links(std::string& crossings, std::string& links);
[[nodiscard]] std::unique_ptr<Check> no_group_skips();

}  // namespace sealane::simulation::regions
