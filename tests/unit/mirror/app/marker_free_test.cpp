// Copies without transaction markers in a cluster without the mirror API, as Apache Kafka.
#include "common/failover/carried_ranges.hpp"
#include "common/link/link_notebook.hpp"
#include "common/link/link_positions.hpp"
#include "common/link/link_topic.hpp"
#include "tests/unit/mirror/app/transactional_writer.hpp"

namespace sealane::mirror::testing {
namespace {

// Records of this size are not joined into one batch.
constexpr std::size_t kOwnBatchBytes = 9000;

Task<std::int64_t> offsets_at_target(LinkBench& b) {
    const auto end = co_await client::list_offset(
        b.cluster("target"), kLog0, client::StartAt::latest(), b.soon()
    );
    co_return end.value().offset.value;
}

Task<std::pair<kafka::MirrorOrigin, kafka::LinkPosition>> only_position(LinkBench& b) {
    client::LinkPositionsReader reader(b.cluster("target"), "link");
    EXPECT_TRUE(co_await reader.read(b.soon()));
    co_return *reader.positions().positions.begin();
}

Task<void> begin_with_three(LinkBench& b) {
    co_await b.create("source", "log", 1);
    EXPECT_TRUE(co_await b.produce("source", kLog0, "a", 3));
    EXPECT_TRUE(co_await b.target_equals_source(kLog0, kLog0)) << b.status().cause;
    co_await b.sleep(1s);
}

// Leaves the link as a mirror does that crashes after it has committed an intent for two records.
Task<void> crash_with_intent(LinkBench& b, Offset first) {
    b.crash_soon(b.mirror(), 0ms, 5s);
    co_await b.sleep(1s);
    auto stored = co_await only_position(b);
    kafka::WriteIntent& intent = stored.second.intent;
    intent.producer = stored.second.written.producer;
    intent.epoch = stored.second.written.epoch;
    intent.sequence = stored.second.written.next_sequence;
    intent.from = Offset(3);
    intent.ranges = {{first, Offset(0), 2}};
    intent.next = first + 2;
    const std::vector records(1, *kafka::position_record(stored.first, stored.second, WallTime{1}));
    const TopicPartition positions{kafka::positions_topic_of("link"), PartitionId(0)};
    EXPECT_TRUE(
        co_await client::write_records(b.cluster("target"), positions, records, {}, b.soon())
    );
}

TEST(MarkerFree, CrashesLeaveEachRecordOnceAndNothingElse) {
    for (std::uint64_t seed = 1; seed <= 6; ++seed) {
        SCOPED_TRACE("seed " + std::to_string(seed));
        LinkBench bench(LinkKind::kAggregate, OnGap::kStop, seed, Target::kForeign);
        bench.run([seed](LinkBench& b) -> Task<void> {
            b.network().latency_max = 10ms;
            co_await begin_with_three(b);
            for (int i = 0; i < 8; ++i) {
                SimProcess& victim = b.rng().below(3) == 0 ? b.broker("target") : b.mirror();
                b.crash_soon(victim, 1ms * b.rng().between(0, 400), 200ms);
                const std::size_t padding = seed % 2 == 0 ? kOwnBatchBytes : 0;
                EXPECT_TRUE(
                    co_await b.produce("source", kLog0, std::to_string(i) + ".", 25, padding)
                );
                co_await b.sleep(1s);
                EXPECT_TRUE(co_await b.target_equals_source(kLog0, kLog0)) << b.status().cause;
            }
            EXPECT_EQ(co_await offsets_at_target(b), 203);
        });
    }
}

TEST(MarkerFree, AnOpenIntentIsFencedOnlyIfItNamesOtherRecords) {
    for (const bool differs : {false, true}) {
        LinkBench bench(LinkKind::kAggregate, OnGap::kStop, 1, Target::kForeign);
        bench.run([differs](LinkBench& b) -> Task<void> {
            co_await begin_with_three(b);
            co_await crash_with_intent(b, Offset(differs ? 4 : 3));
            for (const char* const tag : {"b", "c", "d"}) {
                EXPECT_TRUE(co_await b.produce("source", kLog0, tag, 1));
                EXPECT_TRUE(co_await b.target_equals_source(kLog0, kLog0)) << b.status().cause;
            }
            EXPECT_EQ(co_await offsets_at_target(b), differs ? 7 : 6);
        });
    }
}

TEST(MarkerFree, AnIntentWhoseOffsetsHaveExpiredStopsUntilThatIsAccepted) {
    LinkBench bench(LinkKind::kAggregate, OnGap::kStop, 1, Target::kForeign);
    bench.run([](LinkBench& b) -> Task<void> {
        co_await begin_with_three(b);
        co_await crash_with_intent(b, Offset(3));
        EXPECT_TRUE(co_await b.produce("source", kLog0, "b", 2));
        EXPECT_TRUE(co_await b.produce("target", kLog0, "unknown", 2));
        client::Admin admin(b.cluster("target"));
        EXPECT_TRUE(co_await admin.delete_records(kLog0, Offset(5), b.soon()));
        co_await b.sleep(30s);
        EXPECT_EQ(b.status().verdict, Verdict::kBroken);
        EXPECT_TRUE(b.status().cause.contains("pause and resume")) << b.status().cause;
        EXPECT_EQ(co_await offsets_at_target(b), 5);
        client::LinkNotebook notebook(b.cluster("target"), "link");
        for (const std::int8_t state : {kafka::kLinkPaused, kafka::kLinkRunning}) {
            EXPECT_TRUE(co_await notebook.read(b.soon()));
            kafka::LinkOrder order = notebook.notes().order;
            order.state = state;
            ++order.epoch;
            const std::vector notes(1, *kafka::note_of(order, WallTime{1}));
            EXPECT_TRUE(co_await notebook.write(notes, b.soon()));
            co_await b.sleep(10s);
        }
        EXPECT_EQ(co_await b.read("target", kLog0), (std::vector<std::string>{"b0", "b1"}));
    });
}

TEST(MarkerFree, OnlyASourceTransactionOfSeveralBatchesNeedsATransaction) {
    LinkBench bench(LinkKind::kAggregate, OnGap::kStop, 1, Target::kForeign);
    bench.run([](LinkBench& b) -> Task<void> {
        co_await b.create("source", "log", 1);
        std::int64_t offsets = 0;
        for (const std::size_t padding : {std::size_t{0}, kOwnBatchBytes, std::size_t{0}}) {
            TransactionalWriter writer(b, kLog0, "writer", padding);
            co_await writer.transact(std::to_string(offsets) + ".", 3, End::kCommit);
            EXPECT_TRUE(co_await b.target_equals_source(kLog0, kLog0)) << b.status().cause;
            offsets += padding == 0 ? 3 : 4;
            EXPECT_EQ(co_await offsets_at_target(b), offsets);
        }
        EXPECT_EQ((co_await only_position(b)).second.others, kNoOffset);
    });
}

TEST(MarkerFree, ALocalRecordIsNoticedWheneverItArrives) {
    for (int round = 0; round < 16; ++round) {
        SCOPED_TRACE(round);
        const bool is_standby = round % 2 == 0;
        LinkBench bench(
            is_standby ? LinkKind::kReplica : LinkKind::kAggregate,
            OnGap::kStop,
            1,
            Target::kForeign
        );
        bench.mirror().crash();
        for (HalfConfig& half : bench.mirror_config().halves) half.into_kafka = is_standby;
        bench.mirror().start();
        bench.run([round, is_standby](LinkBench& b) -> Task<void> {
            co_await begin_with_three(b);
            b.network().latency_min = b.network().latency_max = 5ms;
            runtime::TaskGroup writers(b.cluster("source").world());
            writers.spawn([&b]() -> Task<void> {
                EXPECT_TRUE(co_await b.produce("source", kLog0, "b", 40));
            });
            co_await b.sleep(100ms + 9ms * round);
            EXPECT_TRUE(co_await b.produce("target", kLog0, "local", 1));
            co_await writers.join();
            co_await b.sleep(15s);
            const auto copied = co_await b.read("target", kLog0);
            const Offset local(std::ranges::find(copied, "local0") - copied.begin());
            const kafka::LinkPosition position = (co_await only_position(b)).second;
            EXPECT_EQ(position.others, local);
            EXPECT_EQ(b.status().verdict, is_standby ? Verdict::kBroken : Verdict::kOk);
            EXPECT_EQ(failover::target_end(position.ranges), is_standby ? local : Offset(44));
        });
    }
}

}  // namespace
}  // namespace sealane::mirror::testing
