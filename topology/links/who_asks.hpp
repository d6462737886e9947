#pragma once
// Who types a command, for whoever finds a link paused later.

#include "topology/model/topology.hpp"

#include <string>
#include <string_view>

namespace sealane::topology {

[[nodiscard]] std::string this_host();
// "alice@laptop"
[[nodiscard]] std::string who_sits_here();
// The same with the name that the cluster knows the command line by, if it does:
// "alice@laptop as User:CN=operator,O=korea".
[[nodiscard]] std::string who_asks(const Topology& topology, std::string_view cluster);

}  // namespace sealane::topology
