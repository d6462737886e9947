// Kafka's own server.properties as a broker's file.

#include "broker/app/config_file.hpp"
#include "broker/config/per_group_settings.hpp"

#include <gtest/gtest.h>

namespace sealane::broker {
namespace {

// The shape of the file that Kafka ships for a node that is broker and controller.
constexpr std::string_view kShipped = R"(# comment
process.roles=broker,controller
node.id=1
controller.quorum.bootstrap.servers=localhost:9093
listeners=PLAINTEXT://:9092,CONTROLLER://:9093
inter.broker.listener.name=PLAINTEXT
advertised.listeners=PLAINTEXT://localhost:9092,CONTROLLER://localhost:9093
controller.listener.names=CONTROLLER
listener.security.protocol.map=CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,SSL:SSL
num.network.threads=3
socket.send.buffer.bytes=102400
socket.request.max.bytes=104857600
log.dirs=/tmp/kraft-combined-logs
num.partitions=2
offsets.topic.replication.factor=1
share.coordinator.state.topic.replication.factor=1
transaction.state.log.replication.factor=1
log.retention.hours=24
log.segment.bytes=1073741824
)";

BrokerConfig read(const std::string& text) {
    auto config = parse_broker_config(text, "server.properties", "this.host");
    EXPECT_TRUE(config.has_value()) << config.error().to_string();
    return config.value_or(BrokerConfig{});
}

std::string complaint(const std::string& text) {
    const auto config = parse_broker_config(text, "server.properties", "this.host");
    EXPECT_FALSE(config.has_value()) << text;
    return config ? std::string() : config.error().detail();
}

std::string with(std::string_view line) {
    return std::string(kShipped) + std::string(line) + "\n";
}

TEST(ServerProperties, TheFileThatKafkaShipsIsRead) {
    const BrokerConfig config = read(std::string(kShipped));
    EXPECT_EQ(config.node_id, BrokerId(1));
    EXPECT_EQ(config.log_dir, "/tmp/kraft-combined-logs");
    ASSERT_EQ(config.listeners.size(), 2U);
    EXPECT_EQ(config.listeners[0].name, "PLAINTEXT");
    EXPECT_EQ(config.listeners[0].address.to_string(), "[::]:9092");
    EXPECT_EQ(config.listeners[0].advertised->to_string(), "localhost:9092");
    EXPECT_EQ(config.inter_broker_listener().name, "PLAINTEXT");
    EXPECT_EQ(config.topic_defaults.retention_ms, 24LL * 3600 * 1000);
    EXPECT_EQ(config.num_partitions, 2);
    EXPECT_EQ(
        config.ignored_keys,
        (std::vector<std::string>{
            "num.network.threads",
            "socket.send.buffer.bytes",
            "share.coordinator.state.topic.replication.factor"
        })
    );
}

TEST(ServerProperties, TheFinerNameGoesBeforeTheCoarser) {
    const BrokerConfig config = read(with("log.retention.minutes=5\nlog.retention.ms=70000"));
    EXPECT_EQ(config.topic_defaults.retention_ms, 70'000);
    EXPECT_EQ(read(with("log.retention.minutes=5")).topic_defaults.retention_ms, 300'000);
    EXPECT_EQ(read(with("log.retention.hours=-1")).topic_defaults.retention_ms, -1);
    EXPECT_EQ(read(with("log.roll.hours=2")).topic_defaults.segment_ms, 7'200'000);
}

TEST(ServerProperties, NoLimitIsTheMostThereIs) {
    const BrokerConfig config = read(with(
        "log.cleaner.io.max.bytes.per.second=1.7976931348623157E308\nqueued.max.request.bytes=-1"
    ));
    EXPECT_EQ(config.cleaner.io_bytes_per_second, INT64_MAX);
    EXPECT_EQ(config.limits.in_flight_bytes, ServerLimits{}.in_flight_bytes);
    EXPECT_FALSE(complaint(with("queued.max.request.bytes=5")).empty());
}

TEST(ServerProperties, WithoutAnAddressClientsAreToldThisHost) {
    const BrokerConfig config = read("node.id=1\nlog.dirs=/tmp/x\n");
    ASSERT_EQ(config.listeners.size(), 1U);
    EXPECT_EQ(config.listeners[0].address.to_string(), "[::]:9092");
    EXPECT_EQ(config.listeners[0].advertised->to_string(), "this.host:9092");
}

TEST(ServerProperties, AListenersOwnKeysOverrideTheGeneralOnes) {
    const BrokerConfig config = read(
        "node.id=1\nlog.dirs=/tmp/x\nlisteners=SSL://10.0.0.1:9093,OUT://10.0.0.1:9094\n"
        "listener.security.protocol.map=SSL:SSL,OUT:SASL_SSL\n"
        "security.inter.broker.protocol=SSL\nssl.client.auth=required\n"
        "ssl.keystore.location=/etc/own.jks\nssl.keystore.password=one\nssl.key.password=two\n"
        "ssl.truststore.location=/etc/ca.jks\nssl.truststore.password=three\n"
        "listener.name.out.ssl.keystore.location=/etc/public.p12\n"
        "listener.name.out.sasl.enabled.mechanisms=PLAIN,SCRAM-SHA-512\n"
        "listener.name.out.plain.sasl.jaas.config=M required user_alice=\"a b;\" user_bob=c;\n"
        "listener.name.out.connections.max.reauth.ms=60000\n"
    );
    using Auth = runtime::TlsIdentity::ClientAuth;
    const runtime::TlsIdentity expected{
        "SSL",
        "/etc/ca.jks",
        "/etc/own.jks",
        "/etc/own.jks",
        Auth::kRequired,
        "",
        "one",
        "two",
        "three"
    };
    EXPECT_EQ(config.listeners.at(0).tls, expected);
    const ListenerConfig& out = config.listeners.at(1);
    ASSERT_TRUE(out.tls && out.sasl);
    EXPECT_EQ(out.tls->key_file, "/etc/public.p12");
    EXPECT_EQ(out.tls->client_auth, Auth::kNone) << "the general key is not for SASL_SSL";
    EXPECT_EQ(out.sasl->mechanisms.size(), 2U);
    EXPECT_EQ(out.sasl->max_reauth, 1min);
    const std::map<std::string, std::string> users{{"alice", "a b;"}, {"bob", "c"}};
    EXPECT_EQ(out.sasl->passwords.at(SaslMechanism::kPlain), users);
    EXPECT_TRUE(config.ignored_keys.empty());
}

TEST(ServerProperties, ReferencesAreResolvedAndDataUnderTheirTextIsNotLeftBehind) {
    const std::string text = with(
        "config.providers=env\nlog.dirs=${env:DATA}/kafka\n"
        "config.providers.env.class=org.apache.kafka.common.config.provider.EnvVarConfigProvider"
    );
    config::ProviderSources sources;
    sources.environment = [](const std::string&) { return "/srv"; };
    EXPECT_EQ(parse_broker_config(text, "s.properties", "h", sources)->log_dir, "/srv/kafka");
    sources.read_file = [](const std::string& path) -> Result<std::string> {
        if (path == "${env:DATA}/kafka/meta.properties") return "version=1";
        return fail(ErrorCode::kNotFound);
    };
    const auto refused = parse_broker_config(text, "s.properties", "h", sources);
    ASSERT_FALSE(refused);
    EXPECT_NE(refused.error().detail().find("holds data"), std::string::npos);
}

TEST(ServerProperties, WhatWouldChangeAPromiseIsRefused) {
    for (const auto& [line, part] : std::vector<std::pair<std::string, std::string>>{
             {"controller.quorum.bootstrap.servers=other:9093", "cluster.id is needed"},
             {"remote.log.storage.system.enable=true", "needs sealane.tier.url"},
             {"create.topic.policy.class.name=com.example.Policy", "Java"},
             {"zookeeper.connect=zk:2181", "ZooKeeper"},
             {"listener.name.plaintext.max.connections=5", "for a single listener"},
             {"listener.name.plaintext.principal.builder.class=com.example.Builder", "Java"},
             {"listener.security.protocol.map=PLAINTEXT:SASL_PLAINTEXT", "GSSAPI"},
             {"listener.security.protocol.map=PLAINTEXT:SSL", "ssl.keystore.location"},
             {"inter.broker.listener.name=CONTROLLER", "serves no records"},
             {"log.dirs=${env:DATA}", "set the environment variable DATA"},
             {"log.dirs=${file:/etc/paths:data}", "config.providers.file.class"},
             {"sealane.broker.drain=true", "at run time"},
             {"listeners=LAN://10.0.0.1:9092", "listener.security.protocol.map"},
             {"listeners=10.0.0.1:9092", "NAME://host:port"},
             {"advertised.listeners=PLAINTEXT://0.0.0.0:9092", "every address"},
             {"advertised.listeners=OTHER://host:9092", "no listener OTHER"},
             {"log.dirs=/a,/b,/a/", "which overlap"},
             {"log.retention.ms=soon", "milliseconds"},
         }) {
        const std::string said = complaint(with(line));
        EXPECT_NE(said.find(part), std::string::npos) << line << ": " << said;
        EXPECT_TRUE(said.starts_with("server.properties")) << said;
    }
    EXPECT_EQ(read(with("sealane.tier.url=/tier")).tier.store.url, "/tier");
    EXPECT_TRUE(read(with("remote.log.storage.system.enable=false")).log_dir.starts_with("/tmp"));
}

// Version 0.4.0 accepted every one of these lines.
TEST(ServerProperties, AnInvalidValueOfAFormerlyIgnoredKeyIsAWarning) {
    for (const std::string_view line :
         {"group.share.delivery.count.limit=20",
          "group.share.max.size=many",
          "group.share.session.timeout.ms=3000",
          "group.share.min.session.timeout.ms=70000",
          "remote.log.storage.system.enable=",
          "log.local.retention.ms=",
          "log.local.retention.ms=-3",
          "remote.log.manager.task.interval.ms=0",
          "remote.log.manager.copy.max.bytes.per.second=-1"}) {
        const BrokerConfig config = read(with(line));
        ASSERT_EQ(config.ignored_values.size(), 1U) << line;
        EXPECT_TRUE(config.ignored_values[0].contains(line.substr(0, line.find('=')))) << line;
        EXPECT_EQ(config.group_share.delivery_limit.value, 5) << line;
        EXPECT_EQ(config.group_share.session_timeout_ms.value, 45'000) << line;
        EXPECT_EQ(config.group_share.session_timeout_ms.least, 45'000) << line;
        EXPECT_EQ(config.topic_defaults.local_retention_ms, -2) << line;
    }
    const std::string said = complaint(with("sealane.tier.url=/tier\nlog.local.retention.ms=-3"));
    EXPECT_TRUE(said.contains("log.local.retention.ms")) << said;
}

TEST(ServerProperties, ADefaultForShareGroupsMayLieOutsideTheBoundsOfAGroup) {
    const BrokerConfig config = read(
        with("group.share.partition.max.record.locks=10000\ngroup.share.session.timeout.ms=30000")
    );
    EXPECT_TRUE(config.ignored_values.empty());
    const ShareSettings settings = share_settings(config, {});
    EXPECT_EQ(settings.max_locks, 10'000);
    EXPECT_EQ(settings.timeouts.session_ms, 30'000);
    EXPECT_FALSE(checked_group_value(config, "share.session.timeout.ms", "20000").has_value());
}

// YAML stays strict, and takes Kafka's listeners too.
TEST(ServerProperties, YamlMayWriteListenersAsKafka) {
    const auto config = parse_broker_config(
        "node.id: 1\nlog.dirs: /tmp/x\nlisteners: PLAINTEXT://127.0.0.1:9092\nnum.io.threads: 8\n"
        "log.local.retention.hours: 1\n",
        "b.yaml"
    );
    ASSERT_TRUE(config.has_value()) << config.error().to_string();
    EXPECT_EQ(config->listeners.at(0).address.to_string(), "127.0.0.1:9092");
    EXPECT_EQ(
        config->ignored_keys,
        (std::vector<std::string>{"num.io.threads", "log.local.retention.hours"})
    );
}

}  // namespace
}  // namespace sealane::broker
