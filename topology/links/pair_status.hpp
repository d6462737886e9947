#pragma once
// Which cluster of a pair is the primary, whether the pair's clients would follow a failover, and
// what a loss of the primary would cost.

#include "common/failover/rejoin_plan.hpp"
#include "topology/links/link_status.hpp"
#include "topology/links/pair_protection.hpp"

namespace sealane::topology {

// Views arrive every second, and a standby stops redirecting clients after this time.
inline constexpr Duration kRecentView = 3s;

struct PairStatus : PairProtection {
    std::string pair;
    std::string primary;  // both are empty in the middle of a switchover
    std::string standby;
    std::optional<LinkStatus> link;  // from the primary to the standby
    // Why clients are not served now, or might not follow. Each is a sentence with its remedy.
    std::vector<std::string> problems;
    std::optional<failover::RejoinPhase> rejoin;  // empty unless the standby is known to need one
    bool primary_is_silent = false;

    [[nodiscard]] bool is_ready() const {
        return problems.empty() && link && link->verdict == LinkHealth::kOk;
    }
};

// Whether the standby has caught up, and a switchover is the remedy for every remaining problem.
[[nodiscard]] bool is_ready_for_switchover(const Pair& pair, const PairStatus& status);

// Never fails: what cannot be reached is among the problems.
[[nodiscard]] runtime::Task<PairStatus> pair_status(
    ClusterPool& pool, const Pair& pair, Instant deadline
);

struct PairDirection {
    // The cluster that is the primary, or that a switchover in progress is leaving.
    std::size_t primary = 0;
    bool lacks_primary = false;
    bool is_switching_over = false;  // a switchover or failover is the reason for that
    bool is_rebuilt = false;         // or `primary` has lost its data
    bool has_moved = false;          // the primary has become it by a switchover or failover
    // Only the witness says so: `primary` is silent, and the other cluster has not heard of that.
    bool is_known_to_witness_only = false;
    bool is_assumed = false;         // neither cluster has responded
    bool has_renamed_links = false;  // so the primary is unknown, and lacks_primary is set
};
// Calls both clusters first, so that `pool` knows afterwards which of them is silent.
[[nodiscard]] runtime::Task<PairDirection> pair_direction(
    ClusterPool& pool, const Pair& pair, Instant deadline
);

}  // namespace sealane::topology
