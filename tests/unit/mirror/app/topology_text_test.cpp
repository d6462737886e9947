#include "mirror/app/topology_text.hpp"

#include "mirror/app/config_file.hpp"
#include "topology/model/parse.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <sys/stat.h>
#include <unistd.h>

namespace sealane::mirror {
namespace {

constexpr std::string_view kTwoClusters = R"(clusters=east,west
east.bootstrap.servers=e1:9092
west.bootstrap.servers=w1:9092
east->west.enabled=true
east->west.topics=orders
)";

Result<TopologyText> written(const std::string& more) {
    const auto config = parse_config(std::string(kTwoClusters) + more, "mm2.properties");
    EXPECT_TRUE(config) << config.error().detail();
    if (!config) return fail(config.error());
    return topology_text(*config, "mm2.properties");
}

topology::Topology read(const std::string& more) {
    const auto text = written(more);
    EXPECT_TRUE(text) << text.error().detail();
    if (!text) return {};
    auto read = topology::parse_topology(text->text, "t.yaml");
    EXPECT_TRUE(read) << read.error().detail() << text->text;
    return read ? *std::move(read) : topology::Topology{};
}

TEST(TopologyText, IsReadAsATopology) {
    const topology::Topology made = read("sync.group.offsets.enabled=true\n");
    ASSERT_EQ(made.links.size(), 1U);
    EXPECT_EQ(made.links[0].name.value, "east->west");
    EXPECT_EQ(made.links[0].target_topic, "east.{topic}");
    EXPECT_EQ(made.links[0].begin, "mirrormaker");
    EXPECT_TRUE(made.links[0].topics.selects("orders"));
    EXPECT_FALSE(made.links[0].topics.selects("west.orders"));
    EXPECT_TRUE(made.links[0].groups.selects("app"));
    EXPECT_EQ(made.domain_of("east"), made.domain_of("west"));
    EXPECT_TRUE(made.crossings.empty());
}

TEST(TopologyText, ClustersWithOtherAuthoritiesAreOtherDomains) {
    const topology::Topology made = read(
        "west.security.protocol=SSL\nwest.ssl.truststore.type=PEM\n"
        "west.ssl.truststore.location=/etc/west.pem\n"
    );
    EXPECT_EQ(made.domain_of("west"), "west");
    ASSERT_EQ(made.crossings.size(), 1U);
    EXPECT_TRUE(made.crossings[0].topics.selects("orders"));
}

TEST(TopologyText, HasEachClusterOnceAndNoRegularExpressions) {
    const topology::Topology made =
        read("west->east.enabled=true\neast.consumer.client.id=reader\n");
    EXPECT_EQ(made.clusters.size(), 2U);
    EXPECT_EQ(made.links.at(1).to.value, "east");
    const auto refused = written("east->west.topics=orders-[0-9]+\n");
    ASSERT_FALSE(refused);
    EXPECT_THAT(refused.error().detail(), testing::HasSubstr("cannot express orders-[0-9]+"));
}

TEST(TopologyText, KeepsWhatTheFileSaysOfTargetTopics) {
    const topology::Topology made = read(
        "sync.topic.configs.enabled=false\nconfig.properties.exclude=retention.ms,flush.ms\n"
        "replication.factor=2\nreplication.policy.class=IdentityReplicationPolicy\n"
    );
    ASSERT_EQ(made.links.size(), 1U);
    EXPECT_FALSE(made.links[0].topic_policy.sync);
    EXPECT_THAT(made.links[0].topic_policy.exclude, testing::ElementsAre("retention.ms"));
    EXPECT_EQ(made.links[0].topic_policy.replication_factor, 2);
    EXPECT_EQ(made.links[0].renames.size(), 1U);
}

constexpr const char* kPassword =
    "east.security.protocol=SASL_PLAINTEXT\neast.sasl.mechanism=PLAIN\n"
    "east.sasl.jaas.config=m required username=\"a\" password=\"b\";\n";

TEST(TopologyText, PasswordsGoIntoFilesOfTheirOwn) {
    const topology::Topology made = read(kPassword);
    const topology::Cluster* east = made.find_cluster("east");
    ASSERT_TRUE(east != nullptr && east->sasl);
    EXPECT_EQ(east->sasl->user, "a");
    EXPECT_EQ(east->sasl->secret_file.value, "east.password");
    const auto text = written(kPassword);
    EXPECT_FALSE(text->text.contains("password=\"b\""));
    EXPECT_EQ(text->secrets.at("east.password"), "b");
}

TEST(TopologyText, APasswordIsWrittenForItsOwnerOnly) {
    const std::string file = ::testing::TempDir() + "sealane-secret-" + std::to_string(::getpid());
    EXPECT_TRUE(write_secret(file, "b"));
    struct stat about{};
    ASSERT_EQ(::stat(file.c_str(), &about), 0);
    EXPECT_EQ(about.st_mode & 0777U, 0600U);
    EXPECT_TRUE(write_secret(file, "b"));
    EXPECT_FALSE(write_secret(file, "c"));
    ::unlink(file.c_str());
}

}  // namespace
}  // namespace sealane::mirror
