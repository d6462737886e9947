// From a pair in the topology file to what brokers, mirrors, hosts and applications are given.
#include "broker/app/config_file.hpp"
#include "mirror/app/config_file.hpp"
#include "topology/model/parse.hpp"
#include "topology/plan/host_folders.hpp"
#include "topology/plan/pair_client_config.hpp"
#include "topology/plan/render.hpp"
#include "topology/rules/rules.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace sealane::topology {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;

constexpr std::string_view kTwoSites = R"(version: 1
name: t
domains: [{name: east}, {name: west}, {name: shop}]
clusters:
  - name: e
    domain: east
    brokers: [{id: 1, listeners: [{name: tls, address: '0.0.0.0:9093', advertised: 'e1:9093'}]}]
  - name: w
    domain: west
    brokers:
      - id: 1
        listeners: [{name: tls, address: '0.0.0.0:9093', advertised: 'w1:9093'}]
        pair_listeners: [{pair: orders, address: 'w1:7000', advertised: 'outside:443'}]
crossings:
  - {from: east, to: west, topics: ['orders*'], why: standby}
  - {from: west, to: east, topics: ['orders*'], why: failback}
pairs:
)";

Result<Topology> with_pair(const std::string& rest) {
    return parse_topology(std::string(kTwoSites) + "  - {name: orders, " + rest + "}\n", "t.yaml");
}

Topology usual_pair() {
    return with_pair(
               "clusters: [e, w], topics: ['orders*'], detection: 3s, "
               "clients: {domain: shop, ports: [9095, 9096]}"
    )
        .value();
}

broker::ListenerConfig pair_listener_of(const Topology& topology, std::string_view cluster) {
    const auto config =
        broker::parse_broker_config(render_broker(topology, cluster, 1).value(), "b");
    EXPECT_TRUE(config) << config.error().detail();
    return config.value().listeners.back();
}

TEST(PairRender, APairStandsForTwoLinks) {
    const Topology topology = usual_pair();
    EXPECT_TRUE(judge(topology).empty()) << to_string(judge(topology).front(), "t.yaml");
    ASSERT_EQ(topology.links.size(), 2U);
    EXPECT_EQ(topology.find_link("w->e")->detection, 3s);
    EXPECT_TRUE(topology.find_link("e->w")->groups.selects("any"));
    const auto config = mirror::parse_config(render_mirror(topology, "east").value(), "m");
    ASSERT_TRUE(config) << config.error().detail();
    ASSERT_EQ(config->halves.size(), 2U);
    for (const mirror::HalfConfig& half : config->halves) EXPECT_EQ(half.pair, "orders");
}

TEST(PairRender, OnlyTheSourceSideIsToldOfSynchronousTopics) {
    const std::string pair =
        "clusters: [e, w], topics: ['orders*'], clients: {domain: shop, ports: [9095, 9096]}, "
        "synchronous: {include: ['*'], exclude: [orders-log]}, degrade_after: ";
    const Topology topology = with_pair(pair + "never").value();
    const auto config = mirror::parse_config(render_mirror(topology, "east").value(), "m");
    ASSERT_TRUE(config) << config.error().detail();
    for (const mirror::HalfConfig& half : config->halves) {
        EXPECT_EQ(half.is_synchronous(), half.role == mirror::HalfRole::kConsumer);
        EXPECT_EQ(half.synchronous_exclude.size(), half.is_synchronous() ? 1U : 0U);
        EXPECT_EQ(half.degrade_after, std::nullopt);
    }
    EXPECT_EQ(with_pair(pair + "3s").value().find_link("w->e")->degrade_after, 3s);
    EXPECT_THAT(with_pair(pair + "soon").error().detail(), HasSubstr("degrade_after"));
}

TEST(PairRender, BothClustersGetAListenerWithOneClusterId) {
    const auto east = pair_listener_of(usual_pair(), "e");
    const auto west = pair_listener_of(usual_pair(), "w");
    EXPECT_EQ(east.address.to_string(), "0.0.0.0:9095");
    EXPECT_EQ(east.advertised->to_string(), "e1:9095");
    EXPECT_EQ(west.advertised->to_string(), "outside:443");
    EXPECT_EQ(east.pair->cluster_id, west.pair->cluster_id);
    EXPECT_EQ(east.pair->shown(BrokerId(1)), BrokerId(1));
    EXPECT_EQ(west.pair->shown(BrokerId(1)), BrokerId(10'001));
    EXPECT_THAT(west.pair->links, ElementsAre("e->w", "w->e"));
    EXPECT_EQ(east.tls->ca_file, west.tls->ca_file);
    EXPECT_NE(east.tls->key_file, west.tls->key_file);
}

TEST(PairRender, AHostGetsOnlyItsOwnClustersKeyOfTheClientsDomain) {
    const auto folders = host_folders(usual_pair()).value();
    std::vector<std::string> secrets;
    for (const CopiedFile& file : folders.front().keys)
        if (file.secret) secrets.push_back(file.to);
    EXPECT_THAT(secrets, ElementsAre("pki/east/broker.key", "pki/shop/pair-orders-e.key"));
}

TEST(PairRender, ApplicationsGetTheAddressesOfBothClusters) {
    const Topology topology = usual_pair();
    const auto text = pair_client_config(topology, topology.pairs[0], ClientLibrary::kLibrdkafka);
    EXPECT_THAT(text, HasSubstr("bootstrap.servers=e1:9095,outside:443\n"));
    EXPECT_THAT(text, HasSubstr("\n#enable.idempotence=true\n"));
    EXPECT_THAT(text, HasSubstr("ssl.ca.location=pki/shop/ca.crt\n"));
}

TEST(PairRender, ARequestOutlastsTheWaitForALostStandby) {
    Topology topology = usual_pair();
    topology.pairs[0].degrade_after = 10s;
    const auto text = pair_client_config(topology, topology.pairs[0], ClientLibrary::kJava);
    EXPECT_THAT(text, HasSubstr("\nrequest.timeout.ms=12000\n"));
    EXPECT_THAT(text, HasSubstr("\nmetadata.recovery.rebootstrap.trigger.ms=5000\n"));
    EXPECT_THAT(text, HasSubstr("has no second addresses"));
}

TEST(PairRender, MistakesInAPairAreNamed) {
    const auto problem = [](const std::string& rest) { return with_pair(rest).error().detail(); };
    EXPECT_THAT(
        problem("clusters: [e], topics: [x], clients: {domain: shop, ports: [1, 2]}"),
        HasSubstr("a pair needs exactly two, found 1")
    );
    EXPECT_THAT(
        problem("clusters: [e, w], topics: [x], clients: {ports: [1, 2]}"), HasSubstr("'domain'")
    );
    EXPECT_THAT(
        problem("clusters: [e, w], topics: [x], clients: {tls: none, ports: [1, 70000]}"),
        HasSubstr("ports")
    );
}

}  // namespace
}  // namespace sealane::topology
