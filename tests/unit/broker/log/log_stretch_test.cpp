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

// Twenty batches that nobody has looked at since the start, and answers of five.
class LogCheckAhead : public LogStretch {
 protected:
    static constexpr std::size_t kAnswer = 360'000;

    void SetUp() override {
        LogStretch::SetUp();
        for (int i = 4; i < 20; ++i) ASSERT_TRUE(bench_.append(large_batch(i)));
        ASSERT_TRUE(bench_.sync());
        ASSERT_TRUE(bench_.open(Offset(20)));
    }
    // Few bytes go out of the file only if they were checked before.
    bool is_checked(Offset from) {
        const auto sent = bench_.send(from, kFew);
        EXPECT_TRUE(sent.outcome);
        return sent.outcome && sent.outcome->records.has_stretches();
    }
    // The first answer, and `then` while the second is being checked.
    template <class T>
    T after_first_answer(runtime::Task<T> then) {
        const auto both = [](PartitionLog& log, runtime::Task<T> second) -> runtime::Task<T> {
            EXPECT_TRUE(co_await log.read({Offset(0), kAnswer, log.end_offset(), true, true}));
            co_return co_await std::move(second);
        };
        return bench_.world.run(both(*bench_.log, std::move(then)));
    }
    void change_byte(int batch, std::size_t at) {
        std::string& stored = bench_.world.files().content(bench_.path(kFirst));
        ++stored[static_cast<std::size_t>(batch) * large_batch(0).size() + at];
    }
};

TEST_F(LogCheckAhead, OneAnswerIsCheckedAheadAndNoMore) {
    EXPECT_EQ(bench_.send(Offset(0), kAnswer).outcome->next_offset, Offset(5));
    EXPECT_TRUE(is_checked(Offset(5)));
    const auto rest = bench_.send(Offset(8), kFew);
    EXPECT_TRUE(rest.outcome->records.has_stretches());
    EXPECT_EQ(rest.outcome->next_offset, Offset(10));
    EXPECT_FALSE(is_checked(Offset(10)));
}

TEST_F(LogCheckAhead, NotAfterAJump) {
    EXPECT_EQ(bench_.send(Offset(2), kAnswer).outcome->next_offset, Offset(7));
    EXPECT_FALSE(is_checked(Offset(7)));
}

TEST_F(LogCheckAhead, AReaderThatComesMeanwhileWaitsForIt) {
    const auto second =
        after_first_answer(bench_.log->read({Offset(5), kFew, Offset(20), true, true}));
    ASSERT_TRUE(second);
    EXPECT_TRUE(second->records.has_stretches());
    EXPECT_EQ(second->next_offset, Offset(8));
}

TEST_F(LogCheckAhead, DamageIsToldToWhoAsksForIt) {
    // In the records, and in the leader epoch, which only the digest covers.
    for (const std::size_t at : {std::size_t{1000}, kafka::batch_layout::kLeaderEpoch + 3}) {
        const std::string whole = bench_.world.files().content(bench_.path(kFirst));
        change_byte(7, at);
        EXPECT_EQ(bench_.send(Offset(0), kAnswer).records, 5);
        const auto damaged = bench_.send(Offset(5), kAnswer);
        ASSERT_FALSE(damaged.outcome) << at;
        EXPECT_EQ(damaged.outcome.error().code(), ErrorCode::kCorrupt);
        bench_.world.files().content(bench_.path(kFirst)) = whole;
    }
}

TEST_F(LogCheckAhead, DamageAfterTheCheckIsFound) {
    EXPECT_EQ(bench_.send(Offset(0), kAnswer).records, 5);
    change_byte(7, 1000);
    EXPECT_FALSE(bench_.send(Offset(5), kAnswer).outcome);
}

TEST_F(LogCheckAhead, ASmallAppendDoesNotUndoIt) {
    EXPECT_EQ(bench_.send(Offset(0), kAnswer).records, 5);
    for (int i = 0; i < 50; ++i) ASSERT_TRUE(bench_.append(make_batch("small")));
    EXPECT_EQ(bench_.send(Offset(5), kAnswer).records, 5);
    for (int i = 0; i < 50; ++i) ASSERT_TRUE(bench_.append(make_batch("small")));
    EXPECT_TRUE(is_checked(Offset(10)));
}

TEST_F(LogCheckAhead, NothingThatWasCutMeanwhileGoesOut) {
    ASSERT_TRUE(after_first_answer(bench_.log->truncate_to(Offset(6))));
    ASSERT_TRUE(bench_.append(make_batch("instead")));
    const auto now = bench_.send(Offset(5), kAnswer);
    ASSERT_TRUE(now.outcome);
    EXPECT_EQ(now.outcome->next_offset, Offset(6)) << "the truncation has ended the segment";
    EXPECT_EQ(now.records, 1);
    const auto next = bench_.send(Offset(6), kAnswer);
    ASSERT_TRUE(next.outcome);
    EXPECT_EQ(next.outcome->next_offset, Offset(7));
    EXPECT_LT(next.outcome->records.size(), 1000U);
}

TEST_F(LogCheckAhead, TheLogClosesMeanwhile) {
    EXPECT_TRUE(after_first_answer(bench_.log->close()));
    EXPECT_EQ(bench_.file_cache->open_files(), 0U);
}

}  // namespace
}  // namespace sealane::broker
