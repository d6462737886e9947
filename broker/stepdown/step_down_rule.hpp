#pragma once
// StepDownRule: decides what a node does when its disk stalls or it loses the controller. A node
// steps down only on evidence that other nodes can do better.

#include "broker/metadata/cluster_policy.hpp"
#include "broker/metadata/node_faults.hpp"
#include "broker/stepdown/hysteresis.hpp"
#include "broker/stepdown/node_view.hpp"

namespace sealane::broker {

struct StepDownVerdict {
    enum class Fault : std::uint8_t {
        kNone,
        kDiskStalled,
        kLostController,  // other nodes have one
        kIsolated,        // most voters are silent: they are down, or continue without this node
    };
    enum class Clients : std::uint8_t {
        kServe,
        // These two are single actions. The clients may reconnect, and are served then.
        kDisconnectBlocked,
        kDisconnectAll,
        kRefuse,
    };

    Fault fault = Fault::kNone;
    bool wants_fence = false;
    bool resigns_as_controller = false;
    Clients clients = Clients::kServe;
    friend bool operator==(const StepDownVerdict&, const StepDownVerdict&) = default;
};

class StepDownRule {
 public:
    explicit StepDownRule(Duration session_timeout);

    // Call at least once a second.
    [[nodiscard]] StepDownVerdict decide(Instant now, const NodeViews& nodes);

 private:
    void decide_on_disk(Instant now, const NodeViews& nodes, StepDownVerdict& verdict);
    [[nodiscard]] StepDownVerdict::Clients next_disconnect(Instant now, bool voters_are_silent);

    Duration stall_limit_;
    DiskRule disk_;
    Hysteresis without_controller_;
    Hysteresis hard_to_reach_{1s, 0s};
    int disconnects_ = 0;
    Instant disconnect_at_;
};

// Whether a decision of this node or a peer depends on this node's disks, which may be idle.
[[nodiscard]] bool needs_disk_test(const NodeViews& nodes);

// The other brokers that have shown all their disks to be much faster.
[[nodiscard]] std::vector<BrokerId> brokers_faster_than(
    const DiskReading& disk, const NodeViews& nodes
);
// For the `replicas` on one disk of `self`. Their successors count as faster only if each partition
// can commit on the `faster` brokers alone, so brokers that decide at the same time block none.
[[nodiscard]] Successors successors_of_replicas(
    const Image& image,
    const ClusterPolicy& policy,
    BrokerId self,
    const std::vector<TopicPartition>& replicas,
    const std::vector<BrokerId>& faster
);

// A node learns of a new controller only after it has synced its quorum state, so a slow disk
// delays its heartbeats. Returns the brokers that the controller does not fence for that, because
// its own disk is about as slow.
[[nodiscard]] std::vector<BrokerId> equally_slow_brokers(const NodeViews& nodes);

[[nodiscard]] NodeFaults faults_of(const NodeViews& nodes);

// Counts the partitions of the whole cluster that cannot acknowledge acks=all, as this node sees
// it.
[[nodiscard]] std::size_t count_blocked_partitions(
    const Image& image, const ClusterPolicy& policy, const NodeViews& nodes
);

}  // namespace sealane::broker
