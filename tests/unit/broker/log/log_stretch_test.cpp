// Records that go out of their file unread: only while they are known to be right.

#include "tests/unit/broker/log/log_bench.hpp"

namespace sealane::broker {
namespace {

constexpr std::string_view kFirst = "00000000000000000000.log";
// Bytes that go out as a copy when they had to be read.
constexpr std::size_t kFew = 220'000;

// Larger than what the tail cache keeps of a log, so that reads go to the file.
BufferSlice large_batch(int number) {
    return make_batch(std::string(70'000, static_cast<char>('a' + number)));
}

class LogStretch : public testing::Test {
 protected:
    void SetUp() override {
        ASSERT_TRUE(bench_.open());
        for (int i = 0; i < 4; ++i) {
            ASSERT_TRUE(bench_.append(large_batch(i)));
        }
    }
    LogBench bench_;
};

TEST_F(LogStretch, WhatWasWrittenHereIsNotReadAgain) {
    const auto all = bench_.send(Offset(0));
    ASSERT_TRUE(all.outcome);
    EXPECT_TRUE(all.outcome->records.has_stretches());
    EXPECT_EQ(all.outcome->next_offset, Offset(4));
    EXPECT_EQ(all.records, 4);
    // Whole batches below the limit, and on from there.
    const auto two = bench_.send(Offset(0), 150'000);
    EXPECT_EQ(two.outcome->next_offset, Offset(2));
    const auto rest = bench_.send(Offset(2));
    EXPECT_TRUE(rest.outcome->records.has_stretches());
    EXPECT_EQ(rest.outcome->next_offset, Offset(4));
}

TEST_F(LogStretch, ManyReadersGoOnWhereTheyWere) {
    for (int i = 4; i < 20; ++i) ASSERT_TRUE(bench_.append(large_batch(i)));
    for (int reader = 18; reader > 0; --reader) {
        const auto sent = bench_.send(Offset(reader), 100'000);
        EXPECT_TRUE(sent.outcome->records.has_stretches()) << reader;
        EXPECT_EQ(sent.outcome->next_offset, Offset(reader + 1));
        EXPECT_EQ(sent.records, 1);
    }
}

TEST_F(LogStretch, AfterARestartItIsReadOnce) {
    ASSERT_TRUE(bench_.open());
    const auto first = bench_.send(Offset(0), kFew);
    ASSERT_TRUE(first.outcome);
    EXPECT_FALSE(first.outcome->records.has_stretches());
    const auto second = bench_.send(Offset(0), kFew);
    EXPECT_TRUE(second.outcome->records.has_stretches());
    EXPECT_EQ(second.records, 3);
}

TEST_F(LogStretch, MuchThatWasJustReadGoesOutOfTheFile) {
    ASSERT_TRUE(bench_.append(large_batch(4)));
    ASSERT_TRUE(bench_.open());
    const auto sent = bench_.send(Offset(1));
    ASSERT_TRUE(sent.outcome);
    EXPECT_TRUE(sent.outcome->records.has_stretches());
    EXPECT_EQ(sent.outcome->next_offset, Offset(5));
    EXPECT_EQ(sent.records, 4);
}

TEST_F(LogStretch, AChangeByAnybodyElseIsFound) {
    std::string& stored = bench_.world.files().content(bench_.path(kFirst));
    stored[100'000] = static_cast<char>(stored[100'000] + 1);
    const auto damaged = bench_.send(Offset(0));
    ASSERT_FALSE(damaged.outcome);
    EXPECT_EQ(damaged.outcome.error().code(), ErrorCode::kCorrupt);
}

TEST_F(LogStretch, WhatLeftTheMemoryIsReadAndLookedAt) {
    bench_.world.files().evict(bench_.path(kFirst));
    const auto cold = bench_.send(Offset(0), kFew);
    ASSERT_TRUE(cold.outcome);
    EXPECT_FALSE(cold.outcome->records.has_stretches());
    EXPECT_TRUE(bench_.send(Offset(0), kFew).outcome->records.has_stretches());
}

TEST_F(LogStretch, NothingOfACutLogGoesOut) {
    ASSERT_TRUE(bench_.world.run(bench_.log->truncate_to(Offset(2))));
    ASSERT_TRUE(bench_.append(large_batch(9)));
    const auto now = bench_.send(Offset(0));
    ASSERT_TRUE(now.outcome);
    EXPECT_EQ(now.outcome->next_offset, Offset(3));
    EXPECT_EQ(now.records, 3);
}

}  // namespace
}  // namespace sealane::broker
