// A cluster loses records, and its logs then grow past the same offsets again.
#include "broker/api/services.hpp"
#include "tests/unit/mirror/app/link_bench.hpp"

namespace sealane::mirror::lost_records {
namespace {

using runtime::Task;
using testing::LinkBench;
using testing::Target;

constexpr std::array kLinks{
    std::pair{LinkKind::kReplica, Target::kSealane},
    std::pair{LinkKind::kAggregate, Target::kSealane},
    std::pair{LinkKind::kAggregate, Target::kForeign}
};

Task<void> replicate(LinkBench& b, std::string tag) {
    EXPECT_TRUE(co_await b.produce("source", kLog0, std::move(tag), 3));
    EXPECT_TRUE(co_await b.target_equals_source(kLog0, kLog0)) << b.status().cause;
}

Task<void> restart(
    LinkBench& b, testing::SimProcess& process, std::function<void()> meanwhile = [] {}
) {
    b.crash_soon(process, 0ms, 200ms);
    co_await b.sleep(100ms);
    meanwhile();
    co_await b.sleep(1s);
}

Task<void> take_snapshot(LinkBench& b, std::string host, simulation::Disk& snapshot) {
    co_await restart(b, b.broker(host), [&] {
        testing::copy_disk_tree(b.broker(host).disk(), snapshot, "/data");
    });
}

Task<void> restore_snapshot(LinkBench& b, std::string host, simulation::Disk& snapshot) {
    co_await restart(b, b.broker(host), [&] {
        b.broker(host).disk().wipe();
        testing::copy_disk_tree(snapshot, b.broker(host).disk(), "/data");
    });
}

Task<void> expect_stopped_until_deleted(LinkBench& b, Cause cause) {
    const auto before = co_await b.read("target", kLog0);
    for (int run = 0; run < 2; ++run) {
        EXPECT_TRUE(co_await b.eventually([&] { return b.cause_of("log", 0) == cause; }))
            << run << b.status().cause;
        EXPECT_TRUE(co_await b.produce("source", kLog0, "later", 1));
        co_await b.sleep(3s);
        EXPECT_EQ(b.status().verdict, Verdict::kBroken);
        if (run == 0) co_await restart(b, b.mirror());
    }
    EXPECT_EQ(co_await b.read("target", kLog0), before);
    client::Admin admin(b.cluster("target"));
    EXPECT_TRUE(co_await admin.delete_topic("log", b.soon()));
    co_await replicate(b, "again");
    EXPECT_TRUE(co_await b.eventually([&] { return b.status().verdict == Verdict::kOk; }))
        << b.status().cause;
}

TEST(LostRecords, ARestoredSourceStopsTheLinkAlthoughItRepeatsOffsetsAndEpochs) {
    for (const auto& [kind, target] : kLinks) {
        for (const int written : {3, 5}) {
            SCOPED_TRACE(std::string(name_of(kind)) + " " + std::to_string(written));
            LinkBench(kind, OnGap::kStop, 1, target).run([written](LinkBench& b) -> Task<void> {
                co_await b.create("source", "log", 1);
                co_await replicate(b, "base");
                simulation::Disk snapshot;
                co_await take_snapshot(b, "source", snapshot);
                co_await replicate(b, "old");
                b.network().cut("mirror", "source");
                co_await restore_snapshot(b, "source", snapshot);
                EXPECT_TRUE(co_await b.produce("source", kLog0, "new", written));
                b.network().heal_all();
                co_await expect_stopped_until_deleted(b, Cause::kTruncated);
            });
        }
    }
}

TEST(LostRecords, AnIdlePartitionOfARestoredTargetIsReplicatedAgain) {
    for (const auto& [kind, target] : kLinks) {
        LinkBench(kind, OnGap::kStop, 1, target).run([](LinkBench& b) -> Task<void> {
            co_await b.create("source", "log", 1);
            co_await replicate(b, "base");
            simulation::Disk snapshot;
            co_await take_snapshot(b, "target", snapshot);
            co_await replicate(b, "lost");
            co_await restore_snapshot(b, "target", snapshot);
            EXPECT_TRUE(co_await b.target_equals_source(kLog0, kLog0)) << b.status().cause;
        });
    }
}

TEST(LostRecords, AKafkaTargetStaysBrokenWhenOtherProducersFillItsLostTail) {
    for (const bool expires : {false, true}) {
        LinkBench(LinkKind::kAggregate, OnGap::kStop, 1, Target::kForeign)
            .run([expires](LinkBench& b) -> Task<void> {
                co_await b.create("source", "log", 1);
                co_await replicate(b, "base");
                auto& target =
                    dynamic_cast<testing::Running<broker::Broker>&>(*b.broker("target").program());
                const Offset end = target.server.services().partitions.find(kLog0)->log_end();
                co_await replicate(b, "lost");
                EXPECT_TRUE(
                    co_await target.server.services().partitions.find(kLog0)->truncate_to(end)
                );
                EXPECT_TRUE(co_await b.produce("target", kLog0, "local", 10));
                co_await restart(b, b.broker("target"));
                if (expires) {
                    co_await b.sleep(10s);
                    client::Admin admin(b.cluster("target"));
                    EXPECT_TRUE(co_await admin.delete_records(kLog0, end + 9, b.soon()));
                }
                co_await expect_stopped_until_deleted(b, Cause::kDiverged);
            });
    }
}

Task<void> write_key(LinkBench& b, std::string key, std::optional<std::string> value) {
    client::Producer producer(b.cluster("source"), {.linger = 0ms});
    const WallTime now = b.cluster("source").world().wall();
    EXPECT_TRUE(co_await producer.send(
        "log", kLog0.partition, kafka::text_record(key, value, now), b.soon()
    ));
    co_await producer.stop();
}

TEST(LostRecords, AnAggregateWithoutAHoldStopsAtAPurgedTombstone) {
    LinkBench(LinkKind::kAggregate).run([](LinkBench& b) -> Task<void> {
        co_await b.create(
            "source",
            "log",
            1,
            {{"cleanup.policy", "compact"},
             {"delete.retention.ms", "1000"},
             {"segment.ms", "100"},
             {"min.cleanable.dirty.ratio", "0"}}
        );
        co_await write_key(b, "gone", "1");
        EXPECT_TRUE(co_await b.target_equals_source(kLog0, kLog0));
        b.crash_soon(b.mirror(), 0ms, 80s);
        co_await b.sleep(1s);
        const auto links =
            co_await b.cluster("source").send_any(kafka::MirrorLinksRequest{}, b.soon());
        EXPECT_TRUE(links && links->holds.empty());
        co_await write_key(b, "gone", std::nullopt);
        for (int i = 0; i < 4; ++i) {
            co_await b.sleep(16s);
            co_await write_key(b, "kept", "2");
        }
        EXPECT_TRUE(co_await b.eventually([&] { return b.cause_of("log", 0) == Cause::kPurged; }));
        client::Admin admin(b.cluster("target"));
        EXPECT_TRUE(co_await admin.delete_topic("log", b.soon()));
        EXPECT_TRUE(co_await b.target_equals_source(kLog0, kLog0)) << b.status().cause;
    });
}

TEST(LostRecords, ACopyThatBeginsInsideABatchNeverHasItsTrimmedRecordsAndResumes) {
    for (const auto& [kind, target] : kLinks) {
        LinkBench(kind, OnGap::kStop, 1, target).run([](LinkBench& b) -> Task<void> {
            b.crash_soon(b.mirror(), 0ms, 3s);
            co_await b.create("source", "log", 1);
            client::Producer producer(b.cluster("source"), {.linger = 1s});
            for (const int time : {3, 2, 1})
                EXPECT_TRUE(co_await producer.enqueue(
                    "log",
                    kLog0.partition,
                    kafka::text_record(std::nullopt, "v", WallTime{time}),
                    b.soon()
                ));
            EXPECT_TRUE(co_await producer.flush(b.soon()));
            co_await producer.stop();
            client::Admin admin(b.cluster("source"));
            EXPECT_TRUE(co_await admin.delete_records(kLog0, Offset(2), b.soon()));
            EXPECT_TRUE(co_await b.eventually([&] { return b.status().copied_records > 0; }));
            EXPECT_EQ(b.status().copied_records, 1);
            co_await restart(b, b.mirror());
            co_await replicate(b, "more");
        });
    }
}

}  // namespace
}  // namespace sealane::mirror::lost_records
