#pragma once
// The running brokers and mirrors of a topology file, and the means to act on them: running a job
// from some host, faults, and reading everything back.

#include "tests/simulation/scenario/fault_injector.hpp"
#include "tests/simulation/scenario/moving_clients.hpp"
#include "tests/simulation/scenario/scenario_result.hpp"

namespace sealane::simulation {

// Something that a person runs until it succeeds.
struct Job {
    std::string what;
    std::string host;
    std::function<runtime::Task<Status>(SimWorld&)> attempt;
    Duration delay{};  // before the first attempt
};

// As --without numbers them. Their times count from the start of a round.
using NumberedFaults = std::vector<std::pair<std::size_t, Fault>>;

class TopologySites {
 public:
    // Starts all brokers and mirrors.
    TopologySites(
        std::uint64_t seed, const std::string& topology_file, const ScenarioOptions& options
    );

    [[nodiscard]] Simulator& simulator() { return simulator_; }
    [[nodiscard]] SimNetwork& network() { return network_; }
    [[nodiscard]] const topology::Topology& topology() const { return topology_; }
    void say(const std::string& text);
    [[nodiscard]] std::unique_ptr<SimProcess> start(std::string host, SimProcess::Factory program);

    // Runs the jobs side by side, and repeats each every 500 ms until it succeeds. The error names
    // a job that has not succeeded within `limit`, with its last failure. That job is killed.
    [[nodiscard]] Status run(const std::vector<Job>& jobs, Duration limit);

    void start_faults(const NumberedFaults& faults);
    void kill(const std::vector<std::string>& hosts, Duration lasts);
    void pause(const std::vector<std::string>& hosts, Duration lasts);
    // Drops all packets between the two sets of hosts.
    void cut(
        const std::vector<std::string>& hosts,
        const std::vector<std::string>& others,
        Duration lasts
    );
    void wait_until_faults_end();
    // The hosts go down. rebuild() starts them with empty disks.
    void destroy(const std::vector<std::string>& hosts);
    void rebuild(const std::vector<std::string>& hosts);
    [[nodiscard]] SimProcess& server(const std::string& host);

    // Returns the records of every cluster, by name.
    [[nodiscard]] Result<std::map<std::string, WholeCluster>> read_records();
    void finish(ScenarioResult& result);

 private:
    Simulator simulator_;
    SimNetwork network_;
    topology::Topology topology_;
    FaultInjector::Servers servers_;
    FaultInjector faults_;
    std::vector<std::unique_ptr<SimProcess>> tier_enablers_;
    Instant faults_end_;
    int fault_count_ = 0;
};

}  // namespace sealane::simulation
