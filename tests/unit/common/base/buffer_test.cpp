#include "common/base/buffer.hpp"

#include <gtest/gtest.h>

namespace sealane {
namespace {

TEST(Buffer, ABlockCountsUntilItsLastSliceIsGoneOrTrimmed) {
    const std::size_t before = buffer_bytes_in_use();
    BufferSlice part = BufferSlice::copy_of(std::string(100'000, 'x')).slice(10, 5000);
    EXPECT_EQ(part.retained_bytes(), 100'000U);
    EXPECT_EQ(buffer_bytes_in_use(), before + 100'000);
    part = part.trimmed();
    EXPECT_EQ(part.text(), std::string(5000, 'x'));
    EXPECT_EQ(buffer_bytes_in_use(), before + 5000);
    part = {};
    EXPECT_EQ(buffer_bytes_in_use(), before);
}

TEST(Buffer, ASliceThatNearlyFillsItsBlockIsNotCopied) {
    const BufferSlice most = BufferSlice::copy_of(std::string(100'000, 'x')).from(100);
    EXPECT_EQ(most.trimmed().data(), most.data());
}

TEST(Buffer, TheUnusedCapacityOfAWriterCounts) {
    ByteWriter writer(100'000);
    writer.append(as_bytes("few"));
    const BufferSlice few = std::move(writer).freeze();
    EXPECT_GE(few.retained_bytes(), 100'000U);
    EXPECT_EQ(few.trimmed().retained_bytes(), 3U);
}

TEST(Buffer, OnlyAdjacentSlicesAreJoinedWithoutACopy) {
    const BufferSlice block = BufferSlice::copy_of("abcdef");
    BufferChain chain(block.slice(0, 2));
    chain.append(block.slice(2, 2));
    EXPECT_EQ(chain.joined().data(), block.data());
    EXPECT_EQ(chain.joined().text(), "abcd");
    chain.append(block.from(5));
    EXPECT_EQ(chain.joined().text(), "abcdf");
}

}  // namespace
}  // namespace sealane
