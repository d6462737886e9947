#pragma once
// The frames from a source side can share one zstd stream for each connection, so that a small
// record is compressed against the earlier ones. A compressed frame has the type kCompressedFrame.
// Its body is a big-endian uint32 and a flushed part of the stream, which decodes to that many
// bytes of whole, ordinary frames. A core.

#include "mirror/transport/frames.hpp"

#include <memory>
#include <optional>

struct ZSTD_CCtx_s;
struct ZSTD_DCtx_s;

namespace sealane::mirror {

inline constexpr std::byte kCompressedFrame{61};
// A larger frame is sent uncompressed.
inline constexpr std::size_t kMostDecompressedBytes = 4U << 20U;

[[nodiscard]] inline bool is_compressed_frame(const BufferSlice& type_and_body) {
    return !type_and_body.empty() && type_and_body.view().front() == kCompressedFrame;
}

// Whether the frame has large batches that their producer has compressed.
[[nodiscard]] bool has_compressed_batches(const Frame& frame);

class FrameCompressor {
 public:
    FrameCompressor();
    // Takes at most kMostDecompressedBytes of encoded frames, and returns one. After an error the
    // connection must end.
    [[nodiscard]] Result<BufferSlice> compress(const BufferChain& frames);

 private:
    std::unique_ptr<ZSTD_CCtx_s, std::size_t (*)(ZSTD_CCtx_s*)> context_;
};

// It holds the stream's window and one decoded body, whatever the peer sends.
class FrameDecompressor {
 public:
    FrameDecompressor();
    // Call it only while pop() has nothing. After an error the connection must end.
    [[nodiscard]] Status push(const BufferSlice& type_and_body);
    // Returns the type and body of the next frame, or nothing if all were taken.
    [[nodiscard]] Result<std::optional<BufferSlice>> pop();

 private:
    std::unique_ptr<ZSTD_DCtx_s, std::size_t (*)(ZSTD_DCtx_s*)> context_;
    bool has_begun_ = false;
    BufferSlice frames_;
};

}  // namespace sealane::mirror
