// Who has the rights of nodes and mirrors: whoever shows a certificate, or comes by a plain
// listener whose users are trusted; never a password or token, whatever name it proves.

#include "broker/api/local_call.hpp"
#include "common/kafka/messages/api_table.hpp"
#include "common/kafka/messages/api_versions.hpp"
#include "common/kafka/messages/brokers.hpp"
#include "common/kafka/messages/fetch.hpp"
#include "common/kafka/messages/frame.hpp"
#include "common/kafka/messages/mirror.hpp"
#include "common/kafka/messages/mirror_append.hpp"
#include "common/kafka/messages/mirror_promote.hpp"
#include "common/kafka/messages/sasl.hpp"
#include "tests/unit/broker/app/access_fixture.hpp"

#include <fstream>
#include <set>

namespace sealane::broker {
namespace {

class NodeRightsTest : public AccessTest {
 protected:
    NodeRightsTest() {
        config_.sasl_limits.failure_delay = 1ms;
        config_.cluster.broker_principals = {"User:node"};
        config_.mirror_principals = {"User:mirror"};
        config_.super_users = {"User:admin"};
        ListenerConfig listener;
        listener.name = "sasl";
        listener.address.host = "127.0.0.1";
        listener.sasl.emplace().mechanisms = {SaslMechanism::kPlain};
        listener.sasl->plain_users_file = directory_ + "/users";
        config_.listeners.push_back(listener);
        std::ofstream(directory_ + "/users") << "node plain:secret\nmirror plain:secret\n"
                                                "admin plain:secret\nbob plain:secret\n";
        std::filesystem::permissions(directory_ + "/users", std::filesystem::perms(0600));
    }
    Task<RawClient> by_password(Broker& broker, std::string user, std::string password = "secret") {
        RawClient raw = co_await RawClient::connect(world_, broker.endpoint("sasl"));
        kafka::SaslHandshakeRequest handshake;
        handshake.mechanism = "PLAIN";
        EXPECT_EQ((co_await raw.call(handshake, 1)).error_code, ErrorCode::kNone);
        const std::string zero(1, '\0');
        kafka::SaslAuthenticateRequest proof;
        proof.auth_bytes = BufferSlice::copy_of(zero + user + zero + password);
        const auto answer = co_await raw.call(proof, 2);
        EXPECT_EQ(answer.error_code == ErrorCode::kNone, password == "secret");
        co_return raw;
    }
    static Task<std::set<std::int16_t>> apis_of(RawClient& raw) {
        kafka::ApiVersionsRequest request;
        request.client_software_name = request.client_software_version = "test";
        std::set<std::int16_t> keys;
        for (const auto& api : (co_await raw.call(request, 3)).api_keys) keys.insert(api.api_key);
        co_return keys;
    }
    static bool has(const std::set<std::int16_t>& keys, kafka::ApiKey key) {
        return keys.contains(static_cast<std::int16_t>(key));
    }
    static kafka::FetchRequest fetch_as_replica(std::int16_t version) {
        kafka::FetchRequest request;
        (version >= 15 ? request.replica_state.replica_id : request.replica_id) = BrokerId(1);
        auto& topic = request.topics.emplace_back();
        if (version < 13) topic.topic = "orders";
        topic.partitions.emplace_back().partition = PartitionId(3);
        return request;
    }
};

TEST_F(NodeRightsTest, APasswordGivesNoneOfThem) {
    with_broker([this](Broker& broker) -> Task<void> {
        for (const std::string user : {"node", "mirror", "bob"}) {
            RawClient raw = co_await by_password(broker, user);
            const auto keys = co_await apis_of(raw);
            EXPECT_TRUE(has(keys, kafka::ApiKey::kProduce)) << user;
            for (const kafka::ApiKey key :
                 {kafka::ApiKey::kBrokerHeartbeat,
                  kafka::ApiKey::kWriteTxnMarkers,
                  kafka::kMirrorAppendApi,
                  kafka::kAlterMirrorLinkApi,
                  kafka::kMirrorPromoteApi}) {
                EXPECT_FALSE(has(keys, key)) << user << " " << kafka::name_of(key);
            }
            co_await raw.send(RawClient::frame_of(kafka::BrokerHeartbeatRequest{}, 1, 1));
            EXPECT_TRUE(co_await raw.closed_by_broker()) << user;
        }
    });
    EXPECT_EQ(
        sink_.count("a password or token gives no rights of nodes and mirrors: they need a "
                    "certificate"),
        2U
    );
}

TEST_F(NodeRightsTest, ASuperUserByPasswordDoesWhatToolsDo) {
    with_broker([this](Broker& broker) -> Task<void> {
        RawClient admin = co_await by_password(broker, "admin");
        co_await make_topic(admin, "orders");
        const auto keys = co_await apis_of(admin);
        EXPECT_TRUE(has(keys, kafka::ApiKey::kWriteTxnMarkers)) << "kafka-transactions --abort";
        EXPECT_TRUE(has(keys, kafka::kAlterMirrorLinkApi)) << "sealane link promote";
        EXPECT_FALSE(has(keys, kafka::ApiKey::kBrokerHeartbeat));
        EXPECT_FALSE(has(keys, kafka::kMirrorPromoteApi));
    });
}

TEST_F(NodeRightsTest, PlainListenersOfTrustedUsersGoOn) {
    config_.authorizer.enabled = false;
    config_.cluster.broker_principals = {"User:ANONYMOUS"};
    config_.mirror_principals = {"User:ANONYMOUS"};
    with_broker([this](Broker& broker) -> Task<void> {
        RawClient raw = co_await client(broker);
        const auto keys = co_await apis_of(raw);
        EXPECT_TRUE(has(keys, kafka::ApiKey::kBrokerHeartbeat));
        EXPECT_TRUE(has(keys, kafka::kMirrorAppendApi));
    });
}

TEST_F(NodeRightsTest, AReplicaWithoutThemIsToldSoInEveryVersion) {
    with_broker([this](Broker& broker) -> Task<void> {
        RawClient raw = co_await by_password(broker, "node");
        for (std::int16_t version = 4; version <= 17; ++version) {
            const auto answer = co_await raw.call(fetch_as_replica(version), version);
            EXPECT_EQ(
                answer.error_code,
                version < 7 ? ErrorCode::kNone : ErrorCode::kClusterAuthorizationFailed
            );
            const auto& partition = answer.responses.at(0).partitions.at(0);
            EXPECT_EQ(partition.partition_index, PartitionId(3));
            EXPECT_EQ(partition.error_code, ErrorCode::kTopicAuthorizationFailed) << version;
        }
    });
}

// A request that another node passes on has the rights of who sent it, and how they were proved.
TEST_F(NodeRightsTest, TheControllerKnowsAPasswordFromACertificate) {
    with_broker([this](Broker& broker) -> Task<void> {
        const auto create = [&](std::string topic, bool by_password) -> Task<ErrorCode> {
            constexpr std::int16_t kVersion = 7;
            kafka::CreateTopicsRequest inner;
            auto& wanted = inner.topics.emplace_back();
            wanted.name = std::move(topic);
            wanted.num_partitions = wanted.replication_factor = 1;
            kafka::DefaultPrincipalData principal{"User", "node", by_password};
            ByteWriter who;
            who.append(as_bytes(std::string_view("\0\0", 2)));
            who.append(kafka::encode(principal, 0)->view());
            ByteWriter data;
            data.append(kafka::request_header_bytes(
                            static_cast<std::int16_t>(kafka::ApiKey::kCreateTopics),
                            kVersion,
                            kafka::RequestTag{1, "test"}
            )
                            ->view());
            data.append(kafka::encode(inner, kVersion)->view());
            kafka::EnvelopeRequest envelope;
            envelope.request_data = std::move(data).freeze();
            envelope.request_principal = std::move(who).freeze();
            envelope.client_host_address = BufferSlice::copy_of("127.0.0.1:1");
            const LocalCaller node{broker.services().registry, BrokerId(2), world_};
            const auto answer = co_await local_call(node, envelope);
            EXPECT_TRUE(answer && answer->error_code == ErrorCode::kNone);
            if (!answer || !answer->response_data) co_return ErrorCode::kUnknownServerError;
            BufferSlice body = *answer->response_data;
            (void)kafka::take_response_header(body, kafka::ApiKey::kCreateTopics, kVersion);
            const auto made = kafka::decode<kafka::CreateTopicsResponse>(body, kVersion);
            co_return made ? made->topics.at(0).error_code : ErrorCode::kUnknownServerError;
        };
        EXPECT_EQ(co_await create("by.certificate", false), ErrorCode::kNone);
        EXPECT_EQ(co_await create("by.password", true), ErrorCode::kTopicAuthorizationFailed);
    });
}

TEST_F(NodeRightsTest, WhoMayAlterTheClusterCannotBecomeASuperUser) {
    with_broker([this](Broker& broker) -> Task<void> {
        co_await permit_cluster(broker, Op::kAlter);
        RawClient raw = co_await client(broker);
        kafka::AlterUserScramCredentialsRequest request;
        for (const char* user : {"admin", "carol"}) {
            auto& one = request.upsertions.emplace_back();
            one.name = user;
            one.mechanism = 1;
            one.iterations = 4096;
            one.salt = one.salted_password = BufferSlice::copy_of("0123456789");
        }
        std::map<std::string, ErrorCode> answers;
        for (const auto& one : (co_await raw.call(request, 0)).results)
            answers[one.user] = one.error_code;
        EXPECT_EQ(answers.size(), 2U);
        EXPECT_EQ(answers["admin"], ErrorCode::kClusterAuthorizationFailed);
        EXPECT_EQ(answers["carol"], ErrorCode::kNone);
        RawClient admin = co_await by_password(broker, "admin");
        request.upsertions.resize(1);
        EXPECT_EQ((co_await admin.call(request, 0)).results.at(0).error_code, ErrorCode::kNone);
    });
}

TEST_F(NodeRightsTest, FailedLoginsNameTheUser) {
    with_broker([this](Broker& broker) -> Task<void> {
        (void)co_await by_password(broker, "bob", "guessed");
    });
    const auto line = std::ranges::find(
        sink_.lines(), "authentication failed", &telemetry::MemoryLogSink::Line::event
    );
    ASSERT_NE(line, sink_.lines().end());
    EXPECT_EQ(line->module, "broker.audit");
    EXPECT_EQ(line->field("user"), "bob");
    EXPECT_EQ(line->to_string().find("guessed"), std::string::npos);
}

}  // namespace
}  // namespace sealane::broker
