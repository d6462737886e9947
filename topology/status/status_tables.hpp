#pragma once
// What `sealane status` prints besides its answer.

#include "topology/status/deployment_status.hpp"

#include <boost/json/object.hpp>

namespace sealane::topology {

// A person sees each pair once, and no internal topics. Scripts get every link and topic. kBrief
// leaves out what answer_text() has said.
enum class StatusLayout : std::uint8_t { kBrief, kVerbose, kScript };

[[nodiscard]] std::string status_tables_text(
    const Topology& topology, const DeploymentStatus& status, StatusLayout layout
);
[[nodiscard]] boost::json::object status_tables_json(const DeploymentStatus& status);

[[nodiscard]] std::string links_text(
    std::vector<LinkStatus> links, const TopologyAnswer& answer, StatusLayout layout
);

}  // namespace sealane::topology
