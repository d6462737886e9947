#pragma once
// Connects to the standby with the certificates of the primary's clients. For each client
// certificate in the primary domain's secrets folder, the one of the same name in the standby
// domain's folder is tried, or the certificate itself if there is none.

#include "topology/drill/client_access.hpp"
#include "topology/links/cluster_pool.hpp"

namespace sealane::topology {

// `names` are further clients that are known to exist. Returns nothing if the standby has no
// TLS listener.
[[nodiscard]] runtime::Task<std::optional<std::vector<ClientCertificate>>> try_client_certificates(
    ClusterPool& pool, const Link& link, std::set<std::string> names, Instant deadline
);

}  // namespace sealane::topology
