// Throttles and quotas slow down what they are set for, and stop nothing.

#include "broker/replication/catch_up_throttle.hpp"
#include "common/kafka/messages/log_dirs.hpp"
#include "common/kafka/messages/quotas.hpp"
#include "common/kafka/messages/reassignments.hpp"
#include "tests/unit/broker/app/operated_cluster.hpp"

namespace sealane::broker {
namespace {

constexpr std::size_t kBatchBytes = 10'000;
constexpr std::size_t kThrottleRate = 20'000;
constexpr int kBacklog = 100;  // batches: 50 s at that rate

// The parameter is the side of the throttle: "leader" or "follower".
class Throttles : public OperatedCluster, public testing::WithParamInterface<std::string> {
 protected:
    void set_rate(std::size_t rate) {
        set(kBrokerResource, "", GetParam() + ".replication.throttled.rate", std::to_string(rate));
    }
    void list(const std::string& topic, const std::string& replicas) {
        set(kTopicResource, topic, GetParam() + ".replication.throttled.replicas", replicas);
    }
    // Broker 3 misses the backlog of each topic, and returns under the throttle.
    void fall_behind(const std::vector<std::string>& topics) {
        stop(2);
        for (const std::string& topic : topics) write(topic, kBacklog, kBatchBytes);
        set_rate(kThrottleRate);
        start(2);
        wait_serving(2);
    }
    std::size_t copied(const std::string& topic) {
        const PartitionPtr late = replica(2, topic);
        return late == nullptr ? 0 : late->log().size_bytes();
    }
    void expect_rate_for(const std::string& topic, std::size_t seconds) {
        const std::size_t before = copied(topic);
        pass(std::chrono::seconds(seconds));
        EXPECT_GT(copied(topic) - before, (seconds - 2) * kThrottleRate);
        EXPECT_LT(copied(topic) - before, (seconds + 2) * kThrottleRate);
    }
};

TEST_P(Throttles, CopyingKeepsToTheRateAndARaisedRateAppliesAtOnce) {
    start_all(3);
    create("orders", {{1, 2, 3}});
    list("orders", "*");
    fall_behind({"orders"});
    EXPECT_LT(copied("orders"), 3 * kThrottleRate);
    expect_rate_for("orders", 10);
    set_rate(1);
    pass(3s);
    set_rate(1'000'000'000);
    EXPECT_TRUE(run_until([&] { return in_sync("orders") == 3; }, 3s));
}

TEST_P(Throttles, ReplicasThatAreNotListedAreNotHeldBack) {
    start_all(3);
    for (const char* topic : {"listed", "others", "unlisted"}) create(topic, {{1, 2, 3}});
    list("listed", "0:1,0:3");
    list("others", "10:1,0:13,0:2,1:3");
    fall_behind({"listed", "others", "unlisted"});
    EXPECT_TRUE(run_until([&] { return in_sync("unlisted") == 3 && in_sync("others") == 3; }, 3s));
    // The long polls of the topics that are in sync now do not slow the listed one down further.
    expect_rate_for("listed", 10);
    list("listed", "0:2");
    EXPECT_TRUE(run_until([&] { return in_sync("listed") == 3; }, 3s));
}

TEST_P(Throttles, WithoutAListTheRateBoundsAReassignment) {
    start_all(3);
    create("orders", {{1, 2}});
    write("orders", kBacklog, kBatchBytes);
    set_rate(kThrottleRate);
    kafka::AlterPartitionReassignmentsRequest request;
    request.topics.push_back({"orders", {{PartitionId(0), std::vector{BrokerId(1), BrokerId(3)}}}});
    ASSERT_EQ(ask(0, request).responses.at(0).partitions.at(0).error_code, ErrorCode::kNone);
    expect_rate_for("orders", 10);
    EXPECT_TRUE(run_until([&] { return !state(0, "orders")->is_reassigning(); }));
}

TEST_P(Throttles, WithoutAListTheRateBoundsAReplacedBroker) {
    start_all(3);
    create("orders", {{1, 2, 3}});
    write("orders", kBacklog, kBatchBytes);
    set_rate(kThrottleRate);
    kill(2);
    nodes_[2]->disk.wipe();
    start(2);
    wait_serving(2);
    expect_rate_for("orders", 10);
    EXPECT_TRUE(run_until([&] { return in_sync("orders") == 3; }));
}

TEST_P(Throttles, TheRateBoundsTheRebuildOfOneDiskOrOfAll) {
    make(3);
    nodes_[2]->config.disks.log_dirs = {"/data", "/a"};
    nodes_[2]->config.disks.cordoned = {"/data"};
    simulation::Disk& second = nodes_[2]->disk.mount("/a");
    start_nodes();
    create("orders", {{1, 2, 3}});
    write("orders", kBacklog, kBatchBytes);
    set_rate(kThrottleRate);
    for (const bool loses_all : {true, false}) {
        SCOPED_TRACE(loses_all);
        kill(2);
        second.wipe();
        if (loses_all) nodes_[2]->disk.wipe();
        start(2);
        wait_serving(2);
        if (!loses_all) {
            pass(1s);
            ASSERT_EQ(ask(2, kafka::AlterReplicaLogDirsRequest{{}, "/a", true}).reason, "");
        }
        expect_rate_for("orders", 10);
        ASSERT_TRUE(run_until([&] { return in_sync("orders") == 3; }));
        pass(1s);
        const auto image = services(0).metadata.image();
        EXPECT_FALSE(
            is_follower_throttled(*image, *image->topic("orders"), PartitionId(0), BrokerId(3))
        );
    }
}

INSTANTIATE_TEST_SUITE_P(EitherSide, Throttles, testing::Values("leader", "follower"));

class ReadQuota : public OperatedCluster {
 protected:
    // Seconds that a consumer with large fetches takes to read the topic under the quota.
    double seconds_to_read(Offset end, double rate) {
        kafka::AlterClientQuotasRequest quota;
        auto& entry = quota.entries.emplace_back();
        entry.entity.push_back({"client-id", "test"});
        entry.ops.push_back({"consumer_byte_rate", rate, false});
        EXPECT_EQ(ask(0, quota).entries.at(0).error_code, ErrorCode::kNone);
        const Instant began = client_world_.now();
        Offset next(0);
        for (int fetches = 0; next < end && fetches < 1000; ++fetches) {
            const auto answer = ask(0, fetch_request("bills", next));
            for (const auto& topic : answer.responses) {
                const BufferSlice records = topic.partitions.at(0).records->joined();
                for (ByteView rest = records.view(); !rest.empty(); next = next + 1)
                    rest = rest.subspan(kafka::RecordBatchView::parse(rest)->size());
            }
            pass(std::chrono::milliseconds(answer.throttle_time_ms));
        }
        EXPECT_EQ(next, end);
        return std::chrono::duration<double>(client_world_.now() - began).count();
    }
    void start_with(int batches) {
        make(1);
        nodes_[0]->config.cluster.broker_principals.clear();  // nodes have no quotas
        start_nodes();
        create("bills", {{1}});
        write("bills", batches, kBatchBytes);
    }
};

TEST_F(ReadQuota, AFetchLargerThanTheWindowIsTrimmed) {
    start_with(200);
    // 2 MB at 30 kB/s are 67 s, of which the window grants the first 10 s at once.
    const double seconds = seconds_to_read(Offset(200), 30'000);
    EXPECT_GT(seconds, 50);
    EXPECT_LT(seconds, 80);
}

TEST_F(ReadQuota, ABatchLargerThanTheWindowIsDeliveredAndPaidFor) {
    start_with(3);
    const double seconds = seconds_to_read(Offset(3), 200);
    EXPECT_GT(seconds, 100);
    EXPECT_LT(seconds, 160);
}

}  // namespace
}  // namespace sealane::broker
