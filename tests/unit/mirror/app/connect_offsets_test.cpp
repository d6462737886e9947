// A source connector of Kafka Connect writes rows, and then stores how many it has written. No copy
// may ever have a position beyond its rows.
#include "tests/unit/mirror/app/transactional_writer.hpp"
#include "tests/unit/mirror/backup/backup_bench.hpp"
#include "tests/unit/topology/pair/listening_pair.hpp"

namespace sealane::mirror::testing {
namespace {

// The names fit the patterns of the pair bench, and do not show what the topics are for.
const TopicPartition kRows{"orders-rows", PartitionId(0)};
const TopicPartition kPositions{"orders-state", PartitionId(0)};
const TopicPartition kOtherPositions{"orders-more", PartitionId(0)};
constexpr std::int64_t kSlowLink = 16 << 10;  // bytes per second

class SourceConnector {
 public:
    explicit SourceConnector(LinkBench& bench, const std::string& host = "source")
        : b_(bench), producer_(bench.cluster(host), {.linger = 0ms, .delivery_timeout = 20s}) {}

    Task<void> write_rows(int count, TopicPartition to = kRows, std::size_t bytes = 1000) {
        for (int i = 0; i < count; ++i, ++rows_) co_await send(to, "row", std::string(bytes, '.'));
    }
    Task<void> store_position(TopicPartition to = kPositions) {
        co_await send(to, R"(["cdc",{"server":"db"}])", std::to_string(rows_));
    }
    Task<void> run(int flushes) {
        for (int i = 0; i < flushes; ++i) {
            co_await write_rows(10);
            co_await store_position();
        }
    }
    Task<void> stop() { return producer_.stop(); }

 private:
    Task<void> send(TopicPartition to, std::string key, std::string value) {
        const auto record = kafka::text_record(key, value, WallTime{1'000'000});
        must(co_await producer_.send(to.topic, to.partition, record, b_.soon()));
    }

    LinkBench& b_;
    client::Producer producer_;
    int rows_ = 0;
};

Task<void> create_connect_topics(LinkBench& b) {
    co_await b.create("source", kRows.topic, 1);
    for (const TopicPartition& id : {kPositions, kOtherPositions})
        co_await b.create("source", id.topic, 1, {{"cleanup.policy", "compact"}});
    co_await b.sleep(3s);
}

Task<int> position_at_target(LinkBench& b, TopicPartition id = kPositions) {
    const auto stored = co_await b.read("target", id);
    co_return stored.empty() ? 0 : std::stoi(stored.back());
}

// Watches the target until it has the last position.
Task<void> expect_position_behind_rows(LinkBench& b, int last) {
    int position = 0;
    for (int i = 0; i < 120 && position < last; ++i) {
        co_await b.sleep(500ms);
        position = co_await position_at_target(b);
        EXPECT_LE(position, std::ssize(co_await b.read("target", kRows)));
    }
    EXPECT_EQ(position, last) << b.status().cause;
}

void limit_bandwidth(LinkBench& bench) {
    for (HalfConfig& half : bench.mirror_config().halves) half.bandwidth = kSlowLink;
    bench.mirror().crash();
    bench.mirror().start();
}

TEST(ConnectOffsets, FollowTheirRowsOverASlowLink) {
    for (const auto& [kind, target] :
         {std::pair{LinkKind::kReplica, Target::kSealane},
          std::pair{LinkKind::kAggregate, Target::kSealane},
          std::pair{LinkKind::kAggregate, Target::kForeign}}) {
        LinkBench bench(kind, OnGap::kStop, 1, target);
        limit_bandwidth(bench);
        bench.run([](LinkBench& b) -> Task<void> {
            co_await create_connect_topics(b);
            SourceConnector connector(b);
            co_await connector.run(15);
            co_await connector.stop();
            co_await expect_position_behind_rows(b, 150);
            EXPECT_TRUE(co_await b.target_equals_source(kPositions, kPositions));
        });
    }
}

TEST(ConnectOffsets, ArriveWithinASecondOverALinkThatKeepsUp) {
    LinkBench(LinkKind::kReplica).run([](LinkBench& b) -> Task<void> {
        co_await create_connect_topics(b);
        SourceConnector connector(b);
        co_await connector.write_rows(3);
        // Two Connect clusters, whose offset topics must not wait for each other.
        co_await connector.store_position();
        co_await connector.store_position(kOtherPositions);
        co_await connector.stop();
        co_await b.sleep(1s);
        EXPECT_EQ(co_await position_at_target(b), 3);
        EXPECT_EQ(co_await position_at_target(b, kOtherPositions), 3);
    });
}

TEST(ConnectOffsets, WaitForAStoppedTopicUntilItIsDeleted) {
    LinkBench(LinkKind::kReplica).run([](LinkBench& b) -> Task<void> {
        co_await create_connect_topics(b);
        co_await b.create("source", "log", 1);
        co_await b.sleep(3s);
        b.network().cut("mirror", "source");
        b.network().cut("source", "mirror");
        // Records that are deleted before the link has read them stop its partition.
        SourceConnector connector(b);
        co_await connector.write_rows(3);
        co_await b.sleep(3s);
        co_await connector.write_rows(3);
        co_await connector.store_position();
        co_await connector.stop();
        client::Admin source(b.cluster("source"));
        must(co_await source.delete_records(kRows, Offset(5), b.soon()));
        b.network().heal_all();
        must(co_await b.produce("source", kLog0, "a", 1));
        co_await b.sleep(45s);
        EXPECT_EQ(b.cause_of(kRows.topic, 0), Cause::kExpired);
        EXPECT_TRUE(co_await b.target_equals_source(kLog0, kLog0));
        EXPECT_EQ(co_await position_at_target(b), 0);
        const PartitionStatus waiting = b.partition(kPositions.topic, 0);
        EXPECT_EQ(waiting.verdict, Verdict::kLagging);
        EXPECT_EQ(
            waiting.trouble, "Kafka Connect's offsets wait for earlier records of orders-rows-0"
        );
        must(co_await source.delete_topic(kRows.topic, b.soon()));
        EXPECT_TRUE(co_await b.target_equals_source(kPositions, kPositions));
    });
}

TEST(ConnectOffsets, StallBehindAnOpenTransactionOfAnAggregate) {
    LinkBench(LinkKind::kAggregate).run([](LinkBench& b) -> Task<void> {
        co_await create_connect_topics(b);
        TransactionalWriter writer(b, kRows, "writer");
        co_await writer.transact("open", 1, End::kStayOpen);
        SourceConnector connector(b);
        co_await connector.write_rows(3);
        co_await connector.store_position();
        co_await connector.stop();
        co_await b.sleep(40s);
        EXPECT_EQ(co_await position_at_target(b), 0);
        EXPECT_EQ(b.status().verdict, Verdict::kStalled);
        EXPECT_THAT(b.status().cause, HasSubstr("orders-rows-0, which an open transaction holds"));
        co_await writer.transact("next", 1, End::kCommit);
        co_await expect_position_behind_rows(b, 3);
    });
}

TEST(ConnectOffsets, ReturnFromAWorkerToTheLeadingMirror) {
    LinkBench bench(LinkKind::kReplica);
    bench.mirror().crash();
    for (HalfConfig& half : bench.mirror_config().halves) {
        half.standby = true;
        half.standby_is_quick = half.role == HalfRole::kProducer;
    }
    bench.mirror().start();
    bench.second().start();
    bench.run([](LinkBench& b) -> Task<void> {
        co_await b.create("source", kRows.topic, 1);
        co_await b.create("source", kPositions.topic, 4);
        SourceConnector connector(b);
        co_await connector.write_rows(1);
        for (std::int32_t i = 0; i < 4; ++i)
            co_await connector.store_position({kPositions.topic, PartitionId(i)});
        co_await b.sleep(10s);
        // The next leader has seen no position, and shares their partitions.
        b.crash_soon(b.mirror(), 0ms, 1s);
        b.crash_soon(b.second(), 0ms, 1s);
        co_await b.sleep(30s);
        const auto causes = b.status().cause + LinkBench::status_of(b.second()).cause;
        EXPECT_THAT(causes, HasSubstr("this mirror replicates"));
        // The next row takes 8 s to reach the target.
        b.network().extra_delay = [](const simulation::Pipe& pipe, std::size_t bytes) {
            return pipe.to_host == "target" && bytes > 10'000 ? Duration(8s) : Duration(0);
        };
        co_await connector.write_rows(1, kRows, 20'000);
        for (std::int32_t i = 0; i < 4; ++i)
            co_await connector.store_position({kPositions.topic, PartitionId(i)});
        co_await connector.stop();
        co_await b.sleep(5s);
        EXPECT_EQ((co_await b.read("target", kRows)).size(), 1U);
        for (std::int32_t i = 0; i < 4; ++i)
            EXPECT_EQ(co_await position_at_target(b, {kPositions.topic, PartitionId(i)}), 1);
        for (std::int32_t i = 0; i < 4; ++i) {
            const TopicPartition id{kPositions.topic, PartitionId(i)};
            EXPECT_TRUE(co_await b.target_equals_source(id, id));
        }
    });
}

TEST(ConnectOffsets, FollowTheirRowsInAPairAndLetItSwitchOver) {
    topology::testing::ListeningPair pair;
    limit_bandwidth(pair.bench);
    pair.play([](topology::testing::ListeningPair& p) -> Task<void> {
        co_await create_connect_topics(p.bench);
        SourceConnector connector(p.bench);
        co_await connector.run(15);
        co_await expect_position_behind_rows(p.bench, 150);
        co_await connector.run(10);
        co_await connector.stop();
        co_await p.switch_over("link");
        EXPECT_EQ(co_await position_at_target(p.bench), 250);
    });
}

TEST(ConnectOffsets, ThatAreSynchronousDoNotWaitForAsynchronousTopics) {
    topology::testing::ListeningPair pair;
    for (HalfConfig& half : pair.bench.mirror_config().halves) {
        if (half.role != HalfRole::kConsumer) continue;
        half.synchronous_include = {kPositions.topic};
        half.degrade_after.reset();
    }
    limit_bandwidth(pair.bench);
    pair.play([](topology::testing::ListeningPair& p) -> Task<void> {
        co_await create_connect_topics(p.bench);
        co_await p.bench.sleep(20s);
        SourceConnector connector(p.bench);
        co_await connector.write_rows(150);
        const Instant began = p.world().now();
        co_await connector.store_position();
        EXPECT_LT(p.world().now() - began, 1s);
        co_await connector.stop();
        EXPECT_EQ(co_await position_at_target(p.bench), 150);
    });
}

// Each broker leads one partition of each topic. The connector writes to those of two brokers.
Task<std::pair<TopicPartition, TopicPartition>> place_on_two_brokers(BackupBench& b) {
    for (const TopicPartition& id : {kRows, kPositions})
        co_await b.create(kLive, id.topic, 3, {{"retention.ms", "-1"}});
    co_await b.sleep(1s);
    must(co_await b.cluster(kLive).refresh_all(b.soon()));
    const auto led_by = [&b](TopicPartition id, BrokerId broker) {
        while (b.cluster(kLive).metadata().leader(id).value().broker != broker)
            ++id.partition.value;
        return id;
    };
    co_return std::pair(led_by(kRows, BrokerId(3)), led_by(kPositions, BrokerId(2)));
}

// Returns the numbers of rows and of positions in a restore point.
Task<std::pair<Offset, Offset>> ends_in_point(
    BackupBench& b, WallTime time, TopicPartition rows, TopicPartition positions
) {
    const auto archive = b.archive();
    const auto found = must(co_await backup::find_point(*archive, time));
    const auto end_of = [&found](const TopicPartition& id) {
        const auto& partitions = found.point.topics.at(id.topic).partitions;
        return partitions.at(static_cast<std::size_t>(id.partition.value)).end;
    };
    co_return std::pair(end_of(rows), end_of(positions));
}

TEST(ConnectOffsets, FollowTheirRowsInRestorePoints) {
    BackupBench b(1, 3);
    b.play([&]() -> Task<void> {
        const auto [rows, positions] = co_await place_on_two_brokers(b);
        co_await b.backed_up();
        // This broker reports its ends later than the one that has the rows.
        b.network().extra_delay = [](const simulation::Pipe& pipe, std::size_t) {
            const bool is_slow = pipe.from_host == "mirror" && pipe.to_host == "target-2";
            return is_slow ? Duration(50ms) : Duration(0);
        };
        SourceConnector connector(b, kLive);
        std::vector<WallTime> times;
        for (int i = 1; i <= 400; ++i) {
            co_await connector.write_rows(1, rows, 10);
            co_await connector.store_position(positions);
            co_await b.sleep(10ms);
            if (i % 50 == 0) times.push_back(b.world().wall());
        }
        co_await connector.stop();
        const WallTime last = co_await b.backed_up();
        for (const WallTime time : times) {
            const auto [row_count, position] = co_await ends_in_point(b, time, rows, positions);
            EXPECT_LE(position, row_count);
        }
        must(co_await b.restore(kSpare, last));
        EXPECT_EQ((co_await b.records(kSpare, positions)).size(), 400U);
    });
}

TEST(ConnectOffsets, StayAtThePreviousRestorePointWhileAPartitionIsOffline) {
    BackupBench b(1, 3);
    b.play([&]() -> Task<void> {
        const auto [rows, positions] = co_await place_on_two_brokers(b);
        SourceConnector connector(b, kLive);
        co_await connector.write_rows(1, rows);
        co_await connector.store_position(positions);
        co_await b.backed_up();
        b.network().cut("target-3", "mirror");
        co_await connector.write_rows(1, rows);
        co_await connector.store_position(positions);
        co_await connector.stop();
        co_await b.set_running(b.broker("target-3"), false);
        co_await b.expect_verdict(Verdict::kLagging, "partitions without a leader");
        co_await b.sleep(5s);
        EXPECT_EQ(
            co_await ends_in_point(b, b.world().wall(), rows, positions),
            std::pair(Offset(1), Offset(1))
        );
        b.network().heal_all();
        co_await b.set_running(b.broker("target-3"), true);
        EXPECT_EQ(
            co_await ends_in_point(b, co_await b.backed_up(), rows, positions),
            std::pair(Offset(2), Offset(2))
        );
    });
}

}  // namespace
}  // namespace sealane::mirror::testing
