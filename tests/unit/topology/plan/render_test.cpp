#include "topology/plan/render.hpp"

#include "broker/app/config_file.hpp"
#include "mirror/app/config_file.hpp"
#include "topology/model/parse.hpp"
#include "topology/model/quorum.hpp"
#include "topology/plan/host_folders.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <fstream>
#include <map>

namespace sealane::topology {
namespace {

using testing::HasSubstr;

Topology example() {
    std::ifstream in(SEALANE_EXAMPLE_TOPOLOGY);
    const std::string text{std::istreambuf_iterator<char>(in), std::istreambuf_iterator<char>()};
    auto parsed = parse_topology(text, "example");
    EXPECT_TRUE(parsed) << parsed.error().detail();
    // pair_render_test.cpp covers pairs.
    parsed->pairs.clear();
    std::erase_if(parsed->links, [](const Link& link) { return !link.pair.empty(); });
    return *parsed;
}

// The example with addresses, as after the brokers have been started.
Topology running_example() {
    Topology topology = example();
    std::uint16_t port = 20'000;
    for (Cluster& cluster : topology.clusters) {
        for (Broker& broker : cluster.brokers) {
            for (Listener& listener : broker.listeners) listener.address = {"127.0.0.1", port++};
        }
    }
    return topology;
}

// What a mirror is told, by role and cluster.
mirror::HalfConfig half_of(
    const Topology& topology, const std::string& domain, mirror::HalfRole role
) {
    const auto text = render_mirror(topology, domain);
    EXPECT_TRUE(text) << text.error().detail();
    const auto config = mirror::parse_config(*text, domain);
    EXPECT_TRUE(config) << config.error().detail() << *text;
    for (const mirror::HalfConfig& half : config->halves)
        if (half.kind == mirror::LinkKind::kAggregate && half.role == role) return half;
    return {};
}

// `topology apply` restarts a mirror whose file differs from what a released version has rendered.
TEST(RenderMirror, KeepsTheReleasedOrderAndSpellingOfOptions) {
    const auto topology = parse_topology(
        R"(version: 1
name: t
domains: [{name: a}]
clusters:
  - {name: a, domain: a, brokers: [{id: 1, listeners: [{name: t, address: 'a:1'}]}]}
  - {name: b, domain: a, brokers: [{id: 1, listeners: [{name: t, address: 'b:1'}]}]}
links:
  - {from: a, to: b, kind: aggregate, topics: [x], acls: true, acl_principals: DEFAULT,
     standby: true, linger: 2ms, connections: 8, bandwidth: 1MiB/s, begin: mirrormaker,
     group_prefix: a, replication_factor: 1}
)",
        "t"
    );
    ASSERT_TRUE(topology) << topology.error().detail();
    const std::string text = render_mirror(*topology, "a").value_or("");
    EXPECT_THAT(text, HasSubstr("acls: true\n    linger.ms: 2\n    bandwidth: 1MiB/s\n  - link"));
    EXPECT_THAT(text, testing::EndsWith(R"(
    acls: true
    standby: true
    acls.principals: DEFAULT
    queue.bytes: 33554432
    connections: 8
    on.gap: stop
    begin: mirrormaker
    mirrormaker.alias: a
    group.prefix: a
    target.topic: "{topic}"
    replication.factor: 1
)"));
}

TEST(RenderMirror, PassesOnHowALinkShapesItsTopics) {
    const auto topology = parse_topology(
        R"(version: 1
name: t
domains: [{name: a}]
clusters:
  - {name: a, domain: a, brokers: [{id: 1, listeners: [{name: t, address: 'a:1'}]}]}
  - {name: b, domain: a, kind: kafka, bootstrap: ['b:1'],
     topics: [{name: orders, config: {retention.ms: 5, min.insync.replicas: 1}}]}
links:
  - from: a
    to: b
    kind: aggregate
    topics: ['prod.*']
    bandwidth: 1500kB/s
    rename: [{from: 'prod.*', to: '*'}]
    replication_factor: 2
    alter_shared_topics: true
    topic_config: {sync: false, exclude: ['*'], override: {cleanup.policy: 'compact,delete'}, follow_retention: true}
)",
        "t.yaml"
    );
    ASSERT_TRUE(topology) << topology.error().detail();
    const auto target = half_of(*topology, "a", mirror::HalfRole::kProducer);
    config::TopicPolicy policy{false, {"*"}, {{"cleanup.policy", "compact,delete"}}, 2, true, true};
    policy.declared["orders"]["retention.ms"] = "5";
    EXPECT_EQ(target.topic_policy, policy);
    EXPECT_EQ(target.target_topic_of("prod.orders"), "orders");
    EXPECT_EQ(half_of(*topology, "a", mirror::HalfRole::kConsumer).bandwidth, 1'500'000);
}

TEST(RenderMirror, WritesDerivedKeysWhereVersion040SkipsThem) {
    const auto topology = parse_topology(
        R"(version: 1
name: t
domains: [{name: s}, {name: a}, {name: b}]
clusters:
  - {name: s, domain: s, hosts: [s], schema_registry: {url: 'http://s'}}
  - {name: a, domain: a, hosts: [a], schema_registry: {url: 'http://a'}}
  - {name: b, domain: b, hosts: [b], schema_registry: {url: 'http://b'},
     topics: [{name: logs, partitions: 6}]}
crossings: [{from: s, to: a, topics: [logs], why: t, schemas: true}]
links:
  - {from: s, to: a, kind: aggregate, topics: [logs], partitions: spread}
  - {from: s, to: b, kind: aggregate, topics: [logs], partitions: spread}
)",
        "t.yaml"
    );
    ASSERT_TRUE(topology) << topology.error().detail();
    const auto source = mirror::parse_config(render_mirror(*topology, "s").value(), "s").value();
    EXPECT_TRUE(source.halves.at(0).shares_schemas);
    EXPECT_FALSE(source.halves.at(1).shares_schemas);
    const auto target = half_of(*topology, "b", mirror::HalfRole::kProducer);
    EXPECT_EQ(target.topic_policy.spread_as, "s->a");
    EXPECT_EQ(target.topic_policy.partitions_of("logs"), 6);

    EXPECT_THAT(source.notes, testing::IsEmpty());
    std::string renamed = render_mirror(*topology, "s").value();
    renamed.insert(renamed.find("s->a"), "other-");
    EXPECT_THAT(mirror::parse_config(renamed, "s").value().notes.at(0), HasSubstr("names no half"));

    // This version skips a list of another name as 0.4.0 skips this one.
    for (const char* const domain : {"s", "b"}) {
        std::string text = render_mirror(*topology, domain).value();
        text.insert(text.find("\nx-") + 3, "skipped-");
        const auto older = mirror::parse_config(text, domain).value();
        EXPECT_FALSE(older.halves.at(0).shares_schemas);
        EXPECT_EQ(older.halves.at(0).topic_policy, config::TopicPolicy{});
    }
}

TEST(RenderMirror, OfAPairBothClustersHaveAConsumerHalfAndTheTargetKnowsBoth) {
    const auto topology = parse_topology(
        "version: 1\nname: t\ndomains: [{name: a}, {name: b}, {name: r}]\nclusters:\n"
        "  - {name: a, domain: a, brokers: [{id: 1, listeners: [{name: t, address: 'a:1'}]}]}\n"
        "  - {name: b, domain: b, brokers: [{id: 1, listeners: [{name: t, address: 'b:1'}]}]}\n"
        "  - {name: r, domain: r, brokers: [{id: 1, listeners: [{name: t, address: 'r:1'}]}]}\n"
        "links:\n  - {from: a, to: b, kind: replica, topics: ['*']}\n"
        "  - {from: [a, b], to: r, kind: aggregate, topics: ['*']}\n",
        "t.yaml"
    );
    ASSERT_TRUE(topology) << topology.error().detail();
    const auto target = half_of(*topology, "r", mirror::HalfRole::kProducer);
    EXPECT_EQ(target.pair_links, std::vector<std::string>{"a->b"});
    const auto one = half_of(*topology, "a", mirror::HalfRole::kConsumer);
    const auto other = half_of(*topology, "b", mirror::HalfRole::kConsumer);
    EXPECT_EQ(one.link, "a->r");
    EXPECT_EQ(other.link, "a->r");
    EXPECT_EQ(target.socket, one.socket);
    ASSERT_TRUE(target.other_socket);
    EXPECT_EQ(*target.other_socket, other.socket);
    EXPECT_NE(one.socket, other.socket);
}

TEST(RenderMirror, EachOfTwoTargetsMeetsAHalfOfItsOwnAndKnowsOnlyItsOwnCluster) {
    const auto topology = parse_topology(
        "version: 1\nname: t\ndomains: [{name: a}, {name: b}, {name: r}]\nclusters:\n"
        "  - {name: a, domain: a, brokers: [{id: 1, listeners: [{name: t, address: 'a:1'}]}]}\n"
        "  - {name: b, domain: b, brokers: [{id: 1, listeners: [{name: t, address: 'b:1'}]}]}\n"
        "  - {name: r, domain: r, brokers: [{id: 1, listeners: [{name: t, address: 'r:1'}]}]}\n"
        "links:\n  - {from: a, to: b, kind: replica, topics: ['logs.*']}\n"
        "  - {name: other, from: a, to: b, kind: replica, topics: [orders]}\n"
        "  - {from: r, to: [a, b], kind: aggregate, topics: ['logs.*']}\n",
        "t.yaml"
    );
    ASSERT_TRUE(topology) << topology.error().detail();
    const auto source = mirror::parse_config(render_mirror(*topology, "r").value(), "r");
    ASSERT_TRUE(source) << source.error().detail();
    ASSERT_EQ(source->halves.size(), 2U);
    EXPECT_NE(source->halves[0].socket, source->halves[1].socket);
    for (const mirror::HalfConfig& served : source->halves) {
        const auto target = half_of(*topology, served.target_cluster, mirror::HalfRole::kProducer);
        EXPECT_EQ(target.link, "r->a") << "the name does not change when a standby is added";
        EXPECT_EQ(target.socket, served.socket);
        EXPECT_EQ(target.target_pair, (std::vector<std::string>{"a", "b"}));
        EXPECT_EQ(target.target_links, std::vector<std::string>{"a->b"});
        const auto file = render_mirror(*topology, target.cluster).value();
        EXPECT_EQ(mirror::parse_config(file, "t").value().clusters.size(), 1U);
    }
}

TEST(RenderBroker, ResolvesEachDataDirectory) {
    Topology topology = example();
    topology.clusters.at(0).brokers.at(0).data_dir = Text{"/one,two", {}};
    const auto file = render_brokers(topology, {.base_dir = "/srv"}).value().at(0);
    EXPECT_EQ(
        broker::parse_broker_config(file.content, file.name).value().log_dirs(),
        (std::vector<std::string>{"/one", "/srv/two"})
    );
}

TEST(RenderBroker, IsAcceptedByTheBroker) {
    const Topology topology = example();
    const auto files = render_brokers(topology, {.base_dir = "/srv/demo"});
    ASSERT_TRUE(files) << files.error().detail();
    ASSERT_EQ(files->size(), 4U);
    EXPECT_EQ(files->at(0).name, "seoul-1");
    for (const RenderedFile& file : *files) {
        const auto config = broker::parse_broker_config(file.content, file.name);
        ASSERT_TRUE(config) << config.error().detail() << "\n" << file.content;
    }
    const auto seoul = broker::parse_broker_config(files->at(0).content, "seoul-1");
    EXPECT_EQ(seoul->node_id, BrokerId{1});
    EXPECT_EQ(seoul->log_dir, "/var/lib/sealane/seoul-1");
    EXPECT_EQ(seoul->num_partitions, 2);
    EXPECT_EQ(seoul->super_users, std::vector<std::string>{"User:CN=operator,O=seoul"});
    EXPECT_EQ(seoul->mirror_principals, std::vector<std::string>{"User:CN=mirror,O=seoul"});
    ASSERT_EQ(seoul->listeners.size(), 2U);
    ASSERT_TRUE(seoul->listeners[0].tls);
    EXPECT_EQ(seoul->listeners[0].tls->domain, "seoul");
    EXPECT_EQ(seoul->listeners[0].tls->ca_file, "/srv/demo/pki/seoul/ca.crt");
    EXPECT_EQ(seoul->listeners[0].tls->key_file, "/srv/demo/pki/seoul/broker.key");
    EXPECT_EQ(seoul->listeners[0].tls->client_auth, runtime::TlsIdentity::ClientAuth::kRequired);
    EXPECT_FALSE(seoul->listeners[1].tls);
    EXPECT_EQ(seoul->listeners[1].address.port, 0);
}

TEST(RenderBroker, NamesWhatIsUnknown) {
    Topology topology = example();
    EXPECT_EQ(render_broker(topology, "x", 1).error().code(), ErrorCode::kNotFound);
    EXPECT_EQ(render_broker(topology, "seoul", 9).error().code(), ErrorCode::kNotFound);
    topology.clusters[0].kind = ClusterKind::kKafka;
    EXPECT_EQ(render_broker(topology, "seoul", 1).error().code(), ErrorCode::kUnsupported);
    topology.domains.erase(topology.domains.begin() + 1);
    EXPECT_EQ(render_broker(topology, "busan", 1).error().code(), ErrorCode::kNotFound);
}

TEST(RenderBroker, AClusterWithoutTlsTakesItsMirrorForAnybody) {
    Topology topology = example();
    auto& listeners = topology.find_cluster("seoul")->brokers[0].listeners;
    listeners.erase(listeners.begin());
    const auto text = render_broker(topology, "seoul", 1);
    ASSERT_TRUE(text);
    EXPECT_THAT(*text, HasSubstr("mirror.principals: [\"User:ANONYMOUS\"]"));
}

// seoul with three brokers that have addresses.
Topology of_three() {
    Topology topology = running_example();
    Cluster& seoul = *topology.find_cluster("seoul");
    std::uint16_t port = 21'000;
    for (const int id : {2, 3}) {
        Broker broker = seoul.brokers.front();
        broker.id = id;
        for (Listener& listener : broker.listeners) listener.address = {"127.0.0.1", port++};
        seoul.brokers.push_back(std::move(broker));
    }
    seoul.brokers[1].rack = "icn1-b";
    return topology;
}

TEST(RenderBroker, TellsEachOfSeveralHowToFindAndKnowTheOthers) {
    const Topology topology = of_three();
    const auto text = render_broker(topology, "seoul", 2);
    ASSERT_TRUE(text) << text.error().detail();
    const auto config = broker::parse_broker_config(*text, "seoul-2");
    ASSERT_TRUE(config) << config.error().detail() << "\n" << *text;
    EXPECT_EQ(config->node_id, BrokerId(2));
    EXPECT_EQ(config->cluster_id, cluster_id_of(topology, topology.clusters[0]));
    EXPECT_EQ(config->cluster.rack, "icn1-b");
    ASSERT_EQ(config->cluster.voters.size(), 3U);
    EXPECT_EQ(config->cluster.voters[0].to_string(), "1@127.0.0.1:20000");
    EXPECT_EQ(config->cluster.voters[2].to_string(), "3@127.0.0.1:21002");
    EXPECT_EQ(config->inter_broker_listener().name, "tls");
    EXPECT_EQ(
        config->cluster.broker_principals, std::vector<std::string>{"User:CN=broker,O=seoul"}
    );
    EXPECT_TRUE(config->may_act_as_broker("User:CN=broker,O=seoul"));
    EXPECT_FALSE(config->may_act_as_broker("User:CN=mirror,O=seoul"));
    const auto first = render_broker(topology, "seoul", 1);
    EXPECT_THAT(*first, testing::Not(HasSubstr("broker.rack")));
}

TEST(RenderBroker, ABrokerAloneIsRenderedAsEver) {
    const auto text = render_broker(example(), "seoul", 1);
    ASSERT_TRUE(text);
    for (const char* key : {"cluster.id", "voters", "broker.principals", "inter.broker"})
        EXPECT_EQ(text->find(key), std::string::npos) << key;
    Topology named = example();
    named.clusters[0].cluster_id = Text{"AAAAAAAAAAAAAAAAAAAAAA", {}};
    EXPECT_THAT(
        *render_broker(named, "seoul", 1), HasSubstr("cluster.id: AAAAAAAAAAAAAAAAAAAAAA\n")
    );
}

TEST(RenderBroker, NeedsToKnowWhereTheVotersAre) {
    Topology topology = of_three();
    topology.clusters[0].brokers[2].listeners[0].address.reset();
    const auto text = render_broker(topology, "seoul", 1);
    ASSERT_FALSE(text);
    EXPECT_THAT(text.error().detail(), HasSubstr("address of broker 3 of cluster seoul must be"));
    topology.clusters[0].brokers[2].listeners[0].name.value = "other";
    EXPECT_THAT(
        render_broker(topology, "seoul", 1).error().detail(), HasSubstr("has no listener 'tls'")
    );
    topology.clusters[0].voters = {1};
    EXPECT_TRUE(render_broker(topology, "seoul", 3)) << "who does not vote need not be known";
}

TEST(RenderBroker, MirrorsStartFromEveryBroker) {
    const auto text = render_mirror(of_three(), "seoul");
    ASSERT_TRUE(text);
    EXPECT_THAT(
        *text, HasSubstr("[\"127.0.0.1:20000\", \"127.0.0.1:21000\", \"127.0.0.1:21002\"]")
    );
}

TEST(Quorum, TheFirstOneThreeOrFiveVote) {
    Cluster cluster;
    for (const std::size_t expected : {1U, 1U, 3U, 3U, 5U, 5U, 5U}) {
        cluster.brokers.emplace_back().id = static_cast<int>(cluster.brokers.size());
        EXPECT_EQ(voters_of(cluster).size(), expected) << cluster.brokers.size();
    }
    cluster.voters = {7, 2};
    EXPECT_EQ(voters_of(cluster), (std::vector<std::int32_t>{7, 2}));
}

TEST(Quorum, ClusterIdsFollowFromTheNamesUnlessGiven) {
    Topology topology = example();
    const Cluster& seoul = topology.clusters[0];
    const std::string id = cluster_id_of(topology, seoul);
    EXPECT_TRUE(Uuid::parse(id)) << id;
    EXPECT_EQ(cluster_id_of(topology, seoul), id);
    EXPECT_NE(cluster_id_of(topology, topology.clusters[1]), id);
    topology.name.value = "other";
    EXPECT_NE(cluster_id_of(topology, seoul), id);
}

TEST(RenderMirror, HoldsTheHalvesAndKeysOfOneDomainOnly) {
    const Topology topology = running_example();
    const auto seoul = render_mirror(topology, "seoul", {.base_dir = "/srv/demo"});
    ASSERT_TRUE(seoul) << seoul.error().detail();
    EXPECT_EQ(
        *seoul,
        "# Mirror of domain seoul. Rendered from topology demo.\n"
        "domain: seoul\n"
        "data.dir: /var/lib/sealane/mirror-seoul\n"
        "admin.address: \"127.0.0.1:0\"\n"
        "clusters:\n"
        "  - name: seoul\n"
        "    bootstrap: [\"127.0.0.1:20000\"]\n"
        "    tls:\n"
        "      domain: seoul\n"
        "      ca: /srv/demo/pki/seoul/ca.crt\n"
        "      certificate: /srv/demo/pki/seoul/mirror.crt\n"
        "      key: /srv/demo/pki/seoul/mirror.key\n"
        "halves:\n"
        "  - link: \"seoul->korea\"\n"
        "    role: consumer\n"
        "    cluster: seoul\n"
        "    socket: \"unix:/run/sealane/seoul-+korea.sock\"\n"
        "    target.pair: [korea, tokyo]\n"
        "    target.cluster: korea\n"
        "    kind: aggregate\n"
        "    topics: {include: [\"logs.*\"], exclude: [\"__*\"]}\n"
        "    groups: {include: [\"*\"], exclude: []}\n"
        "  - link: \"seoul->korea\"\n"
        "    role: consumer\n"
        "    cluster: seoul\n"
        "    socket: \"unix:/run/sealane/seoul-+korea@+tokyo.sock\"\n"
        "    target.pair: [korea, tokyo]\n"
        "    target.cluster: tokyo\n"
        "    kind: aggregate\n"
        "    topics: {include: [\"logs.*\"], exclude: [\"__*\"]}\n"
        "    groups: {include: [\"*\"], exclude: []}\n"
    );
    const auto korea = render_mirror(topology, "korea");
    ASSERT_TRUE(korea);
    EXPECT_THAT(*korea, HasSubstr("    role: producer\n    cluster: korea\n"));
    EXPECT_THAT(*korea, HasSubstr("    group.prefix: seoul.\n    target.topic: \"{topic}\"\n"));
    EXPECT_THAT(*korea, HasSubstr("    queue.bytes: 33554432\n    on.gap: stop\n"));
    EXPECT_THAT(*korea, HasSubstr("link: \"korea->tokyo\"\n    role: consumer\n"));
    for (const char* other : {"O=seoul", "pki/seoul", "pki/busan", "pki/tokyo"})
        EXPECT_EQ(korea->find(other), std::string::npos) << other;
}

TEST(RenderMirror, IsAcceptedByTheMirror) {
    const Topology topology = running_example();
    for (const std::string& domain : mirror_domains(topology)) {
        const auto text = render_mirror(topology, domain, {.base_dir = "/srv/demo"});
        ASSERT_TRUE(text) << text.error().detail();
        const auto config = mirror::parse_config(*text, domain);
        ASSERT_TRUE(config) << config.error().detail() << "\n" << *text;
        EXPECT_EQ(config->domain, domain);
    }
    const auto korea = mirror::parse_config(*render_mirror(topology, "korea"), "korea");
    ASSERT_EQ(korea->halves.size(), 4U);
    EXPECT_EQ(korea->halves[0].role, mirror::HalfRole::kProducer);
    EXPECT_EQ(korea->halves[0].kind, mirror::LinkKind::kAggregate);
    EXPECT_EQ(korea->halves[0].group_prefix, "seoul.");
    EXPECT_EQ(korea->halves[2].role, mirror::HalfRole::kConsumer);
    EXPECT_EQ(korea->halves[2].kind, mirror::LinkKind::kReplica);
    const auto tokyo = mirror::parse_config(*render_mirror(topology, "tokyo"), "tokyo");
    ASSERT_EQ(tokyo->halves.size(), 4U);
    EXPECT_EQ(tokyo->halves[2].socket, korea->halves[2].socket);
    EXPECT_EQ(tokyo->clusters[0].tls->key_file, "pki/tokyo/mirror.key");
}

TEST(RenderMirror, TellsTheProducerHalfWhereToBegin) {
    Topology topology = running_example();
    EXPECT_THAT(*render_mirror(topology, "korea"), testing::Not(HasSubstr("begin:")));
    const auto begin_of = [&topology](const char* begin) {
        topology.links[0].begin = begin;
        const auto config = mirror::parse_config(*render_mirror(topology, "korea"), "korea");
        EXPECT_TRUE(config) << config.error().detail();
        return config ? config->halves[0].begin : mirror::BeginAt{};
    };
    EXPECT_EQ(begin_of("latest").place, mirror::BeginAt::Place::kLatest);
    EXPECT_EQ(begin_of("2026-12-01").place, mirror::BeginAt::Place::kTime);
    EXPECT_EQ(begin_of("mirrormaker").mirrormaker->offsets_topic, "mm2-offsets.seoul.internal");
    EXPECT_THAT(*render_mirror(topology, "seoul"), testing::Not(HasSubstr("begin:")));
}

TEST(RenderMirror, LetsOneOfSeveralHostsCarry) {
    Topology topology = running_example();
    const auto stands_by = [&topology] {
        return mirror::parse_config(*render_mirror(topology, "korea"), "korea")->halves[0].standby;
    };
    EXPECT_FALSE(stands_by());
    topology.links[0].standby = true;
    EXPECT_TRUE(stands_by());
}

TEST(RenderMirror, WaitsForAddresses) {
    const auto early = render_mirror(example(), "seoul");
    ASSERT_FALSE(early);
    EXPECT_EQ(early.error().code(), ErrorCode::kBadConfig);
    EXPECT_THAT(early.error().detail(), HasSubstr("broker 1 of cluster seoul is not known yet"));
}

TEST(RenderMirror, PassesOnTheAddressMapAndTheServerName) {
    for (const std::string login : {"", ", sasl: {mechanism: PLAIN, user: u, secret_file: p}"}) {
        const auto topology = parse_topology(
            "version: 1\nname: t\ndomains: [{name: a}, {name: b}]\nclusters:\n"
            "  - {name: a, domain: a, kind: kafka, bootstrap: ['a:1'], tls_server_name: kafka.a,\n"
            "     address_map: {'a:1': 'bastion:2'}" +
                login +
                "}\n"
                "  - {name: b, domain: b, kind: kafka, bootstrap: ['b:1']}\n"
                "links: [{from: a, to: b, kind: aggregate, topics: ['*']}]\n",
            "t.yaml"
        );
        ASSERT_TRUE(topology) << topology.error().detail();
        const auto config = mirror::parse_config(render_mirror(*topology, "a").value(), "a");
        ASSERT_TRUE(config) << config.error().detail();
        const mirror::ClusterAccess& cluster = config->clusters.at(0);
        EXPECT_EQ(cluster.server_name, "kafka.a");
        EXPECT_EQ(cluster.address_map.at({"a", 1, ""}).to_string(), "bastion:2");
    }
}

TEST(RenderMirror, KnowsWhichDomainsNeedOne) {
    Topology topology = running_example();
    EXPECT_EQ(
        mirror_domains(topology), (std::vector<std::string>{"seoul", "busan", "korea", "tokyo"})
    );
    topology.links.erase(topology.links.begin());
    EXPECT_EQ(mirror_domains(topology), (std::vector<std::string>{"busan", "korea", "tokyo"}));
    EXPECT_EQ(render_mirror(topology, "seoul").error().code(), ErrorCode::kNotFound);
    EXPECT_EQ(render_mirror(topology, "nobody").error().code(), ErrorCode::kNotFound);
}

TEST(RenderMirror, RefusesSocketPathsThatNoSocketCanHave) {
    Topology topology = running_example();
    topology.paths.run = "/" + std::string(120, 'r');
    const auto text = render_mirror(topology, "seoul");
    ASSERT_FALSE(text);
    EXPECT_THAT(text.error().detail(), HasSubstr("shorten paths.run"));
}

// Each end of a link on a host of its own: the source's mirror waits, the target's comes.
TEST(HostFolders, LetMirrorsOnTwoHostsKnowEachOther) {
    Topology topology = running_example();
    std::erase_if(topology.links, [](const Link& link) {
        return link.name.value != "seoul->korea";
    });
    topology.links[0].or_to.reset();
    MirrorProcess seoul;
    seoul.domain.value = "seoul";
    seoul.host.emplace("m.seoul.example");
    seoul.address = HostPort{"0.0.0.0", 9790};
    MirrorProcess korea;
    korea.domain.value = "korea";
    korea.host.emplace("m.korea.example");
    topology.mirrors = {seoul, korea};
    const auto folders = host_folders(topology);
    ASSERT_TRUE(folders) << folders.error().detail();
    std::map<std::string, mirror::MirrorConfig> configs;
    for (const HostFolder& folder : *folders) {
        if (!folder.name.starts_with("mirror-")) continue;
        const auto config = mirror::parse_config(folder.configuration.content, folder.name);
        ASSERT_TRUE(config) << config.error().detail() << folder.configuration.content;
        configs[config->domain] = *config;
        const std::string other = config->domain == "seoul" ? "korea" : "seoul";
        EXPECT_THAT(
            folder.keys,
            testing::Contains(testing::AllOf(
                testing::Field(&CopiedFile::to, "pki/" + config->domain + "/peers.crt"),
                testing::Field(
                    &CopiedFile::from, testing::ElementsAre(testing::HasSubstr(other + "/ca.crt"))
                )
            ))
        );
    }
    const mirror::HalfConfig& waits = configs["seoul"].halves.at(0);
    const mirror::HalfConfig& comes = configs["korea"].halves.at(0);
    EXPECT_EQ(configs["seoul"].links->address->to_string(), "0.0.0.0:9790");
    EXPECT_FALSE(configs["korea"].links->address);
    EXPECT_EQ(waits.peer, "User:CN=links,O=korea");
    EXPECT_EQ(comes.peer, "User:CN=links,O=seoul");
    EXPECT_EQ(comes.socket.to_string(), "m.seoul.example:9790");
    EXPECT_EQ(comes.source, "seoul");
}

TEST(HostFolders, HoldAConfigurationAndItsOwnKeysOnly) {
    Topology topology = running_example();
    for (Domain& domain : topology.domains)
        domain.secrets.value = "/etc/keys/pki/" + domain.name.value;
    const auto folders = host_folders(topology);
    ASSERT_TRUE(folders) << folders.error().detail();
    for (const HostFolder& folder : *folders) {
        const bool mirror = folder.name.starts_with("mirror-");
        const std::string& text = folder.configuration.content;
        if (mirror) {
            EXPECT_TRUE(mirror::parse_config(text, folder.name)) << text;
        } else {
            EXPECT_TRUE(broker::parse_broker_config(text, folder.name)) << text;
        }
        EXPECT_THAT(text, testing::Not(HasSubstr("/etc/keys")));
        std::size_t secrets = 0;
        for (const CopiedFile& key : folder.keys) {
            EXPECT_THAT(text, HasSubstr(key.to));
            EXPECT_THAT(
                key.from,
                testing::Each(testing::AllOf(
                    testing::StartsWith("/etc/keys/pki/"), testing::Not(HasSubstr("ca.key"))
                ))
            );
            secrets += key.secret ? 1 : 0;
        }
        EXPECT_EQ(secrets, 1U) << folder.name;
    }
}

}  // namespace
}  // namespace sealane::topology
