#pragma once
// The topology that a command works on: --topology, else the running demo's.

#include "topology/cli/command.hpp"
#include "topology/demo/admin_addresses.hpp"
#include "topology/demo/demo_home.hpp"
#include "topology/links/cluster_pool.hpp"
#include "topology/model/load.hpp"

namespace sealane::topology {

[[nodiscard]] DemoHome demo_home(const Invocation& invocation);
// The file's name; kBadConfig when none was named and no demo is there.
[[nodiscard]] Result<std::string> topology_file(const Invocation& invocation);
// The caller stops the pool, and keeps the topology alive until then.
[[nodiscard]] ClusterPool open_pool(const CommandContext& context, const Topology& topology);

}  // namespace sealane::topology
