#include "mirror/link/target_role.hpp"

#include <gtest/gtest.h>

namespace sealane::mirror {
namespace {

constexpr PairWord kUnheard{};

TEST(TargetRole, OnlyThePrimaryOfTheLatestAuthorityEpochAppends) {
    EXPECT_EQ(role_of({{1, true}, {1, false}}), TargetRole::kPrimary);
    EXPECT_EQ(role_of({{1, false}, {1, true}}), TargetRole::kStandby);
    EXPECT_EQ(role_of({{2, true}, {1, true}}), TargetRole::kPrimary);
    EXPECT_EQ(role_of({{1, true}, {2, true}, true}), TargetRole::kSuperseded);
    // A switchover that has begun at the other cluster does not stop the primary. The fence does.
    EXPECT_EQ(role_of({{1, true}, {2, false}}), TargetRole::kPrimary);
}

TEST(TargetRole, OnlyABlankClusterWaitsForTheOtherOneAndNotForEver) {
    EXPECT_EQ(role_of({{1, true}, kUnheard, false}), TargetRole::kUndecided);
    EXPECT_EQ(role_of({{1, true}, kUnheard, false, kTargetReportLifetime}), TargetRole::kPrimary);
    EXPECT_EQ(role_of({{1, true}, kUnheard, true}), TargetRole::kPrimary);
    EXPECT_EQ(role_of({{2, true}, kUnheard, false}), TargetRole::kPrimary);
}

TEST(TargetReports, ExpireAndAreKeptPerLinkAndTarget) {
    TargetReports reports;
    const Instant now{};
    reports.note("link", "tokyo", {2, true}, now);
    EXPECT_EQ(reports.of("link", "tokyo", now + 1s), (PairWord{2, true}));
    EXPECT_EQ(reports.of("link", "korea", now), kUnheard);
    EXPECT_EQ(reports.of("other", "tokyo", now), kUnheard);
    EXPECT_EQ(reports.of("link", "tokyo", now + kTargetReportLifetime), kUnheard);
}

const TopicPartition kAll{"all", PartitionId(0)};

Uuid topic_id(std::uint8_t number) {
    Uuid id;
    id.bytes.back() = number;
    return id;
}

kafka::MirrorPositionsResponse::OriginPosition origin(std::string topic, std::uint8_t id) {
    return {{"source", topic_id(id), std::move(topic), PartitionId(0)}, Offset(5)};
}

TEST(OriginBindings, TheNewestIdOfARecreatedTopicIsBound) {
    // The first partition has no record of the recreated topic yet.
    const OriginBindings bindings = bindings_in(
        {{kAll, {origin("a", 1), origin("b", 2)}}, {kAll, {origin("a", 1), origin("a", 3)}}}
    );
    EXPECT_EQ(bindings.source_cluster_id, "source");
    const std::vector<kafka::MirrorLinkTopic> expected{
        {"b", topic_id(2), "all"}, {"a", topic_id(3), "all"}
    };
    EXPECT_EQ(bindings.topics, expected);
    EXPECT_TRUE(bindings_in({{kAll, {}}}).topics.empty());
}

}  // namespace
}  // namespace sealane::mirror
