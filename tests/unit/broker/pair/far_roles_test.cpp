// Visits every state of a near primary and its far standby, whose messages may arrive at any time
// or never. The roles, the turns and the routes come from the product's deciders.

#include "broker/pair/pair_route.hpp"
#include "common/failover/transition.hpp"
#include "common/link/far_role.hpp"

#include <gtest/gtest.h>

#include <array>
#include <set>

namespace sealane::broker {
namespace {

using failover::FarSide;
using Is = failover::Role::Kind;
using On = failover::Event::Kind;

constexpr std::int32_t kLastModelledEpoch = 6;
constexpr std::size_t kNearSide = 0;
constexpr std::size_t kFarSide = 1;

struct ModelRole {
    Is kind = Is::kStandby;
    std::int32_t epoch = 0;
    friend auto operator<=>(const ModelRole&, const ModelRole&) = default;

    bool apply(On event, std::optional<std::int32_t> named = std::nullopt) {
        const auto next = failover::transition(
            {kind, {epoch}}, {event, named.transform([](auto one) { return AuthorityEpoch{one}; })}
        );
        if (next) *this = {next->kind, next->epoch.value};
        return next.has_value();
    }
};

struct ModelSide {
    ModelRole inward;                  // the link that leads to this side
    ModelRole fence{Is::kPrimary, 0};  // of the link that leads away
    bool is_fenced = false;            // the fence has not been lifted by a promotion
    bool has_copies = false;           // the inward link replicates the topics
    std::int32_t heard_turn = 0;
    friend auto operator<=>(const ModelSide&, const ModelSide&) = default;
};

struct ModelState {
    std::array<ModelSide, 2> sides{ModelSide{}, ModelSide{.has_copies = true}};
    bool was_forced = false;  // an operator has failed over
    friend auto operator<=>(const ModelState&, const ModelState&) = default;

    [[nodiscard]] failover::FarRole role(std::size_t index) const {
        const ModelSide& side = sides.at(index);
        const std::vector<kafka::MirrorLinkTopic> topics{{"orders", Uuid{}, "orders"}};
        kafka::MirrorLinksResponse report;
        auto& link = report.links.emplace_back();
        link.name = index == kFarSide ? "far" : "failback";
        link.topics = topics;
        link.authority_epoch = side.inward.epoch;
        link.switching_over = side.inward.kind == Is::kCatchingUp;
        link.state = side.inward.kind == Is::kTakingOver ? kafka::kLinkPromoting
                     : side.inward.kind == Is::kPrimary  ? kafka::kLinkPromoted
                                                         : kafka::kLinkRunning;
        auto& fence = report.fences.emplace_back();
        fence.link = index == kFarSide ? "failback" : "far";
        fence.authority_epoch = side.fence.epoch;
        fence.planned = side.fence.kind == Is::kHandingOver;
        fence.has_scope = side.is_fenced;
        if (side.is_fenced) fence.topics = topics;
        return client::far_role_of(
            report, "far", index == kFarSide ? FarSide::kFar : FarSide::kNear
        );
    }
    [[nodiscard]] bool serves(std::size_t index) const {
        const failover::FarRole own = role(index);
        PairFacts facts;
        facts.own.is_primary = index == kNearSide || own.is_open;
        facts.is_confirmed = true;
        facts.far = FarFacts{own, std::max(own.turn, AuthorityEpoch{sides.at(index).heard_turn})};
        return route_of(facts) == PairRoute::kServe;
    }
};

// The source of a link stores the authority that its target has now.
void deliver_authority(const ModelSide& target, ModelSide& source) {
    const AuthorityEpoch epoch{target.inward.epoch};
    const On event = epoch.source_writes()                   ? On::kResume
                     : target.inward.kind == Is::kCatchingUp ? On::kHandOver
                                                             : On::kReplaced;
    const bool is_new = epoch.value > source.fence.epoch;
    if (source.fence.apply(event, epoch.value) && is_new) source.is_fenced = event != On::kResume;
}

std::vector<ModelState> states_after(const ModelState& state) {
    std::vector<ModelState> all;
    for (const std::size_t index : {kNearSide, kFarSide}) {
        const auto step = [&](auto change) {
            ModelState next = state;
            if (change(next.sides.at(index), next.sides.at(1 - index), next) && next != state &&
                next.sides.at(index).inward.epoch <= kLastModelledEpoch &&
                next.sides.at(index).fence.epoch <= kLastModelledEpoch)
                all.push_back(next);
        };
        // The command line switches over only from a primary that is open, to a standby that knows
        // no later turn.
        step([&](auto& own, auto&, auto&) {
            return own.has_copies && own.inward.kind == Is::kStandby && state.serves(1 - index) &&
                   own.inward.apply(On::kSwitchOver);
        });
        step([](auto& own, auto&, auto&) {
            return own.inward.kind == Is::kCatchingUp && own.inward.apply(On::kAbort);
        });
        step([](auto& own, auto& other, auto&) {
            return other.fence == ModelRole{Is::kHandingOver, own.inward.epoch} &&
                   own.inward.apply(On::kCaughtUp, own.inward.epoch);
        });
        step([](auto& own, auto&, auto& next) {
            if (own.inward.kind == Is::kPrimary && own.is_fenced) own.inward.kind = Is::kFenced;
            next.was_forced = true;
            return own.has_copies && own.inward.kind != Is::kPrimary &&
                   own.inward.kind != Is::kTakingOver && own.inward.apply(On::kFailOver);
        });
        step([](auto& own, auto&, auto&) {
            own.is_fenced = false;
            return own.inward.kind == Is::kTakingOver && own.inward.apply(On::kLogsReady);
        });
        step([](auto& own, auto& other, auto&) {
            deliver_authority(own, other);
            return true;
        });
        // A rejoin needs both sides, and the other one as the primary.
        step([&](auto& own, auto&, auto&) {
            if (!own.is_fenced || own.fence.kind != Is::kFenced || !state.serves(1 - index) ||
                own.inward.kind == Is::kCatchingUp || own.inward.kind == Is::kTakingOver)
                return false;
            own.inward.kind = Is::kFenced;
            own.has_copies = true;
            return own.inward.apply(On::kRejoin) && own.inward.apply(On::kLogsReady);
        });
        step([&](auto& own, auto&, auto&) {
            own.heard_turn = state.role(1 - index).turn.value;
            return true;
        });
    }
    return all;
}

TEST(FarRoles, TwoWritersNeedAFailoverOfWhichTheOldOneHasNotHeard) {
    std::set<ModelState> seen{ModelState{}};
    std::vector<ModelState> open{ModelState{}};
    int with_two_writers = 0;
    std::int32_t last_planned_turn = 0;
    while (!open.empty()) {
        const ModelState state = open.back();
        open.pop_back();
        if (!state.was_forced && state.serves(kFarSide))
            last_planned_turn = std::max(last_planned_turn, state.role(kFarSide).turn.value);
        if (state.serves(kNearSide) && state.serves(kFarSide)) {
            ++with_two_writers;
            ASSERT_TRUE(state.was_forced);
            // One view in each direction leaves exactly one of them.
            ModelState met = state;
            for (const std::size_t index : {kNearSide, kFarSide})
                met.sides.at(index).heard_turn = state.role(1 - index).turn.value;
            ASSERT_NE(met.serves(kNearSide), met.serves(kFarSide));
        }
        for (const ModelState& next : states_after(state))
            if (seen.insert(next).second) open.push_back(next);
    }
    EXPECT_GT(with_two_writers, 0);
    EXPECT_EQ(last_planned_turn, kLastModelledEpoch - 1);
}

PairFacts near_facts(bool is_primary, failover::FarRole own, std::int32_t latest) {
    PairFacts facts{{is_primary, 0}, true, true, PairRole{!is_primary, 0}, 1s};
    facts.far = FarFacts{own, AuthorityEpoch{latest}};
    return facts;
}

TEST(FarRoles, TheFenceOfItsStandbyStopsANearPrimary) {
    PairFacts facts = near_facts(true, {}, 1);
    EXPECT_EQ(route_of(facts), PairRoute::kClose);
    EXPECT_EQ(route_without_far_standby(facts), PairRoute::kServe);
    facts.far->across = FarViewFacts{true, 1s};
    EXPECT_EQ(route_of(facts), PairRoute::kRedirect);
}

TEST(FarRoles, ANearStandbyWhoseFenceIsLeftSendsClientsToItsPrimary) {
    PairFacts facts = near_facts(false, {FarSide::kNear, {1}, false}, 2);
    EXPECT_EQ(route_of(facts), PairRoute::kWait);
    facts.far->partner_is_writer = true;
    EXPECT_EQ(route_of(facts), PairRoute::kRedirect);
}

}  // namespace
}  // namespace sealane::broker
