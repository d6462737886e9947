// Clients exhaust a limit, and nodes, mirrors and the command line are still served.

#include "common/kafka/messages/quotas.hpp"
#include "tests/unit/broker/replication/replication_fixture.hpp"

namespace sealane::broker {
namespace {

class ClientLimits : public ReplicationTest {
 protected:
    using ConnectionPtr = std::shared_ptr<client::Connection>;

    void SetUp() override {
        simulator_.set_shards(3);
        make(1);
        config().mirror_principals = {"User:ANONYMOUS"};
    }
    void TearDown() override {
        for (const ConnectionPtr& connection : open_) connection->close();
        run([&] { return tasks_.join(); });
        stop_asking();
    }
    BrokerConfig& config() { return nodes_[0]->config; }
    void start_broker() {
        start(0);
        wait_serving(0);
    }

    // Returns null if the broker refuses the connection.
    ConnectionPtr connect(const std::string& client_id) {
        ConnectionPtr opened;
        run([&]() -> runtime::Task<void> {
            const client::ConnectionSetup setup{
                client_world_, tasks_, {host(0), kPort, ""}, std::nullopt, {.client_id = client_id}
            };
            opened = (co_await client::Connection::open(setup, client_world_.now() + 20s))
                         .value_or(nullptr);
        });
        if (opened) open_.push_back(opened);
        return opened;
    }
    int connect_until_refused() {
        int count = 0;
        while (count < 200 && connect("app")) ++count;
        return count;
    }
    void expect_only_own_programs_to_connect() {
        for (int round = 0; round < 3; ++round)
            for (const char* id :
                 {"broker-2", "sealane-mirror-korea", "__pair_link", "sealane-cli"})
                EXPECT_TRUE(connect(id)) << id;
        EXPECT_FALSE(connect("app"));
        simulator_.run_for(5s);
        for (const ConnectionPtr& connection : open_) EXPECT_TRUE(connection->is_open());
    }

    // A fetch of about that size, which waits for that long.
    auto poll(const ConnectionPtr& connection, std::size_t kilobytes, Duration wait) {
        kafka::FetchRequest request = fetch(0, Offset(0));
        request.max_wait_ms = static_cast<std::int32_t>(to_ms(wait));
        auto& padding = request.forgotten_topics_data.emplace_back();
        padding.topic_id = topic_id(0);
        padding.partitions.resize(kilobytes * 250);
        auto reply = connection->start(request, client_world_.now() + 10min).value();
        simulator_.run_for(1s);
        return reply;
    }
    void start_with_little_memory() {
        config().limits.in_flight_bytes = 400'000;
        start_broker();
        create_topic({}, 1, 1);
    }

    runtime::TaskGroup tasks_{client_world_};
    std::vector<ConnectionPtr> open_;
};

TEST_F(ClientLimits, MaxConnectionsRefusesOnlyClientsAndIsReported) {
    config().limits.max_connections = 3;
    start_broker();
    ASSERT_TRUE(connect("broker-3"));
    EXPECT_EQ(connect_until_refused(), 3);
    expect_only_own_programs_to_connect();
    EXPECT_EQ(services(0).conditions().at(0).kind, "connections");
    open_.at(1)->close();
    ASSERT_TRUE(run_until([&] { return services(0).conditions().empty(); }));
    EXPECT_EQ(connect_until_refused(), 1);
}

TEST_F(ClientLimits, TheLimitOfAnAddressRefusesOnlyClients) {
    config().limits.max_connections_per_ip = 3;
    start_broker();
    EXPECT_EQ(connect_until_refused(), 3);
    expect_only_own_programs_to_connect();
}

TEST_F(ClientLimits, TheLimitOfOpenFilesRefusesOnlyClients) {
    nodes_[0]->disk.limits = {.descriptors = 128};
    start_broker();
    EXPECT_EQ(connect_until_refused(), 48);
    expect_only_own_programs_to_connect();
}

TEST_F(ClientLimits, TheConnectionRateRefusesOnlyClients) {
    start_broker();
    run([&]() -> runtime::Task<void> {
        kafka::AlterClientQuotasRequest request;
        auto& entry = request.entries.emplace_back();
        entry.entity.push_back({"ip", std::nullopt});
        entry.ops = {{"connection_creation_rate", 1, false}};
        EXPECT_EQ((co_await ask(0, request)).entries.at(0).error_code, ErrorCode::kNone);
    });
    EXPECT_LT(connect_until_refused(), 20);
    expect_only_own_programs_to_connect();
}

TEST_F(ClientLimits, AClientIdAloneLiftsNoLimitUnderAcls) {
    config().limits.max_connections = 1;
    config().authorizer.enabled = true;
    config().mirror_principals = config().cluster.broker_principals = {"User:other"};
    config().cluster.voters.clear();
    start_broker();
    EXPECT_EQ(connect_until_refused(), 1);
    for (const char* id : {"broker-2", "sealane-node-2", "sealane-mirror-korea", "sealane-cli"})
        EXPECT_FALSE(connect(id)) << id;
}

TEST_F(ClientLimits, ClientsThatHoldAllMemoryDelayNoMirrorAndNoHealthCheck) {
    start_with_little_memory();
    for (const std::size_t kilobytes : {390U, 500U, 200U})
        (void)poll(connect("app"), kilobytes, 5min);
    EXPECT_FALSE(poll(connect("app"), 300, 0s).is_done());
    EXPECT_TRUE(poll(connect("sealane-mirror-korea"), 300, 0s).is_done());
    const ConnectionPtr tool = connect("sealane-cli");
    (void)poll(tool, 0, 1500ms);
    EXPECT_TRUE(poll(tool, 0, 0s).is_done());
    // The share of mirrors does not depend on their overdraft.
    EXPECT_FALSE(poll(connect("sealane-mirror-korea"), 300, 5min).is_done());
    const auto write =
        connect("sealane-mirror-tokyo")->start(produce(0, -1), client_world_.now() + 1min);
    EXPECT_TRUE(run_until([&] { return write->is_done(); }, 1s));
}

TEST_F(ClientLimits, AParkedRequestReturnsTheOverdraftOnceItFits) {
    start_with_little_memory();
    const auto first = poll(connect("app"), 300, 3s);
    const auto parked = poll(connect("app"), 300, 5min);
    ASSERT_TRUE(run_until([&] { return first.is_done(); }));
    EXPECT_TRUE(poll(connect("app"), 500, 0s).is_done());
    EXPECT_FALSE(parked.is_done());
}

}  // namespace
}  // namespace sealane::broker
