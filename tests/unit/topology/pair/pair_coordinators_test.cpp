// A pair's groups and transactions through switchovers, failovers and the migration to the pair.
#include "broker/transactions/drawn_producer_id.hpp"
#include "common/client/groups_committed.hpp"
#include "common/client/transaction_list.hpp"
#include "common/kafka/messages/consumer_groups.hpp"
#include "common/kafka/messages/groups.hpp"
#include "common/kafka/messages/offsets.hpp"
#include "common/kafka/messages/producers.hpp"
#include "common/kafka/messages/transactions.hpp"
#include "common/kafka/records/record_batch_builder.hpp"
#include "tests/unit/topology/pair/listening_pair.hpp"
#include "topology/recovery/fence.hpp"
#include "topology/verify/link_verifier.hpp"

#include <gmock/gmock.h>

namespace sealane::topology::testing {
namespace {

constexpr ErrorCode kAccepted = ErrorCode::kNone;

enum class Through : std::uint8_t { kPair, kOrdinaryListener };

// Repeats a request at both pair listeners in turn, or at the ordinary listener of "source", until
// its error is none that a client would retry.
template <class Request, class ErrorOf>
Task<typename Request::Response> settled(
    ListeningPair& pair, Through through, Request request, ErrorOf error_of
) {
    for (int attempt = 0;; ++attempt) {
        Result<typename Request::Response> response;
        if (through == Through::kPair) {
            response = co_await pair.ask(attempt % 2 == 0 ? "source" : "target", request);
        } else {
            response = co_await pair.bench.cluster("source").send_any(request, pair.soon());
        }
        const ErrorCode error = response ? error_of(*response) : ErrorCode::kNetworkException;
        if (!is_retriable(error) && error != ErrorCode::kConcurrentTransactions)
            co_return *std::move(response);
        co_await pair.bench.sleep(10ms);
    }
}

template <class Request>
Task<typename Request::Response> settled(ListeningPair& pair, Through through, Request request) {
    return settled(pair, through, std::move(request), [](auto& one) { return one.error_code; });
}

// Speaks transaction.version 2.
class Transactor {
 public:
    Transactor(ListeningPair& pair, std::string name, Through through = Through::kPair)
        : pair_(pair), name_(std::move(name)), through_(through) {}

    Task<void> init() {
        topic_id_ = must(co_await pair_.metadata("source")).topics.at(0).topic_id;
        kafka::FindCoordinatorRequest find;
        find.key_type = 1;
        find.coordinator_keys = {name_};
        co_await settled(pair_, through_, find);
        kafka::InitProducerIdRequest request;
        request.transactional_id = name_;
        request.transaction_timeout_ms = 10'000;
        const auto response = co_await settled(pair_, through_, request);
        id_ = response.producer_id;
        epoch_ = response.producer_epoch;
    }
    Task<ErrorCode> write(std::string text) {
        kafka::RecordBatchBuilder builder(
            {.transactional = true,
             .producer_id = id_,
             .producer_epoch = epoch_,
             .base_sequence = sequence_++}
        );
        EXPECT_TRUE(builder.add(pair_.world().wall(), std::nullopt, as_bytes(text)));
        kafka::ProduceRequest request;
        request.transactional_id = name_;
        request.acks = -1;
        request.timeout_ms = 5000;
        request.topic_data.emplace_back().topic_id = topic_id_;
        request.topic_data.back().partition_data.emplace_back().records =
            std::move(builder).build()->bytes();
        const auto error_of = [](const auto& response) {
            return response.responses.at(0).partition_responses.at(0).error_code;
        };
        co_return error_of(co_await settled(pair_, through_, request, error_of));
    }
    Task<ErrorCode> send_offset(std::string group, std::int64_t offset) {
        kafka::TxnOffsetCommitRequest request;
        request.transactional_id = name_;
        request.group_id = std::move(group);
        request.producer_id = id_;
        request.producer_epoch = epoch_;
        request.topics.emplace_back().name = kOrders.topic;
        request.topics.back().partitions.emplace_back().committed_offset = Offset(offset);
        const auto error_of = [](const auto& response) {
            return response.topics.at(0).partitions.at(0).error_code;
        };
        co_return error_of(co_await settled(pair_, through_, request, error_of));
    }
    Task<ErrorCode> commit() { return end(true); }
    Task<ErrorCode> abort() { return end(false); }

 private:
    Task<ErrorCode> end(bool commit) {
        kafka::EndTxnRequest request;
        request.transactional_id = name_;
        request.producer_id = id_;
        request.producer_epoch = epoch_;
        request.committed = commit;
        const auto response = co_await settled(pair_, through_, request);
        if (response.error_code != kAccepted) co_return response.error_code;
        id_ = response.producer_id;
        epoch_ = response.producer_epoch;
        sequence_ = 0;
        co_return kAccepted;
    }

    ListeningPair& pair_;
    std::string name_;
    Through through_;
    Uuid topic_id_;
    ProducerId id_;
    ProducerEpoch epoch_;
    std::int32_t sequence_ = 0;
};

// One member of the classic group "classic", and one of the KIP-848 group "modern".
class Readers {
 public:
    explicit Readers(ListeningPair& pair, Through through = Through::kPair)
        : pair_(pair), through_(through) {}

    Task<void> join() {
        kafka::JoinGroupRequest join;
        join.group_id = classic_.group_id = "classic";
        join.session_timeout_ms = join.rebalance_timeout_ms = 45'000;
        join.protocol_type = "consumer";
        join.protocols.emplace_back().name = "range";
        join.member_id = classic_.member_id = (co_await settled(pair_, through_, join)).member_id;
        kafka::SyncGroupRequest sync;
        sync.group_id = join.group_id;
        sync.member_id = join.member_id;
        sync.generation_id = (co_await settled(pair_, through_, join)).generation_id;
        sync.assignments.push_back({join.member_id, BufferSlice::copy_of("orders-0")});
        classic_.generation_id = sync.generation_id;
        EXPECT_EQ((co_await settled(pair_, through_, sync)).error_code, kAccepted);

        modern_.group_id = "modern";
        modern_.member_id = "AAAAAAAAAAAAAAAAAAAAAw";
        modern_.member_epoch = 0;
        kafka::ConsumerGroupHeartbeatRequest first = modern_;
        first.rebalance_timeout_ms = 45'000;
        first.subscribed_topic_names = Texts{kOrders.topic};
        first.topic_partitions.emplace();
        const auto joined = co_await settled(pair_, through_, first);
        EXPECT_EQ(joined.error_code, kAccepted) << joined.error_message.value_or("");
        modern_.member_epoch = joined.member_epoch;
    }
    // A classic member is told of a rebalance by an error, and a KIP-848 member by a new epoch.
    Task<void> expect_heartbeats(ErrorCode expected) {
        EXPECT_EQ((co_await settled(pair_, through_, classic_)).error_code, expected);
        const auto response = co_await settled(pair_, through_, modern_);
        EXPECT_EQ(response.error_code, expected);
        if (expected == kAccepted) EXPECT_EQ(response.member_epoch, modern_.member_epoch);
    }

 private:
    ListeningPair& pair_;
    Through through_;
    kafka::HeartbeatRequest classic_;
    kafka::ConsumerGroupHeartbeatRequest modern_;
};

Task<void> commit_at(client::ClusterClient& cluster, std::string group, std::int64_t offset) {
    std::map<TopicPartition, client::CommittedOffset> offsets;
    offsets[kOrders].offset = Offset(offset);
    must(co_await client::commit_offsets(cluster, group, offsets, {}, cluster.world().now() + 30s));
}

// Returns -1 if the group has no offset.
Task<std::int64_t> offset_at(client::ClusterClient& cluster, std::string group) {
    const auto all =
        co_await client::fetch_all_committed(cluster, {group}, cluster.world().now() + 30s);
    const client::GroupOffsets offsets = must(all.at(group));
    co_return offsets.contains(kOrders) ? offsets.at(kOrders).offset.value : -1;
}

Task<Texts> groups_at(client::ClusterClient& cluster) {
    client::Admin admin(cluster);
    Texts names;
    for (const auto& group : must(co_await admin.list_groups(cluster.world().now() + 30s)))
        names.push_back(group.group_id);
    std::ranges::sort(names);
    co_return names;
}

Task<void> restart_broker(ListeningPair& pair, std::string host) {
    co_await pair.set_running(pair.bench.broker(host), false);
    co_await pair.restart(host);
}

Task<void> expect_aborts_once(Transactor& producer) {
    EXPECT_EQ(co_await producer.write("late"), ErrorCode::kInvalidProducerEpoch);
    EXPECT_EQ(co_await producer.send_offset("billing", 1), ErrorCode::kTransactionAbortable);
    EXPECT_EQ(co_await producer.commit(), ErrorCode::kTransactionAbortable);
    EXPECT_EQ(co_await producer.abort(), kAccepted);
    EXPECT_EQ(co_await producer.write("again"), kAccepted);
    EXPECT_EQ(co_await producer.commit(), kAccepted);
}

TEST(PairCoordinators, MembersAndOpenTransactionsContinueThroughSwitchovers) {
    ListeningPair().play([](ListeningPair& pair) -> Task<void> {
        Readers readers(pair);
        co_await readers.join();
        Transactor producer(pair, "mover");
        co_await producer.init();
        Texts committed;
        for (const std::string link : {"link", "back", "link"}) {
            const auto offset = std::ssize(committed) + 1;
            EXPECT_EQ(co_await producer.write("before"), kAccepted);
            EXPECT_EQ(co_await producer.send_offset("billing", offset), kAccepted);
            // The transaction's 10 s are over by the end of this.
            co_await pair.switch_over(link);
            co_await readers.expect_heartbeats(kAccepted);
            EXPECT_LT(co_await offset_at(*pair.clients, "billing"), offset);
            EXPECT_EQ(co_await producer.write(link), kAccepted);
            EXPECT_EQ(co_await producer.commit(), kAccepted);
            committed.insert(committed.end(), {"before", link});
            co_await pair.replicate();
            EXPECT_EQ(co_await offset_at(*pair.clients, "billing"), offset);
        }
        EXPECT_EQ(co_await pair.bench.read("source", kOrders), committed);
        const auto verdict = must(co_await verify_link(
            pair.bench.cluster("target"),
            pair.bench.cluster("source"),
            pair.link("back"),
            [](std::int64_t) {},
            pair.soon()
        ));
        EXPECT_EQ(verdict.different() + verdict.behind(), 0);
        EXPECT_EQ(verdict.partitions.size(), 6U)
            << "orders has 1, and the coordinator logs 1 and 4";
    });
}

// The fence arrives at every step of a transaction, also between its commit and its markers.
TEST(PairCoordinators, NoTransactionIsAbortedBySwitchoversUnderLoad) {
    ListeningPair().play([](ListeningPair& pair) -> Task<void> {
        constexpr std::size_t kProducers = 4;
        std::array<std::int64_t, kProducers> commits{};
        Texts committed;
        bool runs = true;
        const auto process = [&](std::size_t index) -> Task<void> {
            const std::string name = "processor-" + std::to_string(index);
            Transactor producer(pair, name);
            co_await producer.init();
            while (runs && !::testing::Test::HasFailure()) {
                const std::string text = name + "/" + std::to_string(++commits.at(index));
                EXPECT_EQ(co_await producer.write(text), kAccepted);
                EXPECT_EQ(co_await producer.send_offset(name, commits.at(index)), kAccepted);
                EXPECT_EQ(co_await producer.commit(), kAccepted);
                committed.push_back(text);
            }
        };
        runtime::TaskGroup load(pair.world());
        for (std::size_t i = 0; i < kProducers; ++i) load.spawn([&, i] { return process(i); });
        for (const char* link : {"link", "back", "link", "back"}) {
            co_await pair.bench.sleep(500ms);
            const auto plan =
                must(co_await plan_switchover(*pair.pool, pair.link(link), pair.soon()));
            const auto outcome = must(co_await run_switchover(*pair.pool, plan, 30s));
            EXPECT_TRUE(outcome.source_follows);
            EXPECT_LT(outcome.took, 3s);
        }
        runs = false;
        co_await load.join();
        co_await pair.replicate();
        EXPECT_GT(committed.size(), 100U);
        for (const char* cluster : {"source", "target"}) {
            Texts stored = co_await pair.bench.read(cluster, kOrders);
            std::ranges::sort(stored);
            std::ranges::sort(committed);
            EXPECT_EQ(stored, committed) << cluster;
        }
        for (std::size_t i = 0; i < kProducers; ++i)
            EXPECT_EQ(
                co_await offset_at(*pair.clients, "processor-" + std::to_string(i)), commits.at(i)
            );
    });
}

TEST(PairCoordinators, AfterALossClientsStartAnewAndTheSalvageHasWhatWasCommitted) {
    ListeningPair().play([](ListeningPair& pair) -> Task<void> {
        Readers readers(pair);
        co_await readers.join();
        Transactor open(pair, "open");
        Transactor lost(pair, "lost");
        co_await open.init();
        co_await lost.init();
        EXPECT_EQ(co_await open.write("never committed"), kAccepted);
        EXPECT_EQ(co_await open.send_offset("pending", 1), kAccepted);
        co_await commit_at(*pair.clients, "ahead", 7);  // as if its log were ahead of the topic's
        co_await pair.stop_mirror();
        EXPECT_EQ(co_await lost.write("lost"), kAccepted);
        EXPECT_EQ(co_await lost.commit(), kAccepted);
        co_await pair.lose_primary();

        co_await readers.expect_heartbeats(ErrorCode::kUnknownMemberId);
        EXPECT_EQ(co_await offset_at(*pair.clients, "ahead"), 1);
        EXPECT_EQ(co_await offset_at(*pair.clients, "pending"), -1);
        co_await pair.restart("source");
        co_await expect_aborts_once(open);
        co_await expect_aborts_once(lost);

        // The clean-up happens once.
        co_await readers.join();
        co_await commit_at(*pair.clients, "ahead", 4);
        co_await restart_broker(pair, "target");
        co_await readers.expect_heartbeats(kAccepted);
        EXPECT_EQ(co_await offset_at(*pair.clients, "ahead"), 4);

        const auto plan = must(co_await plan_rejoin(*pair.pool, pair.link("link"), pair.soon()));
        EXPECT_THAT(rejoin_plan_text(plan), ::testing::Not(::testing::HasSubstr("__pair")));
        EXPECT_EQ(must(co_await run_rejoin(*pair.pool, plan, pair.soon())).salvaged, 1);
        co_await pair.switch_over("back");
        co_await readers.expect_heartbeats(kAccepted);
        EXPECT_EQ(co_await pair.bench.read("source", kOrders), Texts({"again", "again"}));
    });
}

TEST(PairCoordinators, AfterALosslessFailoverTheOutageDoesNotCountAgainstAnyone) {
    ListeningPair().play([](ListeningPair& pair) -> Task<void> {
        Readers readers(pair);
        co_await readers.join();
        Transactor alive(pair, "alive");
        Transactor dead(pair, "dead");
        co_await alive.init();
        co_await dead.init();
        co_await commit_at(*pair.clients, "ahead", 1);
        EXPECT_EQ(co_await alive.write("before"), kAccepted);
        EXPECT_EQ(co_await alive.send_offset("ahead", 7), kAccepted);
        EXPECT_EQ(co_await dead.write("never committed"), kAccepted);
        co_await pair.replicate();
        co_await pair.set_running(pair.bench.broker("source"), false);
        co_await pair.bench.sleep(60s);
        kafka::AlterMirrorLinkRequest promote;
        promote.link_name = "link";
        promote.operation = kafka::kLinkPromote;
        promote.takes_authority = promote.lossless = true;
        const auto opened =
            must(co_await alter_link(*pair.pool, pair.link("link"), promote, pair.soon()));
        EXPECT_EQ(opened.promoted.size(), 1U) << "the coordinator logs are not shown";

        co_await pair.bench.sleep(15s);
        co_await restart_broker(pair, "target");
        co_await readers.expect_heartbeats(kAccepted);
        EXPECT_EQ(co_await alive.write("after"), kAccepted);
        EXPECT_EQ(co_await alive.commit(), kAccepted);
        co_await pair.bench.sleep(1s);
        EXPECT_EQ(co_await offset_at(*pair.clients, "ahead"), 1) << "7 is beyond the replica";
        co_await pair.bench.sleep(40s);
        EXPECT_EQ(co_await pair.bench.read("target", kOrders), Texts({"before", "after"}));
    });
}

TEST(PairCoordinators, AnAbortedSwitchoverChangesNothing) {
    ListeningPair().play([](ListeningPair& pair) -> Task<void> {
        Readers readers(pair);
        co_await readers.join();
        Transactor producer(pair, "mover");
        co_await producer.init();
        EXPECT_EQ(co_await producer.write("open"), kAccepted);
        co_await pair.stop_mirror();
        const Link& link = pair.link("link");
        must(co_await order_link(*pair.pool, link, kafka::kLinkSwitchOver, pair.soon()));
        kafka::AlterMirrorLinkRequest fence;
        fence.link_name = "link";
        fence.operation = kafka::kLinkFence;
        fence.authority_epoch = 1;
        fence.planned = true;
        fence.writer_cluster_id = "target";
        fence.scope = scope_of(pair.link("link"));
        must(co_await pair.bench.cluster("source").send_any(fence, pair.soon()));
        co_await pair.bench.sleep(10s);
        // Not even a forced rerun, after a run that has reached only the standby.
        must(co_await order_link(*pair.pool, link, kafka::kLinkCallOff, pair.soon()));
        must(co_await abort_switchover(*pair.pool, link, {.force = true}, pair.soon()));
        co_await readers.expect_heartbeats(kAccepted);
        EXPECT_EQ(co_await producer.commit(), kAccepted);
        EXPECT_EQ(co_await pair.bench.read("source", kOrders), Texts({"open"}));
    });
}

TEST(PairCoordinators, ClientsStartAnewAtAPrimaryThatAbandonsItsSuccessor) {
    ListeningPair().play([](ListeningPair& pair) -> Task<void> {
        Readers readers(pair);
        co_await readers.join();
        Transactor producer(pair, "mover");
        co_await producer.init();
        EXPECT_EQ(co_await producer.write("open"), kAccepted);
        const auto plan =
            must(co_await plan_switchover(*pair.pool, pair.link("link"), pair.soon()));
        kafka::AlterMirrorLinkRequest begin;
        begin.link_name = "link";
        begin.operation = kafka::kLinkSwitchOver;
        must(co_await alter_link(*pair.pool, plan.link, begin, pair.soon()));
        co_await pair.replicate();
        EXPECT_EQ(co_await producer.commit(), kAccepted);
        co_await pair.stop_mirror();
        co_await pair.lose_primary("back");
        co_await readers.expect_heartbeats(ErrorCode::kUnknownMemberId);
        co_await expect_aborts_once(producer);
        EXPECT_EQ(co_await pair.bench.read("source", kOrders), Texts({"again"}));
    });
}

TEST(PairCoordinators, AGroupMovesToThePairWithItsOffsetsWhenItsOldMembersHaveLeft) {
    ListeningPair().play([](ListeningPair& pair) -> Task<void> {
        client::ClusterClient& ordinary = pair.bench.cluster("source");
        co_await pair.write("source", kOrders, {"a", "b", "c"});
        for (const char* group : {"classic", "modern"}) co_await commit_at(ordinary, group, 1);
        EXPECT_EQ(co_await offset_at(*pair.clients, "classic"), 1);
        co_await commit_at(ordinary, "classic", 2);
        Readers old(pair, Through::kOrdinaryListener);
        co_await old.join();
        const Instant last_heartbeat = pair.world().now();
        Readers moved(pair);
        co_await moved.join();
        EXPECT_GT(pair.world().now() - last_heartbeat, 44s) << "it waits for the old sessions";

        co_await commit_at(ordinary, "classic", 3);
        co_await pair.switch_over("link");
        co_await moved.expect_heartbeats(kAccepted);
        EXPECT_EQ(co_await offset_at(*pair.clients, "classic"), 2);
        EXPECT_EQ(co_await offset_at(*pair.clients, "modern"), 1);
    });
}

TEST(PairCoordinators, TransactionsOnOrdinaryListenersWorkAndEndAtASwitchover) {
    ListeningPair().play([](ListeningPair& pair) -> Task<void> {
        Transactor old(pair, "mover", Through::kOrdinaryListener);
        Transactor moved(pair, "mover");
        co_await old.init();
        co_await moved.init();
        EXPECT_EQ(co_await old.write("old"), kAccepted);
        EXPECT_EQ(co_await old.commit(), kAccepted);
        EXPECT_EQ(co_await old.write("never committed"), kAccepted);
        EXPECT_EQ(co_await old.send_offset("pair:shop:billing", 1), ErrorCode::kInvalidGroupId);
        EXPECT_EQ(co_await moved.write("moved"), kAccepted);
        co_await pair.switch_over("link");
        EXPECT_EQ(co_await moved.commit(), kAccepted);
        co_await pair.replicate();
        EXPECT_EQ(co_await pair.bench.read("source", kOrders), Texts({"old", "moved"}));
    });
}

TEST(PairCoordinators, OperatorsManageThePairsGroupsOnOrdinaryListeners) {
    ListeningPair().play([](ListeningPair& pair) -> Task<void> {
        client::ClusterClient& source = pair.bench.cluster("source");
        client::ClusterClient& target = pair.bench.cluster("target");
        co_await pair.write("source", kOrders, {"a", "b"});
        co_await commit_at(*pair.clients, "billing", 2);
        co_await Transactor(pair, "mover").init();
        EXPECT_EQ(co_await groups_at(source), Texts({"pair:shop:billing"}));
        EXPECT_EQ(co_await groups_at(*pair.clients), Texts({"billing"}));
        co_await pair.switch_over("link");
        EXPECT_EQ(co_await groups_at(source), Texts());
        EXPECT_EQ(co_await groups_at(target), Texts({"pair:shop:billing"}));
        const auto transactions = must(co_await client::list_transactions(target, pair.soon()));
        EXPECT_EQ(transactions.at(0).transactional_id, "pair:shop:mover");

        EXPECT_EQ(co_await offset_at(target, "pair:shop:billing"), 2);
        co_await commit_at(target, "pair:shop:billing", 1);
        EXPECT_EQ(co_await offset_at(*pair.clients, "billing"), 1);
        client::Admin admin(target);
        const auto described = co_await admin.describe_group("pair:shop:billing", pair.soon());
        EXPECT_EQ(must(described).group_state, "Empty");
        must(co_await admin.delete_group("pair:shop:billing", pair.soon()));
        EXPECT_EQ(co_await offset_at(*pair.clients, "billing"), -1);
        for (const client::TopicInfo& topic : must(co_await admin.list_topics(pair.soon())))
            EXPECT_TRUE(topic.internal || !topic.name.starts_with("__pair.")) << topic.name;
    });
}

TEST(PairCoordinators, ALinkOutsideThePairReplicatesItsGroupsUnderTheirOwnNames) {
    ListeningPair().play([](ListeningPair& pair) -> Task<void> {
        co_await pair.stop_mirror();
        for (mirror::HalfConfig& half : pair.bench.mirror_config().halves) half.pair.clear();
        co_await pair.set_running(pair.bench.mirror(), true);
        client::ClusterClient& source = pair.bench.cluster("source");
        co_await pair.write("source", kOrders, {"a", "b"});
        co_await commit_at(source, "billing", 1);
        co_await commit_at(source, "pair:shop:billing", 2);
        co_await pair.replicate();
        EXPECT_EQ(co_await groups_at(pair.bench.cluster("target")), Texts({"billing"}));
        EXPECT_EQ(co_await offset_at(pair.bench.cluster("target"), "billing"), 2);
        const auto plan = co_await plan_switchover(*pair.pool, pair.link("link"), pair.soon());
        EXPECT_THAT(plan ? "" : plan.error().detail(), ::testing::HasSubstr("topology apply"));
    });
}

TEST(PairCoordinators, ThePairsFirstGroupDoesNotDelayASwitchover) {
    ListeningPair().play([](ListeningPair& pair) -> Task<void> {
        co_await pair.stop_mirror();
        // The mirror lists the group before it lists the pair's log.
        pair.bench.mirror_config().topic_interval = 3s;
        pair.bench.mirror_config().group_interval = 100ms;
        co_await pair.set_running(pair.bench.mirror(), true);
        co_await pair.write("source", kOrders, {"a"});
        co_await pair.bench.sleep(4s);
        co_await commit_at(*pair.clients, "billing", 1);
        co_await pair.bench.sleep(4s);
        const Instant began = pair.world().now();
        co_await pair.switch_over("link");
        EXPECT_LT(pair.world().now() - began, 15s) << "switch_over() sleeps for 10 s itself";
        EXPECT_EQ(co_await offset_at(*pair.clients, "billing"), 1);
    });
}

TEST(PairCoordinators, APairsMarkersDoNotReachOtherTopics) {
    ListeningPair().play([](ListeningPair& pair) -> Task<void> {
        client::ClusterClient& source = pair.bench.cluster("source");
        pair.super_users = {"User:ANONYMOUS"};
        co_await restart_broker(pair, "source");
        const TopicPartition outside{"private", PartitionId(0)};
        co_await pair.bench.create("source", outside.topic, 1);
        kafka::WriteTxnMarkersRequest request;
        auto& marker = request.markers.emplace_back();
        marker.producer_id = ProducerId(broker::kFirstDrawnProducerId);
        for (const TopicPartition& partition : {outside, kOrders})
            marker.topics.push_back({partition.topic, {partition.partition}});
        must(co_await source.send_any(request, pair.soon()));
        EXPECT_EQ(must(co_await log_range(source, outside, false, pair.soon())).to, Offset(0));
        EXPECT_EQ(must(co_await log_range(source, kOrders, false, pair.soon())).to, Offset(1));
    });
}

TEST(PairCoordinators, OffsetsSurviveWhereACopyHasAnotherTopicId) {
    ListeningPair().play([](ListeningPair& pair) -> Task<void> {
        co_await pair.write("source", kOrders, {"a", "b"});
        co_await commit_at(*pair.clients, "billing", 1);
        client::Admin standby(pair.bench.cluster("target"));
        must(co_await standby.delete_topic("orders", pair.soon()));
        co_await pair.bench.sleep(10s);
        co_await pair.switch_over("link");
        EXPECT_EQ(co_await offset_at(pair.bench.cluster("target"), "pair:shop:billing"), 1);
        co_await commit_at(pair.bench.cluster("target"), "pair:shop:billing", 2);
        co_await pair.switch_over("back");
        EXPECT_EQ(co_await offset_at(pair.bench.cluster("source"), "pair:shop:billing"), 2);
    });
}

}  // namespace
}  // namespace sealane::topology::testing
