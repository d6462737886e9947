// The answer for a topology, from values alone.

#include "common/base/text.hpp"
#include "topology/cluster/cluster_findings.hpp"
#include "topology/judge/completeness_findings.hpp"
#include "topology/status/answer_lines.hpp"
#include "topology/status/status_scope.hpp"

#include <gmock/gmock.h>

#include <deque>
#include <random>

namespace sealane::topology {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;

struct JudgedEstate {
    Topology topology;
    std::set<std::string> down;
    std::map<std::string, StatusFindings> faults;  // by link
    StatusFacts given;

    void add_cluster(const std::string& name) {
        if (topology.find_cluster(name) == nullptr)
            topology.clusters.emplace_back().name.value = name;
    }
    Link& add_link(const std::string& from, const std::string& to, const char* topics = "trips") {
        add_cluster(from);
        add_cluster(to);
        Link& link = topology.links.emplace_back();
        link.name.value = from + "->" + to;
        link.from.value = from;
        link.to.value = to;
        link.kind = LinkKind::kAggregate;
        link.topics.include.emplace_back().value = topics;
        link.topic_policy.overrides["sealane.relay.only"] = "true";
        return link;
    }
    [[nodiscard]] TopologyAnswer judge() const {
        StatusFacts facts = given;
        for (const std::string& name : down)
            facts.clusters[name] =
                unread_cluster(name, FindingKind::kClusterUnreachable, "refused");
        for (const Cluster& cluster : topology.clusters)
            facts.clusters.try_emplace(cluster.name.value);
        std::deque<LinkStatus> links;
        for (const Link& link : topology.links) {
            LinkStatus& status = links.emplace_back();
            status.link = link.name.value;
            status.kind = link.kind;
            status.from = link.from.value;
            status.to = link.to.value;
            status.conclude();
            // A link whose target is down is not asked about its source.
            if (const auto& end = down.contains(status.to) ? status.to : status.from;
                down.contains(end))
                status.add({FindingKind::kClusterUnreachable, end, "refused"});
            if (faults.contains(status.link))
                for (const StatusFinding& one : faults.at(status.link)) status.add(one);
            facts.links[status.link] = &status;
        }
        return judge_topology(topology, facts);
    }
    [[nodiscard]] std::string lines() const { return three_lines_text(judge()); }
};

JudgedEstate two_regions(int sites, const std::string& prefix = "s") {
    JudgedEstate estate;
    for (const char* region : {"korea", "tokyo"}) {
        for (int i = 0; i < sites; ++i) estate.add_link(concat(prefix, i), region);
        estate.add_link(region, "global");
    }
    return estate;
}

TEST(Places, LosingOneRegionDiffersFromLosingBoth) {
    for (const int sites : {3, 200}) {
        JudgedEstate estate = two_regions(sites);
        const std::string start = concat("Writes:    yes, at all ", sites, " sites\nProtected: ");
        EXPECT_EQ(
            estate.lines(),
            start +
                "yes, all records reach global through korea and tokyo\nNext:      nothing to do"
        );
        const std::string next = "\nNext:      Start korea, or restore the network to it";
        estate.down = {"korea"};
        EXPECT_EQ(
            estate.lines(),
            start + "AT RISK, korea is down; all records still reach global through tokyo" + next
        );
        EXPECT_EQ(estate.judge().causes.size(), 1U);
        estate.down = {"korea", "tokyo"};
        EXPECT_EQ(
            estate.lines(),
            start + "NO, korea and tokyo are down, so new records have no second copy" + next
        );
        estate.down = {"global"};
        EXPECT_THAT(
            estate.lines(),
            HasSubstr("AT RISK, global is down; all records still reach korea and tokyo\n")
        );
    }
}

TEST(Places, ALostSiteIsCounted) {
    JudgedEstate estate = two_regions(3);
    estate.down = {"s1"};
    EXPECT_EQ(writes_line(estate.judge()), "PARTLY, yes at 2 of 3 sites; s1 is down");
    EXPECT_EQ(
        protection_line(estate.judge()),
        "NO, for 1 of 3 sites (s1); only the copies at korea and tokyo are available"
    );
    estate.down = {"s1", "s2"};
    EXPECT_EQ(writes_line(estate.judge()), "PARTLY, yes at 1 of 3 sites; s1 and s2 are down");
    estate.down = {"s0", "s1", "s2", "korea", "tokyo", "global"};
    EXPECT_EQ(estate.judge().writes, Writes::kUnknown);
    EXPECT_EQ(estate.judge().protection, Protected::kUnknown);
}

TEST(Places, AnotherPathCountsOnlyIfItHasTheSameRecords) {
    for (const auto& [topics, is_filtered, expected] :
         {std::tuple("*", false, Protected::kAtRisk),
          std::tuple("*", true, Protected::kNo),
          std::tuple("trips.eu", false, Protected::kNo)}) {
        JudgedEstate estate;
        estate.add_link("seoul", "korea", "trips.*");
        estate.add_link("seoul", "tokyo", topics).records.resize(is_filtered ? 1 : 0);
        estate.down = {"korea"};
        EXPECT_EQ(estate.judge().protection, expected) << topics;
    }
}

TEST(Places, AClusterWithoutACopyIsNotProtected) {
    JudgedEstate estate = two_regions(2);
    estate.add_cluster("lab");
    EXPECT_THAT(estate.lines(), HasSubstr("NO, for 1 of 3 sites (lab); lab has no standby"));
}

TEST(Places, TopicsThatNoLinkSelectsAreCountedInTheLine) {
    JudgedEstate estate = two_regions(2);
    estate.given.clusters["s0"].topics = {"trips", "__consumer_offsets", "salvage.trips"};
    estate.given.clusters["global"].topics = {"trips"};
    EXPECT_THAT(estate.lines(), HasSubstr("Protected: yes, all records"));
    estate.given.clusters["s0"].topics.insert("fares");
    EXPECT_THAT(answer_text(estate.judge()), HasSubstr("s0: no link or backup selects fares\n"));
    estate.given.clusters["global"].topics.insert("reports");
    EXPECT_THAT(estate.lines(), HasSubstr("Protected: yes (2 topics have no link), "));
}

TEST(Places, ARegionThatAdmitsProducersIsASiteAndAStandbyIsNot) {
    JudgedEstate estate;
    estate.add_link("a", "b").topic_policy.overrides.clear();
    estate.add_link("b", "c");
    EXPECT_EQ(estate.judge().places.size(), 2U);
    estate.topology.links.front().kind = LinkKind::kReplica;
    EXPECT_EQ(estate.judge().writes, Writes::kUnknown) << "the primary was not found";
    estate.given.primaries["a->b"] = "a";
    EXPECT_EQ(writes_line(estate.judge()), "yes, a accepts writes");
}

TEST(Places, ARelayWithTopicsOfItsOwnIsASite) {
    const auto relay = [](const char* selection) {
        JudgedEstate estate;
        estate.add_link("seoul", "korea");
        estate.add_link("seoul", "tokyo");
        estate.add_link("korea", "global", selection);
        estate.given.clusters["korea"].topics = {"trips", "__consumer_offsets"};
        estate.given.clusters["global"].topics = {"trips", "__consumer_offsets"};
        estate.down = {"korea"};
        return estate;
    };
    EXPECT_EQ(relay("*").judge().writes, Writes::kYes);

    JudgedEstate by_pattern = relay("trips");
    by_pattern.topology.links.back().topics.include.emplace_back().value = "orders.*";
    EXPECT_EQ(writes_line(by_pattern.judge()), "PARTLY, yes at 1 of 2 sites; korea is down");

    JudgedEstate by_topic = relay("*");
    by_topic.given.clusters["global"].topics.insert("orders");
    EXPECT_EQ(by_topic.judge().writes, Writes::kPartly);
    by_topic.down.clear();
    EXPECT_EQ(by_topic.judge().places.size(), 1U);
    by_topic.given.clusters["korea"].topics.insert("orders");
    EXPECT_EQ(by_topic.judge().places.size(), 2U);
}

TEST(Places, RecordsBehindAnOpenTransactionAreNotProtected) {
    JudgedEstate estate = two_regions(1);
    for (const char* link : {"s0->korea", "s0->tokyo"})
        estate.given.further[link] = {{FindingKind::kOpenTransaction, "s0", "text"}};
    EXPECT_EQ(protection_line(estate.judge()), "NO, records wait behind an open transaction at s0");
}

TEST(Places, ASiteWhoseLinksHaveAllFailedNamesNoSingleTarget) {
    JudgedEstate estate = two_regions(1);
    const std::string expected = "NO, no link copies all that is written to s0";
    estate.faults["s0->tokyo"] = {{FindingKind::kLinkBroken}};
    estate.down = {"korea"};
    EXPECT_EQ(protection_line(estate.judge()), expected);
    estate.down.clear();
    estate.faults["s0->korea"] = {{FindingKind::kLinkBroken}};
    EXPECT_EQ(protection_line(estate.judge()), expected);
}

// The links of s1 have stopped, so it has no second copy.
JudgedEstate with_stopped_site(const StatusFinding& cause) {
    JudgedEstate estate = two_regions(3);
    estate.faults["s1->tokyo"] = estate.faults["s1->korea"] = {cause};
    return estate;
}

TEST(Places, ProtectingAPlaceComesBeforeFaultsThatStopNoWrites) {
    const SuggestedCommand renew{"link renew", {"s1->tokyo"}};
    const JudgedEstate stopped =
        with_stopped_site({FindingKind::kTopicRecreated, "trips", "text", renew});
    std::array estates{stopped, stopped, stopped, stopped, stopped};
    estates[0].down = {"korea"};
    estates[1].down = {"global"};
    estates[2].faults["korea->global"] = {{FindingKind::kMirrorDown, "global"}};
    estates[3].faults["s0->korea"] = {{FindingKind::kPaused}};
    estates[4].given.clusters["global"].findings = {{FindingKind::kUnderReplicated, "global"}};
    for (const JudgedEstate& estate : estates)
        EXPECT_EQ(estate.judge().next.command, renew) << estate.lines();
}

// Adds a pair whose primary accepts writes. `status` must outlive the estate.
void add_pair(JudgedEstate& estate, PairStatus& status, const StatusFinding& fault) {
    Pair& pair = estate.topology.pairs.emplace_back();
    status.pair = pair.name.value = "shop";
    status.primary = pair.clusters[0].value = "east";
    status.standby = pair.clusters[1].value = "west";
    pair.topics.include.emplace_back().value = "orders";
    Link& link = estate.add_link("east", "west", "orders");
    link.kind = LinkKind::kReplica;
    link.pair = "shop";
    status.at_primary = {1, 0, true};
    status.sync.state = SyncHealth::kAsynchronous;
    status.link.emplace().link = link.name.value;
    status.link->add(fault);
    estate.given.pairs["shop"] = &status;
}

TEST(Places, ProtectingASiteComesBeforeStartingTheStandbyOfAPair) {
    const SuggestedCommand renew{"link renew", {"s1->korea"}};
    PairStatus pair;
    JudgedEstate estate = with_stopped_site({FindingKind::kSourceReplaced, "s1", "text", renew});
    add_pair(estate, pair, {FindingKind::kClusterUnreachable, "west"});
    pair.at_primary.hears_other = false;
    estate.down = {"west"};
    EXPECT_EQ(estate.judge().next.command, renew) << estate.lines();
    estate.faults.clear();
    EXPECT_THAT(estate.lines(), HasSubstr("Start west"));
}

TEST(Places, RepairingAPairComesBeforeStartingItsFarStandby) {
    const SuggestedCommand resume{"link resume", {"east->west"}};
    PairStatus pair;
    JudgedEstate estate;
    add_pair(estate, pair, {FindingKind::kPaused, "", "", resume});
    Link& far = estate.add_link("east", "far", "orders");
    far.kind = LinkKind::kReplica;
    far.or_from.emplace().value = "west";
    estate.down = {"far"};
    EXPECT_EQ(estate.judge().next.command, resume) << estate.lines();
}

TEST(Places, RestoringWritesAndRepairingTheTargetComeBeforeProtectingAPlace) {
    JudgedEstate estate = with_stopped_site({FindingKind::kLinkStalled});
    estate.down = {"s2"};
    EXPECT_THAT(estate.lines(), HasSubstr("Start s2"));
    estate.down = {"global"};
    estate.given.clusters["tokyo"].findings = {{FindingKind::kDiskFull, "tokyo"}};
    EXPECT_THAT(estate.lines(), HasSubstr("Free disk space at tokyo"));
}

TEST(Places, WaitingDoesNotComeBeforeStartingALostCluster) {
    JudgedEstate estate = with_stopped_site({FindingKind::kAwaitsRefill, "tokyo"});
    estate.down = {"korea"};
    EXPECT_THAT(estate.lines(), HasSubstr("Start korea"));
}

TEST(Places, SplitKeysAreNamedOnceForEachTopicAndTargetAndAreNoStep) {
    JudgedEstate estate = two_regions(2);
    for (const char* link : {"s0->korea", "s1->korea", "s0->tokyo", "s1->tokyo"})
        for (const char* topic : {"stock", "prices"})
            estate.faults[link].push_back({FindingKind::kSplitKeys, topic, concat(link, " ", topic)}
            );
    EXPECT_THAT(estate.lines(), HasSubstr("Next:      nothing to do"));
    std::vector<std::string> texts;
    const TopologyAnswer answer = estate.judge();
    for (const NamedCause& one : answer.causes) texts.push_back(one.cause.finding.text);
    EXPECT_THAT(
        texts,
        ElementsAre("s0->korea stock", "s0->korea prices", "s0->tokyo stock", "s0->tokyo prices")
    );
}

// Counts the copies of one site by the shape of two_regions().
void expect_counted_copies(const JudgedEstate& estate, const Place& site) {
    const auto works = [&estate](const std::string& from, const std::string& to) {
        return !estate.down.contains(from) && !estate.down.contains(to) &&
               !estate.faults.contains(from + "->" + to);
    };
    std::set<std::string> copies;
    int paths = 0;
    for (const char* region : {"korea", "tokyo"}) {
        if (!works(site.name, region)) continue;
        copies.insert(region);
        if (works(region, "global")) ++paths;
    }
    if (paths > 0) copies.insert("global");
    EXPECT_EQ(site.copies, copies);
    EXPECT_EQ(site.writes.grade == Writes::kYes, !estate.down.contains(site.name));
    EXPECT_EQ(site.protection.grade == Protected::kYes, paths == 2);
    EXPECT_EQ(site.protection.grade > Protected::kAtRisk, copies.empty());
    EXPECT_EQ(site.protection.text.contains("reach global"), paths > 0);
}

TEST(Places, RandomFaultsAgreeWithTheCopiesInShortLines) {
    for (unsigned seed = 0; seed < 200; ++seed) {
        SCOPED_TRACE(seed);
        std::mt19937 random(seed);
        JudgedEstate estate =
            two_regions(1 + static_cast<int>(seed % 5), std::string(1 + random() % 60, 's'));
        for (const Cluster& cluster : estate.topology.clusters)
            if (random() % 6 == 0) estate.down.insert(cluster.name.value);
        for (const Link& link : estate.topology.links)
            if (random() % 6 == 0) estate.faults[link.name.value] = {{FindingKind::kLinkBroken}};
        const TopologyAnswer answer = estate.judge();
        ASSERT_EQ(answer.places.size(), 1 + seed % 5);
        for (const Place& site : answer.places) expect_counted_copies(estate, site);
        std::istringstream lines(three_lines_text(answer));
        for (std::string line; std::getline(lines, line);)
            EXPECT_TRUE(line.size() <= 100 && !line.contains("->")) << line;
    }
}

TEST(Places, NothingToDoMeansThatNoFindingHasARemedy) {
    for (const CatalogueRow& row : finding_catalogue()) {
        std::array estates{two_regions(1), two_regions(1), two_regions(1)};
        const StatusFindings findings{{row.kind, "korea", "text"}};
        estates[0].faults["s0->korea"] = findings;
        estates[1].given.clusters["korea"].findings = findings;
        estates[2].given.further["s0->korea"] = findings;
        for (const JudgedEstate& estate : estates) {
            EXPECT_EQ(estate.lines().ends_with("nothing to do"), row.advice.empty()) << row.code;
            EXPECT_EQ(std::ranges::count(estate.lines(), '\n'), 2) << estate.lines();
        }
    }
}

TEST(Places, AFullDiskStopsWritesOnlyWhereApplicationsWrite) {
    const auto lines_with = [](const std::string& cluster, const char* condition) {
        ClusterState state;
        state.brokers.push_back(
            {BrokerId(1), "host:9092", "", false, {{condition, "little is left"}}}
        );
        ClusterPartition& partition = state.partitions.emplace_back();
        partition.leader = BrokerId(1);
        partition.replicas = partition.in_sync = {BrokerId(1)};
        JudgedEstate estate = two_regions(1);
        estate.given.clusters[cluster] = judge_cluster(cluster, judge_health(state), {});
        EXPECT_THAT(answer_text(estate.judge()), HasSubstr(concat("[", condition, "]")));
        EXPECT_THAT(estate.lines(), HasSubstr("Free disk space at " + cluster));
        return estate.lines();
    };
    EXPECT_THAT(lines_with("s0", "disk-filling"), HasSubstr("Writes:    yes"));
    EXPECT_THAT(lines_with("s0", "disk-full"), HasSubstr("Writes:    PARTLY"));
    EXPECT_THAT(lines_with("korea", "disk-full"), HasSubstr("Writes:    yes"));
}

TEST(Places, ANameSelectsAllPathsOfItsRecords) {
    JudgedEstate estate = two_regions(2);
    estate.add_link("s0", "lab", "logs");
    EXPECT_THAT(
        scope_of(estate.topology, {{Subject::Kind::kLink, "s0->korea"}}).links,
        ElementsAre("korea->global", "s0->korea", "s0->tokyo", "tokyo->global")
    );
    EXPECT_THAT(
        scope_of(estate.topology, {{Subject::Kind::kCluster, "global"}}).clusters,
        ElementsAre("global", "korea", "s0", "s1", "tokyo")
    );
}

TEST(Completeness, AStandstillHasItsCause) {
    constexpr std::int64_t kNow = 1'000'000;
    constexpr std::int64_t kEarlier = kNow - 120'000;
    LinkStatus link;
    link.conclude();
    CompletenessFacts facts{{kNow + 10'000}};
    const auto codes = [&](std::int64_t heard, std::int64_t listed, std::int64_t until) {
        facts.route = {{}, heard, listed, {{.site_topic = "trips", .until_ms = until}}};
        std::string text;
        for (const StatusFinding& one : judge_completeness(link, facts)) text += one.row().code;
        return text;
    };
    EXPECT_EQ(codes(kNow, kNow, kNow - 10'000), "");
    EXPECT_EQ(codes(kNow, kNow, kafka::kNeverComplete), "") << "a new topic";
    EXPECT_EQ(codes(kNow, kEarlier, kEarlier), "slow-clock");
    EXPECT_EQ(codes(kEarlier, kEarlier, kEarlier), "completeness-stalled");
    auto& open = facts.transactions.emplace_back();
    open.transaction_start_time_ms = kEarlier;
    open.topics = {{"other", {}}};
    EXPECT_EQ(codes(kNow, kNow, kEarlier), "completeness-stalled");
    open.topics = {{"trips", {}}};
    EXPECT_EQ(codes(kNow, kNow, kEarlier), "open-transaction");
    link.add({FindingKind::kPaused});
    EXPECT_EQ(codes(kEarlier, kEarlier, kEarlier), "") << "the pause is the cause";
}

}  // namespace
}  // namespace sealane::topology
