#include "topology/links/sibling_losses.hpp"

#include <gtest/gtest.h>

namespace sealane::topology {
namespace {

using LostRange = std::pair<std::int64_t, std::int64_t>;

// A cluster has passed the offsets below `next`. Each record's timestamp is its offset.
kafka::RootState root_read_until(std::int64_t next, std::int64_t arrived) {
    return {.origin = {}, .next = Offset(next), .arrived = arrived, .max_timestamp_ms = next - 1};
}

LostRange lost_range(const kafka::RootState& there, const std::optional<kafka::RootState>& here) {
    TopicRoots theirs;
    TopicRoots own;
    theirs[there.origin][PartitionId(0)].state = there;
    if (here) own[there.origin][PartitionId(0)].state = *here;
    const RootCounts counts = count_lacked_records(theirs, own, there.origin);
    return {counts.lost, counts.lost + counts.unknown};
}

TEST(SiblingLosses, ARegionLacksWhatItHasNotReached) {
    EXPECT_EQ(lost_range(root_read_until(100, 100), root_read_until(100, 100)), LostRange(0, 0));
    EXPECT_EQ(lost_range(root_read_until(100, 100), root_read_until(60, 60)), LostRange(40, 40));
    EXPECT_EQ(lost_range(root_read_until(60, 60), root_read_until(100, 100)), LostRange(0, 0));
    EXPECT_EQ(lost_range(root_read_until(100, 70), std::nullopt), LostRange(70, 70));
}

TEST(SiblingLosses, CompactedRecordsAreNotLost) {
    EXPECT_EQ(lost_range(root_read_until(100, 100), root_read_until(100, 20)), LostRange(0, 0));
    EXPECT_EQ(lost_range(root_read_until(110, 110), root_read_until(100, 20)), LostRange(10, 10));
}

TEST(SiblingLosses, RecordsBeforeTheFirstMayBeLostAndTheLedgerCountsItsOwn) {
    kafka::RootState here = root_read_until(100, 70);
    here.gaps = {{Offset(0), Offset(30), kafka::kHoleBeforeFirst}};
    EXPECT_EQ(lost_range(root_read_until(100, 100), here), LostRange(0, 30));
    here.gaps.front().reason = kafka::kHoleInLedger;
    EXPECT_EQ(lost_range(root_read_until(100, 100), here), LostRange(0, 0));
}

TEST(SiblingLosses, ASiblingWithFewerRecordsMayHaveNewerOnes) {
    EXPECT_EQ(
        lost_range(root_read_until(1050, 150), root_read_until(1000, 1000)), LostRange(0, 50)
    );
}

TEST(SiblingLosses, AFinalTransactionMarkerIsNoLoss) {
    kafka::RootState there = root_read_until(100, 100);
    there.next = Offset(101);
    EXPECT_EQ(lost_range(there, root_read_until(100, 100)), LostRange(0, 0));
}

TEST(SiblingLosses, OffsetsThatWereWrittenOrReadTwiceMayHoldLostRecords) {
    kafka::RootState there = root_read_until(60, 100);
    there.target_ordered_from = Offset(50);
    EXPECT_EQ(lost_range(there, root_read_until(60, 60)), LostRange(0, 40));
    there.forks = {{Offset(20), Offset(60)}};
    EXPECT_EQ(lost_range(there, root_read_until(60, 60)), LostRange(40, 40));
}

}  // namespace
}  // namespace sealane::topology
