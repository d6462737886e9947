#pragma once
// A flow is the direction in which a pair, a link with its reverse link, or a backup copies records
// now.

#include "topology/judge/status_facts.hpp"
#include "topology/model/name_sets.hpp"

namespace sealane::topology {

struct Flow {
    enum class Kind : std::uint8_t {
        kPair,
        kFar,  // between a pair and its far standby, in either direction
        kReplica,
        kShared,  // a replica link whose target accepts writes too, as between two waves
        kAggregate,
        kRelay,  // an aggregate link whose target refuses producers
        kBackup,
        kIdle,  // it copies no records, so only its findings count
    };
    Kind kind = Kind::kIdle;
    StatusAnswer answer;
    std::string from = {};
    std::string to = {};
    NameSet topics = {};
    NameSet target_topics = {};
    std::string pair = {};  // the pair whose records it takes, whichever cluster is the primary
    config::RecordRules records = {};

    [[nodiscard]] bool copies() const { return answer.protection <= Protected::kAtRisk; }
    // Whether it has stopped for a cause that the operator can fix without any lost cluster.
    [[nodiscard]] bool can_be_repaired() const;
    // Whether it can fence its source.
    [[nodiscard]] bool has_roles() const { return kind <= Kind::kShared; }
};

// Pairs come first, and then links in the order of the file.
[[nodiscard]] std::vector<Flow> judge_flows(const Topology& topology, const StatusFacts& facts);

// Among equally urgent steps, it is the first.
[[nodiscard]] NextStep most_urgent_step(const std::vector<Flow>& flows);

}  // namespace sealane::topology
