#pragma once
// AccidentsRun: a cluster with its workload, and the check of every replica against the ledger.
// The scenario and the regression plans decide what happens to the cluster.

#include "tests/simulation/accidents/accident_cluster.hpp"

namespace sealane::simulation {

class AccidentsRun {
 public:
    AccidentsRun(std::uint64_t seed, AccidentPlan plan, const ScenarioOptions& options);

    // Lets the clients work for a time between these two.
    void work_for(Duration least, Duration most);
    // Pauses the clients, and reads every replica.
    void check_replicas();
    [[nodiscard]] Result<ServedLog> read_replica(
        const std::string& topic, const checker::StoredLog& replica
    );
    // Adds the violations and the figures of the run to `result`.
    [[nodiscard]] ScenarioResult finish(ScenarioResult result = {});

    [[nodiscard]] AccidentCluster& cluster() { return cluster_; }
    [[nodiscard]] Workload& workload() { return workload_; }

 private:
    [[nodiscard]] Status check_partition(const TopicPartition& partition);

    AccidentPlan plan_;
    Simulator simulator_;
    checker::Report report_;
    Workload workload_;
    AccidentCluster cluster_;
};

}  // namespace sealane::simulation
