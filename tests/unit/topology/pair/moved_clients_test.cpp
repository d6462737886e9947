// What clients that still run find at the other cluster after a switchover or failover.
#include "common/kafka/messages/consumer_groups.hpp"
#include "common/kafka/messages/offsets.hpp"
#include "common/kafka/messages/producers.hpp"
#include "common/kafka/messages/transactions.hpp"
#include "common/kafka/records/record_batch_builder.hpp"
#include "tests/unit/topology/pair/pair_bench.hpp"

namespace sealane::topology::testing {
namespace {

Task<Uuid> id_of_orders(PairBench& pair, std::string cluster) {
    client::Admin admin(pair.bench.cluster(cluster));
    co_return must(co_await admin.describe_topic("orders", pair.soon())).id;
}

// Speaks transaction.version 2 with clusters of one broker.
class MovingProducer {
 public:
    explicit MovingProducer(PairBench& pair) : pair_(pair) {}

    Task<void> init(std::string cluster) {
        kafka::InitProducerIdRequest request;
        request.transactional_id = "mover";
        request.transaction_timeout_ms = 60'000;
        const auto response = co_await ask(cluster, request, [](auto& r) { return r.error_code; });
        id_ = response.producer_id;
        epoch_ = response.producer_epoch;
    }
    Task<ErrorCode> write(std::string cluster, std::string text) {
        kafka::RecordBatchBuilder builder(
            {.transactional = true,
             .producer_id = id_,
             .producer_epoch = epoch_,
             .base_sequence = sequence_++}
        );
        const auto value = BufferSlice::copy_of(text);
        EXPECT_TRUE(builder.add(pair_.world().wall(), std::nullopt, value.view()));
        kafka::ProduceRequest request;
        request.transactional_id = "mover";
        request.acks = -1;
        request.timeout_ms = 5000;
        auto& topic = request.topic_data.emplace_back();
        topic.topic_id = co_await id_of_orders(pair_, "source");
        topic.partition_data.emplace_back().records = std::move(builder).build()->bytes();
        const auto error_of = [](auto& response) {
            return response.responses.at(0).partition_responses.at(0).error_code;
        };
        const auto response = co_await ask(cluster, request, error_of);
        co_return error_of(response);
    }
    Task<ErrorCode> end(std::string cluster, bool commit) {
        kafka::EndTxnRequest request;
        request.transactional_id = "mover";
        request.producer_id = id_;
        request.producer_epoch = epoch_;
        request.committed = commit;
        const auto response = co_await ask(cluster, request, [](auto& r) { return r.error_code; });
        if (response.error_code != ErrorCode::kNone) co_return response.error_code;
        id_ = response.producer_id;
        epoch_ = response.producer_epoch;
        sequence_ = 0;
        co_return ErrorCode::kNone;
    }

 private:
    template <class Request, class ErrorOf>
    Task<typename Request::Response> ask(std::string cluster, Request request, ErrorOf error_of) {
        for (;;) {
            auto response =
                must(co_await pair_.bench.cluster(cluster).send_any(request, pair_.soon()));
            const ErrorCode error = error_of(response);
            if (!is_retriable(error) && error != ErrorCode::kConcurrentTransactions)
                co_return response;
            co_await pair_.bench.sleep(100ms);
        }
    }

    PairBench& pair_;
    ProducerId id_;
    ProducerEpoch epoch_;
    std::int32_t sequence_ = 0;
};

TEST(MovedClients, ATopicKeepsItsIdThroughFailoverRejoinAndFailback) {
    PairBench().run([](PairBench& pair) -> Task<void> {
        co_await pair.bench.create("source", "orders", 1);
        const Uuid id = co_await id_of_orders(pair, "source");
        co_await pair.write("source", kOrders, {"a"});
        co_await pair.stop_mirror();
        co_await pair.write("source", kOrders, {"lost"});
        co_await pair.fail_over();
        EXPECT_EQ(co_await id_of_orders(pair, "target"), id);
        co_await pair.write("target", kOrders, {"b"});
        co_await pair.rejoin();
        co_await pair.switch_over("back");
        EXPECT_EQ(co_await id_of_orders(pair, "source"), id);
        EXPECT_EQ(co_await pair.read("source", kOrders), Texts({"a", "b"}));
    });
}

TEST(MovedClients, ADeletedCopyIsReplacedUnderAnotherIdAndStillFailsOver) {
    PairBench().run([](PairBench& pair) -> Task<void> {
        co_await pair.bench.create("source", "orders", 1);
        co_await pair.write("source", kOrders, {"a"});
        co_await pair.replicate();
        client::Admin standby(pair.bench.cluster("target"));
        must(co_await standby.delete_topic("orders", pair.soon()));
        co_await pair.bench.sleep(10s);
        EXPECT_NE(co_await id_of_orders(pair, "target"), co_await id_of_orders(pair, "source"));
        co_await pair.switch_over("link");
        co_await pair.write("target", kOrders, {"b"});
        co_await pair.switch_over("back");
        EXPECT_EQ(co_await pair.read("source", kOrders), Texts({"a", "b"}));
    });
}

TEST(MovedClients, AMemberOfAGroupThatIsUnknownHereIsToldToRejoin) {
    PairBench().run([](PairBench& pair) -> Task<void> {
        co_await pair.bench.create("source", "orders", 1);
        co_await pair.switch_over("link");
        client::ClusterClient& target = pair.bench.cluster("target");
        must(co_await client::commit_offsets(
            target, "copied", {{kOrders, {Offset(0), kNoLeaderEpoch, ""}}}, {}, pair.soon()
        ));
        for (const char* group : {"copied", "unknown"}) {
            kafka::ConsumerGroupHeartbeatRequest heartbeat;
            heartbeat.group_id = group;
            heartbeat.member_id = "AAAAAAAAAAAAAAAAAAAAAw";
            heartbeat.member_epoch = 4;
            const auto response = must(co_await target.send_any(heartbeat, pair.soon()));
            EXPECT_EQ(response.error_code, ErrorCode::kUnknownMemberId) << group;
        }
        kafka::OffsetCommitRequest commit;
        commit.group_id = "unknown";
        commit.member_id = "AAAAAAAAAAAAAAAAAAAAAw";
        commit.generation_id_or_member_epoch = decltype(commit.generation_id_or_member_epoch){4};
        auto& topic = commit.topics.emplace_back();
        topic.name = "orders";
        topic.topic_id = co_await id_of_orders(pair, "target");
        topic.partitions.emplace_back();
        const auto response = must(co_await target.send_any(commit, pair.soon()));
        EXPECT_EQ(response.topics.at(0).partitions.at(0).error_code, ErrorCode::kUnknownMemberId);
    });
}

TEST(MovedClients, ATransactionalProducerAbortsOnceAtEachNewPrimary) {
    PairBench().run([](PairBench& pair) -> Task<void> {
        co_await pair.bench.create("source", "orders", 1);
        co_await pair.replicate();
        MovingProducer producer(pair);
        co_await producer.init("source");
        std::string primary = "source";
        Texts committed;
        for (const std::string link : {"link", "back", "link"}) {
            EXPECT_EQ(co_await producer.write(primary, "open"), ErrorCode::kNone);
            co_await pair.switch_over(link);
            primary = pair.link(link).to.value;
            EXPECT_EQ(co_await producer.write(primary, "late"), ErrorCode::kInvalidProducerEpoch);
            EXPECT_EQ(co_await producer.end(primary, true), ErrorCode::kTransactionAbortable);
            EXPECT_EQ(co_await producer.end(primary, false), ErrorCode::kNone);
            EXPECT_EQ(co_await producer.write(primary, link), ErrorCode::kNone);
            EXPECT_EQ(co_await producer.end(primary, true), ErrorCode::kNone);
            committed.push_back(link);
        }
        co_await pair.replicate();
        EXPECT_EQ(co_await pair.bench.read("source", kOrders), committed);
    });
}

}  // namespace
}  // namespace sealane::topology::testing
