#pragma once
// Notices an outdated copy of the secrets folder.

#include "topology/deploy/hosts/host_plan.hpp"

namespace sealane::topology {

// Whether the process is in a domain with `renewal: hosts`.
[[nodiscard]] bool renews_itself(const PlannedProcess& process);
// Takes the certificates that such a host has renewed, and their keys, out of its wanted files.
void keep_local_renewals(PlannedProcess& process, WallTime now);

// Fails if a host would get a certificate that was issued before the one that it has.
[[nodiscard]] Status check_none_older(const std::vector<PlannedProcess>& processes, WallTime now);

}  // namespace sealane::topology
