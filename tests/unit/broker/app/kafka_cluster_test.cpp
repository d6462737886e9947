// Clusters whose nodes are configured by server.properties files, as they would be for Kafka.

#include "broker/api/configs/loggers.hpp"
#include "broker/api/rights.hpp"
#include "broker/app/config_file.hpp"
#include "common/base/endian.hpp"
#include "common/base/text.hpp"
#include "common/kafka/messages/api_table.hpp"
#include "common/kafka/messages/api_versions.hpp"
#include "common/kafka/messages/cluster.hpp"
#include "common/kafka/messages/frame.hpp"
#include "common/kafka/messages/metadata.hpp"
#include "common/kafka/messages/mirror_promote.hpp"
#include "tests/unit/broker/app/operated_cluster.hpp"

#include <algorithm>

namespace sealane::broker {
namespace {

constexpr std::uint16_t kControllerPort = 9093;
constexpr std::string_view kCertificates =
    "ssl.client.auth=required\nssl.keystore.location=node\nssl.truststore.location=ca\n";

class KafkaCluster : public OperatedCluster {
 protected:
    // One node for each list of roles; those with the role controller vote.
    void configure(const std::vector<std::string>& roles, std::string_view more_lines) {
        make(roles.size());
        std::string voters;
        for (std::size_t i = 0; i < roles.size(); ++i) {
            if (!roles[i].contains("controller")) continue;
            voters += concat(voters.empty() ? "" : ",", i + 1, "@", host(i), ":9093");
        }
        for (std::size_t i = 0; i < roles.size(); ++i) {
            std::string listeners;
            if (roles[i].contains("broker")) listeners = "BROKER://" + host(i) + ":9092,";
            if (roles[i].contains("controller")) listeners += "CONTROLLER://" + host(i) + ":9093";
            const std::string text = concat(
                concat("node.id=", i + 1, "\nprocess.roles=", roles[i], "\nlisteners=", listeners),
                concat(
                    "\ncontroller.quorum.voters=", voters, "\ncontroller.listener.names=CONTROLLER"
                ),
                "\ninter.broker.listener.name=BROKER\nlog.dirs=/data\n",
                "listener.security.protocol.map=BROKER:PLAINTEXT,CONTROLLER:PLAINTEXT\n",
                "cluster.id=MkU3OEVBNTcwNTJENDM2Qk\n",
                more_lines
            );
            auto config = parse_broker_config(text, "server.properties", host(i));
            ASSERT_TRUE(config) << config.error().to_string();
            nodes_[i]->config = *std::move(config);
        }
    }
    void configure_three(std::string_view more_lines) {
        configure(std::vector<std::string>(3, "broker,controller"), more_lines);
    }
    // Replication, and a change of leader and of controller.
    void expect_a_working_cluster() {
        ASSERT_NO_FATAL_FAILURE(start_nodes());
        ASSERT_NO_FATAL_FAILURE(create("orders", {{2, 3, 1}}));
        write("orders", 3);
        for (std::size_t victim = 1; victim < nodes_.size(); ++victim) {
            kill(victim);
            ASSERT_TRUE(run_until([&] { return victim > 2 || in_sync("orders") == 2; }));
            write("orders", 1);
            start(victim);
            wait_serving(victim);
            ASSERT_TRUE(run_until([&] { return in_sync("orders") == 3; }));
        }
    }
    void log_in_as(SaslMechanism mechanism, std::string user) {
        client_.sasl = {mechanism, std::move(user), "", "secret", true};
    }
    bool is_offered(const runtime::Endpoint& at, const PeerOptions& as, kafka::ApiKey key) {
        kafka::ApiVersionsRequest request;
        request.client_software_name = request.client_software_version = "test";
        const auto answer = ask_at(at, as, request);
        EXPECT_TRUE(answer);
        return answer && std::ranges::any_of(answer->api_keys, [key](const auto& api) {
                   return kafka::ApiKey{api.api_key} == key;
               });
    }
    // Sends the request though ApiVersions does not offer it. True if the node answers it.
    template <class Request>
    bool answers_anyway(const runtime::Endpoint& at, const Request& request, std::int16_t version) {
        bool answered = false;
        run([&]() -> runtime::Task<void> {
            const Instant deadline = client_world_.now() + 20s;
            auto stream = *co_await client_world_.network().connect(at, std::nullopt, deadline);
            const auto key = static_cast<std::int16_t>(kafka::ApiTraits<Request>::kKey);
            const BufferSlice header = *kafka::request_header_bytes(key, version, {1, "test"});
            const BufferSlice body = *kafka::encode(request, version);
            MutableBuffer length(4);
            store_be(length.data(), static_cast<std::int32_t>(header.size() + body.size()));
            BufferChain frame(std::move(length).freeze());
            frame.append(header);
            frame.append(body);
            EXPECT_TRUE(co_await stream->write(frame, deadline));
            std::array<std::byte, 4> reply{};
            answered = (co_await runtime::read_exactly(*stream, reply, deadline)).has_value();
            stream->close();
        });
        return answered;
    }
};

TEST_F(KafkaCluster, ThreePlaintextNodesFormACluster) {
    configure_three("");
    ASSERT_NO_FATAL_FAILURE(expect_a_working_cluster());
    const auto seen = ask(0, kafka::MetadataRequest{});
    EXPECT_EQ(seen.cluster_id, "MkU3OEVBNTcwNTJENDM2Qk");
    ASSERT_EQ(seen.brokers.size(), 3U);
    EXPECT_EQ(seen.brokers[0].port, kPort);
    // Clients share the listener with the nodes, and are not treated as nodes.
    EXPECT_FALSE(is_offered({host(0), kPort, ""}, client_, kafka::ApiKey::kBrokerHeartbeat));
}

TEST_F(KafkaCluster, ControllersAndBrokersMayBeSeparateNodes) {
    configure({"broker", "broker", "broker", "controller", "controller", "controller"}, "");
    expect_a_working_cluster();
}

TEST_F(KafkaCluster, TheControllerListenerServesNoRecords) {
    configure_three(
        concat(kCertificates, "listener.security.protocol.map=BROKER:SSL,CONTROLLER:PLAINTEXT\n")
    );
    client_.tls = runtime::TlsIdentity{"test", "ca", "client", "client"};
    ASSERT_NO_FATAL_FAILURE(expect_a_working_cluster());
    const runtime::Endpoint open{host(leader("orders")), kControllerPort, ""};
    const Offset end = replica(leader("orders"), "orders")->log_end();
    EXPECT_FALSE(answers_anyway(open, produce_request("orders", 10), 9));
    EXPECT_FALSE(answers_anyway(open, fetch_request("orders", Offset(0)), 12));
    EXPECT_FALSE(answers_anyway(open, kafka::MetadataRequest{}, 12));
    EXPECT_TRUE(answers_anyway(open, kafka::ApiVersionsRequest{}, 0));
    EXPECT_EQ(replica(leader("orders"), "orders")->log_end(), end);

    // A peer that is accepted as a node gets none there either.
    const PeerOptions node{.client_id = concat(kNodeClientId, 9), .tls = std::nullopt};
    auto as_replica = fetch_request("orders", Offset(0));
    as_replica.replica_state.replica_id = BrokerId(1);
    EXPECT_FALSE(ask_at(open, node, as_replica));
    EXPECT_TRUE(is_offered(open, node, kafka::ApiKey::kVote));
    for (const auto key :
         {kafka::ApiKey::kProduce, kafka::ApiKey::kWriteTxnMarkers, kafka::kMirrorPromoteApi})
        EXPECT_FALSE(is_offered(open, node, key)) << kafka::name_of(key);

    kafka::DescribeClusterRequest controllers;
    controllers.endpoint_type = 2;
    const auto listed = ask_at(open, node, controllers);
    ASSERT_TRUE(listed);
    ASSERT_EQ(listed->brokers.size(), 3U);
    EXPECT_EQ(listed->brokers[2].port, kControllerPort);
}

TEST_F(KafkaCluster, NodesLogInWithPlainAndOtherUsersAreNoNodes) {
    const std::string jaas = R"(.plain.sasl.jaas.config=PlainLoginModule required )"
                             R"(username="admin" password="secret" user_admin="secret" )"
                             R"(user_alice="secret";)"
                             "\n";
    configure_three(concat(
        "listener.security.protocol.map=BROKER:SASL_PLAINTEXT,CONTROLLER:SASL_PLAINTEXT\n",
        "sasl.enabled.mechanisms=PLAIN\nsasl.mechanism.inter.broker.protocol=PLAIN\n",
        "sasl.mechanism.controller.protocol=PLAIN\nsuper.users=User:admin\n",
        "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer\n",
        concat("listener.name.broker", jaas, "listener.name.controller", jaas)
    ));
    log_in_as(SaslMechanism::kPlain, "admin");
    ASSERT_NO_FATAL_FAILURE(expect_a_working_cluster());
    const runtime::Endpoint at{host(0), kControllerPort, ""};
    client_.client_id = concat(kNodeClientId, 9);
    EXPECT_TRUE(is_offered(at, client_, kafka::ApiKey::kVote));
    log_in_as(SaslMechanism::kPlain, "alice");
    EXPECT_FALSE(is_offered(at, client_, kafka::ApiKey::kVote));
    client_.sasl->secret = "guessed";
    EXPECT_FALSE(ask_at(at, client_, kafka::ApiVersionsRequest{}));
    client_.sasl.reset();
    EXPECT_FALSE(is_offered(at, client_, kafka::ApiKey::kVote));
}

TEST_F(KafkaCluster, NodesLogInWithScramBeforeAnyCredentialIsStored) {
    configure_three(
        "listener.security.protocol.map=BROKER:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT\n"
        "sasl.enabled.mechanisms=SCRAM-SHA-256\n"
        "sasl.mechanism.inter.broker.protocol=SCRAM-SHA-256\n"
        "listener.name.broker.scram-sha-256.sasl.jaas.config=ScramLoginModule required "
        "username=admin password=secret;\n"
    );
    log_in_as(SaslMechanism::kScramSha256, "admin");
    ASSERT_NO_FATAL_FAILURE(start_nodes());
    ASSERT_NO_FATAL_FAILURE(create("orders", {{2, 3, 1}}));
    write("orders", 1);
    EXPECT_EQ(in_sync("orders"), 3U);
}

TEST_F(KafkaCluster, WithNamedPrincipalsAClientIdMakesNobodyANode) {
    configure_three(concat(
        kCertificates,
        "listener.security.protocol.map=BROKER:SSL,CONTROLLER:SSL\nbroker.principals=User:CN=node\n"
    ));
    ASSERT_NO_FATAL_FAILURE(start_nodes());
    client_.client_id = concat(kNodeClientId, 9);
    client_.tls = runtime::TlsIdentity{"test", "ca", "client", "client"};
    EXPECT_FALSE(is_offered({host(0), kControllerPort, ""}, client_, kafka::ApiKey::kVote));
}

TEST_F(KafkaCluster, EachBrokerAnswersForItsOwnLoggers) {
    configure_three("");
    start_nodes();
    for (std::size_t i = 0; i < 3; ++i) {
        kafka::IncrementalAlterConfigsRequest request;
        request.validate_only = true;  // the levels of a simulated process are fixed
        for (const char* name : {"1", "2", "3"}) {
            auto& resource = request.resources.emplace_back();
            resource.resource_type = kLoggerResource;
            resource.resource_name = name;
            resource.configs.push_back({"root", 0, "DEBUG"});
        }
        const auto answer = ask(i, request);
        for (std::size_t named = 0; named < 3; ++named)
            EXPECT_EQ(answer.responses.at(named).error_code == ErrorCode::kNone, named == i);
    }
}

TEST_F(KafkaCluster, AnotherClusterIdDoesNotOpenTheDirectory) {
    configure({"broker,controller"}, "cluster.id=local-test-cluster\n");
    start_nodes();
    EXPECT_EQ(ask(0, kafka::MetadataRequest{}).cluster_id, "local-test-cluster");
    stop(0);
    start_nodes();
    stop(0);
    nodes_[0]->config.cluster_id = "other-test-cluster";
    start(0);
    ASSERT_TRUE(run_until([&] { return nodes_[0]->started.has_value(); }));
    ASSERT_FALSE(*nodes_[0]->started);
    EXPECT_EQ(nodes_[0]->started->error().code(), ErrorCode::kBadConfig);
}

}  // namespace
}  // namespace sealane::broker
