#pragma once
// Tells deployments of the same name apart, which may share a host. A deployment has a random ID in
// its revisions. The file does not have that ID, so its clusters show which deployment it means.

#include "topology/deploy/revisions/applied_topology.hpp"

namespace sealane::topology {

// Whether one cluster is in both, with at least two of its name, a CA and a broker's host. A CA
// that is not known counts as the same. Without Sealane clusters, the mirrors are compared.
[[nodiscard]] bool shares_a_cluster(const AppliedTopology& one, const AppliedTopology& other);
// Whether `file` is the deployment `former` under a new name. It must keep all processes and links.
[[nodiscard]] bool continues_deployment(const AppliedTopology& file, const AppliedTopology& former);

// The CAs in the domain's file. The result is empty if this machine lacks that file.
[[nodiscard]] std::vector<AppliedAuthority> authorities_in_file(const Domain& domain);

}  // namespace sealane::topology
