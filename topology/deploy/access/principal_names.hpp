#pragma once
// Brokers find roles by the exact text of a principal. A viewer that they know under another name
// is an ordinary client, which has full access to a cluster without an authorizer.

#include "common/base/result.hpp"
#include "topology/model/topology.hpp"

namespace sealane::topology {

// kBadConfig if ssl.principal.mapping.rules rename a role that a cluster depends on, or if a viewer
// is spelled differently from its certificate.
[[nodiscard]] Status check_principal_names(const Topology& topology);

}  // namespace sealane::topology
