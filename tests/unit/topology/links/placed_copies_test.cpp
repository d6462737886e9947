#include "topology/links/placed_copies.hpp"

#include <gtest/gtest.h>

namespace sealane::topology {
namespace {

TEST(PlacedCopies, APairContinuesFromThePositionOfTheIdThatItsLinkExpects) {
    Link link;
    link.kind = LinkKind::kAggregate;
    link.or_from = Text{"standby", {}};
    client::TopicInfo topic;
    topic.name = "sales";
    const TopicPartition sales{topic.name, PartitionId(0)};
    kafka::MirrorPositionsResponse::Partition log;
    log.origins = {
        {{"old", topic.id, topic.name, sales.partition}, Offset(10)},
        {{"new", topic.id, topic.name, sales.partition}, Offset(25)}
    };
    const auto next = [&](const std::string& expected_id) {
        return find_placed_copies(link, "read", expected_id, {topic}, {{sales, log}})
            .at(sales)
            .next;
    };
    EXPECT_EQ(next("new"), Offset(25));
    EXPECT_EQ(next("old"), Offset(10));
}

}  // namespace
}  // namespace sealane::topology
