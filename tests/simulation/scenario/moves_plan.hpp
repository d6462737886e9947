#pragma once
// What a run of the scenario `moves` has and does: two clusters that take turns, one that
// aggregates whichever of them is written, their mirrors, and what an operator types, one after the
// other.

#include "common/base/rng.hpp"
#include "tests/simulation/scenario/cluster_plan.hpp"
#include "topology/model/topology.hpp"

#include <string>
#include <vector>

namespace sealane::simulation {

inline constexpr std::int32_t kMovedPartitions = 2;

struct Move {
    enum class Kind : std::uint8_t { kSwitchover, kFailover, kFailBack, kRejoin, kNewTopic };
    Kind kind = Kind::kSwitchover;
    std::string link;           // from the writer to its standby, as it was before the move
    Duration before{};          // waits so long first
    bool kills_source = false;  // of a failover; it comes back later
    bool cuts_source = false;   // likewise; its own clients still reach it
    [[nodiscard]] std::string source() const { return link.substr(0, link.find("->")); }
    [[nodiscard]] std::string target() const { return link.substr(link.find("->") + 2); }
};
[[nodiscard]] std::string to_string(const Move& move);

struct MovesPlan {
    topology::Topology topology;
    std::vector<ServerPlan> servers;
    std::vector<Move> moves;
    std::string writer;  // the cluster that clients write to in the end
    bool only_planned = true;
    bool gives_up = false;  // a standby that had taken over
};
// kStop: the pair has leases, and in every other run the aggregate is their witness.
enum class OnIsolation : std::uint8_t { kWrite, kStop };
[[nodiscard]] MovesPlan draw_moves(Rng& rng, OnIsolation policy);

}  // namespace sealane::simulation
