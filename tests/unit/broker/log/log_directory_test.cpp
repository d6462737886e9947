#include "broker/log/directory/log_directory.hpp"

#include "tests/unit/broker/log/directory_bench.hpp"

namespace sealane::broker {
namespace {

TEST(LogDirectory, FindsItsLogsAgainAfterACleanStop) {
    DirectoryBench bench;
    ASSERT_TRUE(bench.open());
    const Uuid cluster = bench.directory->cluster_id();
    EXPECT_FALSE(cluster.is_zero());
    for (int i = 0; i < 20; ++i) {
        ASSERT_TRUE(bench.create(i));
        for (int k = 0; k <= i; ++k) ASSERT_TRUE(bench.append(i, "x"));
    }
    ASSERT_TRUE(bench.world.run(bench.directory->close()));
    EXPECT_TRUE(bench.world.files().has("/data/.kafka_cleanshutdown"));
    ASSERT_TRUE(bench.open());
    EXPECT_FALSE(bench.world.files().has("/data/.kafka_cleanshutdown"));
    EXPECT_EQ(bench.directory->cluster_id(), cluster);
    ASSERT_EQ(bench.directory->logs().size(), 20U);
    for (const auto& [partition, log] : bench.directory->logs()) {
        EXPECT_EQ(log->end_offset(), Offset(partition.partition.value + 1));
        EXPECT_EQ(log->figures().recovered_bytes, 0U);
        EXPECT_EQ(
            log->topic_id(), numbered_id(static_cast<std::uint8_t>(partition.partition.value))
        );
    }
    ASSERT_TRUE(bench.append(3, "more"));
    bench.drop();
    Rng rng(5);
    bench.world.files().crash(rng);
    ASSERT_TRUE(bench.open());  // killed: the note is gone, the tail is checked
    EXPECT_GE(bench.directory->find({"topic", PartitionId(3)})->end_offset(), Offset(4));
}

TEST(LogDirectory, RemembersThePurgeOffsetOfALogThatHasLostItsBounds) {
    const TopicPartition partition{"topic", PartitionId(0)};
    DirectoryBench bench;
    const auto fill_and_reopen = [&] {
        for (int i = 0; i < 5; ++i) ASSERT_TRUE(bench.append(0, "x"));
        ASSERT_TRUE(bench.world.run(bench.directory->close()));
        (void)bench.world.run(bench.world.files().remove("/data/topic-0/log-bounds"));
        ASSERT_TRUE(bench.open());
    };
    ASSERT_TRUE(bench.open());
    ASSERT_TRUE(bench.world.run(bench.create(0).value()->follow_purges(Offset(3))));
    fill_and_reopen();
    EXPECT_EQ(bench.directory->find(partition)->purged_to(), Offset(3));
    ASSERT_TRUE(bench.remove(partition));
    ASSERT_TRUE(bench.create(0));
    fill_and_reopen();
    EXPECT_EQ(bench.directory->find(partition)->purged_to(), Offset(0));
}

TEST(LogDirectory, ManyLogsKeepRecordsAndStatesWithoutSnapshots) {
    constexpr int kLogs = 300;
    std::map<TopicPartition, CountingState> states;
    DirectoryBench bench;
    ASSERT_TRUE(bench.open());
    for (int i = 0; i < kLogs; ++i) ASSERT_TRUE(bench.create(i));
    bench.settings_of = [&states](const TopicPartition& partition, const Uuid&) {
        LogSettings settings;
        settings.states = {&states[partition]};
        return settings;
    };
    ASSERT_TRUE(bench.open());
    for (int i = 0; i < kLogs; ++i)
        ASSERT_TRUE(bench.append(i, std::string(i == 0 ? 70'000 : 1, 'x')));
    ASSERT_TRUE(bench.world.run(bench.directory->close()));
    bench.drop();
    states.clear();
    Rng rng(5);
    bench.world.files().crash(rng);
    ASSERT_TRUE(bench.open());
    EXPECT_TRUE(bench.directory->was_clean());
    ASSERT_EQ(states.size(), std::size_t{kLogs});
    for (const auto& [partition, state] : states) {
        EXPECT_EQ(state.records, 1);
        EXPECT_EQ(state.loads, partition.partition.value == 0 ? 1 : 0);
    }
}

TEST(LogDirectory, AnIdleLogSavesItsNewEpochBeforeItsFirstRecord) {
    DirectoryBench bench;
    ASSERT_TRUE(bench.open());
    ASSERT_TRUE(bench.create(0));
    ASSERT_TRUE(bench.append(0, "x"));
    ASSERT_TRUE(bench.world.run(bench.directory->close()));
    ASSERT_TRUE(bench.open());
    const auto saved = [&bench] {
        const auto read = bench.world.run(
            runtime::read_file(bench.world.files(), "/data/topic-0/leader-epoch-checkpoint", 100)
        );
        return std::string(read.value().text());
    };
    PartitionLog& log = *bench.directory->find({"topic", PartitionId(0)});
    ASSERT_TRUE(bench.world.run(log.start_epoch(LeaderEpoch(7))));
    EXPECT_EQ(saved(), "0\n1\n0 0\n");
    ASSERT_TRUE(bench.world.run(log.append(make_batch("y"), LeaderEpoch(7), AppendOrigin::kClient))
    );
    EXPECT_EQ(saved(), "0\n2\n0 0\n7 1\n");
}

TEST(LogDirectory, EpochsThatRecoveryFindsAreSavedByTheNextCheckpoint) {
    DirectoryBench bench;
    ASSERT_TRUE(bench.open());
    ASSERT_TRUE(bench.create(0));
    // Like a follower, the log learns of the epoch from the batch alone.
    ASSERT_TRUE(bench.append(0, "x"));
    const auto log = [&bench] { return bench.directory->find({"topic", PartitionId(0)}); };
    const std::string file = "/data/topic-0/leader-epoch-checkpoint";
    for (int crashes = 0; crashes < 2; ++crashes) {
        ASSERT_TRUE(bench.open());
        ASSERT_TRUE(bench.world.run(log()->forget_empty_epochs()));
        EXPECT_EQ(log()->epochs().epoch_at(Offset(0)), LeaderEpoch(0));
        EXPECT_FALSE(bench.world.run(runtime::read_file(bench.world.files(), file, 100)));
    }
    log()->trust_to(log()->end_offset());
    for (int i = 0; i < 2; ++i) bench.world.advance(bench.config.checkpoint_interval);
    EXPECT_EQ(bench.world.files().content(file), "0\n1\n0 0\n");
    ASSERT_TRUE(bench.open());
    EXPECT_EQ(log()->epochs().epoch_at(Offset(0)), LeaderEpoch(0));
}

TEST(LogDirectory, ALogWithoutItsDirectoryIsMissingUntilItIsCreated) {
    DirectoryBench bench;
    ASSERT_TRUE(bench.open());
    ASSERT_TRUE(bench.create(0));
    ASSERT_TRUE(bench.append(0, "x"));
    ASSERT_TRUE(bench.world.run(bench.directory->close()));
    ASSERT_TRUE(bench.world.run(bench.world.files().remove_tree("/data/topic-0")));
    const TopicPartition partition{"topic", PartitionId(0)};
    for (int starts = 0; starts < 2; ++starts) {
        ASSERT_TRUE(bench.open());
        EXPECT_TRUE(bench.directory->is_missing(partition));
        EXPECT_FALSE(bench.world.run(bench.directory->reopen(partition, {})));
        ASSERT_TRUE(bench.world.run(bench.directory->checkpoint()));
    }
    ASSERT_TRUE(bench.create(0));
    ASSERT_TRUE(bench.open());
    EXPECT_TRUE(bench.directory->failed().empty());
    EXPECT_EQ(bench.directory->find(partition)->end_offset(), Offset(0));
}

TEST(LogDirectory, RecoverySyncsOnlyWhatIsNotKnownToBeDurable) {
    DirectoryBench bench;
    ASSERT_TRUE(bench.open());
    for (const int number : {0, 1}) {
        ASSERT_TRUE(bench.create(number));
        ASSERT_TRUE(bench.append(number, "x"));
    }
    bench.world.settle();
    bench.world.advance(bench.config.promise_interval);
    ASSERT_TRUE(bench.append(1, "later"));
    ASSERT_TRUE(bench.open());
    for (const auto& [partition, log] : bench.directory->logs()) {
        const std::int32_t number = partition.partition.value;
        EXPECT_EQ(log->durable_offset(), Offset(number + 1));
        EXPECT_EQ(log->figures().syncs, static_cast<std::uint64_t>(number));
    }
}

TEST(LogDirectory, ATruncationLowersWhatIsKnownToBeDurable) {
    DirectoryBench bench;
    ASSERT_TRUE(bench.open());
    PartitionLog& log = *bench.create(0).value();
    for (int i = 0; i < 3; ++i) ASSERT_TRUE(bench.append(0, "x"));
    for (int i = 0; i < 3; ++i) bench.world.advance(bench.config.checkpoint_interval);
    const auto says = [&](std::string_view line) {
        return bench.world.files().content("/data/durable-offset-checkpoint").contains(line);
    };
    EXPECT_TRUE(says("topic 0 3\n"));
    ASSERT_TRUE(bench.world.run(log.truncate_to(Offset(1))));
    bench.world.advance(bench.config.promise_interval);
    EXPECT_TRUE(says("topic 0 1\n"));
}

TEST(LogDirectory, RefusesADirectoryThatIsHeldOrForeign) {
    DirectoryBench bench;
    ASSERT_TRUE(bench.open());
    LogStore second(bench.world, bench.config);
    const auto held = bench.world.run(
        second.directory().open([](const TopicPartition&, const Uuid&) { return LogSettings{}; })
    );
    ASSERT_FALSE(held);
    EXPECT_EQ(held.error().code(), ErrorCode::kLocked);
    ASSERT_TRUE(bench.world.run(bench.directory->close()));

    bench.config.node_id = BrokerId(2);
    const auto other_node = bench.open();
    ASSERT_FALSE(other_node);
    EXPECT_EQ(other_node.error().code(), ErrorCode::kBadConfig);
    EXPECT_NE(other_node.error().detail().find("node.id is 2"), std::string::npos);

    bench.config.node_id = BrokerId(1);
    bench.config.cluster_id = numbered_id(77);
    const auto other_cluster = bench.open();
    ASSERT_FALSE(other_cluster);
    EXPECT_EQ(other_cluster.error().code(), ErrorCode::kBadConfig);
    EXPECT_NE(other_cluster.error().detail().find("cluster.id"), std::string::npos);
}

TEST(LogDirectory, DeletedLogsGoInTwoStepsAndMayBeMadeAgain) {
    DirectoryBench bench;
    ASSERT_TRUE(bench.open());
    ASSERT_TRUE(bench.create(1));
    for (int i = 0; i < 5; ++i) ASSERT_TRUE(bench.append(1, "x"));
    ASSERT_TRUE(bench.world.run(bench.directory->find({"topic", PartitionId(1)})->sync()));
    ASSERT_TRUE(bench.world.run(bench.directory->checkpoint()));
    ASSERT_TRUE(bench.remove({"topic", PartitionId(1)}));
    EXPECT_EQ(bench.directory->find({"topic", PartitionId(1)}), nullptr);
    const auto left = [&bench] {
        return std::ranges::count_if(bench.world.files().paths(), [](const std::string& path) {
            return path.contains("-delete/");
        });
    };
    EXPECT_GT(left(), 0);
    EXPECT_EQ(
        bench.remove({"topic", PartitionId(1)}).error().code(), ErrorCode::kUnknownTopicOrPartition
    );
    ASSERT_TRUE(bench.create(1));
    EXPECT_EQ(bench.append(1, "new")->base_offset, Offset(0));
    ASSERT_TRUE(bench.world.run(bench.directory->find({"topic", PartitionId(1)})->sync()));
    bench.drop();
    ASSERT_TRUE(bench.open());  // the old recovery point is not the new log's
    EXPECT_TRUE(bench.directory->failed().empty());
    EXPECT_FALSE(bench.directory->find({"topic", PartitionId(1)})->offline_cause());
    EXPECT_EQ(bench.directory->find({"topic", PartitionId(1)})->end_offset(), Offset(1));
    bench.world.advance(bench.config.checkpoint_interval + Duration(1s));
    bench.world.settle();
    EXPECT_EQ(left(), 0);
}

// So many logs with a durable record each, which no checkpoint knows yet.
void fill(DirectoryBench& bench, int logs) {
    for (int number = 1; number <= logs; ++number) {
        ASSERT_TRUE(bench.create(number));
        ASSERT_TRUE(bench.append(number, "x"));
        ASSERT_TRUE(bench.world.run(bench.directory->find({"topic", PartitionId(number)})->sync()));
    }
}

TEST(LogDirectory, LogsAreRemovedAndMadeWhileACheckpointGoesThroughMany) {
    DirectoryBench bench;
    ASSERT_TRUE(bench.open());
    fill(bench, 100);
    const TopicPartition first{"topic", PartitionId(1)};
    std::optional<Status> checkpointed;
    runtime::TaskGroup tasks(bench.world);
    tasks.spawn([&]() -> runtime::Task<void> {
        checkpointed = co_await bench.directory->checkpoint();
    });
    tasks.spawn([&]() -> runtime::Task<void> {
        while (bench.directory->find(first)->needs_checkpoint())
            co_await bench.world.waits().give_way();
        const std::vector<TopicPartition> going{first};
        EXPECT_TRUE((co_await bench.directory->remove_all(going)).empty());
        EXPECT_TRUE(co_await bench.directory->create(first, numbered_id(200), {}));
        EXPECT_FALSE(checkpointed) << "they have waited for all of it";
    });
    bench.world.settle();
    ASSERT_TRUE(checkpointed.value_or(fail(ErrorCode::kNotFound)));
    ASSERT_TRUE(bench.open());  // the point that was prepared is not the new log's
    EXPECT_FALSE(bench.directory->find(first)->offline_cause());
    EXPECT_EQ(bench.directory->find(first)->end_offset(), Offset(0));
}

TEST(LogDirectory, ALogThatGrowsFastDoesNotWaitForACheckpointOfMany) {
    const std::string file = "/data/recovery-point-offset-checkpoint";
    DirectoryBench bench;
    bench.config.snapshot_bytes = 160'000;
    bench.world.operation_time = 50ms;
    ASSERT_TRUE(bench.open());
    ASSERT_TRUE(bench.create(0));
    fill(bench, 100);
    PartitionLog& fast = *bench.directory->find({"topic", PartitionId(0)});
    bool ended = false;
    std::optional<Duration> waited;
    runtime::TaskGroup tasks(bench.world);
    tasks.spawn([&]() -> runtime::Task<void> {
        EXPECT_TRUE(co_await bench.directory->checkpoint());
        ended = true;
    });
    tasks.spawn([&]() -> runtime::Task<void> {
        auto large = make_batch(std::string(20'000, 'x'));
        EXPECT_TRUE(co_await fast.append(large, LeaderEpoch(0), AppendOrigin::kClient));
        const Instant written = bench.world.now();
        FakeFileSystem& files = bench.world.files();
        while (!ended && !(files.has(file) && files.content(file).contains("topic 0 1\n")))
            co_await bench.world.waits().give_way();
        if (!ended) waited = bench.world.now() - written;
    });
    bench.world.settle();
    EXPECT_TRUE(ended);
    EXPECT_LT(waited.value_or(1h), 2 * bench.config.checkpoint_interval);
}

TEST(LogDirectory, ABurstMovesTheRecoveryPointBeforeTheNextCheckpoint) {
    for (const FlushMode flush : {FlushMode::kSynced, FlushMode::kOs}) {
        CountingState state;
        DirectoryBench bench;
        bench.config.snapshot_bytes = 100'000;
        ASSERT_TRUE(bench.open());
        LogSettings settings{.config = {}, .states = {&state}};
        settings.config.flush = flush;
        const TopicPartition partition{"topic", PartitionId(0)};
        ASSERT_TRUE(bench.world.run(bench.directory->create(partition, numbered_id(0), settings)));
        for (int i = 0; i < 200; ++i) ASSERT_TRUE(bench.append(0, std::string(10'000, 'x')));
        bench.world.settle();
        ASSERT_EQ(bench.world.now(), Instant{});
        ASSERT_TRUE(bench.open());
        const PartitionLog& log = *bench.directory->find(partition);
        EXPECT_EQ(log.end_offset(), Offset(200));
        EXPECT_LT(log.figures().recovered_bytes, bench.config.snapshot_bytes);
    }
}

TEST(LogDirectory, ASlowLogThatIsLeftToThePageCacheIsSyncedAfterHalfAMinute) {
    DirectoryBench bench;
    bench.config.snapshot_bytes = 160'000;
    ASSERT_TRUE(bench.open());
    LogConfig config;
    config.flush = FlushMode::kOs;
    PartitionLog& slow = *bench.create(0).value();
    PartitionLog& nearly_idle = *bench.create(1).value();
    slow.set_config(config);
    nearly_idle.set_config(config);
    ASSERT_TRUE(bench.append(0, std::string(20'000, 'x')));
    ASSERT_TRUE(bench.append(1, "x"));
    for (int i = 0; i < 5; ++i) bench.world.advance(bench.config.checkpoint_interval);
    EXPECT_EQ(slow.durable_offset(), Offset(0));
    for (int i = 0; i < 2; ++i) bench.world.advance(bench.config.checkpoint_interval);
    EXPECT_EQ(nearly_idle.durable_offset(), Offset(0));
    const std::string& points =
        bench.world.files().content("/data/recovery-point-offset-checkpoint");
    EXPECT_TRUE(points.contains("topic 0 1\n")) << points;
}

// File operations of removing so many of 200 logs.
std::uint64_t steps_of_removing(int count) {
    DirectoryBench bench;
    EXPECT_TRUE(bench.open());
    fill(bench, 200);
    EXPECT_TRUE(bench.world.run(bench.directory->checkpoint()));
    const TopicPartition unknown{"other", PartitionId(0)};
    std::vector going{unknown};
    for (int number = 1; number <= count; ++number) going.push_back({"topic", PartitionId(number)});
    const std::uint64_t before = bench.world.files().steps();
    const auto left = bench.world.run(bench.directory->remove_all(going));
    const std::uint64_t steps = bench.world.files().steps() - before;
    EXPECT_EQ(left.size(), 1U);
    EXPECT_TRUE(left.contains(unknown));
    Rng rng(1);
    bench.drop();
    bench.world.files().crash(rng);
    EXPECT_TRUE(bench.open());
    EXPECT_EQ(bench.directory->logs().size(), static_cast<std::size_t>(200 - count));
    return steps;
}

TEST(LogDirectory, LogsThatGoTogetherShareTheWritesOfTheCheckpoints) {
    EXPECT_LT(steps_of_removing(100), 50 * steps_of_removing(1));
}

TEST(LogDirectory, PointsThatDidNotFitOnTheDiskAreInTheNextCheckpoint) {
    const std::string file = "/data/recovery-point-offset-checkpoint";
    DirectoryBench bench;
    ASSERT_TRUE(bench.open());
    fill(bench, 1);
    bench.world.files().fail_matching("write", file, ErrorCode::kNoSpace);
    ASSERT_FALSE(bench.world.run(bench.directory->checkpoint()));
    bench.world.files().heal();
    ASSERT_TRUE(bench.world.run(bench.directory->checkpoint()));
    ASSERT_TRUE(bench.world.files().has(file));
    EXPECT_EQ(bench.world.files().content(file), "0\n1\ntopic 1 1\n");
}

TEST(LogDirectory, OneBadLogDoesNotFailTheOthers) {
    DirectoryBench bench;
    ASSERT_TRUE(bench.open());
    for (int i = 0; i < 3; ++i) {
        ASSERT_TRUE(bench.create(i));
        ASSERT_TRUE(bench.append(i, "x"));
    }
    ASSERT_TRUE(bench.world.run(bench.directory->close()));
    bench.world.files().content("/data/topic-1/partition.metadata") = "nonsense";
    ASSERT_TRUE(bench.open());
    EXPECT_EQ(bench.directory->logs().size(), 2U);
    ASSERT_EQ(bench.directory->failed().size(), 1U);
    EXPECT_FALSE(bench.create(1));
    EXPECT_FALSE(bench.world.run(bench.directory->close()));
    EXPECT_FALSE(bench.world.files().has("/data/.kafka_cleanshutdown"));
}

TEST(LogDirectory, CreatingTwiceIsTheSameLogAndAnotherIdIsRefused) {
    DirectoryBench bench;
    ASSERT_TRUE(bench.open());
    const auto first = bench.create(1);
    EXPECT_EQ(*first, *bench.create(1));
    const auto other =
        bench.world.run(bench.directory->create({"topic", PartitionId(1)}, numbered_id(200), {}));
    ASSERT_FALSE(other);
    EXPECT_EQ(other.error().code(), ErrorCode::kAlreadyExists);
}

TEST(LogDirectory, CrashAtEveryOperationOfADirectorysLife) {
    const auto life = [](DirectoryBench& bench, std::map<int, int>& durable) {
        if (!bench.open()) return;
        for (int i = 0; i < 3; ++i) {
            if (!bench.create(i)) return;
            durable[i] = 0;
            for (int k = 0; k < 4; ++k) {
                if (!bench.append(i, "v" + std::to_string(k))) return;
            }
            PartitionLog* log = bench.directory->find({"topic", PartitionId(i)});
            if (!bench.world.run(log->sync())) return;
            durable[i] = 4;
            if (!bench.world.run(bench.directory->checkpoint())) return;
        }
        durable.erase(1);
        if (!bench.remove({"topic", PartitionId(1)})) return;
        (void)bench.world.run(bench.directory->close());
    };
    std::uint64_t steps = 0;
    {
        DirectoryBench bench;
        std::map<int, int> durable;
        life(bench, durable);
        steps = bench.world.files().steps();
        EXPECT_TRUE(bench.world.files().has("/data/.kafka_cleanshutdown"));
    }
    for (std::uint64_t step = 1; step <= steps; ++step) {
        for (std::uint64_t seed = 0; seed < 3; ++seed) {
            DirectoryBench bench;
            bench.world.files().die_at(step);
            std::map<int, int> durable;
            life(bench, durable);
            bench.drop();
            Rng rng(step * 10 + seed);
            bench.world.files().crash(rng);
            const std::string where =
                "step " + std::to_string(step) + " seed " + std::to_string(seed);
            const auto opened = bench.open();
            ASSERT_TRUE(opened) << where << ": " << opened.error().to_string();
            ASSERT_TRUE(bench.directory->failed().empty())
                << where << ": " << bench.directory->failed().begin()->second.to_string();
            for (const auto& [number, count] : durable) {
                ASSERT_TRUE(bench.create(number)) << where;
                PartitionLog* log = bench.directory->find({"topic", PartitionId(number)});
                EXPECT_GE(log->end_offset(), Offset(count)) << where;
                EXPECT_FALSE(log->offline_cause()) << where;
            }
        }
    }
}

TEST(LogDirectory, HighWatermarksAreKeptWithTheCheckpoints) {
    DirectoryBench bench;
    ASSERT_TRUE(bench.open());
    ASSERT_TRUE(bench.create(1));
    const TopicPartition one{"topic", PartitionId(1)};
    EXPECT_FALSE(bench.directory->high_watermark(one));
    EXPECT_TRUE(bench.world.run(bench.directory->checkpoint()));
    EXPECT_FALSE(bench.world.files().has("/data/replication-offset-checkpoint"));
    bench.directory->set_high_watermarks([&one] {
        return LogDirectory::HighWatermarks{{one, Offset(42)}};
    });
    ASSERT_TRUE(bench.world.run(bench.directory->checkpoint()));
    ASSERT_TRUE(bench.open());
    EXPECT_EQ(bench.directory->high_watermark(one), Offset(42));
    bench.directory->set_high_watermarks([] { return LogDirectory::HighWatermarks{}; });
    ASSERT_TRUE(bench.world.run(bench.directory->checkpoint()));
    EXPECT_EQ(bench.directory->high_watermark(one), Offset(42))
        << "its partition is not loaded yet";
    // Of a log that is gone nothing is known, also after a crash right now.
    ASSERT_TRUE(bench.remove(one));
    ASSERT_TRUE(bench.open());
    EXPECT_FALSE(bench.directory->high_watermark(one));
}

TEST(LogDirectory, ADamagedLogIsMovedAsideAndItsPlaceIsEmpty) {
    DirectoryBench bench;
    ASSERT_TRUE(bench.open());
    ASSERT_TRUE(bench.create(1));
    ASSERT_TRUE(bench.append(1, "kept"));
    ASSERT_TRUE(bench.world.run(bench.directory->checkpoint()));
    const TopicPartition one{"topic", PartitionId(1)};
    const auto kept = bench.world.run(bench.directory->set_aside(one));
    ASSERT_TRUE(kept) << kept.error().to_string();
    EXPECT_TRUE(kept->starts_with("/data/topic-1."));
    EXPECT_TRUE(kept->ends_with("-damaged"));
    EXPECT_TRUE(bench.world.files().has(*kept + "/00000000000000000000.log"));
    EXPECT_EQ(bench.directory->find(one), nullptr);
    ASSERT_TRUE(bench.create(1));
    EXPECT_EQ(bench.directory->find(one)->end_offset(), Offset(0));
    // The recovery point of the old log binds the new one to nothing.
    ASSERT_TRUE(bench.open());
    EXPECT_TRUE(bench.directory->failed().empty());
    EXPECT_TRUE(bench.world.files().has(*kept + "/00000000000000000000.log"));
}

}  // namespace
}  // namespace sealane::broker
