#include "broker/replication/replica_history.hpp"

#include <gtest/gtest.h>

namespace sealane::broker {
namespace {

class ReplicaHistoryTest : public testing::Test {
 protected:
    static constexpr BrokerId kSelf{1};
    static constexpr ReplicaHistory::Log kPlain{Offset(10), Offset(100), Offset(0)};
    static constexpr ReplicaHistory::Log kCompacted{Offset(10), Offset(100), Offset(50)};

    bool learn(ReplicaTail tail, int leader, bool was_metadata_lost = false) {
        PartitionState state;
        state.leader = BrokerId(leader);
        if (state.leader != kNoBroker) state.isr = {state.leader};
        state.tails[kSelf] = tail;
        return history.on_state(state, extent, {.was_metadata_lost = was_metadata_lost});
    }
    ReplicaHistory history{kSelf};
    ReplicaHistory::Log extent = kPlain;
};

TEST_F(ReplicaHistoryTest, LeaderEpochsAreEnoughAfterAnUncleanElectionOfAnIntactLog) {
    EXPECT_FALSE(learn(ReplicaTail::kOverruled, 2));
    EXPECT_FALSE(history.on_return(kCompacted, {Offset(10), Offset(200)}));
    EXPECT_TRUE(history.on_return(kPlain, {Offset(9), Offset(200)}));
    EXPECT_TRUE(history.on_return(kPlain, {Offset(100), Offset(200)}));
}

TEST_F(ReplicaHistoryTest, ASupersededLogIsOutdatedUnlessItWasCopiedFromThePresentLeader) {
    extent = {};
    learn(ReplicaTail::kSuperseded, 2);
    extent = kPlain;
    learn(ReplicaTail::kSuperseded, 2);
    EXPECT_FALSE(history.on_return(kPlain, {Offset(10), Offset(200)}));
    learn(ReplicaTail::kSuperseded, 3);
    EXPECT_TRUE(history.on_return(kPlain, {Offset(10), Offset(200)}));
}

TEST_F(ReplicaHistoryTest, ALogThatMissedAnElectionIsComparedWithEachLeader) {
    learn(ReplicaTail::kUncommitted, 2);
    EXPECT_FALSE(history.awaits_comparison());
    learn(ReplicaTail::kUncompared, 2);
    EXPECT_TRUE(history.awaits_comparison());
    history.on_matching_fetch();
    learn(ReplicaTail::kUncompared, 2);
    EXPECT_FALSE(history.awaits_comparison());
    learn(ReplicaTail::kUncompared, 3);
    EXPECT_TRUE(history.awaits_comparison());
}

TEST_F(ReplicaHistoryTest, ALogOnAReturnedDiskMayHaveMissedAnElection) {
    history.note_returned_disk();
    learn(ReplicaTail::kUncommitted, 2);
    EXPECT_EQ(history.tail(), ReplicaTail::kUncompared);
    learn(ReplicaTail::kCompared, 2);
    EXPECT_EQ(history.tail(), ReplicaTail::kCompared);
    learn(ReplicaTail::kUncommitted, kSelf.value);
    EXPECT_EQ(history.tail(), ReplicaTail::kUncommitted);
}

TEST_F(ReplicaHistoryTest, AfterALossOfMetadataALogIsComparedUnlessItIsCompacted) {
    EXPECT_TRUE(learn(ReplicaTail::kUncompared, 2, true));
    EXPECT_FALSE(history.on_return(kPlain, {Offset(10), Offset(200)}));
    EXPECT_TRUE(history.on_leaders_start(kPlain, Offset(11)));
    EXPECT_TRUE(history.on_return(kCompacted, {Offset(10), Offset(200)}));
}

TEST_F(ReplicaHistoryTest, TheSameStateDoesNotRestartTheComparisonOfASuspectLog) {
    history.suspect_epochs();
    EXPECT_TRUE(learn(ReplicaTail::kUncompared, 2, true));
    EXPECT_EQ(history.tail(), ReplicaTail::kCompared);
    EXPECT_FALSE(learn(ReplicaTail::kUncompared, 2, true));
}

TEST_F(ReplicaHistoryTest, JoiningTheIsrEndsOnlyTheEarlierSuspicion) {
    history.suspect_epochs();
    learn(ReplicaTail::kUncommitted, kSelf.value);
    EXPECT_FALSE(history.is_in_doubt());
    learn(ReplicaTail::kOverruled, 2, true);
    EXPECT_TRUE(history.has_suspect_epochs());
}

}  // namespace
}  // namespace sealane::broker
