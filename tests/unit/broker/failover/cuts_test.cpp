#include "broker/failover/cuts.hpp"

#include "broker/failover/fence.hpp"
#include "broker/failover/rejoin.hpp"
#include "tests/unit/broker/metadata/cluster_image.hpp"

#include <gtest/gtest.h>

namespace sealane::broker {
namespace {

constexpr std::string_view kOwnId = "alpha-id";

kafka::MirrorCut cut(std::int64_t offset, std::int32_t epoch, std::int32_t partition = 0) {
    return {"log", PartitionId(partition), Offset(offset), LeaderEpoch(epoch)};
}

TEST(Cuts, AnOlderOneCountsWhereItWentFurtherBack) {
    MirrorCuts cuts;
    add_cuts(cuts, {cut(10, 1)});
    add_cuts(cuts, {cut(20, 2)});
    add_cuts(cuts, {cut(5, 1, 1)});
    EXPECT_EQ(cuts, MirrorCuts({cut(10, 1), cut(20, 2), cut(5, 1, 1)}));
    add_cuts(cuts, {cut(8, 3)});
    EXPECT_EQ(cuts, MirrorCuts({cut(8, 3), cut(5, 1, 1)}));
}

TEST(Cuts, OfManyTheOldestSendReadersBackFarEnough) {
    MirrorCuts cuts;
    for (std::int32_t turn = 1; turn <= 20; ++turn) add_cuts(cuts, {cut(10 * turn, turn)});
    EXPECT_EQ(cuts.size(), 8U);
    EXPECT_EQ(cuts.front(), cut(10, 13));
    EXPECT_EQ(cuts.back(), cut(200, 20));
}

kafka::AlterMirrorLinkRequest fence_in(std::int32_t epoch, Uuid topic, std::int64_t end) {
    kafka::AlterMirrorLinkRequest request;
    request.link_name = "alpha->beta";
    request.operation = kafka::kLinkFence;
    request.authority_epoch = epoch;
    request.writer_cluster_id = epoch % 2 != 0 ? "beta-id" : std::string(kOwnId);
    request.topics.push_back({"log", topic, "log"});
    if (end >= 0) request.ends.push_back({"log", PartitionId(0), Offset(end)});
    return request;
}

// Beta takes over at 61 and is given up; then it takes over again at 71.
TEST(Cuts, WhereTheOtherClusterBeganIsKnownAfterItsNextTurn) {
    ClusterImage cluster;
    cluster.add_brokers(1, 1);
    const Uuid topic = cluster.create("log", {ids({1})});
    for (const auto& [epoch, end] : {std::pair(1, 61), std::pair(2, -1), std::pair(3, 71)})
        cluster.apply(decide_fence(cluster.image, fence_in(epoch, topic, end), kOwnId).records);
    const FenceTable table = FenceTable::of(cluster.image);
    const Fence& fence = table.fences().at("alpha->beta");
    EXPECT_EQ(fence.ends.front().end_offset, Offset(71));
    ASSERT_EQ(fence.cuts.size(), 1U);
    EXPECT_EQ(fence.cuts.front().offset, Offset(61));
    EXPECT_GT(fence.cuts.front().last_epoch, LeaderEpoch(0));
}

TEST(Cuts, APartitionThatTheOtherClusterLackedAtItsTakeoverHasNothingInCommon) {
    ClusterImage cluster;
    cluster.add_brokers(1, 1);
    const Uuid topic = cluster.create("log", {ids({1}), ids({1})});
    for (const auto& [epoch, end] : {std::pair(1, 61), std::pair(2, -1), std::pair(3, 71)})
        cluster.apply(decide_fence(cluster.image, fence_in(epoch, topic, end), kOwnId).records);
    const MirrorCuts cuts = FenceTable::of(cluster.image).fences().at("alpha->beta").cuts;
    ASSERT_EQ(cuts.size(), 2U);
    EXPECT_EQ(cuts.back(), cut(0, cuts.front().last_epoch.value, 1));
}

// What clients wrote here is cut off when the topics follow the other cluster.
TEST(Cuts, WhoTakesItsTopicsBackNotesWhatItGivesUp) {
    ClusterImage cluster;
    cluster.add_brokers(1, 1);
    const Uuid topic = cluster.create("log", {ids({1})});
    cluster.apply(decide_fence(cluster.image, fence_in(1, topic, 61), kOwnId).records);
    LinkState link;
    link.name = "beta->alpha";
    link.source_cluster_id = "beta-id";
    cluster.apply(Records{*record_of(link)});
    kafka::AlterMirrorLinkRequest rejoin;
    rejoin.link_name = link.name;
    rejoin.topics.push_back({"log", uuid_of(1, 1), "log"});
    rejoin.ends.push_back({"log", PartitionId(0), Offset(61)});
    const LinkDecision decision = decide_rejoin(cluster.image, rejoin);
    ASSERT_EQ(decision.answer.error_code, ErrorCode::kNone)
        << decision.answer.error_message.value_or("");
    cluster.apply(decision.records);
    const LinkTable links = LinkTable::of(cluster.image);
    ASSERT_EQ(links.find(link.name)->cuts.size(), 1U);
    EXPECT_EQ(links.find(link.name)->cuts.front().offset, Offset(61));
}

}  // namespace
}  // namespace sealane::broker
