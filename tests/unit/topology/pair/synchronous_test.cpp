// Synchronous replication between the clusters of a pair, with real brokers and a real mirror.
#include "common/client/transactional_producer.hpp"
#include "common/kafka/messages/pair.hpp"
#include "common/kafka/messages/topics.hpp"
#include "common/kafka/records/record_batch_builder.hpp"
#include "tests/unit/topology/pair/listening_pair.hpp"
#include "topology/links/pair_loss.hpp"
#include "topology/recovery/failover_report.hpp"
#include "topology/recovery/lease.hpp"

#include <gmock/gmock.h>

namespace sealane::topology::testing {
namespace {

using kafka::SyncPhase;
using ::testing::HasSubstr;
using ::testing::IsSupersetOf;
using ::testing::Not;

const TopicPartition kOrderLog{"orders-log", PartitionId(0)};

struct SyncSetup {
    Texts synchronous = {"orders"};  // and not orders-log
    bool has_witness = false;        // with degrade_after: 3s
    int target_brokers = 1;
};

class SyncPair : public ListeningPair {
 public:
    explicit SyncPair(const SyncSetup& setup = {})
        : ListeningPair(Duration(0), setup.target_brokers) {
        if (setup.has_witness) add_witness();
        configure(setup.synchronous);
        Texts hosts{"source", "target"};
        for (int i = 2; i <= setup.target_brokers; ++i)
            hosts.push_back("target-" + std::to_string(i));
        for (const std::string& host : hosts) bench.broker(host).crash();
        for (const std::string& host : hosts) bench.broker(host).start();
        bench.mirror().crash();
        bench.mirror().start();
        bench.simulator().run_for(setup.target_brokers > 1 ? 15s : 1s);
    }

    // From the mirror's next start on.
    void configure(const Texts& synchronous) {
        for (mirror::HalfConfig& half : bench.mirror_config().halves) {
            if (half.role != mirror::HalfRole::kConsumer) continue;
            half.synchronous_include = synchronous;
            half.degrade_after.reset();
            if (witness && !synchronous.empty()) half.degrade_after = 3s;
        }
        for (Link& one : topology.links) {
            one.synchronous.include.clear();
            for (const std::string& glob : synchronous)
                one.synchronous.include.push_back({glob, {}});
        }
    }

    void play_in_sync(const std::function<Task<void>(SyncPair&)>& script) {
        ListeningPair::play([this, &script](ListeningPair&) -> Task<void> {
            co_await bench.create("source", kOrderLog.topic, 1);
            if (!link("link").synchronous.include.empty())
                co_await reach("source", SyncPhase::kInSync);
            co_await bench.sleep(2s);
            co_await script(*this);
        });
    }

    Task<kafka::SyncReport> report(std::string cluster) {
        co_return must(
            co_await bench.cluster(cluster).send_any(kafka::DescribePairRequest{"shop"}, soon())
        )
            .sync;
    }
    Task<void> reach(std::string cluster, SyncPhase phase, Duration within = 20s) {
        const Instant deadline = world().now() + within;
        kafka::SyncState state;
        do {
            co_await bench.sleep(100ms);
            state = (co_await report(cluster)).state;
        } while (!(state.is_on() && state.phase() == phase) && world().now() < deadline);
        EXPECT_TRUE(state.is_on());
        EXPECT_EQ(name_of(state.phase()), name_of(phase)) << state.reason;
    }
    // Writes one record with acks=all. Returns how long that took, or the last error.
    Task<Result<Duration>> send(TopicPartition to, std::string text, Duration timeout = 2s) {
        client::Producer producer(*clients, {.linger = 0ms, .delivery_timeout = timeout});
        const Instant began = world().now();
        const auto record = kafka::text_record(std::nullopt, text, world().wall());
        const auto sent = co_await producer.send(to.topic, to.partition, record, began + timeout);
        const Duration took = world().now() - began;
        co_await producer.stop();
        if (!sent) co_return fail(sent.error());
        co_return took;
    }
    Task<void> restart_now(simulation::SimProcess& process) {
        co_await set_running(process, false);
        co_await set_running(process, true);
    }
    // The mirror's host keeps reaching the other cluster, and clients reach both.
    void cut_off(const std::string& cluster) {
        bench.network().cut("mirror", cluster);
        bench.network().cut(cluster, "mirror");
    }
    Task<FailoverOutcome> force_failover(FailoverOptions options = {}) {
        options.force = true;
        co_await pool->call({"source"}, world().now() + 2s);
        const auto plan = must(co_await plan_failover(*pool, link("link"), options, soon()));
        const FailoverOutcome outcome = must(co_await run_failover(*pool, plan, soon()));
        printed = failover_plan_text(plan) + failover_sync_text(plan, outcome);
        co_return outcome;
    }

    std::unique_ptr<simulation::SimProcess> witness;
    std::string printed;  // by the last failover

 private:
    void add_witness() {
        const runtime::Endpoint address{"witness", 9092, ""};
        const auto make = [address](simulation::SimWorld& host) {
            broker::BrokerConfig config;
            config.node_id = BrokerId(1);
            config.log_dir = "/data";
            config.listeners = {{"plain", address, address, std::nullopt}};
            config.mirror_principals = {"User:ANONYMOUS"};
            return std::make_unique<mirror::testing::Running<broker::Broker>>(host, config);
        };
        witness = std::make_unique<simulation::SimProcess>(
            bench.simulator(), bench.network(), "witness", make
        );
        witness->start();
        mirror::MirrorConfig& config = bench.mirror_config();
        config.clusters.push_back({"witness", {address}, std::nullopt});
        for (mirror::HalfConfig& half : config.halves) {
            half.lease = 15s;
            half.witness_socket.emplace().unix_path = "/run/witness-" + half.link + ".mirror";
        }
        for (Link& one : topology.links) {
            one.lease = 15s;
            one.witness = Text{"witness", {}};
            mirror::HalfConfig& half = config.halves.emplace_back();
            half.link = one.name.value;
            half.role = mirror::HalfRole::kWitness;
            half.kind = mirror::LinkKind::kReplica;
            half.cluster = "witness";
            half.pair = "shop";
            half.socket.unix_path = "/run/witness-" + half.link;
        }
    }
};

// A producer and a consumer of "orders" that note all that they are told.
class SyncClients {
 public:
    explicit SyncClients(SyncPair& pair)
        : pair_(pair),
          producer_(*pair.clients, {.linger = 0ms, .delivery_timeout = 200s}),
          consumer_(*pair.clients, {}),
          tasks_(pair.world()) {
        consumer_.assign(kOrders, client::StartAt::earliest());
        tasks_.spawn([this] { return produce(); });
        tasks_.spawn([this] { return consume(); });
    }
    // Every record must be in `cluster`, and must have been read, exactly once.
    Task<void> expect_all_at(std::string cluster) {
        writes_ = false;
        EXPECT_TRUE(co_await pair_.bench.eventually([this] {
            return !is_sending_ && consumed.size() >= acknowledged.size();
        }));
        co_await tasks_.stop_and_join();
        co_await producer_.stop();
        co_await consumer_.stop();
        EXPECT_EQ(consumed, acknowledged);
        EXPECT_EQ(co_await pair_.bench.read(cluster, kOrders), acknowledged);
    }

    Texts acknowledged;
    Texts consumed;
    Duration longest_pause{0};

 private:
    Task<void> produce() {
        for (int i = 0; co_await tasks_.sleep(50ms) && writes_; ++i) {
            const Instant began = pair_.world().now();
            const std::string text = std::to_string(i);
            const auto record = kafka::text_record(std::nullopt, text, pair_.world().wall());
            is_sending_ = true;
            const auto sent =
                co_await producer_.send(kOrders.topic, kOrders.partition, record, began + 200s);
            is_sending_ = false;
            EXPECT_TRUE(sent) << sent.error().to_string();
            if (sent) acknowledged.push_back(text);
            longest_pause = std::max(longest_pause, pair_.world().now() - began);
        }
    }
    Task<void> consume() {
        while (!tasks_.stopping()) {
            const auto records = co_await consumer_.poll(pair_.world().now() + 200ms);
            EXPECT_TRUE(records) << records.error().to_string();
            if (!records) co_return;
            for (const auto& one : *records) consumed.emplace_back(one.record.value->text());
        }
    }

    SyncPair& pair_;
    client::Producer producer_;
    client::Consumer consumer_;
    runtime::TaskGroup tasks_;
    bool writes_ = true;
    bool is_sending_ = false;
};

Task<Status> write_transactionally(
    SyncPair& pair, client::TransactionalProducer& producer, Duration timeout
) {
    kafka::RecordBatchBuilder builder({});
    EXPECT_TRUE(builder.add(pair.world().wall(), std::nullopt, BufferSlice::copy_of("t").view()));
    std::vector<client::TransactionalProducer::Batches> parts{
        {kOrderLog, {std::move(builder).build()->bytes()}}
    };
    SEALANE_CO_TRY(
        const auto written, co_await producer.write(std::move(parts), pair.world().now() + timeout)
    );
    if (written.front().error) co_return fail(*written.front().error);
    co_return Status{};
}

TEST(Synchronous, WritersAndReadersWaitForTheStandby) {
    SyncPair().play_in_sync([](SyncPair& pair) -> Task<void> {
        must(co_await pair.send(kOrders, "kept"));
        EXPECT_EQ(co_await pair.bench.read("target", kOrders), Texts{"kept"});
        pair.cut_off("target");
        EXPECT_FALSE(co_await pair.send(kOrders, "waits"));
        EXPECT_EQ(co_await pair.bench.read("source", kOrders), Texts{"kept"});
        client::Consumer reader(*pair.clients, {});
        reader.assign(kOrders, client::StartAt::at(Offset(1), kNoLeaderEpoch));
        EXPECT_TRUE(must(co_await reader.poll(pair.world().now() + 5s)).empty());
        EXPECT_LT(must(co_await pair.send(kOrderLog, "asynchronous")), 100ms);
        EXPECT_EQ(co_await pair.bench.read("source", kOrderLog), Texts{"asynchronous"});
        EXPECT_FALSE(co_await pair.send(kOrders, "refused"));
        const kafka::SyncReport report = co_await pair.report("source");
        EXPECT_TRUE(report.state.is_in_sync());
        EXPECT_EQ(report.stalled_partition, "orders-0");
        pair.bench.network().heal_all();
        EXPECT_EQ(must(co_await reader.poll(pair.soon())).size(), 1U);
        co_await reader.stop();
        EXPECT_EQ(co_await pair.bench.read("source", kOrders), Texts({"kept", "waits"}));
    });
}

TEST(Synchronous, AConfirmationWaitsForNoTimer) {
    SyncPair pair;
    pair.bench.network().latency_min = pair.bench.network().latency_max = 100us;
    pair.play_in_sync([](SyncPair& shop) -> Task<void> {
        SyncClients clients(shop);
        co_await shop.bench.sleep(10s);
        const kafka::SyncReport report = co_await shop.report("source");
        EXPECT_GT(report.latency_p99_us, 0);
        ::testing::Test::RecordProperty("latency_p99_us", std::to_string(report.latency_p99_us));
        EXPECT_LT(report.latency_p99_us, 5000);
        co_await clients.expect_all_at("target");
    });
}

TEST(Synchronous, TransactionsWaitInAsynchronousTopicsToo) {
    SyncPair().play_in_sync([](SyncPair& pair) -> Task<void> {
        client::TransactionalProducer producer(*pair.clients, "billing", 60s);
        must(co_await producer.begin_anew(pair.soon()));
        must(co_await write_transactionally(pair, producer, 5s));
        must(co_await producer.commit(pair.soon()));
        co_await pair.bench.sleep(1s);
        EXPECT_EQ(co_await pair.bench.read("target", kOrderLog), Texts{"t"});
        must(co_await write_transactionally(pair, producer, 5s));
        pair.cut_off("target");
        EXPECT_FALSE(co_await write_transactionally(pair, producer, 2s));
    });
}

TEST(Synchronous, CommitsAndOpenTransactionsSurviveAFailover) {
    SyncPair().play_in_sync([](SyncPair& pair) -> Task<void> {
        const auto commit = [&pair](std::int64_t offset) {
            const Instant deadline = pair.world().now() + 3s;
            const std::map<TopicPartition, client::CommittedOffset> offsets{
                {kOrders, {Offset(offset), kNoLeaderEpoch, ""}}
            };
            return client::commit_offsets(*pair.clients, "billing", offsets, {}, deadline);
        };
        for (const char* text : {"a", "b"}) must(co_await pair.send(kOrders, text));
        client::TransactionalProducer producer(*pair.clients, "billing", 60s);
        must(co_await producer.begin_anew(pair.soon()));
        must(co_await write_transactionally(pair, producer, 5s));
        must(co_await commit(1));
        pair.cut_off("source");
        EXPECT_FALSE(co_await commit(2));
        co_await pair.set_running(pair.bench.broker("source"), false);
        EXPECT_TRUE((co_await pair.force_failover()).verdict.is_none());
        auto committed =
            must(co_await client::fetch_committed(*pair.clients, "billing", {}, pair.soon()));
        EXPECT_EQ(committed[kOrders].offset, Offset(1));
        must(co_await producer.commit(pair.soon()));
        co_await pair.bench.sleep(1s);
        EXPECT_EQ(co_await pair.bench.read("target", kOrderLog), Texts{"t"});
    });
}

TEST(Synchronous, AStandbyThatIsAheadOfConsumersIsNoFault) {
    SyncPair().play_in_sync([](SyncPair& pair) -> Task<void> {
        SyncClients clients(pair);
        for (int i = 0; i < 40; ++i) {
            co_await pair.bench.sleep(7ms);
            const LinkStatus status =
                co_await link_status(*pair.pool, pair.link("link"), pair.soon());
            EXPECT_EQ(status.verdict, LinkHealth::kOk) << status.cause;
        }
        co_await clients.expect_all_at("target");
    });
}

TEST(Synchronous, AFailoverKeepsAllThatClientsWereTold) {
    SyncPair({.synchronous = {"*"}}).play_in_sync([](SyncPair& pair) -> Task<void> {
        SyncClients clients(pair);
        co_await pair.bench.sleep(3s);
        pair.cut_off("source");
        co_await pair.bench.sleep(3s);
        co_await pair.set_running(pair.bench.broker("source"), false);
        const Texts acknowledged = clients.acknowledged;
        const Texts consumed = clients.consumed;
        EXPECT_TRUE((co_await pair.force_failover()).verdict.is_none());
        EXPECT_THAT(pair.printed, HasSubstr("unless the link was waived after"));
        EXPECT_THAT(pair.printed, HasSubstr("nothing lost"));
        const Texts kept = co_await pair.bench.read("target", kOrders);
        EXPECT_THAT(kept, IsSupersetOf(acknowledged));
        EXPECT_THAT(kept, IsSupersetOf(consumed));
        co_await pair.reach("target", SyncPhase::kAlone);
        pair.bench.network().heal_all();
        co_await pair.restart("source");
        co_await pair.reach("target", SyncPhase::kAlone);
        co_await pair.rejoin();
        co_await pair.reach("target", SyncPhase::kInSync);
        co_await pair.switch_over("back");
        co_await pair.reach("source", SyncPhase::kInSync);
        co_await clients.expect_all_at("target");
    });
}

TEST(Synchronous, AFencedPrimaryAcknowledgesNothingThatWasWaiting) {
    SyncPair().play_in_sync([](SyncPair& pair) -> Task<void> {
        SyncClients clients(pair);
        co_await pair.bench.sleep(2s);
        co_await pair.set_running(pair.bench.mirror(), false);
        co_await pair.bench.sleep(1s);
        const FailoverOutcome outcome = co_await pair.force_failover();
        EXPECT_TRUE(outcome.verdict.is_none());
        EXPECT_EQ(outcome.left_behind.transform(&LossCount::estimate), 1);
        EXPECT_THAT(pair.printed, Not(HasSubstr("waived")));
        EXPECT_THAT(pair.printed, HasSubstr("nothing lost in the synchronous topics (1 of 2)"));
        co_await pair.set_running(pair.bench.mirror(), true);
        co_await clients.expect_all_at("target");
    });
}

TEST(Synchronous, SwitchoversNeverLeaveThePrimaryAlone) {
    SyncPair().play_in_sync([](SyncPair& pair) -> Task<void> {
        SyncClients clients(pair);
        for (const char* link : {"link", "back", "link", "back"}) {
            const std::string primary = pair.link(link).to.value;
            const std::int64_t number = (co_await pair.report(primary)).state.number;
            co_await pair.switch_over(link);
            const kafka::SyncState state = (co_await pair.report(primary)).state;
            EXPECT_TRUE(state.is_in_sync()) << state.reason;
            EXPECT_EQ(state.number, number + 1) << "from joining straight to in sync";
        }
        ::testing::Test::RecordProperty(
            "longest_pause_ms", std::to_string(to_ms(clients.longest_pause))
        );
        EXPECT_LT(clients.longest_pause, 1500ms);
        co_await clients.expect_all_at("target");
    });
}

TEST(Synchronous, OfRestartsAndNewTopicsOnlyTheStandbysRestartNeedsAJoin) {
    SyncPair({.synchronous = {"*"}}).play_in_sync([](SyncPair& pair) -> Task<void> {
        const std::int64_t number = (co_await pair.report("source")).state.number;
        must(co_await pair.send(kOrderLog, "idle"));
        SyncClients clients(pair);
        for (auto* process :
             {&pair.bench.broker("source"), &pair.bench.broker("target"), &pair.bench.mirror()}) {
            co_await pair.restart_now(*process);
            co_await pair.bench.sleep(10s);
            EXPECT_EQ(co_await pair.bench.read("source", kOrderLog), Texts{"idle"});
        }
        co_await pair.bench.create("source", "orders-new", 2);
        EXPECT_LT(must(co_await pair.send({"orders-new", PartitionId(1)}, "new", 5s)), 1500ms);
        EXPECT_EQ((co_await pair.report("source")).state.number, number + kafka::kSyncPhases);
        co_await clients.expect_all_at("target");
    });
}

TEST(Synchronous, ANewLeaderShowsNothingThatTheStandbyLacks) {
    SyncPair({.target_brokers = 3}).play_in_sync([](SyncPair& pair) -> Task<void> {
        co_await pair.switch_over("link");
        const TopicPartition wide{"orders", PartitionId(0)};
        SyncClients clients(pair);
        co_await pair.bench.sleep(2s);
        const auto leader = must(co_await pair.bench.cluster("target").leader(wide, pair.soon()));
        const std::string host = leader.broker == BrokerId(1)
                                     ? "target"
                                     : "target-" + std::to_string(leader.broker.value);
        pair.cut_off("source");
        co_await pair.bench.sleep(1s);
        const std::size_t told = clients.acknowledged.size();
        co_await pair.set_running(pair.bench.broker(host), false);
        co_await pair.bench.sleep(15s);
        EXPECT_EQ(clients.acknowledged.size(), told);
        EXPECT_EQ(clients.consumed.size(), told);
        pair.bench.network().heal_all();
        EXPECT_TRUE(co_await pair.bench.eventually([&] {
            return clients.acknowledged.size() > told + 20;
        }));
        co_await clients.expect_all_at("source");
    });
}

TEST(Synchronous, TurnsOnAndOffInARunningPair) {
    SyncPair({.synchronous = {}}).play_in_sync([](SyncPair& pair) -> Task<void> {
        SyncClients clients(pair);
        co_await pair.bench.sleep(5s);
        EXPECT_FALSE((co_await pair.report("source")).state.is_on());
        pair.configure({"orders"});
        co_await pair.restart_now(pair.bench.mirror());
        co_await pair.reach("source", SyncPhase::kInSync);
        EXPECT_LT(clients.longest_pause, 200ms);
        pair.configure({});
        co_await pair.restart_now(pair.bench.mirror());
        co_await pair.bench.sleep(3s);
        EXPECT_FALSE((co_await pair.report("source")).state.is_on());
        co_await pair.set_running(pair.bench.broker("target"), false);
        must(co_await pair.send(kOrderLog, "alone"));
        co_await clients.expect_all_at("source");
    });
}

Task<void> trim_orders(SyncPair& pair, std::string cluster, std::int64_t start) {
    kafka::DeleteRecordsRequest trim;
    trim.timeout_ms = 5000;
    trim.topics.emplace_back().name = kOrders.topic;
    trim.topics.back().partitions.emplace_back().offset = Offset(start);
    const auto trimmed = must(co_await pair.bench.cluster(cluster).send_any(trim, pair.soon()));
    EXPECT_EQ(trimmed.topics.at(0).partitions.at(0).low_watermark, Offset(start));
}

// The values are written as one batch.
Task<void> send_batch(SyncPair& pair, Texts values) {
    client::Producer producer(*pair.clients, {.linger = 100ms});
    runtime::TaskGroup sends(pair.world());
    for (const std::string& value : values) {
        sends.spawn([&pair, &producer, value]() -> Task<void> {
            const auto record = kafka::text_record(std::nullopt, value, pair.world().wall());
            must(co_await producer.send(kOrders.topic, kOrders.partition, record, pair.soon()));
        });
    }
    co_await sends.join();
    co_await producer.stop();
}

// The log's offsets, as "start-end".
Task<std::string> offsets_of_orders(SyncPair& pair, std::string cluster) {
    const LogRange range =
        must(co_await log_range(pair.bench.cluster(cluster), kOrders, false, pair.soon()));
    co_return std::to_string(range.from.value) + "-" + std::to_string(range.to.value);
}

TEST(Synchronous, AStandbyWhoseRecordsWereAllDeletedGetsInSync) {
    SyncPair().play_in_sync([](SyncPair& pair) -> Task<void> {
        must(co_await pair.send(kOrders, "a"));
        co_await trim_orders(pair, "source", 1);
        co_await pair.switch_over("link");
        co_await pair.reach("target", SyncPhase::kInSync);
    });
}

TEST(Synchronous, TrimsReachTheStandbyInBothDirections) {
    SyncPair().play_in_sync([](SyncPair& pair) -> Task<void> {
        co_await send_batch(pair, {"a", "b", "c"});
        co_await trim_orders(pair, "source", 1);
        co_await pair.replicate();
        EXPECT_EQ(co_await offsets_of_orders(pair, "target"), "1-3");
        co_await pair.switch_over("link");
        co_await trim_orders(pair, "target", 3);
        co_await pair.replicate();
        EXPECT_EQ(co_await offsets_of_orders(pair, "source"), "3-3");
        must(co_await pair.send(kOrders, "d"));
    });
}

// Kafka Streams trims its repartition topics, whether or not the standby has the records.
TEST(Synchronous, AStandbyThatMissedTrimmedRecordsContinuesAfterThem) {
    // Between two batches, inside a batch, and at the end of the log.
    for (const std::int64_t start : {3, 4, 6}) {
        SyncPair({.has_witness = true, .target_brokers = 3})
            .play_in_sync([start](SyncPair& pair) -> Task<void> {
                must(co_await pair.send(kOrders, "a"));
                for (const char* host : {"target", "target-2", "target-3"}) pair.cut_off(host);
                must(co_await pair.send(kOrders, "b", 20s));
                must(co_await pair.send(kOrders, "c"));
                co_await send_batch(pair, {"d", "e", "f"});
                co_await trim_orders(pair, "source", start);
                pair.bench.network().heal_all();
                co_await pair.reach("source", SyncPhase::kInSync, 60s);
                co_await pair.replicate();
                EXPECT_EQ(co_await offsets_of_orders(pair, "target"), std::to_string(start) + "-6");
                must(co_await pair.send(kOrders, "g"));
                co_await pair.switch_over("link");
                EXPECT_EQ(co_await offsets_of_orders(pair, "target"), std::to_string(start) + "-7");
            });
    }
}

// Returns the reason for which the cluster keeps the topic, or "deleted".
Task<std::string> try_to_delete(PairBench& pair, std::string cluster, std::string topic) {
    client::Admin admin(pair.bench.cluster(cluster));
    const Status deleted = co_await admin.delete_topic(topic, pair.soon());
    co_return deleted ? "deleted" : deleted.error().to_string();
}

TEST(Synchronous, WhatAFailoverReliesOnCannotBeDeleted) {
    SyncPair().play_in_sync([](SyncPair& pair) -> Task<void> {
        must(co_await pair.send(kOrders, "kept"));
        EXPECT_THAT(
            co_await try_to_delete(pair, "target", "orders"), HasSubstr("at the primary first")
        );
        for (const std::string cluster : {"source", "target"})
            EXPECT_THAT(
                co_await try_to_delete(pair, cluster, "__pair.shop.groups"),
                HasSubstr("remove the pair")
            );
        EXPECT_EQ(co_await try_to_delete(pair, "target", kOrderLog.topic), "deleted");
        co_await pair.set_running(pair.bench.broker("source"), false);
        co_await pair.bench.sleep(5s);
        EXPECT_THAT(co_await try_to_delete(pair, "target", "orders"), HasSubstr("the only copy"));
        EXPECT_EQ(co_await pair.bench.read("target", kOrders), Texts{"kept"});
        co_await pair.restart("source");
        EXPECT_EQ(co_await try_to_delete(pair, "source", "orders"), "deleted");
        EXPECT_EQ(co_await try_to_delete(pair, "target", "orders"), "deleted");
    });
}

TEST(Synchronous, AWaivedPrimaryFromASnapshotIsBrokenUntilTheCopyIsDeleted) {
    SyncPair({.has_witness = true}).play_in_sync([](SyncPair& pair) -> Task<void> {
        simulation::SimProcess& primary = pair.bench.broker("source");
        must(co_await pair.send(kOrders, "a"));
        simulation::Disk snapshot;
        copy_disk_tree(primary.disk(), snapshot, "/data");
        must(co_await pair.send(kOrders, "b"));
        co_await pair.set_running(primary, false);
        primary.disk().wipe();
        copy_disk_tree(snapshot, primary.disk(), "/data");
        co_await pair.restart("source");
        EXPECT_FALSE(co_await pair.send(kOrders, "refused"));
        must(co_await waive_lease(*pair.pool, pair.link("link"), pair.soon()));
        for (const char* text : {"c", "d"}) must(co_await pair.send(kOrders, text, 20s));

        LinkStatus status = co_await link_status(*pair.pool, pair.link("link"), pair.soon());
        EXPECT_EQ(status.verdict, LinkHealth::kBroken);
        EXPECT_THAT(status.cause, HasSubstr("source has lost offsets 1 to 1"));
        EXPECT_FALSE(co_await plan_switchover(*pair.pool, pair.link("link"), pair.soon()));
        EXPECT_EQ(co_await pair.bench.read("target", kOrders), Texts({"a", "b"}));

        EXPECT_EQ(co_await try_to_delete(pair, "target", "orders"), "deleted");
        co_await pair.reach("source", SyncPhase::kInSync, 180s);
        EXPECT_EQ(co_await pair.bench.read("target", kOrders), Texts({"a", "c", "d"}));
        status = co_await link_status(*pair.pool, pair.link("link"), pair.soon());
        EXPECT_EQ(status.verdict, LinkHealth::kOk) << status.cause;
    });
}

TEST(Synchronous, AWaiverLetsThePrimaryContinueAlone) {
    SyncPair().play_in_sync([](SyncPair& pair) -> Task<void> {
        co_await pair.set_running(pair.bench.broker("target"), false);
        EXPECT_FALSE(co_await pair.send(kOrders, "waits"));
        must(co_await waive_lease(*pair.pool, pair.link("link"), pair.soon()));
        must(co_await pair.send(kOrders, "alone"));
        co_await pair.bench.sleep(40s);
        co_await pair.reach("source", SyncPhase::kAlone);
        co_await pair.set_running(pair.bench.mirror(), false);
        co_await pair.restart("target");
        const auto evidence = failover::judge_loss(
            co_await read_loss_facts(*pair.pool, pair.link("link"), pair.soon())
        );
        EXPECT_EQ(evidence.reason, "an operator waived the standby") << "the primary knows it";
        co_await pair.set_running(pair.bench.broker("source"), false);
        EXPECT_FALSE((co_await pair.force_failover({.was_waived = true})).verdict.is_none());
        EXPECT_THAT(pair.printed, Not(HasSubstr("othing")));
    });
}

TEST(Synchronous, DegradesOnceTheWitnessHasRecordedItAndJoinsAgain) {
    SyncPair({.has_witness = true}).play_in_sync([](SyncPair& pair) -> Task<void> {
        SyncClients clients(pair);
        co_await pair.bench.sleep(2s);
        co_await pair.set_running(pair.bench.broker("target"), false);
        // The mirror lists the groups while this commit waits, and must not be held up by it.
        const std::map<TopicPartition, client::CommittedOffset> offsets{
            {kOrders, {Offset(1), kNoLeaderEpoch, ""}}
        };
        must(co_await client::commit_offsets(*pair.clients, "billing", offsets, {}, pair.soon()));
        co_await pair.bench.sleep(7s);
        ::testing::Test::RecordProperty(
            "longest_pause_ms", std::to_string(to_ms(clients.longest_pause))
        );
        EXPECT_GE(clients.longest_pause, 3s);
        EXPECT_LT(clients.longest_pause, 4s);
        const kafka::SyncState state = (co_await pair.report("source")).state;
        EXPECT_EQ(state.phase(), SyncPhase::kAlone);
        EXPECT_THAT(state.reason, ::testing::EndsWith("-0 was unconfirmed for 3s"));
        co_await pair.restart("target");
        co_await pair.reach("source", SyncPhase::kAlone);
        co_await pair.reach("source", SyncPhase::kInSync, 60s);
        co_await pair.bench.sleep(2s);
        co_await pair.set_running(pair.bench.broker("source"), false);
        EXPECT_TRUE((co_await pair.force_failover()).verdict.is_none());
        EXPECT_THAT(pair.printed, HasSubstr("as witness witness has recorded"));
        co_await clients.expect_all_at("target");
    });
}

TEST(Synchronous, KeepsWaitingWithoutTheWitness) {
    SyncPair({.has_witness = true}).play_in_sync([](SyncPair& pair) -> Task<void> {
        co_await pair.set_running(*pair.witness, false);
        must(co_await pair.send(kOrders, "needs no witness"));
        co_await pair.set_running(pair.bench.broker("target"), false);
        EXPECT_FALSE(co_await pair.send(kOrders, "waits", 6s));
        co_await pair.reach("source", SyncPhase::kLeaving);
        co_await pair.set_running(*pair.witness, true);
        co_await pair.reach("source", SyncPhase::kAlone);
        must(co_await pair.send(kOrders, "alone", 10s));
        // The standby has heard only "in sync". The witness knows better.
        co_await pair.set_running(pair.bench.broker("source"), false);
        co_await pair.restart("target");
        EXPECT_FALSE((co_await pair.force_failover()).verdict.is_none());
        EXPECT_THAT(pair.printed, HasSubstr("not known to be in sync: orders-0 was unconfirmed"));
    });
}

}  // namespace
}  // namespace sealane::topology::testing
