#include "broker/transactions/refused_batches.hpp"

#include <gtest/gtest.h>

#include <numeric>

namespace sealane::broker {
namespace {

constexpr RefusedBatches::Leadership kFirstLeadership{{}, LeaderEpoch(1)};
constexpr RefusedBatches::Leadership kLaterLeadership{{}, LeaderEpoch(3)};

BatchAttempt attempt_at(
    std::int32_t sequence, std::uint64_t connection = 1, std::size_t producer = 0
) {
    return {digest_of(as_bytes(std::to_string(producer))), sequence, connection};
}

TEST(RefusedBatches, SequencesWrap) {
    EXPECT_TRUE(is_later_sequence(2, INT32_MAX - 1));
    EXPECT_FALSE(is_later_sequence(INT32_MAX - 1, 2));
    EXPECT_FALSE(is_later_sequence(7, 7));
}

// Rules A and D. The broker restarts and changes its role at any point of the retries.
TEST(RefusedBatches, OnlyTheFirstBatchOfARetryIsEverTheOldest) {
    Rng rng(1);
    RefusedBatches refused;
    std::uint64_t connection = 1;
    for (int retry = 0; retry < 10'000; ++retry) {
        if (rng.chance(1, 4)) ++connection;
        const std::int64_t in_flight = rng.between(1, 5);
        for (std::int32_t i = 0; i < in_flight; ++i) {
            if (rng.chance(1, 10)) refused = {};
            const BatchAttempt batch = attempt_at(i < 2 ? INT32_MAX - 1 + i : i - 2, connection);
            const auto leadership = rng.chance(1, 2) ? kFirstLeadership : kLaterLeadership;
            ASSERT_EQ(refused.is_oldest(batch, leadership), i == 0 && refused.size() == 1);
            refused.on_refused(batch, rng.chance(1, 2) ? std::optional(leadership) : std::nullopt);
        }
    }
}

// Rule B.
TEST(RefusedBatches, ARequestOnAnAbandonedConnectionIsNoRetry) {
    RefusedBatches refused;
    refused.on_refused(attempt_at(0, 2), std::nullopt);
    refused.on_refused(attempt_at(1, 1), std::nullopt);
    EXPECT_FALSE(refused.is_oldest(attempt_at(1, 2), kFirstLeadership));
    refused.on_refused(attempt_at(2, 2), std::nullopt);
    EXPECT_FALSE(refused.is_oldest(attempt_at(2, 1), kFirstLeadership));
}

// Rule C.
TEST(RefusedBatches, ALeaderAwaitsABatchUntilItsLeadershipEndsOrTheRefusalIsFinal) {
    RefusedBatches refused;
    refused.on_refused(attempt_at(0), kFirstLeadership);
    refused.on_refused(attempt_at(1), kFirstLeadership);
    EXPECT_FALSE(refused.is_oldest(attempt_at(1), kFirstLeadership));
    EXPECT_TRUE(refused.is_oldest(attempt_at(1), kLaterLeadership));
    refused.on_refused(attempt_at(0), std::nullopt);
    refused.on_refused(attempt_at(1), kFirstLeadership);
    EXPECT_TRUE(refused.is_oldest(attempt_at(1), kFirstLeadership));
}

// Rules B and D. Each producer also has a request left on an older connection.
TEST(RefusedBatches, MoreProducersThanFitAllContinueAndNoneSkipsABatch) {
    RefusedBatches refused;
    std::vector<std::size_t> waiting(2 * RefusedBatches::kMaxStreams);
    std::iota(waiting.begin(), waiting.end(), 0);
    for (int retry = 0; retry < 20; ++retry) {
        std::erase_if(waiting, [&refused](std::size_t producer) {
            const BatchAttempt first = attempt_at(7, 2, producer);
            if (refused.is_oldest(first, kFirstLeadership)) {
                refused.on_stored(first);
                return true;
            }
            refused.on_refused(first, kFirstLeadership);
            return false;
        });
        for (const std::size_t producer : waiting) {
            if (retry == 0) refused.on_refused(attempt_at(8, 1, producer), kFirstLeadership);
            ASSERT_FALSE(refused.is_oldest(attempt_at(8, 2, producer), kFirstLeadership));
            refused.on_refused(attempt_at(8, 2, producer), kFirstLeadership);
            ASSERT_LE(refused.size(), RefusedBatches::kMaxStreams);
        }
    }
    EXPECT_EQ(waiting.size(), 0U);
    EXPECT_EQ(refused.size(), 0U);
}

}  // namespace
}  // namespace sealane::broker
