#include "topology/recovery/failover_report.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace sealane::topology {
namespace {

using ::testing::HasSubstr;
using ::testing::StartsWith;

// The mirror last heard korea 34 s ago, when it got 30 records a second.
FailoverPlan after_a_network_partition(std::int64_t lag) {
    FailoverPlan plan;
    plan.link.from.value = "korea";
    plan.link.to.value = "tokyo";
    plan.source_text = "korea does not answer";
    LastWord& known = plan.loss.emplace().known;
    known.heard_ago = 34s;
    for (const int partition : {0, 1}) {
        PartitionLoss& one = known.partitions.emplace_back();
        one.partition = {"orders", PartitionId(partition)};
        one.end = Offset(100);
        one.records = partition == 0 ? lag : 0;
        one.rate = 15;
    }
    return plan;
}

TEST(FailoverReport, LeadsWithWhatIsNotKnown) {
    const FailoverPlan plan = after_a_network_partition(0);
    EXPECT_THAT(
        failover_plan_text(plan),
        StartsWith("korea does not answer.\nLost: unknown: everything that korea acknowledged in "
                   "the last 34.00 s, about 1,020 records at the recent rate.\n")
    );
    const auto json = failover_loss_json(*plan.loss);
    EXPECT_TRUE(json.at("records").is_null());
    EXPECT_EQ(json.at("exact"), false);
    EXPECT_EQ(json.at("unknown_ms"), 34'000);
    EXPECT_EQ(json.at("estimated_records"), 1020);
}

TEST(FailoverReport, AddsTheLagThatTheMirrorKnew) {
    const FailoverPlan plan = after_a_network_partition(12);
    EXPECT_THAT(failover_plan_text(plan), HasSubstr("Also lost: 12 records"));
    EXPECT_EQ(failover_loss_json(*plan.loss).at("records"), 12);
    EXPECT_EQ(failover_loss_json(*plan.loss).at("estimated_records"), 1032);
}

TEST(FailoverReport, DoesNotDateRecordsThatMayBeOlder) {
    FailoverPlan plan = after_a_network_partition(12);
    PartitionLoss& first = plan.loss->known.partitions.front();
    first.span = 2s;
    for (const bool may_be_older : {false, true}) {
        first.may_be_older = may_be_older;
        EXPECT_NE(failover_plan_text(plan).contains("written within"), may_be_older);
        EXPECT_EQ(failover_loss_json(*plan.loss).at("may_be_older"), may_be_older);
    }
}

}  // namespace
}  // namespace sealane::topology
