#pragma once
// What the page of a cluster shows beside its state: disks, latencies and what grows, measured
// while somebody looks at it.

#include "topology/cluster/cluster_reader.hpp"
#include "topology/console/broker_metrics.hpp"
#include "topology/console/console_state.hpp"

#include <deque>

namespace sealane::topology {

// Of one moment.
struct ClusterMeasure {
    struct Broker {
        LatenciesByApi latencies;
        std::optional<double> cpu_seconds;
        std::optional<double> memory_bytes;
        std::map<std::string, double> written;  // bytes by topic, from the broker's start
        std::map<std::string, double> read;
    };
    Instant at;
    std::map<BrokerId, BrokerDisk> disks;
    std::map<BrokerId, Broker> brokers;  // whose metrics could be read
};

class ClusterFigures {
 public:
    explicit ClusterFigures(ConsoleState& state) : state_(state) {}
    // {"brokers", "care", "apis", "topics", ...}; `match`: only topics whose names hold it.
    [[nodiscard]] runtime::Task<Result<boost::json::object>> answer(
        std::string cluster, std::string match
    );

 private:
    using Measures = std::deque<ClusterMeasure>;  // the newest last
    [[nodiscard]] runtime::Task<void> measure(std::string cluster, const ClusterState& state);

    ConsoleState& state_;
    std::map<std::string, Measures> measures_;
};

}  // namespace sealane::topology
