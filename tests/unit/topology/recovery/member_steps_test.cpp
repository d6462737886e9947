#include "topology/judge/member_steps.hpp"

#include <gtest/gtest.h>

namespace sealane::topology {
namespace {

Pair pair_with_far_standby() {
    const auto text = [](const char* value) { return Text{value, {}}; };
    Pair pair;
    pair.name = text("shop");
    pair.clusters = {text("a"), text("b")};
    pair.links = {text("a->b"), text("b->a")};
    pair.far = FarStandby{text("far"), text("dr"), {text("far->a"), text("far->b")}};
    return pair;
}

std::string link_for(const PairDirection& now, const TakeoverRequest& request) {
    const auto step = choose_takeover(pair_with_far_standby(), now, request);
    return step ? step->link : step.error().detail();
}

TEST(MemberSteps, TheFarStandbyIsChosenOnlyByNameOrToFinishASwitchover) {
    EXPECT_EQ(link_for({}, {Takeover::kSwitchover, {}}), "a->b");
    EXPECT_EQ(link_for({}, {Takeover::kFailover, {}, true}), "a->b");
    EXPECT_EQ(link_for({.primary = 1}, {Takeover::kFailover, kFarMember}), "dr");
    EXPECT_EQ(link_for({.is_leaving_for_far = true}, {Takeover::kSwitchover, {}}), "dr");
    EXPECT_EQ(link_for({.is_leaving_for_far = true}, {Takeover::kFailover, {}}), "a->b");
}

TEST(MemberSteps, OnlyTheNearPrimaryTakesOverFromTheFarStandby) {
    const PairDirection now{.primary = 1, .far_writes = true};
    EXPECT_EQ(link_for(now, {Takeover::kSwitchover, {}}), "far->b");
    EXPECT_EQ(link_for(now, {Takeover::kFailover, {}}), "far->b");
    EXPECT_TRUE(link_for(now, {Takeover::kSwitchover, 0}).ends_with("sealane switchover shop b"));
    EXPECT_TRUE(link_for(now, {Takeover::kFailover, 0}).ends_with("sealane failover shop b"));
    EXPECT_EQ(link_for(now, {Takeover::kFailover, 0, true}), "b->a") << "b is lost";
    EXPECT_EQ(link_for({}, {Takeover::kFailover, {}, false, true}), "far->a") << "--down=far";
}

TEST(MemberSteps, TheNearClustersRejoinEachOtherFirst) {
    using Links = std::vector<std::string>;
    EXPECT_EQ(rejoin_links(pair_with_far_standby(), {}), (Links{"b->a", "far->a", "dr"}));
    EXPECT_EQ(
        rejoin_links(pair_with_far_standby(), {.primary = 1, .far_writes = true}),
        (Links{"a->b", "dr"})
    );
}

}  // namespace
}  // namespace sealane::topology
