#include "mirror/transport/frame_compression.hpp"

#include "common/base/endian.hpp"
#include "common/kafka/records/record_batch.hpp"

#include <utility>
#include <zstd.h>

namespace sealane::mirror {
namespace {

constexpr int kStreamLevel = 3;
// 128 KiB. The decoder refuses a larger window, so this is part of the protocol.
constexpr int kStreamWindowLog = 17;
constexpr std::string_view kStreamMagic = "\x28\xB5\x2F\xFD";
constexpr std::size_t kCompressedHeadBytes = 1 + sizeof(std::uint32_t);
// Below this size, the header of a batch alone makes compression worthwhile.
constexpr std::size_t kLargeBatchBytes = 4U << 10U;

std::unexpected<Error> undecodable_stream(std::string_view why) {
    return fail(ErrorCode::kMalformed, "a compressed frame is damaged: " + std::string(why));
}

Status feed_stream(ZSTD_CCtx* context, ZSTD_outBuffer& out, ByteView bytes, ZSTD_EndDirective how) {
    ZSTD_inBuffer in{bytes.data(), bytes.size(), 0};
    while (true) {
        const std::size_t left = ZSTD_compressStream2(context, &out, &in, how);
        if (ZSTD_isError(left) != 0) return fail(ErrorCode::kOutOfBounds, ZSTD_getErrorName(left));
        if (in.pos == in.size && (how == ZSTD_e_continue || left == 0)) return {};
        if (out.pos == out.size) return fail(ErrorCode::kOutOfBounds, "zstd exceeded its bound");
    }
}

}  // namespace

bool has_compressed_batches(const Frame& frame) {
    const auto* const data = std::get_if<Data>(&frame);
    if (data == nullptr || data->records.size() < kLargeBatchBytes) return false;
    const auto first = kafka::RecordBatchView::parse(data->records.view());
    return first && first->codec() != kafka::Codec::kNone && first->size() >= kLargeBatchBytes;
}

FrameCompressor::FrameCompressor() : context_(ZSTD_createCCtx(), ZSTD_freeCCtx) {
    SEALANE_ASSERT(context_ != nullptr);
    (void)ZSTD_CCtx_setParameter(context_.get(), ZSTD_c_compressionLevel, kStreamLevel);
    (void)ZSTD_CCtx_setParameter(context_.get(), ZSTD_c_windowLog, kStreamWindowLog);
}

Result<BufferSlice> FrameCompressor::compress(const BufferChain& frames) {
    SEALANE_ASSERT(!frames.empty() && frames.size() <= kMostDecompressedBytes);
    constexpr std::size_t kHead = kFrameLengthBytes + kCompressedHeadBytes;
    MutableBuffer frame(kHead + ZSTD_compressBound(frames.size()));
    ZSTD_outBuffer out{frame.data(), frame.size(), kHead};
    for (const BufferSlice& slice : frames.slices())
        SEALANE_CHECK(feed_stream(context_.get(), out, slice.view(), ZSTD_e_continue));
    SEALANE_CHECK(feed_stream(context_.get(), out, {}, ZSTD_e_flush));
    store_be(frame.data(), static_cast<std::uint32_t>(out.pos - kFrameLengthBytes));
    frame.data()[kFrameLengthBytes] = kCompressedFrame;
    store_be(frame.data() + kFrameLengthBytes + 1, static_cast<std::uint32_t>(frames.size()));
    return std::move(frame).freeze(out.pos);
}

FrameDecompressor::FrameDecompressor() : context_(ZSTD_createDCtx(), ZSTD_freeDCtx) {
    SEALANE_ASSERT(context_ != nullptr);
    (void)ZSTD_DCtx_setParameter(context_.get(), ZSTD_d_windowLogMax, kStreamWindowLog);
}

Status FrameDecompressor::push(const BufferSlice& type_and_body) {
    SEALANE_ASSERT(frames_.empty());
    if (type_and_body.size() < kCompressedHeadBytes) return undecodable_stream("it has no size");
    const auto size = load_be<std::uint32_t>(type_and_body.data() + 1);
    if (size == 0 || size > kMostDecompressedBytes)
        return undecodable_stream("it announces " + std::to_string(size) + " bytes");
    const BufferSlice part = type_and_body.from(kCompressedHeadBytes);
    // The library also decodes older formats, whose windows it does not limit. It looks for them
    // only at the start of a zstd frame, and a sender never ends its first one.
    if (!std::exchange(has_begun_, true) && !part.text().starts_with(kStreamMagic))
        return undecodable_stream("it does not begin a zstd stream");
    // The spare byte shows whether the stream has more than was announced.
    MutableBuffer frames(size + 1);
    ZSTD_outBuffer out{frames.data(), frames.size(), 0};
    ZSTD_inBuffer in{part.data(), part.size(), 0};
    while (in.pos < in.size && out.pos < out.size) {
        const std::size_t hint = ZSTD_decompressStream(context_.get(), &out, &in);
        if (ZSTD_isError(hint) != 0) return undecodable_stream(ZSTD_getErrorName(hint));
        if (hint == 0) return undecodable_stream("the stream has ended");
    }
    if (out.pos != size) return undecodable_stream("it has another size than it announces");
    frames_ = std::move(frames).freeze(size);
    return {};
}

Result<std::optional<BufferSlice>> FrameDecompressor::pop() {
    if (frames_.empty()) return std::nullopt;
    if (frames_.size() < kFrameLengthBytes) return undecodable_stream("it ends inside a length");
    SEALANE_TRY(const std::uint32_t size, announced_frame_size(frames_.view()));
    const BufferSlice rest = frames_.from(kFrameLengthBytes);
    if (size > rest.size()) return undecodable_stream("it ends inside a frame");
    frames_ = size == rest.size() ? BufferSlice() : rest.from(size);
    return rest.slice(0, size).trimmed();
}

}  // namespace sealane::mirror
