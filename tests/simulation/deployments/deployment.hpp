#pragma once
// One running deployment: the state that the events, the operator and the claims share.

#include "tests/simulation/deployments/applications.hpp"
#include "tests/simulation/deployments/shell.hpp"
#include "tests/simulation/deployments/work_queues.hpp"

namespace sealane::simulation::deployments {

struct Deployment {
    Deployment(const Choices& choices, std::uint64_t seed, const ScenarioOptions& options)
        : layout(choices), machines(seed, options, layout) {}

    // Writes the layout's file, validates it and applies it.
    void apply();
    // Runs `sealane topic VERB` for the place's topic, at that place.
    void administer_topic(const Place& place, const std::string& verb, const std::string& flags);
    void create_topic(const Place& site);
    // If the topic is protected, the operator lifts that for the moment, after a refused attempt.
    void delete_topic(const Place& place);
    // Switches the cluster off, and gives it empty disks.
    void destroy(const std::string& cluster);
    // Notes that the place has lost the records from `first` on.
    void note_loss(const Place& place, RecordId first);
    // Starts a cluster that is off. A site that has lost its topic creates it again.
    void bring_back(const std::string& cluster);

    void wait(Duration time) { machines.simulator().run_for(time); }
    [[nodiscard]] Instant now() { return machines.simulator().now(); }
    void report(const std::string& kind, const std::string& detail);
    void report(const Violations& found);
    [[nodiscard]] bool has_failed() const { return !violations.empty(); }

    Layout layout;
    Machines machines;
    Shell shell{machines};
    Applications applications{machines, layout};
    WorkQueues queues{machines, layout, applications};
    Status applied;        // the result of the last apply
    RecordId settled = 0;  // all earlier records had arrived everywhere at the last quiet moment
    std::map<std::string, std::set<RecordId>> held;  // by aggregate, at that moment
    std::set<std::string> clones;                    // sites that run on a copy of another's disk
    std::string earlier_placement{layout.choices["partitions"]};  // before its last edit
    std::optional<Layout> first_layout =
        layout;                           // until the operator has returned to its placement
    bool has_deleted_topic = false;       // on purpose, since the last quiet moment
    bool has_lost_region = false;         // with its disks, or some of their contents
    bool loses_side_of_far_link = false;  // now, so that a failover is asynchronous
    bool has_lossy_failover = false;
    std::string exported_salvage;  // as `sealane salvage read` has printed it
    std::string notes;             // the costly remedies that the operator has needed
    Violations violations;
};

}  // namespace sealane::simulation::deployments
