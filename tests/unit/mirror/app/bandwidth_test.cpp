// A link with a bandwidth limit. Time is virtual, so the rates are exact.
#include "tests/unit/mirror/app/link_bench.hpp"

namespace sealane::mirror {
namespace {

using runtime::Task;
using testing::LinkBench;
using testing::Target;

constexpr std::int64_t kLimit = 20 << 10;  // bytes per second
constexpr std::size_t kSourceSide = 0;
constexpr std::size_t kTargetSide = 1;

// Reloads the configuration, as a changed file does.
Task<void> set_limit(LinkBench& b, std::size_t side, std::int64_t limit) {
    b.mirror_config().halves[side].bandwidth = limit;
    EXPECT_TRUE(co_await b.running().change(b.running_config()));
    co_await b.sleep(3s);
}

Task<void> fill_topic(
    LinkBench& b, std::string topic, int partitions, int records, std::size_t size
) {
    co_await b.create("source", topic, partitions);
    for (int i = 0; i < partitions; ++i)
        EXPECT_TRUE(co_await b.produce("source", {topic, PartitionId(i)}, "a", records, size));
}

std::map<std::string, double> copied_by_topic(LinkBench& b) {
    std::map<std::string, double> bytes;
    for (const PartitionStatus& partition : b.status().partitions)
        bytes[partition.source_topic] += static_cast<double>(partition.copied_bytes);
    return bytes;
}

// Bytes per second that reach the target, by topic.
Task<std::map<std::string, double>> measure_rates(LinkBench& b, int seconds) {
    auto before = copied_by_topic(b);
    co_await b.sleep(std::chrono::seconds(seconds));
    auto rates = copied_by_topic(b);
    for (auto& [topic, bytes] : rates) bytes = (bytes - before[topic]) / seconds;
    co_return rates;
}

TEST(Bandwidth, TopicsShareTheLimitEquallyAndAQuietOneIsNotHeldUp) {
    for (const Target target : {Target::kSealane, Target::kForeign}) {
        LinkBench bench(LinkKind::kAggregate, OnGap::kStop, 1, target);
        bench.run([](LinkBench& b) -> Task<void> {
            co_await set_limit(b, kTargetSide, kLimit);
            co_await fill_topic(b, "wide", 8, 30, 8000);
            co_await fill_topic(b, "narrow", 1, 1000, 1000);
            co_await b.create("source", "log", 1);
            co_await b.sleep(5s);
            auto rates = co_await measure_rates(b, 40);
            EXPECT_NEAR(rates["wide"], kLimit / 2.0, kLimit / 20.0);
            EXPECT_NEAR(rates["narrow"], kLimit / 2.0, kLimit / 20.0);
            for (const PartitionStatus& one : b.status().partitions)
                if (one.source_topic == "wide")
                    EXPECT_GT(one.copied_bytes, 0) << one.partition.value;
            EXPECT_TRUE(b.status().throttled);
            EXPECT_EQ(b.status().verdict, Verdict::kLagging);
            EXPECT_EQ(b.status().cause, "throttled to 20KiB/s");
            EXPECT_TRUE(co_await b.produce("source", kLog0, "a", 1));
            co_await b.sleep(2s);
            EXPECT_EQ(b.partition("log", 0).copied_records, 1);
        });
    }
}

TEST(Bandwidth, ALimitThatIsSetDuringACatchUpLeavesNoPartitionBehind) {
    for (int delay = 0; delay < 4; ++delay) {
        LinkBench bench(
            LinkKind::kAggregate,
            OnGap::kStop,
            1,
            delay % 2 == 0 ? Target::kSealane : Target::kForeign
        );
        bench.run([delay](LinkBench& b) -> Task<void> {
            co_await b.create("source", "wide", 8);
            co_await b.sleep(5s);
            for (int i = 0; i < 8; ++i) {
                EXPECT_TRUE(co_await b.produce("source", {"wide", PartitionId(i)}, "a", 10, 8000));
                if (i != 2 + delay) continue;
                b.mirror_config().halves[kTargetSide].bandwidth = kLimit;
                EXPECT_TRUE(co_await b.running().change(b.running_config()));
            }
            co_await fill_topic(b, "narrow", 1, 200, 8000);
            co_await b.sleep(50s);
            for (int i = 0; i < 8; ++i) EXPECT_EQ(b.partition("wide", i).copied_records, 10) << i;
            EXPECT_TRUE(b.status().throttled);
        });
    }
}

TEST(Bandwidth, ChangesWithoutReconnectingAndLosesNothing) {
    LinkBench bench(LinkKind::kReplica);
    bench.run([](LinkBench& b) -> Task<void> {
        co_await set_limit(b, kSourceSide, kLimit);
        co_await fill_topic(b, "log", 1, 1500, 2000);
        co_await b.sleep(3s);
        EXPECT_NEAR((co_await measure_rates(b, 20))["log"], kLimit, kLimit / 20.0);
        co_await set_limit(b, kSourceSide, 3 * kLimit);
        EXPECT_NEAR((co_await measure_rates(b, 20))["log"], 3 * kLimit, kLimit / 5.0);
        co_await set_limit(b, kTargetSide, kLimit / 2);
        EXPECT_EQ(b.status().bandwidth_limit, kLimit / 2) << "the lower limit applies";
        EXPECT_NEAR((co_await measure_rates(b, 20))["log"], kLimit / 2.0, kLimit / 20.0);
        co_await set_limit(b, kSourceSide, 0);
        co_await set_limit(b, kTargetSide, 0);
        EXPECT_FALSE(b.status().throttled);
        EXPECT_EQ(b.status().copied_records, 1500) << "a restarted half would count from 0";
        EXPECT_TRUE(co_await b.target_equals_source(kLog0, kLog0));
    });
}

TEST(Bandwidth, AHugeBatchSlowsTheLinkButNeitherStallsItNorEndsTheLease) {
    LinkBench bench(LinkKind::kReplica);
    bench.run([](LinkBench& b) -> Task<void> {
        for (HalfConfig& half : b.mirror_config().halves) half.lease = 5s;
        b.mirror_config().halves[kSourceSide].bandwidth = 2000;
        b.crash_soon(b.mirror(), 0ms, 100ms);
        co_await b.sleep(5s);
        co_await fill_topic(b, "log", 1, 2, 100'000);  // 50 s each
        co_await b.sleep(5s);
        for (int i = 0; i < 8; ++i) {
            EXPECT_TRUE(b.status().throttled);
            EXPECT_NE(b.status().verdict, Verdict::kStalled);
            EXPECT_EQ(b.status().copied_records, 1);
            const Instant asked = b.simulator().now();
            EXPECT_TRUE(co_await b.produce("source", kLog0, "b", 1));
            EXPECT_LT(b.simulator().now() - asked, 1s);
            co_await b.sleep(5s);
        }
        co_await b.sleep(65s);
        EXPECT_EQ(b.status().copied_records, 10);
        EXPECT_FALSE(b.status().throttled);
        EXPECT_EQ(b.status().verdict, Verdict::kOk);
    });
}

TEST(Bandwidth, NothingIsLostOrDuplicatedWhenProcessesAreKilled) {
    for (std::uint64_t seed = 1; seed <= 6; ++seed) {
        SCOPED_TRACE("seed " + std::to_string(seed));
        LinkBench bench(
            seed % 2 == 0 ? LinkKind::kReplica : LinkKind::kAggregate, OnGap::kStop, seed
        );
        bench.run([](LinkBench& b) -> Task<void> {
            co_await set_limit(b, kSourceSide, kLimit);
            co_await fill_topic(b, "log", 2, 150, 2000);
            for (int i = 0; i < 4; ++i) {
                const std::array victims{&b.mirror(), &b.broker("source"), &b.broker("target")};
                b.crash_soon(
                    *victims[b.rng().below(3)], Duration(b.rng().between(0, 900'000'000)), 200ms
                );
                co_await b.sleep(2s);
                co_await set_limit(b, kSourceSide, b.rng().between(kLimit / 2, kLimit));
            }
            co_await b.sleep(40s);
            EXPECT_TRUE(co_await b.target_equals_source(kLog0, kLog0)) << b.status().cause;
            EXPECT_TRUE(co_await b.target_equals_source(kLog1, kLog1)) << b.status().cause;
        });
    }
}

}  // namespace
}  // namespace sealane::mirror
