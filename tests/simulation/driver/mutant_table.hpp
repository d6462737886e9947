#pragma once
// The registry of mutants, and the command that lets the simulation, or the test that is there for
// it, hunt each of them.

#include "tests/simulation/driver/isolated_run.hpp"

#include <string>
#include <string_view>
#include <vector>

namespace sealane::simulation {

struct Mutant {
    std::string_view name;       // as in SEALANE_MUTANT("...")
    std::string_view history;    // the historical bug
    std::string_view mechanism;  // what is broken here
    std::string_view place;      // file and function
    std::string_view hunter;     // that is expected to find it: a scenario, or a unit test
                                 // (program and filter)
    std::uint64_t seed = 0;      // that found it last; 0: none yet, or a unit test
    std::uint32_t shards = 1;    // of every process in the scenario

    [[nodiscard]] bool is_for_unit_test() const { return hunter.contains("_test"); }
};
[[nodiscard]] const Mutant* find_mutant(std::string_view name);

struct HuntOptions {
    std::vector<std::string> names;  // empty: all
    int budget_seconds = 600;        // of processor time, for each
    int jobs = 1;
    // Begins with the seed that found it last, then goes on as always: any change of the programs
    // may move that seed.
    bool quick = false;
    ScenarioOptions scenario;
};
// Prints a table; 0 when every mutant was found.
[[nodiscard]] int hunt_mutants(const HuntOptions& options);

}  // namespace sealane::simulation
