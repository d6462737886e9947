#include "topology/links/refetched_records.hpp"

#include "common/base/rng.hpp"

#include <gtest/gtest.h>

#include <set>

namespace sealane::topology {
namespace {

TEST(OffsetRanges, AgreeWithASetOfOffsets) {
    Rng rng(1);
    for (int round = 0; round < 200; ++round) {
        OffsetRanges ranges;
        std::set<std::int64_t> offsets;
        for (int i = 0; i < 6; ++i) {
            const auto from = static_cast<std::int64_t>(rng.below(40));
            const auto to = from + static_cast<std::int64_t>(rng.below(8));
            ranges.add(Offset(from), Offset(to));
            for (std::int64_t at = from; at < to; ++at) offsets.insert(at);
        }
        EXPECT_EQ(ranges.size(), std::ssize(offsets));
        const OffsetRanges part = ranges.within(Offset(10), Offset(30));
        for (std::int64_t at = 0; at < 50; ++at) {
            EXPECT_EQ(ranges.contains(Offset(at)), offsets.contains(at));
            EXPECT_EQ(part.contains(Offset(at)), offsets.contains(at) && at >= 10 && at < 30);
        }
    }
}

TEST(RefetchedRecords, WhatNeitherTheSourceNorTheNewPrimaryHasStaysLost) {
    // Source offsets 100 to 109 are at target offsets 51 to 60, after their announcement.
    const kafka::MirrorRunsResponse::Run run{0, Offset(100), Offset(110), Offset(51)};
    OffsetRanges safe;
    safe.add(Offset(0), Offset(103));    // at the new primary
    safe.add(Offset(108), Offset(500));  // at the source
    OffsetRanges target;
    add_safe_part(run, safe, target);
    const std::map<Offset, Offset> expected{{Offset(50), Offset(54)}, {Offset(59), Offset(61)}};
    EXPECT_EQ(target.ranges(), expected);
}

}  // namespace
}  // namespace sealane::topology
