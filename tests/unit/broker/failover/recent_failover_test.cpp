#include "broker/failover/recent_failover.hpp"

#include "tests/unit/broker/metadata/cluster_image.hpp"

#include <gtest/gtest.h>

namespace sealane::broker {
namespace {

TEST(RecentFailover, CoversTheTopicsOfALossyPromotionForADay) {
    LinkState link;
    link.name = "east->west";
    link.state = kafka::kLinkPromoted;
    link.promoted_at_ms = 0;
    link.scope.patterns.push_back({{"jobs*"}, {}});
    link.ends = {{"jobs", PartitionId(0), Offset(7)}};
    const auto end_of = [&link](const std::string& topic, Duration later) {
        ClusterImage cluster;
        cluster.apply(Records{record_of(link).value()});
        return end_at_recent_failover(
            LinkTable::of(cluster.image), {topic, PartitionId(0)}, WallTime{to_ms(later)}
        );
    };
    EXPECT_EQ(end_of("jobs", 23h), Offset(7));
    EXPECT_EQ(end_of("jobs-new", 23h), Offset(0));
    EXPECT_EQ(end_of("other", 23h), std::nullopt);
    EXPECT_EQ(end_of("jobs", 24h), std::nullopt);
    link.lossless = true;
    EXPECT_EQ(end_of("jobs", 1h), std::nullopt);
}

}  // namespace
}  // namespace sealane::broker
