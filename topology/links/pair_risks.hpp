#pragma once
// Tries the listeners of a pair as its clients would.

#include "topology/judge/pair_findings.hpp"
#include "topology/links/cluster_pool.hpp"

namespace sealane::topology {

// Tries a TLS handshake and a Kerberos ticket at each broker of one side, as a client of the pair.
// Returns the failure and its remedy. Empty if there is none, or if this machine lacks credentials.
[[nodiscard]] runtime::Task<std::string> pair_listener_problem(
    ClusterPool& pool, const Pair& pair, std::size_t side, Instant deadline
);

}  // namespace sealane::topology
