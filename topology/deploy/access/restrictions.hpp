#pragma once
// Resolves the revocations, DENY entries and excluded topics of a file against what exists. A
// restriction that matches nothing is usually misspelled, and protects nothing.

#include "topology/model/topology.hpp"

namespace sealane::topology {

struct RestrictionFacts {
    // By domain: the files of the issued certificates, by their principals.
    std::map<std::string, std::map<std::string, std::string>> certificates;
    std::map<std::string, std::set<std::string>> topics;  // by cluster that has listed them
};

struct Restrictions {
    std::vector<std::string> matches;
    std::vector<std::string> warnings;
};

// The clusters whose topics resolve_restrictions() needs.
[[nodiscard]] std::set<std::string> clusters_with_restricted_topics(const Topology& topology);
[[nodiscard]] Restrictions resolve_restrictions(
    const Topology& topology, const RestrictionFacts& facts
);

}  // namespace sealane::topology
