#pragma once
// The clusters, mirrors and applications of the scenario `operations`, and the means to act on
// them: running a job from some host, outages, and reading everything back.

#include "tests/simulation/scenario/fault_injector.hpp"
#include "tests/simulation/scenario/moving_clients.hpp"
#include "tests/simulation/scenario/operations_plan.hpp"
#include "tests/simulation/scenario/scenario_result.hpp"

#include <deque>

namespace sealane::simulation {

// Something that a person runs until it succeeds.
struct Job {
    std::string what;
    std::string host;
    std::function<runtime::Task<Status>(SimWorld&)> attempt;
    Duration delay{};  // before the first attempt
};

class OperationsSites {
 public:
    // Starts all brokers and mirrors.
    OperationsSites(std::uint64_t seed, const OperationsPlan& plan, const ScenarioOptions& options);

    [[nodiscard]] Simulator& simulator() { return simulator_; }
    [[nodiscard]] const topology::Topology& topology() const { return topology_; }
    [[nodiscard]] const std::deque<MovingWriter>& writers() const { return writers_; }
    [[nodiscard]] const std::deque<MovingGroup>& groups() const { return groups_; }
    void say(const std::string& text);

    // Runs the jobs side by side, and repeats each every 500 ms until it succeeds. The error names
    // a job that has not succeeded within `limit`, with its last failure.
    [[nodiscard]] Status run(const std::vector<Job>& jobs, Duration limit);

    // `primaries`: by team.
    void start_writers(const std::map<std::string, std::string>& primaries);
    [[nodiscard]] Status stop_writers();
    void start_groups();
    void move_groups(const std::string& team, const std::string& cluster);

    void start_faults(const Round& round);
    void start_outage(const std::string& cluster, Round::Outage outage, Duration lasts);
    void wait_until_faults_end();

    // Returns the records of every cluster, by name.
    [[nodiscard]] Result<std::map<std::string, WholeCluster>> read_records();
    void finish(ScenarioResult& result);

 private:
    [[nodiscard]] std::unique_ptr<SimProcess> start(std::string host, SimProcess::Factory program);

    Simulator simulator_;
    SimNetwork network_;
    topology::Topology topology_;
    FaultInjector::Servers servers_;
    FaultInjector faults_;
    Instant faults_end_;
    int fault_count_ = 0;
    std::deque<MovingWriter> writers_;
    std::deque<MovingGroup> groups_;
    std::vector<std::unique_ptr<SimProcess>> writer_processes_;
    std::vector<std::unique_ptr<SimProcess>> group_processes_;
};

}  // namespace sealane::simulation
