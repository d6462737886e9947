// A producer that the partition does not know retries two batches. The cause of their refusal ends
// between the two requests of one retry.

#include "tests/unit/broker/replication/one_topic_cluster.hpp"

namespace sealane::broker {
namespace {

// The parameter is the first sequence: the producer is new, or was forgotten.
class ProduceOrderTest : public OneTopicCluster, public testing::WithParamInterface<std::int32_t> {
 protected:
    ErrorCode send(std::size_t to, std::int32_t batch, std::size_t value_bytes = 1) {
        kafka::RecordBatchBuilder builder(
            {.producer_id = ProducerId(7),
             .producer_epoch = ProducerEpoch(0),
             .base_sequence = GetParam() + batch}
        );
        EXPECT_TRUE(builder.add(
            kafka::text_record("k", std::string(value_bytes, 'v'), client_world_.wall())
        ));
        return produce_batch(to, std::move(builder).build()->bytes());
    }
    void expect_refusals(std::size_t at) {
        for (const std::int32_t batch : {0, 1, 0, 1, 0})
            EXPECT_NE(send(at, batch), ErrorCode::kNone);
    }
    void expect_recovery_in_order(std::size_t at) {
        ASSERT_TRUE(run_until([&] { return leader() == at; }));
        ASSERT_EQ(produce(at), ErrorCode::kNone);
        const Offset end = replica(at)->log_end();
        EXPECT_EQ(send(at, 1), ErrorCode::kNotEnoughReplicas);
        EXPECT_EQ(send(at, 0), ErrorCode::kNone);
        EXPECT_EQ(send(at, 1), ErrorCode::kNone);
        EXPECT_EQ(replica(at)->log_end(), end + 2);
    }
};

TEST_P(ProduceOrderTest, AFullDiskRecovers) {
    create_topic(1);
    fill(leader());
    expect_refusals(leader());
    free(leader());
    for (int i = 0; i < 3; ++i) EXPECT_EQ(send(leader(), 1), ErrorCode::kNotEnoughReplicas);
    expect_recovery_in_order(leader());
}

TEST_P(ProduceOrderTest, TheBrokerRestarts) {
    create_topic(1);
    const std::size_t at = leader();
    fill(at);
    expect_refusals(at);
    kill(at);
    free(at);
    start(at);
    wait_serving(at);
    expect_recovery_in_order(at);
}

TEST_P(ProduceOrderTest, TheIsrShrinksAndGrows) {
    configs_["min.insync.replicas"] = "3";
    create_topic();
    const std::size_t at = leader();
    const std::size_t follower = (at + 1) % 3;
    EXPECT_EQ(send(at, 1), ErrorCode::kNotEnoughReplicas);
    stop(follower);
    ASSERT_TRUE(run_until([&] { return !in_sync_as_seen(at, follower); }));
    expect_refusals(at);
    start(follower);
    ASSERT_TRUE(run_until([&] { return in_sync_as_seen(at, follower); }));
    expect_recovery_in_order(at);
}

TEST_P(ProduceOrderTest, TheLeadershipLeavesAndReturns) {
    create_topic(2);
    const std::size_t at = leader();
    EXPECT_EQ(send(at, 1), ErrorCode::kNotEnoughReplicas);
    fill(at);
    (void)produce(at);
    ASSERT_TRUE(run_until([&] { return leader() < 3 && leader() != at; }));
    const std::size_t other = leader();
    free(at);
    expect_refusals(at);
    ASSERT_TRUE(run_until([&] { return in_sync_as_seen(other, at); }));
    fill(other);
    (void)produce(other);
    expect_recovery_in_order(at);
}

TEST_P(ProduceOrderTest, ABatchThatIsRefusedPermanentlyDoesNotBlockItsProducer) {
    configs_["max.message.bytes"] = "1000";
    create_topic(1);
    EXPECT_EQ(send(leader(), 0, 2000), ErrorCode::kMessageTooLarge);
    EXPECT_EQ(send(leader(), 1), ErrorCode::kNotEnoughReplicas) << "Java splits it and retries";
    EXPECT_EQ(send(leader(), 1), ErrorCode::kNone);
}

INSTANTIATE_TEST_SUITE_P(FirstSequences, ProduceOrderTest, testing::Values(0, 500));

}  // namespace
}  // namespace sealane::broker
