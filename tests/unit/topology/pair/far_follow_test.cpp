// Aggregate links follow a pair to its far standby, and all links survive the rebuild of a member.

#include "common/link/stored_progress.hpp"
#include "tests/unit/topology/pair/far_operator.hpp"
#include "topology/links/mirror_word.hpp"
#include "topology/recovery/salvage_replay.hpp"
#include "topology/rules/rules.hpp"

#include <gmock/gmock.h>

namespace sealane::topology::testing {
namespace {

constexpr const char* kFarLinkName = "korea->region";
constexpr const char* kThirdMember = "far_standby: region";
constexpr const char* kHubLinks = R"(links:
  - {name: out, from: shop, to: hub, kind: aggregate, topics: [clicks]}
  - {name: in, from: hub, to: [korea, tokyo], kind: aggregate, topics: [orders.hub]}
)";
const TopicPartition kOutbound{"clicks", PartitionId(0)};
const TopicPartition kInbound{"orders.hub", PartitionId(0)};

// The cluster hub, which aggregates one topic of the pair and feeds another.
struct HubStory {
    ThreeSites& sites;
    FarOperator op{sites};
    Texts written = {};

    Task<std::string> id_of(std::string cluster) {
        co_await reconnect(sites);
        must(co_await sites.cluster(cluster).refresh_all(sites.soon()));
        co_return sites.cluster(cluster).metadata().cluster_id();
    }
    Task<LinkStatus> status_of(std::string name) {
        const Link* const link = co_await op.open(std::move(name));
        co_return (co_await ask_links(*sites.pool, std::vector(1, link), sites.soon())).front();
    }
    // Writes a record at each end, and expects both links to replicate it once at `primary`.
    Task<void> expect_flow(std::string primary) {
        written.push_back(primary + std::to_string(written.size()));
        SCOPED_TRACE(written.back());
        co_await op.write("hub", written.back(), kInbound);
        co_await op.write(primary, written.back(), kOutbound);
        co_await reconnect(sites);
        EXPECT_EQ(co_await values_at(sites, "hub", kOutbound), written);
        EXPECT_EQ(co_await values_at(sites, primary, kInbound), written);
        const LinkStatus out = co_await status_of("out");
        const LinkStatus in = co_await status_of("in");
        EXPECT_EQ(out.from, primary);
        EXPECT_EQ(in.to, primary);
        for (const LinkStatus* one : {&out, &in})
            EXPECT_EQ(one->verdict, LinkHealth::kOk) << one->link << ": " << one->cause;
    }
    // Checks the verdicts of the mirrors, which their alerts are based on.
    Task<void> expect_quiet_mirrors(bool only_aggregates) {
        using enum mirror::Verdict;
        co_await sites.sleep(40s);
        for (const auto& [host, side] : sites.link_sides()) {
            if (only_aggregates && side.kind != "aggregate") continue;
            EXPECT_THAT(side.verdict, ::testing::AnyOf(kOk, kStandby, kPromoted))
                << host << ' ' << side.link << ' ' << side.role << ": " << side.cause;
        }
    }
    Task<void> expect_no_alarm() {
        co_await expect_quiet_mirrors(false);
        const Topology file = ThreeSites::topology_with(kHubLinks, kThirdMember, {"hub"});
        const auto status = co_await surveyed_status(sites.world(), file, whole_scope(file));
        EXPECT_THAT(answer_text(status.answer), ::testing::HasSubstr("nothing to do"));
    }
};

void play_hub(
    const std::function<Task<void>(ThreeSites&, HubStory&)>& script,
    const std::string& of_pair = kThirdMember
) {
    ThreeSites(1, 1, kHubLinks, of_pair, {"hub"}).play([&script](ThreeSites& sites) -> Task<void> {
        client::Admin admin(sites.cluster("hub"));
        must(co_await admin.create_topic({kInbound.topic, 1, -1, {}}, sites.soon()));
        co_await sites.sleep(8s);
        HubStory story{sites};
        co_await script(sites, story);
    });
}

Task<void> rebuild_member(ThreeSites& sites, std::string member) {
    const std::string before = co_await HubStory{sites}.id_of(member);
    co_await rebuild_brokers(sites, member);
    co_await sites.sleep(60s);
    EXPECT_NE(co_await HubStory{sites}.id_of(member), before);
}

TEST(FarFollow, BothLinksFollowSwitchoversAmongAllMembers) {
    play_hub([](ThreeSites& sites, HubStory& story) -> Task<void> {
        co_await story.expect_flow("korea");
        for (const auto& [link, primary] :
             {std::pair(kFarLinkName, "region"),
              {"region->korea", "korea"},
              {"korea->tokyo", "tokyo"},
              {kFarLinkName, "region"},
              {"region->tokyo", "tokyo"}}) {
            must(co_await story.op.switch_over(link));
            co_await story.expect_flow(primary);
            if (story.written.size() == 2) co_await story.expect_quiet_mirrors(true);
        }
        co_await story.op.expect_everywhere(story.written, kInbound);
        const std::string first = co_await story.id_of("korea");
        EXPECT_EQ((co_await story.status_of("out")).source_cluster_id, first);
        co_await story.expect_no_alarm();
        // Without the far standby, the pair counts no turns any more.
        sites.topology = ThreeSites::topology_with(kHubLinks, "", {"hub"});
        for (const std::string mirrors : {"hub-m", "korea-m", "tokyo-m"}) {
            co_await sites.apply(mirrors, &SiteProcess::crash);
            co_await sites.apply(mirrors, &SiteProcess::start);
        }
        co_await sites.sleep(20s);
        co_await reconnect(sites);
        co_await story.expect_flow("tokyo");
    });
}

TEST(FarFollow, BothLinksFollowAFailoverThatLosesRecords) {
    play_hub([](ThreeSites& sites, HubStory& story) -> Task<void> {
        FarOperator& op = story.op;
        co_await story.expect_flow("korea");
        for (const std::string site : {"korea", "tokyo"}) sites.cut(site, "region");
        co_await op.write("hub", "fetched again", kInbound);
        co_await op.write("korea", "aggregated", kOutbound);
        sites.cut("korea", "hub");
        co_await op.write("korea", "stranded", kOutbound);
        co_await op.apply_to_pair(&SiteProcess::crash);
        sites.heal();
        must(co_await op.fail_over(kFarLinkName));
        co_await op.write("region", "far", kOutbound);
        co_await op.write("hub", "far", kInbound);
        co_await sites.sleep(30s);
        const Texts inbound{"korea0", "fetched again", "far"};
        EXPECT_EQ(co_await values_at(sites, "region", kInbound), inbound);
        Texts outbound{"korea0", "aggregated", "far"};
        EXPECT_EQ(co_await values_at(sites, "hub", kOutbound), outbound);
        for (const std::string name : {"in", "out"}) {
            const LinkStatus status = co_await story.status_of(name);
            EXPECT_EQ(status.verdict, LinkHealth::kOk) << name << ": " << status.cause;
        }

        co_await op.apply_to_pair(&SiteProcess::start);
        co_await sites.sleep(20s);
        EXPECT_EQ(co_await op.rejoin(kFarLinkName), 2) << "the link fetches its own record again";
        const Link* const far = co_await op.open(kFarLinkName);
        const auto salvage = must(co_await read_salvage_catalog(*sites.pool, *far, {}, 30s));
        must(co_await run_replay({sites.world(), [] { return false; }}, *sites.pool, salvage, {}));
        co_await sites.sleep(10s);
        must(co_await op.switch_over("region->korea"));
        co_await op.write("korea", "back", kOutbound);
        co_await op.expect_everywhere(inbound, kInbound);
        // As the manual says, the aggregate takes a salvaged record for a new one.
        outbound.insert(outbound.end(), {"aggregated", "stranded", "back"});
        EXPECT_EQ(co_await values_at(sites, "hub", kOutbound), outbound);
    });
}

TEST(FarFollow, BothLinksLeaveAPairThatHasNotHeardOfTheFailover) {
    play_hub([](ThreeSites& sites, HubStory& story) -> Task<void> {
        co_await story.expect_flow("korea");
        for (const std::string site : {"korea", "tokyo"}) {
            sites.cut(site, "region");
            sites.cut_operator(site);
        }
        must(co_await story.op.fail_over(kFarLinkName));
        co_await sites.sleep(10s);
        co_await story.expect_flow("region");
    });
}

TEST(FarFollow, TheStatusFindsAMemberThatALinkCouldNotFollowTo) {
    play_hub([](ThreeSites& sites, HubStory& story) -> Task<void> {
        constexpr FindingKind kKind = FindingKind::kSecondSourceNotReady;
        co_await story.expect_flow("korea");
        for (const std::string standby : {"region", "tokyo"}) {
            sites.cut("hub", standby);
            co_await sites.sleep(120s);
            const LinkStatus status = co_await story.status_of("out");
            const StatusFinding* const found = first_finding(status.findings, kKind, standby);
            EXPECT_THAT(
                found == nullptr ? "" : found->text,
                ::testing::HasSubstr("would not follow a failover to " + standby)
            );
            sites.heal();
            co_await sites.sleep(30s);
            co_await story.expect_no_alarm();
        }
        co_await sites.apply("region", &SiteProcess::crash);
        co_await sites.sleep(120s);
        EXPECT_FALSE((co_await story.status_of("out")).has(kKind)) << "the pair reports that";
    });
}

TEST(FarFollow, ALinkThatBeginsAtTheFarStandbyNamesTheFirstClusterAsTheOrigin) {
    play_hub([](ThreeSites& sites, HubStory& story) -> Task<void> {
        co_await story.op.write("korea", "a", kOutbound);
        must(co_await story.op.switch_over("korea->tokyo"));
        co_await rebuild_member(sites, "region");
        must(co_await story.op.switch_over(kFarLinkName));
        co_await rebuild_member(sites, "hub");
        EXPECT_EQ(co_await values_at(sites, "hub", kOutbound), Texts{"a"});
        const std::string first = co_await story.id_of("korea");
        EXPECT_EQ((co_await story.status_of("out")).source_cluster_id, first);
    });
}

TEST(FarFollow, ARejoinSkipsFetchedRecordsAfterTheNearStandbyHasTakenOver) {
    play_hub([](ThreeSites& sites, HubStory& story) -> Task<void> {
        FarOperator& op = story.op;
        co_await story.expect_flow("korea");
        for (const std::string site : {"korea", "tokyo"}) sites.cut(site, "region");
        co_await op.write("hub", "fetched again", kInbound);
        co_await op.apply_to_pair(&SiteProcess::crash);
        sites.heal();
        must(co_await op.fail_over(kFarLinkName));
        co_await sites.apply("tokyo", &SiteProcess::start);
        co_await sites.sleep(60s);
        co_await sites.apply("korea", &SiteProcess::start);
        co_await sites.sleep(30s);
        EXPECT_EQ((co_await op.open(kFarLinkName))->from.value, "tokyo");
        EXPECT_EQ(co_await op.rejoin(kFarLinkName), 0);
        co_await op.expect_everywhere({"korea0", "fetched again"}, kInbound);
    });
}

TEST(FarFollow, ALinkIsCompleteOnlyUpToWhatTheSynchronousPairShows) {
    const auto script = [](ThreeSites& sites, HubStory& story) -> Task<void> {
        const auto complete_until = [&sites]() -> Task<std::int64_t> {
            const auto stored =
                must(co_await client::read_progress(sites.cluster("korea"), {"in"}, sites.soon()));
            co_return stored.at("in").routes.at(0).topics.at(0).until_ms;
        };
        co_await story.expect_flow("korea");
        co_await sites.apply("tokyo", &SiteProcess::crash);
        co_await story.op.write("hub", "unconfirmed", kInbound);
        const WallTime written = sites.world().wall();
        co_await sites.sleep(60s);
        EXPECT_LT(co_await complete_until(), written.ms);
        co_await sites.apply("tokyo", &SiteProcess::start);
        co_await sites.sleep(60s);
        EXPECT_GT(co_await complete_until(), written.ms);
    };
    play_hub(script, "degrade_after: never");
}

TEST(FarRebuild, AnEarlierFailbackDoesNotFenceTheRebuiltFarStandby) {
    play_hub([](ThreeSites& sites, HubStory& story) -> Task<void> {
        FarOperator& op = story.op;
        co_await story.expect_flow("korea");
        for (const std::string link :
             {"korea->tokyo", kFarLinkName, "region->tokyo", "tokyo->korea"})
            must(co_await op.switch_over(link));
        sites.cut("tokyo", "region-m");
        co_await rebuild_member(sites, "region");
        const LinkStatus far = co_await story.status_of(kFarLinkName);
        EXPECT_NE(
            first_finding(far.findings, FindingKind::kSecondTargetNotReady, "tokyo"), nullptr
        );
        sites.heal();
        co_await sites.apply("tokyo-m", &SiteProcess::crash);
        co_await sites.sleep(30s);
        must(co_await op.fail_over(kFarLinkName, {.force = true}));
        co_await op.rejoin(kFarLinkName);
        co_await sites.apply("tokyo-m", &SiteProcess::start);
        co_await sites.sleep(30s);
        co_await story.expect_flow("region");
        must(co_await op.switch_over("region->korea"));
        co_await story.expect_flow("korea");
        co_await story.expect_no_alarm();
    });
}

TEST(FarRebuild, AllLinksContinueAfterEachMemberWasRebuilt) {
    play_hub([](ThreeSites& sites, HubStory& story) -> Task<void> {
        FarOperator& op = story.op;
        const std::string first = co_await story.id_of("korea");
        co_await story.expect_flow("korea");
        for (const std::string link : {kFarLinkName, "region->korea", "korea->tokyo"})
            must(co_await op.switch_over(link));
        for (const auto& [member, link] :
             {std::pair("korea", "tokyo->korea"),
              {"tokyo", "korea->tokyo"},
              {"region", kFarLinkName}}) {
            co_await rebuild_member(sites, member);
            co_await story.expect_no_alarm();
            must(co_await op.switch_over(link));
            co_await story.expect_flow(member);
        }
        must(co_await op.switch_over("region->tokyo"));
        co_await story.expect_flow("tokyo");
        // Now the failback link to tokyo has ended, and knows the far standby by its old ID.
        co_await rebuild_member(sites, "region");
        co_await story.expect_no_alarm();
        const auto view = must(co_await sites.cluster("tokyo").send_any(
            kafka::DescribePairRequest{"shop"}, sites.soon()
        ));
        EXPECT_THAT(view.far.view_age_ms, ::testing::AllOf(::testing::Ge(0), ::testing::Lt(3000)));
        for (const auto& [link, primary] :
             {std::pair(kFarLinkName, "region"), {"region->tokyo", "tokyo"}}) {
            must(co_await op.switch_over(link));
            co_await story.expect_flow(primary);
        }
        for (const TopicPartition& partition : {kInbound, kOutbound})
            co_await op.expect_everywhere(story.written, partition);
        EXPECT_EQ((co_await story.status_of("out")).source_cluster_id, first);
    });
}

TEST(FarRebuild, AFarStandbyThatThePairDoesNotNameSurvivesItToo) {
    ThreeSites(1, 1, kFarLinks).play([](ThreeSites& sites) -> Task<void> {
        FarOperator op{sites};
        Texts written{"a"};
        co_await op.write("korea", "a");
        for (const std::string link : {"dr", "region->korea", "korea->tokyo"})
            must(co_await op.switch_over(link));
        for (const auto& [member, link] :
             {std::pair("korea", "tokyo->korea"), {"tokyo", "korea->tokyo"}, {"region", "dr"}}) {
            SCOPED_TRACE(member);
            co_await rebuild_member(sites, member);
            must(co_await op.switch_over(link));
            co_await op.write(member, written.emplace_back(member));
            co_await op.expect_everywhere(written);
        }
        must(co_await op.switch_over("region->tokyo"));
        co_await op.expect_status({"nothing to do"});
    });
}

TEST(FarRebuild, ThePairContinuesAfterItsFarStandbyWasRebuiltAsThePrimary) {
    play_hub([](ThreeSites& sites, HubStory& story) -> Task<void> {
        must(co_await story.op.switch_over(kFarLinkName));
        co_await story.expect_flow("region");
        co_await rebuild_member(sites, "region");
        EXPECT_EQ(co_await values_at(sites, "korea", kOutbound), story.written);
        must(co_await story.op.fail_over("region->korea", {.force = true}));
        co_await sites.sleep(30s);
        co_await story.expect_flow("korea");
        co_await story.op.expect_everywhere(story.written, kOutbound);
        co_await story.expect_no_alarm();
        must(co_await story.op.switch_over(kFarLinkName));
        co_await story.expect_flow("region");
    });
}

TEST(FarRebuild, AnEmptyPairIsRefusedAndTheCopiesStay) {
    play_hub([](ThreeSites& sites, HubStory& story) -> Task<void> {
        co_await story.expect_flow("korea");
        co_await story.op.apply_to_pair(&SiteProcess::crash);
        for (const std::string host : {"korea-1", "tokyo-1"}) sites.disk(host).wipe();
        for (const Text& link : sites.pair().links) {
            kafka::AlterMirrorLinkRequest release;
            release.link_name = link.value;
            release.operation = kafka::kLinkRelease;
            must(co_await sites.cluster("region").send_any(release, sites.soon()));
        }
        co_await story.op.apply_to_pair(&SiteProcess::start);
        co_await sites.sleep(40s);
        co_await reconnect(sites);
        client::Admin admin(sites.cluster("korea"));
        must(co_await admin.create_topic({kOutbound.topic, 1, -1, {}}, sites.soon()));
        co_await sites.sleep(20s);
        // A takeover does not make it the pair that the links know.
        must(co_await story.op.switch_over("korea->tokyo"));
        co_await story.op.write("tokyo", "other", kOutbound);
        co_await sites.sleep(60s);
        for (const std::string cluster : {"region", "hub"})
            EXPECT_EQ(co_await values_at(sites, cluster, kOutbound), story.written) << cluster;
        for (const std::string name : {kFarLinkName, "out"})
            EXPECT_EQ((co_await story.status_of(name)).verdict, LinkHealth::kBroken) << name;
    });
}

TEST(FarFollow, ValidationAsksForTheCrossingsOfTheFarStandby) {
    const auto findings_with = [](const std::vector<Texts>& passages) {
        std::string crossings = "crossings:\n";
        for (const Texts& two : passages)
            for (const std::size_t from : {0U, 1U})
                crossings += "  - {from: " + two[from] + ", to: " + two[1 - from] +
                             ", topics: ['*'], why: x}\n";
        Texts found;
        for (const Finding& one :
             judge(ThreeSites::topology_with(kHubLinks + crossings, kThirdMember, {"hub"})))
            if (one.where == "link in" || one.where == "link out")
                found.push_back(one.where + ": " + one.what);
        return found;
    };
    std::vector<Texts> passages{{"hub", "korea"}, {"hub", "tokyo"}};
    const std::string why = "; the link follows pair shop to its far standby region";
    EXPECT_THAT(
        findings_with(passages),
        ::testing::ElementsAre(
            "link out: no crossing allows anything from domain region to hub" + why,
            "link in: no crossing allows anything from domain hub to region" + why
        )
    );
    passages.push_back({"hub", "region"});
    EXPECT_EQ(findings_with(passages), Texts{});
}

}  // namespace
}  // namespace sealane::topology::testing
