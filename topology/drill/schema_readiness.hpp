#pragma once
// Whether the schema IDs in a link's records would mean the same after a failover.

#include "common/schemas/id_check.hpp"
#include "topology/drill/drill_state.hpp"
#include "topology/links/cluster_pool.hpp"

namespace sealane::topology {

struct SchemaFacts {
    std::string replicated_registry_topic;  // if there is one, no ID is checked
    std::vector<schemas::IdVerdict> verdicts;
    Status sampled;  // an error only if the primary declares a registry
};

// Samples the primary's topics for at most 5 s, and asks both registries.
[[nodiscard]] runtime::Task<SchemaFacts> read_schema_facts(
    ClusterPool& pool, const Link& link, Instant deadline
);
// Returns no check if no record looks as if it had an ID.
[[nodiscard]] std::vector<ReadinessCheck> judge_schemas(const Link& link, const SchemaFacts& facts);

}  // namespace sealane::topology
