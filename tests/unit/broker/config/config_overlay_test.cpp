// Settings from environment variables and --override.

#include "broker/app/config_file.hpp"

#include <gtest/gtest.h>

namespace sealane::broker {
namespace {

class ConfigFromEnvironment : public testing::Test {
 protected:
    Result<BrokerConfig> parse(const std::string& file = "") {
        config::ProviderSources sources;
        sources.environment = [this](const std::string& name) -> std::optional<std::string> {
            return variables_.contains(name) ? std::optional(variables_.at(name)) : std::nullopt;
        };
        sources.read_file = [this](const std::string& path) -> Result<std::string> {
            if (files_.contains(path)) return files_.at(path);
            return fail(ErrorCode::kNotFound, path);
        };
        return parse_broker_config(
            file, "input", "box", sources, {variables_, overrides_, mounts_}
        );
    }
    BrokerConfig good(const std::string& file = "") {
        auto config = parse(file);
        EXPECT_TRUE(config) << config.error().to_string();
        return config.value_or(BrokerConfig{});
    }
    bool is_refused_with(std::string_view words) {
        const auto config = parse();
        return !config && config.error().detail().contains(words);
    }

    Environment variables_;
    std::vector<std::string> overrides_;
    std::vector<std::string> mounts_;
    std::map<std::string, std::string> files_;
};

TEST_F(ConfigFromEnvironment, NothingGivesOneBroker) {
    const BrokerConfig config = good();
    EXPECT_EQ(config.node_id, BrokerId(1));
    EXPECT_EQ(config.log_dir, "/var/lib/sealane/broker");
    EXPECT_EQ(config.cluster_id, "");
    ASSERT_EQ(config.listeners.size(), 1U);
    EXPECT_EQ(config.listeners[0].address.to_string(), "0.0.0.0:9092");
    EXPECT_EQ(config.listeners[0].advertised, *runtime::Endpoint::parse("127.0.0.1:9092"));
}

TEST_F(ConfigFromEnvironment, TheDataGoesToKafkasVolumeUnlessItIsElsewhereAlready) {
    mounts_ = {"/", "/var/lib/sealane/broker", "/bitnami"};
    EXPECT_EQ(good().log_dir, "/bitnami/kafka/data");
    files_["/var/lib/sealane/broker/meta.properties"] = "node.id=1";
    EXPECT_EQ(good().log_dir, "/var/lib/sealane/broker");
    variables_["KAFKA_LOG_DIRS"] = "/data,";
    EXPECT_EQ(good().log_dir, "/data");
    variables_["KAFKA_LOG_DIRS"] = "/one,/one/two,";
    EXPECT_TRUE(is_refused_with("which overlap"));
}

TEST_F(ConfigFromEnvironment, EachSourceWinsOverTheWeakerOnes) {
    const std::string file = "num.partitions=2\n";
    EXPECT_EQ(good(file).num_partitions, 2);
    variables_["KAFKA_NUM_PARTITIONS"] = "3";
    EXPECT_EQ(good(file).num_partitions, 3);
    variables_["SEALANE_NUM_PARTITIONS"] = "4";
    EXPECT_EQ(good(file).num_partitions, 4);
    overrides_ = {"num.partitions=9", "num.partitions=${env:COUNT}"};
    variables_["COUNT"] = "5";
    EXPECT_EQ(good(file).num_partitions, 5);
}

TEST_F(ConfigFromEnvironment, AStrongerSourceWinsUnderAnyNameOfASetting) {
    const std::string file = "node.id=2\nlog.dirs=/a\nlog.retention.ms=5000\n";
    variables_ = {{"KAFKA_BROKER_ID", "3"}, {"KAFKA_LOG_RETENTION_HOURS", "1"}};
    EXPECT_EQ(good(file).node_id, BrokerId(3));
    EXPECT_EQ(good(file).topic_defaults.retention_ms, 3'600'000);
    variables_["KAFKA_NODE_ID"] = "4";
    variables_["KAFKA_LOG_RETENTION_MINUTES"] = "1";
    EXPECT_EQ(good(file).node_id, BrokerId(4));
    EXPECT_EQ(good(file).topic_defaults.retention_ms, 60'000);
    variables_["SEALANE_BROKER_ID"] = "5";
    EXPECT_EQ(good(file).node_id, BrokerId(5));
    overrides_ = {"log.dir=/b", "node.id=6", "broker.id=7"};
    EXPECT_EQ(good(file).log_dir, "/b");
    EXPECT_EQ(good(file).node_id, BrokerId(6));
}

TEST_F(ConfigFromEnvironment, AMalformedOverrideIsRefusedWithoutItsValue) {
    for (const char* text :
         {"ssl.keystore.password:hunter2", "ssl.keystore.password hunter2=", "hunter2", "=hunter2"
         }) {
        overrides_ = {text};
        EXPECT_TRUE(is_refused_with("write KEY=VALUE")) << text;
        EXPECT_FALSE(is_refused_with("hunter2")) << text;
    }
}

TEST_F(ConfigFromEnvironment, AMistypedKeyGetsASuggestion) {
    variables_ = {{"KAFKA_AUTHORISER_CLASS_NAME", "StandardAuthorizer"}};
    EXPECT_EQ(
        good().ignored_keys.at(0),
        "KAFKA_AUTHORISER_CLASS_NAME (did you mean 'authorizer.class.name'?)"
    );
    overrides_ = {"num.partitons=3"};
    EXPECT_TRUE(is_refused_with("did you mean 'num.partitions'?"));
}

TEST_F(ConfigFromEnvironment, AYamlFileIsNotRefusedForVariablesOfOtherPrograms) {
    variables_ = {
        {"SEALANE_SHARDS", "2"},
        {"KAFKA_PORT", "tcp://10.0.0.1:9092"},
        {"KAFKA_HEAP_OPTS", "-Xmx1G"}
    };
    const BrokerConfig config =
        good("node.id: 7\nlog.dir: /d\nlisteners: [{name: a, address: 'h:1'}]\n");
    EXPECT_EQ(config.limits.shards, 2);
    EXPECT_EQ(config.ignored_keys, std::vector<std::string>{"KAFKA_PORT"});
    EXPECT_FALSE(config.admin_address);
}

TEST_F(ConfigFromEnvironment, UnderscoresStandForDotsUnderscoresAndHyphens) {
    variables_ = {
        {"KAFKA_ADVERTISED_LISTENERS", "SASL_PLAINTEXT://h:9092"},
        {"KAFKA_SASL_ENABLED_MECHANISMS", "SCRAM-SHA-256"},
        {"KAFKA_LISTENER_NAME_SASL__PLAINTEXT_SCRAM___SHA___256_SASL_JAAS_CONFIG",
         "m required \\\n  username=\"u\" password=\"p\";"},
    };
    const ListenerConfig listener = good().listeners.at(0);
    EXPECT_EQ(listener.address.to_string(), "0.0.0.0:9092");
    EXPECT_EQ(
        listener.sasl.value_or(SaslConfig{}).passwords[SaslMechanism::kScramSha256]["u"], "p"
    );
}

TEST_F(ConfigFromEnvironment, NamesOfListenersAndMechanismsNeedNoExtraUnderscores) {
    variables_ = {
        {"KAFKA_ADVERTISED_LISTENERS", "SASL_PLAINTEXT://h:9092"},
        {"KAFKA_SASL_ENABLED_MECHANISMS", "PLAIN,SCRAM-SHA-256"},
        {"KAFKA_LISTENER_NAME_SASL_PLAINTEXT_PLAIN_SASL_JAAS_CONFIG", R"(m required user_a="b";)"},
        {"KAFKA_LISTENER_NAME_SASL_PLAINTEXT_SCRAM_SHA_256_SASL_JAAS_CONFIG",
         R"(m required username="u" password="p";)"},
    };
    auto passwords = good().listeners.at(0).sasl.value_or(SaslConfig{}).passwords;
    EXPECT_EQ(passwords[SaslMechanism::kPlain]["a"], "b");
    EXPECT_EQ(passwords[SaslMechanism::kScramSha256]["u"], "p");
}

TEST_F(ConfigFromEnvironment, AJaasFileGivesItsUsersButNotThoseInComments) {
    variables_ = {
        {"KAFKA_ADVERTISED_LISTENERS", "SASL_PLAINTEXT://h:9092"},
        {"KAFKA_SASL_ENABLED_MECHANISMS", "PLAIN"},
        {"KAFKA_OPTS", "-Xa -Djava.security.auth.login.config=/jaas.conf -Xb"},
    };
    EXPECT_TRUE(is_refused_with("KAFKA_OPTS: cannot read"));
    files_["/jaas.conf"] = R"(Client { a.PlainLoginModule required user_client="c"; };
        KafkaServer {
            a.PlainLoginModule required
            // user_old="o"
            /* user_older="o" */ user_app="a;//}";
        };)";
    const std::map<std::string, std::string> users{{"app", "a;//}"}};
    EXPECT_EQ(
        good().listeners.at(0).sasl.value_or(SaslConfig{}).passwords[SaslMechanism::kPlain], users
    );
}

TEST_F(ConfigFromEnvironment, StoresAndTheirPasswordsAreInTheSecretsDirectory) {
    variables_ = {
        {"KAFKA_ADVERTISED_LISTENERS", "SSL://h:9093"},
        {"KAFKA_SSL_KEYSTORE_FILENAME", "b.jks"},
        {"KAFKA_SSL_KEYSTORE_CREDENTIALS", "creds"},
    };
    files_["/etc/kafka/secrets/creds"] = "secret\n";
    const auto tls = good().listeners.at(0).tls.value_or(runtime::TlsIdentity{});
    EXPECT_EQ(tls.key_file, "/etc/kafka/secrets/b.jks");
    EXPECT_EQ(tls.key_store_password, "secret");
}

TEST_F(ConfigFromEnvironment, TheChecksOfAFileHold) {
    variables_ = {{"KAFKA_LOG_RETENTION_MS", "soon"}};
    EXPECT_TRUE(is_refused_with("log.retention.ms: 'soon' is wrong"));
    variables_ = {{"KAFKA_ZOOKEEPER_CONNECT", "zk:2181"}};
    EXPECT_TRUE(is_refused_with("no ZooKeeper"));
    variables_ = {{"KAFKA_CONTROLLER_QUORUM_BOOTSTRAP_SERVERS", "a:1,b:1,a:1"}};
    EXPECT_TRUE(is_refused_with("names a:1 twice"));
    variables_ = {};
    overrides_ = {"num.partitions"};
    EXPECT_TRUE(is_refused_with("write KEY=VALUE"));
}

}  // namespace
}  // namespace sealane::broker
