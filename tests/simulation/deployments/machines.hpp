#pragma once
// The simulated hosts of a deployment, with the brokers and mirrors that its file renders.

#include "tests/simulation/deployments/layout.hpp"
#include "tests/simulation/scenario/scenario_result.hpp"

#include <set>

namespace sealane::simulation::deployments {

// The host of the operator, which does not reach a site behind NAT.
inline constexpr const char* kHeadOffice = "head-office";
// Stands for a host beside whichever cluster it talks to.
inline constexpr const char* kOnSite = "on-site";
// Stands for a shell on a host that has the backup's volume.
inline constexpr const char* kAtBackup = "at-backup";

class Machines {
 public:
    using Work = std::function<runtime::Task<void>(SimWorld&)>;

    Machines(std::uint64_t seed, const ScenarioOptions& options, const Layout& layout)
        : layout_(layout), simulator_(seed, options.verbose, options.shards), network_(simulator_) {
        backups_->make_directories(kBackupFolder);
        backups_->sync_directory(kBackupFolder);
    }

    // Stands in for `sealane topology apply`, which needs a shell on each host. In the same order,
    // it validates the file, starts the brokers and the mirrors that are stopped or have another
    // configuration, and applies the declared topics. It leaves out the clusters that are switched
    // off. `directory` has the hash key.
    [[nodiscard]] Status apply(const std::string& file, const std::string& directory);

    void switch_off(const std::string& cluster);
    // The process starts again with the next apply().
    void crash(const std::string& host);
    // The processes start with the next apply().
    void switch_on(const std::string& cluster) { off_.erase(cluster); }
    [[nodiscard]] bool is_on(const std::string& cluster) const { return !off_.contains(cluster); }
    // Drops all packets between this cluster's hosts and those of other clusters.
    void disconnect(const std::string& cluster);
    void cut_between(const std::string& cluster, const std::string& other);
    void cut_hosts(const std::string& host, const std::string& other);
    void reconnect_all();
    [[nodiscard]] Disk& disk(const std::string& host) { return server(host).disk(); }
    [[nodiscard]] const std::shared_ptr<Disk>& tier_volume(const std::string& cluster);

    // The work ends, as in a crash, when its process is destroyed.
    [[nodiscard]] std::unique_ptr<SimProcess> start(std::string host, Work work);
    [[nodiscard]] std::unique_ptr<SimProcess> start_program(
        std::string host, SimProcess::Factory program
    );
    // Returns false if the work has not ended within 5 minutes.
    bool run(std::string host, Work work);
    void say(const std::string& text);
    [[nodiscard]] Simulator& simulator() { return simulator_; }

 private:
    struct Server {
        std::string config;
        SimProcess::Factory program;
        std::unique_ptr<SimProcess> process;
    };
    SimProcess& server(const std::string& host);
    [[nodiscard]] bool runs_with(const std::string& host, const std::string& config);
    void install(const std::string& host, std::string config, SimProcess::Factory program);
    void raise_firewalls();

    const Layout& layout_;
    Simulator simulator_;
    SimNetwork network_;
    std::shared_ptr<Disk> backups_ = std::make_shared<Disk>();   // outlasts the loss of any host
    std::map<std::string, std::shared_ptr<Disk>> tier_volumes_;  // by cluster; likewise
    std::map<std::string, Server> servers_;
    std::set<std::string> off_;
};

}  // namespace sealane::simulation::deployments
