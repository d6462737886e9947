#pragma once
// Whether a standby could take over from its primary now. The console shows this as a verdict.

#include "topology/judge/status_answer.hpp"

namespace sealane::topology {

struct StandbyFacts {
    bool primary_responds = false;
    bool standby_responds = false;
    const LinkStatus* outward = nullptr;  // from the primary to the standby; null if there is none
    const LinkStatus* inward = nullptr;
    // The standby was seen to follow this primary, which it cannot confirm while it is down.
    bool has_rejoined = false;
    bool is_pair = false;              // false for replica links outside a pair
    const PairStatus* pair = nullptr;  // null unless it is about this primary
    NextStep next = {};
};

enum class StandbyReadiness : std::uint8_t {
    kAllLost,  // the primary does not respond, and no standby can take over
    kPrimaryLost,
    kFailedOver,
    kStandbyLost,
    kNoLink,
    kMoving,
    kLinkNotOk,
    kJustMoved,
    kHasProblem,
    kAtRisk,
    kReady,
};

[[nodiscard]] inline StandbyReadiness judge_standby_readiness(const StandbyFacts& facts) {
    const LinkStatus* const link = facts.outward;
    const bool must_rejoin = facts.inward != nullptr && facts.inward->writes_at_target() &&
                             !facts.inward->has(FindingKind::kSourceFollows) && !facts.has_rejoined;
    if (!facts.primary_responds)
        return facts.standby_responds && link != nullptr && !must_rejoin
                   ? StandbyReadiness::kPrimaryLost
                   : StandbyReadiness::kAllLost;
    if (must_rejoin) return StandbyReadiness::kFailedOver;
    if (!facts.standby_responds) return StandbyReadiness::kStandbyLost;
    if (link == nullptr) return StandbyReadiness::kNoLink;
    if (link->has(FindingKind::kSwitchingOver) || link->is_taking_over())
        return StandbyReadiness::kMoving;
    if (link->verdict != LinkHealth::kOk) return StandbyReadiness::kLinkNotOk;
    if (facts.is_pair && facts.pair == nullptr) return StandbyReadiness::kJustMoved;
    if (facts.is_pair && !facts.pair->problems.empty()) return StandbyReadiness::kHasProblem;
    const bool is_protected = !facts.is_pair || facts.pair->is_protected();
    return is_protected && facts.next.urgency == kNeedsNoAction ? StandbyReadiness::kReady
                                                                : StandbyReadiness::kAtRisk;
}

}  // namespace sealane::topology
