#pragma once
// What the NAME of `sealane status NAME` or `sealane failover NAME` stands for.

#include "common/base/result.hpp"
#include "topology/model/topology.hpp"

namespace sealane::topology {

struct Subject {
    enum class Kind : std::uint8_t { kPair, kLink, kBackup, kCluster, kDatacenter };
    Kind kind = Kind::kPair;
    std::string name;  // as in the topology
    friend bool operator==(const Subject&, const Subject&) = default;
};

// Returns everything that has this name. A datacenter stands for its own cluster of the same name.
[[nodiscard]] std::vector<Subject> subjects_named(
    const Topology& topology, const std::string& name
);
// Fails with kBadConfig if the name is unknown or ambiguous.
[[nodiscard]] Result<Subject> find_subject(const Topology& topology, const std::string& name);
[[nodiscard]] std::set<std::string> subject_names(const Topology& topology);

// A shell takes the > of korea->tokyo for a redirection, so korea:tokyo names the same link.
[[nodiscard]] std::string spelled_out_link(std::string name);
// Explains a name such as "korea-", which a shell has cut off. It is empty for other names.
[[nodiscard]] std::string redirection_hint(const std::string& name);

[[nodiscard]] std::string_view name_of(Subject::Kind kind);

}  // namespace sealane::topology
