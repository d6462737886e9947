#pragma once
// Clients of the scenario `moves`: writers that go to whichever of two clusters takes their
// records, an operator who types what the plan says, and one who reads a cluster whole.

#include "tests/checker/log_content.hpp"
#include "tests/simulation/scenario/moves_plan.hpp"
#include "tests/simulation/scenario/sim_process.hpp"

#include <functional>
#include <map>
#include <set>
#include <string>
#include <vector>

namespace sealane::simulation {

struct Acknowledgement {
    std::string cluster;
    Instant sent;  // by the simulation's clock
    Instant answered;
};

// A record is sent once: one without an answer may be there or not.
struct MovingWriter {
    std::string name;
    TopicPartition partition;
    std::vector<std::string> clusters{"alpha", "beta"};  // that it tries in turn
    bool transactional = false;
    Duration transaction_timeout = 20s;
    Duration pause_max = 40ms;  // between two records outside transactions
    std::int64_t keys = 0;      // record n has the key n % keys; 0: every record has its own
    std::vector<Acknowledgement> answers;
    std::int64_t sent = 0;
    std::set<std::string> acknowledged;  // values
    bool stop = false;
    bool finished = false;
};
[[nodiscard]] SimProcess::Factory moving_writer_program(
    const topology::Topology& topology, MovingWriter& state, const Simulator& clock
);

// A group that is led to whichever cluster is written, and goes on there from what it finds
// committed.
struct MovingGroup {
    std::string name = "readers";
    TopicPartition partition;
    std::string cluster = "alpha";
    std::set<std::string> read;  // values
};
[[nodiscard]] SimProcess::Factory moving_group_program(
    const topology::Topology& topology, MovingGroup& state
);

struct MoverState {
    std::size_t next = 0;  // of the plan
    bool begun = false;    // the next one was typed at least once
    std::function<void(const Move&)> on_first_try = [](const Move&) {};
    std::function<void(const Move&)> on_done = [](const Move&) {};
};
[[nodiscard]] SimProcess::Factory mover_program(const MovesPlan& plan, MoverState& state);

// Makes a topic, or finds it there.
[[nodiscard]] SimProcess::Factory topic_program(std::string cluster, std::string topic, bool& done);

// What committed readers see, by topic and partition.
struct WholeCluster {
    std::map<TopicPartition, checker::LogContent> logs;
    bool done = false;
};
[[nodiscard]] SimProcess::Factory whole_reader_program(
    const topology::Topology& topology, std::string cluster, WholeCluster& out
);

}  // namespace sealane::simulation
