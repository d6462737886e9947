// The pair listeners of two clusters, as clients see them that know only the pair's addresses.
#include "common/client/group_consumer.hpp"
#include "common/client/groups_committed.hpp"
#include "common/kafka/messages/fetch.hpp"
#include "common/kafka/messages/group_admin.hpp"
#include "common/kafka/messages/groups.hpp"
#include "common/kafka/messages/pair.hpp"
#include "common/kafka/messages/produce.hpp"
#include "common/kafka/messages/producers.hpp"
#include "tests/unit/topology/pair/listening_pair.hpp"
#include "topology/report/pair_report.hpp"

#include <gmock/gmock.h>

namespace sealane::topology::testing {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::UnorderedElementsAre;

std::vector<BrokerId> brokers_of(const kafka::MetadataResponse& response) {
    std::vector<BrokerId> ids;
    for (const auto& broker : response.brokers) ids.push_back(broker.node_id);
    return ids;
}

// Both listeners must show the same topics, with this leader.
Task<void> expect_one_cluster(ListeningPair& pair, BrokerId leader) {
    const auto source = must(co_await pair.metadata("source"));
    const auto target = must(co_await pair.metadata("target"));
    EXPECT_EQ(source.topics, target.topics);
    for (const auto* response : {&source, &target}) {
        EXPECT_EQ(response->cluster_id, "the-pair");
        EXPECT_EQ(response->controller_id, leader);
        EXPECT_THAT(brokers_of(*response), UnorderedElementsAre(kAtSource, kAtTarget));
        EXPECT_EQ(response->topics.size(), 1U);
        EXPECT_EQ(response->topics.at(0).partitions.at(0).leader_id, leader);
    }
    for (const char* host : {"source", "target"}) {
        for (const std::int8_t type : {std::int8_t{0}, std::int8_t{1}}) {
            kafka::FindCoordinatorRequest find;
            find.key_type = type;
            find.coordinator_keys = {"billing"};
            EXPECT_EQ(must(co_await pair.ask(host, find)).coordinators.at(0).node_id, leader);
        }
    }
}

// A producer and a consumer that run until stop().
class Application {
 public:
    explicit Application(ListeningPair& pair)
        : pair_(pair),
          producer_(*pair.clients, {.linger = 0ms, .delivery_timeout = 120s}),
          consumer_(*pair.clients, {}),
          tasks_(pair.world()) {
        consumer_.assign(kOrders, client::StartAt::earliest());
        tasks_.spawn([this] { return produce(); });
        tasks_.spawn([this] { return consume(); });
    }
    Task<void> stop() {
        writes_ = false;
        co_await pair_.bench.sleep(5s);
        co_await tasks_.stop_and_join();
        co_await producer_.stop();
        co_await consumer_.stop();
    }

    bool rests = false;  // the producer sends nothing meanwhile
    Texts acknowledged;
    Texts consumed;
    Duration longest_pause{0};

 private:
    Task<void> produce() {
        for (int i = 0; co_await tasks_.sleep(50ms) && writes_; ++i) {
            if (rests) continue;
            const Instant began = pair_.world().now();
            const std::string text = std::to_string(i);
            const auto record = kafka::text_record(std::nullopt, text, pair_.world().wall());
            const auto sent =
                co_await producer_.send(kOrders.topic, kOrders.partition, record, began + 120s);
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

    ListeningPair& pair_;
    client::Producer producer_;
    client::Consumer consumer_;
    runtime::TaskGroup tasks_;
    bool writes_ = true;
};

TEST(PairListener, BothClustersShowThePrimaryAsTheLeader) {
    ListeningPair().play([](ListeningPair& pair) -> Task<void> {
        co_await pair.bench.create("source", "private", 1);
        co_await expect_one_cluster(pair, kAtSource);
        co_await pair.switch_over("link");
        co_await expect_one_cluster(pair, kAtTarget);
        EXPECT_EQ((co_await pair.status()).primary, "target");
        co_await pair.switch_over("back");
        co_await expect_one_cluster(pair, kAtSource);
        const PairStatus status = co_await pair.status();
        EXPECT_EQ(status.primary, "source");
        EXPECT_TRUE(status.is_ready()) << ::testing::PrintToString(status.problems);
    });
}

// The first batch arrives while the cluster is the standby, and the second one after the failback.
TEST(PairListener, ABatchDoesNotOvertakeOneThatWasRedirected) {
    ListeningPair().play([](ListeningPair& pair) -> Task<void> {
        const Uuid topic_id = must(co_await pair.metadata("source")).topics.at(0).topic_id;
        const auto send = [&](std::int32_t sequence) -> Task<ErrorCode> {
            kafka::RecordBatchBuilder builder(
                {.producer_id = ProducerId(7),
                 .producer_epoch = ProducerEpoch(0),
                 .base_sequence = sequence}
            );
            EXPECT_TRUE(builder.add(pair.world().wall(), std::nullopt, as_bytes("v")));
            kafka::ProduceRequest request;
            request.acks = 1;
            request.topic_data.emplace_back().topic_id = topic_id;
            request.topic_data.back().partition_data.emplace_back().records =
                std::move(builder).build()->bytes();
            const auto response = must(co_await pair.ask("source", request));
            co_return response.responses.at(0).partition_responses.at(0).error_code;
        };
        EXPECT_EQ(co_await send(1), ErrorCode::kNotEnoughReplicas);
        co_await pair.switch_over("link");
        EXPECT_EQ(co_await send(0), ErrorCode::kNotLeaderOrFollower);
        co_await pair.switch_over("back");
        EXPECT_EQ(co_await send(1), ErrorCode::kNotEnoughReplicas);
        EXPECT_EQ(co_await send(0), ErrorCode::kNone);
        EXPECT_EQ(co_await send(1), ErrorCode::kNone);
    });
}

TEST(PairListener, ClientsFollowSwitchoversWithoutLossOrDuplicates) {
    ListeningPair().play([](ListeningPair& pair) -> Task<void> {
        Application application(pair);
        for (const char* link : {"link", "back", "link", "back"}) co_await pair.switch_over(link);
        co_await application.stop();
        EXPECT_GT(application.acknowledged.size(), 500U);
        EXPECT_EQ(application.consumed, application.acknowledged);
        EXPECT_EQ(co_await pair.bench.read("source", kOrders), application.acknowledged);
        EXPECT_LT(application.longest_pause, 3s);
    });
}

TEST(PairListener, ClientsFollowAFailoverAndTheFailback) {
    ListeningPair().play([](ListeningPair& pair) -> Task<void> {
        Application application(pair);
        co_await pair.replicate();
        // This consumer stops if the failover takes away a record that it has read.
        application.rests = true;
        co_await pair.replicate();
        co_await pair.set_running(pair.bench.broker("source"), false);
        application.rests = false;
        co_await pair.bench.sleep(4s);
        EXPECT_FALSE(co_await pair.metadata("target")) << "its view is out of date";
        const auto plan =
            must(co_await plan_failover(*pair.pool, pair.link("link"), {}, pair.soon()));
        must(co_await run_failover(*pair.pool, plan, pair.soon()));
        const std::size_t before = application.acknowledged.size();
        co_await pair.bench.sleep(15s);
        EXPECT_GT(application.acknowledged.size(), before + 20);
        EXPECT_THAT(brokers_of(must(co_await pair.metadata("target"))), ElementsAre(kAtTarget));
        co_await pair.restart("source");
        co_await expect_one_cluster(pair, kAtTarget);
        EXPECT_THAT(
            (co_await pair.status()).problems, ElementsAre(HasSubstr("sealane rejoin shop"))
        );
        co_await pair.rejoin();
        co_await pair.switch_over("back");
        co_await application.stop();
        EXPECT_EQ(application.consumed.back(), application.acknowledged.back());
    });
}

TEST(PairListener, AnOldPrimaryThatRestartsWaitsForTheOtherCluster) {
    ListeningPair().play([](ListeningPair& pair) -> Task<void> {
        co_await pair.stop_mirror();
        co_await pair.lose_primary();
        co_await pair.stop_mirror();
        co_await pair.set_running(pair.bench.broker("source"), true);
        EXPECT_FALSE(co_await pair.metadata("source")) << "it has no fence, and must not serve";
        co_await pair.set_running(pair.bench.mirror(), true);
        co_await expect_one_cluster(pair, kAtTarget);
    });
}

Task<void> rebuild_source(ListeningPair& pair) {
    co_await pair.set_running(pair.bench.broker("source"), false);
    pair.bench.broker("source").disk().wipe();
    co_await pair.restart("source");
}

TEST(PairListener, ARebuiltPrimaryNeverServesAndNoAdviceDeletesTheOnlyCopy) {
    ListeningPair().play([](ListeningPair& pair) -> Task<void> {
        co_await pair.write("source", kOrders, {"a"});
        co_await pair.stop_mirror();
        co_await rebuild_source(pair);
        co_await pair.bench.sleep(40s);
        EXPECT_FALSE(co_await pair.metadata("source"));
        const auto plan = co_await plan_switchover(
            *pair.pool, pair.link("link"), pair.soon(), StaleCopies::kDelete
        );
        EXPECT_THAT(plan ? "" : plan.error().detail(), ::testing::HasSubstr("the only copy"));
        EXPECT_THAT(
            pair_status_text({co_await pair.status()}), HasSubstr("failover shop target --force")
        );

        co_await pair.set_running(pair.bench.mirror(), true);
        co_await pair.bench.sleep(15s);
        EXPECT_FALSE(co_await pair.metadata("source"));
        EXPECT_THAT(
            (co_await pair.status()).problems,
            ElementsAre(HasSubstr("sealane failover shop target --force"))
        );
        for (const std::string link : {"link", "back"}) {
            const LinkStatus status =
                co_await link_status(*pair.pool, pair.link(link), pair.soon());
            EXPECT_THAT(status.cause, ::testing::HasSubstr("make target the primary"));
        }
        const auto failover =
            must(co_await plan_failover(*pair.pool, pair.link("link"), {.force = true}, pair.soon())
            );
        must(co_await run_failover(*pair.pool, failover, pair.soon()));
        co_await pair.bench.sleep(15s);
        co_await expect_one_cluster(pair, kAtTarget);
        EXPECT_THAT((co_await pair.status()).problems, ::testing::IsEmpty());
        co_await pair.switch_over("back");
        co_await expect_one_cluster(pair, kAtSource);
        EXPECT_EQ(co_await pair.read("source", kOrders), Texts{"a"});
    });
}

TEST(PairListener, ANewPairWaitsForItsStandbyAndSaysSo) {
    ListeningPair().play([](ListeningPair& pair) -> Task<void> {
        co_await pair.stop_mirror();
        co_await pair.set_running(pair.bench.broker("target"), false);
        pair.bench.broker("target").disk().wipe();
        co_await rebuild_source(pair);
        co_await pair.bench.sleep(40s);
        EXPECT_FALSE(co_await pair.metadata("source"));
        EXPECT_THAT(
            (co_await pair.status()).problems,
            ::testing::Contains(HasSubstr("clients wait until target has been heard"))
        );
        co_await pair.set_running(pair.bench.mirror(), true);
        co_await pair.restart("target");
        co_await pair.bench.create("source", "orders", 1);
        co_await pair.replicate();
        co_await expect_one_cluster(pair, kAtSource);
        EXPECT_TRUE((co_await pair.status()).is_ready());
    });
}

TEST(PairListener, AStoppedCoordinatorLogBlocksTheSwitchoverUntilItsCopyIsDeleted) {
    ListeningPair().play([](ListeningPair& pair) -> Task<void> {
        // Only a broker without the pair's listener deletes the log.
        const std::string log = "__pair.shop.transactions";
        for (const bool listens : {false, true}) {
            pair.has_pair_listeners = listens;
            co_await pair.set_running(pair.bench.broker("source"), false);
            co_await pair.restart("source");
            client::Admin admin(pair.bench.cluster("source"));
            EXPECT_EQ((co_await admin.delete_topic(log, pair.soon())).has_value(), !listens);
        }
        const LinkStatus status = co_await link_status(*pair.pool, pair.link("link"), pair.soon());
        EXPECT_EQ(status.verdict, LinkHealth::kBroken);
        EXPECT_THAT(status.cause, HasSubstr("topic delete " + log + " --cluster=target"));
        EXPECT_FALSE(co_await plan_switchover(*pair.pool, pair.link("link"), pair.soon()));
        client::Admin standby(pair.bench.cluster("target"));
        must(co_await standby.delete_topic(log, pair.soon()));
        co_await pair.bench.sleep(15s);
        co_await pair.switch_over("link");
        co_await expect_one_cluster(pair, kAtTarget);
    });
}

TEST(PairListener, AClusterThatWasRebuiltCanTakeOver) {
    ListeningPair().play([](ListeningPair& pair) -> Task<void> {
        co_await pair.switch_over("link");
        co_await pair.switch_over("back");
        co_await pair.stop_mirror();
        co_await pair.lose_primary();
        co_await rebuild_source(pair);
        co_await pair.bench.sleep(15s);
        co_await expect_one_cluster(pair, kAtTarget);
        co_await pair.stop_mirror();
        co_await pair.lose_primary("back");
        co_await pair.replicate();
        EXPECT_THAT(brokers_of(must(co_await pair.metadata("source"))), ElementsAre(kAtSource));
    });
}

TEST(PairListener, APrimaryServesWithoutItsStandby) {
    ListeningPair().play([](ListeningPair& pair) -> Task<void> {
        Application application(pair);
        co_await pair.replicate();
        co_await pair.set_running(pair.bench.broker("target"), false);
        co_await pair.bench.sleep(20s);
        co_await application.stop();
        EXPECT_LT(application.longest_pause, 500ms);
        EXPECT_EQ(must(co_await pair.metadata("source")).brokers.size(), 2U);
        EXPECT_FALSE((co_await pair.status()).is_ready());
        co_await pair.set_running(pair.bench.broker("source"), false);
        co_await pair.set_running(pair.bench.broker("source"), true);
        co_await pair.bench.sleep(30s);
        EXPECT_THAT(brokers_of(must(co_await pair.metadata("source"))), ElementsAre(kAtSource));
    });
}

TEST(PairListener, APrimaryWithoutItsLeaseTurnsClientsAway) {
    ListeningPair(5s).play([](ListeningPair& pair) -> Task<void> {
        co_await pair.stop_mirror();
        EXPECT_TRUE(co_await pair.metadata("source"));
        co_await pair.bench.sleep(6s);
        EXPECT_FALSE(co_await pair.metadata("source"));
        co_await pair.set_running(pair.bench.mirror(), true);
        co_await expect_one_cluster(pair, kAtSource);
    });
}

TEST(PairListener, TheStandbySendsRequestsElsewhereAndHintsOnlyAtThePrimary) {
    ListeningPair().play([](ListeningPair& pair) -> Task<void> {
        const Uuid id = must(co_await pair.metadata("source")).topics.at(0).topic_id;
        kafka::FetchRequest fetch;
        fetch.max_wait_ms = 4000;
        fetch.min_bytes = 1;
        fetch.topics.emplace_back().topic_id = id;
        fetch.topics.back().partitions.emplace_back().partition_max_bytes = 1000;
        runtime::TaskGroup waiting(pair.world());
        const auto expect_elsewhere = [&pair, &fetch]() -> Task<void> {
            const auto fetched = must(co_await pair.ask("source", fetch));
            const auto& data = fetched.responses.at(0).partitions.at(0);
            EXPECT_EQ(data.error_code, ErrorCode::kNotLeaderOrFollower);
            EXPECT_EQ(data.current_leader.leader_epoch, kNoLeaderEpoch);
        };
        waiting.spawn(expect_elsewhere);
        const auto plan =
            must(co_await plan_switchover(*pair.pool, pair.link("link"), pair.soon()));
        must(co_await run_switchover(*pair.pool, plan, 30s));
        co_await waiting.join();
        co_await expect_elsewhere();

        kafka::ProduceRequest produce;
        produce.acks = -1;
        produce.topic_data.emplace_back().topic_id = id;
        produce.topic_data.back().partition_data.emplace_back();
        const auto produced = must(co_await pair.ask("source", produce));
        const auto& refused = produced.responses.at(0).partition_responses.at(0);
        EXPECT_EQ(refused.error_code, ErrorCode::kNotLeaderOrFollower);
        const auto leader = must(co_await pair.metadata("target")).topics.at(0).partitions.at(0);
        EXPECT_EQ(refused.current_leader.leader_id, leader.leader_id);
        EXPECT_EQ(refused.current_leader.leader_epoch, leader.leader_epoch);
        EXPECT_EQ(produced.node_endpoints.at(0).node_id, leader.leader_id);
        kafka::HeartbeatRequest heartbeat;
        heartbeat.group_id = "billing";
        EXPECT_EQ(
            must(co_await pair.ask("source", heartbeat)).error_code, ErrorCode::kNotCoordinator
        );
        kafka::InitProducerIdRequest idempotent;
        idempotent.transactional_id.reset();
        const auto first = must(co_await pair.ask("source", idempotent));
        EXPECT_GE(first.producer_id.value, 0);
        EXPECT_NE(must(co_await pair.ask("source", idempotent)).producer_id, first.producer_id);
    });
}

// The member's session outlasts the test.
Task<void> join_billing(ListeningPair& pair) {
    kafka::JoinGroupRequest join;
    join.group_id = "billing";
    join.session_timeout_ms = join.rebalance_timeout_ms = 300'000;
    join.protocol_type = "consumer";
    join.protocols.emplace_back().name = "range";
    join.member_id = must(co_await pair.ask("source", join)).member_id;
    kafka::SyncGroupRequest sync;
    sync.group_id = join.group_id;
    sync.member_id = join.member_id;
    sync.generation_id = must(co_await pair.ask("source", join)).generation_id;
    EXPECT_EQ(must(co_await pair.ask("source", sync)).error_code, ErrorCode::kNone);
}

TEST(PairListener, MembersFromBeforeACrashDoNotHoldUpTheRejoin) {
    ListeningPair().play([](ListeningPair& pair) -> Task<void> {
        must(co_await client::commit_offsets(
            *pair.clients, "billing", {{kOrders, {Offset(0), kNoLeaderEpoch, ""}}}, {}, pair.soon()
        ));
        co_await join_billing(pair);
        co_await pair.stop_mirror();
        co_await pair.lose_primary();
        co_await pair.restart("source");
        co_await pair.rejoin();
        EXPECT_TRUE((co_await pair.status()).is_ready());
    });
}

TEST(PairListener, AMemberThatAFailoverRemovedDoesNotCommitItsOldPosition) {
    ListeningPair().play([](ListeningPair& pair) -> Task<void> {
        client::GroupOptions options;
        options.group_id = "billing";
        options.topics = {kOrders.topic};
        options.auto_commit_interval = std::chrono::hours(1);
        client::GroupConsumer member(*pair.clients, options);
        co_await pair.stop_mirror();
        co_await pair.write("source", kOrders, {"lost"});
        EXPECT_EQ(must(co_await member.poll(pair.soon())).size(), 1U);
        co_await pair.lose_primary();
        co_await pair.bench.sleep(15s);
        co_await pair.write("target", kOrders, {"new"});
        EXPECT_EQ(must(co_await member.poll(pair.soon())).size(), 1U);
        co_await member.stop();
    });
}

TEST(PairListener, ClientsReachNothingOutsideThePair) {
    ListeningPair().play([](ListeningPair& pair) -> Task<void> {
        co_await pair.bench.create("source", "private", 1);
        client::Admin admin(*pair.clients);
        const ErrorCode denied = ErrorCode::kTopicAuthorizationFailed;
        EXPECT_EQ((co_await admin.describe_topic("private", pair.soon())).error().code(), denied);
        EXPECT_EQ((co_await admin.delete_topic("private", pair.soon())).error().code(), denied);
        EXPECT_EQ(
            (co_await admin.create_topic({"other", 1, 1, {}}, pair.soon())).error().code(), denied
        );
        kafka::FetchRequest fetch;
        client::Admin at_source(pair.bench.cluster("source"));
        fetch.topics.emplace_back().topic_id =
            must(co_await at_source.describe_topic("private", pair.soon())).id;
        fetch.topics.back().partitions.emplace_back();
        EXPECT_EQ(
            must(co_await pair.ask("source", fetch)).responses.at(0).partitions.at(0).error_code,
            denied
        );
        kafka::HeartbeatRequest heartbeat;
        heartbeat.group_id = "local";
        EXPECT_EQ(
            must(co_await pair.ask("source", heartbeat)).error_code,
            ErrorCode::kGroupAuthorizationFailed
        );
        // This principal is a mirror on the ordinary listener.
        const auto links = co_await pair.ask("source", kafka::MirrorLinksRequest{});
        EXPECT_EQ(links.error().code(), ErrorCode::kUnsupportedVersion);
    });
}

TEST(PairListener, TopicsAreCreatedAtWhicheverClusterIsThePrimary) {
    ListeningPair().play([](ListeningPair& pair) -> Task<void> {
        co_await pair.switch_over("link");
        client::Admin admin(*pair.clients);
        must(co_await admin.create_topic({"orders.new", 2, 1, {}}, pair.soon()));
        co_await pair.write("target", {"orders.new", PartitionId(1)}, {"a"});
        co_await pair.switch_over("back");
        EXPECT_EQ(co_await pair.read("source", {"orders.new", PartitionId(1)}), Texts({"a"}));
        EXPECT_TRUE((co_await pair.status()).is_ready());
    });
}

TEST(PairListener, ABrokerRefusesAViewThatIsNotTheOtherClusters) {
    ListeningPair().play([](ListeningPair& pair) -> Task<void> {
        client::ClusterClient& source = pair.bench.cluster("source");
        const auto own =
            must(co_await source.send_any(kafka::DescribePairRequest{"shop", true}, pair.soon()));
        kafka::PairView overlapping = *kafka::decode<kafka::PairView>(*own.view, 0);
        overlapping.node_id_offset = 10'000;
        const std::vector<std::pair<BufferSlice, std::string>> views{
            {*own.view, "exactly one of the two clusters"},
            {*kafka::encode(overlapping, 0), "overlap"},
            {own.view->slice(0, own.view->size() / 2), "refused"},
        };
        for (const auto& [bytes, why] : views) {
            const kafka::UpdatePairRequest update{"shop", 7, bytes};
            const auto response = must(co_await source.send_any(update, pair.soon()));
            EXPECT_THAT(response.error_message.value_or(""), HasSubstr(why));
        }
        co_await expect_one_cluster(pair, kAtSource);
    });
}

}  // namespace
}  // namespace sealane::topology::testing
