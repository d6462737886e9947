#include "common/runtime/shard_plan.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <vector>

namespace sealane::runtime {
namespace {

// Processors that a load takes: for the owner's own work, for its streams, for large pieces.
struct Demand {
    double own = 0;
    double streams = 0;
    double pieces = 0;
};

struct Machine {
    Machine(std::size_t processors, std::size_t clients)
        : busy(processors), streams(clients, {.weight = 1000}) {}

    // Lets the plan look for a second. Returns the part of the demand that is served then: the
    // fullest loop holds up the others.
    double serve(Demand demand) {
        double served = 0;
        for (int look = 0; look < 40; ++look) {
            std::ranges::fill(busy, 0.0);
            busy[kOwnerShard] = demand.own;
            for (const StreamLoad& stream : streams)
                busy[stream.shard] += demand.streams / static_cast<double>(streams.size());
            for (int piece = 0; piece < 1000; ++piece)
                busy[plan.next_helper()] += demand.pieces / 1000;
            served = 1 / std::max(1.0, std::ranges::max(busy));
            for (double& one : busy) one *= served;
            plan.look(busy, streams);
        }
        return served;
    }
    [[nodiscard]] bool all_at_home() const {
        return std::ranges::count(streams, kOwnerShard, &StreamLoad::shard) == std::ssize(streams);
    }

    ShardPlan plan;
    std::vector<double> busy;
    std::vector<StreamLoad> streams;
};

TEST(ShardPlan, NothingLeavesALoopWithRoom) {
    Machine machine(8, 20);
    machine.serve({.own = 0.1, .streams = 0.3, .pieces = 0.2});
    EXPECT_TRUE(machine.all_at_home());
    EXPECT_NEAR(machine.busy[kOwnerShard], 0.6, 1e-9);
}

TEST(ShardPlan, ALoneStreamStays) {
    Machine machine(8, 1);
    machine.serve({.streams = 2, .pieces = 2});
    EXPECT_TRUE(machine.all_at_home());
    EXPECT_EQ(machine.plan.in_use(), 1U);
}

TEST(ShardPlan, AQuietStreamStaysBesideBusyOnes) {
    Machine machine(4, 10);
    machine.streams[3].weight = 5;
    machine.serve({.own = 0.8, .streams = 2});
    EXPECT_FALSE(machine.all_at_home());
    EXPECT_EQ(machine.streams[3].shard, kOwnerShard);
}

TEST(ShardPlan, EveryProcessorComesToBeUsed) {
    for (const std::size_t processors : {2U, 4U, 16U, 32U}) {
        for (const double pieces : {0.0, 0.6}) {
            const double rest = static_cast<double>(processors) - 0.5;
            const Demand all{.own = 0.5, .streams = rest * (1 - pieces), .pieces = rest * pieces};
            EXPECT_GT(Machine(processors, 500).serve(all), 0.85) << processors << " " << pieces;
        }
    }
}

// Many small requests in each read: the owner would spend on handing over what it saves.
TEST(ShardPlan, StreamsThatAreLittleOfTheWorkComeHomeAndAreTriedAgain) {
    Machine machine(2, 64);
    machine.serve({.own = 1, .streams = 0.2});
    EXPECT_TRUE(machine.all_at_home());
    double served = 0;
    for (int second = 0; second < 6; ++second) served = machine.serve({.own = 0.5, .streams = 1.4});
    EXPECT_GT(served, 0.95);
}

TEST(ShardPlan, PiecesAreHandedOverWhileStreamsStayAtHome) {
    EXPECT_GT(Machine(4, 64).serve({.own = 0.2, .streams = 0.1, .pieces = 3}), 0.95);
}

TEST(ShardPlan, AllComesHomeWhenTheLoadEnds) {
    Machine machine(16, 100);
    EXPECT_EQ(machine.serve({.own = 0.5, .streams = 2, .pieces = 2}), 1);
    EXPECT_LE(machine.plan.in_use(), 9U);
    machine.serve({.own = 0.1, .streams = 0.1, .pieces = 0.1});
    EXPECT_TRUE(machine.all_at_home());
    EXPECT_NEAR(machine.busy[kOwnerShard], 0.3, 1e-9);
}

}  // namespace
}  // namespace sealane::runtime
