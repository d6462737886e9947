#include "mirror/transport/stripes.hpp"

#include <gtest/gtest.h>

namespace sealane::mirror {
namespace {

Frame numbered(std::int64_t sequence, BufferSlice records = {}) {
    Data data;
    data.sequence = sequence;
    data.records = std::move(records);
    return data;
}

TEST(StripeReceiver, RestoresTheOrderAndRefusesRepeats) {
    StripeReceiver receiver(1000);
    ASSERT_TRUE(receiver.push(numbered(1)));
    EXPECT_FALSE(receiver.pop());
    EXPECT_FALSE(receiver.push(numbered(1)));
    ASSERT_TRUE(receiver.push(numbered(0)));
    EXPECT_EQ(receiver.pop(), numbered(0));
    EXPECT_EQ(receiver.pop(), numbered(1));
    EXPECT_FALSE(receiver.push(numbered(0)));
    EXPECT_FALSE(receiver.push(Topics{}));
}

TEST(StripeReceiver, HoldsNoMoreThanTheCreditAndOneFrame) {
    const BufferSlice records = BufferSlice::copy_of(std::string(1 << 20, 'x'));
    StripeReceiver receiver(2 << 20);
    std::int64_t held = 0;
    while (held < 1000 && receiver.push(numbered(held + 1, records))) ++held;
    EXPECT_EQ(held, 1 + (kMaxFrameBytes >> 20U))
        << "each frame takes a little more than its records";
}

}  // namespace
}  // namespace sealane::mirror
