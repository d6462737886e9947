#pragma once
// The commands that `sealane demo up` suggests. Each one works in the demo's topology.

#include "topology/demo/demo_up.hpp"
#include "topology/links/link_status.hpp"

namespace sealane::topology {

// The commands that make the original primary the primary again, if a link has failed over.
[[nodiscard]] std::string failback_steps(
    const Topology& topology, const std::vector<LinkStatus>& links
);
// `console` is the web console's address, or empty.
[[nodiscard]] std::string demo_next_steps(const DemoRun& run, const std::string& console);

}  // namespace sealane::topology
