#include "mirror/link/link_direction.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace sealane::mirror {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using Registered = kafka::MirrorLinksResponse::Link;

kafka::TopicScope scope_of(std::string include, std::vector<std::string> exclude = {}) {
    return {{{{std::move(include)}, std::move(exclude)}}};
}

// The link a->b as cluster b has it.
Registered link_into_b(std::int8_t state, const std::vector<std::string>& pinned) {
    Registered link;
    link.name = "a->b";
    link.state = state;
    link.source_cluster_id = "a";
    link.scope = scope_of("orders*");
    for (const std::string& name : pinned) link.topics.push_back({name, Uuid{}, name});
    return link;
}

// What the source side of b->a reports.
Topics report_of_b(
    std::vector<Registered> links,
    const std::vector<std::string>& names,
    const kafka::TopicScope& scope = scope_of("orders*")
) {
    Topics topics;
    for (const std::string& name : names) topics.topics.emplace_back().name = name;
    kafka::MirrorLinksResponse at_b;
    at_b.links = std::move(links);
    add_reverse_links(at_b, "a", scope, topics);
    return topics;
}

TEST(LinkDirection, NothingFlowsFromAStandby) {
    const Topics source =
        report_of_b({link_into_b(kafka::kLinkRunning, {"orders"})}, {"orders", "orders.stray"});
    const LinkDirection direction = decide_direction(source, {});
    EXPECT_THAT(direction.held_back, ElementsAre("orders", "orders.stray"));
    EXPECT_EQ(direction.acls, AclReach::kNone);
    EXPECT_THAT(direction.reverse_scopes, IsEmpty());
    EXPECT_EQ(direction.notice, "idle: the target is the primary of link a->b");
}

TEST(LinkDirection, TheFirstTopicDecidesAndTheDecisionOutlivesIt) {
    const Topics source = report_of_b({link_into_b(kafka::kLinkRunning, {})}, {"orders"});
    const LinkDirection before = decide_direction(source, {});
    EXPECT_THAT(before.held_back, IsEmpty());
    EXPECT_EQ(before.acls, AclReach::kNone);
    EXPECT_THAT(before.reverse_scopes, IsEmpty());
    const LinkDirection pinned = decide_direction(source, {{"orders"}, {}, {"orders"}});
    EXPECT_EQ(pinned.acls, AclReach::kAll);
    EXPECT_THAT(pinned.reverse_scopes, ElementsAre(scope_of("orders*")));
    const LinkDirection emptied = decide_direction(source, {{}, pinned.reverse_scopes, {}});
    EXPECT_EQ(emptied.acls, AclReach::kAll);
    EXPECT_EQ(emptied.reverse_scopes, pinned.reverse_scopes);
}

TEST(LinkDirection, AnOldPrimaryFollowsOnlyAfterARejoinOrWithNewDisks) {
    const Topics source =
        report_of_b({link_into_b(kafka::kLinkPromoted, {"orders"})}, {"orders", "orders.new"});
    const LinkDirection waiting = decide_direction(source, {{}, {}, {"orders"}});
    EXPECT_TRUE(waiting.awaits_rejoin);
    EXPECT_THAT(waiting.held_back, ElementsAre("orders", "orders.new"));
    EXPECT_THAT(waiting.notice, HasSubstr("sealane rejoin 'a->b'"));
    EXPECT_THAT(decide_direction(source, {{"orders"}, {}, {"orders"}}).held_back, IsEmpty());
    EXPECT_THAT(decide_direction(source, {}).held_back, IsEmpty());
}

TEST(LinkDirection, TopicsOutsideTheReverseLinkStillFlow) {
    const Topics source = report_of_b(
        {link_into_b(kafka::kLinkRunning, {"orders"})}, {"local", "orders"}, scope_of("*")
    );
    const LinkDirection direction = decide_direction(source, {{"local"}, {}, {"local", "orders"}});
    EXPECT_THAT(direction.held_back, ElementsAre("orders"));
    EXPECT_EQ(direction.acls, AclReach::kPinnedTopics);
}

TEST(LinkDirection, AnotherTeamMayHaveTheOtherPrimary) {
    Registered rest = link_into_b(kafka::kLinkRunning, {"orders"});
    rest.scope = scope_of("*", {"bills*"});
    rest.reverse_scopes = {rest.scope};
    const Topics source = report_of_b({rest}, {"bills"}, scope_of("bills*"));
    const LinkDirection direction = decide_direction(source, {{"bills"}, {}, {"bills"}});
    EXPECT_THAT(direction.held_back, IsEmpty());
    EXPECT_EQ(direction.acls, AclReach::kAll);
    EXPECT_EQ(direction.notice, "");
}

TEST(LinkDirection, WhereBothLinksHaveTopicsNeitherClusterIsTheStandby) {
    const Topics source = report_of_b(
        {link_into_b(kafka::kLinkRunning, {"orders"})}, {"orders", "orders.b1", "orders.b2"}
    );
    const LinkDirection direction =
        decide_direction(source, {{"orders.b1"}, {scope_of("orders*")}, {"orders", "orders.b1"}});
    EXPECT_THAT(direction.held_back, ElementsAre("orders"));
    EXPECT_THAT(direction.reverse_scopes, IsEmpty());
    EXPECT_THAT(direction.notice, HasSubstr("in the other direction"));
}

TEST(LinkDirection, ProbesAndASalvageOfTheSameNameStayWhereTheyAre) {
    Registered probes = link_into_b(kafka::kLinkPromoted, {"drill.1"});
    probes.scope = {};
    probes.split_from = "a->b";
    probes.name = "a->b/drill";
    const Topics source = report_of_b(
        {link_into_b(kafka::kLinkPromoted, {"orders"}), probes},
        {"drill.1", "orders", "salvage.bills", "salvage.orders"},
        scope_of("*")
    );
    const TargetTopics target{{"orders"}, {}, {"orders", "salvage.orders"}};
    EXPECT_THAT(
        decide_direction(source, target).held_back, ElementsAre("drill.1", "salvage.orders")
    );
}

TEST(LinkDirection, APromotedLinkGivesUpATopicThatHasMovedToOtherLinks) {
    kafka::MirrorLinksResponse at_b;
    at_b.links = {link_into_b(kafka::kLinkPromoted, {"bills", "orders", "pay"})};
    Topics at_a;
    for (const std::string name : {"bills", "orders", "pay"}) {
        at_a.topics.emplace_back().name = name;
        at_a.topics.back().is_copy = name != "bills";  // both clusters accept writes to bills
    }
    const auto requests = outdated_pins(at_b, "a", at_a);
    ASSERT_EQ(requests.size(), 1U);
    EXPECT_EQ(requests[0].link_name, "a->b");
    EXPECT_THAT(requests[0].topics, ElementsAre(at_b.links[0].topics[2]));
    EXPECT_THAT(outdated_pins(at_b, "c", at_a), IsEmpty());
    // Without its pin, the copy of a running link would accept writes.
    at_b.links[0].state = kafka::kLinkRunning;
    EXPECT_THAT(outdated_pins(at_b, "a", at_a), IsEmpty());
}

TEST(LinkDirection, CopiesOfAnOlderMirrorAreHeldBackWithoutAScope) {
    Registered older = link_into_b(kafka::kLinkRunning, {"orders"});
    older.scope = {};
    EXPECT_THAT(
        decide_direction(report_of_b({older}, {"orders"}), {}).held_back, ElementsAre("orders")
    );
}

TEST(LinkDirection, ALinkFromAThirdClusterIsNoReverseLink) {
    Registered chained = link_into_b(kafka::kLinkRunning, {"orders"});
    chained.source_cluster_id = "c";
    EXPECT_THAT(decide_direction(report_of_b({chained}, {"orders"}), {}).held_back, IsEmpty());
}

}  // namespace
}  // namespace sealane::mirror
