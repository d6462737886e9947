#include "broker/server/client_table.hpp"

#include "common/kafka/messages/produce.hpp"

#include <gtest/gtest.h>

namespace sealane::broker {
namespace {

class TrackedClients : public ::testing::Test {
 protected:
    void produce(std::uint64_t connection, std::string client_id, std::size_t topics = 1) {
        RequestContext context;
        context.connection = connection;
        context.client_id = std::move(client_id);
        context.received = now_;
        kafka::ProduceRequest request;
        for (std::size_t i = 0; i < topics; ++i)
            request.topic_data.emplace_back().name = std::to_string(i);
        AnyMessage message(std::move(request));
        table_.record(context, message);
    }
    [[nodiscard]] auto listed() const { return table_.describe({}, now_, WallTime{950}).clients; }

    Instant now_;
    std::optional<ClientPeer> peer_ = ClientPeer{"10.0.0.1"};
    ClientTable table_{{[this](std::uint64_t) { return peer_; }, [](const Uuid&) { return ""; }}};
};

TEST_F(TrackedClients, StayWithinTheirLimitsAndSaySo) {
    produce(1, std::string(30'000, 'x'), ClientTable::kMostNamesOfConnection + 1);
    const auto greedy = listed().at(0);
    EXPECT_EQ(greedy.identity.client_id.size(), ClientTable::kMostTextBytes);
    EXPECT_EQ(greedy.writes.size(), ClientTable::kMostNamesOfConnection);
    EXPECT_TRUE(greedy.has_more_names);
    for (std::uint64_t connection = 2; connection < ClientTable::kMostDisconnected + 10;
         ++connection) {
        produce(connection, std::to_string(connection));
        table_.close(connection);
    }
    EXPECT_EQ(listed().size(), ClientTable::kMostDisconnected + 1);
    now_ = now_ + ClientTable::kDisconnectedRetention;
    EXPECT_EQ(listed().size(), 1U);
}

TEST_F(TrackedClients, DoNotIncludeNodesOrEndedConnections) {
    peer_.reset();
    produce(1, "broker-2");
    EXPECT_TRUE(listed().empty());
}

TEST_F(TrackedClients, NeedRenewalUntilTheyReturnWithANewCertificate) {
    peer_->certificate = {WallTime{0}, WallTime{1000}};
    produce(1, "job");
    table_.close(1);
    EXPECT_TRUE(listed().at(0).certificate_needs_renewal);
    peer_->certificate = {WallTime{900}, WallTime{2000}};
    produce(2, "job");
    EXPECT_FALSE(listed().at(0).certificate_needs_renewal);
    EXPECT_FALSE(listed().at(1).certificate_needs_renewal);
}

}  // namespace
}  // namespace sealane::broker
