#pragma once
// The clusters of the scenario `regions`, the steps that can happen to them, and the final checks.
// The scenario draws its steps from the seed, and the regression plans list theirs.

#include "tests/simulation/accidents/data_directory.hpp"
#include "tests/simulation/scenario/regions.hpp"
#include "topology/links/cluster_pool.hpp"

#include <deque>

namespace sealane::simulation::regions {

enum class Layout : std::uint8_t {
    kTiers,
    kWithShortcut,          // the first site also feeds the global cluster directly
    kWithRelayingShortcut,  // and it aggregates another topic, so its links relay origins
};

[[nodiscard]] std::vector<std::string> all_clusters();
[[nodiscard]] TopicPartition trips();
// Returns the hosts of the cluster's broker and mirror.
[[nodiscard]] std::vector<std::string> hosts_of(const std::string& cluster);

class Run {
 public:
    using Command = std::function<runtime::Task<Status>(topology::ClusterPool&)>;
    Run(std::uint64_t seed, Layout layout, const ScenarioOptions& options);

    // Repeats an operator's command until it succeeds, or reports `violation` after a timeout.
    void command(const std::string& violation, const std::string& what, const Command& body);
    void create_topic(const std::string& site);
    // Creates the topic, and starts the site's writer.
    void open_site(const std::string& site);
    void start_check(std::unique_ptr<Check> check);
    void check_during_faults();

    void lose(const std::string& cluster);
    void rebuild(const std::string& cluster);
    // Both restart the broker, so a restored region repeats its leader epoch.
    [[nodiscard]] DirectorySnapshot snapshot(const std::string& region);
    void restore(const std::string& region, const DirectorySnapshot& snapshot);
    void renew_links_from(const std::string& cluster);
    // What the sites have acknowledged by now must reach the global cluster without any command.
    void expect_progress_without(const std::string& region);
    // Waits until the cluster has these values, and returns those that it lacks after a timeout.
    [[nodiscard]] std::set<std::string> await_records(
        const std::string& cluster, std::set<std::string> missing
    );

    // Stops the writers, and checks the records of all clusters.
    [[nodiscard]] ScenarioResult finish();

    [[nodiscard]] TopologySites& sites() { return sites_; }
    [[nodiscard]] bool has_failed() const { return !result_.violations.empty(); }

 private:
    struct Writer {
        MovingWriter state;
        std::unique_ptr<SimProcess> process;  // null once its site is lost
    };
    [[nodiscard]] Instant now() { return sites_.simulator().now(); }
    [[nodiscard]] Violations compare(std::map<std::string, WholeCluster>& records);
    void judge();

    TopologySites sites_;
    ScenarioResult result_;
    std::deque<Writer> writers_;
    std::map<std::string, int> rebuilds_;
    std::vector<std::unique_ptr<Check>> checks_;
};

}  // namespace sealane::simulation::regions
