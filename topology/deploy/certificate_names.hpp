#pragma once
// Clients refuse a broker whose certificate does not name the host at which they look for it.

#include "common/base/result.hpp"
#include "topology/model/topology.hpp"

namespace sealane::topology {

// Of all brokers that the file runs. The error names the broker and the way to mend it.
[[nodiscard]] Status check_certificate_names(const Topology& topology);

}  // namespace sealane::topology
