// A failover drill of a pair passes only if the pair has failed over by itself.
#include "common/base/text.hpp"
#include "common/link/link_order.hpp"
#include "tests/unit/topology/pair/steady_writer.hpp"
#include "topology/drill/drill_run.hpp"
#include "topology/recovery/switchover.hpp"

#include <gmock/gmock.h>

namespace sealane::topology::testing {
namespace {

Task<Result<DrillResult>> drill_with(
    ThreeSites& sites, ThreeSites::Script fault, bool is_automatic = true
) {
    const Link& link = *sites.topology.find_link("korea->tokyo");
    DrillResult state{};
    DrillPlan& plan = state.plan;
    plan.link = link.name.value;
    plan.primary = "korea";
    plan.standby = "tokyo";
    plan.pair = "shop";
    plan.pair_is_automatic = is_automatic;
    plan.lease = link.lease.value_or(0s);
    plan.probes.topic = "orders.drill";
    plan.probes.records_per_second = 10;
    plan.after = 1s;
    DrillHooks hooks;
    hooks.tell = [](const std::string&) {};
    hooks.interrupted = [] { return false; };
    hooks.lose_primary = [&]() -> Task<Result<std::string>> {
        co_await fault(sites);
        co_return "the fault";
    };
    co_return co_await run_drill(*sites.pool, link, std::move(state), hooks);
}

void expect_passed_drill(int brokers, const ThreeSites::Script& fault) {
    ThreeSites(brokers).play([&fault](ThreeSites& sites) -> Task<void> {
        const DrillResult result = must(co_await drill_with(sites, fault));
        EXPECT_EQ(missed_objectives(result), Texts{});
        for (const auto& rto : {result.findings.rto_write, result.findings.rto_read}) {
            EXPECT_GT(to_ms(rto.value_or(0s)), 10'000);
            EXPECT_LT(to_ms(rto.value_or(0s)), 30'000);
        }
    });
}

Task<void> fill_primary(ThreeSites& sites) {
    sites.fill_disk("korea-1");
    co_return;
}

TEST(LiveDrill, WritesToAPromotedProbeTopicDoNotMakeThePrimaryLookOutdated) {
    ThreeSites().play([](ThreeSites& sites) -> Task<void> {
        const TopicPartition probes{"orders.probes", PartitionId(0)};
        client::Admin admin(sites.cluster("korea"));
        must(co_await admin.create_topic({probes.topic, 1, -1, {}}, sites.soon()));
        EXPECT_TRUE(co_await is_acknowledged(sites, "korea", "before", probes, 30s));
        kafka::AlterMirrorLinkRequest split;
        split.link_name = "korea->tokyo";
        split.operation = kafka::kLinkSplit;
        split.topics.emplace_back().source_topic = probes.topic;
        split.into = "korea->tokyo/drill";
        kafka::AlterMirrorLinkRequest promotion;
        promotion.link_name = split.into;
        promotion.operation = kafka::kLinkPromote;
        must(co_await client::send_link_order(sites.cluster("tokyo"), split, sites.soon()));
        must(co_await client::send_link_order(sites.cluster("tokyo"), promotion, sites.soon()));
        EXPECT_TRUE(co_await is_acknowledged(sites, "tokyo", "after", probes, 30s));
        // The standby's mirror reads all positions again in its next session.
        co_await sites.apply("korea-m", &SiteProcess::crash);
        co_await sites.apply("korea-m", &SiteProcess::start);
        co_await expect_no_takeover(sites);
        EXPECT_TRUE(co_await is_acknowledged(sites, "korea", "order", kOrders, 30s));
        const PairStatus status = co_await sites.status();
        EXPECT_EQ(status.sync.state, SyncHealth::kInSync) << pair_status_text({status});
    });
}

Task<Result<DrillResult>> drill_link_to_region(ThreeSites& sites, DrillScope scope) {
    DrillResult state{};
    DrillPlan& plan = state.plan;
    plan.link = "dr";
    plan.primary = "korea";
    plan.standby = "region";
    plan.move = DrillMove::kSwitchover;
    plan.scope = scope;
    plan.probes.topic = concat("orders.drill", sites.world().wall().ms);
    plan.probes.records_per_second = 10;
    plan.after = 1s;
    DrillHooks hooks;
    hooks.tell = [](const std::string&) {};
    hooks.interrupted = [] { return false; };
    const Link& link = *sites.topology.find_link(plan.link);
    co_return co_await run_drill(*sites.pool, link, std::move(state), hooks);
}

TEST(LiveDrill, ALinkFromOneClusterOfAPairMovesOnlyProbes) {
    ThreeSites all(
        1,
        1,
        R"(links: [{name: dr, from: korea, to: region, kind: replica, topics: ["orders*"], groups: ["*"]}])"
    );
    all.play([](ThreeSites& sites) -> Task<void> {
        const auto whole = co_await drill_link_to_region(sites, DrillScope::kEverything);
        EXPECT_THAT(whole ? "" : whole.error().detail(), ::testing::HasSubstr("--rehearse"));
        for (int round = 0; round < 2; ++round) {
            const auto result = must(co_await drill_link_to_region(sites, DrillScope::kProbes));
            EXPECT_EQ(missed_objectives(result), Texts{});
            EXPECT_TRUE(co_await is_acknowledged(sites, "korea", "order", kOrders, 2s));
            EXPECT_TRUE(co_await sites.becomes_protected("korea"));
        }
        co_await sites.apply("korea", &SiteProcess::crash);
        EXPECT_LT(co_await time_to_takeover(sites), 60s);
        EXPECT_TRUE(co_await is_acknowledged(sites, "tokyo", "order", kOrders, 30s));
    });
}

TEST(LiveDrill, MeasuresAnIsolatedPrimary) {
    expect_passed_drill(1, [](ThreeSites& sites) -> Task<void> {
        co_await sites.sleep(20s);
        for (const char* other : {"tokyo", "region"}) sites.cut("korea", other);
        co_await sites.sleep(40s);
        sites.heal();
    });
}

TEST(LiveDrill, CountsEveryOutageOfAFlappingPrimary) {
    ThreeSites().play([](ThreeSites& sites) -> Task<void> {
        const auto flap = [](ThreeSites& all) -> Task<void> {
            for (int i = 0; i < 3; ++i) {
                for (const char* other : {"tokyo", "region"}) all.cut("korea", other);
                co_await all.sleep(3s);
                all.heal();
                co_await all.sleep(15s);
            }
            co_await all.apply("korea", &ThreeSites::Process::crash);
        };
        const DrillResult result = must(co_await drill_with(sites, flap));
        const DrillTimes& times = result.log.times;
        EXPECT_GT(to_ms(times.other_outages), 8'000);
        EXPECT_LT(to_ms(times.other_outages), 25'000);
        EXPECT_EQ(
            result.findings.rto_write,
            times.first_write.value_or(times.killed) - times.killed + times.other_outages
        );
    });
}

TEST(LiveDrill, MeasuresAFullDisk) {
    expect_passed_drill(1, fill_primary);
}

TEST(LiveDrill, MeasuresTwoLostBrokers) {
    expect_passed_drill(3, [](ThreeSites& sites) -> Task<void> {
        for (const char* host : {"korea-2", "korea-3"})
            co_await sites.apply(host, &ThreeSites::Process::crash);
    });
}

TEST(LiveDrill, FailsIfThePairDoesNotReplaceThePrimary) {
    ThreeSites().play([](ThreeSites& sites) -> Task<void> {
        co_await sites.apply("region", &ThreeSites::Process::crash);
        const auto result = co_await drill_with(sites, fill_primary);
        EXPECT_THAT(
            result ? "" : result.error().detail(), ::testing::HasSubstr("has not taken over")
        );
    });
}

Task<void> switch_over_and_stop_primary(ThreeSites& sites) {
    const Link& link = *sites.topology.find_link("korea->tokyo");
    const auto plan = must(co_await plan_switchover(*sites.pool, link, sites.soon()));
    SwitchoverHooks hooks;
    hooks.interrupted = [] { return false; };
    must(co_await run_switchover(*sites.pool, plan, 30s, hooks));
    co_await sites.apply("korea", &ThreeSites::Process::crash);
}

TEST(LiveDrill, TakesNoCreditForASwitchoverWhileItWaits) {
    for (const bool is_automatic : {true, false})
        ThreeSites().play([is_automatic](ThreeSites& sites) -> Task<void> {
            const auto result =
                co_await drill_with(sites, switch_over_and_stop_primary, is_automatic);
            EXPECT_THAT(
                result ? "" : result.error().detail(),
                ::testing::HasSubstr("an operator has ordered")
            );
        });
}

}  // namespace
}  // namespace sealane::topology::testing
