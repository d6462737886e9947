// The layout of a host's file decides no restart.
#include "topology/deploy/hosts/process_file.hpp"

#include "common/telemetry/configuration_digest.hpp"
#include "tests/unit/topology/plan/deployment_from_files.hpp"
#include "topology/model/parse.hpp"
#include "topology/plan/render.hpp"

#include <gtest/gtest.h>

#include <algorithm>

namespace sealane::topology {
namespace {

constexpr std::string_view kPairWithAggregate = R"(version: 1
name: shop
domains: [{name: east}, {name: west}, {name: hub}]
clusters:
  - {name: east, domain: east, hosts: [e1]}
  - {name: west, domain: west, hosts: [w1]}
  - {name: hub, domain: hub, hosts: [h1]}
pairs: [{name: main, clusters: [east, west], topics: [orders], clients: {tls: none}}]
links: [{from: east, to: hub, kind: aggregate, topics: [logs]}]
)";

Topology edited_shop(std::string_view part = "shop", std::string_view other = "shop") {
    std::string text(kPairWithAggregate);
    text.replace(text.find(part), part.size(), other);
    return parse_topology(text, "t.yaml").value();
}

ProcessFile reformatted(const std::string& text) {
    return ProcessFile(testing::reformatted_text(text));
}

std::string east_broker(const Topology& topology) {
    return render_broker(topology, "east", 1).value();
}
std::string east_mirror(const Topology& topology) {
    return render_mirror(topology, "east").value();
}

TEST(ProcessFile, AnEditNeedsTheSameOfAReformattedFile) {
    using enum FileChange;
    struct Edit {
        std::string part;
        std::string other;
        FileChange broker;
        FileChange mirror;
    };
    for (const auto& [part, other, broker, mirror] : std::vector<Edit>{
             {"shop", "shop", kNone, kNone},
             {"{name: east}", "{name: east, admins: [alice]}", kAccessPolicy, kNone},
             {"[e1]", "[e1], options: {log.retention.ms: 1}", kRestart, kNone},
             {"[logs]", "[logs, more]", kNone, kReload},
             {"[logs]", "[logs], records: [{key: drop}]", kNone, kRestart},
             {"name: shop", "name: shop\npaths: {data: /disk}", kRestart, kRestart},
         })
        for (const auto& [render, change] :
             {std::pair{&east_broker, broker}, {&east_mirror, mirror}}) {
            const ProcessFile next(render(edited_shop(part, other)));
            EXPECT_EQ(ProcessFile(render(edited_shop())).change_to(next), change) << other;
            EXPECT_EQ(reformatted(render(edited_shop())).change_to(next), change) << other;
        }
}

TEST(ProcessFile, AMirrorRestartsForRulesThatAnEarlierVersionRefuses) {
    const auto with_rule = [](const std::string& rule) {
        return ProcessFile(east_mirror(edited_shop("[logs]", "[logs], records: [{" + rule + "}]")));
    };
    const ProcessFile before = with_rule("where: {header: h, in: [a]}");
    EXPECT_EQ(before.change_to(with_rule("where: {header: h, in: [b]}")), FileChange::kReload);
    EXPECT_EQ(
        before.change_to(with_rule("where: {header: h, in: [a]}, deletions: all_keys")),
        FileChange::kRestart
    );
}

TEST(ProcessFile, FindsPairsAndLinksInAReformattedFile) {
    const ProcessFile broker = reformatted(east_broker(edited_shop()));
    EXPECT_EQ(broker.pair_listeners().at("main").node_id_offset, "0");
    EXPECT_EQ(broker.pair_listeners().at("main").advertised, "e1:9095");
    EXPECT_EQ(
        reformatted(east_mirror(edited_shop())).links(),
        (std::set<std::string>{"east->hub", "east->west", "west->east"})
    );
    EXPECT_FALSE(broker.heading());
    EXPECT_TRUE(broker.could_be_of("east-1"));
    EXPECT_FALSE(broker.could_be_of("east-11"));
    EXPECT_FALSE(ProcessFile("node.id: 1\nlog.dir: /packaged").could_be_of("east-1"));
}

telemetry::ConfigurationDigest digest_of_text(const std::string& text) {
    const auto digest = telemetry::digest_of_configuration(ProcessFile(text).root());
    return telemetry::parse_configuration_page(telemetry::configuration_page(digest)).value();
}

TEST(ConfigurationDigest, FollowsTheValuesAndNeitherTheLayoutNorASecret) {
    const std::string text = east_mirror(edited_shop());
    auto digests = digest_of_text(text).keys;
    EXPECT_EQ(digests, digest_of_text(testing::reformatted_text(text)).keys);
    auto edited = digest_of_text(east_mirror(edited_shop("[logs]", "[logs, more]"))).keys;
    EXPECT_NE(digests.extract("halves").mapped(), edited.extract("halves").mapped());
    EXPECT_EQ(digests, edited);
    EXPECT_NE(digest_of_text("a: [b, c]").keys, digest_of_text("a: [c, b]").keys);
    EXPECT_FALSE(digest_of_text(text).omits_secrets);

    const auto with_secret = [](const std::string& secret) {
        return digest_of_text(
            "ssl.key.password: " + secret + "\na: [{url: 'http://u:" + secret + "@h'}]"
        );
    };
    EXPECT_EQ(with_secret("one").keys, with_secret("two").keys);
    EXPECT_TRUE(with_secret("one").omits_secrets);
    EXPECT_TRUE(digest_of_text("password=one: two").keys.empty());
    for (const char* const page : {"", "[]", "{}", R"({"digests": {"a": 1}})"})
        EXPECT_FALSE(telemetry::parse_configuration_page(page)) << page;
}

// Processes of one version are compared by the command line of another.
TEST(ConfigurationDigest, KeepsItsForm) {
    EXPECT_EQ(
        digest_of_text("a: [{c: d}]").keys.at("a"),
        identity::sha256_hex("1:a0:[0:0:[1:c1:d[]]]").substr(0, 16)
    );
}

TEST(ProcessFile, ReadsTheHeadingAndDistrustsABrokenFile) {
    const std::string text = east_broker(edited_shop());
    EXPECT_EQ(ProcessFile(text).heading(), (FileHeading{"shop", "east-1"}));
    EXPECT_EQ(ProcessFile(east_mirror(edited_shop())).heading(), (FileHeading{"shop", ""}));
    EXPECT_EQ(
        ProcessFile(text + "node.id: 1\n").change_to(ProcessFile(text)), FileChange::kRestart
    );
}

}  // namespace
}  // namespace sealane::topology
