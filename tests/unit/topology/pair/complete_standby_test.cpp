// After a rejoin, the standby has all that the primary has, and the rest is in the salvage.

#include "common/kafka/messages/produce.hpp"
#include "common/kafka/records/record_batch_builder.hpp"
#include "common/link/incomplete_copies.hpp"
#include "tests/unit/topology/pair/standby_steps.hpp"
#include "topology/links/pair_hold.hpp"
#include "topology/recovery/fence.hpp"
#include "topology/recovery/lease.hpp"
#include "topology/recovery/salvage_replay.hpp"

#include <gmock/gmock.h>

namespace sealane::topology::testing {
namespace {

using ::testing::HasSubstr;

Task<TopicPartition> add_topic(ThreeSites& sites, std::string site, std::string name) {
    client::Admin admin(sites.cluster(site));
    must(co_await admin.create_topic({name, 1, -1, {}}, sites.soon()));
    co_return TopicPartition{name, PartitionId(0)};
}

// Korea is lost after it has run without tokyo, and returns after the failover.
Task<void> fail_over_from_lone_korea(ThreeSites& sites) {
    co_await sites.apply("korea", &SiteProcess::crash);
    co_await sites.apply("tokyo", &SiteProcess::start);
    co_await sites.sleep(5s);
    const auto plan = must(
        co_await plan_failover(*sites.pool, link_to_tokyo(sites), {.force = true}, sites.soon())
    );
    must(co_await run_failover(*sites.pool, plan, sites.soon()));
    co_await sites.apply("korea", &SiteProcess::start);
    co_await sites.sleep(10s);
    co_await reconnect(sites);
    EXPECT_THAT((co_await sites.status()).sync.reason, HasSubstr("since the failover"))
        << "writers have waited for a cluster that has not rejoined";
}

TEST(CompleteStandby, GetsBackWhatOnlyTheOldPrimaryTrimmedOrDeleted) {
    ThreeSites(3).play([](ThreeSites& sites) -> Task<void> {
        const TopicPartition deleted = co_await add_topic(sites, "korea", "orders2");
        co_await write_at_korea(sites, {"kept"}, deleted);
        co_await write_at_korea(sites, {"one", "two"});
        co_await sites.apply("tokyo", &SiteProcess::crash);
        co_await write_at_korea(sites, {"alone"});
        must(co_await trim_at(sites, "korea", kOrders, 1));
        client::Admin admin(sites.cluster("korea"));
        must(co_await admin.delete_topic(deleted.topic, sites.soon()));
        co_await fail_over_from_lone_korea(sites);
        EXPECT_THAT(
            co_await rejoin_pair(sites, "tokyo"), HasSubstr("orders-0 is emptied at korea")
        );
        EXPECT_EQ(co_await values_at(sites, "korea", deleted), Texts{"kept"});
        EXPECT_EQ(co_await values_at(sites, "korea", kSalvagedOrders), Texts{"alone"});
        EXPECT_THAT(
            pair_status_text({co_await sites.status()}),
            HasSubstr("warning: topic orders2 has different IDs")
        );
        const auto leader = must(co_await sites.cluster("korea").leader(kOrders, sites.soon()));
        co_await sites.apply("korea-" + std::to_string(leader.broker.value), &SiteProcess::crash);
        EXPECT_EQ(co_await values_at(sites, "korea", kOrders), (Texts{"one", "two"}));
    });
}

// Writes values of one key into several segments.
Task<Texts> write_segments(ThreeSites& sites) {
    must(co_await configure_orders(sites, "korea", "segment.ms", "1000"));
    Texts values{"one", "two", "three", "four", "five"};
    client::Producer producer(sites.cluster("korea"), {});
    for (const std::string& value : values) {
        co_await sites.sleep(2s);
        const auto record = kafka::text_record("key", value, sites.world().wall());
        must(co_await producer.send(kOrders.topic, kOrders.partition, record, sites.soon()));
    }
    co_await producer.stop();
    co_return values;
}

TEST(CompleteStandby, DoesNotCompactUnderAnOutdatedPolicy) {
    ThreeSites().play([](ThreeSites& sites) -> Task<void> {
        must(co_await configure_orders(sites, "korea", "min.compaction.lag.ms", "20000"));
        must(co_await configure_orders(sites, "korea", "cleanup.policy", "compact"));
        const Texts values = co_await write_segments(sites);
        co_await sites.apply("tokyo", &SiteProcess::crash);
        must(co_await configure_orders(sites, "korea", "cleanup.policy", "delete"));
        co_await sites.apply("tokyo-1", &SiteProcess::start);
        co_await sites.sleep(35s);
        EXPECT_EQ(co_await values_at(sites, "tokyo", kOrders), values);
        must(co_await configure_orders(sites, "korea", "cleanup.policy", "compact"));
        co_await sites.apply("tokyo-m", &SiteProcess::start);
        co_await sites.sleep(45s);
        EXPECT_NE(co_await values_at(sites, "tokyo", kOrders), values);
    });
}

TEST(CompleteStandby, MakesUpForASegmentThatEitherClusterHasLost) {
    ThreeSites().play([](ThreeSites& sites) -> Task<void> {
        const Texts values = co_await write_segments(sites);
        const auto lose_segment = [&sites](std::string host) -> Task<PairStatus> {
            co_await sites.apply(host, &SiteProcess::crash);
            must(sites.disk(host).remove(
                "/var/lib/sealane/" + host + "/orders-0/00000000000000000000.log"
            ));
            co_await sites.apply(host, &SiteProcess::start);
            co_await sites.sleep(10s);
            co_await reconnect(sites);
            co_return co_await sites.status();
        };
        PairStatus status = co_await lose_segment("tokyo-1");
        EXPECT_THAT(pair_status_text({status}), HasSubstr("damaged at tokyo"));
        EXPECT_NE(status.sync.state, SyncHealth::kInSync);
        co_await rejoin_pair(sites, "korea");
        status = co_await lose_segment("korea-1");
        EXPECT_THAT(pair_status_text({status}), HasSubstr("sealane switchover shop tokyo"));
        const auto plan =
            must(co_await plan_switchover(*sites.pool, link_to_tokyo(sites), sites.soon()));
        must(co_await run_switchover(*sites.pool, plan, 30s));
        co_await await_sync_from(sites, "tokyo");
        EXPECT_EQ(co_await values_at(sites, "korea", kOrders), values);
    });
}

TEST(CompleteStandby, GetsBackWhatOnlyTheOldPrimaryCompacted) {
    ThreeSites().play([](ThreeSites& sites) -> Task<void> {
        const TopicPartition trimmed = co_await add_topic(sites, "korea", "orders2");
        co_await write_at_korea(sites, {"trimmed"}, trimmed);
        const Texts values = co_await write_segments(sites);
        co_await sites.apply("tokyo", &SiteProcess::crash);
        must(co_await configure_orders(sites, "korea", "cleanup.policy", "compact"));
        while (co_await values_at(sites, "korea", kOrders) == values) co_await sites.sleep(1s);
        co_await fail_over_from_lone_korea(sites);
        must(co_await trim_at(sites, "tokyo", trimmed, 1));
        EXPECT_THAT(
            co_await rejoin_pair(sites, "tokyo"),
            HasSubstr("tokyo has trimmed or expired orders2-0 below offset 1")
        );
        EXPECT_EQ(co_await values_at(sites, "korea", kOrders), values);
    });
}

TEST(CompleteStandby, GetsBackWhatTheOldPrimaryCompactedWithinTheNewOnesLag) {
    ThreeSites().play([](ThreeSites& sites) -> Task<void> {
        must(co_await configure_orders(sites, "korea", "min.compaction.lag.ms", "86400000"));
        must(co_await configure_orders(sites, "korea", "cleanup.policy", "compact"));
        const Texts values = co_await write_segments(sites);
        co_await sites.apply("tokyo", &SiteProcess::crash);
        must(co_await configure_orders(sites, "korea", "min.compaction.lag.ms", "0"));
        while (co_await values_at(sites, "korea", kOrders) == values) co_await sites.sleep(1s);
        co_await fail_over_from_lone_korea(sites);
        co_await rejoin_pair(sites, "tokyo");
        EXPECT_EQ(co_await values_at(sites, "korea", kOrders), values);
    });
}

TEST(CompleteStandby, CopiesABatchThatWasTrimmedInPartAndExceedsTodaysLimits) {
    ThreeSites().play([](ThreeSites& sites) -> Task<void> {
        co_await sites.apply("tokyo", &SiteProcess::crash);
        const Texts values{"trimmed", std::string(3000, 'a'), std::string(3000, 'b')};
        kafka::RecordBatchBuilder batch({});
        for (const std::string& value : values)
            EXPECT_TRUE(batch.add(kafka::text_record("key", value, sites.world().wall())));
        kafka::ProduceRequest request;
        request.acks = -1;
        request.timeout_ms = 20'000;
        auto& topic = request.topic_data.emplace_back();
        topic.name = kOrders.topic;
        client::ClusterClient& korea = sites.cluster("korea");
        topic.topic_id = must(co_await korea.topic(kOrders.topic, sites.soon())).id;
        topic.partition_data.emplace_back().records = std::move(batch).build()->bytes();
        must(co_await korea.send_any(std::move(request), sites.soon()));
        must(co_await trim_at(sites, "korea", kOrders, 1));
        for (const char* limit : {"max.message.bytes", "segment.bytes"})
            must(co_await configure_orders(sites, "korea", limit, "2000"));
        co_await sites.apply("tokyo", &SiteProcess::start);
        co_await sites.sleep(20s);
        co_await reconnect(sites);
        co_await await_sync_from(sites, "korea");
        EXPECT_EQ(co_await values_at(sites, "tokyo", kOrders), (Texts{values[1], values[2]}));
    });
}

TEST(CompleteStandby, HasExpiredNothingWhileItLackedTheLease) {
    ThreeSites().play([](ThreeSites& sites) -> Task<void> {
        must(co_await configure_orders(sites, "korea", "retention.ms", "10000"));
        co_await write_at_korea(sites, {"kept"});
        co_await sites.apply("korea", &SiteProcess::crash);
        EXPECT_LT(co_await time_to_takeover(sites), 40s);
        must(co_await configure_orders(sites, "tokyo", "retention.ms", "-1"));
        sites.change_broker = [](broker::BrokerConfig& config) {
            config.retention_check_interval = 1s;
        };
        co_await sites.apply("korea-1", &SiteProcess::start);
        co_await sites.sleep(10s);
        const auto start = co_await client::list_offset(
            sites.cluster("korea"), kOrders, client::StartAt::earliest(), sites.soon()
        );
        EXPECT_EQ(must(start).offset, Offset(0));
        co_await sites.apply("korea-m", &SiteProcess::start);
        co_await await_sync_from(sites, "tokyo");
        EXPECT_EQ(co_await values_at(sites, "korea", kOrders), Texts{"kept"});
    });
}

TEST(CompleteStandby, NeedsNoRecordsBeyondTheRetention) {
    ThreeSites().play([](ThreeSites& sites) -> Task<void> {
        const auto is_late = [&sites](std::int64_t start) -> Task<bool> {
            const failover::LinkEnds starts{{kOrders.topic, kOrders.partition, Offset(start)}};
            co_return !must(co_await client::find_late_starts(sites.cluster("korea"), starts, 5s))
                .empty();
        };
        const std::string kilobyte(1'000, 'x');
        co_await write_at_korea(sites, {kilobyte});
        co_await sites.sleep(6s);
        co_await write_at_korea(sites, {kilobyte, kilobyte});
        EXPECT_TRUE(co_await is_late(1));
        for (const auto& [key, value] :
             {std::pair("retention.ms", "5000"), std::pair("retention.bytes", "2000")}) {
            must(co_await configure_orders(sites, "korea", key, value));
            EXPECT_FALSE(co_await is_late(1)) << key;
            EXPECT_TRUE(co_await is_late(2)) << key;
            must(co_await configure_orders(sites, "korea", key, "-1"));
        }
    });
}

TEST(RejoinSalvage, IsSavedAgainAfterItsTopicLostRecords) {
    ThreeSites().play([](ThreeSites& sites) -> Task<void> {
        const Texts tail{"one", "two"};
        co_await write_at_korea(sites, tail);
        client::ClusterClient& korea = sites.cluster("korea");
        const SalvagePart part{kOrders, korea.metadata().topic("orders")->id, Offset(0), Offset(2)};
        const auto save = [&]() -> Task<std::int64_t> {
            const auto saved =
                must(co_await client::keep_salvage(korea, {"link", 1, {}}, {part}, 10s));
            co_await sites.sleep(1s);  // until the markers are written
            EXPECT_EQ(co_await values_at(sites, "korea", kSalvagedOrders), tail);
            co_return saved;
        };
        EXPECT_EQ(co_await save(), 2);
        EXPECT_EQ(co_await save(), 0);
        must(co_await trim_at(sites, "korea", kSalvagedOrders, 1));
        EXPECT_EQ(co_await save(), 2);
        client::Admin admin(korea);
        must(co_await admin.delete_topic(kSalvagedOrders.topic, sites.soon()));
        EXPECT_EQ(co_await save(), 2);
    });
}

TEST(RejoinSalvage, HasReusedOffsetsAndATopicWhoseNameCollides) {
    ThreeSites().play([](ThreeSites& sites) -> Task<void> {
        co_await write_at_korea(sites, {"one", "two"});
        co_await sites.sleep(40s);  // until the primary has stored the link's position
        for (const char* hosts : {"tokyo", "korea-1"})
            co_await sites.apply(hosts, &SiteProcess::crash);
        sites.disk("korea-1").remove_tree("/var/lib/sealane/korea-1/orders-0");
        co_await sites.apply("korea-1", &SiteProcess::start);
        co_await write_at_korea(sites, {"a", "b", "c"});
        const TopicPartition colliding = co_await add_topic(sites, "korea", "orders_y");
        co_await write_at_korea(sites, {"y"}, colliding);
        co_await fail_over_from_lone_korea(sites);
        must(co_await trim_at(sites, "tokyo", kOrders, 2));
        co_await add_topic(sites, "tokyo", "orders.y");
        EXPECT_THAT(co_await rejoin_pair(sites, "tokyo"), HasSubstr("orders_y cannot be created"));
        EXPECT_EQ(co_await values_at(sites, "korea", kSalvagedOrders), (Texts{"a", "b", "c"}));
        EXPECT_EQ(
            co_await values_at(sites, "korea", {"salvage.orders_y", PartitionId(0)}), Texts{"y"}
        );
    });
}

// Korea continues from the snapshot and acknowledges `written`. Then tokyo returns after all.
Task<void> continue_from(ThreeSites& sites, simulation::Disk& snapshot, Texts written) {
    co_await sites.sleep(8s);
    for (const char* site : {"tokyo", "korea"}) co_await sites.apply(site, &SiteProcess::crash);
    co_await restore_broker(sites, "korea-1", snapshot);
    co_await sites.apply("korea-m", &SiteProcess::start);
    co_await sites.sleep(5s);
    co_await reconnect(sites);
    must(co_await waive_lease(*sites.pool, link_to_tokyo(sites), sites.soon()));
    co_await write_at_korea(sites, std::move(written));
    co_await sites.apply("tokyo", &SiteProcess::start);
    co_await sites.sleep(45s);
    const PairStatus status = co_await sites.status();
    EXPECT_THAT(pair_status_text({status}), HasSubstr("run: sealane rejoin shop"));
    EXPECT_NE(status.sync.state, SyncHealth::kInSync);
}

TEST(WaivedSnapshot, HasItsStandbySalvagedAndRejoined) {
    ThreeSites().play([](ThreeSites& sites) -> Task<void> {
        co_await write_at_korea(sites, {"common"});
        simulation::Disk snapshot;
        copy_disk_tree(sites.disk("korea-1"), snapshot, "/var");
        const TopicPartition created = co_await add_topic(sites, "korea", "orders2");
        const TopicPartition added{"orders", PartitionId(2)};
        client::Admin admin(sites.cluster("korea"));
        must(co_await admin.create_partitions("orders", 3, sites.soon()));
        for (const TopicPartition& to : {kOrders, created, added})
            co_await write_at_korea(sites, {"later"}, to);
        must(co_await commit_at(sites, "korea", "billing", 2));
        client::TransactionalProducer producer(sites.cluster("korea"), "billing", 60s);
        must(co_await begin_order(sites, producer, "open"));
        co_await continue_from(sites, snapshot, {"waived"});
        EXPECT_THAT(
            co_await rejoin_pair(sites, "korea"), HasSubstr("open transaction at offset 2")
        );
        const auto move =
            must(co_await plan_switchover(*sites.pool, link_to_tokyo(sites), sites.soon()));
        must(co_await run_switchover(*sites.pool, move, 30s));
        auto catalog =
            must(co_await read_salvage_catalog(*sites.pool, link_to_tokyo(sites), {}, 30s));
        must(co_await run_replay(
            {sites.world(), [] { return false; }}, *sites.pool, std::move(catalog), {}
        ));
        co_await await_sync_from(sites, "tokyo");
        EXPECT_EQ(
            co_await values_at(sites, "korea", kOrders), (Texts{"common", "waived", "later"})
        );
        for (const TopicPartition& at : {created, added})
            EXPECT_EQ(co_await values_at(sites, "korea", at), Texts{"later"});
    });
}

TEST(WaivedSnapshot, IsNotInSyncWithAStandbyThatHasTrimmedMore) {
    ThreeSites().play([](ThreeSites& sites) -> Task<void> {
        co_await write_at_korea(sites, {"one", "two"});
        simulation::Disk snapshot;
        copy_disk_tree(sites.disk("korea-1"), snapshot, "/var");
        must(co_await trim_at(sites, "korea", kOrders, 1));
        co_await continue_from(sites, snapshot, {"waived"});
        co_await rejoin_pair(sites, "korea");
        EXPECT_EQ(co_await values_at(sites, "tokyo", kOrders), (Texts{"one", "two", "waived"}));
    });
}

TEST(WaivedSnapshot, IsNotInSyncWithOtherRecordsOfTheSameLeaderEpoch) {
    ThreeSites().play([](ThreeSites& sites) -> Task<void> {
        co_await write_at_korea(sites, {"common"});
        co_await sites.apply("korea-1", &SiteProcess::crash);
        simulation::Disk snapshot;
        copy_disk_tree(sites.disk("korea-1"), snapshot, "/var");
        co_await sites.apply("korea-1", &SiteProcess::start);
        co_await write_at_korea(sites, {"later"});
        co_await continue_from(sites, snapshot, {"waived"});
        co_await rejoin_pair(sites, "korea");
        EXPECT_EQ(co_await values_at(sites, "tokyo", kOrders), (Texts{"common", "waived"}));
        EXPECT_EQ(co_await values_at(sites, "tokyo", kSalvagedOrders), Texts{"later"});
    });
}

// Gives the standby's copies one replica each.
Task<std::string> add_single_replica_topic(ThreeSites& sites, TopicPartition partition) {
    for (Link& link : sites.topology.links) link.topic_policy.replication_factor = 1;
    for (const char* hosts : {"korea-m", "tokyo-m"})
        for (const auto action : {&SiteProcess::crash, &SiteProcess::start})
            co_await sites.apply(hosts, action);
    co_await sites.sleep(5s);
    client::Admin admin(sites.cluster("korea"));
    must(co_await admin.create_topic({partition.topic, 1, -1, {}}, sites.soon()));
    co_await sites.becomes_protected("korea");
    co_await sites.sleep(15s);
    const auto leader = must(co_await sites.cluster("tokyo").leader(partition, sites.soon()));
    co_return "tokyo-" + std::to_string(leader.broker.value);
}

const TopicPartition kSingleOrders{"orders-single", PartitionId(0)};

TEST(OnlyReplica, FromASnapshotLeavesTheLossOfAFailoverUnknown) {
    ThreeSites(3).play([](ThreeSites& sites) -> Task<void> {
        const std::string host = co_await add_single_replica_topic(sites, kSingleOrders);
        simulation::Disk snapshot;
        copy_disk_tree(sites.disk(host), snapshot, "/var");
        co_await write_at_korea(sites, {"later"}, kSingleOrders);
        co_await sites.apply("korea", &SiteProcess::crash);
        co_await restore_broker(sites, host, snapshot);
        co_await reconnect(sites);
        co_await sites.sleep(40s);
        const PairStatus status = co_await sites.status();
        EXPECT_FALSE(status.last_failover.value_or(PairFailover{}).lossless);
        EXPECT_THAT(pair_status_text({status}), HasSubstr("has not checked the standby"));
    });
}

TEST(AbortedFailover, HasItsFenceLiftedByARerunWithoutMirrors) {
    ThreeSites(3).play([](ThreeSites& sites) -> Task<void> {
        const std::string host = co_await add_single_replica_topic(sites, kSingleOrders);
        for (const std::string& hosts : {std::string("korea"), host})
            co_await sites.apply(hosts, &SiteProcess::crash);
        co_await sites.sleep(10s);
        const Link& link = link_to_tokyo(sites);
        const auto plan = must(co_await plan_failover(*sites.pool, link, {}, sites.soon()));
        EXPECT_FALSE(co_await run_failover(*sites.pool, plan, sites.soon()));
        co_await sites.apply("korea", &SiteProcess::start);
        co_await sites.becomes([](const PairStatus& now) {
            return pair_status_text({now}).contains("switchover shop tokyo --abort --force");
        });
        co_await sites.apply("tokyo-m", &SiteProcess::crash);
        EXPECT_TRUE((co_await fence_source(*sites.pool, link, sites.soon())).fenced);
        // The first run ends after its first step.
        must(co_await order_link(*sites.pool, link, kafka::kLinkAbortFailover, sites.soon()));
        must(co_await abort_switchover(*sites.pool, link, {.force = true}, sites.soon()));
        const auto at_korea =
            must(co_await sites.cluster("korea").send_any(kafka::MirrorLinksRequest{}, sites.soon())
            );
        EXPECT_TRUE(at_korea.fences.at(0).topics.empty());
        for (const std::string& hosts : {std::string("tokyo-m"), host})
            co_await sites.apply(hosts, &SiteProcess::start);
        co_await sites.becomes_protected("korea");
        co_await write_at_korea(sites, {"after"}, kSingleOrders);
    });
}

TEST(OnlyReplica, ThatStallsAFailoverLetsTheOperatorKeepTheOldPrimary) {
    ThreeSites(3).play([](ThreeSites& sites) -> Task<void> {
        const std::string host = co_await add_single_replica_topic(sites, kSingleOrders);
        co_await write_at_korea(sites, {"before"}, kSingleOrders);
        for (const std::string& hosts : {std::string("korea"), host})
            co_await sites.apply(hosts, &SiteProcess::crash);
        co_await sites.sleep(10s);
        const Link& link = link_to_tokyo(sites);
        const auto plan = must(co_await plan_failover(*sites.pool, link, {}, sites.soon()));
        EXPECT_FALSE(co_await run_failover(*sites.pool, plan, sites.soon()));
        EXPECT_FALSE(co_await abort_switchover(*sites.pool, link, {.force = true}, sites.soon()));
        co_await sites.apply("korea", &SiteProcess::start);
        co_await sites.becomes([](const PairStatus& now) {
            return pair_status_text({now}).contains("switchover shop tokyo --abort --force");
        });
        must(co_await abort_switchover(*sites.pool, link, {.force = true}, sites.soon()));
        co_await write_at_korea(sites, {"after"}, kSingleOrders);
        co_await sites.apply(host, &SiteProcess::start);
        co_await sites.becomes_protected("korea");
        EXPECT_EQ(co_await values_at(sites, "tokyo", kSingleOrders), (Texts{"before", "after"}));
        co_await sites.apply("korea", &SiteProcess::crash);
        EXPECT_LT(co_await time_to_takeover(sites), 40s);
        EXPECT_TRUE((co_await sites.status()).last_failover.value_or(PairFailover{}).lossless);
    });
}

// Starts the site's broker with an empty disk, and without its mirrors.
Task<void> rebuild_in_isolation(ThreeSites& sites, std::string site) {
    co_await write_at_korea(sites, {"real"});
    co_await sites.apply(site, &SiteProcess::crash);
    co_await sites.sleep(30s);
    sites.disk(site + "-1").wipe();
    co_await sites.apply(site + "-1", &SiteProcess::start);
    co_await sites.sleep(2s);
    co_await reconnect(sites);
}

TEST(RebuiltCluster, CreatesNoTopicOfThePairAndIsNotWaived) {
    for (const std::string rebuilt : {"korea", "tokyo"}) {
        SCOPED_TRACE(rebuilt);
        ThreeSites().play([rebuilt](ThreeSites& sites) -> Task<void> {
            const std::string primary = rebuilt == "korea" ? "tokyo" : "korea";
            sites.change_broker = [](auto& config) { config.auto_create_topics = true; };
            co_await rebuild_in_isolation(sites, rebuilt);
            client::Admin admin(sites.cluster(rebuilt));
            const auto created = co_await admin.create_topic({"orders", 1, -1, {}}, sites.soon());
            EXPECT_THAT(created ? "" : created.error().detail(), HasSubstr("no data of pair shop"));
            for (const std::string name : {"clicks", "local"}) {
                kafka::MetadataRequest request;
                request.topics.emplace().emplace_back().name = name;
                request.allow_auto_topic_creation = true;
                must(co_await sites.cluster(rebuilt).send_any(request, sites.soon()));
                EXPECT_EQ(
                    (co_await admin.describe_topic(name, sites.soon())).has_value(), name == "local"
                );
            }
            const Link& outward = *sites.topology.find_link(rebuilt + "->" + primary);
            EXPECT_FALSE(co_await check_has_pairs_data(*sites.pool, outward, sites.soon()));
            co_await sites.apply(rebuilt + "-m", &SiteProcess::start);
            co_await await_sync_from(sites, primary);
            EXPECT_EQ(co_await values_at(sites, rebuilt, kOrders), Texts{"real"});
            EXPECT_TRUE(co_await check_has_pairs_data(*sites.pool, outward, sites.soon()));
        });
    }
}

void remove_pair_listener(broker::BrokerConfig& config) {
    std::erase_if(config.listeners, [](const auto& one) { return one.pair.has_value(); });
}

TEST(NewPair, WhoseSecondClusterHasTheTopicsKeepsItsLeaseAndSaysWhatToChange) {
    ThreeSites().play([](ThreeSites& sites) -> Task<void> {
        co_await sites.apply("", &SiteProcess::crash);
        for (const std::string host : {"korea-1", "tokyo-1", "region-1"}) sites.disk(host).wipe();
        sites.change_broker = remove_pair_listener;
        co_await sites.apply("tokyo-1", &SiteProcess::start);
        co_await sites.sleep(2s);
        co_await reconnect(sites);
        co_await add_topic(sites, "tokyo", "orders");
        co_await sites.apply("tokyo-1", &SiteProcess::crash);
        sites.change_broker = nullptr;
        co_await sites.apply("", &SiteProcess::start);
        co_await sites.sleep(40s);
        co_await reconnect(sites);
        EXPECT_TRUE(co_await is_acknowledged(sites, "tokyo", "still served"));
        EXPECT_THAT(pair_status_text({co_await sites.status()}), HasSubstr("list it first"));
    });
}

TEST(InterruptedSwitchover, IsFinishedByTheMirror) {
    for (const bool is_automatic : {true, false}) {
        SCOPED_TRACE(is_automatic);
        ThreeSites().play([is_automatic](ThreeSites& sites) -> Task<void> {
            sites.change_mirror = [is_automatic](mirror::MirrorConfig& config) {
                for (auto& half : config.halves) half.automatic_failover &= is_automatic;
            };
            for (const auto action : {&SiteProcess::crash, &SiteProcess::start})
                for (const std::string hosts : {"korea-m", "tokyo-m"})
                    co_await sites.apply(hosts, action);
            co_await write_at_korea(sites, {"first"});
            for (const std::string name : {"korea->tokyo", "tokyo->korea"}) {
                co_await sites.sleep(20s);
                const Link& link = *sites.topology.find_link(name);
                const auto plan = must(co_await plan_switchover(*sites.pool, link, sites.soon()));
                EXPECT_FALSE(co_await run_switchover(*sites.pool, plan, 30s, {.interrupted = [] {
                    return true;
                }}));
                co_await await_sync_from(sites, link.to.value);
                EXPECT_TRUE(co_await is_acknowledged(sites, link.to.value, name));
            }
            EXPECT_EQ(
                co_await values_at(sites, "tokyo", kOrders),
                (Texts{"first", "korea->tokyo", "tokyo->korea"})
            );
        });
    }
}

TEST(InterruptedSwitchover, ThatEndsInAForcedFailoverLeavesTheRejoinToTheOperator) {
    ThreeSites().play([](ThreeSites& sites) -> Task<void> {
        co_await write_at_korea(sites, {"first"});
        const Link& link = link_to_tokyo(sites);
        co_await sites.apply("tokyo-m", &SiteProcess::crash);
        co_await sites.sleep(40s);
        kafka::AlterMirrorLinkRequest order;
        order.link_name = link.name.value;
        order.operation = kafka::kLinkSwitchOver;
        EXPECT_EQ(
            must(co_await sites.cluster("tokyo").send_any(order, sites.soon())).error_code,
            ErrorCode::kNone
        );
        // The mirrors fence korea, and fail before they have replicated its last changes.
        const kafka::MirrorLinksRequest describe{link.name.value, ""};
        const auto at_tokyo =
            must(co_await sites.cluster("tokyo").send_any(describe, sites.soon()));
        kafka::AlterMirrorLinkRequest fence;
        fence.link_name = link.name.value;
        fence.operation = kafka::kLinkFence;
        fence.authority_epoch = at_tokyo.links.at(0).authority_epoch;
        fence.writer_cluster_id =
            *must(co_await sites.cluster("tokyo").send_any(kafka::MetadataRequest{}, sites.soon()))
                 .cluster_id;
        fence.topics = at_tokyo.links.at(0).topics;
        fence.planned = true;
        must(co_await sites.cluster("korea").send_any(fence, sites.soon()));
        const auto at_korea =
            must(co_await sites.cluster("korea").send_any(describe, sites.soon()));
        EXPECT_TRUE(at_korea.fences.at(0).is_switchover);
        const auto forced = must(co_await plan_failover(
            *sites.pool, link, {.force = true, .other_side_is_off = true}, sites.soon()
        ));
        must(co_await run_failover(*sites.pool, forced, sites.soon()));
        co_await sites.apply("tokyo-m", &SiteProcess::start);
        co_await sites.sleep(60s);
        EXPECT_THAT(pair_status_text({co_await sites.status()}), HasSubstr("sealane rejoin shop"));
        co_await rejoin_pair(sites, "tokyo");
    });
}

TEST(InterruptedSwitchover, IsAbortedOnlyWhenThePrimaryHasLiftedItsFence) {
    ThreeSites().play([](ThreeSites& sites) -> Task<void> {
        const Link& link = link_to_tokyo(sites);
        const auto plan = must(co_await plan_switchover(*sites.pool, link, sites.soon()));
        co_await sites.apply("tokyo-m", &SiteProcess::crash);
        EXPECT_FALSE(co_await run_switchover(*sites.pool, plan, 1s));
        co_await sites.apply("korea-1", &SiteProcess::crash);
        const auto aborted = co_await abort_switchover(*sites.pool, link, {}, sites.soon());
        EXPECT_THAT(
            aborted ? "" : aborted.error().detail(), HasSubstr("korea may still refuse producers")
        );
        co_await sites.apply("korea-1", &SiteProcess::start);
        co_await reconnect(sites);
        must(co_await abort_switchover(*sites.pool, link, {}, sites.soon()));
        co_await sites.apply("tokyo-m", &SiteProcess::start);
        co_await sites.becomes_protected("korea");
        co_await write_at_korea(sites, {"after"});
    });
}

TEST(InterruptedSwitchover, ThatOnlyTheLostStandbyKnowsIsNotCalledAborted) {
    ThreeSites().play([](ThreeSites& sites) -> Task<void> {
        const Link& link = link_to_tokyo(sites);
        const auto plan = must(co_await plan_switchover(*sites.pool, link, sites.soon()));
        co_await sites.apply("tokyo-m", &SiteProcess::crash);
        EXPECT_FALSE(co_await run_switchover(*sites.pool, plan, 1s));
        co_await sites.apply("tokyo", &SiteProcess::crash);
        co_await reconnect(sites);
        const FailoverOptions forced{.force = true, .other_side_is_off = true};
        EXPECT_EQ(
            must(co_await abort_switchover(*sites.pool, link, forced, sites.soon())),
            AbortOutcome::kOrderUnknown
        );
        co_await write_at_korea(sites, {"alone"});
        co_await sites.apply("tokyo", &SiteProcess::start);
        co_await await_sync_from(sites, "tokyo");
        EXPECT_EQ(co_await values_at(sites, "tokyo", kOrders), Texts{"alone"});
    });
}

TEST(RebuiltCluster, HasATopicFromATimeWithoutThePairSalvagedOnceAndReplaced) {
    for (const std::string rebuilt : {"korea", "tokyo"}) {
        SCOPED_TRACE(rebuilt);
        ThreeSites().play([rebuilt](ThreeSites& sites) -> Task<void> {
            const std::string primary = rebuilt == "korea" ? "tokyo" : "korea";
            sites.change_broker = remove_pair_listener;
            co_await rebuild_in_isolation(sites, rebuilt);
            co_await add_topic(sites, rebuilt, "orders");
            EXPECT_TRUE(co_await is_acknowledged(sites, rebuilt, "stray"));
            sites.change_broker = nullptr;
            co_await sites.apply(rebuilt + "-1", &SiteProcess::crash);
            co_await sites.apply(rebuilt, &SiteProcess::start);
            co_await sites.becomes([](const PairStatus& now) {
                return pair_status_text({now}).contains("run: sealane rejoin shop");
            });
            co_await sites.sleep(5s);
            const Link& inward = *sites.topology.find_link(rebuilt + "->" + primary);
            const auto plan = must(co_await plan_rejoin(*sites.pool, inward, sites.soon()));
            must(co_await run_rejoin(*sites.pool, plan, sites.soon()));
            co_await await_sync_from(sites, primary);
            co_await reconnect(sites);
            EXPECT_EQ(co_await values_at(sites, rebuilt, kOrders), Texts{"real"});
            EXPECT_EQ(co_await values_at(sites, rebuilt, kSalvagedOrders), Texts{"stray"});
        });
    }
}

}  // namespace
}  // namespace sealane::topology::testing
