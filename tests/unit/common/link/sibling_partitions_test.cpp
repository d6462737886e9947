#include "common/link/sibling_partitions.hpp"

#include "common/base/text.hpp"

#include <gtest/gtest.h>

namespace sealane::client {
namespace {

kafka::MirrorOrigin root_of_site(const std::string& site) {
    return {site, {}, "sales", PartitionId(0)};
}

// The sibling has store1 in partition 2, and store2 in partition 0.
std::string readers_text(const PositionsByPartition& committed) {
    const RootsByPartition sibling{
        {PartitionId(0), {root_of_site("store2")}},
        {PartitionId(1), {}},
        {PartitionId(2), {root_of_site("store1")}}
    };
    std::string text;
    for (const auto& [partition, reader] : readers_in_sibling(committed, sibling)) {
        text += concat("[", partition.value);
        for (const kafka::RootPosition& one : reader.positions)
            text += concat(" ", one.origin.cluster_id, "@", one.offset.value);
        text += "]";
    }
    return text;
}

TEST(SiblingPartitions, EqualPlacementsGiveNoOtherPartitionAnOffset) {
    PositionsByPartition committed;
    committed[PartitionId(2)].push_back({root_of_site("store1"), Offset(7)});
    EXPECT_EQ(readers_text(committed), "[2 store1@7]");
}

TEST(SiblingPartitions, APositionFollowsItsRoot) {
    PositionsByPartition committed;
    committed[PartitionId(0)].push_back({root_of_site("store1"), Offset(7)});
    EXPECT_EQ(readers_text(committed), "[0 store1@7][2 store1@7]");
    committed[PartitionId(5)].push_back({root_of_site("store2"), Offset(3)});
    EXPECT_EQ(readers_text(committed), "[0 store1@7 store2@3][2 store1@7]");
}

TEST(SiblingPartitions, ABacklogFromARootsFirstRecordGetsAnOffset) {
    PositionsByPartition committed;
    auto& positions = committed[PartitionId(5)];
    positions.push_back({root_of_site("store2"), Offset(3)});
    add_unread_roots(positions, {root_of_site("store1"), root_of_site("store2")});
    EXPECT_EQ(readers_text(committed), "[0 store2@3][2 store1@0]");
}

}  // namespace
}  // namespace sealane::client
