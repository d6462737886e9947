// KIP-1242: a client names the cluster and the node that it expects at an address.

#include "common/kafka/messages/api_versions.hpp"
#include "tests/unit/broker/app/broker_fixture.hpp"

namespace sealane::broker {
namespace {

class ExpectedBrokerTest : public BrokerTest {
 protected:
    static Task<ErrorCode> expect_node(
        RawClient& raw, std::string cluster, std::int32_t node, const char* client_id = "app"
    ) {
        constexpr std::int16_t kVersion = 5;
        kafka::ApiVersionsRequest request;
        request.client_software_name = "apache-kafka-java";
        request.client_software_version = "4.4.0";
        request.cluster_id = std::move(cluster);
        request.node_id = BrokerId(node);
        co_await raw.send(RawClient::frame_of(request, kVersion, 1, client_id));
        co_return (co_await raw.answer<kafka::ApiVersionsRequest>(kVersion, 1)).error_code;
    }
};

TEST_F(ExpectedBrokerTest, AClientThatMeantAnotherBrokerIsAnsweredAndDisconnected) {
    with_broker([this](Broker& broker) -> Task<void> {
        const std::string cluster = broker.services().cluster_id;
        for (const auto& [expected, node] : {std::pair{cluster, 2}, {"another", 1}}) {
            RawClient raw = co_await client(broker);
            EXPECT_EQ(co_await expect_node(raw, expected, node), ErrorCode::kRebootstrapRequired);
            EXPECT_TRUE(co_await raw.closed_by_broker());
        }
    });
    EXPECT_EQ(sink_.count("connection closed after its response"), 2U);
    expect_no_warnings();
}

TEST_F(ExpectedBrokerTest, AClientIdDoesNotMakeANodeOnAListenerForClients) {
    ListenerConfig clients = config_.listeners.front();
    clients.name = "clients";
    config_.listeners.push_back(clients);
    with_broker([this](Broker& broker) -> Task<void> {
        RawClient raw = co_await RawClient::connect(world_, broker.endpoint("clients"));
        EXPECT_EQ(
            co_await expect_node(raw, "another", 1, "broker-gateway"),
            ErrorCode::kRebootstrapRequired
        );
        EXPECT_TRUE(co_await raw.closed_by_broker());
    });
}

TEST_F(ExpectedBrokerTest, AClientThatMeantThisBrokerStaysConnected) {
    with_broker([this](Broker& broker) -> Task<void> {
        RawClient raw = co_await client(broker);
        EXPECT_EQ(co_await expect_node(raw, broker.services().cluster_id, 1), ErrorCode::kNone);
        co_await make_topic(raw, "orders");
    });
}

TEST_F(ExpectedBrokerTest, ANodeKeepsTheConnectionOnWhichItLookedForAnotherNode) {
    with_broker([this](Broker& broker) -> Task<void> {
        const std::string cluster = broker.services().cluster_id;
        for (const char* peer : {"broker-3", "sealane-node-3"}) {
            RawClient raw = co_await client(broker);
            EXPECT_EQ(co_await expect_node(raw, cluster, 2, peer), ErrorCode::kRebootstrapRequired);
            EXPECT_EQ(co_await expect_node(raw, cluster, 1, peer), ErrorCode::kNone);
        }
    });
}

}  // namespace
}  // namespace sealane::broker
