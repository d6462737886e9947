// Clusters that start with less than they once had.

#include "common/client/admin_cluster.hpp"
#include "common/kafka/messages/produce.hpp"
#include "tests/unit/topology/pair/listening_pair.hpp"
#include "tests/unit/topology/pair/site_steps.hpp"
#include "topology/links/pair_hold.hpp"
#include "topology/recovery/last_word.hpp"
#include "topology/recovery/lease.hpp"
#include "topology/recovery/salvage.hpp"
#include "topology/recovery/salvage_catalog.hpp"
#include "topology/recovery/working_primary.hpp"

#include <gmock/gmock.h>

namespace sealane::topology::testing {
namespace {

using ::testing::HasSubstr;

constexpr const char* kStartTokyo = "Start tokyo with its latest disks";

Task<void> fail_over_by_hand(ThreeSites& sites, std::string name, FailoverOptions options = {}) {
    const Link& link = *sites.topology.find_link(name);
    co_await sites.pool->call({"korea", "tokyo"}, sites.soon());
    const auto plan = must(co_await plan_failover(*sites.pool, link, options, sites.soon()));
    must(co_await run_failover(*sites.pool, plan, sites.soon() + 30s));
}

Task<void> switch_over_link(ThreeSites& sites, std::string name) {
    const Link& link = *sites.topology.find_link(name);
    const auto plan = must(co_await plan_switchover(*sites.pool, link, sites.soon()));
    must(co_await run_switchover(*sites.pool, plan, 30s));
    co_await sites.becomes_protected(link.to.value);
}

TEST(RestoredPrimary, AcknowledgesNothingAndIsTakenOver) {
    ThreeSites().play([](ThreeSites& sites) -> Task<void> {
        must(co_await commit_at(sites, "korea", "billing", 0));
        client::TransactionalProducer producer(sites.cluster("korea"), "billing", 60s);
        must(co_await begin_order(sites, producer, "open in the snapshot"));
        simulation::Disk snapshot;
        copy_disk_tree(sites.disk("korea-1"), snapshot, "/var");
        must(co_await producer.commit(sites.soon()));
        EXPECT_TRUE(co_await is_acknowledged(sites, "korea", "later"));
        must(co_await configure_orders(sites, "korea", "retention.ms", "-1"));
        must(co_await commit_at(sites, "korea", "billing", 1));
        co_await restore_site(sites, "korea", snapshot);
        EXPECT_FALSE(co_await is_acknowledged(sites, "korea", "x", {"clicks", PartitionId(0)}, 5s));
        EXPECT_THAT(pair_status_text({co_await sites.status()}), HasSubstr("lost the pair's data"));
        co_await await_sync_from(sites, "tokyo");
        for (const char* site : {"tokyo", "korea"}) {
            EXPECT_EQ(
                co_await values_at(sites, site, kOrders), (Texts{"open in the snapshot", "later"})
            );
            EXPECT_EQ(co_await setting_of_orders(sites, site, "retention.ms"), "-1");
            EXPECT_EQ(co_await committed_at(sites, site, "billing"), 1);
        }
        must(co_await resume_pair(*sites.pool, sites.pair(), sites.soon()));
        co_await switch_over_link(sites, "tokyo->korea");
        EXPECT_TRUE(co_await is_acknowledged(sites, "korea", "again"));
    });
}

TEST(RestoredPrimary, IsStoppedByTheWitnessUntilAnOperatorWaivesTheStandby) {
    ThreeSites().play([](ThreeSites& sites) -> Task<void> {
        simulation::Disk snapshot;
        copy_disk_tree(sites.disk("korea-1"), snapshot, "/var");
        co_await sites.apply("tokyo", &SiteProcess::crash);
        co_await restore_site(sites, "korea", snapshot);
        EXPECT_FALSE(co_await is_acknowledged(sites, "korea", "outdated", kOrders, 40s));
        const Link& link = *sites.topology.find_link("korea->tokyo");
        must(co_await check_is_not_replaced(*sites.pool, link, sites.soon()));
        must(co_await waive_lease(*sites.pool, link, sites.soon()));
        EXPECT_TRUE(co_await is_acknowledged(sites, "korea", "waived"));
    });
}

TEST(RestoredPrimary, FromItsTimeAsTheStandbyIsTakenOver) {
    ThreeSites().play([](ThreeSites& sites) -> Task<void> {
        simulation::Disk snapshot;
        copy_disk_tree(sites.disk("tokyo-1"), snapshot, "/var");
        co_await switch_over_link(sites, "korea->tokyo");
        EXPECT_TRUE(co_await is_acknowledged(sites, "tokyo", "later"));
        co_await restore_site(sites, "tokyo", snapshot);
        co_await await_sync_from(sites, "korea");
        EXPECT_EQ(co_await values_at(sites, "tokyo", kOrders), Texts{"later"});
    });
}

TEST(RestoredPrimary, IsRecognizedByOneRecordSettingOrCommit) {
    for (const std::string change : {"record", "setting", "commit"}) {
        SCOPED_TRACE(change);
        ThreeSites().play([&change](ThreeSites& sites) -> Task<void> {
            simulation::Disk snapshot;
            copy_disk_tree(sites.disk("korea-1"), snapshot, "/var");
            if (change == "record") EXPECT_TRUE(co_await is_acknowledged(sites, "korea", "later"));
            if (change == "setting")
                must(co_await configure_orders(sites, "korea", "retention.ms", "-1"));
            if (change == "commit") must(co_await commit_at(sites, "korea", "billing", 0));
            co_await restore_broker(sites, "korea-1", snapshot);
            co_await reconnect(sites);
            EXPECT_FALSE(co_await is_acknowledged(sites, "korea", "outdated"));
            co_await await_sync_from(sites, "tokyo");
            EXPECT_EQ(
                co_await values_at(sites, "korea", kOrders) == Texts{"later"}, change == "record"
            );
            EXPECT_EQ(
                co_await setting_of_orders(sites, "korea", "retention.ms") == "-1",
                change == "setting"
            );
            EXPECT_EQ(co_await committed_at(sites, "korea", "billing") == 0, change == "commit");
        });
    }
}

// The primary starts without "later", and accepts two records before it hears the standby.
Task<void> restore_asynchronous_primary(ListeningPair& pair, Duration age) {
    SiteProcess& primary = pair.bench.broker("source");
    co_await pair.write("source", kOrders, {"common"});
    simulation::Disk snapshot;
    copy_disk_tree(primary.disk(), snapshot, "/data");
    co_await pair.write("source", kOrders, {"later"});
    co_await pair.bench.sleep(age);
    co_await pair.set_running(pair.bench.mirror(), false);
    co_await pair.set_running(primary, false);
    primary.disk().wipe();
    copy_disk_tree(snapshot, primary.disk(), "/data");
    co_await pair.set_running(primary, true);
    co_await pair.write("source", kOrders, {"one", "two"});
    co_await pair.set_running(pair.bench.mirror(), true);
    co_await pair.replicate();
    EXPECT_THAT(pair_status_text({co_await pair.status()}), HasSubstr("lost the pair's data"));
}

TEST(RestoredPrimary, OfAnAsynchronousPairStopsAndItsNewRecordsAreSalvaged) {
    for (const Duration age : {200ms, 15'000ms}) {
        ListeningPair().play([age](ListeningPair& pair) -> Task<void> {
            co_await restore_asynchronous_primary(pair, age);
            const auto plan = must(
                co_await plan_failover(*pair.pool, pair.link("link"), {.force = true}, pair.soon())
            );
            EXPECT_FALSE(plan.loss.value_or(FailoverLoss{}).counted);
            must(co_await run_failover(*pair.pool, plan, pair.soon()));
            co_await pair.rejoin();
            EXPECT_EQ(co_await pair.bench.read("source", kOrders), (Texts{"common", "later"}));
            EXPECT_EQ(co_await pair.bench.read("source", kSalvagedOrders), (Texts{"one", "two"}));
            co_await pair.switch_over("back");
            EXPECT_TRUE((co_await pair.status()).is_ready());
        });
    }
}

TEST(RestoredPrimary, OfAnAsynchronousPairContinuesAfterAWaiver) {
    ListeningPair().play([](ListeningPair& pair) -> Task<void> {
        co_await restore_asynchronous_primary(pair, 15s);
        must(co_await waive_lease(*pair.pool, pair.link("link"), pair.soon()));
        co_await pair.replicate();
        co_await pair.write("source", kOrders, {"three"});
        EXPECT_EQ(co_await pair.bench.read("target", kOrders), (Texts{"common", "later"}));
    });
}

TEST(RestoredPrimary, HasAllOfALongDivergedBatchSalvaged) {
    ListeningPair().play([](ListeningPair& pair) -> Task<void> {
        const auto write_batch = [&pair](std::string text, int records) -> Task<void> {
            kafka::RecordBatchBuilder builder({});
            for (int i = 0; i < records; ++i)
                EXPECT_TRUE(builder.add(kafka::text_record(std::nullopt, text, pair.world().wall()))
                );
            kafka::ProduceRequest request;
            request.acks = -1;
            request.timeout_ms = 5'000;
            request.topic_data.emplace_back().name = kOrders.topic;
            client::ClusterClient& source = **pair.pool->get("source");
            must(co_await source.refresh_all(pair.soon()));
            request.topic_data.back().topic_id = source.metadata().topic(kOrders.topic)->id;
            request.topic_data.back().partition_data.emplace_back().records =
                std::move(builder).build()->bytes();
            must(co_await source.send_any(request, pair.soon()));
        };
        SiteProcess& primary = pair.bench.broker("source");
        co_await write_batch("common", 3);
        simulation::Disk snapshot;
        copy_disk_tree(primary.disk(), snapshot, "/data");
        co_await write_batch("later", 1'500);
        co_await pair.stop_mirror();
        co_await pair.set_running(primary, false);
        primary.disk().wipe();
        copy_disk_tree(snapshot, primary.disk(), "/data");
        co_await pair.set_running(primary, true);
        co_await write_batch("diverged", 1'200);
        co_await pair.fail_over();
        co_await pair.rejoin();
        EXPECT_EQ(co_await pair.bench.read("source", kSalvagedOrders), Texts(1'200, "diverged"));
    });
}

// The standby is away while the primary starts again and acknowledges `written`. Then the standby
// takes over, and deletes all records with which the two logs could be compared.
Task<void> fail_over_and_trim(ThreeSites& sites, bool is_restored, Texts written) {
    must(co_await hold_pair(*sites.pool, sites.pair(), "", "", sites.soon()));
    for (const auto action : {&SiteProcess::crash, &SiteProcess::start})
        co_await sites.apply("korea-1", action);
    EXPECT_TRUE(co_await is_acknowledged(sites, "korea", "common"));
    co_await sites.sleep(40s);  // until the primary has stored the link's position
    simulation::Disk snapshot;
    copy_disk_tree(sites.disk("korea-1"), snapshot, "/var");
    for (const char* text : {"later", "last"})
        EXPECT_TRUE(co_await is_acknowledged(sites, "korea", text));
    for (const char* site : {"korea", "tokyo"}) co_await sites.apply(site, &SiteProcess::crash);
    if (is_restored) co_await restore_broker(sites, "korea-1", snapshot);
    co_await sites.apply(is_restored ? "korea-m" : "korea", &SiteProcess::start);
    co_await reconnect(sites);
    for (const std::string& text : written)
        EXPECT_TRUE(co_await is_acknowledged(sites, "korea", text, kOrders, 40s));
    co_await sites.apply("korea", &SiteProcess::crash);
    co_await sites.apply("tokyo", &SiteProcess::start);
    const Instant started = sites.world().now();
    co_await sites.sleep(2s);
    const Link& link = *sites.topology.find_link("korea->tokyo");
    const auto plan =
        must(co_await plan_failover(*sites.pool, link, {.force = true}, sites.soon()));
    must(co_await run_failover(*sites.pool, plan, sites.soon()));
    must(co_await check_working_primary(*sites.pool, link));
    EXPECT_LT(sites.world().now() - started, 29s) << "it has waited for the lost primary";
    client::Admin admin(sites.cluster("tokyo"));
    must(co_await admin.delete_records(kOrders, Offset(3), sites.soon()));
    co_await sites.apply("korea", &SiteProcess::start);
    co_await sites.sleep(40s);
    co_await reconnect(sites);
}

TEST(RestoredPrimary, HasRecordsSalvagedThatCanNoLongerBeCompared) {
    for (const auto& [is_restored, written] :
         {std::pair(true, Texts{"a"}),
          std::pair(true, Texts{"in a", "deleted topic"}),
          std::pair(true, Texts{"a", "b", "c"}),
          std::pair(false, Texts{"a"})}) {
        ThreeSites().play([is_restored, written](ThreeSites& sites) -> Task<void> {
            co_await fail_over_and_trim(sites, is_restored, written);
            const Link& link = *sites.topology.find_link("korea->tokyo");
            client::Admin admin(sites.cluster("tokyo"));
            client::Admin old(sites.cluster("korea"));
            const client::NewTopic earlier{
                kSalvagedOrders.topic, 1, -1, {{"cleanup.policy", "compact"}}
            };
            must(co_await old.create_topic(earlier, sites.soon()));
            if (written.size() == 2) must(co_await admin.delete_topic("orders", sites.soon()));
            const LinkStatus state = must(co_await link_state(*sites.pool, link, sites.soon()));
            const auto listed = must(co_await find_salvage(
                link,
                sites.cluster("korea"),
                sites.cluster("tokyo"),
                state.ends,
                state.bound,
                sites.soon()
            ));
            EXPECT_EQ(listed.empty() ? 0 : listed[0].to - listed[0].from, std::ssize(written));
            const auto plan = must(co_await plan_rejoin(*sites.pool, link, sites.soon()));
            must(co_await run_rejoin(*sites.pool, plan, sites.soon()));
            EXPECT_EQ(co_await values_at(sites, "korea", kSalvagedOrders), written);
            co_await await_sync_from(sites, "tokyo");
        });
    }
}

TEST(SalvageTopic, TakesOldRecordsOfATopicWithTheLongestName) {
    ThreeSites().play([](ThreeSites& sites) -> Task<void> {
        const TopicPartition longest{"orders" + std::string(243, 'x'), PartitionId(0)};
        client::Admin admin(sites.cluster("korea"));
        must(co_await admin.create_topic({longest.topic, 1, -1, {}}, sites.soon()));
        const client::ConfigResource all{client::ConfigResource::Type::kBroker, ""};
        const client::ConfigChange limit{
            .key = "log.message.timestamp.before.max.ms", .value = "5000"
        };
        must(co_await admin.alter_configs(all, {limit}, sites.soon()));
        co_await sites.apply("korea-m", &SiteProcess::crash);
        EXPECT_FALSE(co_await is_acknowledged(sites, "korea", "waits", longest));
        EXPECT_LT(co_await time_to_takeover(sites), 40s);
        co_await sites.apply("korea-m", &SiteProcess::start);
        co_await await_sync_from(sites, "tokyo");
        const TopicPartition kept{
            client::SalvagedFailover{}.salvage_topic_of(longest.topic), PartitionId(0)
        };
        EXPECT_EQ(co_await values_at(sites, "korea", kept), Texts{"waits"});
    });
}

// An old primary that has had another standby does not rejoin by itself.
Task<void> rejoin_as_advised(ThreeSites& sites, const Link& link) {
    co_await sites.becomes([](const PairStatus& now) {
        return pair_status_text({now}).contains("cannot rejoin by itself");
    });
    const auto plan = must(co_await plan_rejoin(*sites.pool, link, sites.soon()));
    must(co_await run_rejoin(*sites.pool, plan, sites.soon()));
}

TEST(EmptyNewPrimary, DoesNotUndoItsFailoverWithoutAnOperator) {
    for (const bool has_disks : {true, false}) {
        ThreeSites().play([has_disks](ThreeSites& sites) -> Task<void> {
            co_await sites.apply("korea", &SiteProcess::crash);
            EXPECT_LT(co_await time_to_takeover(sites), 40s);
            EXPECT_TRUE(co_await is_acknowledged(sites, "tokyo", "later"));
            simulation::Disk unmounted;
            copy_disk_tree(sites.disk("tokyo-1"), unmounted, "/var");
            co_await sites.apply("tokyo-m", &SiteProcess::crash);
            co_await rebuild_brokers(sites, "tokyo");
            for (const char* hosts : {"tokyo-m", "korea"})
                co_await sites.apply(hosts, &SiteProcess::start);
            co_await reconnect(sites);
            EXPECT_FALSE(co_await is_acknowledged(sites, "korea", "outdated", kOrders, 30s));
            EXPECT_THAT(pair_status_text({co_await sites.status()}), HasSubstr(kStartTokyo));
            const Link& link = *sites.topology.find_link("korea->tokyo");
            const auto plan = co_await plan_switchover(*sites.pool, link, sites.soon());
            EXPECT_THAT(plan ? "" : plan.error().detail(), HasSubstr(kStartTokyo));
            if (has_disks) {
                co_await restore_broker(sites, "tokyo-1", unmounted);
                co_await rejoin_as_advised(sites, link);
            } else {
                must(co_await check_may_continue_alone(*sites.pool, link, sites.soon()));
                must(co_await waive_lease(*sites.pool, link, sites.soon()));
            }
            co_await await_sync_from(sites, has_disks ? "tokyo" : "korea");
            EXPECT_EQ(co_await values_at(sites, "korea", kOrders) == Texts{"later"}, has_disks);
            if (has_disks) co_return;
            // The disks turn up after all, and lack what the empty cluster has confirmed.
            EXPECT_TRUE(co_await is_acknowledged(sites, "korea", "in sync"));
            co_await restore_broker(sites, "tokyo-1", unmounted);
            co_await reconnect(sites);
            co_await rejoin_as_advised(sites, link);
            co_await await_sync_from(sites, "tokyo");
            EXPECT_THAT(pair_status_text({co_await sites.status()}), HasSubstr("CORRECTION"));
            EXPECT_THAT(
                co_await values_at(sites, "korea", kSalvagedOrders), ::testing::Contains("in sync")
            );
        });
    }
}

TEST(EmptyNewPrimary, IsGivenUpWhileItRunsIfTheOldOneIsFenced) {
    ThreeSites().play([](ThreeSites& sites) -> Task<void> {
        must(co_await hold_pair(*sites.pool, sites.pair(), "alice", "", sites.soon()));
        co_await fail_over_by_hand(sites, "korea->tokyo", {.force = true});
        co_await rebuild_brokers(sites, "tokyo");
        co_await reconnect(sites);
        co_await sites.sleep(10s);
        const Link& moved = *sites.topology.find_link("korea->tokyo");
        EXPECT_FALSE(co_await check_is_not_replaced(*sites.pool, moved, sites.soon()));
        const Link& back = *sites.topology.find_link("tokyo->korea");
        const auto plan = co_await plan_failover(*sites.pool, back, {}, sites.soon());
        EXPECT_THAT(plan ? "" : plan.error().detail(), HasSubstr("empty or older disks"));
        co_await fail_over_by_hand(sites, "tokyo->korea", {.force = true});
        co_await await_sync_from(sites, "korea");
    });
}

TEST(RestoredNewPrimary, DoesNotUndoItsFailoverWithoutAnOperator) {
    ThreeSites().play([](ThreeSites& sites) -> Task<void> {
        must(co_await hold_pair(*sites.pool, sites.pair(), "alice", "", sites.soon()));
        co_await sites.apply("korea", &SiteProcess::crash);
        simulation::Disk snapshot;
        copy_disk_tree(sites.disk("tokyo-1"), snapshot, "/var");
        co_await fail_over_by_hand(sites, "korea->tokyo");
        EXPECT_TRUE(co_await is_acknowledged(sites, "tokyo", "later"));
        co_await restore_site(sites, "tokyo", snapshot);
        co_await sites.sleep(5s);
        co_await sites.apply("korea", &SiteProcess::start);
        co_await reconnect(sites);
        EXPECT_FALSE(co_await is_acknowledged(sites, "korea", "outdated", kOrders, 30s));
        EXPECT_THAT(pair_status_text({co_await sites.status()}), HasSubstr(kStartTokyo));
        const Link& link = *sites.topology.find_link("korea->tokyo");
        must(co_await check_may_continue_alone(*sites.pool, link, sites.soon()));
        must(co_await waive_lease(*sites.pool, link, sites.soon()));
        must(co_await resume_pair(*sites.pool, sites.pair(), sites.soon()));
        co_await sites.becomes_protected("korea");
    });
}

TEST(RestoredFormerPrimary, StaysThePrimaryOnceAnOperatorHasGivenUpItsSuccessor) {
    ThreeSites().play([](ThreeSites& sites) -> Task<void> {
        co_await switch_over_link(sites, "korea->tokyo");
        EXPECT_TRUE(co_await is_acknowledged(sites, "tokyo", "shared"));
        simulation::Disk snapshot;
        copy_disk_tree(sites.disk("tokyo-1"), snapshot, "/var");
        co_await switch_over_link(sites, "tokyo->korea");
        EXPECT_TRUE(co_await is_acknowledged(sites, "korea", "given up"));
        client::Admin admin(sites.cluster("korea"));
        must(co_await admin.create_topic({"orders2", 1, -1, {}}, sites.soon()));
        must(co_await hold_pair(*sites.pool, sites.pair(), "alice", "", sites.soon()));
        co_await sites.apply("korea", &SiteProcess::crash);
        co_await restore_site(sites, "tokyo", snapshot);
        co_await sites.sleep(5s);
        co_await fail_over_by_hand(
            sites, "korea->tokyo", {.force = true, .other_side_is_off = true}
        );
        EXPECT_TRUE(co_await is_acknowledged(sites, "tokyo", "new", kOrders, 40s));
        co_await sites.apply("korea", &SiteProcess::start);
        co_await reconnect(sites);
        co_await sites.sleep(20s);
        EXPECT_EQ((co_await sites.status()).primary, "tokyo");
        const Link& moved = *sites.topology.find_link("korea->tokyo");
        const auto plan = must(co_await plan_rejoin(*sites.pool, moved, sites.soon()));
        must(co_await run_rejoin(*sites.pool, plan, sites.soon()));
        co_await await_sync_from(sites, "tokyo");
        EXPECT_EQ(co_await values_at(sites, "korea", kOrders), (Texts{"shared", "new"}));
        EXPECT_THAT(
            co_await values_at(sites, "korea", kSalvagedOrders), ::testing::Contains("given up")
        );
    });
}

TEST(RestoredFormerPrimary, HasNoRecordSalvagedThatItsSuccessorHas) {
    for (const bool has_failed_over : {false, true}) {
        SCOPED_TRACE(has_failed_over);
        ThreeSites().play([has_failed_over](ThreeSites& sites) -> Task<void> {
            if (has_failed_over) {
                co_await sites.apply("korea", &SiteProcess::crash);
                EXPECT_LT(co_await time_to_takeover(sites), 40s);
                co_await sites.apply("korea", &SiteProcess::start);
                co_await await_sync_from(sites, "tokyo");
                must(co_await resume_pair(*sites.pool, sites.pair(), sites.soon()));
            } else {
                co_await switch_over_link(sites, "korea->tokyo");
            }
            EXPECT_TRUE(co_await is_acknowledged(sites, "tokyo", "shared"));
            simulation::Disk snapshot;
            copy_disk_tree(sites.disk("tokyo-1"), snapshot, "/var");
            co_await switch_over_link(sites, "tokyo->korea");
            EXPECT_TRUE(co_await is_acknowledged(sites, "korea", "later"));
            co_await restore_site(sites, "tokyo", snapshot);
            co_await sites.sleep(20s);
            for (const Link& link : sites.topology.links)
                EXPECT_TRUE(
                    must(co_await read_salvage_catalog(*sites.pool, link, {}, 30s)).tails.empty()
                );
            const Link& moved = *sites.topology.find_link("tokyo->korea");
            const auto plan = must(co_await plan_rejoin(*sites.pool, moved, sites.soon()));
            EXPECT_TRUE(plan.parts.empty()) << rejoin_plan_text(plan);
            must(co_await run_rejoin(*sites.pool, plan, sites.soon()));
            co_await sites.becomes_protected("korea");
            EXPECT_EQ(co_await values_at(sites, "tokyo", kOrders), (Texts{"shared", "later"}));
            co_await switch_over_link(sites, "korea->tokyo");
            EXPECT_TRUE(co_await is_acknowledged(sites, "tokyo", "again"));
        });
    }
}

// Orders a failover that has to wait, because the witness is down.
Task<void> begin_failover(ThreeSites& sites, std::string name) {
    kafka::AlterMirrorLinkRequest request;
    request.link_name = name;
    request.operation = kafka::kLinkPromote;
    request.takes_authority = true;
    const Link& link = *sites.topology.find_link(name);
    EXPECT_FALSE(co_await alter_link(*sites.pool, link, request, sites.world().now() + 3s));
}

Task<void> expect_one_successor(ThreeSites& sites, Texts ordered, std::string cut_off) {
    EXPECT_TRUE(co_await is_acknowledged(sites, "korea", "before"));
    co_await sites.apply("region", &SiteProcess::crash);
    co_await rebuild_brokers(sites, "korea");
    co_await sites.sleep(20s);
    co_await reconnect(sites);
    if (!cut_off.empty()) sites.cut("korea", "tokyo");
    for (const std::string& link : ordered) co_await begin_failover(sites, link);
    if (!cut_off.empty()) sites.cut(cut_off, "region");
    co_await sites.apply("region", &SiteProcess::start);
    co_await sites.sleep(25s);
    sites.heal();
    if (!cut_off.empty()) sites.cut("korea", "tokyo");
    co_await sites.sleep(25s);
    const bool is_korea = co_await has_taken_over(sites, "korea");
    EXPECT_NE(is_korea, co_await has_taken_over(sites, "tokyo"));
    const std::string primary = is_korea ? "korea" : "tokyo";
    EXPECT_TRUE(co_await is_acknowledged(sites, primary, "after"));
    sites.heal();
    co_await await_sync_from(sites, primary);
    co_await reconnect(sites);
    for (const char* site : {"korea", "tokyo"})
        EXPECT_EQ(co_await values_at(sites, site, kOrders), (Texts{"before", "after"}));
}

TEST(RefilledPrimary, AndItsStandbyNeverBothTakeOver) {
    const std::vector<Texts> orders{{"tokyo->korea"}, {"tokyo->korea", "korea->tokyo"}};
    for (const Texts& ordered : orders) {
        for (const std::string cut_off : {"", "korea", "tokyo"}) {
            SCOPED_TRACE(ordered.back() + ", cut off: " + cut_off);
            ThreeSites().play([&](ThreeSites& sites) {
                return expect_one_successor(sites, ordered, cut_off);
            });
        }
    }
}

TEST(RestoredPair, IsProtectedAgainAlthoughTheWitnessKnowsLaterEpochs) {
    for (const int failbacks : {1, 2}) {
        ThreeSites().play([failbacks](ThreeSites& sites) -> Task<void> {
            std::map<std::string, simulation::Disk> snapshots;
            for (const char* host : {"korea-1", "tokyo-1"})
                copy_disk_tree(sites.disk(host), snapshots[host], "/var");
            for (int i = 0; i < failbacks; ++i) {
                co_await switch_over_link(sites, "korea->tokyo");
                co_await switch_over_link(sites, "tokyo->korea");
            }
            for (const char* site : {"korea", "tokyo"})
                co_await sites.apply(site, &SiteProcess::crash);
            for (auto& [host, snapshot] : snapshots) co_await restore_broker(sites, host, snapshot);
            for (const char* hosts : {"korea-m", "tokyo-m"})
                co_await sites.apply(hosts, &SiteProcess::start);
            co_await reconnect(sites);
            co_await sites.sleep(20s);
            co_await fail_over_by_hand(sites, "korea->tokyo", {.force = true});
            const Link& moved = *sites.topology.find_link("korea->tokyo");
            const auto plan = must(co_await plan_rejoin(*sites.pool, moved, sites.soon()));
            must(co_await run_rejoin(*sites.pool, plan, sites.soon()));
            co_await sites.becomes_protected("tokyo");
            co_await switch_over_link(sites, "tokyo->korea");
        });
    }
}

Task<void> rebuild_pair(ThreeSites& sites) {
    for (const std::string site : {"korea", "tokyo"}) {
        co_await sites.apply(site, &SiteProcess::crash);
        sites.disk(site + "-1").wipe();
    }
    for (const char* site : {"korea", "tokyo"}) co_await sites.apply(site, &SiteProcess::start);
    co_await reconnect(sites);
    co_await await_sync_from(sites, "korea");
}

TEST(RestoredPrimary, OfAnEarlierPairIsKeptOrSalvagedAndNeverCalledLossless) {
    for (const bool keeps_primary : {true, false}) {
        ThreeSites().play([keeps_primary](ThreeSites& sites) -> Task<void> {
            EXPECT_TRUE(co_await is_acknowledged(sites, "korea", "real"));
            simulation::Disk unmounted;
            copy_disk_tree(sites.disk("korea-1"), unmounted, "/var");
            co_await rebuild_pair(sites);
            must(co_await hold_pair(*sites.pool, sites.pair(), "alice", "", sites.soon()));
            co_await restore_site(sites, "korea", unmounted);
            co_await sites.sleep(10s);
            const std::string text = pair_status_text({co_await sites.status()});
            EXPECT_THAT(text, HasSubstr("different histories"));
            EXPECT_THAT(text, ::testing::Not(HasSubstr("nothing is lost")));
            const Link& link = *sites.topology.find_link("korea->tokyo");
            if (keeps_primary) {
                co_await sites.apply("tokyo", &SiteProcess::crash);
                sites.disk("tokyo-1").wipe();
                must(co_await waive_lease(*sites.pool, link, sites.soon()));
                co_await sites.apply("tokyo", &SiteProcess::start);
                co_await reconnect(sites);
                co_await await_sync_from(sites, "korea");
                EXPECT_EQ(co_await values_at(sites, "tokyo", kOrders), Texts{"real"});
                co_return;
            }
            const auto plan =
                must(co_await plan_failover(*sites.pool, link, {.force = true}, sites.soon()));
            EXPECT_FALSE(plan.verdict.is_none());
            must(co_await run_failover(*sites.pool, plan, sites.soon() + 30s));
            const auto rejoin = must(co_await plan_rejoin(*sites.pool, link, sites.soon()));
            EXPECT_EQ(rejoin.missing_records, 1);
        });
    }
}

TEST(RestoredStandby, WithOtherCoordinatorLogsIsNotInSync) {
    ThreeSites sites;
    sites.topology.clusters[0].cluster_id = Text{"AAAAAAAAAAAAAAAAAAAA1A", {}};
    sites.topology.clusters[1].cluster_id = Text{"AAAAAAAAAAAAAAAAAAAA2A", {}};
    sites.play([&sites](ThreeSites&) -> Task<void> {
        co_await rebuild_pair(sites);
        simulation::Disk unmounted;
        copy_disk_tree(sites.disk("tokyo-1"), unmounted, "/var");
        co_await rebuild_pair(sites);
        co_await restore_site(sites, "tokyo", unmounted);
        co_await sites.sleep(20s);
        const PairStatus status = co_await sites.status();
        EXPECT_NE(status.sync.state, SyncHealth::kInSync) << pair_status_text({status});
        EXPECT_NE(status.if_lost.loss, Loss::kAsynchronousTopics);
        EXPECT_NE(status.if_lost.loss, Loss::kNothing);
    });
}

TEST(OfflineLog, StopsASwitchoverBeforeThePrimaryIsFenced) {
    for (const std::string site : {"korea", "tokyo"}) {
        ThreeSites().play([site](ThreeSites& sites) -> Task<void> {
            sites.disk(site + "-1").faults.bad_paths = "/clicks-";
            (void)co_await is_acknowledged(sites, "korea", "click", {"clicks", PartitionId(0)}, 2s);
            co_await sites.sleep(1s);
            const Link& link = *sites.topology.find_link("korea->tokyo");
            const auto plan = co_await plan_switchover(*sites.pool, link, sites.soon());
            EXPECT_THAT(
                plan ? "" : plan.error().detail(),
                HasSubstr(site + ": KAFKA_STORAGE_ERROR: clicks-0 is offline")
            );
            EXPECT_TRUE(co_await is_acknowledged(sites, "korea", "served"));
            if (site == "tokyo") co_return;
            const auto forced =
                must(co_await plan_failover(*sites.pool, link, {.force = true}, sites.soon()));
            must(co_await run_failover(*sites.pool, forced, sites.soon()));
            EXPECT_EQ(co_await values_at(sites, "tokyo", kOrders), Texts{"served"});
        });
    }
}

TEST(RestoredStandby, DoesNotVouchForItsRecordsWhileItStarts) {
    ThreeSites().play([](ThreeSites& sites) -> Task<void> {
        simulation::Disk snapshot;
        copy_disk_tree(sites.disk("tokyo-1"), snapshot, "/var");
        EXPECT_TRUE(co_await is_acknowledged(sites, "korea", "later"));
        co_await restore_broker(sites, "tokyo-1", snapshot);
        co_await reconnect(sites);
        while ((co_await sites.status()).if_lost.loss != Loss::kAsynchronousTopics)
            co_await sites.sleep(50ms);
        EXPECT_EQ(co_await values_at(sites, "tokyo", kOrders), Texts{"later"});
    });
}

TEST(RestoredStandby, HasItsSettingsAgainBeforeItIsInSync) {
    ThreeSites().play([](ThreeSites& sites) -> Task<void> {
        simulation::Disk snapshot;
        copy_disk_tree(sites.disk("tokyo-1"), snapshot, "/var");
        EXPECT_TRUE(co_await is_acknowledged(sites, "korea", "later"));
        must(co_await configure_orders(sites, "korea", "retention.ms", "-1"));
        for (const Duration pause : {0s, 15s}) {
            co_await sites.sleep(pause);
            co_await restore_broker(sites, "tokyo-1", snapshot);
            co_await sites.becomes_protected("korea");
            EXPECT_EQ(co_await setting_of_orders(sites, "tokyo", "retention.ms"), "-1");
        }
    });
}

TEST(RestoredStandby, IsTrimmedAgainAlthoughItLacksNoRecord) {
    ThreeSites().play([](ThreeSites& sites) -> Task<void> {
        for (const char* text : {"a", "b"})
            EXPECT_TRUE(co_await is_acknowledged(sites, "korea", text));
        simulation::Disk snapshot;
        copy_disk_tree(sites.disk("tokyo-1"), snapshot, "/var");
        must(co_await trim_at(sites, "korea", kOrders, 1));
        co_await restore_broker(sites, "tokyo-1", snapshot);
        co_await reconnect(sites);
        co_await sites.becomes_protected("korea");
        EXPECT_EQ(co_await values_at(sites, "tokyo", kOrders), Texts{"b"});
    });
}

TEST(RestoredStandby, FromARecentSnapshotDoesNotClaimThatNothingWasLost) {
    ThreeSites().play([](ThreeSites& sites) -> Task<void> {
        simulation::Disk snapshot;
        copy_disk_tree(sites.disk("tokyo-1"), snapshot, "/var");
        EXPECT_TRUE(co_await is_acknowledged(sites, "korea", "later"));
        co_await sites.apply("korea", &SiteProcess::crash);
        co_await restore_broker(sites, "tokyo-1", snapshot);
        co_await sites.sleep(2s);
        EXPECT_LT(co_await time_to_takeover(sites), 40s);
        const PairFailover last = (co_await sites.status()).last_failover.value_or(PairFailover{});
        EXPECT_FALSE(last.lossless);
        EXPECT_THAT(last.text, HasSubstr("if a broker started from a snapshot"));
        co_await sites.apply("korea", &SiteProcess::start);
        co_await await_sync_from(sites, "tokyo");
        EXPECT_EQ(co_await values_at(sites, "korea", kSalvagedOrders), Texts{"later"});
    });
}

TEST(RestoredStandby, FromARecentSnapshotHasEverythingBeforeThePairIsProtected) {
    ThreeSites().play([](ThreeSites& sites) -> Task<void> {
        must(co_await commit_at(sites, "korea", "billing", 0));
        simulation::Disk snapshot;
        copy_disk_tree(sites.disk("tokyo-1"), snapshot, "/var");
        must(co_await configure_orders(sites, "korea", "retention.ms", "-1"));
        client::Admin admin(sites.cluster("korea"));
        must(co_await admin.delete_group("billing", sites.soon()));
        must(co_await admin.create_topic({"orders2", 1, -1, {}}, sites.soon()));
        co_await restore_broker(sites, "tokyo-1", snapshot);
        co_await sites.becomes_protected("korea");
        EXPECT_EQ(co_await setting_of_orders(sites, "tokyo", "retention.ms"), "-1");
        EXPECT_EQ(co_await committed_at(sites, "tokyo", "billing"), -1);
        EXPECT_EQ(co_await partitions_at(sites, "tokyo", "orders2"), 1U);
    });
}

TEST(RestoredStandby, OfAnAsynchronousPairIsCountedAndRefilledWithoutNewRecords) {
    ListeningPair().play([](ListeningPair& pair) -> Task<void> {
        SiteProcess& standby = pair.bench.broker("target");
        simulation::Disk snapshot;
        copy_disk_tree(standby.disk(), snapshot, "/data");
        co_await pair.write("source", kOrders, {"later"});
        co_await pair.replicate();
        co_await pair.set_running(standby, false);
        standby.disk().wipe();
        copy_disk_tree(snapshot, standby.disk(), "/data");
        co_await pair.set_running(standby, true);
        co_await pair.bench.sleep(10s);
        EXPECT_EQ(co_await pair.bench.read("target", kOrders), Texts{"later"});
        // The mirror remembers more than the standby has.
        LastWord word;
        PartitionLoss& loss = word.partitions.emplace_back();
        loss.partition = kOrders;
        loss.end = Offset(4);
        loss.records = 0;
        co_await add_unended(*pair.pool, pair.link("link"), word, pair.soon());
        EXPECT_EQ(word.records(), 3);
    });
}

TEST(RestoredWitness, GrantsNoFailoverToAStandbyThatWasOutOfSync) {
    ThreeSites().play([](ThreeSites& sites) -> Task<void> {
        simulation::Disk snapshot;
        copy_disk_tree(sites.disk("region-1"), snapshot, "/var");
        sites.cut("korea", "tokyo");
        EXPECT_TRUE(co_await is_acknowledged(sites, "korea", "alone"));
        co_await sites.apply("korea", &SiteProcess::crash);
        co_await restore_site(sites, "region", snapshot);
        co_await sites.sleep(30s);
        EXPECT_FALSE(co_await has_taken_over(sites));
        EXPECT_EQ((co_await sites.status()).if_lost.loss, Loss::kUnreplicated);
    });
}

TEST(RestoredWitness, GivesTheOldPrimaryNoLease) {
    ThreeSites().play([](ThreeSites& sites) -> Task<void> {
        simulation::Disk snapshot;
        copy_disk_tree(sites.disk("region-1"), snapshot, "/var");
        co_await sites.apply("korea", &SiteProcess::crash);
        EXPECT_LT(co_await time_to_takeover(sites), 40s);
        sites.cut("korea", "tokyo");
        co_await sites.apply("korea", &SiteProcess::start);
        co_await restore_site(sites, "region", snapshot);
        EXPECT_FALSE(co_await is_acknowledged(sites, "korea", "x", {"clicks", PartitionId(0)}));
        co_await sites.apply("tokyo", &SiteProcess::crash);
        const auto plan = co_await plan_switchover(
            *sites.pool, *sites.topology.find_link("korea->tokyo"), sites.soon()
        );
        EXPECT_THAT(plan ? "" : plan.error().detail(), HasSubstr("korea is outdated"));
    });
}

TEST(LossVerdict, NamesAnUncleanElectionAtTheStandby) {
    ThreeSites(3).play([](ThreeSites& sites) -> Task<void> {
        client::ClusterAdmin admin(sites.cluster("tokyo"));
        const TopicPartition two{"orders2", PartitionId(0)};
        client::Admin topics(sites.cluster("korea"));
        must(co_await topics.create_topic({two.topic, 1, -1, {}}, sites.soon()));
        // Broker 1 misses a record that broker 2, the only other replica, confirms.
        must(co_await admin.reassign({{two, std::vector{BrokerId(2), BrokerId(1)}}}, sites.soon()));
        const client::ConfigChange change{.key = "min.insync.replicas", .value = "1"};
        must(co_await topics.alter_configs({.name = two.topic}, {change}, sites.soon()));
        co_await sites.apply("tokyo-1", &SiteProcess::crash);
        co_await sites.sleep(15s);
        EXPECT_TRUE(co_await is_acknowledged(sites, "korea", "confirmed", two));
        EXPECT_EQ((co_await sites.status()).sync.state, SyncHealth::kInSync);
        co_await sites.apply("korea", &SiteProcess::crash);
        co_await sites.apply("tokyo-2", &SiteProcess::crash);
        co_await sites.apply("tokyo-1", &SiteProcess::start);
        co_await sites.sleep(25s);
        EXPECT_FALSE(co_await has_taken_over(sites));
        must(co_await admin.elect(client::ElectionType::kUnclean, std::vector{two}, sites.soon()));
        EXPECT_LT(co_await time_to_takeover(sites), 60s);
        EXPECT_EQ(co_await values_at(sites, "tokyo", two), Texts{});
        const PairFailover last = (co_await sites.status()).last_failover.value_or(PairFailover{});
        EXPECT_FALSE(last.lossless);
        EXPECT_THAT(last.text, HasSubstr("orders2-0 had an unclean election"));
    });
}

}  // namespace
}  // namespace sealane::topology::testing
