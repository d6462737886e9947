// Alpha and beta take turns: what either of them tells at each step of there and back.
#include "common/link/pair_of_clusters.hpp"

#include <gtest/gtest.h>

namespace sealane::client {
namespace {

const std::string kThere = "alpha->beta";
const std::string kBack = "beta->alpha";

Uuid id_of(std::uint8_t last) {
    Uuid id;
    id.bytes[15] = last;
    return id;
}
const kafka::MirrorLinkTopic kBound{"log", id_of(1), "log"};

// As the target of `link`.
kafka::MirrorLinksResponse target(const std::string& link, std::int8_t state, std::int32_t epoch) {
    kafka::MirrorLinksResponse told;
    told.cluster_id = link == kThere ? "beta-id" : "alpha-id";
    auto& one = told.links.emplace_back();
    one.name = link;
    one.state = state;
    one.source_cluster_id = link == kThere ? "alpha-id" : "beta-id";
    one.topics = {kBound};
    one.authority_epoch = epoch;
    if (state == kafka::kLinkPromoted) one.ends = {{"log", PartitionId(0), Offset(9), id_of(2)}};
    return told;
}
void fence(
    kafka::MirrorLinksResponse& told, const std::string& link, std::int32_t epoch, bool closed
) {
    kafka::MirrorLinksResponse::Fence one;
    one.link = link;
    one.authority_epoch = epoch;
    if (closed) one.topics = {kBound};
    told.fences.push_back(std::move(one));
}
PairOfClusters pair(kafka::MirrorLinksResponse told) {
    return {std::move(told), {kThere, kBack}};
}

TEST(PairOfClusters, LinksForOtherTopicsDoNotDecideWhoIsThePrimary) {
    kafka::MirrorLinksResponse told = target(kThere, kafka::kLinkPromoted, 1);
    told.links.push_back(told.links.front());
    told.links.back().name = "bills";
    told.links.back().state = kafka::kLinkRunning;
    told.links.back().authority_epoch = 0;
    told.links.back().topics = {{"bills", id_of(3), "bills"}};
    for (const std::string topic : {"log", "bills"}) {
        PairOfClusters both(told, {kThere, "bills"});
        const auto is_it = [&topic](const std::string& name) { return name == topic; };
        both.narrow_to(is_it, is_it);
        EXPECT_EQ(both.standing().is_primary, topic == "log");
        EXPECT_EQ(both.standing().authority, 1);
    }
}

TEST(PairOfClusters, OnlyOneIsThePrimaryBeforeAnyTopicIsReplicated) {
    kafka::MirrorLinksResponse alpha = target(kBack, kafka::kLinkRunning, 0);
    kafka::MirrorLinksResponse beta = target(kThere, kafka::kLinkRunning, 0);
    alpha.links[0].topics.clear();
    beta.links[0].topics.clear();
    EXPECT_TRUE(pair(alpha).standing(true).is_primary);
    EXPECT_FALSE(pair(beta).standing(false).is_primary);
    beta.links[0].state = kafka::kLinkPromoted;
    fence(alpha, kThere, 1, false);
    alpha.fences[0].writer_cluster_id = "beta-id";
    EXPECT_FALSE(pair(alpha).standing(true).is_primary);
    EXPECT_TRUE(pair(beta).standing(false).is_primary);
}

TEST(PairOfClusters, TheFirstPrimaryStaysItWhenAnotherTeamSwitchesOver) {
    kafka::MirrorLinksResponse told = target("bills", kafka::kLinkRunning, 0);
    told.links.push_back(told.links.front());
    told.links.back().name = kBack;
    told.links.back().topics.clear();
    told.links.back().scope.patterns.push_back({{"orders"}, {}});
    PairOfClusters both(told, {kBack, "bills"});
    const auto is_orders = [](const std::string& name) { return name == "orders"; };
    both.narrow_to(is_orders, is_orders);
    EXPECT_TRUE(both.standing().is_primary);
}

TEST(PairOfClusters, TheFirstWriterWritesUntilItIsFenced) {
    kafka::MirrorLinksResponse alpha;
    alpha.cluster_id = "alpha-id";
    EXPECT_TRUE(pair(alpha).standing().is_primary);
    EXPECT_FALSE(pair(target(kThere, kafka::kLinkRunning, 0)).standing().is_primary);
    fence(alpha, kThere, 1, true);
    EXPECT_FALSE(pair(alpha).standing().is_primary);
    EXPECT_TRUE(pair(target(kThere, kafka::kLinkPromoted, 1)).standing().is_primary);
}

TEST(PairOfClusters, TheReignRisesWithEveryMove) {
    const auto beta = target(kThere, kafka::kLinkPromoted, 1);
    EXPECT_GT(
        pair(beta).standing().authority, pair(kafka::MirrorLinksResponse{}).standing().authority
    );
    auto home = target(kBack, kafka::kLinkPromoted, 1);
    fence(home, kThere, 1, false);
    EXPECT_TRUE(pair(home).standing().is_primary);
    EXPECT_GT(pair(home).standing().authority, pair(beta).standing().authority);
}

TEST(PairOfClusters, ATopicThatStaysFencedDoesNotKeepTheOthersFromComingHome) {
    auto home = target(kBack, kafka::kLinkPromoted, 1);
    fence(home, kThere, 1, false);
    home.fences.back().topics = {{"deleted at beta", id_of(7), "deleted at beta"}};
    EXPECT_TRUE(pair(home).standing().is_primary);
}

// Its disks were replaced before it came home: what it hears of the failover is of the topic it
// had.
TEST(PairOfClusters, AFenceOverTheTopicThatWasHereBeforeClosesNothing) {
    auto home = target(kBack, kafka::kLinkPromoted, 1);
    fence(home, kThere, 1, false);
    home.fences.back().topics = {{"log", id_of(7), "log"}};
    EXPECT_TRUE(pair(home).standing().is_primary);
    home.fences.back().topics = {{"log", id_of(2), "log"}};
    EXPECT_FALSE(pair(home).standing().is_primary);
}

TEST(PairOfClusters, OtherLinksOfTheClusterDoNotCount) {
    auto told = target("gamma->beta", kafka::kLinkRunning, 5);
    fence(told, "beta->delta", 3, true);
    EXPECT_TRUE(pair(told).standing().is_primary);
    EXPECT_EQ(pair(told).standing().authority, 0);
    EXPECT_EQ(std::ranges::count(pair(told).cluster_ids(), "gamma-id"), 0);
}

TEST(PairOfClusters, ATopicGoesOnUnderItsOtherIdUntilItIsMadeAnew) {
    const PairOfClusters beta = pair(target(kThere, kafka::kLinkPromoted, 1));
    EXPECT_EQ(std::ranges::count(beta.cluster_ids(), "alpha-id"), 1);
    EXPECT_TRUE(beta.continues("log", id_of(2), id_of(1)));
    EXPECT_FALSE(beta.continues("log", id_of(3), id_of(1))) << "made anew";
    EXPECT_FALSE(beta.continues("log", id_of(2), id_of(9)));
}

TEST(PairOfClusters, OnlyATopicThatNeverReachedThisClusterIsLost) {
    const PairOfClusters beta = pair(target(kThere, kafka::kLinkPromoted, 1));
    EXPECT_TRUE(beta.never_got("late", Uuid{}, id_of(7)));
    EXPECT_TRUE(beta.never_got("late", id_of(8), id_of(7))) << "created on both clusters";
    EXPECT_FALSE(beta.never_got("late", id_of(7), id_of(7)));
    EXPECT_FALSE(beta.never_got("log", id_of(2), id_of(1)));
    EXPECT_FALSE(beta.never_got("log", Uuid{}, id_of(1))) << "deleted here";
    EXPECT_FALSE(beta.never_got("log", id_of(3), id_of(2))) << "recreated here";
    EXPECT_FALSE(beta.never_got("log", id_of(2), id_of(9))) << "perhaps a copy of a copy";
}

TEST(PairOfClusters, WhoGoesOnWithoutTheOtherKnowsWhereThatHadBegun) {
    kafka::MirrorLinksResponse alpha;
    fence(alpha, kThere, 2, false);
    alpha.fences.back().ends = {{"log", PartitionId(0), Offset(9)}};
    EXPECT_TRUE(pair(alpha).standing().is_primary);
    alpha.fences.back().since = LeaderEpoch(2 * 65'536);
    EXPECT_EQ(pair(alpha).parted_at({"log", PartitionId(0)}, LeaderEpoch(4)), Offset(9));
    EXPECT_EQ(pair(alpha).parted_at({"log", PartitionId(1)}, LeaderEpoch(4)), Offset(0))
        << "each cluster has added it by itself";
    EXPECT_FALSE(pair(alpha).parted_at({"other", PartitionId(0)}, LeaderEpoch(4)));
    EXPECT_FALSE(pair(alpha).parted_at({"log", PartitionId(0)}, LeaderEpoch(2 * 65'536)))
        << "what was lost later parted elsewhere";
    alpha.fences.back().ends.front().open_since = Offset(7);
    EXPECT_EQ(pair(alpha).parted_at({"log", PartitionId(0)}, LeaderEpoch(4)), Offset(7))
        << "its transactions may be committed here";
    alpha.fences.back().ends.clear();
    EXPECT_EQ(pair(alpha).parted_at({"log", PartitionId(0)}, LeaderEpoch(4)), Offset(0));
}

TEST(PairOfClusters, ReadersOfATurnThatWasGivenUpGoBackToWhereItHadBegun) {
    const TopicPartition first{"log", PartitionId(0)};
    kafka::MirrorLinksResponse alpha = target(kBack, kafka::kLinkRunning, 2);
    alpha.links.back().cuts = {{"log", PartitionId(0), Offset(9), LeaderEpoch(5)}};
    fence(alpha, kThere, 3, true);
    alpha.fences.back().cuts = {{"log", PartitionId(0), Offset(7), LeaderEpoch(3)}};
    EXPECT_EQ(pair(alpha).cut_at(first, LeaderEpoch(2)), Offset(7));
    EXPECT_EQ(pair(alpha).cut_at(first, LeaderEpoch(4)), Offset(9));
    EXPECT_FALSE(pair(alpha).cut_at(first, LeaderEpoch(6)));
    EXPECT_FALSE(pair(alpha).cut_at({"log", PartitionId(1)}, LeaderEpoch(2)));
}

}  // namespace
}  // namespace sealane::client
