#pragma once
// What must be true of one team's records at a quiet moment of the scenario `operations`. Pure.

#include "tests/simulation/scenario/everyday_work.hpp"
#include "tests/simulation/scenario/record_checks.hpp"

#include <deque>

namespace sealane::simulation {

// What the scenario knows about a team.
struct TeamState {
    std::string name;
    std::string primary = "alpha";
    // Topics that were deleted at the primary; the operator has yet to delete the standby's copy.
    std::set<std::string> stale_copies = {};
    // Acknowledged records that the primary lacked at the last quiet moment.
    std::set<std::string> left_behind = {};
    bool ever_abandoned_standby = false;
    // These two are about the time since the last quiet moment.
    int failovers = 0;
    std::optional<std::int64_t> exact_loss = {};

    [[nodiscard]] std::string standby() const { return other_side(primary); }
};

struct QuietMoment {
    const std::map<std::string, WholeCluster>& clusters;  // by name
    const std::deque<MovingWriter>& writers;
    const std::deque<MovingGroup>& groups;
    const WorkLedger& ledger;
};

// Reports the properties of record_checks.hpp, and:
//   lost-write        an acknowledged record is neither at the primary nor salvaged
//   cut               the primary lacks an acknowledged record although it did not fail over
//   understated-loss  a failover left more records behind than it reported as the exact number
// Returns the acknowledged records that the primary lacks.
[[nodiscard]] std::set<std::string> judge_team_records(
    const TeamState& team, const QuietMoment& moment, checker::Report& report
);

}  // namespace sealane::simulation
