#include "broker/stepdown/step_down_rule.hpp"

#include "broker/metadata/partition_change.hpp"
#include "broker/metadata/replica_sets.hpp"
#include "common/kafka/messages/broker_conditions.hpp"

#include <algorithm>

namespace sealane::broker {

namespace {

constexpr Duration kShortestStall = 5s;
// A process that was paused sees an old operation once, before it handles the completion.
constexpr Duration kStallConfirmation = 400ms;
// Bridges the moment between two slow operations.
constexpr Duration kStallReportTime = 2s;
// Only stalls in close succession prolong the report. A pair acts on it, so a report that outlasts
// the stall could replace a primary that works, or rule out a standby that works.
constexpr Duration kStallSeriesGap = 20s;
constexpr Duration kDiskRecoveryTime = 5s;
constexpr std::int64_t kOutlierFactor = 5;
// A transaction waits for many syncs in a row, so a disk that stays slow blocks it like a stall.
constexpr Duration kOutlierSeriesGap = 3s;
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

// The wait is sampled early in most operations, and concurrent ones each get only a share of it.
// The latency shows how long they take, but also counts a queue that advances quickly.
bool has_slow_disk(const kafka::NodeStatus& status) {
    return status.disk_latency_ms >= kSlowDiskMs &&
           status.disk_wait_ms >= kSlowDiskMs / kOutlierFactor;
}

// Whether at least half of the possible successors have shown a much faster disk, and a quorum that
// can record the change does not wait for its disks too.
bool has_faster_successors(const NodeViews& nodes) {
    const std::int64_t fast_ms =
        std::max(nodes.self.status->disk_wait_ms, kSlowDiskMs) / kOutlierFactor;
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
    return faster > 0 && faster * 2 >= successors && peers_form_quorum(nodes, can_vote);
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
    : stall_limit_ms_(to_ms(std::max(session_timeout, kShortestStall))),
      stalled_(kStallConfirmation, kStallReportTime, kStallSeriesGap),
      stepped_down_(kStallConfirmation, kDiskRecoveryTime),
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
    const std::int64_t wait_ms = nodes.self.status->disk_wait_ms;
    const bool is_stalled = wait_ms >= stall_limit_ms_;
    const bool is_outlier = has_slow_disk(*nodes.self.status) && has_faster_successors(nodes);
    const bool is_still_slow =
        wait_ms >= kSlowDiskMs && nodes.self.status->disk_latency_ms >= stall_limit_ms_;
    stalled_.observe(now, is_stalled || (stalled_.is_set() && is_still_slow));
    const bool is_unfit = stays_outlier(now, is_outlier) || (is_stalled && is_outlier);
    // Either sign postpones the return.
    stepped_down_.observe(now, stepped_down_.is_set() ? is_stalled || is_outlier : is_unfit);
    const auto is_successor = [&](const NodeView& peer) { return could_succeed(nodes.self, peer); };
    if (!is_stalled && std::ranges::none_of(nodes.peers, is_successor)) stepped_down_.clear(now);

    verdict.wants_fence = stepped_down_.is_set();
    verdict.resigns_as_controller = stepped_down_.is_set() && is_outlier;
    if (stalled_.is_set() || stepped_down_.is_set())
        verdict.fault = StepDownVerdict::Fault::kDiskStalled;
}

bool StepDownRule::stays_outlier(Instant now, bool is_outlier) {
    if (outliers_ && now - outliers_->last > kOutlierSeriesGap) outliers_.reset();
    if (is_outlier) outliers_ = {outliers_ ? outliers_->first : now, now};
    return outliers_ && to_ms(outliers_->last - outliers_->first) >= 2 * stall_limit_ms_;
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
        return node_is_stalled(node) || (node.status && has_slow_disk(*node.status));
    };
    return is_suspect(nodes.self) || std::ranges::any_of(nodes.peers, is_suspect);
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
