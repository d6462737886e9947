#include "mirror/offsets/commit_journal.hpp"

#include <gtest/gtest.h>

namespace sealane::mirror {
namespace {

// One offset of link a->b. Offsets are one higher at the target.
struct Journaled {
    JournalEntry entry;
    GroupSync::Committed source{{"g", {"log", PartitionId(0)}}, kNoOffset, ""};
    std::optional<TargetCommit> there;

    std::optional<Offset> decide() {
        return entry.decide("a->b", source, there, {.offset = source.offset + 1});
    }
    std::optional<Offset> replicate(std::int64_t offset) {
        source.offset = Offset(offset);
        const auto commit = decide();
        if (!commit) return commit;
        there = {*commit, kNoLeaderEpoch, GroupSync("a->b").metadata_for(source)};
        entry.settle();
        return commit;
    }
    void client_commits(std::int64_t offset, LeaderEpoch epoch = kNoLeaderEpoch) {
        there = {Offset(offset), epoch, ""};
    }
};

TEST(CommitJournal, AResetAtTheTargetStaysUntilTheSourceCommitsAgain) {
    Journaled one;
    one.replicate(2);
    one.replicate(50);
    for (const std::int64_t reset : {0, 3, 90}) {
        one.client_commits(reset);
        EXPECT_FALSE(one.replicate(50)) << reset;
    }
    one.client_commits(0);
    EXPECT_EQ(one.replicate(51), Offset(52));
    one.client_commits(0);
    EXPECT_FALSE(one.replicate(51));
}

TEST(CommitJournal, AnOlderVersionsCommitIsCorrectedOnceButAConsumersStays) {
    const JournalEntry of_older_version{.source = Offset(50), .written = Offset(90)};
    for (const char* metadata : {"sealane-link a->b 50", "sealane-link c->b 7", "application"}) {
        const TargetCommit too_far{Offset(90), kNoLeaderEpoch, metadata};
        Journaled one{.entry = of_older_version, .there = too_far};
        one.source.offset = Offset(50);
        EXPECT_EQ(one.decide(), Offset(51)) << metadata;  // the target refuses this commit
        EXPECT_EQ(one.replicate(50), Offset(51)) << metadata;
        one.there = too_far;
        EXPECT_FALSE(one.replicate(50)) << metadata;
    }
    Journaled consumed{.entry = of_older_version, .there = {}};
    consumed.client_commits(90, LeaderEpoch(1));
    EXPECT_FALSE(consumed.replicate(50));

    Journaled new_link;
    new_link.there = {Offset(90), kNoLeaderEpoch, "sealane-link c->b 7"};
    EXPECT_FALSE(new_link.replicate(50));
}

TEST(CommitJournal, ARefusedCommitIsRepeatedUnlessAClientCommitsMeanwhile) {
    Journaled one;
    one.client_commits(5, LeaderEpoch(1));
    one.source.offset = Offset(50);
    EXPECT_EQ(one.decide(), Offset(51));
    EXPECT_EQ(one.decide(), Offset(51));
    one.client_commits(7, LeaderEpoch(1));
    EXPECT_FALSE(one.decide());
}

TEST(CommitJournal, FollowsASourceThatMovesBackButNotOverAConsumer) {
    for (const std::string metadata : {"", "of the application"}) {
        Journaled one;
        one.source.metadata = metadata;
        one.replicate(50);
        EXPECT_EQ(one.replicate(10), Offset(11));
        one.client_commits(90, LeaderEpoch(1));
        EXPECT_FALSE(one.replicate(5));
    }
}

TEST(CommitJournal, AConsumerWithMetadataIsNotTakenForTheLink) {
    Journaled one;
    one.source.metadata = "of the application";
    one.replicate(50);
    EXPECT_TRUE(one.entry.has_written("a->b", *one.there));
    one.there->offset = Offset(90);
    EXPECT_FALSE(one.entry.has_written("a->b", *one.there));
    EXPECT_FALSE(one.replicate(60));
}

TEST(CommitJournal, AnEchoOnlyRestoresAMissingOffset) {
    Journaled one;
    one.source.is_echo = true;
    one.client_commits(0);
    EXPECT_FALSE(one.replicate(50));
    one.there.reset();
    EXPECT_EQ(one.replicate(50), Offset(51));
}

TEST(CommitJournal, CorrectsItsOwnCommitWhenAReverseLinkAppears) {
    Journaled one;
    one.replicate(50);
    one.source.upstream = {Uuid{}, Offset(50), Offset(0)};
    EXPECT_EQ(one.entry.decide("a->b", one.source, one.there, {.offset = Offset(0)}), Offset(0));
}

TEST(CommitJournal, IsRebuiltFromItsRecords) {
    const JournalKey key{"g", "a.log", PartitionId(1), "log"};
    CommitJournal written;
    written.header = {"a->b", "cluster", {"*"}, {"local-*"}};
    written.entries[key] = {Offset(1), Offset(2), Offset(3), Offset(4), Offset(5), true};
    CommitJournal read;
    ASSERT_TRUE(read.apply(*written.record_of({}, WallTime{1})));
    ASSERT_TRUE(read.apply(*written.record_of(key, WallTime{1})));
    EXPECT_EQ(read.header, written.header);
    EXPECT_EQ(read.entries, written.entries);
    const TargetCommit commit{Offset(3), kNoLeaderEpoch, "of the application"};
    EXPECT_TRUE(read.has_written("a->b", "g", {"a.log", PartitionId(1)}, commit));
    EXPECT_FALSE(read.has_written("a->b", "g", {"a.log", PartitionId(0)}, commit));
    ASSERT_TRUE(read.apply(*CommitJournal{}.record_of(key, WallTime{2})));
    EXPECT_TRUE(read.entries.empty());
    EXPECT_FALSE(read.apply(kafka::text_record("k", "v", WallTime{3})));
}

}  // namespace
}  // namespace sealane::mirror
