#pragma once
// Protections that a pair can lose while it replicates as usual.

#include "topology/links/cluster_pool.hpp"
#include "topology/links/pair_protection.hpp"

namespace sealane::topology {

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
