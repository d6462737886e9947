// Plans for the first and the last moments of an active controller.

#include "broker/metadata/controller.hpp"
#include "broker/metadata/feature_decisions.hpp"
#include "tests/simulation/regressions/expected_mark.hpp"
#include "tests/simulation/regressions/plan_run.hpp"
#include "tests/unit/broker/metadata/cluster_image.hpp"
#include "tests/unit/broker/quorum/sim_quorum.hpp"

namespace sealane::simulation {
namespace {

// A voter has just become the active controller, and its duties have not begun. According to the
// metadata, brokers 1 and 2 are alive and have the in-sync replicas of the topic "t".
class ControllerPlan : public ::testing::Test {
 protected:
    void SetUp() override {
        cluster_.policy.topic_defaults.min_insync_replicas = 1;
        for (const int id : {1, 2}) {
            cluster_.register_broker(registration_of(id));
            cluster_.unfence(id);
        }
        cluster_.create("t", {broker::ids({1, 2})});
        nodes_.boot_all();
        leader_ = nodes_.settled_leader();
        store_.emplace(world(), nodes_.quorum(leader_), INT64_MAX);
        controller_.emplace(world(), *store_, broker::ControllerSettings{cluster_.policy, {}});
        store_->open(nodes_.log(leader_));
        store_->start();
        ASSERT_TRUE(nodes_.wait([this] { return store_->is_active(); }));
        const auto fill = [this](const broker::Image&) -> Result<broker::Records> {
            return cluster_.image.to_records();
        };
        nodes_.act(leader_, [&]() -> runtime::Task<void> {
            EXPECT_TRUE(co_await store_->change(fill));
        });
    }
    void TearDown() override {
        nodes_.act(leader_, [this]() -> runtime::Task<void> {
            co_await controller_->stop();
            co_await store_->stop();
        });
    }
    kafka::BrokerRegistrationRequest registration_of(int id) {
        auto request = cluster_.start_of(id);
        request.features.push_back({std::string(broker::kLogReportsFeature), 0, 1});
        return request;
    }
    runtime::World& world() { return nodes_.world(leader_); }

    broker::ClusterImage cluster_;
    broker::quorum::SimQuorum nodes_{schedule_seed(), 3, 3};
    int leader_ = 0;
    std::optional<broker::MetadataStore> store_;
    std::optional<broker::Controller> controller_;
};

// Both brokers have lost power, and only broker 1 returns.
TEST_F(ControllerPlan, ASurvivorThatRegistersBeforeTheSessionsBeginStaysEligible) {
    ExpectedMark mark("registration-before-sessions");
    nodes_.act(leader_, [this]() -> runtime::Task<void> {
        const auto response = co_await controller_->register_broker(registration_of(1));
        EXPECT_EQ(response.error_code, ErrorCode::kNone);
    });
    controller_->start();
    ASSERT_TRUE(nodes_.wait([this] { return store_->current().broker(BrokerId(2))->fenced; }));
    EXPECT_TRUE(broker::has(store_->current().partition({"t", PartitionId(0)})->elr, BrokerId(1)));
}

// The metadata store waits for a hung disk, so it does not see that the node has resigned.
TEST_F(ControllerPlan, AResigningControllerPausesBetweenAttemptsToFence) {
    constexpr std::size_t kAttempts = 5;
    runtime::Event disk_returns(world().waits());
    std::vector<Instant> attempts;
    const auto open_logs = [&](auto /*before*/, auto /*after*/) -> runtime::Task<Status> {
        if (attempts.empty() && store_->is_active()) {
            co_await nodes_.quorum(leader_).resign();
            (void)co_await disk_returns.wait_until(world().now() + 30s);
        }
        co_return Status{};
    };
    ExpectedMark mark("fence-while-resigning", [&] {
        attempts.push_back(world().now());
        if (attempts.size() == kAttempts) disk_returns.notify_all();
    });
    controller_->start();
    nodes_.act(leader_, [&]() -> runtime::Task<void> {
        EXPECT_TRUE(co_await store_->follow(open_logs));
        co_await store_->stop();
    });
    ASSERT_GE(attempts.size(), kAttempts);
    EXPECT_TRUE(std::ranges::adjacent_find(attempts) == attempts.end()) << "The controller spins.";
    EXPECT_FALSE(controller_->is_active());
}

}  // namespace
}  // namespace sealane::simulation
