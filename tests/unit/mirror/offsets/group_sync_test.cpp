#include "mirror/offsets/group_sync.hpp"

#include <gtest/gtest.h>

namespace sealane::mirror {
namespace {

const GroupPartition kOne{"g", {"log", PartitionId(0)}};

// One group of one link, and what the target has committed for it.
struct Bench {
    GroupSync sync{"a->b"};
    std::optional<TargetCommit> there;

    void commit_at_source(std::int64_t offset, std::string metadata = "") {
        sync.on_source("g", {{kOne, Offset(offset), std::move(metadata)}});
    }
    // A mirror that has just started knows only what both clusters say.
    void restart_mirror(std::int64_t offset) {
        sync = GroupSync("a->b");
        commit_at_source(offset);
    }
    // As one round does; offsets are one higher at the target.
    std::optional<Offset> carry(bool arrived = true, std::int64_t end = 1000) {
        const auto committed = sync.committed("g");
        GroupSync::Place place;
        place.offset = std::min(committed.front().offset + 1, Offset(end));
        place.arrived = arrived;
        place.log_end = Offset(end);
        const auto offset = sync.decide(kOne, there, place);
        if (offset) {
            there = TargetCommit{*offset, kNoLeaderEpoch, sync.metadata_for(committed.front())};
            sync.on_written(kOne, committed.front().offset);
        }
        return offset;
    }
    void read_at_target(std::int64_t offset) {
        there = TargetCommit{Offset(offset), LeaderEpoch(3), ""};
    }
};

TEST(GroupSync, WritesUntilTheTargetHasIt) {
    Bench bench;
    bench.commit_at_source(5);
    EXPECT_EQ(bench.carry(), Offset(6));
    EXPECT_FALSE(bench.carry());
    EXPECT_TRUE(bench.sync.groups(GroupSync::Which::kMoved).empty());
    EXPECT_EQ(bench.sync.groups(GroupSync::Which::kAll).size(), 1U);
    bench.commit_at_source(7);
    EXPECT_EQ(bench.sync.groups(GroupSync::Which::kMoved).size(), 1U);
    EXPECT_EQ(bench.carry(), Offset(8));
}

TEST(GroupSync, WhatExpiredOrWasSetBackAtTheTargetComesBack) {
    Bench bench;
    bench.commit_at_source(5);
    bench.carry();
    bench.there.reset();
    EXPECT_EQ(bench.carry(), Offset(6));
    bench.there->offset = Offset(2);
    EXPECT_EQ(bench.carry(), Offset(6));
}

TEST(GroupSync, FollowsASourceThatWasSetBackWhileTheMirrorWasDown) {
    Bench bench;
    bench.commit_at_source(90);
    bench.carry();
    bench.restart_mirror(10);
    EXPECT_EQ(bench.carry(), Offset(11));
    EXPECT_FALSE(bench.carry());
}

TEST(GroupSync, FollowsASourceThatWasSetBackBesideIt) {
    Bench bench;
    bench.commit_at_source(90, "notes of the application");
    bench.carry();
    EXPECT_EQ(bench.there->metadata, "notes of the application");
    bench.commit_at_source(10);
    EXPECT_EQ(bench.carry(), Offset(11));
}

TEST(GroupSync, LeavesAGroupAloneThatHasMovedAndReadOn) {
    Bench bench;
    bench.commit_at_source(5);
    bench.carry();
    bench.read_at_target(500);
    EXPECT_FALSE(bench.carry());
    bench.commit_at_source(8);
    EXPECT_FALSE(bench.carry());
    bench.restart_mirror(8);
    EXPECT_FALSE(bench.carry());
    bench.commit_at_source(3);
    EXPECT_FALSE(bench.carry());
}

TEST(GroupSync, AResetReplacesWhatConsumersCommittedAtAnOldPrimary) {
    Bench bench;
    bench.read_at_target(500);
    bench.commit_at_source(3);
    bench.sync.set_source_decides(true);
    EXPECT_EQ(bench.carry(), Offset(4));
    EXPECT_FALSE(bench.carry());
}

TEST(GroupSync, ForgetsOffsetsThatTheSourceHasDeleted) {
    Bench bench;
    const GroupPartition kept{"g", {"other", PartitionId(0)}};
    bench.commit_at_source(5);
    bench.sync.on_source("h", {{{"h", kOne.source}, Offset(9), ""}});
    bench.sync.on_source("g", {{kept, Offset(7), ""}});
    ASSERT_EQ(bench.sync.committed("g").size(), 1U);
    EXPECT_EQ(bench.sync.committed("g").front().which, kept);
    EXPECT_EQ(bench.sync.committed("h").size(), 1U);
}

TEST(GroupSync, LeavesAloneWhatAnotherLinkWrote) {
    Bench bench;
    bench.there = TargetCommit{Offset(50), kNoLeaderEpoch, "sealane-link c->b 49"};
    bench.commit_at_source(5);
    EXPECT_FALSE(bench.carry());
    bench.commit_at_source(60);
    EXPECT_EQ(bench.carry(), Offset(61));
}

TEST(GroupSync, WaitsAtTheEndForWhatHasNotArrived) {
    Bench bench;
    bench.commit_at_source(50);
    EXPECT_EQ(bench.carry(false, 20), Offset(20));
    EXPECT_FALSE(bench.carry(false, 20));
    EXPECT_EQ(bench.sync.groups(GroupSync::Which::kMoved).size(), 1U);
    EXPECT_EQ(bench.carry(true, 60), Offset(51));
}

TEST(GroupSync, ReplacesOffsetsBeyondALogThatWasMadeAnew) {
    Bench bench;
    bench.commit_at_source(50);
    bench.read_at_target(400);
    EXPECT_EQ(bench.carry(true, 60), Offset(51));
}

TEST(GroupSync, AnEmptyPartitionIsAPlaceForNewGroupsOnly) {
    Bench bench;
    bench.commit_at_source(50);
    GroupSync::Place place;
    place.offset = Offset(7);
    place.only_first = true;
    EXPECT_EQ(bench.sync.decide(kOne, std::nullopt, place), Offset(7));
    bench.there = TargetCommit{Offset(7), kNoLeaderEpoch, "sealane-link a->b 50"};
    place.offset = Offset(12);  // others have written there since
    EXPECT_FALSE(bench.sync.decide(kOne, bench.there, place));
}

TEST(GroupSync, MarksOfAnEarlierLinkAreNotPassedOn) {
    Bench bench;
    bench.commit_at_source(5, "sealane-link z->a 3");
    bench.carry();
    EXPECT_EQ(bench.there->metadata, "sealane-link a->b 5");
}

}  // namespace
}  // namespace sealane::mirror
