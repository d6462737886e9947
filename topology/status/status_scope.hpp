#pragma once
// What a status must ask. Each scope has all paths of the records that it concerns.

#include "topology/model/subject.hpp"

namespace sealane::topology {

struct DeploymentScope {
    std::set<std::string> clusters = {};
    std::set<std::string> links = {};  // with the backup links, and those of pairs
    bool is_whole = false;
};

[[nodiscard]] DeploymentScope whole_scope(const Topology& topology);
[[nodiscard]] DeploymentScope scope_of(
    const Topology& topology, const std::vector<Subject>& subjects
);

}  // namespace sealane::topology
