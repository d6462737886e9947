#include "broker/server/connection_slots.hpp"

#include <gtest/gtest.h>

namespace sealane::broker {
namespace {

TEST(ConnectionSlots, AFloodEvictsOnlyItsOwnConnections) {
    using enum ConnectionSlots::Slot;
    const ServerLimits limits;
    ConnectionSlots slots(limits);
    slots.put(1, "follower", kSilent);
    slots.put(2, "shared", kTool);
    slots.put(3, "shared", kLoggingIn);
    std::uint64_t oldest = 4;
    for (std::uint64_t number = oldest; number < 300; ++number) {
        slots.put(number, "shared", kSilent);
        if (!slots.excess()) continue;
        ASSERT_EQ(slots.excess(), oldest);
        slots.erase(oldest++);
    }
    EXPECT_EQ(slots.reserve().size(), ConnectionSlots::kLargestReserve);
}

TEST(ConnectionSlots, TheNewestClientYieldsWhenNodesNeedMoreDescriptors) {
    using enum ConnectionSlots::Slot;
    const ServerLimits limits;
    ConnectionSlots slots(limits);
    slots.limit_descriptors(2, 4);
    for (std::uint64_t number = 1; number <= 6; ++number)
        slots.put(number, "host", number <= 2 ? kCounted : kExempt);
    EXPECT_EQ(slots.limit_reached("other"), "open files");
    EXPECT_EQ(slots.excess(), std::nullopt);
    slots.put(7, "host", kSilent);
    EXPECT_EQ(slots.excess(), 2U);
}

}  // namespace
}  // namespace sealane::broker
