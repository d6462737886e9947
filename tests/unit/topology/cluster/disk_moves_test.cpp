#include "topology/cluster/disk_moves.hpp"

#include <gtest/gtest.h>

namespace sealane::topology {

namespace {

std::map<TopicPartition, std::int64_t> equal_replicas(
    const std::string& topic, int count, std::int64_t bytes
) {
    std::map<TopicPartition, std::int64_t> sizes;
    for (int i = 0; i < count; ++i) sizes[{topic, PartitionId(i)}] = bytes;
    return sizes;
}

TEST(DiskMoves, ABalanceFillsDisksInProportionToTheirSizes) {
    EXPECT_EQ(
        plan_disk_balance({{"/a", 200, equal_replicas("t", 8, 100)}, {"/b", 3000}}).size(), 6U
    );
    EXPECT_TRUE(plan_disk_balance({{"/a", 700, equal_replicas("t", 3, 100)},
                                   {"/b", 801, equal_replicas("u", 2, 100)}}
    ).empty());
}

TEST(DiskMoves, ADrainIsRefusedIfTheReplicasDoNotFit) {
    const auto replicas = equal_replicas("t", 4, 100);
    EXPECT_EQ(plan_disk_drain(replicas, {{"/b", 250}, {"/c", 250}}).value().size(), 4U);
    EXPECT_FALSE(plan_disk_drain(replicas, {{"/b", 250}, {"/c", 210}}));
    EXPECT_FALSE(plan_disk_drain(replicas, {}));
}

}  // namespace

}  // namespace sealane::topology
