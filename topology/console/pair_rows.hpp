#pragma once
// Each primary with its standby as a row of the console: which cluster is the primary, whether the
// standby could take over, and what a loss of the primary would cost now. Pure.

#include "topology/console/console_rows.hpp"
#include "topology/links/pair_status.hpp"

#include <array>

namespace sealane::topology {

// A pair of the topology file, or a replica link outside of any pair with its reverse link.
struct ShownPair {
    std::string name;
    const Pair* declared = nullptr;  // null: clients do not follow a failover by themselves
    std::array<std::string, 2> clusters;
    std::array<const Link*, 2> links{};  // links[i] leads away from clusters[i]; [1] may be null
    const Pair* far_of = nullptr;        // set if clusters[1] is the far standby of that pair
};
// The result points into the topology.
[[nodiscard]] std::vector<ShownPair> shown_pairs(const Topology& topology);

// The arrays are in the order of ShownPair's.
struct SeenPair {
    std::optional<std::size_t> primary;  // empty in the middle of a switchover
    std::array<bool, 2> answers{};
    std::array<const LinkStatus*, 2> links{};
    // The standby was seen to follow this primary, which it cannot confirm while it is down.
    bool has_rejoined = false;
    // A declared pair has one. It is refreshed less often, so it may be about the last primary.
    const PairStatus* status = nullptr;
    NextStep next = {};
    bool far_writes = false;  // the far standby of a declared pair is the primary
};

// `seen` is null before the first query.
[[nodiscard]] boost::json::object pair_row(
    const ShownPair& pair, const SeenPair* seen, const OfferedCommands& commands
);

}  // namespace sealane::topology
