#include "mirror/transport/peer_memory.hpp"

#include "mirror/transport/report_changes.hpp"
#include "mirror/transport/stripes.hpp"

#include <gtest/gtest.h>

namespace sealane::mirror {
namespace {

TEST(PeerMemory, ABudgetReplacesAndReleasesCharges) {
    MemoryBudget<int> budget("things", 1U << 20U);
    for (int i = 0; i < 10; ++i) EXPECT_TRUE(budget.charge(1, 600'000));
    const Status refused = budget.charge(2, 600'000);
    ASSERT_FALSE(refused);
    EXPECT_EQ(refused.error().code(), ErrorCode::kMalformed);
    EXPECT_TRUE(refused.error().detail().contains("things that the other mirror has sent"));
    budget.release(1);
    EXPECT_TRUE(budget.charge(2, 600'000));
}

TEST(PeerMemory, AFrameOfManyEmptyEntriesIsRefused) {
    // Each group has an empty name, no offsets and no tags.
    const std::size_t count = kMostFrameMemory / sizeof(Groups::Group) + 1;
    std::string bytes(1, static_cast<char>(Groups::kSchema.number));
    for (std::size_t left = count + 1; left > 0; left >>= 7U)
        bytes += static_cast<char>((left & 0x7FU) | (left > 0x7FU ? 0x80U : 0U));
    for (std::size_t i = 0; i < count; ++i) bytes.append("\1\1\0", 3);
    bytes += '\0';
    const auto decoded = decode_frame(BufferSlice::copy_of(bytes));
    ASSERT_FALSE(decoded.has_value());
    EXPECT_EQ(decoded.error().code(), ErrorCode::kMalformed);
    EXPECT_TRUE(decoded.error().detail().contains("too much memory"));
}

TEST(PeerMemory, TheEndsOfAMillionPartitionsPassInOneFrame) {
    EndsChanges report;
    for (std::int32_t i = 0; i < 1'000'000; ++i)
        report.changed.push_back({0, Offset(0), Offset(9), std::string(40, 't'), PartitionId(i)});
    const auto decoded = decode_frame(encode_frame(report)->joined().from(kFrameLengthBytes));
    ASSERT_TRUE(decoded.has_value());
    ReportDecoder decoder;
    EXPECT_EQ(decoder.decode(std::get<EndsChanges>(*decoded)).value()->size(), 1'000'000U);
}

TEST(PeerMemory, TheDefaultsOfATopicCount) {
    Topics report;
    report.is_change = true;
    report.topics.emplace_back().defaults.resize(1000);
    ReportDecoder decoder(1U << 20U);
    int accepted = 0;
    for (; accepted < 100 && decoder.decode(report); ++accepted) report.topics[0].name += 'x';
    EXPECT_GT(accepted, 0);
    EXPECT_LT(accepted, 17);
}

TEST(PeerMemory, ThePartitionsThatATopicClaimsCount) {
    Topics report;
    for (int i = 0; i < 100'000; ++i) report.topics.push_back({std::to_string(i), {}, 10, {}});
    EXPECT_TRUE(ReportDecoder().decode(report).has_value());
    report.topics[0].partition_count = INT32_MAX;
    EXPECT_FALSE(ReportDecoder().decode(report).has_value());
}

TEST(PeerMemory, AHeldFrameCostsItsDecodedSize) {
    Started started;
    started.run.chain.resize(1000);
    Frame frame = started;
    EXPECT_GE(prepare_to_hold(frame), std::int64_t{1000 * sizeof(std::string)});
}

}  // namespace
}  // namespace sealane::mirror
