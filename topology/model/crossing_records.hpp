#pragma once
// Record rules belong to a crossing, and every link between its two domains gets them.

#include "topology/model/name_sets.hpp"

namespace sealane::topology {

[[nodiscard]] inline NameSet topics_of_rule(const config::RecordRule& rule) {
    return {rule.topics, rule.excluded_topics};
}

// The crossings' rules for the link's topics, between the domains of these two clusters.
[[nodiscard]] config::RecordRules crossing_rules_of(
    const Topology& topology, const Link& link, const Text& from, const Text& to
);

// Completes Link::records and Cluster::hash_key_file. Call it once, after all links were read.
void attach_record_rules(Topology& topology);

}  // namespace sealane::topology
