#include "topology/links/topic_roots.hpp"

#include <gmock/gmock.h>

namespace sealane::topology {
namespace {

HeldRoot retained_root(std::int64_t arrived) {
    HeldRoot root;
    root.state.arrived = arrived;
    root.is_retained = true;
    return root;
}

TEST(TopicRoots, ARootIsSplitWhileTwoPartitionsRetainItsRecords) {
    const kafka::MirrorOrigin store{"store", Uuid{}, "sales", PartitionId(0)};
    TopicRoots roots;
    roots[store][PartitionId(1)] = retained_root(30);
    EXPECT_TRUE(find_split_roots(roots).empty());

    roots[store][PartitionId(5)] = retained_root(40);
    const std::vector<SplitRoot> split = find_split_roots(roots);
    ASSERT_EQ(split.size(), 1U);
    EXPECT_EQ(split.front().records, 30);
    EXPECT_THAT(split.front().text, ::testing::HasSubstr("is in partitions 1 and 5"));

    roots[store][PartitionId(1)].is_retained = false;
    EXPECT_TRUE(find_split_roots(roots).empty());
}

}  // namespace
}  // namespace sealane::topology
