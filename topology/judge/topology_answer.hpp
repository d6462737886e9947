#pragma once
// The one answer for a topology. The status commands and the console share it.

#include "topology/judge/step_order.hpp"

namespace sealane::topology {

struct TopologyAnswer {
    std::vector<Place> places;
    Writes writes = Writes::kUnknown;            // kPartly if only some of the places refuse writes
    Protected protection = Protected::kUnknown;  // that of the worst place
    NextStep next;                               // it has no advice only if no cause has a remedy
    std::vector<NamedCause> causes;              // each once, with the most urgent first
    // `protection` does not speak of these; see find_unselected_topics().
    std::map<std::string, std::set<std::string>> unselected_topics;
};

[[nodiscard]] TopologyAnswer judge_topology(const Topology& topology, const StatusFacts& facts);

}  // namespace sealane::topology
