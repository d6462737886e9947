#pragma once
// A place is where applications write: a pair, or a cluster that does not just pass records on.
// Each place is judged by all paths that lead away from it.

#include "topology/judge/flows.hpp"

namespace sealane::topology {

template <class Grade>
struct Graded {
    Grade grade;
    std::string text;  // the reason, which names clusters and never links
};

struct Place {
    std::string name;
    bool is_pair = false;
    std::string primary = {};  // empty if there is none, or it is unknown
    Graded<Writes> writes{Writes::kUnknown, ""};
    Graded<Protected> protection{Protected::kUnknown, ""};
    std::set<std::string> copies = {};  // the clusters and stores that get any of its records now
    bool is_out_of_reach = false;       // `writes` is unknown because its cluster does not respond
};

[[nodiscard]] std::vector<Place> judge_places(
    const Topology& topology, const StatusFacts& facts, const std::vector<Flow>& flows
);

// By cluster, the applications' topics that no link or backup reads or fills. For a part of the
// topology, only the clusters among `places` count.
[[nodiscard]] std::map<std::string, std::set<std::string>> find_unselected_topics(
    const Topology& topology, const StatusFacts& facts, const std::vector<Place>& places
);

// "korea", "korea and tokyo", "korea and 2 more"
[[nodiscard]] std::string few_names(const std::set<std::string>& names);

// "korea and tokyo are down"
[[nodiscard]] std::string down_text(const std::set<std::string>& clusters);

}  // namespace sealane::topology
