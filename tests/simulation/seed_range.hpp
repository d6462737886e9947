#pragma once
// The seeds of a test that a long run can replace.

#include <gtest/gtest.h>

#include <cstdint>
#include <cstdlib>
#include <sstream>

namespace sealane::simulation {

// The environment variable has the form FIRST-LAST. Without it, the seeds are 1 to 4.
inline void for_each_seed(const char* variable, auto run) {
    const char* const chosen = std::getenv(variable);
    std::istringstream seeds(chosen == nullptr ? "1-4" : chosen);
    std::uint64_t first = 0;
    std::uint64_t last = 0;
    char dash = 0;
    ASSERT_TRUE(seeds >> first >> dash >> last);
    for (std::uint64_t seed = first; seed <= last; ++seed) {
        SCOPED_TRACE("seed " + std::to_string(seed));
        run(seed);
    }
}

}  // namespace sealane::simulation
