#include "mirror/transport/frame_compression.hpp"

#include "common/base/endian.hpp"
#include "common/base/rng.hpp"
#include "mirror/transport/compression_choice.hpp"

#include <gtest/gtest.h>

#include <zstd.h>

namespace sealane::mirror {
namespace {

Frame data_with(const std::string& records) {
    Data data;
    data.records = BufferSlice::copy_of(records);
    return data;
}

// The type and body of a compressed frame.
BufferSlice announcing(std::size_t size, std::string_view stream) {
    std::string body(5, static_cast<char>(kCompressedFrame));
    store_be(std::as_writable_bytes(std::span(body)).data() + 1, static_cast<std::uint32_t>(size));
    return BufferSlice::copy_of(body.append(stream));
}

std::string stream_of(const BufferChain& bytes) {
    return std::string(FrameCompressor().compress(bytes).value().from(kFrameLengthBytes + 5).text()
    );
}

TEST(FrameCompression, ReturnsEveryFrameAtOnceWhateverTheSizes) {
    Rng rng(7);
    FrameCompressor compressor;
    FrameDecompressor decompressor;
    for (int round = 0; round < 200; ++round) {
        std::vector<Frame> frames;
        BufferChain encoded;
        for (std::int64_t left = rng.between(1, 4); left > 0; --left) {
            std::string records(rng.below(std::uint64_t{1} << rng.below(20)), 'x');
            if (rng.below(2) == 0)
                for (char& one : records) one = static_cast<char>(rng.next());
            encoded.append(encode_frame(frames.emplace_back(data_with(records))).value());
        }
        ASSERT_TRUE(decompressor.push(compressor.compress(encoded).value().from(kFrameLengthBytes))
        );
        for (const Frame& frame : frames)
            ASSERT_EQ(decode_frame(decompressor.pop().value().value()).value(), frame);
        ASSERT_FALSE(decompressor.pop().value());
    }
}

TEST(FrameCompression, RefusesAStreamThatDiffersFromItsAnnouncement) {
    const BufferChain frame = encode_frame(data_with(std::string(1000, 'x'))).value();
    const std::string stream = stream_of(frame);
    EXPECT_TRUE(FrameDecompressor().push(announcing(frame.size(), stream)));
    for (const std::size_t size :
         {std::size_t{0}, frame.size() - 1, frame.size() + 1, kMostDecompressedBytes + 1})
        EXPECT_FALSE(FrameDecompressor().push(announcing(size, stream))) << size;
    EXPECT_FALSE(FrameDecompressor().push(BufferSlice::copy_of("=ab")));

    const BufferSlice cut = frame.joined().slice(0, frame.size() - 1);
    FrameDecompressor decompressor;
    ASSERT_TRUE(decompressor.push(announcing(cut.size(), stream_of(cut))));
    EXPECT_FALSE(decompressor.pop());
}

TEST(FrameCompression, RefusesALargerWindowAndOtherFormats) {
    const BufferChain frame = encode_frame(Ping{}).value();
    std::string stream = stream_of(frame);
    constexpr std::size_t kWindowDescriptorAt = 5;
    stream[kWindowDescriptorAt] =
        static_cast<char>(stream[kWindowDescriptorAt] + 8);  // twice the size
    const Status large = FrameDecompressor().push(announcing(frame.size(), stream));
    ASSERT_FALSE(large);
    EXPECT_TRUE(large.error().detail().contains("too much memory")) << large.error().detail();

    const Status legacy = FrameDecompressor().push(announcing(1, "\x27\xB5\x2F\xFD\x01\x88"));
    ASSERT_FALSE(legacy);
    EXPECT_TRUE(legacy.error().detail().contains("does not begin"));

    std::string ended(100, '\0');
    ended.resize(ZSTD_compress(ended.data(), ended.size(), frame.joined().data(), frame.size(), 1));
    EXPECT_FALSE(FrameDecompressor().push(announcing(frame.size(), ended)));
}

// Sends a backlog for 30 s, and returns the share of its bytes that was compressed.
double compressed_share(double line_rate, double core_rate, std::size_t shrinks_to_percent) {
    constexpr std::size_t kWrite = 500'000;
    CompressionChoice choice;
    double compressed = 0;
    double all = 0;
    for (Instant now = Instant{} + 1s; now < Instant{} + 31s; ++all) {
        double seconds = kWrite / line_rate;
        if (choice.compresses(now, kWrite)) {
            const std::size_t after = kWrite * shrinks_to_percent / 100;
            choice.on_compressed(kWrite, after);
            seconds = std::max(static_cast<double>(after) / line_rate, kWrite / core_rate);
            ++compressed;
        }
        now = now + std::chrono::ceil<Duration>(std::chrono::duration<double>(seconds));
    }
    return compressed / all;
}

TEST(CompressionChoice, CompressesUnlessItGainsLittleOrTheCoreIsTheLimit) {
    EXPECT_EQ(compressed_share(1e6, 200e6, 25), 1);
    EXPECT_GT(compressed_share(60e6, 200e6, 25), 0.97) << "the line is slower than the core";
    EXPECT_LT(compressed_share(1000e6, 200e6, 25), 0.01);
    EXPECT_LT(compressed_share(1e6, 200e6, 99), 0.07);
}

TEST(CompressionChoice, SmallWritesAreAlwaysCompressed) {
    CompressionChoice choice;
    choice.on_compressed(500'000, 500'000);
    EXPECT_FALSE(choice.compresses(Instant{}, 500'000));
    EXPECT_TRUE(choice.compresses(Instant{}, 500));
}

}  // namespace
}  // namespace sealane::mirror
