// Changes other than records are acknowledged only when a synchronous standby has them.

#include "common/kafka/messages/groups.hpp"
#include "common/kafka/messages/topics.hpp"
#include "common/kafka/messages/transaction_admin.hpp"
#include "common/kafka/messages/transactions.hpp"
#include "tests/unit/topology/pair/site_steps.hpp"
#include "topology/links/cluster_access.hpp"
#include "topology/links/link_release.hpp"
#include "topology/links/pair_hold.hpp"
#include "topology/recovery/switchover.hpp"

#include <gmock/gmock.h>

namespace sealane::topology::testing {
namespace {

using ::testing::HasSubstr;

Task<void> expect_no_interruption(ThreeSites& sites, PairSync before) {
    const PairSync now = (co_await sites.status()).sync;
    EXPECT_EQ(now.state, SyncHealth::kInSync) << now.reason;
    EXPECT_EQ(now.since, before.since);
}

// Adds an offset of the group "billing" to the open transaction of that name.
Task<void> send_offset(
    ThreeSites& sites, client::TransactionalProducer& producer, std::string topic
) {
    client::ClusterClient& korea = sites.cluster("korea");
    kafka::TxnOffsetCommitRequest offsets;
    offsets.transactional_id = offsets.group_id = "billing";
    offsets.producer_epoch = producer.epoch();
    offsets.topics.emplace_back().name = std::move(topic);
    offsets.topics.back().partitions.emplace_back().committed_offset = Offset(1);
    const BrokerId transactions =
        must(co_await korea.leader({"__transaction_state", PartitionId(0)}, sites.soon())).broker;
    const auto open = must(co_await korea.send_to(
        transactions, client::Lane::kControl, kafka::ListTransactionsRequest{}, sites.soon()
    ));
    offsets.producer_id = open.transaction_states.at(0).producer_id;
    const BrokerId groups =
        must(co_await korea.leader({"__consumer_offsets", PartitionId(0)}, sites.soon())).broker;
    const auto sent =
        must(co_await korea.send_to(groups, client::Lane::kControl, offsets, sites.soon()));
    EXPECT_EQ(sent.topics.at(0).partitions.at(0).error_code, ErrorCode::kNone);
}

Task<void> commit_with_metadata(ThreeSites& sites, std::string group, std::string metadata) {
    const client::GroupOffsets offsets{{kOrders, {Offset(0), kNoLeaderEpoch, metadata}}};
    must(co_await client::commit_offsets(sites.cluster("korea"), group, offsets, {}, sites.soon()));
}

TEST(ConfirmedChanges, ToTopicsAreAtTheStandbyAtOnce) {
    ThreeSites(3).play([](ThreeSites& sites) -> Task<void> {
        const PairSync before = (co_await sites.status()).sync;
        client::Admin admin(sites.cluster("korea"));
        for (const char* text : {"a", "b"})
            EXPECT_TRUE(co_await is_acknowledged(sites, "korea", text));
        const Instant began = sites.world().now();
        for (int life = 0; life < 2; ++life) {
            must(co_await admin.create_topic({"orders2", 1, -1, {}}, sites.soon()));
            EXPECT_EQ(co_await partitions_at(sites, "tokyo", "orders2"), 1U);
            must(co_await admin.create_partitions("orders2", 3, sites.soon()));
            EXPECT_EQ(co_await partitions_at(sites, "tokyo", "orders2"), 3U);
            must(co_await admin.delete_topic("orders2", sites.soon()));
            EXPECT_EQ(co_await partitions_at(sites, "tokyo", "orders2"), 0U);
        }
        must(co_await configure_orders(sites, "korea", "retention.ms", "-1"));
        EXPECT_EQ(co_await setting_of_orders(sites, "tokyo", "retention.ms"), "-1");
        must(co_await admin.delete_records(kOrders, Offset(1), sites.soon()));
        EXPECT_EQ(co_await values_at(sites, "tokyo", kOrders), Texts{"b"});
        EXPECT_LT(sites.world().now() - began, 5s);
        co_await expect_no_interruption(sites, before);
    });
}

TEST(ConfirmedChanges, ADeletedTopicDoesNotReturnWithAFailover) {
    ThreeSites().play([](ThreeSites& sites) -> Task<void> {
        client::Admin admin(sites.cluster("korea"));
        must(co_await admin.create_topic({"orders2", 1, -1, {}}, sites.soon()));
        must(co_await admin.delete_topic("orders", sites.soon()));
        co_await sites.apply("korea", &SiteProcess::crash);
        client::Admin script(sites.cluster("tokyo"));
        must(co_await script.delete_topic("orders", sites.soon()));
        EXPECT_LT(co_await time_to_takeover(sites), 40s);
        EXPECT_EQ(co_await partitions_at(sites, "tokyo", "orders"), 0U);
        EXPECT_THAT(pair_status_text({co_await sites.status()}), HasSubstr("nothing was lost"));
    });
}

TEST(ConfirmedChanges, ToOffsetsAreAtTheStandbyAtOnce) {
    ThreeSites().play([](ThreeSites& sites) -> Task<void> {
        const PairSync before = (co_await sites.status()).sync;
        must(co_await commit_at(sites, "korea", "beyond the log", 99));
        for (const char* text : {"a", "b"})
            EXPECT_TRUE(co_await is_acknowledged(sites, "korea", text));
        const Instant began = sites.world().now();
        for (const std::int64_t offset : {1, 2, 0, 2}) {
            must(co_await commit_at(sites, "korea", "billing", offset));
            EXPECT_EQ(co_await committed_at(sites, "tokyo", "billing"), offset);
        }
        EXPECT_LT(sites.world().now() - began, 500ms);
        client::Admin admin(sites.cluster("korea"));
        must(co_await admin.delete_group("billing", sites.soon()));
        EXPECT_EQ(co_await committed_at(sites, "tokyo", "billing"), -1);
        co_await expect_no_interruption(sites, before);
    });
}

TEST(ConfirmedChanges, IncludeTheOffsetsOfATransaction) {
    ThreeSites().play([](ThreeSites& sites) -> Task<void> {
        client::ClusterClient& korea = sites.cluster("korea");
        must(co_await commit_at(sites, "korea", "billing", 0));
        client::TransactionalProducer producer(korea, "billing", 60s);
        must(co_await begin_order(sites, producer, "output"));
        co_await send_offset(sites, producer, "orders");
        must(co_await producer.commit(sites.soon()));
        EXPECT_EQ(co_await committed_at(sites, "tokyo", "billing"), 1);
    });
}

TEST(ConfirmedChanges, MakeThePairDegradeAndAreReplicatedBeforeItIsInSyncAgain) {
    ThreeSites().play([](ThreeSites& sites) -> Task<void> {
        co_await sites.apply("tokyo", &SiteProcess::crash);
        client::Admin admin(sites.cluster("korea"));
        must(co_await admin.create_partitions("clicks", 2, sites.soon()));
        EXPECT_EQ((co_await sites.status()).sync.state, SyncHealth::kInSync);
        must(co_await admin.delete_topic("orders", sites.soon()));
        EXPECT_EQ((co_await sites.status()).sync.state, SyncHealth::kAlone);
        must(co_await admin.create_topic({"orders2", 1, -1, {}}, sites.soon()));
        co_await sites.apply("tokyo", &SiteProcess::start);
        co_await sites.becomes_protected("korea");
        EXPECT_EQ(co_await partitions_at(sites, "tokyo", "orders"), 0U);
        EXPECT_EQ(co_await partitions_at(sites, "tokyo", "orders2"), 1U);
    });
}

TEST(ConfirmedChanges, IncludeATrimJustBeforeTheSwitchoverOfAPairThatIsOutOfSync) {
    ThreeSites().play([](ThreeSites& sites) -> Task<void> {
        co_await sites.apply("tokyo", &SiteProcess::crash);
        for (const char* text : {"a", "b"})
            EXPECT_TRUE(co_await is_acknowledged(sites, "korea", text, kOrders, 30s));
        co_await sites.apply("tokyo", &SiteProcess::start);
        co_await sites.sleep(15s);
        EXPECT_EQ((co_await sites.status()).sync.state, SyncHealth::kAlone);
        const Link& link = *sites.topology.find_link("korea->tokyo");
        const auto plan = must(co_await plan_switchover(*sites.pool, link, sites.soon()));
        must(co_await trim_at(sites, "korea", kOrders, 1));
        must(co_await run_switchover(*sites.pool, plan, 20s));
        EXPECT_EQ(co_await values_at(sites, "tokyo", kOrders), Texts{"b"});
    });
}

TEST(ConfirmedChanges, AreNotAcknowledgedByAnIsolatedPrimary) {
    ThreeSites().play([](ThreeSites& sites) -> Task<void> {
        sites.cut("korea", "tokyo");
        sites.cut("korea", "region");
        EXPECT_FALSE(co_await configure_orders(sites, "korea", "retention.ms", "-1"));
        EXPECT_FALSE(co_await commit_at(sites, "korea", "billing", 0));
    });
}

TEST(ConfirmedChanges, IncludeTheOffsetsOfATransactionThatWritesOutsideThePair) {
    ThreeSites(3).play([](ThreeSites& sites) -> Task<void> {
        const TopicPartition local{"local", PartitionId(0)};
        client::Admin admin(sites.cluster("korea"));
        must(co_await admin.create_topic({local.topic, 1, -1, {}}, sites.soon()));
        EXPECT_TRUE(co_await is_acknowledged(sites, "korea", "input"));
        must(co_await commit_at(sites, "korea", "billing", 0));
        client::TransactionalProducer producer(sites.cluster("korea"), "billing", 60s);
        must(co_await begin_order(sites, producer, "output", local));
        co_await send_offset(sites, producer, "orders");
        must(co_await producer.commit(sites.soon()));
        EXPECT_EQ(co_await committed_at(sites, "tokyo", "billing"), 1);
        // A transaction that has nothing to do with the pair does not need the standby.
        co_await sites.apply("korea-m", &SiteProcess::crash);
        must(co_await begin_order(sites, producer, "output", local));
        co_await send_offset(sites, producer, "local");
        EXPECT_TRUE(co_await producer.commit(sites.world().now() + 2s));
        must(co_await begin_order(sites, producer, "output", local));
        co_await send_offset(sites, producer, "orders");
        EXPECT_FALSE(co_await producer.commit(sites.world().now() + 2s));
    });
}

TEST(ConfirmedChanges, IncludeClusterDefaultsAndTheMetadataOfOffsets) {
    ThreeSites().play([](ThreeSites& sites) -> Task<void> {
        client::Admin admin(sites.cluster("korea"));
        const client::ConfigResource all{client::ConfigResource::Type::kBroker, ""};
        const client::ConfigChange change{.key = "log.retention.ms", .value = "-1"};
        must(co_await admin.alter_configs(all, {change}, sites.soon()));
        EXPECT_EQ(co_await setting_of_orders(sites, "tokyo", "retention.ms"), "-1");
        for (const char* metadata : {"one", "two"}) {
            co_await commit_with_metadata(sites, "billing", metadata);
            auto there = must(co_await client::fetch_committed(
                sites.cluster("tokyo"), "billing", std::nullopt, sites.soon()
            ));
            EXPECT_EQ(there[kOrders].metadata, metadata);
        }
    });
}

TEST(ConfirmedChanges, IncludeThoseAtADedicatedController) {
    ThreeSites(3).play([](ThreeSites& sites) -> Task<void> {
        sites.change_broker = [](broker::BrokerConfig& config) {
            config.cluster.roles = {broker::NodeRole::kController};
            std::erase_if(config.listeners, [](const auto& one) { return one.pair.has_value(); });
        };
        co_await sites.apply("korea-3", &SiteProcess::crash);
        co_await sites.apply("korea-3", &SiteProcess::start);
        co_await sites.sleep(15s);
        co_await sites.becomes([](const PairStatus& now) {
            return now.sync.state == SyncHealth::kInSync;
        });
        runtime::TaskGroup tasks(sites.world());
        const auto options = must(client_options(sites.topology, sites.topology.clusters.front()));
        const auto controller = must(co_await client::Connection::open(
            {sites.world(), tasks, options.bootstrap.back(), options.tls, {}}, sites.soon()
        ));
        kafka::DeleteTopicsRequest request;
        request.topics.emplace_back().name = "orders";
        const auto response = must(co_await controller->send(request, sites.soon()));
        EXPECT_EQ(response.responses.at(0).error_code, ErrorCode::kNone);
        EXPECT_EQ(co_await partitions_at(sites, "tokyo", "orders"), 0U);
        controller->close();
        co_await tasks.stop_and_join();
    });
}

TEST(ConfirmedChanges, IncludeGroupsThatWereDeletedWhileThePairWasOutOfSync) {
    ThreeSites().play([](ThreeSites& sites) -> Task<void> {
        must(co_await commit_at(sites, "korea", "forgotten", 0));
        must(co_await commit_at(sites, "korea", "kept", 0));
        co_await commit_with_metadata(sites, "streams", "state");
        co_await sites.apply("tokyo", &SiteProcess::crash);
        client::Admin admin(sites.cluster("korea"));
        must(co_await admin.delete_group("forgotten", sites.soon()));
        must(co_await admin.delete_group("streams", sites.soon()));
        co_await sites.apply("korea", &SiteProcess::crash);
        co_await sites.apply("korea", &SiteProcess::start);
        co_await sites.apply("tokyo", &SiteProcess::start);
        co_await sites.becomes_protected("korea");
        for (const char* group : {"forgotten", "streams"})
            EXPECT_EQ(co_await committed_at(sites, "tokyo", group), -1) << group;
        EXPECT_EQ(co_await committed_at(sites, "tokyo", "kept"), 0);
    });
}

TEST(ConfirmedChanges, SpareAGroupThatReadsAtTheStandby) {
    ThreeSites().play([](ThreeSites& sites) -> Task<void> {
        for (const char* text : {"a", "b", "c"})
            EXPECT_TRUE(co_await is_acknowledged(sites, "korea", text));
        must(co_await commit_at(sites, "tokyo", "reports", 1));
        co_await sites.apply("tokyo", &SiteProcess::crash);
        co_await sites.apply("tokyo", &SiteProcess::start);
        co_await sites.becomes_protected("korea");
        EXPECT_EQ(co_await committed_at(sites, "tokyo", "reports"), 1);
        // A switchover and its failback leave a copy of the group at the primary.
        for (const char* name : {"korea->tokyo", "tokyo->korea"}) {
            const Link& link = *sites.topology.find_link(name);
            must(co_await commit_at(sites, link.from.value, "billing", 1));
            const auto plan = must(co_await plan_switchover(*sites.pool, link, sites.soon()));
            must(co_await run_switchover(*sites.pool, plan, 30s));
            co_await sites.becomes_protected(link.to.value);
        }
        for (const std::int64_t offset : {2, 3}) {
            must(co_await commit_at(sites, "tokyo", "reports", offset));
            co_await sites.sleep(7s);
            EXPECT_EQ(co_await committed_at(sites, "tokyo", "reports"), offset);
        }
        client::Admin primary(sites.cluster("korea"));
        for (const char* group : {"reports", "billing"})
            must(co_await primary.delete_group(group, sites.soon()));
        EXPECT_EQ(co_await committed_at(sites, "tokyo", "reports"), 3);
        EXPECT_EQ(co_await committed_at(sites, "tokyo", "billing"), -1);
        client::Admin standby(sites.cluster("tokyo"));
        EXPECT_TRUE(co_await standby.delete_group("reports", sites.soon()));
    });
}

TEST(ConfirmedChanges, AreRefusedByAFencedPrimaryWhoseRejoinStillLowersOffsets) {
    ThreeSites().play([](ThreeSites& sites) -> Task<void> {
        must(co_await hold_pair(*sites.pool, sites.pair(), "", "", sites.soon()));
        co_await sites.apply("tokyo", &SiteProcess::crash);
        EXPECT_TRUE(co_await is_acknowledged(sites, "korea", "alone"));
        must(co_await commit_at(sites, "korea", "billing", 1));
        co_await sites.apply("korea", &SiteProcess::crash);
        co_await sites.apply("tokyo", &SiteProcess::start);
        co_await sites.sleep(20s);
        const Link& link = *sites.topology.find_link("korea->tokyo");
        const auto failover = must(co_await plan_failover(*sites.pool, link, {}, sites.soon()));
        must(co_await run_failover(*sites.pool, failover, sites.soon()));
        co_await sites.apply("korea", &SiteProcess::start);
        co_await sites.sleep(10s);
        co_await reconnect(sites);
        for (const std::int64_t offset : {2, 0})
            EXPECT_FALSE(co_await commit_at(sites, "korea", "billing", offset));
        EXPECT_EQ(co_await committed_at(sites, "korea", "billing"), 1);
        const auto is_refused = HasSubstr("no longer the primary");
        EXPECT_THAT(
            error_text(co_await configure_orders(sites, "korea", "retention.ms", "1")), is_refused
        );
        client::Admin admin(sites.cluster("korea"));
        EXPECT_THAT(
            error_text(co_await admin.create_partitions("orders", 3, sites.soon())), is_refused
        );
        EXPECT_FALSE(co_await admin.delete_group_offsets("billing", {kOrders}, sites.soon()));
        EXPECT_FALSE(co_await admin.delete_group("billing", sites.soon()));
        const auto rejoin = must(co_await plan_rejoin(*sites.pool, link, sites.soon()));
        must(co_await run_rejoin(*sites.pool, rejoin, sites.soon()));
        EXPECT_EQ(co_await committed_at(sites, "korea", "billing"), 0);
    });
}

TEST(ConfirmedChanges, ReachAGroupThatHasAMemberAtTheStandby) {
    ThreeSites().play([](ThreeSites& sites) -> Task<void> {
        EXPECT_TRUE(co_await is_acknowledged(sites, "korea", "read"));
        must(co_await commit_at(sites, "korea", "billing", 0));
        kafka::JoinGroupRequest join;
        join.group_id = "billing";
        join.group_instance_id = "stray";
        join.session_timeout_ms = join.rebalance_timeout_ms = 60'000;
        join.protocol_type = "consumer";
        join.protocols.emplace_back().name = "range";
        EXPECT_EQ(
            must(co_await sites.cluster("tokyo").send_any(join, sites.soon())).error_code,
            ErrorCode::kNone
        );
        must(co_await commit_at(sites, "korea", "billing", 1));
        EXPECT_EQ(co_await committed_at(sites, "tokyo", "billing"), 1);
        client::Admin admin(sites.cluster("korea"));
        must(co_await admin.delete_group("billing", sites.soon()));
        EXPECT_EQ(co_await committed_at(sites, "tokyo", "billing"), -1);
    });
}

TEST(StandbyDefaults, DoNotShortenTheRetentionAfterAFailover) {
    ThreeSites().play([](ThreeSites& sites) -> Task<void> {
        client::Admin primary(sites.cluster("korea"));
        client::Admin standby(sites.cluster("tokyo"));
        const client::ConfigResource all{client::ConfigResource::Type::kBroker, ""};
        must(co_await configure_orders(sites, "korea", "retention.ms", "-1"));
        client::ConfigChange change{.key = "log.retention.ms", .value = "1000"};
        must(co_await standby.alter_configs(all, {change}, sites.soon()));
        change = {"retention.ms", client::ConfigChange::Operation::kDelete, std::nullopt};
        must(co_await primary.alter_configs({.name = "orders"}, {change}, sites.soon()));
        co_await sites.apply("korea", &SiteProcess::crash);
        EXPECT_EQ(co_await setting_of_orders(sites, "tokyo", "retention.ms"), "604800000");
        co_await sites.sleep(5s);
        change = {.key = "log.retention.bytes", .value = "1"};
        must(co_await standby.alter_configs(all, {change}, sites.soon()));
        EXPECT_LT(co_await time_to_takeover(sites), 40s);
        EXPECT_EQ(co_await setting_of_orders(sites, "tokyo", "retention.bytes"), "-1");
    });
}

TEST(StandbyDefaults, DoNotLowerTheLimitsOfOldOrNewCopies) {
    ThreeSites().play([](ThreeSites& sites) -> Task<void> {
        client::Admin primary(sites.cluster("korea"));
        client::Admin standby(sites.cluster("tokyo"));
        const client::ConfigResource all{client::ConfigResource::Type::kBroker, ""};
        client::ConfigChange change{.key = "message.max.bytes", .value = "100000"};
        must(co_await standby.alter_configs(all, {change}, sites.soon()));
        EXPECT_FALSE(co_await configure_orders(sites, "tokyo", "max.message.bytes", "100"));
        co_await sites.sleep(7s);
        EXPECT_EQ(co_await setting_of_orders(sites, "tokyo", "max.message.bytes"), "1048588");
        must(co_await primary.delete_topic("orders", sites.soon()));
        must(co_await primary.create_topic({"orders", 1, -1, {}}, sites.soon()));
        co_await sites.apply("korea", &SiteProcess::crash);
        change = {.key = "log.cleaner.delete.retention.ms", .value = "1"};
        must(co_await standby.alter_configs(all, {change}, sites.soon()));
        EXPECT_LT(co_await time_to_takeover(sites), 40s);
        EXPECT_EQ(co_await setting_of_orders(sites, "tokyo", "max.message.bytes"), "1048588");
        EXPECT_EQ(co_await setting_of_orders(sites, "tokyo", "delete.retention.ms"), "86400000");
    });
}

TEST(StandbyDefaults, DoNotCompactACopy) {
    ThreeSites().play([](ThreeSites& sites) -> Task<void> {
        must(co_await configure_orders(sites, "korea", "segment.ms", "1000"));
        client::Producer producer(sites.cluster("korea"), {.linger = 0ms});
        const Texts values{"a", "b", "c", "d"};
        for (const std::string& value : values) {
            const auto record = kafka::text_record("key", value, sites.world().wall());
            must(co_await producer.send(kOrders.topic, kOrders.partition, record, sites.soon()));
            co_await sites.sleep(2s);
        }
        co_await producer.stop();
        co_await sites.apply("korea", &SiteProcess::crash);
        client::Admin standby(sites.cluster("tokyo"));
        const client::ConfigResource all{client::ConfigResource::Type::kBroker, ""};
        const client::ConfigChange change{.key = "log.cleanup.policy", .value = "compact"};
        must(co_await standby.alter_configs(all, {change}, sites.soon()));
        co_await sites.sleep(40s);
        EXPECT_TRUE(co_await has_taken_over(sites));
        EXPECT_EQ(co_await values_at(sites, "tokyo", kOrders), values);
    });
}

TEST(RunningPair, RefusesAReleaseAndChangesAtTheStandby) {
    ThreeSites().play([](ThreeSites& sites) -> Task<void> {
        const PairSync before = (co_await sites.status()).sync;
        for (const char* site : {"korea", "tokyo"})
            EXPECT_THAT(
                error_text(
                    co_await release_removed_link(sites.cluster(site), "korea->tokyo", sites.soon())
                ),
                HasSubstr("belongs to the synchronous pair shop")
            );
        client::Admin admin(sites.cluster("tokyo"));
        must(co_await commit_at(sites, "korea", "billing", 0));
        const auto is_refused = HasSubstr("POLICY_VIOLATION");
        EXPECT_THAT(error_text(co_await commit_at(sites, "tokyo", "billing", 1)), is_refused);
        EXPECT_THAT(error_text(co_await admin.delete_group("billing", sites.soon())), is_refused);
        EXPECT_THAT(
            error_text(co_await admin.delete_group_offsets("billing", {kOrders}, sites.soon())),
            is_refused
        );
        EXPECT_THAT(
            error_text(co_await admin.create_partitions("orders", 3, sites.soon())),
            HasSubstr("at the primary")
        );
        EXPECT_THAT(
            error_text(co_await configure_orders(sites, "tokyo", "delete.retention.ms", "0")),
            HasSubstr("at the primary")
        );
        co_await expect_no_interruption(sites, before);
    });
}

}  // namespace
}  // namespace sealane::topology::testing
