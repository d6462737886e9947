// The status of a survey in which a region, a hub or the stores of a fleet do not respond.

#include "common/base/text.hpp"
#include "topology/model/parse.hpp"
#include "topology/status/answer_lines.hpp"
#include "topology/status/status_tables.hpp"

#include <gmock/gmock.h>

namespace sealane::topology::silent_sites {
namespace {

using ::testing::HasSubstr;

// The stores s0, s1 and so on feed "hub", which feeds "global" if there is one. At first, every
// cluster responds, every link is registered, and no mirror has an admin address.
class SurveyedFleet {
 public:
    SurveyedFleet(int stores, bool are_remote, bool has_global) {
        std::string sites = "s0";
        for (int i = 1; i < stores; ++i) sites += concat(", s", i);
        std::string text = "version: 1\nname: retail\ndomains: [{name: hq}, {name: top}]\n";
        text += "clusters:\n  - {name: hub, domain: hq, hosts: [h]}\n";
        if (has_global)
            text +=
                "  - {name: global, domain: top, hosts: [g]}\n"
                "links: [{from: hub, to: global, kind: aggregate, topics: [sales]}]\n";
        text += "fleets:\n  - sites: [" + sites + "]\n    cluster: {hosts: ['{site}'], ";
        text += are_remote ? "intermittent: true}\n" : "intermittent: false}\n";
        text += "    links: [{to: hub, kind: aggregate, topics: [sales]}]\n";
        topology_ = parse_topology(text, "fleet.yaml").value();
        survey_.scope = whole_scope(topology_);
        survey_.replication.depth = SurveyDepth::kAdvice;
        ClusterState healthy;
        healthy.brokers.emplace_back().id = BrokerId(1);
        for (const Cluster& cluster : topology_.clusters)
            survey_.clusters[cluster.name.value] = healthy;
        for (const Link& link : topology_.links) {
            survey_.replication.shown_links.push_back(link.name.value);
            LinkAtTarget stored;
            stored.roles.links.emplace_back().name = link.name.value;
            stored.roles.links.back().state = kafka::kLinkRunning;
            LinkSurvey& parts = survey_.replication.links[link.name.value];
            parts.state = stored;
            parts.remote_source.emplace();
        }
    }

    // For the clusters whose names begin with `prefix`.
    void silence(const std::string& prefix) {
        const Error refused(ErrorCode::kConnectionRefused, "nothing listens");
        for (auto& [name, state] : survey_.clusters) {
            if (!name.starts_with(prefix)) continue;
            state = fail(refused);
            survey_.replication.clusters[name].contact = fail(refused);
        }
    }
    void kill_mirror(const std::string& domain) {
        survey_.replication.mirrors[domain] = {"mirror:9644", fail(ErrorCode::kConnectionRefused)};
    }
    // The domain's mirror reports the same of each of its sides, and has no connection.
    void report(const std::string& domain, LinkHealth verdict, std::string_view code) {
        std::vector<SideReport> sides;
        for (const Link& link : topology_.links) {
            const bool is_target = topology_.domain_of(link.to.value) == domain;
            if (!is_target && topology_.domain_of(link.from.value) != domain) continue;
            SideReport& side = sides.emplace_back();
            side.link = link.name.value;
            side.role = is_target ? "producer" : "consumer";
            side.verdict = verdict;
            side.connected = false;
            side.findings.push_back({std::string(code), std::string(name_of(verdict)), "", "why"});
        }
        survey_.replication.mirrors[domain] = {"mirror:9644", sides};
    }

    [[nodiscard]] DeploymentStatus status() const { return judge_deployment(topology_, survey_); }
    [[nodiscard]] std::string lines() const { return three_lines_text(status().answer); }
    [[nodiscard]] std::string piped() const {
        return status_tables_text(topology_, status(), StatusLayout::kScript);
    }

 private:
    Topology topology_;
    DeploymentSurvey survey_;
};

TEST(SilentSites, ALostRegionStaysTheCauseOnceTheOtherMirrorsReportAStall) {
    SurveyedFleet fleet(1, false, true);
    fleet.silence("hub");
    fleet.kill_mirror("hq");
    const std::string at_first = answer_text(fleet.status().answer) + fleet.piped();
    EXPECT_THAT(at_first, HasSubstr("Next:      Start hub, or restore the network to it\n"));
    for (const std::string_view code : {kafka::report_code::kNoSession, std::string_view()}) {
        for (const char* domain : {"s0", "top"}) fleet.report(domain, LinkHealth::kStalled, code);
        EXPECT_EQ(answer_text(fleet.status().answer) + fleet.piped(), at_first);
    }
    fleet.report("top", LinkHealth::kStalled, kafka::report_code::kSchemaMismatch);
    EXPECT_THAT(fleet.piped(), HasSubstr("STALLED")) << "another fault must still show";
}

TEST(SilentSites, AFleetWithoutItsHubHasOneCauseAndOneRowForEachStore) {
    SurveyedFleet fleet(200, true, false);
    fleet.silence("");
    EXPECT_EQ(
        fleet.lines(),
        "Writes:    UNKNOWN, at all 200 sites; s0 and 199 more are out of reach\n"
        "Protected: UNKNOWN, no cluster with these records responds to this machine\n"
        "Next:      Check the network and DNS of this machine, or start hub"
    );
    EXPECT_EQ(fleet.status().answer.causes.size(), 1U);
    EXPECT_EQ(std::ranges::count(fleet.piped(), '\n'), 206);
    EXPECT_FALSE(fleet.status().is_ok());
}

TEST(SilentSites, StoresAreNotBlamedForAFaultThatTheHubShows) {
    SurveyedFleet fleet(3, true, false);
    fleet.silence("s");
    fleet.kill_mirror("hq");
    EXPECT_THAT(fleet.lines(), ::testing::EndsWith("Next:      Start the mirror of hub"));
    fleet.report("hq", LinkHealth::kBroken, "TOPIC_RECREATED");
    EXPECT_THAT(fleet.lines(), HasSubstr("sealane link renew 's0->hub'"));
    fleet.report("hq", LinkHealth::kStalled, kafka::report_code::kNoSession);
    EXPECT_EQ(
        fleet.lines(),
        "Writes:    UNKNOWN, at all 3 sites; s0 and 2 more are out of reach\n"
        "Protected: NO, new records at an offline site have no second copy\n"
        "Next:      nothing to do"
    );
}

TEST(SilentSites, AFaultOfEveryLinkGetsAFewLinesBelowTheTable) {
    SurveyedFleet fleet(200, false, false);
    fleet.silence("");
    const std::string text = fleet.piped();
    EXPECT_THAT(text, HasSubstr("\ns199->hub "));
    EXPECT_THAT(
        text, ::testing::EndsWith("\n195 more, which --output=json lists [cluster-unreachable]\n")
    );
}

}  // namespace
}  // namespace sealane::topology::silent_sites
