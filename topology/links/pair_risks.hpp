#pragma once
// Protections that a pair can lose while it replicates as usual.

#include "topology/judge/pair_findings.hpp"
#include "topology/links/cluster_pool.hpp"

namespace sealane::topology {

// Tries a TLS handshake and a Kerberos ticket at each broker of one side, as a client of the pair.
// Returns the failure and its remedy. Empty if there is none, or if this machine lacks credentials.
[[nodiscard]] runtime::Task<std::string> pair_listener_problem(
    ClusterPool& pool, const Pair& pair, std::size_t side, Instant deadline
);

// Adds risks with their remedies: the primary lacks the witness's lease, a certificate needs
// renewal, a mirror cannot reach a peer, or the witness has one mirror left. `primary` is an
// index into Pair::clusters.
[[nodiscard]] runtime::Task<void> add_latent_risks(
    ClusterPool& pool,
    const Pair& pair,
    std::size_t primary,
    PairProtection& status,
    Instant deadline
);

}  // namespace sealane::topology
