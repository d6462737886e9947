// Background tasks finish under load and across restarts, and a repair costs what the damage costs.

#include "broker/log/directory/upkeep.hpp"

#include "broker/log/segment/segment_name.hpp"
#include "tests/unit/broker/app/operated_cluster.hpp"

namespace sealane::broker {
namespace {

class UpkeepCluster : public OperatedCluster {
 protected:
    static constexpr std::size_t kRecordBytes = 10'000;
    static constexpr std::size_t kSegment = 41'000;  // four batches

    void fill(const std::vector<std::int32_t>& replicas, int segments) {
        create("t", {replicas}, {{"segment.bytes", std::to_string(kSegment)}});
        // Closing a log replays its journal, which would repair recent batches by itself.
        write("t", 4 * segments, kRecordBytes);
        pass(30s);
    }
    std::shared_ptr<simulation::Inode> segment(std::size_t node, int index) {
        const std::string name = "/data/t-0/" + segment_file_name(Offset(4 * index), kLogSuffix);
        return nodes_[node]->disk.open(name, runtime::OpenMode::kRead).value_or(nullptr);
    }
    double metric(std::size_t node, std::string_view wanted) {
        struct Sum final : runtime::MetricSink {
            void counter(
                std::string_view name, std::string_view, double value, runtime::MetricLabels
            ) override {
                values[std::string(name)] += value;
            }
            void gauge(
                std::string_view name, std::string_view help, double value, runtime::MetricLabels
            ) override {
                counter(name, help, value, {});
            }
            std::map<std::string, double> values;
        } sum;
        for (const auto& part : nodes_[node]->broker->metrics()) part.collect(sum);
        return sum.values.at("sealane_" + std::string(wanted));
    }
    bool reports(std::size_t node, std::string_view kind) {
        return std::ranges::any_of(services(node).conditions(), [kind](const auto& one) {
            return one.kind == kind;
        });
    }
    // For conditions that are too costly to test after every event.
    bool within_a_minute(const std::function<bool()>& holds) {
        for (int second = 0; second < 60 && !holds(); ++second) pass(1s);
        return holds();
    }
    Duration age(std::size_t node, UpkeepTask task) {
        return services(node).partitions.directory().upkeep().age(task);
    }
    void start_scrubbing(std::size_t count) {
        make(count);
        for (const auto& node : nodes_) node->config.cluster.scrub_interval = 10s;
        start_nodes();
    }
};

// The parameter is the number of segments.
class UpkeepAtSize : public UpkeepCluster, public testing::WithParamInterface<int> {};

TEST_P(UpkeepAtSize, ABadBitCostsOneSegment) {
    start_scrubbing(3);
    fill({1, 2, 3}, GetParam());
    struct Flip {
        std::size_t node;
        int segment;
        std::size_t at;
    };
    // A record, a base offset, a length at the leader, a leader epoch, and the log's last batch.
    for (const Flip flip :
         {Flip{2, 1, 15'000},
          Flip{1, 0, 7},
          Flip{0, 2, 10},
          Flip{2, 3, 15},
          Flip{2, GetParam() - 1, 40'000}}) {
        SCOPED_TRACE(flip.at);
        const auto intact = segment(flip.node, flip.segment)->bytes();
        const auto other = segment(flip.node, 4);
        const std::uint64_t used = nodes_[flip.node]->disk.used();
        const double fetched = metric(flip.node, "replication_fetched_bytes_total");
        const double repaired = metric(flip.node, "replication_repaired_total");
        segment(flip.node, flip.segment)->flip_bit(flip.at);
        ASSERT_TRUE(within_a_minute([&] {
            return metric(flip.node, "replication_repaired_total") > repaired && in_sync("t") == 3;
        }));
        EXPECT_TRUE(segment(flip.node, flip.segment)->bytes() == intact);
        EXPECT_EQ(segment(flip.node, 4), other);
        EXPECT_LT(nodes_[flip.node]->disk.used(), used + kSegment);
        EXPECT_EQ(metric(flip.node, "replication_fetched_bytes_total"), fetched);
        EXPECT_LT(replica(flip.node, "t")->log().figures().recovered_bytes, kSegment);
    }
    write("t", 1);
}

TEST_P(UpkeepAtSize, TheScrubFinishesUnderFasterWritesAndRestarts) {
    make(1);
    start_nodes();
    fill({1}, GetParam());
    pass(60s);
    const auto size = static_cast<double>(replica(0, "t")->log().size_bytes());
    nodes_[0]->config.cluster.scrub_interval = 10s;
    nodes_[0]->config.cluster.scrub_bytes = static_cast<std::int64_t>(size / 60);
    double read = 0;
    int restarts = 0;
    for (; restarts < 10 && age(0, UpkeepTask::kScrub) > 20s; ++restarts) {
        stop(0);
        start_nodes();
        pass(15s);
        write("t", 2 * GetParam(), kRecordBytes);
        read += metric(0, "replication_scrubbed_bytes_total");
    }
    EXPECT_GT(restarts, 2);
    EXPECT_LT(restarts, 7);
    EXPECT_GE(read, size);
    EXPECT_LT(read, 1.5 * size);
}

TEST_P(UpkeepAtSize, CleaningsFinishOnAllReplicasWhileRetentionDeletes) {
    const std::size_t size = kSegment * static_cast<std::size_t>(GetParam());
    make(2);
    for (const auto& node : nodes_) {
        node->config.retention_check_interval = 1s;
        node->config.cleaner.backoff = 1s;
        node->config.cleaner.io_bytes_per_second = static_cast<std::int64_t>(size / 10);
    }
    start_nodes();
    fill({1, 2}, GetParam());
    set(kTopicResource, "t", "retention.bytes", std::to_string(size));
    set(kTopicResource, "t", "cleanup.policy", "compact,delete");
    EXPECT_TRUE(within_a_minute([&] {
        write("t", 1, kRecordBytes);
        return replica(0, "t")->log().figures().cleanings > 0 &&
               replica(1, "t")->log().figures().cleanings > 0;
    }));
    for (const std::size_t node : {0U, 1U}) {
        EXPECT_EQ(segment(node, 0), nullptr);
        EXPECT_LT(age(node, UpkeepTask::kCompaction), 10s);
        EXPECT_LT(age(node, UpkeepTask::kRetention), 3s);
    }
}

INSTANTIATE_TEST_SUITE_P(Segments, UpkeepAtSize, testing::Values(8, 80));

TEST_F(UpkeepCluster, AWholeCopyWaitsUntilItFits) {
    start_scrubbing(3);
    fill({1, 2, 3}, 100);
    simulation::Disk& disk = nodes_[2]->disk;
    disk.faults.capacity = disk.used() + (90 * kSegment);
    segment(2, 1)->truncate(0);
    ASSERT_TRUE(within_a_minute([&] { return reports(2, "repair-lacks-space"); }));
    EXPECT_EQ(metric(2, "replication_rebuilt_total"), 0);
    disk.faults.capacity = simulation::Disk::kNoLimit;
    EXPECT_TRUE(within_a_minute([&] { return in_sync("t") == 3; }));
    EXPECT_FALSE(reports(2, "repair-lacks-space"));
}

TEST_F(UpkeepCluster, AnOverduePassIsReportedAcrossRestartsUntilItCompletes) {
    make(1);
    nodes_[0]->config.cluster.scrub_interval = 60s;
    nodes_[0]->config.cluster.scrub_bytes = 1024;
    start_nodes();
    fill({1}, 110);
    pass(3600s);
    EXPECT_FALSE(reports(0, "upkeep-overdue"));
    pass(200s);
    kill(0);
    start_nodes();
    EXPECT_TRUE(within_a_minute([&] { return reports(0, "upkeep-overdue"); }));
    EXPECT_EQ(metric(0, "log_upkeep_overdue"), 1);
    set(kBrokerResource, "", "sealane.scrub.bytes.per.second", "1000000");
    EXPECT_TRUE(within_a_minute([&] { return !reports(0, "upkeep-overdue"); }));
}

TEST_F(UpkeepCluster, NewTopicsPreferBrokersWithFreeSpace) {
    make(3);
    nodes_[2]->disk.faults.capacity = 200U << 20U;
    start_nodes();
    pass(15s);
    for (int i = 0; i < 20; ++i) {
        kafka::CreateTopicsRequest request;
        request.timeout_ms = 20'000;
        auto& topic = request.topics.emplace_back();
        topic.name = "t" + std::to_string(i);
        topic.num_partitions = 1;
        topic.replication_factor = 2;
        ASSERT_EQ(ask(0, request).topics.at(0).error_code, ErrorCode::kNone);
    }
    pass(1s);
    for (int i = 0; i < 20; ++i) EXPECT_EQ(replica(2, "t" + std::to_string(i)), nullptr);
}

}  // namespace
}  // namespace sealane::broker
