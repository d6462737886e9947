// Moving every primary out of a datacenter. The simulation moves a pair and links together.
#include "tests/unit/topology/pair/pair_bench.hpp"
#include "topology/links/current_primary.hpp"
#include "topology/recovery/failback.hpp"
#include "topology/recovery/lease.hpp"
#include "topology/recovery/site_report.hpp"

#include <gmock/gmock.h>

namespace sealane::topology::testing {
namespace {

using ::testing::HasSubstr;
using SiteKind = SiteOrder::Kind;
using SiteState = SiteMove::State;

// The clusters a and a2 are in the datacenter west, and b and c each in one of their own.
std::string moves_of_west(const std::vector<std::string>& links) {
    std::string text =
        "version: 1\nname: t\ndomains: [{name: d}]\n"
        "datacenters: [{name: west}, {name: east}, {name: north}]\nclusters:\n"
        "  - {name: a, domain: d, datacenter: west, brokers: [{id: 1}]}\n"
        "  - {name: a2, domain: d, datacenter: west, brokers: [{id: 1}]}\n"
        "  - {name: b, domain: d, datacenter: east, brokers: [{id: 1}]}\n"
        "  - {name: c, domain: d, datacenter: north, brokers: [{id: 1}]}\nlinks:\n";
    for (const std::string& link : links) text += "  - {kind: replica, " + link + "}\n";
    const Topology topology = must(parse_topology(text, "t.yaml"));
    const SitePlan plan = must(site_moves(topology, {SiteKind::kFailover, "west"}));
    std::string moves;
    for (const SiteMove& move : plan.moves)
        moves += move.link->name.value + (move.state == SiteState::kPlanned ? " " : "(stays) ");
    for (const std::string& cluster : plan.without_standby) moves += cluster + "(alone) ";
    return moves;
}

TEST(Site, TakesOneStandbyForEachTopic) {
    const std::string to_b = "from: a, to: b, topics: [x]";
    const std::string to_c = "from: a, to: c, topics: [x]";
    const std::string to_a2 = "from: a, to: a2, topics: [x]";
    EXPECT_EQ(moves_of_west({to_b, "from: a, to: c, topics: [y]"}), "a->b a->c a2(alone) ");
    EXPECT_EQ(moves_of_west({to_b, to_c}), "a->b(stays) a->c(stays) a2(alone) ");
    EXPECT_EQ(moves_of_west({to_b, to_c, "from: c, to: a, topics: [x]"}), "a->c a2(alone) ");
    EXPECT_EQ(moves_of_west({to_a2, "from: a2, to: a, topics: [x]"}), "a->a2(stays) ");
    EXPECT_EQ(moves_of_west({to_a2, to_b}), "a->b ");
}

TEST(Site, NamesTheDatacentersThatExist) {
    Topology topology;
    topology.datacenters.push_back({{"west", {}}, ""});
    EXPECT_EQ(
        site_moves(topology, {SiteKind::kFailover, "wets"}).error().detail(),
        "no datacenter 'wets'; the topology has west"
    );
}

TEST(Site, ARerunStillMissesTheRejoinThatASwitchoverDependsOn) {
    Link link;
    for (const SiteState state : {SiteState::kMoved, SiteState::kElsewhere}) {
        SitePlan plan{
            {SiteKind::kFailover, "west"}, {{.link = &link, .state = state, .needs_rejoin = true}}
        };
        link.from_kafka = true;
        EXPECT_FALSE(plan.has_incomplete_switchover());
        plan.order.kind = SiteKind::kSwitchover;
        EXPECT_TRUE(plan.has_incomplete_switchover());
        link.from_kafka = false;
        EXPECT_FALSE(plan.has_incomplete_switchover());
    }
}

// Each cluster gets a datacenter of its own name.
Task<void> set_up_sites(PairBench& b) {
    for (Cluster& cluster : b.topology.clusters) {
        cluster.datacenter = cluster.name;
        b.topology.datacenters.push_back({cluster.name, ""});
    }
    co_await b.bench.create("source", "orders", 1);
    co_await b.write("source", kOrders, {"a"});
    co_await b.replicate();
}

Task<SitePlan> leave_site(PairBench& b, SiteKind kind, std::string site, SiteHooks hooks = {}) {
    SitePlan plan = must(co_await plan_site(*b.pool, {kind, std::move(site)}));
    co_return co_await run_site(*b.pool, std::move(plan), std::move(hooks));
}

TEST(Site, ASwitchoverIsResumedAndNeverReversedByARerun) {
    PairBench().run([](PairBench& b) -> Task<void> {
        co_await set_up_sites(b);
        SitePlan done = co_await leave_site(b, SiteKind::kSwitchover, "target");
        EXPECT_EQ(done.moves.at(0).state, SiteState::kElsewhere);
        EXPECT_EQ(done.moves.at(0).reason, "");
        SiteHooks interrupted;
        interrupted.interrupted = [] { return true; };
        done = co_await leave_site(b, SiteKind::kSwitchover, "source", interrupted);
        EXPECT_EQ(site_json(done).at("moves").at(0).at("result"), "unfinished");
        EXPECT_THAT(site_outcome_text(done), HasSubstr("incomplete: 1 of 1 not moved"));
        co_await b.replicate();
        for (int rerun = 0; rerun < 2; ++rerun) {
            done = co_await leave_site(b, SiteKind::kSwitchover, "source");
            EXPECT_TRUE(done.is_complete());
            EXPECT_FALSE(done.moves.at(0).needs_rejoin) << site_outcome_text(done);
        }
        co_await b.write("target", kOrders, {"b"});
        co_await b.replicate();
        done = co_await leave_site(b, SiteKind::kSwitchover, "target");
        EXPECT_EQ(done.moves.at(0).state, SiteState::kMoved) << site_outcome_text(done);
        EXPECT_EQ(co_await b.read("source", kOrders), (Texts{"a", "b"}));
    });
}

// Plans again and again, until the target of the running switchover is known to be the primary.
Task<void> plan_until_elsewhere(PairBench& b, std::string site, Duration delay) {
    co_await b.bench.sleep(delay);
    for (SiteState state = SiteState::kPlanned; state == SiteState::kPlanned;) {
        const SitePlan plan = must(co_await plan_site(*b.pool, {SiteKind::kSwitchover, site}));
        state = plan.moves.at(0).state;
        EXPECT_TRUE(plan.moves.at(0).switchover) << plan.moves.at(0).reason;
    }
}

TEST(Site, AnInterruptedSwitchoverIsResumedWheneverItsTargetOpens) {
    PairBench().run([](PairBench& b) -> Task<void> {
        co_await set_up_sites(b);
        SiteHooks interrupted;
        interrupted.interrupted = [] { return true; };
        for (const std::string site : {"source", "target", "source"}) {
            (void)co_await leave_site(b, SiteKind::kSwitchover, site, interrupted);
            const Link& link = b.link("link");
            while (current_primary(
                       b.topology, link, co_await read_pair_reports(*b.pool, link, 10s)
                   ) == site)
                co_await b.bench.sleep(1ms);
            runtime::TaskGroup planners(b.world());
            for (int i = 0; i < 6; ++i)
                planners.spawn([&b, &site, i] { return plan_until_elsewhere(b, site, i * 1ms); });
            co_await planners.join();
            const SitePlan done = co_await leave_site(b, SiteKind::kSwitchover, site);
            EXPECT_TRUE(done.is_complete());
            EXPECT_FALSE(done.moves.at(0).needs_rejoin) << site_outcome_text(done);
            co_await b.replicate();
        }
    });
}

TEST(Site, APrimaryIsNotElsewhereJustBecauseNeitherClusterAnswers) {
    PairBench().run([](PairBench& b) -> Task<void> {
        co_await set_up_sites(b);
        co_await b.switch_over("link");
        for (const char* cluster : {"source", "target"})
            co_await b.set_running(b.bench.broker(cluster), false);
        const SitePlan done = co_await leave_site(b, SiteKind::kFailover, "target");
        EXPECT_FALSE(done.is_complete());
        EXPECT_THAT(done.moves.at(0).reason, HasSubstr("source does not respond"));
    });
}

TEST(Site, APrimaryIsNotElsewhereJustBecauseTheOldOneIsFenced) {
    PairBench().run([](PairBench& b) -> Task<void> {
        co_await set_up_sites(b);
        co_await b.stop_mirror();
        co_await b.fail_over();
        co_await b.set_running(b.bench.broker("target"), false);
        for (const SiteKind kind : {SiteKind::kSwitchover, SiteKind::kFailover}) {
            const SitePlan done = co_await leave_site(b, kind, "source");
            EXPECT_FALSE(done.is_complete());
            EXPECT_THAT(done.moves.at(0).reason, HasSubstr("target does not respond"));
        }
    });
}

TEST(Site, ANewPrimaryThatStopsDuringThePlanDoesNotHideTheRejoin) {
    PairBench().run([](PairBench& b) -> Task<void> {
        co_await set_up_sites(b);
        co_await b.stop_mirror();
        co_await b.fail_over();
        std::set<SiteState> states;
        std::string reasons;
        // The crash comes later each time, until the plan is finished before it.
        for (Duration delay = 0ms; delay < 40ms; delay += 1ms) {
            auto& simulator = b.bench.simulator();
            const Instant crash = simulator.now() + delay;
            simulator.schedule(crash, [&b] { b.bench.broker("target").crash(); });
            const SitePlan plan =
                must(co_await plan_site(*b.pool, {SiteKind::kSwitchover, "source"}));
            const SiteMove& move = plan.moves.at(0);
            EXPECT_TRUE(move.state == SiteState::kRefused || move.needs_rejoin)
                << site_outcome_text(plan);
            states.insert(move.state);
            reasons += move.reason;
            if (simulator.now() < crash) break;
            co_await b.restart("target");
        }
        EXPECT_EQ(states, (std::set{SiteState::kElsewhere, SiteState::kRefused}));
        EXPECT_THAT(reasons, HasSubstr("target has not reported the state of the link; "));
    });
}

TEST(Site, ASiteThatHangsDuringThePlanLeavesTimeForItsFailover) {
    std::vector<std::string> refusals;
    Duration delay = 0ms;
    // The hang comes later each time, until the plan has found the primary alive before it.
    for (; refusals.empty() && delay < 40ms; delay += 1ms)
        PairBench().run([&](PairBench& b) -> Task<void> {
            co_await set_up_sites(b);
            auto& simulator = b.bench.simulator();
            const Instant hang = simulator.now() + delay;
            simulator.schedule(hang, [&b] { b.bench.broker("source").pause(); });
            const SitePlan plan =
                must(co_await plan_site(*b.pool, {SiteKind::kFailover, "source"}));
            const SiteMove& move = plan.moves.at(0);
            EXPECT_LT(simulator.now() - hang, plan.order.timeout);
            if (move.state != SiteState::kPlanned) refusals.push_back(move.reason);
        });
    EXPECT_GT(delay, 1ms);
    EXPECT_THAT(refusals, ::testing::ElementsAre(HasSubstr("source answers")));
}

TEST(Site, OneRefusalHoldsBackASwitchoverButNotAFailover) {
    PairBench().run([](PairBench& b) -> Task<void> {
        co_await set_up_sites(b);
        Link idle = b.link("link");  // no mirror runs it
        idle.name.value = "idle";
        idle.topics.include = {{"other", {}}};
        b.topology.links.push_back(idle);
        co_await b.bench.create("source", "other", 1);
        SitePlan done = co_await leave_site(b, SiteKind::kSwitchover, "source");
        EXPECT_EQ(done.moves.at(0).state, SiteState::kHeldBack);
        EXPECT_EQ(done.moves.at(1).state, SiteState::kRefused);
        done = co_await leave_site(b, SiteKind::kFailover, "source");
        EXPECT_THAT(done.moves.at(0).reason, HasSubstr("source answers"));
        co_await b.write("source", kOrders, {"b"});

        co_await b.set_running(b.bench.broker("source"), false);
        const SitePlan plan = must(co_await plan_site(*b.pool, {SiteKind::kFailover, "source"}));
        EXPECT_THAT(
            site_plan_text(plan), HasSubstr("link link:\n  source does not answer.\n  Lost:")
        );
        done = co_await run_site(*b.pool, plan);
        EXPECT_EQ(done.moves.at(0).state, SiteState::kMoved);
        EXPECT_THAT(site_outcome_text(done), HasSubstr("sealane rejoin 'link'"));
        EXPECT_FALSE(done.is_complete());
        co_await b.write("target", kOrders, {"c"});
        done = co_await leave_site(b, SiteKind::kFailover, "source");
        EXPECT_EQ(done.moves.at(0).state, SiteState::kElsewhere);
        EXPECT_TRUE(done.moves.at(0).needs_rejoin);
        EXPECT_THAT(site_outcome_text(done), HasSubstr("it will be fenced when it is back"));
    });
}

TEST(Site, ASwitchoverDoesNotAssumeThatASilentOldPrimaryHasRejoined) {
    PairBench().run([](PairBench& b) -> Task<void> {
        co_await set_up_sites(b);
        // The rejoin is part of the objective only for some links.
        const auto is_incomplete_if_synchronous = [&b](SitePlan plan) {
            Link synchronous = b.link("link");
            synchronous.synchronous.include = {{"orders", {}}};
            plan.moves.at(0).link = &synchronous;
            return plan.has_incomplete_switchover();
        };
        (void)co_await leave_site(b, SiteKind::kSwitchover, "source");
        SitePlan done = co_await leave_site(b, SiteKind::kSwitchover, "source");
        EXPECT_FALSE(is_incomplete_if_synchronous(done));
        co_await b.set_running(b.bench.broker("source"), false);
        done = co_await leave_site(b, SiteKind::kSwitchover, "source");
        EXPECT_TRUE(done.is_complete());
        EXPECT_THAT(site_outcome_text(done), HasSubstr("unknown whether it has rejoined"));
        EXPECT_TRUE(is_incomplete_if_synchronous(done));
    });
}

TEST(Site, TheLossOfTheStandbysSiteMovesNothing) {
    PairBench().run([](PairBench& b) -> Task<void> {
        co_await set_up_sites(b);
        co_await b.set_running(b.bench.broker("target"), false);
        SitePlan done = co_await leave_site(b, SiteKind::kFailover, "target");
        EXPECT_EQ(done.moves.at(0).state, SiteState::kElsewhere) << site_outcome_text(done);
        EXPECT_THAT(site_outcome_text(done), HasSubstr("target does not respond, so only source"));
        done = co_await leave_site(b, SiteKind::kSwitchover, "source");
        EXPECT_THAT(done.moves.at(0).reason, HasSubstr("target does not respond"));
        co_await b.write("source", kOrders, {"b"});
    });
}

TEST(Site, AClusterThatRefusesTheOperatorIsNotCalledSilent) {
    PairBench().run([](PairBench& b) -> Task<void> {
        co_await set_up_sites(b);
        co_await reject_operator(*b.pool, "target");
        const auto refusal = HasSubstr("target refuses the operator");
        for (const std::string site : {"target", "source"}) {
            const SitePlan done = co_await leave_site(b, SiteKind::kSwitchover, site);
            EXPECT_THAT(done.moves.at(0).reason, refusal) << site;
        }
        const auto step = co_await plan_failback(*b.pool, b.link("link"), b.soon());
        EXPECT_THAT(error_text(step), HasSubstr("when target accepts the operator"));
        const Status alone = co_await check_may_continue_alone(*b.pool, b.link("back"), b.soon());
        EXPECT_THAT(error_text(alone), HasSubstr("it refuses the operator"));
        EXPECT_FALSE(b.pool->may_be_down("target"));
        co_await b.set_running(b.bench.broker("target"), false);
        co_await b.pool->call({"target"}, b.soon());
        EXPECT_TRUE(b.pool->may_be_down("target"));
    });
}

TEST(Site, DownIsCheckedForEachFailover) {
    PairBench().run([](PairBench& b) -> Task<void> {
        co_await set_up_sites(b);
        b.topology.datacenters.clear();
        SiteOrder order{.kind = SiteKind::kFailover, .datacenter = "source", .is_cluster = true};
        order.down = {"target"};
        EXPECT_THAT(
            site_moves(b.topology, order).error().detail(), HasSubstr("cannot name target")
        );
        order.down = {"source"};
        SitePlan plan = must(co_await plan_site(*b.pool, order));
        EXPECT_THAT(plan.moves.at(0).reason, HasSubstr("responds, although --down names it"));
        co_await b.set_running(b.bench.broker("source"), false);
        plan = co_await run_site(*b.pool, must(co_await plan_site(*b.pool, order)));
        EXPECT_EQ(plan.moves.at(0).state, SiteState::kMoved) << site_outcome_text(plan);
    });
}

Task<FailbackStep> failback_step_now(PairBench& b) {
    co_return must(co_await plan_failback(*b.pool, b.link("link"), b.soon()));
}

TEST(Failback, FindsItsStepAfterEachInterruption) {
    PairBench().run([](PairBench& b) -> Task<void> {
        co_await set_up_sites(b);
        const SiteOrder home{.datacenter = "source"};
        const std::vector<Subject> the_link{{Subject::Kind::kLink, "link"}};
        EXPECT_EQ(must(failbacks_to_site(b.topology, home)), the_link);
        EXPECT_FALSE(failbacks_to_site(b.topology, {.datacenter = "target"}));
        for (int round = 0; round < 2; ++round) {
            EXPECT_EQ(co_await failback_step_now(b), FailbackStep::kNone);
            EXPECT_TRUE(must(co_await rejoins_at_site(*b.pool, home)).empty());
            co_await b.stop_mirror();
            co_await b.lose_primary();
            EXPECT_FALSE(co_await plan_failback(*b.pool, b.link("link"), b.soon()));
            co_await b.write("target", kOrders, {"b"});
            co_await b.restart("source");
            EXPECT_EQ(co_await failback_step_now(b), FailbackStep::kRejoin);
            EXPECT_EQ(must(co_await rejoins_at_site(*b.pool, home)), the_link);
            co_await b.rejoin();
            EXPECT_EQ(co_await failback_step_now(b), FailbackStep::kRejoin);
            EXPECT_TRUE(co_await await_switchover_checks(b.context(), *b.pool, b.link("back"), 30s)
            );
            SiteHooks interrupted;
            interrupted.interrupted = [] { return true; };
            (void)co_await leave_site(b, SiteKind::kSwitchover, "target", interrupted);
            EXPECT_EQ(co_await failback_step_now(b), FailbackStep::kSwitchOver);
            co_await b.replicate();
            EXPECT_EQ(co_await failback_step_now(b), FailbackStep::kSwitchOver);
            co_await b.switch_over("back");
            co_await b.replicate();
        }
        EXPECT_EQ(co_await b.read("source", kOrders), (Texts{"a", "b", "b"}));
    });
}

TEST(Failback, RejoinsASourceThatStillBelievesInItsEarlierTakeover) {
    PairBench().run([](PairBench& b) -> Task<void> {
        co_await set_up_sites(b);
        co_await b.switch_over("link");
        co_await b.switch_over("back");
        co_await b.stop_mirror();
        co_await b.lose_primary();
        co_await b.stop_mirror();
        co_await b.restart("source");
        EXPECT_TRUE(must(co_await link_state(*b.pool, b.link("back"), b.soon())).writes_at_target()
        );
        EXPECT_EQ(co_await failback_step_now(b), FailbackStep::kRejoin);
    });
}

}  // namespace
}  // namespace sealane::topology::testing
