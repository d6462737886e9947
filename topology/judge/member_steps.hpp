#pragma once
// Chooses the link on which a recovery verb under a pair's name runs.

#include "topology/judge/pair_findings.hpp"

namespace sealane::topology {

enum class Takeover : std::uint8_t { kSwitchover, kFailover };

struct TakeoverRequest {
    Takeover kind = Takeover::kSwitchover;
    std::optional<std::size_t> new_primary;  // as in Pair::member(); none: the present standby
    bool near_primary_is_silent = false;
};

struct TakeoverStep {
    std::string link;
    std::size_t new_primary = 0;  // the link's target
    bool crosses_far_link = false;
};

// The far standby is chosen only by its name, or to finish a switchover to it.
[[nodiscard]] Result<TakeoverStep> choose_takeover(
    const Pair& pair, const PairDirection& now, const TakeoverRequest& request
);

// The links over which a member may have to rejoin, in the order in which it has to.
[[nodiscard]] std::vector<std::string> rejoin_links(const Pair& pair, const PairDirection& now);

}  // namespace sealane::topology
