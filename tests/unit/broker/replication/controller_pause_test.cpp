// The active controller stands still, as under SIGSTOP or during a live migration.

#include "common/kafka/messages/group_admin.hpp"
#include "common/kafka/messages/groups.hpp"
#include "common/kafka/messages/transaction_admin.hpp"
#include "tests/unit/broker/replication/replication_fixture.hpp"

namespace sealane::broker {
namespace {

class ControllerPause : public ReplicationTest {
 protected:
    void start_with_voters(std::size_t voters) {
        simulator_.set_shards(3);
        make(3);
        for (std::size_t i = 0; i < 3; ++i) {
            nodes_[i]->config.cluster.voters.resize(voters);
            if (i >= voters) nodes_[i]->config.cluster.roles = {NodeRole::kBroker};
            start(i);
        }
        for (std::size_t i = 0; i < 3; ++i) wait_serving(i);
        run([&]() -> runtime::Task<void> {
            kafka::FindCoordinatorRequest request;
            request.coordinator_keys = {"billing"};
            for (request.key_type = 0; request.key_type < 2; ++request.key_type)
                (void)co_await ask(0, request);
        });
        simulator_.run_for(5s);
        paused_ = controller();
    }
    void TearDown() override { stop_asking(); }

    // Returns the error codes of a healthy broker's coordinators, during the pause and after it.
    std::set<ErrorCode> codes_around_pause(Duration pause) {
        nodes_[paused_]->world->pause();
        network_.pause(host(paused_));
        simulator_.schedule(simulator_.now() + pause, [this] {
            network_.resume(host(paused_));
            nodes_[paused_]->world->resume();
        });
        std::set<ErrorCode> codes;
        run([&]() -> runtime::Task<void> {
            const std::size_t healthy = (paused_ + 1) % 3;
            for (const Instant end = client_world_.now() + pause + 2s; client_world_.now() < end;) {
                codes.insert((co_await ask(healthy, kafka::ListGroupsRequest{})).error_code);
                codes.insert((co_await ask(healthy, kafka::ListTransactionsRequest{})).error_code);
                co_await client_world_.sleep(70ms);
            }
        });
        return codes;
    }

    std::size_t paused_ = 0;
};

TEST_F(ControllerPause, FailsNoRequestIfItCausesNoElection) {
    start_with_voters(3);
    for (int round = 0; round < 8; ++round) {
        EXPECT_EQ(codes_around_pause(450ms), std::set{ErrorCode::kNone});
        ASSERT_EQ(controller(), paused_);
    }
}

TEST_F(ControllerPause, OfTheOnlyVoterFailsNoRequestWithinASession) {
    start_with_voters(1);
    for (Duration pause = 900ms; pause < 3s; pause += 170ms)
        EXPECT_EQ(codes_around_pause(pause), std::set{ErrorCode::kNone}) << to_ms(pause);
}

TEST_F(ControllerPause, BeyondASessionRefusesReadsAndFencesNoBroker) {
    start_with_voters(1);
    const Offset before = services(0).metadata.applied();
    EXPECT_TRUE(codes_around_pause(4200ms).contains(ErrorCode::kCoordinatorNotAvailable));
    EXPECT_EQ(services(0).metadata.applied(), before);
}

}  // namespace
}  // namespace sealane::broker
