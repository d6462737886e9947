#pragma once
// The admin addresses of mirrors and brokers. They come from the topology file, and from the
// running demo's state if the topology is that demo's. Unknown addresses are left out.

#include "common/base/ids.hpp"
#include "topology/demo/demo_home.hpp"
#include "topology/links/cluster_pool.hpp"

#include <map>
#include <string>

namespace sealane::topology {

[[nodiscard]] MirrorAddresses mirror_addresses(const Topology& topology, const DemoHome& home);
// host:port by broker.
[[nodiscard]] std::map<BrokerId, std::string> broker_pages(
    const Topology& topology, const std::string& cluster, const DemoHome& home
);

}  // namespace sealane::topology
