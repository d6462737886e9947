#include "mirror/backup/point_coverage.hpp"

#include "tests/simulation/world/sim_world.hpp"

#include <gtest/gtest.h>

namespace sealane::mirror {
namespace {

// Whether a point with only this topic, followed by an empty one, counts as a wiped source.
bool is_wiped_after_losing(const std::string& topic) {
    simulation::Simulator simulator(1, false);
    simulation::SimNetwork network(simulator);
    simulation::Disk disk;
    simulation::SimWorld world(simulator, network, disk, "mirror", "mirror");
    GapLedger ledger(world, "/ledger");
    PointCoverage coverage(world, ledger, "backup", std::chrono::minutes(1));
    backup::RestorePoint point;
    point.time.ms = 1000;
    point.topics[topic].partitions.emplace_back().end = Offset(5);
    coverage.advance_to(point);
    point.time.ms = 2000;
    point.topics.clear();
    coverage.advance_to(point);
    return coverage.wiped_after().ms == 1000;
}

TEST(PointCoverage, TheEndOfARehearsalsProbesIsNoWipedSource) {
    EXPECT_TRUE(is_wiped_after_losing("orders"));
    EXPECT_FALSE(is_wiped_after_losing("drill.shop.far.1799059462322"));
}

}  // namespace
}  // namespace sealane::mirror
