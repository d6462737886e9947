#include "mirror/app/config_file.hpp"

#include <gtest/gtest.h>

namespace sealane::mirror {
namespace {

Result<MirrorConfig> flow_with_transform(const std::vector<std::string>& lines) {
    std::string text =
        "clusters=A,B\nA.bootstrap.servers=a:1\nB.bootstrap.servers=b:1\nA->B.enabled=true\nA->B."
        "transforms=t\n";
    for (const std::string& line : lines) text += "A->B." + line + "\n";
    return parse_config(text, "mm2.properties");
}

std::string routed_names(const std::string& regex, const std::string& replacement) {
    const auto config = flow_with_transform(
        {"transforms.t.type=org.apache.kafka.connect.transforms.RegexRouter",
         "transforms.t.regex=" + regex,
         "transforms.t.replacement=" + replacement}
    );
    if (!config) return "refused";
    return config->halves[1].target_topic_of("orders") + " " +
           config->halves[1].target_topic_of("logs-eu");
}

TEST(MirrorMakerTransforms, ARouterSeesTheNamesThatThePolicyGives) {
    EXPECT_EQ(routed_names(R"(A\\.(.*))", "$1"), "orders logs-eu");
    EXPECT_EQ(routed_names("^A.(.+)$", "x-$1"), "x-orders x-logs-eu");
    EXPECT_EQ(routed_names(".*", "$0.copy"), "A.orders.copy A.logs-eu.copy");
    EXPECT_EQ(routed_names("A.(lo.*)-eu", "$1"), "A.orders logs");
    EXPECT_EQ(routed_names("A.orders", "sales"), "sales A.logs-eu");
    EXPECT_EQ(routed_names("orders", "sales"), "A.orders A.logs-eu");
    for (const char* regex : {"(.*)-(.*)", "([a-z]*)", "A.logs.(.*)", "(A).*", "(.*", ".*"})
        EXPECT_EQ(routed_names(regex, "$1"), "refused") << regex;
}

TEST(MirrorMakerTransforms, AFilterAppliesAtTheSource) {
    const auto config = flow_with_transform(
        {"transforms.t.type=Filter",
         "transforms.t.predicate=p",
         "transforms.t.negate=true",
         "predicates=p",
         "predicates.p.type=TopicNameMatches",
         "predicates.p.pattern=A.ord.*"}
    );
    ASSERT_TRUE(config) << config.error().detail();
    EXPECT_FALSE(config::filters_topic(config->halves[0].records, "orders"));
    EXPECT_TRUE(config::filters_topic(config->halves[0].records, "logs"));
    EXPECT_FALSE(flow_with_transform({"transforms.t.type=com.example.Filter"}));
}

}  // namespace
}  // namespace sealane::mirror
