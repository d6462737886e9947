#include "broker/stepdown/step_down_rule.hpp"

#include "broker/metadata/partition_change.hpp"
#include "broker/metadata/replica_sets.hpp"
#include "common/kafka/messages/broker_conditions.hpp"

#include <algorithm>

namespace sealane::broker {

namespace {

constexpr Duration kShortestStall = 5s;
constexpr std::int64_t kDelaysHeartbeatsMs = 500;
// After the session and this time, the other side of a network partition has new leaders.
constexpr Duration kElectionAllowance = 1s;
constexpr int kQuickDisconnects = 3;
constexpr Duration kQuickDisconnectInterval = 3s;
constexpr Duration kDisconnectInterval = 30s;

bool node_is_absent(const NodeView& node) {
    return node.contact != NodeView::Contact::kResponds;
}

bool node_is_silent(const NodeView& node) {
    return node.contact == NodeView::Contact::kSilent;
}

bool node_has_controller(const NodeView& node) {
    return node.status && node.status->has_controller;
}

bool node_is_stalled(const NodeView& node) {
    return node.status && node.status->fault_kind == kafka::condition::kDiskStalled;
}

bool could_succeed(const NodeView& self, const NodeView& peer) {
    return peer.status && (self.is_broker ? peer.is_active_broker : peer.is_voter);
}

// Whether the peers that match are a majority of the voters without this node.
bool peers_form_quorum(const NodeViews& nodes, const auto& matches) {
    int balance = nodes.self.is_voter ? -1 : 0;
    for (const NodeView& peer : nodes.peers) {
        if (peer.is_voter) balance += matches(peer) ? 1 : -1;
    }
    return balance > 0;
}

DiskReading metadata_disk_of(const kafka::NodeStatus& status) {
    return {status.disk_wait_ms, status.disk_latency_ms};
}

// They count as faster if at least half of them have shown a much faster disk, and a quorum that
// can record the change does not wait for its disks too.
Successors successors_of_node(const NodeViews& nodes) {
    const std::int64_t fast_ms = metadata_disk_of(*nodes.self.status).faster_ms();
    int successors = 0;
    int faster = 0;
    for (const NodeView& peer : nodes.peers) {
        if (!could_succeed(nodes.self, peer)) continue;
        ++successors;
        if (peer.status->disk_synced && peer.status->disk_latency_ms <= fast_ms) ++faster;
    }
    const auto can_vote = [fast_ms](const NodeView& peer) {
        return !node_is_absent(peer) && (!peer.status || peer.status->disk_wait_ms <= fast_ms);
    };
    if (successors == 0) return Successors::kNone;
    return faster * 2 >= successors && peers_form_quorum(nodes, can_vote) ? Successors::kFaster
                                                                          : Successors::kNotFaster;
}

// Whether a peer with current metadata shows this broker as fenced, and another broker as serving.
bool is_replaced_by_peers(const NodeViews& nodes) {
    return std::ranges::any_of(nodes.peers, [&nodes](const NodeView& witness) {
        if (!node_has_controller(witness)) return false;
        const kafka::NodeStatus& seen = *witness.status;
        const auto serves = [&seen](const NodeView& peer) {
            return peer.is_broker && !has(seen.fenced, peer.id);
        };
        return seen.metadata_offset >= nodes.self.status->metadata_offset &&
               has(seen.fenced, nodes.self.id) && std::ranges::any_of(nodes.peers, serves);
    });
}

// Whether a quorum and a broker could be running out of this broker's sight.
bool may_be_replaced_unseen(const NodeViews& nodes) {
    const auto is_absent_broker = [](const NodeView& peer) {
        return peer.is_broker && node_is_absent(peer);
    };
    return nodes.self.is_broker && peers_form_quorum(nodes, node_is_absent) &&
           std::ranges::any_of(nodes.peers, is_absent_broker);
}

// As the controller, this node would fence brokers that another voter could keep. One such broker
// is not enough, because the fault may as well be its own.
bool is_harder_to_reach(const NodeViews& nodes) {
    const kafka::NodeStatus& own = *nodes.self.status;
    const auto is_better = [&own](const NodeView& peer) {
        return peer.is_voter && node_has_controller(peer) && !node_is_stalled(peer) &&
               peer.status->reached_by >= own.reached_by + 2;
    };
    return own.fenced.size() >= 2 && std::ranges::any_of(nodes.peers, is_better);
}

}  // namespace

StepDownRule::StepDownRule(Duration session_timeout)
    : stall_limit_(std::max(session_timeout, kShortestStall)),
      without_controller_(session_timeout + kElectionAllowance, 0s) {}

StepDownVerdict StepDownRule::decide(Instant now, const NodeViews& nodes) {
    using enum StepDownVerdict::Fault;
    SEALANE_ASSERT(nodes.self.status.has_value());
    StepDownVerdict verdict;
    if (!without_controller_.observe(now, !node_has_controller(nodes.self))) {
        disconnects_ = 0;
    } else if (std::ranges::any_of(nodes.peers, node_has_controller)) {
        verdict.fault = kLostController;
    } else if (may_be_replaced_unseen(nodes)) {
        const bool voters_are_silent = peers_form_quorum(nodes, node_is_silent);
        if (voters_are_silent) verdict.fault = kIsolated;
        verdict.clients = next_disconnect(now, voters_are_silent);
    }
    decide_on_disk(now, nodes, verdict);
    if (hard_to_reach_.observe(now, is_harder_to_reach(nodes)))
        verdict.resigns_as_controller = true;
    // Such a broker cannot update its metadata, so it would keep naming itself as the leader.
    if (verdict.fault != kNone && is_replaced_by_peers(nodes))
        verdict.clients = StepDownVerdict::Clients::kRefuse;
    return verdict;
}

void StepDownRule::decide_on_disk(Instant now, const NodeViews& nodes, StepDownVerdict& verdict) {
    const DiskVerdict disk = disk_.judge(
        now, metadata_disk_of(*nodes.self.status), successors_of_node(nodes), stall_limit_
    );
    verdict.wants_fence = disk.is_unfit;
    verdict.resigns_as_controller = disk.is_unfit && disk.is_outlier;
    if (disk.is_stalled || disk.is_unfit) verdict.fault = StepDownVerdict::Fault::kDiskStalled;
}

// An isolated broker and the survivor of a lost quorum see the same. A disconnect suits both: the
// client asks another broker for metadata if it reaches one, and comes back if it does not.
StepDownVerdict::Clients StepDownRule::next_disconnect(Instant now, bool voters_are_silent) {
    using enum StepDownVerdict::Clients;
    if (disconnects_ > 0 && now < disconnect_at_) return kServe;
    const bool is_quick_repeat = disconnects_ > 0 && disconnects_ < kQuickDisconnects;
    ++disconnects_;
    disconnect_at_ =
        now + (disconnects_ < kQuickDisconnects ? kQuickDisconnectInterval : kDisconnectInterval);
    return voters_are_silent && !is_quick_repeat ? kDisconnectAll : kDisconnectBlocked;
}

bool needs_disk_test(const NodeViews& nodes) {
    const auto is_suspect = [](const NodeView& node) {
        return node_is_stalled(node) || (node.status && (metadata_disk_of(*node.status).is_slow() ||
                                                         node.status->data_disk_ms >= kSlowDiskMs));
    };
    return is_suspect(nodes.self) || std::ranges::any_of(nodes.peers, is_suspect);
}

std::vector<BrokerId> brokers_faster_than(const DiskReading& disk, const NodeViews& nodes) {
    std::vector<BrokerId> faster;
    for (const NodeView& peer : nodes.peers) {
        if (!peer.is_active_broker || !peer.status) continue;
        const kafka::NodeStatus& status = *peer.status;
        if (status.disk_synced && status.data_disk_ms >= 0 &&
            std::max(status.disk_latency_ms, status.data_disk_ms) <= disk.faster_ms())
            faster.push_back(peer.id);
    }
    return faster;
}

Successors successors_of_replicas(
    const Image& image,
    const ClusterPolicy& policy,
    BrokerId self,
    const std::vector<TopicPartition>& replicas,
    const std::vector<BrokerId>& faster
) {
    Successors found = Successors::kNone;
    for (const TopicPartition& id : replicas) {
        const PartitionState* const state = image.partition(id);
        if (state == nullptr || !has(state->isr, self)) continue;
        const TopicRules rules = rules_of(policy, *image.topic(id.topic));
        if (only(state->isr, faster).size() < effective_min_isr(*state, rules.min_insync_replicas))
            return Successors::kNotFaster;
        found = Successors::kFaster;
    }
    return found;
}

std::vector<BrokerId> equally_slow_brokers(const NodeViews& nodes) {
    const std::int64_t outlier_ms = nodes.self.status->disk_latency_ms * kOutlierFactor;
    std::vector<BrokerId> slow;
    for (const NodeView& peer : nodes.peers) {
        if (!peer.is_active_broker || !peer.status || node_has_controller(peer)) continue;
        const std::int64_t latency_ms = peer.status->disk_latency_ms;
        if (latency_ms >= kDelaysHeartbeatsMs && latency_ms < outlier_ms) slow.push_back(peer.id);
    }
    return slow;
}

NodeFaults faults_of(const NodeViews& nodes) {
    using enum NodeFaults::Fault;
    NodeFaults faults{{}, node_has_controller(nodes.self)};
    const auto add = [&faults](const NodeView& node) {
        if (node_is_absent(node)) faults.of_nodes.emplace(node.id, kAbsent);
        if (node_is_stalled(node)) faults.of_nodes.emplace(node.id, kDiskStalled);
        if (!node.status) return;
        if (node.status->fault_kind == kafka::condition::kMetadataFailed)
            faults.of_nodes.emplace(node.id, kMetadataFailed);
        if (node.status->disk_full) faults.of_nodes.emplace(node.id, kDiskFull);
        for (const auto& [topic, partition] : node.status->offline_logs)
            faults.offline_logs[{topic, partition}].insert(node.id);
    };
    add(nodes.self);
    std::ranges::for_each(nodes.peers, add);
    return faults;
}

std::size_t count_blocked_partitions(
    const Image& image, const ClusterPolicy& policy, const NodeViews& nodes
) {
    BrokerIds failed;
    // Internal topics continue in the reserve of a full disk.
    for (const auto& [id, fault] : faults_of(nodes).of_nodes) {
        if (fault != NodeFaults::Fault::kDiskFull) failed.push_back(id);
    }
    std::size_t blocked = 0;
    for_each_partition(
        image,
        policy,
        [&](const TopicState&, const TopicRules& rules, PartitionId, const PartitionState& state) {
            const bool commits =
                state.leader != kNoBroker && only(state.isr, failed).empty() &&
                state.isr.size() >= effective_min_isr(state, rules.min_insync_replicas);
            if (!commits) ++blocked;
        }
    );
    return blocked;
}

}  // namespace sealane::broker
