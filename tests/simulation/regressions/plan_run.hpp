#pragma once
// The schedule and the verdict of a plan's run.

#include "tests/simulation/scenario/scenario_result.hpp"

#include <gtest/gtest.h>

#include <cstdlib>

namespace sealane::simulation {

// A plan must hold under every schedule. With --gtest_shuffle, each repetition has another one.
[[nodiscard]] inline std::uint64_t schedule_seed() {
    if (!GTEST_FLAG_GET(shuffle)) return 1;
    return static_cast<std::uint64_t>(::testing::UnitTest::GetInstance()->random_seed());
}

[[nodiscard]] inline ScenarioOptions schedule_options() {
    ScenarioOptions options;
    options.shards = static_cast<std::uint32_t>(1 + schedule_seed() % 4);
    options.verbose = std::getenv("SEALANE_TRACE") != nullptr;
    return options;
}

inline void expect_no_violation(const ScenarioResult& result) {
    for (const auto& [kind, detail] : result.violations) ADD_FAILURE() << kind << ": " << detail;
}

}  // namespace sealane::simulation
