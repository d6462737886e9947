// Planning in steps. tests/unit/topology/cluster/balance_test.cpp covers what a whole plan
// achieves.

#include "common/placement/reassignment_plan.hpp"

#include <gtest/gtest.h>

#include <algorithm>

namespace sealane::placement {
namespace {

void carry_out(const Plan& plan, std::vector<Partition>& partitions) {
    for (const Move& move : plan)
        partitions.at(static_cast<std::size_t>(move.partition.partition.value)).replicas = move.to;
}

TEST(ReassignmentPlan, ShortPlansAddUpToABalancedCluster) {
    for (std::uint64_t seed = 1; seed <= 100; ++seed) {
        SCOPED_TRACE(seed);
        Rng rng(seed);
        const std::uint64_t racks = 1 + rng.below(3);
        std::vector<Broker> brokers;
        for (std::int32_t id = 1; id <= 6; ++id)
            brokers.push_back({BrokerId(id), std::to_string(rng.below(racks)), true});
        const std::size_t factor = 1 + rng.below(3);
        const auto placed = place({brokers.begin(), brokers.begin() + 3}, 40, factor, rng);
        std::vector<Partition> partitions;
        for (const Replicas& replicas : *placed) {
            const PartitionId id(static_cast<std::int32_t>(partitions.size()));
            partitions.push_back({{"t", id}, replicas, replicas});
        }
        const std::set exclude{BrokerId(2)};
        for (int round = 0; round < 200; ++round) {
            const auto plan =
                plan_balance(brokers, partitions, {.exclude = exclude, .most_steps = 3});
            ASSERT_TRUE(plan);
            const auto copies = [](const Move& move) {
                return !std::ranges::is_permutation(move.from, move.to);
            };
            EXPECT_LE(std::ranges::count_if(*plan, copies), 3);
            if (plan->empty()) break;
            carry_out(*plan, partitions);
        }
        EXPECT_TRUE(plan_balance(brokers, partitions, {.exclude = exclude})->empty());
    }
}

constexpr std::int64_t kGiB = 1 << 30;

// The partitions alternate between brokers 1 and 2, and those of broker 1 are ten times as large.
std::vector<Partition> lopsided(std::int32_t count) {
    std::vector<Partition> partitions;
    for (std::int32_t i = 0; i < count; ++i) {
        const Replicas on{BrokerId(1 + (i % 2))};
        partitions.push_back({{"t", PartitionId(i)}, on, on, true, i % 2 == 0 ? 10 * kGiB : kGiB});
    }
    return partitions;
}

TEST(ReassignmentPlan, BalancingEvensOutBytesAndCounts) {
    const std::vector<Broker> brokers{{BrokerId(1), ""}, {BrokerId(2), ""}, {BrokerId(3), ""}};
    for (const std::int32_t count : {30, 300}) {
        auto partitions = lopsided(count);
        carry_out(*plan_balance(brokers, partitions, {}), partitions);
        for (const Broker& broker : brokers) {
            std::int64_t bytes = 0;
            for (const Partition& one : partitions)
                bytes += one.replicas[0] == broker.id ? one.bytes : 0;
            EXPECT_NEAR(static_cast<double>(bytes) / kGiB, count * 5.5 / 3, count * 0.55 / 3);
            EXPECT_EQ(
                std::ranges::count(partitions, Replicas{broker.id}, &Partition::replicas), count / 3
            );
        }
        EXPECT_TRUE(plan_balance(brokers, partitions, {})->empty());
    }
}

TEST(ReassignmentPlan, ADrainUsesOnlyBrokersWithRoom) {
    std::vector<Broker> brokers{
        {BrokerId(1), ""},
        {BrokerId(2), "", true, Space{2 * kGiB, 30 * kGiB}},
        {BrokerId(3), "", true, Space{0, 5 * kGiB}}
    };
    const auto plan = plan_drain(brokers, lopsided(4), {.exclude = {BrokerId(1)}});
    ASSERT_EQ(plan.value().size(), 2U);
    for (const Move& move : *plan) EXPECT_EQ(move.to, Replicas{BrokerId(2)});
    brokers[1].space->free = 15 * kGiB;
    EXPECT_EQ(
        plan_drain(brokers, lopsided(4), {.exclude = {BrokerId(1)}}).error().code(),
        ErrorCode::kNoSpace
    );
}

TEST(ReassignmentPlan, AFullBrokerGetsNewReplicasOnlyIfItOrItsRackIsNeeded) {
    Rng rng(1);
    const auto on_full = [&rng](const char* rack, std::size_t factor) {
        const std::vector<Broker> brokers{
            {BrokerId(1), "a", true, Space{0, kGiB}},
            {BrokerId(2), "a", true, Space{0, kGiB}},
            {BrokerId(3), rack, true, Space{10 * kGiB, kGiB}}
        };
        return std::ranges::count_if(
            place(brokers, 6, factor, rng).value(),
            [](const Replicas& one) { return std::ranges::count(one, BrokerId(3)) > 0; }
        );
    };
    EXPECT_EQ(on_full("a", 2), 0);
    EXPECT_EQ(on_full("a", 3), 6);
    EXPECT_EQ(on_full("b", 2), 6);
}

}  // namespace
}  // namespace sealane::placement
