#pragma once
// The status of a pair as a plain value, and the findings that follow from the reports of its
// brokers.

#include "common/base/result.hpp"
#include "common/failover/rejoin_plan.hpp"
#include "common/kafka/messages/pair.hpp"
#include "topology/judge/link_facts.hpp"
#include "topology/judge/pair_protection.hpp"

namespace sealane::topology {

// What the brokers of one cluster do with the pair's clients.
struct PairService {
    int serving = 0;
    int not_serving = 0;
    bool hears_other = false;  // a broker has a recent view of the other cluster
};

// Views arrive every second, and a standby stops redirecting clients after this time.
inline constexpr Duration kRecentView = 3s;

struct PairStatus : PairProtection {
    std::string pair;
    std::string primary;  // both are empty in the middle of a switchover
    std::string standby;
    std::optional<LinkStatus> link;  // from the primary to the standby
    PairService at_primary;
    PairService at_standby;
    std::optional<failover::RejoinPhase> rejoin;  // empty unless the standby is known to need one
    bool primary_is_silent = false;
    // The far standby, while clients write there instead of at `primary`.
    std::string far_primary = {};

    [[nodiscard]] const std::string& writer() const {
        return far_primary.empty() ? primary : far_primary;
    }
    [[nodiscard]] bool is_ready() const {
        return problems.empty() && link && link->verdict == LinkHealth::kOk;
    }
};

// Whether the standby has caught up, and a switchover is the remedy for every remaining problem.
[[nodiscard]] bool is_ready_for_switchover(const Pair& pair, const PairStatus& status);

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
    // The far standby has taken over from the pair. The rest is about the near clusters alone.
    bool far_writes = false;
    // A switchover to it has fenced the primary, and has not ended.
    bool is_leaving_for_far = false;
    // The member that applications write to, as an index for Pair::member().
    [[nodiscard]] std::size_t writer() const { return far_writes ? kFarMember : primary; }
};

[[nodiscard]] StatusFinding why_no_primary(const Pair& pair, const PairDirection& direction);

// Returns nothing if the broker has described its part in the pair.
[[nodiscard]] std::optional<StatusFinding> find_unusable_broker(
    const Result<kafka::DescribePairResponse>& response, const std::string& cluster
);
// Returns nothing for a broker that does its part. `side` is its cluster's index in the pair.
[[nodiscard]] StatusFindings judge_pair_broker(
    const Result<kafka::DescribePairResponse>& response,
    const Pair& pair,
    std::size_t side,
    bool at_primary
);

// Adds what the standby lacks although its link is OK.
void judge_pair_copies(PairStatus& status, const PairDirection& direction);

// A pair is not ready unless exactly its primary serves clients. Call this last.
void judge_pair_service(PairStatus& status);

// What a broker means by DescribePairResponse::certificate_is_invalid, with the remedy.
[[nodiscard]] std::string invalid_listener_certificate_text();
[[nodiscard]] StatusFinding share_groups_stopped();

}  // namespace sealane::topology
