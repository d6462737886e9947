#include "topology/report/link_report.hpp"

#include "topology/judge/link_findings.hpp"
#include "topology/links/mirror_word.hpp"

#include <boost/json/parse.hpp>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace sealane::topology {
namespace {

using testing::HasSubstr;
using testing::Not;

LinkStatus some_link() {
    LinkStatus link;
    link.link = "a->b";
    link.verdict = LinkHealth::kOk;
    return link;
}

TEST(LinkReport, NamesTheMirrorsOfALinkThatSeveralHostsRun) {
    LinkStatus link = some_link();
    EXPECT_THAT(link_status_text({link}), Not(HasSubstr("a->b: ")));
    link.mirrors = {{"10.0.0.1", true}, {"10.0.0.2", false}};
    EXPECT_THAT(
        link_status_text({link}),
        HasSubstr("\n"
                  "a->b: 10.0.0.1 is active, 10.0.0.2 is on standby\n")
    );
    link.mirrors = {{"10.0.0.1", true}};
    EXPECT_THAT(link_status_text({link}), HasSubstr("there is no standby mirror"));
    link.mirrors->clear();
    EXPECT_THAT(link_status_text({link}), HasSubstr("a->b: no mirror runs"));
}

TEST(LinkReport, ShowsTheLimitTheWarningsAndTheStartThatTheMirrorReports) {
    Topology topology;
    Cluster& target = topology.clusters.emplace_back();
    target.name.value = target.domain.value = "b";
    Link& link = topology.links.emplace_back();
    link.name.value = "a->b";
    link.to.value = "b";
    const MirrorPages pages{
        {"b", boost::json::parse(R"({"links": [{"link": "a->b", "role": "producer",
        "verdict": "LAGGING", "bandwidth_limit": 1048576, "throttled": true, "warnings": ["w"]}]})")
        }
    };
    LinkStatus status = some_link();
    add_mirror_word(topology, {{"b", "127.0.0.1:1"}}, pages, status);
    EXPECT_EQ(status.cause, "throttled to 1MiB/s");
    EXPECT_THAT(
        link_status_text({status}),
        HasSubstr("a->b: the bandwidth limit is 1MiB/s, and records are waiting for it\n"
                  "a->b: warning: w\n")
    );
    EXPECT_EQ(link_status_json({status}).at("links").at(0).at("throttled"), true);

    const MirrorPages starting{
        {"b",
         boost::json::parse(
             R"({"links": [{"link": "a->b", "role": "producer", "verdict": "STARTING"}]})"
         )}
    };
    status.verdict = LinkHealth::kOk;
    status.to = "b";
    add_mirror_word(topology, {{"b", "127.0.0.1:1"}}, starting, status);
    EXPECT_EQ(status.verdict, LinkHealth::kStarting);
}

TEST(LinkReport, FewRecordsThatWaitLongAreLagging) {
    LinkStatus link = some_link();
    link.lag_ms = 76'000;
    link.line_rate = 200 << 10;
    link.catch_up_ms = 86'200;
    link.partitions.push_back({{"logs", PartitionId(0)}, Offset(9000), Offset(9000)});
    judge_age_of_lag({}, link);
    EXPECT_EQ(link.verdict, LinkHealth::kOk) << "the clusters show that it has caught up since";

    link.partitions[0].next = Offset(8000);
    Link patient;
    patient.objectives.rpo = std::chrono::minutes(5);
    judge_age_of_lag(patient, link);
    EXPECT_EQ(link.verdict, LinkHealth::kOk);

    judge_age_of_lag({}, link);
    EXPECT_EQ(link.verdict, LinkHealth::kLagging);
    EXPECT_THAT(
        link_status_text({link}),
        HasSubstr("KiB/s on the line in the last 30 s; the backlog will be replicated in about 87 s"
        )
    );
}

}  // namespace
}  // namespace sealane::topology
