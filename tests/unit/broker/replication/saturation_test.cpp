// The warnings about a saturated disk and a saturated shard 0, on real brokers in virtual time.

#include "broker/app/saturation_watch.hpp"
#include "common/client/admin_cluster.hpp"
#include "tests/unit/broker/replication/one_topic_cluster.hpp"

namespace sealane::broker {
namespace {

class SaturationTest : public OneTopicCluster {
 protected:
    SaturationTest() { configs_.clear(); }

    void write_for(Duration time, Duration sync_latency) {
        for (const auto& node : nodes_) node->disk.faults.sync_latency = sync_latency;
        const Instant end = client_world_.now() + time;
        while (client_world_.now() < end) {
            ASSERT_EQ(produce(leader()), ErrorCode::kNone);
            simulator_.run_for(200ms);
        }
    }
    // The kinds that `cluster health` gets from the leader.
    std::string reported() {
        std::string kinds;
        run([&]() -> runtime::Task<void> {
            client::ClusterClient cluster(client_world_, client_options());
            client::ClusterAdmin admin(cluster);
            const auto all = co_await admin.conditions(
                nodes_[leader()]->config.node_id, client_world_.now() + 20s
            );
            co_await cluster.stop();
            for (const auto& one : all.value()) kinds += one.kind;
        });
        return kinds;
    }
};

TEST_F(SaturationTest, OnlyALastingWaitForTheDiskIsReported) {
    create_topic();
    write_for(20s, 300ms);
    EXPECT_EQ(reported(), "");
    write_for(40s, 300ms);
    EXPECT_EQ(reported(), "disk-saturated");
    write_for(20s, 1ms);
    EXPECT_EQ(reported(), "disk-saturated") << "a short relief does not clear it";
    write_for(20s, 1ms);
    EXPECT_EQ(reported(), "");
}

TEST_F(SaturationTest, ItAffectsNeitherReadinessNorAnOlderCommandLine) {
    create_topic();
    write_for(60s, 300ms);
    EXPECT_TRUE(all_ready());
    run([&]() -> runtime::Task<void> {
        const auto response = co_await peers_.send_to(
            runtime::Endpoint{host(leader()), kPort, ""},
            PeerLane::kController,
            kafka::DescribeLogDirsRequest{},
            client_world_.now() + 20s
        );
        EXPECT_TRUE(response.value().conditions.empty());
        EXPECT_EQ(response.value().warnings.size(), 1U);
    });
}

TEST_F(SaturationTest, ShardZeroIsReportedAboveNinetyPercent) {
    create_topic();
    const DiskTimer idle;
    SaturationWatch watch(services(0), idle);
    const auto kind_after = [&watch](int samples, Duration elapsed, Duration cpu_time) {
        for (int i = 0; i < samples; ++i) watch.observe(elapsed, cpu_time);
        std::vector<SaturationWatch::Condition> all;
        watch.add_conditions(all);
        return all.empty() ? "" : all[0].kind;
    };
    EXPECT_EQ(kind_after(60, 1s, 850ms), "");
    EXPECT_EQ(kind_after(60, 2s, 1s), "") << "late samples cover more time";
    EXPECT_EQ(kind_after(44, 1s, 950ms), "");
    EXPECT_EQ(kind_after(1, 1s, 950ms), "shard-saturated");
    EXPECT_EQ(kind_after(31, 1s, 100ms), "");
}

}  // namespace
}  // namespace sealane::broker
