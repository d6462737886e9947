// What clients see of a record that a replica in the ISR has written but not yet synced.

#include "common/kafka/messages/list_offsets.hpp"
#include "common/kafka/messages/topics.hpp"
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

class SlowOnlyReplica : public ReplicationTest {
 protected:
    void SetUp() override {
        start_all(1);
        create_topic({}, 1, 1);
        write(1);
    }
    void TearDown() override { stop_asking(); }
    runtime::Task<void> write_unsynced(Duration sync_latency) {
        nodes_[0]->disk.faults.sync_latency = sync_latency;
        (void)co_await ask(0, produce(0, 1));
        EXPECT_EQ(replica(0)->log_end(), Offset(2));
        EXPECT_EQ(durable_end(), Offset(1));
    }
    runtime::Task<Offset> end_offset() {
        kafka::ListOffsetsRequest request;
        request.replica_id = kNoBroker;
        auto& topic = request.topics.emplace_back();
        topic.name = kTopic;
        topic.partitions.emplace_back().timestamp = kafka::kLatestTimestamp;
        co_return (co_await ask(0, request)).topics.at(0).partitions.at(0).offset;
    }
    Offset durable_end() { return replica(0)->log().durable_offset(); }
};

TEST_F(SlowOnlyReplica, TheEndOffsetCoversAnAcknowledgedWriteAfterItsSync) {
    run([&]() -> runtime::Task<void> {
        co_await write_unsynced(100ms);
        const Offset end = co_await end_offset();
        EXPECT_EQ(end, Offset(2));
        EXPECT_EQ(durable_end(), Offset(2));
    });
}

TEST_F(SlowOnlyReplica, TheEndOffsetLeavesOutAWriteWhoseSyncStalls) {
    run([&]() -> runtime::Task<void> {
        co_await write_unsynced(2s);
        const Offset end = co_await end_offset();
        EXPECT_EQ(end, Offset(1));
    });
}

TEST_F(SlowOnlyReplica, AnAcknowledgedWriteCanBeDeletedAtOnce) {
    run([&]() -> runtime::Task<void> {
        co_await write_unsynced(100ms);
        kafka::DeleteRecordsRequest request;
        auto& topic = request.topics.emplace_back();
        topic.name = kTopic;
        topic.partitions.emplace_back().offset = Offset(2);
        const auto response = co_await ask(0, request);
        EXPECT_EQ(response.topics.at(0).partitions.at(0).low_watermark, Offset(2));
    });
}

}  // namespace
}  // namespace sealane::broker
