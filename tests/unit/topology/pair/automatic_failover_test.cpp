// A pair with a witness loses sites, mirrors and lines, and nobody types a command.
#include "common/link/leases.hpp"
#include "tests/unit/topology/pair/steady_writer.hpp"
#include "topology/links/pair_hold.hpp"
#include "topology/recovery/failover_report.hpp"
#include "topology/report/pair_report.hpp"

#include <gmock/gmock.h>

namespace sealane::topology::testing {
namespace {

using ::testing::Contains;
using ::testing::ElementsAre;
using ::testing::HasSubstr;

constexpr std::string_view kReadyGauge = "sealane_pair_automatic_failover_ready";
const TopicPartition kClicks{"clicks", PartitionId(0)};

TEST(AutomaticFailover, AKilledPrimaryIsReplacedAndRejoinsByItself) {
    ThreeSites(3).play([](ThreeSites& sites) -> Task<void> {
        EXPECT_EQ(
            (co_await sites.status()).if_lost.text,
            "tokyo takes over by itself in about 17 s; nothing is lost in the synchronous topics "
            "(1 of 2)"
        );
        SteadyWriter writer(sites, kBothSites, kOrders);
        co_await sites.sleep(3s);
        EXPECT_THAT(sites.gauge("", kReadyGauge), ElementsAre(1));
        co_await sites.apply("korea", &SiteProcess::crash);
        EXPECT_LT(co_await time_to_takeover(sites), 18s);
        co_await sites.sleep(5s);
        EXPECT_LT(writer.longest_pause, 20s);

        PairStatus status = co_await sites.status();
        EXPECT_EQ(status.primary, "tokyo");
        EXPECT_FALSE(status.is_protected());
        const PairFailover last = status.last_failover.value_or(PairFailover{});
        EXPECT_TRUE(last.automatic && last.in_sync && last.to == "tokyo") << last.text;
        EXPECT_THAT(last.outage, ::testing::Optional(::testing::Lt(Duration(20s))));
        EXPECT_THAT(
            sites.gauge("tokyo", "sealane_pair_automatic_failover_timestamp_seconds"),
            ElementsAre(static_cast<double>(last.at.ms) / 1000)
        );

        co_await sites.apply("korea", &SiteProcess::start);
        co_await expect_rejoin(sites, writer);
        co_await sites.sleep(3s);
        status = co_await sites.status();
        EXPECT_EQ(status.if_lost.recovery, Recovery::kManual);
        EXPECT_THAT(status.risks, Contains(HasSubstr("has just failed over")));
        EXPECT_THAT(sites.gauge("korea", kReadyGauge), ElementsAre(0));
    });
}

TEST(AutomaticFailover, AnIsolatedPrimaryStopsFirstAndItsTailIsSalvaged) {
    ThreeSites().play([](ThreeSites& sites) -> Task<void> {
        SteadyWriter writer(sites, kBothSites, kOrders);
        client::Producer stays(sites.cluster("korea"), {.linger = 0ms, .delivery_timeout = 1s});
        co_await sites.sleep(3s);
        sites.cut("korea", "tokyo");
        sites.cut("korea", "region");
        Texts tail;
        for (int i = 0; i < 25; ++i) {
            const bool was_open = co_await has_taken_over(sites);
            const std::string text = "late " + std::to_string(i);
            const auto record = kafka::text_record(std::nullopt, text, sites.world().wall());
            const auto sent = co_await stays.send("clicks", PartitionId(0), record, sites.soon());
            EXPECT_FALSE(sent && was_open) << "both clusters accept writes";
            if (sent) tail.push_back(text);
            co_await sites.sleep(900ms);
        }
        co_await stays.stop();
        EXPECT_TRUE(co_await has_taken_over(sites));
        sites.heal();
        co_await expect_rejoin(sites, writer);
        EXPECT_GT(tail.size(), 10U);
        EXPECT_EQ(co_await values_at(sites, "korea", {"salvage.clicks", PartitionId(0)}), tail);
        EXPECT_EQ(co_await values_at(sites, "korea", kClicks), Texts{});
    });
}

TEST(AutomaticFailover, APausedPrimaryAcknowledgesNothingWhenItWakesUp) {
    ThreeSites().play([](ThreeSites& sites) -> Task<void> {
        SteadyWriter writer(sites, kBothSites, kOrders);
        co_await sites.sleep(3s);
        co_await sites.apply("korea", &SiteProcess::pause);
        EXPECT_LT(co_await time_to_takeover(sites), 18s);
        co_await sites.apply("korea", &SiteProcess::resume);
        co_await expect_rejoin(sites, writer);
    });
}

TEST(AutomaticFailover, ThereIsNoSecondOneUntilAnOperatorAllowsIt) {
    ThreeSites().play([](ThreeSites& sites) -> Task<void> {
        SteadyWriter writer(sites, kBothSites, kOrders);
        co_await sites.apply("korea-m", &SiteProcess::crash);  // the brokers live
        EXPECT_LT(co_await time_to_takeover(sites), 18s);
        co_await sites.apply("korea-m", &SiteProcess::start);
        co_await sites.becomes([](const PairStatus& now) {
            return now.primary == "tokyo" && now.sync.state == SyncHealth::kInSync;
        });
        co_await sites.sleep(2s);
        co_await sites.apply("tokyo", &SiteProcess::crash);
        co_await sites.sleep(40s);
        EXPECT_FALSE(co_await has_taken_over(sites, "korea"));
        must(co_await resume_pair(*sites.pool, sites.pair(), sites.soon()));
        EXPECT_LT(co_await time_to_takeover(sites, "korea"), 3s);
        co_await sites.apply("tokyo", &SiteProcess::start);
        co_await sites.becomes([](const PairStatus& now) {
            return now.primary == "korea" && now.is_ready() &&
                   now.sync.state == SyncHealth::kInSync;
        });
        co_await writer.stop();
        EXPECT_EQ(co_await values_at(sites, "korea", kOrders), writer.acknowledged);
        EXPECT_EQ(co_await values_at(sites, "tokyo", kOrders), writer.acknowledged);
    });
}

TEST(AutomaticFailover, ItWorksInEveryEpochAfterSwitchoversAndFailovers) {
    ThreeSites().play([](ThreeSites& sites) -> Task<void> {
        SteadyWriter writer(sites, kBothSites, kOrders);
        std::string primary = "korea";
        std::string standby = "tokyo";
        for (const bool is_planned : {true, true, false, false, true, false, false}) {
            if (is_planned) {
                const Link& link = *sites.topology.find_link(primary + "->" + standby);
                const auto plan = must(co_await plan_switchover(*sites.pool, link, sites.soon()));
                EXPECT_TRUE(must(co_await run_switchover(*sites.pool, plan, 30s)).source_follows);
            } else {
                co_await sites.apply(primary, &SiteProcess::crash);
                EXPECT_LT(co_await time_to_takeover(sites, standby), 18s);
                co_await sites.apply(primary, &SiteProcess::start);
                must(co_await resume_pair(*sites.pool, sites.pair(), sites.soon()));
            }
            std::swap(primary, standby);
            if (!co_await sites.becomes_protected(primary)) break;
        }
        co_await writer.stop();
        EXPECT_EQ(co_await values_at(sites, "korea", kOrders), writer.acknowledged);
        EXPECT_EQ(co_await values_at(sites, "tokyo", kOrders), writer.acknowledged);
    });
}

TEST(AutomaticFailover, AGrantIsFinishedEvenIfThePrimaryIsHeardAgain) {
    ThreeSites().play([](ThreeSites& sites) -> Task<void> {
        SteadyWriter writer(sites, kBothSites, kOrders);
        co_await sites.sleep(1s);
        co_await sites.apply("korea", &SiteProcess::pause);
        co_await sites.apply("tokyo-m", &SiteProcess::crash);
        co_await sites.sleep(16s);
        // The claim of a mirror that crashed before it read the response.
        auto claim = client::lease_order("korea->tokyo", kafka::kStandbyDescribe);
        const kafka::StandbyReport standby =
            must(co_await client::alter_lease(sites.cluster("tokyo"), claim, sites.soon())).standby;
        claim.claim = standby.claim;
        claim.memory = standby.memory;
        claim.operation = kafka::kWitnessClaimIfInSync;
        claim.terms.lease_ms = 15'000;
        const auto answer =
            must(co_await ask_pair_witness(*sites.pool, sites.pair(), claim, sites.soon()));
        EXPECT_EQ(answer.verdict, kafka::kVerdictGranted);
        co_await sites.apply("korea", &SiteProcess::resume);
        co_await sites.sleep(10s);
        co_await sites.apply("tokyo-m", &SiteProcess::start);
        EXPECT_LT(co_await time_to_takeover(sites), 20s);
        co_await expect_rejoin(sites, writer);
    });
}

TEST(AutomaticFailover, AStandbyThatIsOutOfSyncDoesNotTakeOver) {
    ThreeSites().play([](ThreeSites& sites) -> Task<void> {
        SteadyWriter writer(sites, kBothSites, kOrders);
        co_await sites.sleep(3s);
        sites.cut("korea", "tokyo");
        co_await expect_no_takeover(sites);
        co_await writer.stop();
        EXPECT_LT(writer.longest_pause, 7s);
        const PairStatus status = co_await sites.status();
        EXPECT_EQ(status.sync.state, SyncHealth::kAlone);
        EXPECT_EQ(
            status.if_lost.text,
            "an operator must fail over to tokyo; records that are not replicated yet are lost"
        );
        EXPECT_FALSE(pair_status_text({status}).contains("to fail over, run"));

        co_await sites.apply("korea", &SiteProcess::crash);
        co_await expect_no_takeover(sites);
        const PairStatus down = co_await sites.status();
        EXPECT_THAT(
            pair_status_text({down}),
            HasSubstr("to fail over, run: sealane failover " + down.pair + " tokyo")
        );
        const Link& link = *sites.topology.find_link("korea->tokyo");
        const auto plan = must(co_await plan_failover(*sites.pool, link, {}, sites.soon()));
        must(co_await run_failover(*sites.pool, plan, sites.soon()));
        const PairFailover last = (co_await sites.status()).last_failover.value_or(PairFailover{});
        PairStatus later_outage = down;
        later_outage.last_failover = last;
        EXPECT_THAT(pair_status_text({later_outage}), HasSubstr("korea may know of a later one"));
        EXPECT_THAT(last.text, HasSubstr("an operator failed over to tokyo"));
        EXPECT_THAT(last.text, HasSubstr("it was not in sync"));
    });
}

TEST(AutomaticFailover, LosingTheStandbyOrTheWitnessMovesNothing) {
    ThreeSites().play([](ThreeSites& sites) -> Task<void> {
        SteadyWriter writer(sites, kBothSites, kOrders);
        co_await sites.apply("region", &SiteProcess::crash);
        co_await expect_no_takeover(sites);
        EXPECT_LT(writer.longest_pause, 1s);
        PairStatus status = co_await sites.status();
        EXPECT_EQ(status.if_lost.recovery, Recovery::kManual);
        EXPECT_EQ(status.if_lost.loss, Loss::kUnknown);
        EXPECT_THAT(status.risks, Contains(HasSubstr("no mirror of tokyo reaches witness region")));
        co_await sites.apply("region", &SiteProcess::start);
        co_await sites.becomes_protected("korea");

        co_await sites.apply("tokyo", &SiteProcess::crash);
        co_await sites.sleep(30s);
        status = co_await sites.status();
        EXPECT_EQ(status.if_lost.recovery, Recovery::kUnknown);
        EXPECT_FALSE(status.is_protected());
        co_await sites.apply("tokyo", &SiteProcess::start);
        co_await sites.becomes_protected("korea");
        co_await writer.stop();
        EXPECT_LT(writer.longest_pause, 7s);
    });
}

TEST(AutomaticFailover, AnIdlePrimaryThatReachesOnlyTheWitnessStaysThePrimary) {
    ThreeSites().play([](ThreeSites& sites) -> Task<void> {
        sites.cut("korea", "tokyo");
        co_await expect_no_takeover(sites);
        sites.heal();
        co_await sites.becomes_protected("korea");
    });
}

TEST(AutomaticFailover, AHoldLeavesTheDecisionToAnOperator) {
    ThreeSites().play([](ThreeSites& sites) -> Task<void> {
        must(co_await hold_pair(*sites.pool, sites.pair(), "alice", "new switches", sites.soon()));
        const PairStatus status = co_await sites.status();
        EXPECT_TRUE(status.is_ready());
        EXPECT_EQ(status.if_lost.recovery, Recovery::kManual);
        EXPECT_EQ(status.if_lost.loss, Loss::kAsynchronousTopics);
        EXPECT_THAT(status.risks, Contains(HasSubstr("(new switches)")));
        co_await sites.apply("korea", &SiteProcess::crash);
        co_await expect_no_takeover(sites);
        const Link& link = *sites.topology.find_link("korea->tokyo");
        const auto plan = must(co_await plan_failover(*sites.pool, link, {}, sites.soon()));
        must(co_await run_failover(*sites.pool, plan, sites.soon()));
        const PairFailover last = (co_await sites.status()).last_failover.value_or(PairFailover{});
        EXPECT_TRUE(last.in_sync && !last.automatic) << last.text;
    });
}

TEST(AutomaticFailover, APrimaryThatReturnsWithEmptyDisksBecomesTheStandby) {
    for (const int brokers : {1, 3}) {
        ThreeSites(brokers).play([brokers](ThreeSites& sites) -> Task<void> {
            SteadyWriter writer(sites, kBothSites, kOrders);
            std::string primary = "korea";
            std::string standby = "tokyo";
            for (int round = 0; round < 3; ++round) {
                co_await sites.sleep(3s);
                co_await rebuild_brokers(sites, primary, brokers);
                EXPECT_LT(co_await time_to_takeover(sites, standby), 25s) << round;
                std::swap(primary, standby);
                must(co_await resume_pair(*sites.pool, sites.pair(), sites.soon()));
                if (!co_await sites.becomes_protected(primary)) break;
                const auto last = (co_await sites.status()).last_failover.value_or(PairFailover{});
                EXPECT_TRUE(last.automatic && last.in_sync && last.to == primary) << last.text;
            }
            co_await expect_rejoin(sites, writer);
        });
    }
}

TEST(AutomaticFailover, AStandbyThatWasRebuiltAfterSwitchoversTakesOver) {
    ThreeSites().play([](ThreeSites& sites) -> Task<void> {
        SteadyWriter writer(sites, kBothSites, kOrders);
        for (const char* name : {"korea->tokyo", "tokyo->korea"}) {
            const Link& link = *sites.topology.find_link(name);
            const auto plan = must(co_await plan_switchover(*sites.pool, link, sites.soon()));
            must(co_await run_switchover(*sites.pool, plan, 30s));
            co_await sites.becomes_protected(link.to.value);
        }
        co_await rebuild_brokers(sites, "tokyo");
        co_await sites.sleep(10s);
        co_await sites.becomes_protected("korea");
        co_await sites.apply("korea", &SiteProcess::crash);
        EXPECT_LT(co_await time_to_takeover(sites), 18s);
        co_await sites.sleep(10s);
        EXPECT_LT(writer.longest_pause, 20s);
        const std::size_t before = writer.acknowledged.size();
        co_await sites.sleep(1s);
        EXPECT_GT(writer.acknowledged.size(), before);
        EXPECT_EQ((co_await sites.status()).primary, "tokyo");
        co_await sites.apply("korea", &SiteProcess::start);
        co_await expect_rejoin(sites, writer);
    });
}

// The witness remembers tokyo's takeover, which the rebuilt cluster must hear of in time.
TEST(AutomaticFailover, ARebuiltPrimaryThatTakesOverAgainIsNotCalledOutdated) {
    ThreeSites().play([](ThreeSites& sites) -> Task<void> {
        SteadyWriter writer(sites, kBothSites, kOrders);
        co_await rebuild_brokers(sites, "korea");
        co_await await_sync_from(sites, "tokyo");
        must(co_await resume_pair(*sites.pool, sites.pair(), sites.soon()));
        co_await sites.becomes_protected("tokyo");
        co_await sites.apply("tokyo", &SiteProcess::crash);
        EXPECT_LT(co_await time_to_takeover(sites, "korea"), 18s);
        EXPECT_EQ((co_await sites.status()).primary, "korea");
        co_await sites.apply("tokyo", &SiteProcess::start);
        co_await await_sync_from(sites, "korea");
        co_await writer.stop();
    });
}

TEST(AutomaticFailover, AStandbyFromASnapshotDoesNotClaimThatNothingWasLost) {
    ThreeSites().play([](ThreeSites& sites) -> Task<void> {
        simulation::Disk snapshot;
        copy_disk_tree(sites.disk("tokyo-1"), snapshot, "/var");
        SteadyWriter writer(sites, kBothSites, kOrders);
        co_await sites.sleep(15s);
        co_await writer.stop();
        co_await sites.apply("korea", &SiteProcess::crash);
        co_await sites.apply("tokyo-1", &SiteProcess::crash);
        sites.disk("tokyo-1").wipe();
        copy_disk_tree(snapshot, sites.disk("tokyo-1"), "/var");
        co_await sites.apply("tokyo-1", &SiteProcess::start);
        co_await expect_no_takeover(sites);
        const PairStatus status = co_await sites.status();
        EXPECT_EQ(status.if_lost.loss, Loss::kUnreplicated);
        EXPECT_THAT(status.risks, Contains(HasSubstr("tokyo was restored from a snapshot")));
        const Link& link = *sites.topology.find_link("korea->tokyo");
        const auto plan = must(co_await plan_failover(*sites.pool, link, {}, sites.soon()));
        EXPECT_FALSE(plan.verdict.in_sync);
        EXPECT_FALSE(must(co_await run_failover(*sites.pool, plan, sites.soon())).verdict.is_none()
        );
    });
}

TEST(AutomaticFailover, AHoldSurvivesTheLossOfTheWitnessDisk) {
    ThreeSites().play([](ThreeSites& sites) -> Task<void> {
        must(co_await hold_pair(*sites.pool, sites.pair(), "alice", "new switches", sites.soon()));
        co_await sites.sleep(3s);
        co_await rebuild_brokers(sites, "region");
        co_await sites.sleep(20s);
        EXPECT_THAT((co_await sites.status()).risks, Contains(HasSubstr("(new switches)")));
        co_await sites.apply("korea", &SiteProcess::crash);
        co_await expect_no_takeover(sites);
        must(co_await resume_pair(*sites.pool, sites.pair(), sites.soon()));
        EXPECT_LT(co_await time_to_takeover(sites), 3s);
    });
}

// The pauses between their attempts must not outlast the 1 s for which a new member ID is kept.
TEST(AutomaticFailover, BothMirrorsJoinAgainAfterALongOutageOfTheirCluster) {
    ThreeSites().play([](ThreeSites& sites) -> Task<void> {
        co_await sites.apply("tokyo-1", &SiteProcess::crash);
        co_await sites.apply("tokyo-m", &SiteProcess::crash);
        co_await sites.apply("tokyo-m", &SiteProcess::start);
        co_await sites.sleep(240s);
        co_await sites.apply("tokyo-1", &SiteProcess::start);
        co_await sites.becomes_protected("korea");
    });
}

TEST(AutomaticFailover, AnAggregateTakesNoUnconfirmedRecordFromTheFencedPrimary) {
    const std::string link = "links: [{from: shop, to: region, kind: aggregate, topics: [orders]}]";
    ThreeSites(1, 1, link).play([](ThreeSites& sites) -> Task<void> {
        client::Producer producer(sites.cluster("korea"), {.idempotent = false, .acks = 1});
        const auto write = [&](std::string text) -> Task<void> {
            const auto record = kafka::text_record(std::nullopt, text, sites.world().wall());
            must(co_await producer.send("orders", PartitionId(0), record, sites.soon()));
        };
        co_await write("confirmed");
        co_await sites.sleep(5s);
        // The aggregate's mirror cannot learn of the failover from the new primary.
        co_await sites.apply("tokyo-m", &SiteProcess::crash);
        co_await write("unconfirmed");
        kafka::AlterMirrorLinkRequest fence;
        fence.link_name = "korea->tokyo";
        fence.operation = kafka::kLinkFence;
        fence.authority_epoch = 1;
        fence.writer_cluster_id = "tokyo";
        fence.scope.patterns = {{{"orders*"}, {}}};
        must(co_await send_link_order(sites.cluster("korea"), fence, sites.soon()));
        co_await sites.sleep(10s);
        EXPECT_THAT(
            co_await values_at(sites, "korea", kOrders), ElementsAre("confirmed", "unconfirmed")
        );
        EXPECT_THAT(co_await values_at(sites, "region", kOrders), ElementsAre("confirmed"));
        co_await producer.stop();
    });
}

TEST(AutomaticFailover, APartitionWithoutALeaderIsNamedBeforeAndDuringAnOperatorsFailover) {
    ThreeSites(3).play([](ThreeSites& sites) -> Task<void> {
        client::Admin admin(sites.cluster("korea"));
        must(co_await admin.create_topic({"orders2", 3, 1, {}}, sites.soon()));
        co_await sites.sleep(5s);
        const Link& outward = *sites.topology.find_link("korea->tokyo");
        const auto planned = must(co_await plan_switchover(*sites.pool, outward, sites.soon()));
        must(co_await run_switchover(*sites.pool, planned, 30s));
        co_await sites.becomes_protected("tokyo");
        co_await sites.apply("tokyo", &SiteProcess::crash);
        co_await sites.apply("korea-3", &SiteProcess::crash);
        co_await sites.sleep(25s);
        const auto is_named = HasSubstr("has no leader at korea");
        const Link& link = *sites.topology.find_link("tokyo->korea");
        const auto plan = must(co_await plan_failover(*sites.pool, link, {}, sites.soon()));
        EXPECT_THAT(failover_plan_text(plan), is_named);
        const auto outcome = co_await run_failover(*sites.pool, plan, sites.soon());
        EXPECT_THAT(outcome ? "" : outcome.error().detail(), is_named);
        EXPECT_THAT(pair_status_text({co_await sites.status()}), is_named);
        co_await sites.apply("korea-3", &SiteProcess::start);
        EXPECT_LT(co_await time_to_takeover(sites, "korea"), 20s);
    });
}

TEST(AutomaticFailover, ItDoesNotClaimThatNothingWasLostIfACopyIsMissing) {
    ThreeSites().play([](ThreeSites& sites) -> Task<void> {
        for (const std::string site : {"korea", "tokyo"}) {
            // This client does not wait for the standby, like all clients of an earlier version.
            client::ClientOptions options = sites.cluster(site).options();
            options.client_id = kafka::kPairLinkClientId;
            client::ClusterClient cluster(sites.world(), std::move(options));
            client::Admin admin(cluster);
            must(co_await admin.delete_topic("orders", sites.soon()));
            co_await cluster.stop();
        }
        co_await sites.apply("korea", &SiteProcess::crash);
        co_await sites.apply("tokyo-m", &SiteProcess::crash);
        co_await sites.apply("tokyo-m", &SiteProcess::start);
        EXPECT_LT(co_await time_to_takeover(sites), 20s);
        const PairFailover last = (co_await sites.status()).last_failover.value_or(PairFailover{});
        EXPECT_TRUE(last.automatic && !last.in_sync) << last.text;
    });
}

TEST(SecondMirror, TakesOverWithinTwoSecondsAtEitherEnd) {
    ThreeSites().play([](ThreeSites& sites) -> Task<void> {
        SteadyWriter writer(sites, kBothSites, kOrders);
        for (const std::string site : {"korea", "tokyo"}) {
            for (const bool is_silent : {false, true}) {
                const std::string host = sites.active_mirror(site);
                co_await sites.apply(host, is_silent ? &SiteProcess::pause : &SiteProcess::crash);
                co_await sites.sleep(6s);
                EXPECT_LT(std::exchange(writer.longest_pause, 0s), 2s) << host << is_silent;
                const PairStatus status = co_await sites.status();
                EXPECT_EQ(status.sync.state, SyncHealth::kInSync);
                EXPECT_THAT(
                    status.risks, Contains(HasSubstr("domain " + site + " lacks a mirror"))
                );
                co_await sites.apply(host, is_silent ? &SiteProcess::resume : &SiteProcess::start);
                co_await sites.sleep(5s);
                co_await sites.becomes_protected("korea");
            }
        }
        co_await writer.stop();
        EXPECT_EQ(co_await values_at(sites, "tokyo", kOrders), writer.acknowledged);
    });
}

}  // namespace
}  // namespace sealane::topology::testing
