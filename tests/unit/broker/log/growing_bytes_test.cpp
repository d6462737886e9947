#include "broker/log/segment/growing_bytes.hpp"

#include <gtest/gtest.h>

namespace sealane::broker {
namespace {

TEST(GrowingBytes, NoChangeReachesAnEarlierSnapshot) {
    GrowingBytes bytes;
    std::string expected;
    std::vector<std::pair<BufferSlice, std::string>> snapshots;
    for (int step = 1; step <= 100; ++step) {
        bytes.append(as_bytes(std::to_string(step)));
        expected += std::to_string(step);
        if (step % 40 == 0) {
            bytes.clear();
            expected.clear();
        } else if (step % 15 == 0) {
            bytes.keep_last(3);
            expected.erase(0, expected.size() - 3);
        }
        snapshots.emplace_back(bytes.snapshot(), expected);
    }
    for (const auto& [snapshot, text] : snapshots) EXPECT_EQ(snapshot.text(), text);
}

TEST(GrowingBytes, SnapshotsShareTheirBlock) {
    GrowingBytes bytes;
    bytes.append(as_bytes("entry"));
    const BufferSlice first = bytes.snapshot();
    EXPECT_EQ(bytes.snapshot().data(), first.data());
}

}  // namespace
}  // namespace sealane::broker
