#include "topology/plan/topic_placement.hpp"

#include <gtest/gtest.h>

namespace sealane::topology {
namespace {

// Korea has three brokers and tokyo one. Both links replicate orders*.
Topology listed_pair(const std::vector<std::string>& korea, const std::vector<std::string>& tokyo) {
    Topology topology;
    for (const std::string name : {"korea", "tokyo"}) {
        const bool is_korea = name == "korea";
        Cluster& cluster = topology.clusters.emplace_back();
        cluster.name.value = name;
        cluster.brokers.resize(is_korea ? 3 : 1);
        for (const std::string& topic : is_korea ? korea : tokyo)
            cluster.topics.push_back(
                {{topic, {}}, 6, static_cast<std::int16_t>(cluster.brokers.size()), {}}
            );
        Link& link = topology.links.emplace_back();
        link.name.value = is_korea ? "there" : "back";
        link.from.value = name;
        link.to.value = is_korea ? "tokyo" : "korea";
        link.topics.include.push_back({"orders*", {}});
    }
    return topology;
}

TEST(TopicPlacement, ReplicatedTopicsGoToThePrimary) {
    auto placed =
        place_topics(listed_pair({"orders", "local"}, {}), {{"there", "tokyo"}, {"back", "tokyo"}});
    ASSERT_EQ(placed["korea"].topics.size(), 1U);
    EXPECT_EQ(placed["korea"].topics[0].name.value, "local");
    EXPECT_EQ(
        placed["korea"].notes.at(0),
        "topic orders is applied at tokyo, the current primary of link there"
    );
    ASSERT_EQ(placed["tokyo"].topics.size(), 1U);
    EXPECT_EQ(placed["tokyo"].topics[0].partitions, 6);
    EXPECT_EQ(placed["tokyo"].topics[0].replication_factor, -1);
    EXPECT_TRUE(placed["tokyo"].notes.at(0).contains("fewer than 3 brokers"));
}

TEST(TopicPlacement, ANewPrimaryKeepsTheSettingsThatItsLinkOverrides) {
    Topology topology = listed_pair({"orders"}, {});
    topology.clusters[0].topics[0].config = {{"retention.ms", "-1"}, {"segment.ms", "9000"}};
    topology.links[0].topic_policy.overrides = {{"retention.ms", "1000"}};
    auto placed = place_topics(topology, {{"there", "tokyo"}, {"back", "tokyo"}});
    EXPECT_EQ(placed["tokyo"].local_settings["orders"], std::vector<std::string>{"retention.ms"});
    EXPECT_TRUE(place_topics(topology, {})["korea"].local_settings.empty());
}

TEST(TopicPlacement, ATopicThatBothListIsCreatedOnce) {
    auto placed = place_topics(listed_pair({"orders"}, {"orders"}), {});
    EXPECT_EQ(placed["korea"].topics.size(), 1U);
    EXPECT_TRUE(placed["tokyo"].topics.empty());
    placed =
        place_topics(listed_pair({"orders"}, {"orders"}), {{"there", "tokyo"}, {"back", "tokyo"}});
    EXPECT_TRUE(placed["korea"].topics.empty());
    EXPECT_EQ(placed["tokyo"].topics.size(), 1U);
    EXPECT_TRUE(placed["tokyo"].adopted.empty());
}

TEST(TopicPlacement, NothingIsPlacedDuringASwitchover) {
    auto placed = place_topics(listed_pair({"orders"}, {}), {{"there", std::nullopt}});
    EXPECT_TRUE(placed["korea"].topics.empty());
    EXPECT_TRUE(placed["tokyo"].topics.empty());
    EXPECT_EQ(placed["korea"].undecided.size(), 1U);
}

}  // namespace
}  // namespace sealane::topology
