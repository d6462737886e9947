// A fetch reads at most 1.2 times what it sends, counting all files of the log.

#include "tests/unit/broker/log/log_bench.hpp"

namespace sealane::broker {
namespace {

// The parameters are the largest value of a record, and the limit of a response.
class ReadAmplification : public testing::TestWithParam<std::tuple<std::size_t, std::size_t>> {
 protected:
    void SetUp() override {
        ASSERT_TRUE(bench_.open());
        Rng rng(1);
        while (stored_ < 12 * std::max(largest_, limit_)) {
            const BufferSlice batch = make_batch(std::string(rng.below(largest_), 'v'));
            stored_ += batch.size();
            ASSERT_TRUE(bench_.append(batch));
        }
        ASSERT_TRUE(bench_.sync());
        ASSERT_TRUE(bench_.open(bench_.log->end_offset()));
    }
    void expect_cheap_catch_up(const std::function<void(Offset)>& before_each_fetch) {
        const std::uint64_t before = bench_.world.files().read_bytes();
        std::size_t sent = 0;
        for (Offset next{0}; next < bench_.log->end_offset();) {
            before_each_fetch(next);
            const auto response = bench_.send(next, limit_).outcome;
            ASSERT_TRUE(response && response->next_offset > next);
            sent += response->records.size();
            next = response->next_offset;
        }
        EXPECT_EQ(sent, stored_);
        EXPECT_LE(bench_.world.files().read_bytes() - before, sent + sent / 5);
    }

    const std::size_t largest_ = std::get<0>(GetParam());
    const std::size_t limit_ = std::get<1>(GetParam());
    LogBench bench_;
    std::size_t stored_ = 0;
};

TEST_P(ReadAmplification, OtherPartitionsFillMostResponses) {
    expect_cheap_catch_up([this](Offset next) {
        for (int i = 0; i < 20; ++i) {
            const auto none =
                bench_.world.run(bench_.log->read({next, 50, bench_.log->end_offset(), false, true})
                );
            EXPECT_TRUE(none && none->records.empty());
        }
    });
}

TEST_P(ReadAmplification, WhatWasCheckedAheadLeavesThePageCache) {
    expect_cheap_catch_up([this](Offset) {
        bench_.world.files().evict(bench_.path("00000000000000000000.log"));
    });
}

INSTANTIATE_TEST_SUITE_P(
    Sizes,
    ReadAmplification,
    testing::Combine(
        testing::Values(2000U, 60'000U, 400'000U), testing::Values(64U << 10U, 512U << 10U)
    )
);

}  // namespace
}  // namespace sealane::broker
