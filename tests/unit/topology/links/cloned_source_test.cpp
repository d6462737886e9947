#include "topology/judge/cloned_source.hpp"

#include "topology/judge/status_answer.hpp"

#include <gmock/gmock.h>

namespace sealane::topology {
namespace {

using ::testing::HasSubstr;

// The sites "first" and "second" have filled one topic at the hub. Returns the status of the second
// site's link after that site has begun to report this cluster ID, with the first site's topic ID.
LinkStatus judge_second_site(const std::string& cluster_id) {
    Topology topology;
    ClusterRoles hub;
    for (const std::string site : {"first", "second"}) {
        Link& link = topology.links.emplace_back();
        link.name.value = site + "->hub";
        link.from.value = site;
        link.to.value = "hub";
        link.kind = LinkKind::kAggregate;
        link.topics.include.emplace_back().value = "sales";
        ClusterRoles::Link& stored = hub.links.emplace_back();
        stored.name = link.name.value;
        stored.state = kafka::kLinkRunning;
        stored.source_cluster_id = site + "-id";
        stored.topics = {{"sales", Uuid{}, "sales"}};
    }
    Survey survey;
    survey.shown_links = {"second->hub"};
    survey.clusters["hub"].roles = hub;
    LinkAtTarget stored;
    stored.roles = hub;
    survey.links["second->hub"].state = stored;
    LinkLogs logs;
    logs.topics = {cluster_id, {{"sales", Uuid{}}}};
    survey.links["second->hub"].logs = logs;
    return judge_survey(topology, survey).links.at(0);
}

TEST(ClonedSource, TheStatusGivesTheCauseInsteadOfARenewalThatWouldBeRefused) {
    const LinkStatus link = judge_second_site("first-id");
    EXPECT_EQ(link.verdict, LinkHealth::kBroken);
    EXPECT_THAT(link.cause, HasSubstr("second->hub and first->hub have the same cluster ID"));
    for (const StatusFinding& one : link.findings) EXPECT_FALSE(one.remedy) << one.text;
    EXPECT_THAT(
        answer_for_link(link, nullptr, link.from).next.advice, HasSubstr("save its new records")
    );
}

TEST(ClonedSource, ARebuiltSiteIsStillRenewed) {
    EXPECT_EQ(
        judge_second_site("new-id").remedy, (SuggestedCommand{"link renew", {"second->hub"}})
    );
}

}  // namespace
}  // namespace sealane::topology
