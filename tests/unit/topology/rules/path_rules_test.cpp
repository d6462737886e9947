// Which layouts deliver a record twice (T057), and which only look as if they did.

#include "topology/model/parse.hpp"
#include "topology/model/tiers.hpp"
#include "topology/rules/rules.hpp"
#include "topology/rules/shared_paths.hpp"

#include <gmock/gmock.h>

namespace sealane::topology {
namespace {

std::string hop(
    const std::string& from, const std::string& to, const std::string& more = "topics: ['*']"
) {
    return "  - {from: " + from + ", to: " + to + ", kind: aggregate, " + more + "}\n";
}

std::string prefixed_hop(const std::string& from, const std::string& to) {
    return hop(from, to, "topics: ['*'], target_topic: '" + from + ".{topic}'");
}

Topology tiered_layout(const std::string& links, const std::string& kafka = "") {
    std::string text = "version: 1\nname: t\ndomains: [{name: d}]\nclusters:\n";
    for (const std::string name : {"site", "east", "west", "global", "archive"})
        text += "  - {name: " + name +
                (name == kafka ? ", domain: d, kind: kafka, bootstrap: ['k:9092']}\n"
                               : ", domain: d, brokers: [{id: 1}]}\n");
    return parse_topology(text + "links:\n" + links, "t.yaml").value();
}

// By default the global cluster is Apache Kafka, which stores the copies of all paths.
std::string double_paths(const std::string& links, const std::string& kafka = "global") {
    std::string found;
    for (const Finding& finding : judge(tiered_layout(links, kafka)))
        if (finding.rule == "T057") found += finding.what + "; " + finding.mend + "\n";
    return found;
}

TEST(DoublePaths, SealaneMergesPathsThatKeepTheOrigin) {
    const std::string upper = hop("east", "global") + hop("west", "global");
    const std::string links = hop("site", "east") + hop("site", "west") + upper;
    EXPECT_EQ(double_paths(links, ""), "");
    EXPECT_EQ(double_paths(links + hop("archive", "site"), "site"), "");
    EXPECT_THAT(double_paths(links, "west"), testing::HasSubstr("west is Apache Kafka"));
    const std::string replica = "  - {from: site, to: west, kind: replica, topics: ['*']}\n";
    EXPECT_THAT(
        double_paths(hop("site", "east") + replica + upper, ""),
        testing::HasSubstr("name different sources")
    );

    const Topology layout = tiered_layout(links + hop("archive", "global"));
    const decltype(SharedPaths::other_paths
    ) others{{"east->global", {"west->global"}}, {"west->global", {"east->global"}}};
    EXPECT_EQ(find_shared_paths(layout).other_paths, others);
    for (const Link& link : layout.links)
        EXPECT_EQ(relays_origins(layout, link), others.contains(link.name.value));
}

TEST(DoublePaths, SuggestsRemovingSpreadOnlyWhereItIsSet) {
    const std::string rest = hop("site", "west") + hop("east", "global") + hop("west", "global");
    const auto advice = testing::HasSubstr("remove `partitions: spread`");
    EXPECT_THAT(
        double_paths(hop("site", "east", "topics: ['*'], partitions: spread") + rest, ""), advice
    );
    EXPECT_THAT(double_paths(hop("site", "east") + rest), testing::Not(advice));
}

TEST(DoublePaths, MergesPathsThatSpreadOverTheSameCount) {
    const auto with_counts = [](const std::string& east, const std::string& west) {
        const std::string keys = "topics: ['*'], partitions: spread";
        const std::string upper = hop("east", "global") + hop("west", "global");
        return double_paths(
            hop("site", "east", keys + east) + hop("site", "west", keys + west) + upper, ""
        );
    };
    EXPECT_EQ(with_counts(", spread_over: 4", ", spread_over: 4"), "");
    EXPECT_THAT(
        with_counts(", spread_over: 4", ", spread_over: 6"),
        testing::HasSubstr("same `spread_over`")
    );
    EXPECT_THAT(with_counts("", ""), testing::HasSubstr("same `spread_over`"));

    // The link to east hashes the name of the link to archive, and the link to west does not.
    const auto spread = [](const std::string& to, const std::string& topics) {
        return hop("site", to, "topics: [" + topics + "], partitions: spread, spread_over: 4");
    };
    const std::string lower = spread("archive", "a") + spread("east", "a, b") + spread("west", "b");
    EXPECT_NE(double_paths(lower + hop("east", "global") + hop("west", "global"), ""), "");
}

TEST(DoublePaths, TwoRegionsMustKeepTheirCopiesApartInKafka) {
    const std::string regions = hop("site", "east") + hop("site", "west");
    EXPECT_THAT(
        double_paths(regions + hop("east", "global") + hop("west", "global")),
        testing::HasSubstr("over site -> east -> global and site -> west -> global")
    );
    EXPECT_EQ(double_paths(regions + hop("east", "global") + prefixed_hop("west", "global")), "");
    EXPECT_EQ(
        double_paths(
            regions + hop("east", "global", "topics: ['a*']") +
            hop("west", "global", "topics: {include: ['*'], exclude: ['a*']}")
        ),
        ""
    );
}

TEST(DoublePaths, RenamesAreFollowed) {
    const std::string apart = hop("site", "east") + hop("site", "west") +
                              prefixed_hop("east", "global") + prefixed_hop("west", "global");
    EXPECT_EQ(double_paths(apart + hop("global", "archive")), "");
    const std::string merge = "topics: ['*'], rename: [{from: '*', to: all}]";
    EXPECT_NE(double_paths(apart + hop("global", "archive", merge)), "");
    EXPECT_NE(
        double_paths(hop("site", "east") + hop("site", "global") + hop("east", "global", merge)), ""
    );
    EXPECT_NE(
        double_paths(
            prefixed_hop("site", "east") + hop("site", "global") +
            hop("east", "global", "topics: ['*'], rename: [{from: 'site.*', to: '*'}]")
        ),
        ""
    );
}

TEST(DoublePaths, APrimaryAndItsStandbyAreOnePath) {
    const std::string pair =
        "  - {from: east, to: west, kind: replica, topics: ['*']}\n"
        "  - {from: west, to: east, kind: replica, topics: ['*']}\n" +
        hop("site", "[east, west]");
    EXPECT_EQ(double_paths(pair + hop("[east, west]", "global") + hop("archive", "global")), "");
    EXPECT_THAT(
        double_paths(pair + hop("[east, west]", "global") + hop("site", "global")),
        testing::HasSubstr("over site -> global and site -> east -> global")
    );
}

TEST(DoublePaths, OneOfTwoActiveClustersHasAllRecords) {
    const std::string active =
        hop("east", "west") + hop("west", "east") + hop("site", "east") + hop("east", "global");
    EXPECT_EQ(double_paths(active), "");
    EXPECT_NE(double_paths(active + hop("west", "global")), "");
    EXPECT_EQ(double_paths(active + hop("west", "global"), ""), "");
    EXPECT_NE(double_paths(active + hop("site", "west")), "");
    EXPECT_EQ(
        double_paths(
            prefixed_hop("east", "west") + prefixed_hop("west", "east") + hop("east", "global") +
            hop("west", "global")
        ),
        ""
    );
}

}  // namespace
}  // namespace sealane::topology
