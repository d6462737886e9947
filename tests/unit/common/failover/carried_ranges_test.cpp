#include "common/failover/carried_ranges.hpp"

#include "common/base/rng.hpp"

#include <gtest/gtest.h>

namespace sealane::failover {
namespace {

using kafka::CarriedRange;

CarriedRange range(std::int64_t source, std::int64_t target, std::int64_t count) {
    return {Offset(source), Offset(target), count};
}

TEST(CarriedRanges, RecordsBetweenTwoRangesCountAsLostAtEitherEndOfTheTarget) {
    kafka::LinkPosition position;
    position.ranges = {range(0, 0, 10), range(30, 40, 10)};
    position.next = Offset(41);
    EXPECT_EQ(first_retained(position, Offset(4)), Offset(4));
    EXPECT_EQ(first_retained(position, Offset(20)), Offset(30));
    EXPECT_EQ(first_retained(position, Offset(51)), Offset(41));
    for (const auto& [end, next] : {std::pair{50, 41}, {45, 35}, {20, 10}, {0, 0}}) {
        truncate_to_target(position, Offset(end));
        EXPECT_EQ(position.next, Offset(next));
        EXPECT_LE(target_end(position.ranges), Offset(end));
    }
}

TEST(CarriedRanges, WhatGoesOnWithoutAGapIsOneRange) {
    std::vector<CarriedRange> ranges;
    add_range(ranges, range(0, 5, 10));
    add_range(ranges, range(10, 15, 10));
    EXPECT_EQ(ranges, (std::vector{range(0, 5, 20)}));
    add_range(ranges, range(20, 26, 1));  // a marker lies between
    EXPECT_EQ(ranges.size(), 2U);
}

TEST(CarriedRanges, AreExactInsideAndAtTheEnd) {
    const std::vector ranges{range(10, 5, 10), range(30, 16, 5)};
    EXPECT_EQ(translated({}, Offset(3)), std::nullopt);
    EXPECT_EQ(translated(ranges, Offset(0)), Offset(5));  // everything that is there
    EXPECT_EQ(translated(ranges, Offset(12)), Offset(7));
    EXPECT_EQ(translated(ranges, Offset(25)), Offset(15));  // between: behind the one before
    EXPECT_EQ(translated(ranges, Offset(35)), Offset(21));
}

TEST(CarriedRanges, WhatTheTargetLostIsForgotten) {
    std::vector ranges{range(0, 0, 10), range(10, 11, 10)};
    add_range(ranges, range(20, 15, 5));
    EXPECT_EQ(ranges, (std::vector{range(0, 0, 10), range(20, 15, 5)}));
}

// Many transactions, each with a marker behind it: no group may miss a record, and what it reads
// again is bounded by how far it is behind.
TEST(CarriedRanges, NeverSkipAndReadLittleAgain) {
    Rng rng(7);
    std::vector<CarriedRange> ranges;
    std::vector<std::int64_t> targets;  // by source offset
    std::int64_t at = 0;
    for (int i = 0; i < 20'000; ++i) {
        const std::int64_t count = rng.between(1, 100);
        add_range(ranges, range(std::ssize(targets), at, count));
        for (std::int64_t n = 0; n < count; ++n) targets.push_back(at++);
        ++at;
        ASSERT_LE(ranges.size(), kRangesKept);
    }
    const std::int64_t end = std::ssize(targets);
    EXPECT_EQ(translated(ranges, Offset(end)), Offset(at - 1));
    double worst = 0;
    for (std::int64_t source = 0; source < end; source += 37) {
        const auto found = translated(ranges, Offset(source));
        ASSERT_TRUE(found);
        const std::int64_t exact = targets[static_cast<std::size_t>(source)];
        ASSERT_LE(found->value, exact) << source;
        if (end - source > 1000)
            worst = std::max(
                worst, static_cast<double>(exact - found->value) / static_cast<double>(end - source)
            );
    }
    EXPECT_LT(worst, 1.0);
    RecordProperty("read_again_at_most", std::to_string(worst));
}

TEST(CarriedRanges, GroupsPastAHandoverSkipTheTailInBothDirections) {
    kafka::LinkPosition outbound;
    outbound.ranges = {{Offset(0), Offset(0), 10}};
    kafka::LinkPosition back = reversed(outbound, Offset(10));
    add_handover(back, Offset(17), true);
    for (std::int64_t i = 0; i < 1000; ++i)
        add_range(back.ranges, {Offset(11 + i), Offset(17 + (2 * i)), 1}, back.equal_from);
    EXPECT_EQ(translated(back.ranges, Offset(9)), Offset(9));
    EXPECT_EQ(translated(back.ranges, Offset(10)), Offset(17));
    const kafka::LinkPosition again = reversed(back, target_end(back.ranges));
    EXPECT_EQ(again.equal_from, Offset(17));
    EXPECT_EQ(translated(again.ranges, Offset(14)), Offset(10));
}

}  // namespace
}  // namespace sealane::failover
