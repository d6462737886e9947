#pragma once
// Admins and viewers who were removed from the topology.

#include "topology/model/topology.hpp"

#include <string>
#include <vector>

namespace sealane::topology {

// The admins and viewers, present or former, of whom the domain's folder has a mark.
[[nodiscard]] std::set<std::string> marked_people(const Domain& domain);
// kBadConfig if a viewer has left the file, and its certificate would gain a client's full access.
[[nodiscard]] Status check_former_viewers(const Topology& topology);
// What rendered files alone do not achieve, such as ending the access of a former admin.
[[nodiscard]] std::vector<std::string> unrendered_access_warnings(const Topology& topology);

}  // namespace sealane::topology
