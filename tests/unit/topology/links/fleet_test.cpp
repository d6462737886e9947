// A fleet in the topology, and the completeness of its sites behind two regions.
#include "common/link/stored_progress.hpp"
#include "mirror/link/progress_tracker.hpp"
#include "topology/links/topic_origins.hpp"
#include "topology/model/parse.hpp"
#include "topology/rules/rules.hpp"

#include <gmock/gmock.h>

namespace sealane::topology::fleet {
namespace {

using ::testing::ContainsRegex;
using ::testing::HasSubstr;

Result<Topology> parse_fleet(int stores, const std::string& links, const std::string& more = "") {
    std::string sites = "s0";
    for (int i = 1; i < stores; ++i) sites += ", s" + std::to_string(i);
    return parse_topology(
        R"(version: 1
name: retail
domains: [{name: hq}]
clusters:
  - {name: east, domain: hq, hosts: [e]}
  - {name: west, domain: hq, hosts: [w]}
  - {name: all, domain: hq, hosts: [a]}
fleets:
  - cluster: {hosts: ["{site}.example.com"]}
    crossings: [{to: hq, topics: ["*"], why: reporting}]
    sites: [)" +
            sites + "]\n    links: [" + links + "]\n" + more,
        "t.yaml"
    );
}

std::string aggregate(const std::string& keys) {
    return "{kind: aggregate, topics: [\"s*\"], " + keys + "},";
}

TEST(Fleet, EachSiteGetsADomainAndNoLinkPort) {
    const Topology topology =
        parse_fleet(200, aggregate("to: east, dial: source, partitions: spread")).value();
    EXPECT_FALSE(has_errors(judge(topology)));
    EXPECT_EQ(topology.domains.size(), 201U);
    EXPECT_EQ(topology.find_mirror("s199")->host->value, "s199.example.com");
    EXPECT_FALSE(topology.find_mirror("s199")->address);
    EXPECT_TRUE(topology.find_mirror("hq")->address);
}

TEST(Fleet, AMistakeInTheTemplateIsReportedOnce) {
    const std::string error = parse_fleet(20, aggregate("to: east, dail: source")).error().detail();
    EXPECT_THAT(error, HasSubstr("did you mean 'dial'"));
    EXPECT_EQ(error.find("t.yaml:12"), error.rfind("t.yaml"));
    const auto count = [](const std::string& link, const std::string& rule) {
        return std::ranges::count(judge(parse_fleet(20, link).value()), rule, &Finding::rule);
    };
    EXPECT_EQ(count("{to: east, kind: replica, topics: [\"{site}\"], dial: source}", "T066"), 1);
    EXPECT_EQ(count(aggregate("to: east, partitions: spread, groups: [g]"), "T067"), 1);
    EXPECT_EQ(
        count(
            aggregate(
                "to: east, partitions: spread, topic_config: {override: {cleanup.policy: compact}}"
            ),
            "T067"
        ),
        1
    );
}

TEST(Fleet, PathsThatMeetAgainMustNotSpread) {
    const std::string onward =
        "links: [" + aggregate("from: east, to: all") + aggregate("from: west, to: all") + "]";
    for (const std::string placement : {"same", "spread"}) {
        const std::string links =
            aggregate("to: west") + aggregate("to: east, partitions: " + placement);
        EXPECT_EQ(has_errors(judge(parse_fleet(1, links, onward).value())), placement == "spread");
    }
}

class TwoRegions : public ::testing::Test {
 protected:
    struct Report {
        std::int64_t at_ms;
        std::int64_t end;
        std::int64_t position;
        std::int64_t lost = 0;
        std::int64_t lost_ms = -1;
        bool is_relay = false;
        std::int64_t began_late_ms = -1;
    };
    // The link gets a watermark for the topic "sales".
    void report(const std::string& name, Report what) {
        const Link& link = *topology_.find_link(name);
        mirror::Watermark mark;
        mark.at_ms = what.at_ms;
        mark.topics.push_back({"sales", {}, {Offset(what.end)}});
        if (link.to == "all") mark.upstream = stored_["s0->" + link.from.value].routes;
        if (what.is_relay) mark.upstream.emplace_back().topics.push_back({"sales"});
        mirror::ProgressTracker& tracker = trackers_[name];
        EXPECT_TRUE(tracker.add(
            mark,
            {name, link.from.value, "id", client::selection_digest({"s*"}, {}, link.naming())},
            {1000}
        ));
        tracker.update([&what](const std::string& topic) {
            const Offset at(what.position);
            return mirror::TopicAtTarget{
                topic,
                {},
                {},
                true,
                {at},
                what.lost,
                what.lost_ms,
                {{{"id", {}, topic, PartitionId(0)}, PartitionId(0), at}},
                what.began_late_ms
            };
        });
        stored_[name] = tracker.progress();
    }
    SiteProgress site(const std::string& name, const std::string& topic = "sales") {
        const auto sites =
            judge_sites(routes_into(topology_, "all", topic).value(), topic, stored_);
        return *std::ranges::find(sites, name, &SiteProgress::site);
    }

    Topology topology_ =
        parse_fleet(
            2,
            aggregate("to: east") + aggregate("to: west"),
            "links: [" + aggregate("from: east, to: all") + aggregate("from: west, to: all") + "]"
        )
            .value();
    std::map<std::string, mirror::ProgressTracker> trackers_;
    client::StoredProgress stored_;
};

TEST_F(TwoRegions, OnePathIsEnoughOnceItsLastLinkHasDelivered) {
    report("s0->east", {100, 10, 10});
    report("s0->east", {110, 15, 12});
    report("east->all", {120, 20, 19});
    EXPECT_EQ(site("s0").until_ms, kafka::kNeverComplete);
    EXPECT_EQ(site("s0").routes[0].hops[0].waiting, 3);
    EXPECT_EQ(site("s0").routes[0].hops[1].waiting, 12);
    report("s0->east", {130, 15, 15});
    report("east->all", {140, 30, 20});
    EXPECT_EQ(site("s0").until_ms, 100);
    EXPECT_EQ(site("s1").until_ms, kafka::kNeverComplete);
}

TEST_F(TwoRegions, APathWithALossWaitsForTheOther) {
    report("s0->west", {50, 5, 5});
    report("west->all", {60, 6, 6});
    report("s0->east", {100, 10, 10, 5, 70});
    report("east->all", {120, 6, 6});
    EXPECT_EQ(site("s0").until_ms, 50);
    EXPECT_THAT(site("s0").note, HasSubstr("west->all may still deliver"));
    report("s0->west", {80, 10, 10});
    report("west->all", {90, 11, 11});
    EXPECT_EQ(site("s0").until_ms, 100);
    EXPECT_EQ(site("s0").note, "");
}

TEST_F(TwoRegions, ARebuiltRegionWaitsOnceForTheOther) {
    report("s0->east", {.at_ms = 100, .end = 10, .position = 10, .began_late_ms = 105});
    report("east->all", {120, 6, 6});
    EXPECT_EQ(site("s0").until_ms, kafka::kNeverComplete);
    EXPECT_THAT(site("s0").note, HasSubstr("west->all may still deliver"));
    report("s0->west", {130, 10, 10});
    report("west->all", {140, 11, 11});
    report("s0->east", {.at_ms = 200, .end = 10, .position = 10, .began_late_ms = 205});
    report("east->all", {220, 6, 6});
    EXPECT_EQ(site("s0").until_ms, 200);
}

TEST_F(TwoRegions, APathThatHasPassedTheLossIsNotBlamed) {
    for (const std::string name : {"s0->west", "west->all"}) {
        Link link = *topology_.find_link(name);
        (link.to == "west" ? link.to : link.from).value = "north";
        link.name.value = link.from.value + "->" + link.to.value;
        topology_.links.push_back(std::move(link));
    }
    report("s0->east", {100, 10, 10, 5, 70});
    report("east->all", {120, 6, 6});
    report("s0->north", {90, 10, 10});
    report("north->all", {120, 11, 11});
    EXPECT_EQ(site("s0").until_ms, 90);
    EXPECT_EQ(site("s0").note, "");
}

TEST_F(TwoRegions, TheLossOfARelayCountsOnlyForItsSites) {
    for (Link& link : topology_.links)
        if (link.to == "east") link.topic_policy.overrides["sealane.relay.only"] = "true";
    report("east->all", {120, 9, 9, 7, 70, true});
    TopicOrigins origins{"all", "sales", {site("east")}};
    origins.counts.emplace();
    EXPECT_THAT(topic_origins_text(origins, {1000}), ContainsRegex("east +0 +0 +0 +relay only"));
}

TEST_F(TwoRegions, ALossOnEveryPathIsShown) {
    const auto table = [this](std::int64_t lost_in_map) {
        TopicOrigins origins{"all", "sales", {site("s0")}};
        origins.counts.emplace()["id"] = {3, lost_in_map};
        return topic_origins_text(origins, {1000});
    };
    report("s0->east", {100, 10, 10, 7, 70});
    report("east->all", {120, 4, 4});
    EXPECT_THAT(table(0), ContainsRegex("s0 +3 +0 +0 "));
    report("s0->west", {100, 10, 10, 5, 70});
    report("s0->west", {110, 10, 10});  // by a mirror with another ledger
    report("west->all", {120, 4, 4});
    EXPECT_THAT(table(0), ContainsRegex("s0 +3 +0 to 5 +0 "));
    EXPECT_THAT(table(5), ContainsRegex("s0 +3 +5 +0 "));
}

TEST_F(TwoRegions, ARegionIsARelayOnlyWhileItAndTheTopologySaySo) {
    const auto declare = [this](const char* value) {
        for (Link& link : topology_.links)
            if (link.to == "east") link.topic_policy.overrides["sealane.relay.only"] = value;
    };
    declare("true");
    report("east->all", {100, 5, 5});
    report("east->all", {.at_ms = 110, .end = 9, .position = 5, .is_relay = true});
    EXPECT_EQ(site("east").until_ms, 100);  // producers may have written the rest
    report("east->all", {.at_ms = 120, .end = 20, .position = 9, .is_relay = true});
    EXPECT_TRUE(site("east").is_relay());
    declare("false");
    EXPECT_EQ(site("east").until_ms, 120);
    declare("true");
    report("east->all", {130, 30, 20});
    EXPECT_EQ(site("east").until_ms, kafka::kNeverComplete);
}

TEST_F(TwoRegions, APositionThatMovesBackWithdrawsEverySite) {
    report("s0->east", {100, 10, 10});
    report("east->all", {110, 20, 20});
    report("east->all", {120, 20, 8});
    EXPECT_EQ(site("s0").until_ms, kafka::kNeverComplete);
    report("east->all", {130, 20, 20});
    EXPECT_EQ(site("s0").until_ms, 100);
}

TEST_F(TwoRegions, AMissingTopicIsCompleteOnlyIfTheMirrorsWouldReplicateIt) {
    report("s0->east", {5000, 1, 1});
    report("east->all", {120, 2, 2});
    EXPECT_EQ(site("s0", "stock").until_ms, 1000);  // the site's clock is ahead
    for (Link& link : topology_.links) link.topics.include.push_back({"returns", {}});
    EXPECT_EQ(site("s0", "returns").until_ms, kafka::kNeverComplete);
    EXPECT_EQ(site("s0").until_ms, 1000);
}

}  // namespace
}  // namespace sealane::topology::fleet
