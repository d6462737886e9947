// Files in the styles in which people write server.properties: each is read with the meaning that
// it has in Kafka, or refused with the line to change.

#include "broker/app/config_file.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <functional>

namespace sealane::broker {
namespace {

const std::string kOneNode = R"(
node.id=1
process.roles=broker,controller
controller.quorum.voters=1@kafka:29093
controller.listener.names=CONTROLLER
listeners=PLAINTEXT://:9092,CONTROLLER://:29093
log.dirs=/var/lib/kafka/data
)";

const std::string kThreeNodes = kOneNode + R"(
cluster.id=q1Sh-9_ISia_zwGINzRvyQ
controller.quorum.voters=1@kafka-1:29093,2@kafka-2:29093,3@kafka-3:29093
)";

const std::string kAuthorizer =
    "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer\n";

const std::string kSaslNodes = kThreeNodes + R"(
listeners=CLIENT://:9092,INTERNAL://:9094,CONTROLLER://:29093
listener.security.protocol.map=CLIENT:SASL_PLAINTEXT,INTERNAL:SASL_PLAINTEXT,CONTROLLER:SASL_PLAINTEXT
inter.broker.listener.name=INTERNAL
sasl.enabled.mechanisms=PLAIN
sasl.mechanism.inter.broker.protocol=PLAIN
sasl.mechanism.controller.protocol=PLAIN
listener.name.client.sasl.enabled.mechanisms=SCRAM-SHA-256
listener.name.client.scram-sha-256.sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required;
listener.name.internal.plain.sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required \
    username="inter" \
    password="one" \
    user_inter="one";
listener.name.controller.plain.sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required \
    username="control" password="two" user_control="two";
)";

const std::string kTlsNodes = kThreeNodes + R"(
listeners=SSL://:9093,CONTROLLER://:29093
listener.security.protocol.map=SSL:SSL,CONTROLLER:SSL
security.inter.broker.protocol=SSL
ssl.keystore.type=PKCS12
ssl.keystore.location=/etc/kafka/secrets/kafka.keystore.p12
ssl.keystore.password=changeit
ssl.truststore.location=/etc/kafka/secrets/kafka.truststore.jks
ssl.truststore.password=changeit
ssl.endpoint.identification.algorithm=
)";

Result<BrokerConfig> read_file(const std::string& text) {
    return parse_broker_config(text, "server.properties", "this.host");
}

struct Accepted {
    std::string style;
    std::string text;
    std::function<bool(const BrokerConfig&)> holds;
};

std::vector<Accepted> single_nodes() {
    return {
        {"a compose file with a listener for the host",
         kOneNode +
             "cluster.id=MkU3OEVBNTcwNTJENDM2Qk\n"
             "listeners=PLAINTEXT://kafka:29092,CONTROLLER://kafka:29093,HOST://0.0.0.0:9092\n"
             "advertised.listeners=PLAINTEXT://kafka:29092,HOST://localhost:9092\n"
             "listener.security.protocol.map=CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,HOST:"
             "PLAINTEXT\n",
         [](const auto& c) {
             return c.cluster_id == "MkU3OEVBNTcwNTJENDM2Qk" &&
                    c.is_controller_listener("CONTROLLER");
         }},
        {"an id in words",
         kOneNode + "cluster.id=local-test-cluster\n",
         [](const auto& c) { return c.cluster_id == "local-test-cluster"; }},
        {"an advertised listener without a host",
         kOneNode + "advertised.listeners=PLAINTEXT://:9092\n",
         [](const auto& c) { return c.listeners[0].advertised->to_string() == "this.host:9092"; }},
        {"the controller listener first, in small letters",
         kOneNode + "listeners=controller://:29093,plaintext://:9092\n"
                    "controller.listener.names=controller\n",
         [](const auto& c) {
             return c.inter_broker_listener().name == "PLAINTEXT" &&
                    c.quorum_listener().advertised->to_string() == "kafka:29093";
         }},
        {"Kafka's default heartbeat",
         kOneNode + "broker.heartbeat.interval.ms=2000\n",
         [](const auto& c) { return c.cluster.session_timeout == 9s; }},
        {"a rule for ACLs while they are off",
         kOneNode + "allow.everyone.if.no.acl.found=true\n",
         [](const auto& c) { return !c.authorizer.enabled && c.ignored_keys.size() == 1; }},
        {"keys of Kafka 3",
         kOneNode + "log.message.format.version=3.0\ninter.broker.protocol.version=3.6\n"
                    "log.message.timestamp.difference.max.ms=86400000\n",
         [](const auto& c) { return c.topic_defaults.timestamp_before_max_ms == 86'400'000; }},
        {"saved on Windows",
         "\xEF\xBB\xBFnode.id=4\r\n# M\xFCnchen\r\nlog.dirs=C\\:/kafka "
         "\r\nbroker.rack=Z\xFCrich\r\n",
         [](const auto& c) {
             return c.node_id == BrokerId(4) && c.log_dir == "C:/kafka" &&
                    c.cluster.rack == "Z\xC3\xBCrich";
         }},
        {"tokens checked against a key set",
         kOneNode + "listener.security.protocol.map=PLAINTEXT:SASL_PLAINTEXT\n"
                    "sasl.enabled.mechanisms=OAUTHBEARER\n"
                    "sasl.oauthbearer.jwks.endpoint.url=file:///etc/jwks.json\n"
                    "sasl.oauthbearer.expected.issuer=https://id.example\n"
                    "sasl.oauthbearer.expected.audience=kafka,streams\n",
         [](const auto& c) { return c.listeners[0].sasl->oauth->jwks_file == "/etc/jwks.json"; }},
    };
}

std::vector<Accepted> clusters() {
    return {
        {"three plaintext nodes",
         kThreeNodes,
         [](const auto& c) { return c.cluster.trusts_node_listeners; }},
        {"a controller that shares the brokers' lines",
         kThreeNodes + "process.roles=controller\nlisteners=CONTROLLER://:29093\n"
                       "inter.broker.listener.name=INTERNAL\n",
         [](const auto& c) { return c.cluster.inter_broker_listener == "INTERNAL"; }},
        {"a broker whose controllers use TLS",
         kTlsNodes + "node.id=4\nprocess.roles=broker\nlisteners=PLAINTEXT://:9092\n"
                     "security.inter.broker.protocol=PLAINTEXT\n",
         [](const auto& c) { return c.cluster.to_controllers->tls && !c.cluster.to_brokers->tls; }},
        {"a chart with a login for each listener",
         kSaslNodes,
         [](const auto& c) {
             return c.cluster.to_brokers->login->user == "inter" &&
                    c.cluster.to_controllers->login->password == "two";
         }},
        {"the same with ACLs",
         kSaslNodes + kAuthorizer + "super.users=User:inter;User:control\n",
         [](const auto& c) { return c.authorizer.enabled && !c.cluster.trusts_node_listeners; }},
        {"ACLs and a plaintext controller listener",
         kSaslNodes + kAuthorizer + "super.users=User:inter;User:ANONYMOUS\n" +
             "listener.security.protocol.map=CLIENT:SASL_PLAINTEXT,INTERNAL:SASL_PLAINTEXT\n",
         [](const auto& c) { return !c.cluster.to_controllers->login; }},
        {"key stores without host names",
         kTlsNodes,
         [](const auto& c) { return !c.cluster.to_brokers->tls->verifies_host_name; }},
    };
}

TEST(KafkaFiles, MeanWhatTheyMeanInKafka) {
    for (const auto& files : {single_nodes(), clusters()}) {
        for (const Accepted& file : files) {
            const auto config = read_file(file.text);
            EXPECT_TRUE(config && file.holds(*config))
                << file.style << ": " << (config ? "another meaning" : config.error().detail());
        }
    }
}

TEST(KafkaFiles, ThatCannotWorkAreRefusedWithTheFix) {
    const std::string jaas = "listener.name.internal.plain.sasl.jaas.config=M required ";
    for (const auto& [text, fix] : std::vector<std::pair<std::string, std::string>>{
             {kThreeNodes + "cluster.id=\n", "kafka-storage format"},
             {kThreeNodes + "cluster.id=two words\n", "without spaces"},
             {kThreeNodes + "listeners=PLAINTEXT://:9092\n", "has no listener CONTROLLER"},
             {kThreeNodes + "super.users=User:admin\n", "User:ANONYMOUS to broker.principals"},
             {kThreeNodes + kAuthorizer, "authenticate them"},
             {kThreeNodes + kAuthorizer + "super.users=User:ANONYMOUS\n", "plain listener"},
             {kThreeNodes + "broker.heartbeat.interval.ms=2000\nbroker.session.timeout.ms=3000\n",
              "at least twice"},
             {kSaslNodes + kAuthorizer + "super.users=User:inter\n", "User:control"},
             {kSaslNodes + "sasl.mechanism.controller.protocol=GSSAPI\n", "set it to PLAIN"},
             {kSaslNodes + jaas + "user_a=b;\n", "username="},
             {kSaslNodes + jaas + "username=a password=hunter2 user_a=c;\n", "option user_a"},
             {kSaslNodes + "listener.name.client.sasl.enabled.mechanisms=PLAIN\n", "JAAS file"},
             {kSaslNodes +
                  "listener.name.internal.plain.sasl.server.callback.handler.class=my.Ldap\n",
              "Java class"},
             {kTlsNodes + "ssl.truststore.location=\n", "verify the other nodes"},
             {kTlsNodes + "ssl.keystore.type=JCEKS\n", "use PKCS12"},
             {kTlsNodes + "ssl.keystore.key=hunter2\n", "name a PEM file"},
             {kTlsNodes + kAuthorizer + "ssl.client.auth=required\n", "list the subjects"},
         }) {
        const auto config = read_file(text);
        ASSERT_FALSE(config) << fix;
        EXPECT_THAT(config.error().detail(), testing::HasSubstr(fix));
        EXPECT_THAT(config.error().detail(), testing::Not(testing::HasSubstr("hunter2")));
    }
}

}  // namespace
}  // namespace sealane::broker
