#include "common/client/cluster_client.hpp"

#include "common/identity/scram.hpp"
#include "common/kafka/messages/groups.hpp"
#include "common/kafka/messages/sasl.hpp"
#include "tests/unit/common/client/simulated_client.hpp"

#include <gtest/gtest.h>

#include <cstdlib>
#include <fstream>
#include <unistd.h>

namespace sealane::client {
namespace {

using runtime::Task;

TEST(ClusterClient, ManyQuestionsAboutTopicsTakeTwoRequests) {
    simulate(1, [](SimulatedCluster& cluster) -> Task<void> {
        runtime::TaskGroup all(cluster.world);
        int answered = 0;
        for (int i = 0; i < 100; ++i) {
            all.spawn([&cluster, &answered, i]() -> Task<void> {
                const std::string topic = i == 70 ? "t" : "none" + std::to_string(i);
                const Status asked = co_await cluster.client.refresh({topic}, cluster.soon());
                const ErrorCode code = cluster.client.metadata().topic_error(topic);
                const ErrorCode right =
                    i == 70 ? ErrorCode::kNone : ErrorCode::kUnknownTopicOrPartition;
                if (asked && code == right) ++answered;
            });
        }
        co_await all.join();
        EXPECT_EQ(answered, 100);
        EXPECT_NE(cluster.client.metadata().topic("t"), nullptr);
        // A third one checks the cluster ID of the connection.
        EXPECT_EQ(cluster.broker.count(kafka::ApiKey::kMetadata), 3);
    });
}

TEST(ClusterClient, AClosedLaneFreesItsConnectionAndIsForgotten) {
    simulate(1, [](SimulatedCluster& cluster) -> Task<void> {
        ClusterClient& client = cluster.client;
        const Lane lane = client.own_lane(Lane::kProduce);
        const std::weak_ptr<Connection> first =
            (co_await client.connection(kFakeId, lane, cluster.soon())).value_or(nullptr);
        EXPECT_FALSE(first.expired());
        client.close_lane(lane);
        (void)co_await client.pause(1s);
        EXPECT_TRUE(first.expired());
        const auto refused = co_await client.connection(kFakeId, lane, cluster.soon());
        EXPECT_TRUE(!refused && refused.error().is_stopped());

        (void)co_await client.pause(120s);
        const auto as_new = co_await client.connection(kFakeId, lane, cluster.soon());
        EXPECT_TRUE(as_new);
    });
}

TEST(ClusterClient, ASilentAddressDoesNotHoldUpTheNextOne) {
    simulate(1, [](SimulatedCluster& cluster) -> Task<void> {
        cluster.network.isolate("silent", simulation::SimNetwork::Way::kIn);
        ClientOptions options;
        options.bootstrap.push_back({.host = "silent", .port = kFakePort, .unix_path = {}});
        options.bootstrap.push_back({.host = "broker", .port = kFakePort, .unix_path = {}});
        ClusterClient client(cluster.world, options);
        const Status asked = co_await client.refresh({"t"}, cluster.soon(5s));
        EXPECT_TRUE(asked) << asked.error().to_string();
        co_await client.stop();
    });
}

constexpr BrokerId kDead{6};

// The metadata names a broker that never answers, for as long as `is_listed` is true.
void list_dead_broker(SimulatedCluster& cluster, const bool& is_listed) {
    cluster.network.isolate("dead", simulation::SimNetwork::Way::kIn);
    cluster.broker.on<kafka::MetadataRequest>([&is_listed](const kafka::MetadataRequest&) {
        kafka::MetadataResponse response;
        response.brokers.push_back({kFakeId, "broker", kFakePort, {}});
        if (is_listed) response.brokers.push_back({kDead, "dead", kFakePort, {}});
        return std::optional(response);
    });
}

TEST(ClusterClient, ARequestAfterItsDeadlineDoesNotHideAFailingAddress) {
    simulate(1, [](SimulatedCluster& cluster) -> Task<void> {
        static constexpr bool kIsListed = true;
        list_dead_broker(cluster, kIsListed);
        EXPECT_FALSE(co_await cluster.client.connection(kDead, Lane::kProduce, cluster.soon()));
        EXPECT_TRUE(cluster.client.failing_address());
        EXPECT_FALSE(co_await cluster.client.refresh({}, cluster.world.now()));
        EXPECT_TRUE(cluster.client.failing_address());
    });
}

TEST(ClusterClient, WhoWaitsForADeadBrokerHearsThatItIsGone) {
    simulate(1, [](SimulatedCluster& cluster) -> Task<void> {
        bool counted = true;
        list_dead_broker(cluster, counted);
        const Instant began = cluster.world.now();
        runtime::TaskGroup waiting(cluster.world);
        waiting.spawn([&cluster]() -> Task<void> {
            const auto open =
                co_await cluster.client.connection(kDead, Lane::kProduce, cluster.soon());
            EXPECT_FALSE(open);
            if (!open) EXPECT_EQ(open.error().code(), ErrorCode::kConnectionReset);
        });
        EXPECT_TRUE(co_await waiting.sleep(1s));
        EXPECT_EQ(waiting.running(), 1U);
        counted = false;
        EXPECT_TRUE(co_await cluster.client.refresh({}, cluster.soon()));
        co_await waiting.join();
        EXPECT_LT(cluster.world.now() - began, 2s);
    });
}

// A broker whose sessions last a minute, and which ends a connection that sends anything else while
// it proves its identity, as Apache Kafka does.
class StrictBroker {
 public:
    explicit StrictBroker(FakeBroker& broker) {
        broker.on<kafka::SaslHandshakeRequest>([this](const kafka::SaslHandshakeRequest& asked) {
            proving_ = true;
            kafka::SaslHandshakeResponse answer;
            answer.mechanisms = {asked.mechanism};
            side_.emplace(kMechanism, [](const std::string&) { return found(); }, "server");
            first_ = true;
            return std::optional(answer);
        });
        broker.on<kafka::SaslAuthenticateRequest>([this](const kafka::SaslAuthenticateRequest& asked
                                                  ) {
            const std::string said(asked.auth_bytes.text());
            const auto reply = first_ ? side_->first(said) : side_->final(said);
            kafka::SaslAuthenticateResponse answer;
            if (reply) answer.auth_bytes = BufferSlice::copy_of(*reply);
            if (!reply) answer.error_code = reply.error().code();
            if (!first_) proving_ = false;
            if (!first_) ++proofs;
            if (!first_) answer.session_lifetime_ms = 60'000;
            first_ = false;
            return std::optional(answer);
        });
        broker.on<kafka::HeartbeatRequest>([this](const kafka::HeartbeatRequest&) {
            if (proving_) ++intrusions;
            return std::optional(kafka::HeartbeatResponse{});
        });
    }
    int proofs = 0;
    int intrusions = 0;

 private:
    static constexpr auto kMechanism = identity::ScramMechanism::kSha256;
    static identity::ScramServer::Found found() {
        const std::string salted = identity::salted_password(kMechanism, "pencil", "salt", 4096);
        return {identity::scram_credential(kMechanism, salted, "salt", 4096), true};
    }
    bool proving_ = false;
    bool first_ = true;
    std::optional<identity::ScramServer> side_;
};

class SecretFile {
 public:
    SecretFile() {
        const int fd = ::mkstemp(path_.data());
        EXPECT_GE(fd, 0);
        EXPECT_EQ(::write(fd, "pencil", 6), 6);
        ::close(fd);
    }
    ~SecretFile() { ::unlink(path_.c_str()); }
    SecretFile(const SecretFile&) = delete;
    SecretFile& operator=(const SecretFile&) = delete;
    [[nodiscard]] const std::string& path() const { return path_; }

 private:
    std::string path_ = "/tmp/sealane-secret-XXXXXX";
};

TEST(ClusterClient, ABusyConnectionProvesItsIdentityAgainWithoutAnythingInBetween) {
    const SecretFile secret;
    simulate(1, [&secret](SimulatedCluster& cluster) -> Task<void> {
        StrictBroker strict(cluster.broker);
        ConnectionOptions options;
        options.sasl = SaslOptions{SaslMechanism::kScramSha256, "user", secret.path()};
        const auto open = co_await Connection::open(cluster.setup(options), cluster.soon());
        EXPECT_TRUE(open) << open.error().to_string();
        if (!open) co_return;
        runtime::TaskGroup busy(cluster.world);
        const Instant end = cluster.soon(180s);
        int answers = 0;
        for (int i = 0; i < 8; ++i) {
            busy.spawn([&]() -> Task<void> {
                while (cluster.world.now() < end) {
                    const auto answer =
                        co_await (*open)->send(kafka::HeartbeatRequest{}, cluster.soon());
                    EXPECT_TRUE(answer) << answer.error().to_string();
                    if (!answer) co_return;
                    ++answers;
                    co_await busy.sleep(20ms);
                }
            });
        }
        co_await busy.join();
        EXPECT_EQ(strict.proofs, 4);
        EXPECT_EQ(strict.intrusions, 0);
        EXPECT_GT(answers, 1000);
        EXPECT_TRUE((*open)->is_open());
        (*open)->close();
    });
}

}  // namespace
}  // namespace sealane::client
