// From SASL, certificate names and second addresses in the topology file to what is deployed.
#include "broker/app/config_file.hpp"
#include "mirror/app/config_file.hpp"
#include "topology/model/pair.hpp"
#include "topology/model/parse.hpp"
#include "topology/plan/host_folders.hpp"
#include "topology/plan/pair_client_config.hpp"
#include "topology/plan/render.hpp"
#include "topology/rules/rules.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace sealane::topology {
namespace {

using testing::Contains;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::Not;

constexpr std::string_view kWithLogins = R"(version: 1
name: t
domains: [{name: east}, {name: west}, {name: shop}]
clusters:
  - name: e
    domain: east
    certificate_names: [kafka.east.example]
    brokers:
      - id: 1
        listeners:
          - name: apps
            address: '0.0.0.0:9094'
            advertised: 'e1:9094'
            sasl:
              mechanisms: [PLAIN, OAUTHBEARER]
              plain_users_file: users.txt
              oauthbearer: {jwks_file: keys.json, issuer: 'https://login', audience: [kafka]}
          - {name: tls, address: '0.0.0.0:9093', advertised: 'e1:9093'}
  - name: w
    domain: west
    brokers:
      - {id: 1, listeners: [{name: tls, address: '0.0.0.0:9093', advertised: 'w1:9093'}]}
      - {id: 2, listeners: [{name: tls, address: '0.0.0.0:9093', advertised: 'w2:9093'}]}
crossings:
  - {from: east, to: west, topics: ['orders*'], acls: true, users: true, why: standby}
  - {from: west, to: east, topics: ['orders*'], users: true, acls: true, why: failback}
pairs:
  - name: orders
    clusters: [e, w]
    topics: ['orders*']
    acls: true
    bandwidth: 10MiB/s
    replication_factor: 1
    clients:
      domain: shop
      ports: [9095, 9096]
      sasl: {mechanisms: [SCRAM-SHA-512]}
      certificate_names: ['*.shop.example']
      names: orders.example
)";

Result<Topology> logins_with(std::string_view before = "", std::string_view after = "") {
    std::string text(kWithLogins);
    return parse_topology(text.replace(text.find(before), before.size(), after), "t.yaml");
}

broker::BrokerConfig first_broker_of(std::string_view cluster) {
    auto config =
        broker::parse_broker_config(render_broker(logins_with().value(), cluster, 1).value(), "b");
    EXPECT_TRUE(config) << config.error().detail();
    return std::move(config).value();
}

std::string errors_of(const Topology& topology) {
    std::string text;
    for (const Finding& finding : judge(topology))
        if (finding.severity == Severity::kError) text += to_string(finding, "t.yaml") + "\n";
    return text;
}

TEST(ClientIdentity, ASaslListenerAsksForNoCertificateAndIsNotForMirrors) {
    const Topology topology = logins_with().value();
    EXPECT_EQ(errors_of(topology), "");
    const broker::BrokerConfig config = first_broker_of("e");
    const broker::ListenerConfig& apps = config.listeners.front();
    EXPECT_EQ(apps.tls->client_auth, runtime::TlsIdentity::ClientAuth::kNone);
    EXPECT_EQ(apps.sasl->oauth->issuer, "https://login");
    EXPECT_EQ(config.inter_broker_listener().name, "tls");
    const auto mirror = mirror::parse_config(render_mirror(topology, "east").value(), "m").value();
    EXPECT_EQ(mirror.clusters.at(0).bootstrap.at(0).port, 9093);
}

TEST(ClientIdentity, AHostGetsTheFilesOfItsSaslListeners) {
    const HostFolder folder = host_folders(logins_with().value()).value().front();
    EXPECT_THAT(folder.keys, Contains(CopiedFile{{"users.txt"}, "pki/east/apps.users", true}));
    EXPECT_THAT(folder.keys, Contains(CopiedFile{{"keys.json"}, "pki/east/apps.jwks", false}));
    EXPECT_THAT(folder.configuration.content, HasSubstr("pki/east/apps.jwks"));
}

TEST(ClientIdentity, APairsAclsAreItsOwnAndItsLinksTakeTheOtherKeys) {
    EXPECT_TRUE(first_broker_of("w").listeners.back().pair->acls);
    const Topology topology = logins_with().value();
    for (const Link& link : topology.links) {
        EXPECT_FALSE(link.acls);
        EXPECT_EQ(link.bandwidth, 10 << 20);
        EXPECT_EQ(link.topic_policy.replication_factor, 1);
    }
}

TEST(ClientIdentity, EachBrokersNameAlsoLeadsToAHostOfTheOtherCluster) {
    const Topology topology = logins_with().value();
    const auto east = first_broker_of("e").listeners.back();
    EXPECT_EQ(east.advertised->to_string(), "e-1.orders.example:9095");
    EXPECT_EQ(pair_bootstrap(topology, topology.pairs[0]), "e1:9095,w1:9096,w2:9096");
    EXPECT_THAT(east.pair->second_addresses, ElementsAre(runtime::Endpoint{"0.0.0.0", 9096, ""}));
    EXPECT_THAT(
        certificate_names_of(topology, sides_of(topology, topology.pairs[0])[0]),
        ElementsAre(
            "*.shop.example", "e-1.orders.example", "e1", "w-1.orders.example", "w-2.orders.example"
        )
    );
    EXPECT_THAT(
        pair_client_config(topology, topology.pairs[0], ClientLibrary::kJava),
        HasSubstr("#   e-1.orders.example  e1  w1\n#   w-1.orders.example  w1  e1\n"
                  "#   w-2.orders.example  w2  e1\n")
    );
    EXPECT_THAT(
        errors_of(logins_with("[9095, 9096]", "[9095, 9095]").value()),
        HasSubstr("listener pair-orders (second address): 0.0.0.0:9095 is taken")
    );
}

TEST(ClientIdentity, ApplicationsGetNoDefaultLogin) {
    const Topology topology = logins_with().value();
    const auto text = pair_client_config(topology, topology.pairs[0], ClientLibrary::kLibrdkafka);
    EXPECT_THAT(text, HasSubstr("\nsecurity.protocol=SASL_SSL\n"));
    EXPECT_THAT(text, HasSubstr("\nsasl.mechanism=SCRAM-SHA-512\n"));
    EXPECT_THAT(text, HasSubstr("\n#sasl.password="));
    EXPECT_THAT(text, Not(HasSubstr("ssl.key.location")));
}

TEST(ClientIdentity, UsersAndAclsCrossOnlyWithPermissionInBothDirections) {
    EXPECT_THAT(
        errors_of(logins_with("users: true, acls: true", "acls: true").value()),
        HasSubstr("[T043]: pair orders: the SCRAM credentials of its users would be replicated "
                  "from domain west to east")
    );
    EXPECT_THAT(
        errors_of(logins_with("users: true, acls: true", "users: true").value()),
        HasSubstr("add acls: true to the crossing, or remove it from the pair")
    );
}

TEST(ClientIdentity, DeclaredAclsAreNamedAsTheReasonForACrossing) {
    Topology topology =
        logins_with(
            "    acls: true\n",
            "    access: {trial: true, acls: [{allow: al, operations: [read], topics: [orders]}]}\n"
        )
            .value();
    topology.crossings.front().acls = false;
    EXPECT_THAT(errors_of(topology), HasSubstr("because the pair's access declares ACLs"));
}

TEST(ClientIdentity, ALinkIntoAPairIsToldToWidenThePair) {
    const Topology topology =
        logins_with(
            "crossings:",
            "  - {name: s, domain: east, hosts: [s1]}\n"
            "links: [{from: s, to: [e, w], kind: aggregate, topics: [logs]}]\ncrossings:"
        )
            .value();
    EXPECT_THAT(errors_of(topology), HasSubstr("add them to the topics of pair orders"));
}

TEST(ClientIdentity, MistakesAreNamed) {
    const auto problem = [](std::string_view before, std::string_view after) {
        const auto topology = logins_with(before, after);
        return topology ? "none" : topology.error().detail();
    };
    EXPECT_THAT(
        problem("[SCRAM-SHA-512]", "[PLAIN]"), HasSubstr("needs the key 'plain_users_file'")
    );
    EXPECT_THAT(problem("PLAIN, OAUTHBEARER", "PLAIN"), HasSubstr("this key is for OAUTHBEARER"));
    EXPECT_THAT(problem("      domain: shop", "      tls: none"), HasSubstr("without TLS"));
    EXPECT_THAT(
        problem("'e1:9093'", "'e1:9093', tls: none"), HasSubstr("add a TLS listener without sasl")
    );
    EXPECT_THAT(problem("kafka.east.example", "'kafka:9093'"), HasSubstr("is not a host name"));
    EXPECT_THAT(problem("names: orders.example", "names: a..b"), HasSubstr("is not a DNS domain"));
}

TEST(ClientIdentity, EachBrokerOfAPairHasItsOwnKeytab) {
    const auto with_keytab = [](const std::string& path, const std::string& more = "") {
        return logins_with(
            kWithLogins.substr(kWithLogins.find("sasl: {mechanisms: [SCRAM")),
            "sasl: {mechanisms: [GSSAPI], kerberos: {keytab: '" + path + "'}}\n" + more
        );
    };
    const auto config = broker::parse_broker_config(
        render_broker(with_keytab("/k/{cluster}-{id}").value(), "w", 2).value(), "b"
    );
    ASSERT_TRUE(config) << config.error().detail();
    EXPECT_EQ(config->listeners.back().sasl.value().kerberos.value().keytab, "/k/w-2");
    EXPECT_THAT(with_keytab("/k/all").error().detail(), HasSubstr("the keys of the other"));
    EXPECT_THAT(
        with_keytab("/k/{cluster}", "      names: orders.example\n").error().detail(),
        HasSubstr("each second address")
    );
}

}  // namespace
}  // namespace sealane::topology
