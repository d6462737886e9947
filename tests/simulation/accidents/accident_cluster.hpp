#pragma once
// AccidentCluster: the nodes and clients of a run of the accidents scenario. Its calls run the
// simulator until they are done, so that an accident reads as a sequence of steps.

#include "tests/simulation/accidents/accident_clients.hpp"
#include "tests/simulation/scenario/cluster_view.hpp"

namespace sealane::simulation {

enum class Shutdown { kClean, kKill, kPowerCut };

class AccidentCluster {
 public:
    using Nodes = std::vector<SimProcess*>;
    AccidentCluster(Simulator& simulator, Workload& workload);

    // Starts the nodes, creates the topics and starts the clients. This and the next two report a
    // violation when they return false.
    [[nodiscard]] bool set_up();
    // Pauses the workload, and waits until no write is in flight.
    [[nodiscard]] bool pause_clients();
    // Waits until every partition has a leader and all its replicas are in sync.
    [[nodiscard]] bool settle();

    // While time passes, a node whose start failed is started again, as a service manager does.
    bool wait_until(const std::function<bool()>& done, Duration timeout);
    void wait(Duration time);
    // Stops at the very event that makes `done` true.
    bool step_until(const std::function<bool()>& done, Duration timeout) {
        return simulator_.run_until(done, now() + timeout);
    }
    void stop(SimProcess& node, Shutdown how);
    [[nodiscard]] std::unique_ptr<SimProcess> start_process(
        const std::string& host, SimProcess::Factory program
    );
    void trace(std::string line);
    // Whether an operator follows the brokers' advice if the cluster does not recover by itself.
    void allow_operator(bool allowed) { has_operator_ = allowed; }
    void elect_uncleanly(const std::vector<TopicPartition>& partitions);

    [[nodiscard]] const Nodes& nodes() const { return nodes_; }
    [[nodiscard]] SimProcess& node(BrokerId id) const;
    // The leader comes first.
    [[nodiscard]] Nodes replicas(const TopicPartition& partition);
    // The union of what `scan` finds on each node's disk.
    [[nodiscard]] RecordNumbers scan_disks(const std::function<RecordNumbers(const Disk&)>& scan
    ) const;
    [[nodiscard]] ClusterView& view() { return view_; }
    [[nodiscard]] SimNetwork& network() { return network_; }
    [[nodiscard]] Instant now() const { return simulator_.now(); }
    [[nodiscard]] int crashes() const { return crashes_; }

 private:
    [[nodiscard]] bool wait_for_recovery(const std::function<bool()>& done);
    void restart_failed_nodes();
    // Restarts the voters that have logged that they left the quorum. False: there are none.
    bool restart_diverged_voters();
    [[nodiscard]] bool has_leader(const TopicPartition& partition) {
        return view_.leader_end(partition) != kNoOffset;
    }

    Simulator& simulator_;
    Workload& workload_;
    SimNetwork network_;
    std::vector<std::unique_ptr<SimProcess>> processes_;
    Nodes nodes_;
    ClusterView view_;
    std::set<std::string> diverged_voters_;
    Instant next_restart_;
    bool has_operator_ = false;
    int crashes_ = 0;
};

}  // namespace sealane::simulation
