#include "mirror/link/replica_counts.hpp"

#include <gmock/gmock.h>

namespace sealane::mirror {
namespace {

using ::testing::ElementsAre;

client::TopicInfo topic_with_replicas(std::size_t replicas, std::size_t in_sync) {
    client::TopicInfo topic;
    client::PartitionInfo& partition = topic.partitions.emplace_back();
    partition.replicas.resize(replicas);
    partition.in_sync.resize(in_sync);
    return topic;
}

TEST(ReplicaCounts, NeitherAReassignmentNorAnOutageChangesTheFactor) {
    EXPECT_EQ(replication_factor_of(topic_with_replicas(5, 3), 3), 3);
    EXPECT_EQ(replication_factor_of(topic_with_replicas(3, 1), 3), 3);
    EXPECT_EQ(replication_factor_of(topic_with_replicas(3, 1), 0), 3);
    EXPECT_EQ(replication_factor_of(topic_with_replicas(5, 5), 3), 5);
    EXPECT_EQ(replication_factor_of(topic_with_replicas(2, 1), 3), 2);
}

TEST(ReplicaCounts, ACopyGetsTheSourcesFactorOrAsManyAsThereAreBrokers) {
    EXPECT_THAT(factors_to_try({3}, 1, 3), ElementsAre(3, -1));
    EXPECT_THAT(factors_to_try({3}, 1, 2), ElementsAre(3, 2, -1));
    EXPECT_THAT(factors_to_try({3}, 2, 2), ElementsAre(3, -1));
    EXPECT_THAT(factors_to_try({1}, 3, 3), ElementsAre(1, -1));
    EXPECT_THAT(factors_to_try({2}, 0, 3), ElementsAre(2, -1));
}

TEST(ReplicaCounts, TheDefaultIsPreferredBecauseItGrowsWithTheCluster) {
    EXPECT_THAT(factors_to_try({2}, 2, 2), ElementsAre(-1));
    EXPECT_THAT(factors_to_try({1, true}, 3, 3), ElementsAre(-1));
    EXPECT_THAT(factors_to_try({2, true}, 1, 2), ElementsAre(2, -1));
}

TEST(ReplicaCounts, OnlyTheStandbyOfASmallPrimaryMayHaveMore) {
    EXPECT_FALSE((ReplicaCounts{1, is_limited_by_brokers(1, 1), 3}.differ()));
    EXPECT_TRUE((ReplicaCounts{1, is_limited_by_brokers(1, 3), 3}.differ()));
    EXPECT_TRUE((ReplicaCounts{2, is_limited_by_brokers(2, 2), 1}.differ()));
    EXPECT_FALSE((ReplicaCounts{0, false, 3}.differ()));  // an older mirror reads the source
}

}  // namespace
}  // namespace sealane::mirror
