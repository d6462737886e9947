#include "tests/simulation/regressions/expected_mark.hpp"

#include <gtest/gtest-spi.h>

namespace sealane::simulation {
namespace {

TEST(CoverageMarks, CountOnlyByNameAndWhileTheyAreExpected) {
    const auto miss = [] {
        SEALANE_MARK("missed-example");
        ExpectedMark missed("missed-example");
        ExpectedMark passed("passed-example");
        SEALANE_MARK("passed-example");
    };
    EXPECT_NONFATAL_FAILURE(miss(), "missed the mark missed-example");
}

}  // namespace
}  // namespace sealane::simulation
