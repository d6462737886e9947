#include "topology/recovery/failover_cost.hpp"

#include <gtest/gtest.h>

namespace sealane::topology {
namespace {

constexpr Duration kDetection = 10s;

SourceLife judge(std::optional<Duration> heard_ago, Duration watched) {
    return judge_source({false, heard_ago, watched}, kDetection);
}

TEST(SourceLife, ASourceThatAnswersUsLivesWhateverTheMirrorSays) {
    EXPECT_EQ(judge_source({true, 60s, 5s}, kDetection), SourceLife::kAlive);
}

TEST(LastWord, IsBlindSinceTheOldestLagThatItKnows) {
    LastWord word;
    word.heard_ago = 5s;
    EXPECT_EQ(word.blind_for(), std::nullopt) << "the link has replicated nothing";
    PartitionLoss& partition = word.partitions.emplace_back();
    EXPECT_EQ(word.blind_for(), std::nullopt);
    partition.records = 0;
    EXPECT_EQ(word.blind_for(), 5s);
    partition.age = 25s;
    EXPECT_EQ(word.blind_for(), 25s);
}

TEST(SourceLife, OnlyOurWordCountsWhereNoMirrorTells) {
    EXPECT_EQ(judge(std::nullopt, 0s), SourceLife::kLost);
}

TEST(SourceLife, ASourceThatTheMirrorGoesOnHearingIsAlive) {
    EXPECT_EQ(judge(300ms, 100ms), SourceLife::kSilent) << "it may have ended just now";
    EXPECT_EQ(judge(300ms, 3s), SourceLife::kAlive);
}

TEST(SourceLife, SilenceAddsUpToALostSource) {
    EXPECT_EQ(judge(2s, 0s), SourceLife::kSilent);
    EXPECT_EQ(judge(9s, 7s), SourceLife::kSilent);
    EXPECT_EQ(judge(10s, 8s), SourceLife::kLost);
}

}  // namespace
}  // namespace sealane::topology
