#pragma once
// What `sealane demo up` does, step by step; each step can be repeated, so that a second run only
// starts what does not run.

#include "topology/base/operation.hpp"
#include "topology/base/text_format.hpp"
#include "topology/demo/demo_home.hpp"
#include "topology/model/topology.hpp"

namespace sealane::topology {

// The shape of a new demo. A demo that exists keeps its own.
struct DemoOptions {
    std::optional<std::string> topology_file;  // instead of the shipped topology
    std::optional<std::int32_t> brokers;       // in each cluster
    bool tour = false;                         // the tour's topology instead of the shipped one
    bool tls_only = false;
    bool automatic_failover = false;  // of the shipped topology's pair
    bool backup = false;              // adds backup links to the shipped topology
    bool tier = false;                // gives each cluster of the shipped topology a tier
};

struct DemoRun {
    OperationContext context;
    DemoOptions options;
    DemoHome home;
    ProgressSink& progress;
    Topology topology;
    DemoState state;
};

// Whether the demo was made from the tour's topology, without a change.
[[nodiscard]] bool is_tour(const DemoHome& home);
// Whether anybody on this machine gets in without a certificate.
[[nodiscard]] bool has_plain_listeners(const Topology& topology);
// Two commands that start or stop processes at once would lose each other's process IDs.
[[nodiscard]] runtime::Task<Result<std::unique_ptr<runtime::FileLock>>> lock_demo(
    runtime::World& world, DemoHome home
);
// Topology file, keys, configurations and folders of `run.home`, made where missing.
[[nodiscard]] Status prepare_demo(DemoRun& run);
// Starts every daemon that does not run, brokers first.
[[nodiscard]] runtime::Task<Status> start_demo(DemoRun& run, Instant deadline);
// Creates the topics and quotas that the file declares, in the clusters that the demo runs itself.
// Returns the reason for each one that a cluster refuses.
[[nodiscard]] runtime::Task<Result<std::vector<std::string>>> create_demo_contents(
    DemoRun& run, Instant deadline
);

}  // namespace sealane::topology
