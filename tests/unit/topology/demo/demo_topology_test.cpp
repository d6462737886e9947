#include "topology/demo/demo_topology.hpp"

#include "topology/demo/demo_feed.hpp"
#include "topology/demo/demo_up.hpp"
#include "topology/model/parse.hpp"
#include "topology/rules/rules.hpp"

#include <gtest/gtest.h>

#include <array>
#include <set>

namespace sealane::topology {
namespace {

TEST(DemoFeed, GivesAClusterOnlyTheLogsThatItsOwnLinksSelect) {
    Topology topology;
    for (const auto& [from, to, topic] :
         {std::array{"a", "hub", "logs.system"},
          std::array{"b", "hub", "logs.*s*"},
          std::array{"hub", "far", "*"}}) {
        topology.clusters.emplace_back().name.value = from;
        Link& link = topology.links.emplace_back();
        link.from.value = from;
        link.to.value = to;
        link.topics.include.emplace_back().value = topic;
    }
    const std::vector<LogFile> files{
        {"1", "logs.packages"}, {"2", "other"}, {"3", "logs.system"}, {"4", "logs.system"}
    };
    const auto shares = [&](FedFiles which) {
        std::string text;
        for (const auto& [cluster, own] : share_log_files(topology, files, which)) {
            text += cluster;
            for (const LogFile& file : own) text += file.path;
        }
        return text;
    };
    EXPECT_EQ(shares(FedFiles::kReplicated), "a3b14");
    EXPECT_EQ(shares(FedFiles::kAll), "a13b24");
}

TEST(DemoTopology, CompletesTheShippedFileSoThatItCanRun) {
    const DemoHome home("/demo");
    const auto text = complete_topology(shipped_topology(), "shipped", home);
    ASSERT_TRUE(text) << text.error().to_string();
    const auto topology = parse_topology(*text, "completed");
    ASSERT_TRUE(topology) << topology.error().to_string();
    EXPECT_FALSE(has_errors(judge(*topology)));
    std::set<std::uint16_t> ports;
    for (const Cluster& cluster : topology->clusters) {
        for (const Broker& broker : cluster.brokers) {
            for (const Listener& listener : broker.listeners) {
                ASSERT_TRUE(listener.address) << cluster.name.value;
                EXPECT_EQ(listener.address->host, "127.0.0.1");
                EXPECT_TRUE(ports.insert(listener.address->port).second) << "one port twice";
            }
        }
    }
    EXPECT_EQ(topology->find_domain("korea")->secrets.value, "/demo/domains/korea");
}

TEST(DemoTopology, CanFailOverByItself) {
    const auto text = complete_topology(shipped_automatic_topology(), "shipped", DemoHome("/demo"));
    ASSERT_TRUE(text) << text.error().to_string();
    const auto topology = parse_topology(*text, "completed");
    ASSERT_TRUE(topology) << topology.error().to_string();
    EXPECT_FALSE(has_errors(judge(*topology)));
    EXPECT_TRUE(topology->pairs.at(0).automatic_failover);
    EXPECT_EQ(topology->find_link(topology->drills.at(0).link.value)->pair, "shop");
}

TEST(DemoTopology, BacksUpBothClustersAndThePairWithoutAWarning) {
    const auto text =
        complete_topology(with_demo_backups(shipped_topology()), "shipped", DemoHome("/demo"));
    ASSERT_TRUE(text) << text.error().to_string();
    const auto topology = parse_topology(*text, "completed");
    ASSERT_TRUE(topology) << topology.error().to_string();
    EXPECT_EQ(topology->backups.size(), 4U);
    for (const auto& finding : judge(*topology))
        EXPECT_FALSE(to_string(finding, "demo").contains("vault")) << to_string(finding, "demo");
}

TEST(DemoTopology, GivesTheDefaultListenerAnAddress) {
    const std::string file =
        "version: 1\nname: one\ndomains: [{name: d}]\nclusters: [{name: c, domain: d, brokers: "
        "[{id: 1}]}]\n";
    const auto text = complete_topology(file, "one.yaml", DemoHome("/demo"));
    ASSERT_TRUE(text) << text.error().to_string();
    const auto topology = parse_topology(*text, "completed");
    ASSERT_TRUE(topology) << topology.error().to_string();
    const Listener& listener = topology->clusters.at(0).brokers.at(0).listeners.at(0);
    EXPECT_EQ(listener.security, ListenerSecurity::kTls);
    EXPECT_TRUE(listener.address);
}

TEST(DemoTopology, MultipliesTheBrokersOfEveryCluster) {
    Uuid id;
    const DemoScale scale{5, [&id] {
                              ++id.bytes[0];
                              return id;
                          }};
    const auto text = complete_topology(shipped_topology(), "shipped", DemoHome("/demo"), scale);
    ASSERT_TRUE(text) << text.error().to_string();
    const auto topology = parse_topology(*text, "completed");
    ASSERT_TRUE(topology) << topology.error().to_string();
    EXPECT_EQ(
        judge(*topology).size(), judge(*parse_topology(shipped_topology(), "shipped")).size()
    );
    std::set<std::uint16_t> ports;
    std::set<std::string> ids;
    for (const Cluster& cluster : topology->clusters) {
        ASSERT_EQ(cluster.brokers.size(), 5U);
        ASSERT_TRUE(cluster.cluster_id);
        EXPECT_TRUE(ids.insert(cluster.cluster_id->value).second);
        for (const Broker& broker : cluster.brokers) {
            for (const Listener& listener : broker.listeners) {
                ASSERT_TRUE(listener.address);
                EXPECT_LT(listener.address->port, 32'768) << "no outgoing connection takes it";
                EXPECT_TRUE(ports.insert(listener.address->port).second) << "one port twice";
            }
            const bool is_in_pair = cluster.name == "korea" || cluster.name == "tokyo";
            ASSERT_EQ(broker.pair_listeners.size(), is_in_pair ? 1U : 0U);
            for (const Listener& listener : broker.pair_listeners)
                EXPECT_TRUE(ports.insert(listener.address->port).second) << "one port twice";
        }
    }
    const Cluster& korea = *topology->find_cluster("korea");
    EXPECT_EQ(korea.brokers[1].id, 2);
    EXPECT_EQ(korea.brokers[1].rack, "icn2-b");
    EXPECT_EQ(korea.brokers[1].data_dir->value, "/demo/clusters/korea/2/data");
}

TEST(DemoTopology, LeavesPlainListenersOutWhenAsked) {
    DemoScale scale;
    scale.tls_only = true;
    const auto text = complete_topology(shipped_topology(), "shipped", DemoHome("/demo"), scale);
    ASSERT_TRUE(text) << text.error().to_string();
    const auto topology = parse_topology(*text, "completed");
    ASSERT_TRUE(topology) << topology.error().to_string();
    EXPECT_FALSE(has_plain_listeners(*topology));
    EXPECT_TRUE(has_plain_listeners(*parse_topology(shipped_topology(), "shipped")));
    const std::string plain_only =
        "clusters:\n  - name: c\n    brokers:\n      - {id: 1, listeners: [{name: p, tls: "
        "none}]}\n";
    const auto refused = complete_topology(plain_only, "mine", DemoHome("/demo"), scale);
    ASSERT_FALSE(refused);
    EXPECT_NE(refused.error().detail().find("cluster c has no TLS"), std::string::npos);
}

TEST(DemoTopology, OneBrokerIsWhatItWas) {
    const DemoScale one{1, [] { return Uuid(); }};
    const auto text = complete_topology(shipped_topology(), "shipped", DemoHome("/demo"), one);
    ASSERT_TRUE(text);
    for (const char* key : {"cluster_id", "rack"})
        EXPECT_EQ(text->find(key), std::string::npos) << key;
    EXPECT_NE(text->find("/demo/clusters/korea/data"), std::string::npos);
}

TEST(DemoTopology, DoesNotMultiplyBrokersThatAFileNames) {
    const std::string two =
        "version: 1\nname: t\ndomains: [{name: d}]\n"
        "clusters: [{name: c, domain: d, brokers: [{id: 1}, {id: 2}]}]\n";
    const auto text = complete_topology(two, "two.yaml", DemoHome("/demo"), {3, nullptr});
    ASSERT_FALSE(text);
    EXPECT_NE(text.error().detail().find("leave --brokers out"), std::string::npos);
}

TEST(DemoTopology, NamesThePlaceOfAMistake) {
    const auto text = complete_topology("domains: [\n", "bad.yaml", DemoHome("/demo"));
    ASSERT_FALSE(text);
    EXPECT_NE(text.error().detail().find("bad.yaml:"), std::string::npos) << text.error().detail();
}

}  // namespace
}  // namespace sealane::topology
