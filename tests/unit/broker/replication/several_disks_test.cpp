// Brokers with three disks. The first one also has the metadata.

#include "broker/log/directory/upkeep.hpp"
#include "common/kafka/messages/log_dirs.hpp"
#include "tests/unit/broker/replication/one_topic_cluster.hpp"

#include <gmock/gmock.h>

namespace sealane::broker {

namespace {

using testing::HasSubstr;

class SeveralDisks : public OneTopicCluster {
 protected:
    // Partition 0 of the first broker is then on /a.
    void start_with_disks(std::int16_t brokers) {
        make(static_cast<std::size_t>(brokers));
        for (std::size_t i = 0; i < nodes_.size(); ++i) {
            nodes_[i]->config.disks.log_dirs = {"/data", "/a", "/b"};
            for (const char* path : {"/a", "/b"}) nodes_[i]->disk.mount(path);
            start(i);
        }
        for (std::size_t i = 0; i < nodes_.size(); ++i) wait_serving(i);
        create_topic(brokers);
        ASSERT_EQ(move_to("/a"), ErrorCode::kNone);
        ASSERT_TRUE(run_until([&] { return is_only_in("/a") && in_sync() == nodes_.size(); }));
        simulator_.run_for(1s);
    }
    template <class Request>
    typename Request::Response ask_first(Request request) {
        typename Request::Response response;
        run([&]() -> runtime::Task<void> {
            response =
                (co_await peers_.send_to(
                     {host(0), kPort, ""}, PeerLane::kController, request, client_world_.now() + 20s
                 ))
                    .value();
        });
        return response;
    }
    ErrorCode move_to(const std::string& path) {
        return ask_first(kafka::AlterReplicaLogDirsRequest{{{path, {{kTopic, {PartitionId(0)}}}}}})
            .results.at(0)
            .partitions.at(0)
            .error_code;
    }
    std::string give_up(const std::string& path, bool is_replaced) {
        return ask_first(kafka::AlterReplicaLogDirsRequest{{}, path, is_replaced}).reason;
    }
    simulation::Disk& disk(const std::string& path) { return nodes_[0]->disk.at(path); }
    bool exists(const std::string& path) { return disk(path).list(path).has_value(); }
    bool is_only_in(const std::string& wanted) {
        for (const std::string path : {"/data", "/a", "/b"})
            if (exists(path + "/orders-0") != (path == wanted) || exists(path + "/future/orders-0"))
                return false;
        return replica(0) != nullptr;
    }
    std::string reported() {
        std::string text;
        for (const auto& one : services(0).conditions())
            text += one.kind + ": " + one.message + "\n";
        return text;
    }
    void start_first() {
        start(0);
        wait_serving(0);
    }
    std::shared_ptr<simulation::Inode> first_segment(const std::string& path) {
        return disk(path)
            .open(path + "/orders-0/00000000000000000000.log", runtime::OpenMode::kRead)
            .value_or(nullptr);
    }
    DisksConfig& config() { return nodes_[0]->config.disks; }
};

TEST_F(SeveralDisks, ATopicIsSpreadOverTheDisksThatAreNotCordoned) {
    make(1);
    config().log_dirs = {"/data", "/a", "/b"};
    config().cordoned = {"/b/"};
    config().metadata_log_dir = "/meta";
    start_first();
    partitions_ = 6;
    create_topic(1);
    std::string described;
    const auto response = ask_first(kafka::DescribeLogDirsRequest{std::nullopt});
    for (const auto& one : response.results)
        described +=
            one.log_dir + std::to_string(one.topics.empty() ? 0 : one.topics[0].partitions.size());
    EXPECT_EQ(described, "/data3/a3/b0");
    EXPECT_TRUE(exists("/meta/__cluster_metadata-0"));
    EXPECT_EQ(move_to("/b"), ErrorCode::kInvalidReplicaAssignment);
    EXPECT_EQ(move_to("/meta"), ErrorCode::kLogDirNotFound);
}

TEST_F(SeveralDisks, TheOnlyReplicaSurvivesAPowerCutAtEveryStepOfAMove) {
    start_with_disks(1);
    std::string from = "/a";
    std::string to = "/b";
    const auto calls = [&] { return disk("/a").calls + disk("/b").calls; };
    bool has_finished = false;
    for (std::uint64_t step = 0; !has_finished; ++step, std::swap(from, to)) {
        ASSERT_EQ(move_to(to), ErrorCode::kNone);
        const std::uint64_t last = calls() + step;
        ASSERT_TRUE(run_until([&] { return calls() >= last || is_only_in(to); }));
        has_finished = is_only_in(to);
        kill(0);
        start_first();
        ASSERT_TRUE(run_until([&] { return is_only_in(to); })) << step << reported();
        ASSERT_EQ(replica(0)->high_watermark(), Offset(1)) << step;
        ASSERT_EQ(reported(), "") << step;
    }
    simulator_.run_for(1s);
    EXPECT_EQ(produce(0), ErrorCode::kNone);
}

TEST_F(SeveralDisks, AMoveKeepsItsOriginalIfTheCopyReadsBackDifferently) {
    start_with_disks(1);
    const auto intact = first_segment("/a")->bytes();
    ASSERT_EQ(move_to("/b"), ErrorCode::kNone);
    ASSERT_TRUE(run_until([&] {
        const auto copy = first_segment("/b/future");
        return copy != nullptr && !copy->bytes().empty();
    }));
    first_segment("/b/future")->flip_bit(intact.size() - 1);
    simulator_.run_for(5s);
    EXPECT_THAT(reported(), HasSubstr("does not read back"));
    ASSERT_TRUE(run_until([&] { return is_only_in("/b"); }));
    EXPECT_TRUE(first_segment("/b")->bytes() == intact);
}

TEST_F(SeveralDisks, AReplicaWithBadSectorsIsRepairedAndMoved) {
    start_with_disks(3);
    const auto intact = first_segment("/a")->bytes();
    first_segment("/a")->make_unreadable();
    ASSERT_EQ(move_to("/b"), ErrorCode::kNone);
    ASSERT_TRUE(run_until([&] { return is_only_in("/b") && in_sync() == 3; })) << reported();
    EXPECT_TRUE(first_segment("/b")->bytes() == intact);
}

TEST_F(SeveralDisks, TheScrubCompletesNoPassOnAnOfflineDiskAndResumesAfterwards) {
    start_with_disks(3);
    stop(0);
    nodes_[0]->config.cluster.scrub_interval = 5s;
    start_first();
    const auto intact = first_segment("/a")->bytes();
    disk("/a").faults.hangs = true;
    simulator_.run_for(40s);
    const auto& directories = services(0).partitions.store().all();
    EXPECT_GE(directories[1]->upkeep().age(UpkeepTask::kScrub), 40s);
    EXPECT_LT(directories[2]->upkeep().age(UpkeepTask::kScrub), 10s);
    first_segment("/a")->flip_bit(intact.size() - 1);
    disk("/a").faults.hangs = false;
    EXPECT_TRUE(run_until([&] {
        return first_segment("/a") && first_segment("/a")->bytes() == intact && in_sync() == 3;
    }));
}

TEST_F(SeveralDisks, OlderVersionsAreLockedOutUntilOneDirectoryIsLeft) {
    const auto admits_older = [&](const std::string& path) {
        return BufferSlice::copy_of(ByteView(disk(path).find(path + "/meta.properties")->bytes()))
            .text()
            .starts_with("version=1\n");
    };
    start_with_disks(1);
    stop(0);
    for (const char* path : {"/data", "/a", "/b"}) EXPECT_FALSE(admits_older(path)) << path;
    for (const bool is_drained : {false, true}) {
        config().log_dirs = {"/data", "/a"};
        start_first();
        if (is_drained) {
            ASSERT_EQ(move_to("/data"), ErrorCode::kNone);
        }
        simulator_.run_for(5s);
        stop(0);
        config().log_dirs = {"/data"};
        start_first();
        simulator_.run_for(1s);
        stop(0);
        EXPECT_EQ(admits_older("/data"), is_drained);
    }
}

TEST_F(SeveralDisks, TwoNewDisksShareTheReplicasOfTwoLostOnes) {
    start_with_disks(3);
    administer([](client::Admin& admin, Instant deadline) {
        client::NewTopic topic;
        topic.name = "more";
        topic.partitions = 6;
        topic.replication = 3;
        return admin.create_topic(topic, deadline);
    });
    // At the second start, the metadata no longer say which disk had a replica.
    for (int starts = 0; starts < 2; ++starts) {
        simulator_.run_for(2s);
        stop(0);
        for (const char* path : {"/a", "/b"}) disk(path).wipe();
        start_first();
    }
    for (const char* path : {"/a", "/b"}) ASSERT_EQ(give_up(path, true), "");
    EXPECT_EQ(services(0).partitions.store().all()[1]->log_count(), 3U);
    EXPECT_EQ(services(0).partitions.store().all()[2]->log_count(), 2U);
}

TEST_F(SeveralDisks, AnAbandonedReplicaIsRebuiltWhereItsSpaceWasChecked) {
    start_with_disks(3);
    disk("/a").faults.write_fails = true;
    ASSERT_TRUE(run_until([&] { return in_sync() == 2; }));
    ASSERT_EQ(
        ask_first(kafka::AlterReplicaLogDirsRequest{{{"/data", {{kTopic, {PartitionId(0)}}}}}, "/a"}
        )
            .reason,
        ""
    );
    ASSERT_TRUE(run_until([&] { return in_sync() == 3; }));
    EXPECT_TRUE(exists("/data/orders-0"));
    simulator_.run_for(1s);
    stop(0);
    disk("/a").faults = {};
    start_first();
    EXPECT_TRUE(is_only_in("/data")) << "the disk has returned, and must not take its replica back";
}

TEST_F(SeveralDisks, AFullDiskConcernsOnlyItsReplicas) {
    start_with_disks(1);
    disk("/a").faults.capacity = disk("/a").used() + 100;
    (void)ask_first(kafka::DescribeLogDirsRequest{std::nullopt});
    EXPECT_NE(produce(0, 3000), ErrorCode::kNone);
    ASSERT_EQ(conditions(0), "disk-full");
    EXPECT_EQ(health(0).conditions().at(0).partitions.size(), 1U);
    ASSERT_EQ(move_to("/b"), ErrorCode::kNone);
    simulator_.run_for(5s);
    EXPECT_THAT(reported(), HasSubstr("cannot move to /b yet")) << "closing a log needs some space";
    disk("/a").faults.capacity += 1U << 20U;
    ASSERT_TRUE(run_until([&] { return is_only_in("/b"); })) << reported();
    disk("/a").faults.capacity = 1;
    simulator_.run_for(10s);
    EXPECT_EQ(conditions(0), "disk-filling");
    EXPECT_TRUE(health(0).is_ready());
    EXPECT_EQ(produce(0), ErrorCode::kNone);
}

TEST_F(SeveralDisks, AThrottledMoveIsListedAndCanBeCancelled) {
    start_with_disks(1);
    stop(0);
    config().move_bytes = 1;
    start_first();
    ASSERT_EQ(move_to("/b"), ErrorCode::kNone);
    simulator_.run_for(5s);
    EXPECT_EQ(produce(0), ErrorCode::kNone);
    EXPECT_TRUE(ask_first(kafka::DescribeLogDirsRequest{std::nullopt})
                    .results.at(2)
                    .topics.at(0)
                    .partitions.at(0)
                    .is_future_key);
    ASSERT_EQ(move_to("/a"), ErrorCode::kNone);
    simulator_.run_for(5s);
    EXPECT_TRUE(is_only_in("/a"));
}

TEST_F(SeveralDisks, AHungDiskGoesOfflineAndIsReplacedWithoutARestart) {
    start_with_disks(3);
    EXPECT_THAT(give_up("/a", true), HasSubstr("is online"));
    disk("/a").faults.hangs = true;
    (void)produce(leader(), 1, 100);
    ASSERT_TRUE(
        run_until([&] { return state(1, kTopic)->has_lost_log(BrokerId(1)) && leader() < 3; }, 15s)
    );
    EXPECT_THAT(reported(), HasSubstr("disk-offline: the data directory /a is offline"));
    EXPECT_EQ(produce(leader()), ErrorCode::kNone);
    disk("/a").faults = {};
    simulator_.run_for(200ms);
    disk("/a").wipe();
    disk("/a").faults.capacity = 1U << 30U;
    EXPECT_THAT(
        ask_first(kafka::AlterReplicaLogDirsRequest{{}, "/a", true, 2'000'000'000}).reason,
        HasSubstr("Mount a larger disk")
    );
    EXPECT_EQ(
        ask_first(kafka::AlterReplicaLogDirsRequest{{}, "/a", true, 1'000'000'000}).reason, ""
    );
    EXPECT_TRUE(run_until([&] { return in_sync() == 3 && is_only_in("/a"); }));
    EXPECT_EQ(reported(), "");
}

TEST_F(SeveralDisks, DisksThatHungOnAllBrokersReturnByThemselves) {
    start_with_disks(3);
    for (const bool hangs : {true, false}) {
        for (const auto& node : nodes_)
            for (const auto& [path, mounted] : node->disk.mounts) mounted->faults.hangs = hangs;
        ASSERT_TRUE(run_until([&] { return in_sync() == (hangs ? 0U : 3U); }));
    }
    EXPECT_EQ(produce(leader()), ErrorCode::kNone);
    EXPECT_EQ(replica(leader())->high_watermark(), Offset(2));
}

TEST_F(SeveralDisks, TheReplicasOfAnAbsentDiskWaitForIt) {
    start_with_disks(1);
    stop(0);
    auto unmounted = nodes_[0]->disk.mounts.extract("/a");
    start_first();
    EXPECT_THAT(reported(), HasSubstr("not mounted"));
    EXPECT_EQ(produce(0), ErrorCode::kKafkaStorageError);
    EXPECT_FALSE(exists("/a"));
    stop(0);
    nodes_[0]->disk.mounts.insert(std::move(unmounted));
    config().log_dirs = {"/data"};
    start_first();
    EXPECT_THAT(reported(), HasSubstr("no longer in log.dirs"));
    EXPECT_EQ(produce(0), ErrorCode::kKafkaStorageError);
    stop(0);
    config().log_dirs = {"/a", "/data"};
    start_first();
    EXPECT_EQ(produce(0), ErrorCode::kNone);
    EXPECT_EQ(replica(0)->high_watermark(), Offset(2));
    EXPECT_EQ(reported(), "") << "/b was empty, so it is forgotten";
}

TEST_F(SeveralDisks, GivingUpTheOnlyReplicaIsReportedAsALoss) {
    start_with_disks(1);
    disk("/a").faults.sync_fails = true;
    EXPECT_NE(produce(0), ErrorCode::kNone);
    ASSERT_TRUE(run_until([&] { return reported().contains("disk-offline"); }));
    EXPECT_THAT(give_up("/a", true), HasSubstr("is not empty"));
    EXPECT_EQ(give_up("/a", false), "");
    simulator_.run_for(1s);
    EXPECT_EQ(produce(0), ErrorCode::kNone);
    EXPECT_THAT(reported(), HasSubstr("all records of orders-0 are lost"));
}

TEST_F(SeveralDisks, APartitionRecoversWhenAllOfItsDisksReturn) {
    start_with_disks(3);
    for (const auto& node : nodes_)
        for (const auto& [path, mounted] : node->disk.mounts) mounted->faults.write_fails = true;
    ASSERT_TRUE(run_until([&] { return in_sync() == 0; }));
    for (std::size_t i = 0; i < 3; ++i) {
        stop(i);
        for (const auto& [path, mounted] : nodes_[i]->disk.mounts) mounted->faults = {};
        start(i);
        wait_serving(i);
    }
    ASSERT_TRUE(run_until([&] { return in_sync() == 3; }));
    EXPECT_EQ(replica(0)->log_end(), Offset(1));
}

TEST_F(SeveralDisks, ABrokerStartsWithoutItsMetadataDiskOnlyWhenToldTo) {
    start_with_disks(3);
    stop(0);
    disk("/data").remove_tree("/data");
    start(0);
    ASSERT_TRUE(run_until([&] { return nodes_[0]->started.has_value(); }));
    ASSERT_FALSE(*nodes_[0]->started);
    EXPECT_THAT(nodes_[0]->started->error().detail(), HasSubstr("/data/accept-loss"));
    stop(0);
    disk("/data").make_directories("/data");
    ASSERT_TRUE(disk("/data").open("/data/accept-loss", runtime::OpenMode::kCreate));
    start_first();
    EXPECT_TRUE(run_until([&] { return in_sync() == 3 && is_only_in("/a"); }));
    EXPECT_EQ(disk("/data").find("/data/accept-loss"), nullptr);
}

TEST_F(SeveralDisks, ABrokerWithOneDirectoryKeepsItsMetadataWhenItGetsMore) {
    start_all(1);
    create_topic(1);
    stop(0);
    config().log_dirs = {"/a", "/data"};
    config().metadata_log_dir = "/meta";
    start_first();
    EXPECT_FALSE(exists("/meta"));
    EXPECT_EQ(services(0).partitions.directory().upkeep().directory(), "/data");
    ASSERT_EQ(move_to("/a"), ErrorCode::kNone);
    ASSERT_TRUE(run_until([&] { return is_only_in("/a"); }));
    EXPECT_EQ(replica(0)->high_watermark(), Offset(1));
}

TEST_F(SeveralDisks, ADiskThatStaysSlowGoesOfflineAndReturns) {
    configs_["min.insync.replicas"] = "2";
    start_with_disks(3);
    disk("/a").faults.sync_latency = 1500ms;
    ASSERT_TRUE(run_until([&] { return in_sync() == 2 && leader() < 3; }, 40s));
    EXPECT_THAT(reported(), HasSubstr("other replicas have faster disks"));
    EXPECT_EQ(produce(leader()), ErrorCode::kNone);
    disk("/a").faults = {};
    EXPECT_TRUE(run_until([&] { return in_sync() == 3; }));
}

TEST_F(SeveralDisks, SlowDisksStayOnlineIfTooFewReplicasAreFaster) {
    configs_["min.insync.replicas"] = "2";
    start_with_disks(3);
    for (const std::size_t i : {0U, 1U})
        for (const auto& [path, mounted] : nodes_[i]->disk.mounts)
            mounted->faults.sync_latency = 1500ms;
    EXPECT_FALSE(run_until([&] { return in_sync() < 3; }, 50s));
}

}  // namespace

}  // namespace sealane::broker
