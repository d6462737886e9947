#include "topology/deploy/clusters/cluster_steps.hpp"

#include "common/base/text.hpp"
#include "common/client/admin_cluster.hpp"
#include "topology/base/response_timeout.hpp"
#include "topology/cluster/cluster_reader.hpp"
#include "topology/cluster/voter_admission.hpp"
#include "topology/deploy/steps/broker_steps.hpp"
#include "topology/deploy/steps/step_safety.hpp"

namespace sealane::topology {
namespace {

using runtime::Task;

constexpr ResponseTimeout kStepAttemptTimeout{10s};
constexpr Duration kStepAttemptPause = 200ms;

Status unless_obstacle(std::string why) {
    return why.empty() ? Status{} : fail(ErrorCode::kDeadlineExceeded, std::move(why));
}

// Each attempt starts from a fresh state, so a change whose response was lost is not made twice.
Task<Status> repeat_with_state(
    const ClusterStep& at,
    Instant deadline,
    std::function<Task<Status>(const ClusterState&)> attempt
) {
    runtime::World& world = at.context.world;
    while (true) {
        const auto state =
            co_await read_cluster_state(at.cluster, "", world.now() + kStepAttemptTimeout);
        Status done;
        if (state) done = co_await attempt(*state);
        if (!state) done = fail(state.error());
        if (done || world.now() >= deadline) co_return done;
        if (at.context.interrupted()) co_return fail(Error::stopped());
        co_await world.sleep(kStepAttemptPause);
    }
}

// A reassignment that ends while the state is read leaves both its old and its new replicas there.
// A move planned from that would raise the replication factor, so the reassignments are read first.
Task<Status> drain_broker(const ClusterStep& at, Instant deadline) {
    client::ClusterAdmin admin(at.cluster);
    SEALANE_CO_TRY(const auto ongoing, co_await admin.reassignments(deadline));
    SEALANE_CO_TRY(const ClusterState state, co_await read_cluster_state(at.cluster, "", deadline));
    for (const client::OngoingReassignment& one : ongoing)
        if (const ClusterPartition* const partition = state.partition(one.partition);
            partition != nullptr && partition->removing != one.removing)
            co_return unless_obstacle("the cluster keeps moving the replicas");
    const auto disks = disk_usage_of(co_await read_disks(at.cluster, state, deadline));
    SEALANE_CO_TRY(const ReassignmentPlan moves, drain_moves(at.situation, at.step, state, disks));
    std::vector<client::PartitionTarget> targets;
    for (const ReplicaMove& move : moves) targets.push_back({move.partition, move.to});
    if (!targets.empty()) {
        SEALANE_CO_TRY(const auto outcomes, co_await admin.reassign(std::move(targets), deadline));
        for (const client::PartitionOutcome& one : outcomes)
            if (one.error != ErrorCode::kNone)
                co_return fail(one.error, one.partition.to_string() + ": " + one.message);
    }
    const std::int64_t left = broker_loads(state)[at.step.broker].holds;
    co_return unless_obstacle(
        left == 0 ? "" : concat(left, " replicas are left, and the cluster keeps moving them")
    );
}

Task<Status> attempt_step(const ClusterStep& at, const ClusterState& state) {
    SEALANE_CO_CHECK(unless_obstacle(step_obstacle(at.situation, at.step, state)));
    const Instant deadline = at.context.world.now() + kStepAttemptTimeout;
    const StepKind kind = at.step.kind;
    const BrokerId broker = at.step.broker;
    const QuorumNode* const voter = state.quorum ? state.quorum->voter(broker) : nullptr;
    client::ClusterAdmin admin(at.cluster);
    if (kind == StepKind::kAddVoter && voter == nullptr)
        co_return co_await admit_voter(at.cluster, state, broker, deadline);
    if (kind == StepKind::kRemoveVoter && voter != nullptr)
        co_return co_await admin.remove_voter(broker, voter->directory, deadline);
    // A topic may have been placed on the broker between its drain and its stop.
    if (kind == StepKind::kDrain || kind == StepKind::kUnregister)
        SEALANE_CO_CHECK(co_await drain_broker(at, deadline));
    if (kind == StepKind::kUnregister && state.broker(broker) != nullptr)
        co_return co_await admin.unregister_broker(broker, deadline);
    co_return Status{};
}

}  // namespace

Task<Status> ClusterStep::begin(Instant deadline) const {
    if (!depends_on_cluster(step)) co_return Status{};
    const auto attempt = [this](const ClusterState& state) { return attempt_step(*this, state); };
    co_return co_await repeat_with_state(*this, deadline, attempt);
}

Task<Status> ClusterStep::complete(Instant deadline) const {
    if (step.awaited.empty()) co_return Status{};
    const auto have_joined = [this](const ClusterState& state) -> Task<Status> {
        for (const BrokerId broker : step.awaited)
            SEALANE_CO_CHECK(unless_obstacle(join_obstacle(state, broker)));
        co_return Status{};
    };
    co_return co_await repeat_with_state(*this, deadline, have_joined);
}

}  // namespace sealane::topology
