#include "mirror/link/fair_queue.hpp"

#include <gtest/gtest.h>

namespace sealane::mirror {
namespace {

TEST(FairQueue, ForgetsTopicsThatCameAndWent) {
    FairQueue<int> queue;
    for (int i = 0; i < 5000; ++i) {
        queue.push(std::to_string(i), i, 100);
        queue.serve(100, true);
    }
    EXPECT_LT(queue.known_topics(), 500U);
}

TEST(FairQueue, KeepsWaitingItemsAndTheShareThatATopicHasUsed) {
    FairQueue<int> queue;
    queue.push("large", -1, 1000);
    queue.serve(1000, true);
    for (int i = 0; i < 1000; ++i) queue.push("small" + std::to_string(i), i, 1);
    queue.push("large", -1, 1000);
    for (int i = 0; i < 1000; ++i) {
        ASSERT_GE(queue.front(), 0);
        queue.serve(1, true);
    }
    EXPECT_EQ(queue.front(), -1);
}

}  // namespace
}  // namespace sealane::mirror
