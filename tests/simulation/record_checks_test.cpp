#include "tests/simulation/scenario/record_checks.hpp"

#include <gtest/gtest.h>

namespace sealane::simulation {
namespace {

bool accepts(const RecordCounts& source, const RecordCounts& salvaged, int copies) {
    checker::Report report;
    check_aggregated({source, salvaged, RecordCounts{{"order", copies}}}, report);
    return report.empty();
}

TEST(AggregateCheck, AllowsOneCopyForEachPrimaryThatStoredTheRecord) {
    const RecordCounts stored{{"order", 1}};
    EXPECT_FALSE(accepts({}, {}, 1));
    EXPECT_TRUE(accepts(stored, {}, 1));
    EXPECT_FALSE(accepts(stored, {}, 2));
    EXPECT_TRUE(accepts({}, stored, 1));
    EXPECT_FALSE(accepts({}, stored, 2));
    EXPECT_TRUE(accepts(stored, stored, 1));
    EXPECT_TRUE(accepts(stored, stored, 2));
    EXPECT_FALSE(accepts(stored, stored, 3));
}

}  // namespace
}  // namespace sealane::simulation
