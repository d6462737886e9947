#include "mirror/transport/eviction.hpp"

#include <gtest/gtest.h>

#include <vector>

namespace sealane::mirror {
namespace {

using Stage = WaitingCaller::Stage;
using Callers = std::vector<WaitingCaller>;

TEST(Eviction, TheOldestSilentConnectionGoesBeforeAnOlderHandshake) {
    const Callers callers{
        {"10.0.0.1:1", Stage::kAuthenticated},
        {"10.0.0.1:2", Stage::kInHandshake},
        {"10.0.0.1:3", Stage::kSilent},
        {"10.0.0.1:4", Stage::kSilent}
    };
    EXPECT_EQ(choose_evicted(callers), 2U);
}

TEST(Eviction, TheHostWithTheMostConnectionsLosesOneHoweverFarTheyGot) {
    const Callers callers{
        {"[fd00::1]:1", Stage::kSilent},
        {"[fd00::2]:1", Stage::kAuthenticated},
        {"[fd00::2]:2", Stage::kAuthenticated}
    };
    EXPECT_EQ(choose_evicted(callers), 1U);
}

}  // namespace
}  // namespace sealane::mirror
