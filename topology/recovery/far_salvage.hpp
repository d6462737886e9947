#pragma once
// If one cluster of a pair is down while the other rejoins the far standby, each of them salvages
// the same tail, under different links. Those records must still be produced only once.

#include "topology/recovery/salvage_catalog.hpp"

namespace sealane::topology {

// Returns the links of its pair for a far link, and the far links for a link of a pair.
[[nodiscard]] std::vector<const Link*> links_sharing_salvage(
    const Topology& topology, const Link& link
);

// Marks the records of `catalog` as produced that were produced from `other`.
[[nodiscard]] runtime::Task<Status> mark_produced_from(
    ClusterPool& pool, const SalvageCatalog& other, SalvageCatalog& catalog, Duration patience
);

}  // namespace sealane::topology
