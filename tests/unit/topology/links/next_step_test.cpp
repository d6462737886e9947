#include "topology/judge/next_step.hpp"

#include "common/failover/transition.hpp"

#include <gmock/gmock.h>

namespace sealane::topology {
namespace {

Link link_of_shop(const std::string& from, const std::string& to) {
    Link link;
    link.name.value = from + "->" + to;
    link.kind = LinkKind::kReplica;
    link.from.value = from;
    link.to.value = to;
    link.pair = "shop";
    link.witness.emplace().value = "c";
    return link;
}

// What a target stores in that role, after the first change of the primary.
LinkStatus stored_in_role(ClusterRole role) {
    using enum ClusterRole;
    LinkStatus state;
    state.state = role == kStandby || role == kCatchingUp ? LinkState::kRunning
                  : role == kTakingOver                   ? LinkState::kPromoting
                                                          : LinkState::kPromoted;
    state.authority_epoch = role == kStandby || role == kDetached ? 0 : 1;
    state.switching_over = role == kCatchingUp;
    if (role == kFenced) state.taken_back_by = "b->a";
    state.bound.push_back({"orders", {}, "orders"});
    state.ends.emplace_back();
    return state;
}

class RecoveryPlanning : public ::testing::Test {
 protected:
    const Link link = link_of_shop("a", "b");
    const Link back = link_of_shop("b", "a");
};

TEST_F(RecoveryPlanning, AFailoverHasADecisionForEachRole) {
    using enum ClusterRole;
    using enum FailoverDecision;
    const std::map<ClusterRole, FailoverDecision> expected{
        {kStandby, kPromote},
        {kCatchingUp, kPromote},
        {kDetached, kPromote},
        {kTakingOver, kResume},
        {kPrimary, kIsPrimary},
        {kFenced, kOnlyAbandon}
    };
    for (const auto& [role, decision] : expected) {
        SCOPED_TRACE(failover::name_of(role));
        const FailoverFacts facts{
            stored_in_role(role), true, false, role == kFenced, SourceLife::kLost
        };
        EXPECT_EQ(facts.state.role(), role);
        EXPECT_EQ(std::get<1>(next_step(link, &back, facts, {}).value()), decision);
    }
}

TEST_F(RecoveryPlanning, AFailoverFromARunningPrimaryNeedsForceAndTheWitness) {
    FailoverFacts facts{stored_in_role(ClusterRole::kStandby)};
    const auto forced = [&] { return next_step(link, &back, facts, {.force = true}); };
    EXPECT_EQ(std::get<0>(forced().value()), FailoverFact::kSourceLife);
    facts.source = SourceLife::kAlive;
    const auto refused = next_step(link, &back, facts, {});
    ASSERT_FALSE(refused);
    EXPECT_THAT(refused.error().detail(), ::testing::HasSubstr("sealane switchover shop b"));
    EXPECT_EQ(std::get<0>(forced().value()), FailoverFact::kWitness);
    for (const bool responds : {false, true}) {
        facts.witness_responds = responds;
        EXPECT_EQ(forced().has_value(), responds);
    }
}

TEST_F(RecoveryPlanning, OnlyStaleCopiesExcuseAFailedCheckOfASwitchover) {
    using enum SwitchoverCheck;
    const auto is_planned = [this](const std::set<SwitchoverCheck>& failing) {
        SwitchoverFacts facts{stored_in_role(ClusterRole::kStandby)};
        while (true) {
            const auto step = next_step(link, facts);
            if (!step || step->index() == 1) return step.has_value();
            const SwitchoverCheck check = std::get<0>(*step);
            facts.checks[check] =
                failing.contains(check) ? Status(fail(ErrorCode::kBusy)) : Status{};
        }
    };
    EXPECT_TRUE(is_planned({kStaleCopiesExplain}));
    EXPECT_TRUE(is_planned({kTargetIsClose}));
    EXPECT_FALSE(is_planned({kTargetIsClose, kStaleCopiesExplain}));
    for (const auto check :
         {kSourceIsCurrent, kLogsAreOnline, kClientsCanFollow, kSourceCanHandOver}) {
        EXPECT_FALSE(is_planned({check}));
        EXPECT_FALSE(is_planned({check, kTargetIsClose}));
    }
}

TEST_F(RecoveryPlanning, BothLinksNameTheSameRejoinOfAnAbandonedCluster) {
    LinkStatus abandoned = stored_in_role(ClusterRole::kFenced);
    abandoned.closed = abandoned.bound;
    const RejoinFacts of_back{stored_in_role(ClusterRole::kPrimary), false, abandoned};
    for (const auto& step :
         {next_step(link, &back, RejoinFacts{abandoned}), next_step(back, &link, of_back)}) {
        const auto& decision = std::get<RejoinDecision>(step.value());
        EXPECT_EQ(decision.link.from.value, "b");
        EXPECT_EQ(decision.back.name.value, "a->b");
    }
}

}  // namespace
}  // namespace sealane::topology
