#include "topology/console/console_rows.hpp"

#include "topology/console/console_facts.hpp"
#include "topology/console/pair_rows.hpp"

#include <gtest/gtest.h>

namespace sealane::topology {
namespace {

OfferedCommands commands_of_a_file() {
    return {.place = {{"topology", "/my files/t.yaml"}}};
}

boost::json::object row_of_status(const LinkStatus& status, const std::string& silent = "") {
    Link link;
    link.name.value = "a->b";
    const NextStep next = answer_for_findings("a->b", status.findings).next;
    return link_row(link, &status, next, silent, std::nullopt, commands_of_a_file());
}

TEST(ConsoleRows, NoCommandIsTakenFromTheTextOfACause) {
    LinkStatus status;
    status.add({FindingKind::kLinkBroken, "", "the source said: sealane version; touch x"});
    const auto row = row_of_status(status);
    EXPECT_EQ(row.at("next"), "");
    EXPECT_EQ(row.at("cause"), "the source said: sealane version; touch x");
}

TEST(ConsoleRows, ARemedyIsQuotedAndShownOnce) {
    LinkStatus status;
    const SuggestedCommand renew{"link renew", {"a->b", "$(x)"}};
    status.add({FindingKind::kTopicRecreated, "", "to replicate it: " + renew.text(), renew});
    const auto row = row_of_status(status);
    EXPECT_EQ(row.at("next"), "sealane link renew 'a->b' '$(x)' --topology='/my files/t.yaml'");
    EXPECT_EQ(row.at("cause"), "to replicate it");
}

TEST(ConsoleRows, AStalledLinkNamesTheMirrorThatIsDown) {
    LinkStatus status;
    status.add({FindingKind::kMirrorDown, "a"});
    const auto row = row_of_status(status, "korea");
    EXPECT_EQ(row.at("silent_mirror"), "korea");
    EXPECT_EQ(row.at("advice"), "Start the mirror of a");
    EXPECT_TRUE(row_of_status(status).at("silent_mirror").is_null());
}

TEST(ConsoleRows, WithoutATopologyCommandsNameTheBootstrapAddress) {
    Cluster cluster;
    cluster.name.value = "one:9092";
    cluster.kind = ClusterKind::kKafka;
    SeenCluster seen;
    seen.answers = true;
    seen.health.verdict = ClusterVerdict::kDegraded;
    seen.health.findings.push_back(
        {.kind = "broker",
         .what = "broker 2: see sealane version",
         .next = "",
         .advice = "start it, or move its replicas away",
         .command = SuggestedCommand{"cluster drain", {"2"}}}
    );
    seen.judged = judge_cluster("one:9092", seen.health, {});
    const auto row = cluster_row(cluster, &seen, {.access = {{"bootstrap", "one:9092,two:9092"}}});
    EXPECT_EQ(row.at("next"), "sealane cluster brokers --bootstrap=one:9092,two:9092");
    EXPECT_EQ(
        row.at("findings").at(0).at("next"), "sealane cluster drain 2 --bootstrap=one:9092,two:9092"
    );
    EXPECT_TRUE(row.at("kind").is_null());
}

// The synchronous pair "shop", whose primary "a" replicates to "b".
class ConsolePairRow : public ::testing::Test {
 protected:
    ConsolePairRow() {
        declared.synchronous.include.emplace_back().value = "*";
        link.name.value = outward.link = "a->b";
        outward.verdict = LinkHealth::kOk;
        outward.lag_is_known = true;
        status.primary = "a";
        status.sync.state = SyncHealth::kInSync;
        status.if_lost.text = "nothing is lost";
    }
    [[nodiscard]] boost::json::object row() const {
        return pair_row({"shop", &declared, {"a", "b"}, {&link, nullptr}}, &seen, {});
    }

    Pair declared;
    Link link;
    LinkStatus outward;
    PairStatus status;
    SeenPair seen{.primary = 0, .answers = {true, true}, .links = {&outward}, .status = &status};
};

TEST_F(ConsolePairRow, IsReadyOnlyWithoutRisks) {
    EXPECT_EQ(row().at("verdict"), "READY");
    EXPECT_EQ(row().at("if_primary_lost"), "nothing is lost.");
    EXPECT_EQ(row().at("sync").at("state"), "in sync");
    status.risks = {"on hold"};
    status.hold = PairHold{WallTime{5}, "ann", "upgrade"};
    EXPECT_EQ(row().at("verdict"), "AT_RISK");
    EXPECT_EQ(row().at("hold").at("by"), "ann");
    status.problems = {"no listener"};
    EXPECT_EQ(row().at("verdict"), "NOT_READY");
    EXPECT_EQ(row().at("problems"), boost::json::array({"no listener", "on hold"}));
}

TEST_F(ConsolePairRow, AnOutdatedForecastPromisesNothing) {
    status.primary = "b";
    EXPECT_EQ(row().at("if_primary_lost"), "the outcome is unknown.");
    EXPECT_NE(row().at("verdict"), "READY");
    status.primary = "a";
    seen.answers[1] = false;
    EXPECT_EQ(row().at("if_primary_lost"), "no standby can take over.");
}

TEST_F(ConsolePairRow, OffersAFailoverOnlyIfTheStatusDoes) {
    seen.answers[0] = false;
    link.pair = status.pair = "shop";
    status.standby = "b";
    status.primary_is_silent = true;
    status.add({FindingKind::kClusterUnreachable, "a"});
    Topology topology;
    topology.pairs.push_back(declared);
    topology.pairs[0].name.value = "shop";
    ConsoleFacts facts;
    facts.links["a->b"] = {outward, {}};
    facts.roles["a->b"] = {{&link}, "a"};
    const auto next = [&](Recovery recovery, bool is_heard) {
        status.if_lost.recovery = recovery;
        status.at_standby.hears_other = is_heard;
        facts.pairs["shop"] = {status, {}};
        seen.next = facts.step_for(topology, link);
        return std::string(row().at("next").as_string());
    };
    EXPECT_EQ(row().at("verdict"), "PRIMARY_LOST");
    EXPECT_EQ(next(Recovery::kManual, false), "sealane failover shop b");
    EXPECT_EQ(next(Recovery::kManual, true), "");
    EXPECT_EQ(next(Recovery::kAutomatic, false), "");
    facts.roles["a->b"].changed_at = Instant() + 1s;
    EXPECT_EQ(next(Recovery::kManual, false), "") << "the status is older than the roles";
}

TEST_F(ConsolePairRow, IsNotReadyWhileTheStatusHasANextStep) {
    seen.next = answer_for_findings("b->a", {{FindingKind::kPaused}}).next;
    EXPECT_EQ(row().at("verdict"), "AT_RISK");
}

}  // namespace
}  // namespace sealane::topology
