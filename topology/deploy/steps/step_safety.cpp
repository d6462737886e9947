#include "topology/deploy/steps/step_safety.hpp"

#include "common/base/text.hpp"
#include "common/kafka/messages/broker_conditions.hpp"

#include <algorithm>

namespace sealane::topology {
namespace {

// A voter whose disk was replaced is silent, although its broker serves. After an election, no
// voter is silent for some seconds, so only its log shows that it follows the leader.
bool casts_votes(const ClusterState& state, const QuorumNode& voter) {
    return is_serving(state, voter.id) && !state.quorum->is_silent(voter) &&
           voter.log_end >= state.quorum->high_watermark;
}

std::size_t other_live_voters(const ClusterState& state, BrokerId broker) {
    return static_cast<std::size_t>(std::ranges::count_if(
        state.quorum->voters,
        [&](const QuorumNode& voter) { return voter.id != broker && casts_votes(state, voter); }
    ));
}

std::string quorum_obstacle(const ClusterState& state) {
    if (!state.quorum_error.empty())
        return "the metadata quorum does not answer: " + state.quorum_error;
    return state.quorum && !has_quorum_leader(state) ? "the metadata quorum has no leader" : "";
}

std::string metadata_obstacle(const ClusterState& state, BrokerId broker) {
    if (!state.quorum) return {};
    const QuorumState& quorum = *state.quorum;
    for (const auto* nodes : {&quorum.voters, &quorum.observers})
        for (const QuorumNode& node : *nodes)
            if (node.id == broker && node.log_end >= quorum.high_watermark) return {};
    return concat("broker ", broker.value, " has not caught up with the metadata log");
}

std::string offline_disk_remark(const ClusterBroker& broker) {
    for (const ReportedCondition& one : broker.conditions)
        if (one.kind == kafka::condition::kDiskOffline)
            return " (" + one.message + "; see sealane status)";
    return {};
}

constexpr const char* kMajorityLost = "the metadata quorum would lose its majority";

std::string stop_obstacle(const ClusterState& state, const DeploymentStep& step) {
    const BrokerId broker = step.broker;
    const QuorumNode* const voter = state.quorum ? state.quorum->voter(broker) : nullptr;
    if (voter != nullptr && !state.quorum->is_silent(*voter)) {
        const std::size_t voters = state.quorum->voters.size();
        const std::size_t others = other_live_voters(state, broker);
        if (others <= voters / 2 && others + 1 < voters) return kMajorityLost;
    }
    for (const ClusterPartition& partition : state.partitions) {
        if (!contains(partition.in_sync, broker)) continue;
        const auto others =
            static_cast<std::size_t>(std::ranges::count_if(partition.in_sync, [&](BrokerId id) {
                return id != broker && is_serving(state, id);
            }));
        if (others == 0 && step.kind == StepKind::kWithdraw)
            return partition.id.to_string() + " would lose its only in-sync replica";
        if (others < partition.effective_min_in_sync() && others + 1 < partition.target().size())
            return partition.id.to_string() + " would fall below min.insync.replicas";
    }
    return {};
}

// Until its own log records the voters, a broker takes them from its file. With a shorter list it
// could elect itself beside the real quorum.
std::string voter_list_obstacle(
    const Situation& situation, const DeploymentStep& step, const ClusterState& state
) {
    const BrokerIds& before = situation.processes.at(*step.process).configured_voters;
    const ClusterFacts& cluster =
        *std::ranges::find(situation.clusters, step.cluster, &ClusterFacts::name);
    if (keeps_voters(situation, cluster)) return {};
    const BrokerIds& after = cluster.voters;
    // A quorum that lacks some of the file's voters may have none to spare.
    if (state.quorum && state.quorum->voter(step.broker) != nullptr &&
        state.quorum->voters.size() < std::min<std::size_t>(after.size(), 3))
        return kMajorityLost;
    if (before.empty() || before == after) return {};
    if (!state.quorum || !std::ranges::equal(state.quorum->voters, after, {}, &QuorumNode::id))
        return "the voters of the metadata quorum are not those of the file yet";
    return metadata_obstacle(state, step.broker);
}

}  // namespace

bool has_quorum_leader(const ClusterState& state) {
    return state.quorum && state.quorum->leader != kNoBroker;
}

bool is_serving(const ClusterState& state, BrokerId broker) {
    const ClusterBroker* const found = state.broker(broker);
    return found != nullptr && !found->fenced && found->unreachable.empty();
}

bool keeps_voters(const Situation& situation, const ClusterFacts& cluster) {
    std::set<BrokerIds> configured;
    for (const ProcessFacts& one : situation.processes)
        if (one.cluster == cluster.name && one.is_wanted() && one.data == BrokerData::kOwn)
            configured.insert(one.configured_voters);
    return !cluster.is_changing_voters && configured.size() == 1 &&
           configured.contains(cluster.voters);
}

bool depends_on_cluster(const DeploymentStep& step) {
    return !step.cluster.empty() &&
           (!step.process || step.kind == StepKind::kRestart || step.kind == StepKind::kWithdraw);
}

std::string step_obstacle(
    const Situation& situation, const DeploymentStep& step, const ClusterState& state
) {
    if (!depends_on_cluster(step)) return {};
    if (std::string why = quorum_obstacle(state); !why.empty()) return why;
    if (step.kind == StepKind::kRestart)
        if (std::string why = voter_list_obstacle(situation, step, state); !why.empty()) return why;
    if (step.process) return stop_obstacle(state, step);
    if (!state.quorum) return "the cluster does not describe its metadata quorum";
    const std::string name = concat("broker ", step.broker.value);
    if (step.kind == StepKind::kAddVoter && !is_serving(state, step.broker))
        return name + " does not run";
    if (step.kind == StepKind::kRemoveVoter && state.quorum->voter(step.broker) != nullptr &&
        other_live_voters(state, step.broker) <= (state.quorum->voters.size() - 1) / 2)
        return kMajorityLost;
    const ClusterBroker* const registered = state.broker(step.broker);
    if (step.kind == StepKind::kUnregister && registered != nullptr && !registered->fenced)
        return name + " still runs at " + registered->address + "; stop it there";
    return {};
}

std::string join_obstacle(const ClusterState& state, BrokerId broker) {
    if (std::string why = quorum_obstacle(state); !why.empty()) return why;
    const std::string name = concat("broker ", broker.value);
    if (!is_serving(state, broker)) return name + " does not serve clients; see its log";
    for (const ClusterPartition& partition : state.partitions) {
        if (!partition.has_replica(broker) || contains(partition.adding, broker)) continue;
        const bool is_in_sync = contains(partition.in_sync, broker);
        if (partition.leader == kNoBroker && (is_in_sync || contains(partition.eligible, broker)))
            return partition.id.to_string() + " has no leader";
        if (partition.leader != kNoBroker && !is_in_sync)
            return name + " has not caught up with " + partition.id.to_string() +
                   offline_disk_remark(*state.broker(broker));
    }
    return metadata_obstacle(state, broker);
}

}  // namespace sealane::topology
