// Rot in segments that nobody reads.

#include "broker/log/segment/segment_name.hpp"
#include "tests/unit/broker/log/log_bench.hpp"

namespace sealane::broker {
namespace {

struct ScrubBench : LogBench {
    ScrubBench() {
        EXPECT_TRUE(open());
        for (int segment = 0; segment < 3; ++segment) {
            for (int i = 0; i < 10; ++i) EXPECT_TRUE(append(make_batch("r")));
            EXPECT_TRUE(world.run(log->roll()));
        }
        EXPECT_TRUE(append(make_batch("active")));
        EXPECT_TRUE(sync());
    }
    Result<std::uint64_t> scrub() {
        return world.run(log->scrub([](std::uint64_t) -> runtime::Task<bool> { co_return true; }));
    }
};

TEST(LogScrub, ReadsAllSegments) {
    ScrubBench bench;
    const auto read = bench.scrub();
    ASSERT_TRUE(read) << read.error().to_string();
    EXPECT_EQ(*read, bench.log->size_bytes());
}

runtime::Task<void> scrub_and_read(ScrubBench& bench, int turns_before) {
    for (int turn = 0; turn < turns_before; ++turn)
        (void)co_await bench.world.files().list(bench.path(""));
    const auto read = co_await bench.log->read({Offset(25), 200, Offset(31)});
    EXPECT_TRUE(read || read.error().code() == ErrorCode::kOffsetOutOfRange)
        << read.error().to_string();
    const auto scrubbed =
        co_await bench.log->scrub([](std::uint64_t) -> runtime::Task<bool> { co_return true; });
    EXPECT_TRUE(scrubbed) << scrubbed.error().to_string();
}

TEST(LogScrub, NoMomentOfATruncationOrARestartLooksLikeDamage) {
    for (const bool restarts : {false, true}) {
        ScrubBench bench;
        runtime::TaskGroup tasks(bench.world);
        for (int turn = 0; turn < 100; ++turn)
            tasks.spawn([&bench, turn] { return scrub_and_read(bench, turn); });
        EXPECT_TRUE(bench.world.run(
            restarts ? bench.log->restart_at(Offset(50)) : bench.log->truncate_to(Offset(15))
        ));
        bench.world.run(tasks.join());
    }
}

TEST(LogScrub, FindsAFlippedBitAndSaysWhere) {
    ScrubBench bench;
    const std::string name = bench.path("00000000000000000010.log");
    bench.world.files().content(name)[100] ^= 0x10;
    const auto read = bench.scrub();
    ASSERT_FALSE(read);
    EXPECT_EQ(read.error().code(), ErrorCode::kCorrupt);
    EXPECT_NE(read.error().detail().find(name), std::string::npos) << read.error().to_string();
}

TEST(LogScrub, FindsAFlippedBitInTheActiveSegment) {
    ScrubBench bench;
    bench.world.files().content(bench.path("00000000000000000030.log")).back() ^= 0x10;
    EXPECT_FALSE(bench.scrub());
}

TEST(LogScrub, FindsAHeaderFieldThatNoChecksumCovers) {
    ScrubBench bench;
    // The leader epoch of the first batch of the second segment.
    bench.world.files().content(bench.path("00000000000000000010.log"))[15] ^= 0x10;
    const auto read = bench.scrub();
    ASSERT_FALSE(read);
    EXPECT_EQ(read.error().code(), ErrorCode::kCorrupt);
}

TEST(LogScrub, ADamagedDigestProvesNothing) {
    ScrubBench bench;
    bench.world.files().content(bench.path("00000000000000000010.digest"))[80] ^= 0x10;
    EXPECT_TRUE(bench.scrub());
    bench.world.files().content(bench.path("00000000000000000000.digest"))[3] ^= 0x10;
    EXPECT_TRUE(bench.scrub());
}

TEST(LogScrub, AnIdleLogKeepsItsDigestOverStarts) {
    LogBench bench;
    ASSERT_TRUE(bench.open());
    ASSERT_TRUE(bench.append(make_batch("only")));
    ASSERT_TRUE(bench.world.run(bench.log->close()));
    const std::string name = bench.path("00000000000000000000.digest");
    const auto written = bench.world.files().content(name);
    ASSERT_FALSE(written.empty());
    for (const bool clean : {true, false}) {
        ASSERT_TRUE(bench.open(Offset(1), clean));
        EXPECT_EQ(bench.world.files().content(name), written);
    }
    bench.world.files().content(name).back() ^= 0x10;
    ASSERT_TRUE(bench.open(Offset(1)));
    ASSERT_TRUE(bench.world.run(bench.log->close()));
    EXPECT_EQ(bench.world.files().content(name), written);
}

// The scan checks what lies above the recovery point, the making of states what lies below.
TEST(LogRecovery, NoRottenBatchGoesIntoTheStatesUnnoticed) {
    constexpr std::size_t kBatches = 12;
    for (std::size_t point = 0; point <= kBatches; ++point) {
        for (std::size_t rotten = 0; rotten < kBatches; ++rotten) {
            LogBench bench;
            ASSERT_TRUE(bench.open());
            for (std::size_t i = 0; i < kBatches; ++i) {
                ASSERT_TRUE(bench.append(make_batch(std::string(2'000, 'r'))));
                if (i + 1 != point) continue;
                ASSERT_TRUE(bench.sync());
                ASSERT_TRUE(bench.world.run(bench.log->prepare_checkpoint()));
            }
            bench.drop();
            std::string& bytes =
                bench.world.files().content(bench.path("00000000000000000000.log"));
            bytes[bytes.size() / kBatches * rotten + 100] ^= 1;
            ASSERT_TRUE(bench.open(Offset(static_cast<std::int64_t>(point))));
            const bool left_out = std::cmp_less_equal(bench.state.records, rotten);
            EXPECT_TRUE(left_out || bench.log->figures().corrupt_reads == 1)
                << "batch " << rotten << ", recovery point " << point;
        }
    }
}

TEST(LogScrub, EndsEarlyWhenToldTo) {
    ScrubBench bench;
    const auto read = bench.world.run(bench.log->scrub([](std::uint64_t) -> runtime::Task<bool> {
        co_return false;
    }));
    ASSERT_TRUE(read);
    EXPECT_LT(*read, bench.log->size_bytes());
}

}  // namespace
}  // namespace sealane::broker
