// The rules about circles and about two links, on topologies in which every cluster has many links.

#include "topology/model/parse.hpp"
#include "topology/rules/rules.hpp"

#include <gtest/gtest.h>

#include <set>

namespace sealane::topology {
namespace {

std::string aggregate_link(int from, int to, const std::string& topic) {
    return "  - {from: c" + std::to_string(from) + ", to: c" + std::to_string(to) +
           ", kind: aggregate, topics: ['" + topic + "']}\n";
}

// The findings of one rule for `count` clusters, each with a link to all later ones, and `more`.
Findings findings_among(
    int count, const std::string& topic, const std::string& more, const std::string& rule
) {
    std::string text = "version: 1\nname: t\ndomains: [{name: d}]\nclusters:\n";
    for (int i = 0; i < count; ++i)
        text += "  - {name: c" + std::to_string(i) + ", domain: d, brokers: [{id: 1}]}\n";
    text += "links:\n";
    for (int from = 0; from < count; ++from)
        for (int to = from + 1; to < count; ++to) text += aggregate_link(from, to, topic);
    Findings findings = judge(parse_topology(text + more, "t.yaml").value());
    std::erase_if(findings, [&rule](const Finding& finding) { return finding.rule != rule; });
    return findings;
}

TEST(Rules, FindALoopBehindManyLinksOrSayThatTheyGaveUp) {
    EXPECT_TRUE(findings_among(17, "a", "", "T007").empty());
    const Findings found = findings_among(17, "a", aggregate_link(16, 14, "a"), "T007");
    ASSERT_EQ(found.size(), 1U);
    EXPECT_TRUE(found.front().what.ends_with("c14 -> c15 -> c16 -> c14"));
    const Findings unknown = findings_among(17, "a", aggregate_link(16, 0, "b"), "T007");
    ASSERT_EQ(unknown.size(), 1U);
    EXPECT_TRUE(unknown.front().what.contains("gave up"));
    EXPECT_FALSE(has_errors(unknown));
}

TEST(Rules, ReportEachLinkOfAMeshOnce) {
    constexpr int kClusters = 8;
    std::string back;
    for (int from = 0; from < kClusters; ++from)
        for (int to = 0; to < from; ++to) back += aggregate_link(from, to, "*");
    for (const std::string rule : {"T007", "T040"}) {
        std::set<std::string> reported;
        for (const Finding& finding : findings_among(kClusters, "*", back, rule))
            EXPECT_TRUE(reported.insert(finding.where).second) << finding.what;
        EXPECT_FALSE(reported.empty()) << rule;
    }
}

}  // namespace
}  // namespace sealane::topology
