// What clients see of a record that a follower in the ISR has written but not yet synced.

#include "tests/unit/broker/replication/replication_fixture.hpp"

namespace sealane::broker {
namespace {

class SlowFollower : public ReplicationTest {
 protected:
    static constexpr Duration kSyncLatency = 2s;

    void SetUp() override {
        start_all(3);
        create_topic();
        write(1);
        // A slow disk on the controller would cause an election.
        while (slow_ == leader() || slow_ == controller()) ++slow_;
        nodes_[slow_]->disk.faults.sync_latency = kSyncLatency;
    }
    void TearDown() override {
        EXPECT_EQ(in_sync(leader()), 3U);
        stop_asking();
    }
    Offset durable_end() { return replica(slow_)->log().durable_offset(); }

    std::size_t slow_ = 0;
};

TEST_F(SlowFollower, AProducerIsAcknowledgedOnlyAfterTheSync) {
    write(1);
    EXPECT_EQ(durable_end(), Offset(2));
}

TEST_F(SlowFollower, AConsumerReceivesOnlyTheRecordsBelowTheHighWatermark) {
    run([&]() -> runtime::Task<void> {
        const auto before = co_await ask(leader(), fetch(leader(), Offset(0)));
        (void)co_await ask(leader(), produce(leader(), 1));
        const auto after = co_await ask(leader(), fetch(leader(), Offset(0)));
        const auto bytes = [](const kafka::FetchResponse& response) {
            return response.responses.at(0).partitions.at(0).records.value().size();
        };
        EXPECT_GT(bytes(before), 0U);
        EXPECT_EQ(bytes(after), bytes(before));
    });
    EXPECT_EQ(replica(leader())->log_end(), Offset(2));
    EXPECT_EQ(durable_end(), Offset(1));
}

}  // namespace
}  // namespace sealane::broker
