#include "broker/stepdown/disk_rule.hpp"

#include <gtest/gtest.h>

namespace sealane::broker {
namespace {

// How long an operation that no commit waits for has been pending when its disk counts as hung.
Duration time_until_hung(bool syncs_complete, Duration pause_of_process) {
    DiskRule rule;
    for (Duration time = pause_of_process;; time += 500ms) {
        const DiskReading disk{.blocked = time, .has_synced_within_limit = syncs_complete};
        const DiskVerdict verdict = rule.judge(Instant() + time, disk, Successors::kFaster, 8s);
        EXPECT_FALSE(verdict.is_unfit);
        if (verdict.is_hung || time > 10min) return time;
    }
}

TEST(DiskRule, ALongOperationGetsMoreTimeWhileSyncsComplete) {
    EXPECT_EQ(time_until_hung(false, 0s), 8500ms);
    EXPECT_EQ(time_until_hung(true, 0s), 120'500ms);
}

TEST(DiskRule, APauseOfTheProcessDoesNotCount) {
    EXPECT_EQ(time_until_hung(false, 60s), 68'500ms);
}

TEST(DiskRule, AProcessThatKeepsPausingStillFindsAHungDisk) {
    EXPECT_EQ(time_until_hung(false, 130s), 130'500ms);
}

}  // namespace
}  // namespace sealane::broker
