// plan_balance and plan_drain for a ClusterState. The planner is the controller's too.

#include "common/placement/reassignment_plan.hpp"
#include "topology/cluster/reassignment.hpp"

namespace sealane::topology {

namespace {

Result<ReassignmentPlan> plan_with(
    decltype(&placement::plan_balance) planner,
    const ClusterState& state,
    const BalanceOptions& options,
    const placement::DiskUsage& disks
) {
    std::vector<placement::Broker> brokers;
    for (const ClusterBroker& broker : state.brokers)
        brokers.push_back({broker.id, broker.rack, !broker.fenced, disks.space_of(broker.id)});
    std::vector<placement::Partition> partitions;
    for (const ClusterPartition& partition : state.partitions) {
        const bool movable = options.topics.empty() || options.topics.contains(partition.id.topic);
        partitions.push_back(
            {partition.id,
             partition.target(),
             partition.in_sync,
             movable,
             disks.size_of(partition.id)}
        );
    }
    SEALANE_TRY(
        const placement::Plan moves,
        planner(
            brokers, partitions, {.exclude = options.exclude, .replication = options.replication}
        )
    );
    ReassignmentPlan plan;
    for (const placement::Move& move : moves) plan.push_back({move.partition, move.from, move.to});
    return plan;
}

}  // namespace

Result<ReassignmentPlan> plan_balance(
    const ClusterState& state, const BalanceOptions& options, const placement::DiskUsage& disks
) {
    return plan_with(placement::plan_balance, state, options, disks);
}

Result<ReassignmentPlan> plan_drain(
    const ClusterState& state, BrokerId broker, const placement::DiskUsage& disks
) {
    return plan_with(placement::plan_drain, state, {.exclude = {broker}, .topics = {}}, disks);
}

}  // namespace sealane::topology
