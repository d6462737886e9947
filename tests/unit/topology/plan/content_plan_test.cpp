#include "topology/plan/content_plan.hpp"

#include <gtest/gtest.h>

namespace sealane::topology {
namespace {

using Lines = std::vector<std::string>;

Lines changes(const ContentPlan& plan) {
    Lines lines;
    for (const ContentChange& one : plan.changes) lines.push_back(one.text);
    return lines;
}

WantedTopic topic(std::string name, std::int32_t partitions, std::int16_t replicas = -1) {
    WantedTopic wanted;
    wanted.name.value = std::move(name);
    wanted.partitions = partitions;
    wanted.replication_factor = replicas;
    return wanted;
}

TEST(ContentPlan, MakesWhatIsMissingAndChangesWhatDiffers) {
    WantedTopic orders = topic("orders", 12, 3);
    orders.config["retention.ms"] = "1000";
    WantedTopic logs = topic("logs", 6);
    logs.config = {{"cleanup.policy", "compact"}, {"retention.ms", "5"}};
    HeldContents held;
    held.topics["logs"] = {4, 3, {{"cleanup.policy", "delete"}, {"retention.ms", "5"}}, ""};
    held.topics["nobody's"] = {1, 1, {}, ""};
    const ContentPlan plan = plan_contents("korea", {orders, logs}, {}, held);
    EXPECT_EQ(
        changes(plan),
        Lines(
            {"+ topic orders: 12 partitions, 3 replicas, retention.ms=1000",
             "~ topic logs: 4 partitions -> 6",
             "~ topic logs: cleanup.policy delete -> compact"}
        )
    );
    EXPECT_TRUE(plan.impossible.empty());
    held.topics["logs"] = {6, 3, {{"cleanup.policy", "compact"}, {"retention.ms", "5"}}, ""};
    held.topics["orders"] = {12, 3, {{"retention.ms", "1000"}}, ""};
    EXPECT_FALSE(plan_contents("korea", {orders, logs}, {}, held).has_work());
}

TEST(ContentPlan, ShowsTheLocalRetentionThatTieringPutsIntoEffect) {
    WantedTopic logs = topic("logs", 1);
    logs.config["remote.storage.enable"] = "true";
    HeldContents held;
    held.topics["logs"] = {
        1, 1, {{"local.retention.bytes", "-2"}, {"local.retention.ms", "5"}}, ""
    };
    EXPECT_EQ(
        changes(plan_contents("korea", {logs}, {}, held)),
        Lines({"~ topic logs: remote.storage.enable -> true, with the stored local.retention.ms=5"})
    );
}

TEST(ContentPlan, SaysWhatNoCommandMayDoUnasked) {
    HeldContents held;
    held.topics["a"] = {12, 1, {}, ""};
    const ContentPlan plan = plan_contents("korea", {topic("a", 6, 3)}, {}, held);
    EXPECT_TRUE(plan.changes.empty());
    EXPECT_EQ(
        plan.impossible,
        Lines(
            {"topic a has 12 partitions, the file says 6: partitions cannot be removed",
             "topic a has 1 replica, the file says 3: sealane cluster reassign plan --topic=a "
             "--replication-factor=3 --cluster=korea"}
        )
    );
}

TEST(ContentPlan, LeavesACopyToItsLink) {
    HeldContents held;
    held.topics["a"] = {1, 1, {}, "beta->alpha"};
    const ContentPlan plan = plan_contents("alpha", {topic("a", 1, 3)}, {}, held);
    EXPECT_FALSE(plan.has_work());
    EXPECT_EQ(plan.left.size(), 1U);
    const ContentPlan grown = plan_contents("alpha", {topic("a", 6)}, {}, held);
    EXPECT_TRUE(grown.changes.empty());
    EXPECT_EQ(
        grown.impossible,
        Lines(
            {"topic a is a replica that link beta->alpha fills, and differs from the file: change "
             "it at the link's source"}
        )
    );
}

TEST(ContentPlan, QuotasAreComparedLimitByLimit) {
    const WantedQuota wanted{{{"user", "reports"}}, {{"consumer_byte_rate", 10}, {"x", 1}}};
    const WantedQuota others{{{"user", std::nullopt}}, {{"x", 2}}};
    HeldContents held;
    held.quotas = {{{{"user", "reports"}}, {{"x", 1}, {"y", 3}}}};
    const ContentPlan plan = plan_contents("korea", {}, {wanted, others}, held);
    EXPECT_EQ(
        changes(plan),
        Lines(
            {"~ quota of user reports: consumer_byte_rate none -> 10",
             "~ quota of user * (all others): x none -> 2"}
        )
    );
    EXPECT_EQ(std::get<WantedQuota>(plan.changes.front().change).limits.size(), 1U);
}

}  // namespace
}  // namespace sealane::topology
