#pragma once
// Recompression: rewrites one batch with another codec. Its records and the other header fields
// stay the same. It works in steps, and never holds all uncompressed records unless they are the
// result.

#include "common/kafka/records/plain_stream.hpp"
#include "common/kafka/records/record_batch.hpp"

#include <memory>
#include <optional>

namespace sealane::kafka {

struct Compression {
    Codec codec = Codec::kNone;
    std::optional<int> level = std::nullopt;  // as in compress()
};

class Recompression {
 public:
    // The batch has passed a RecordCheck, which has counted its `plain_bytes`.
    Recompression(
        RecordBatch batch, std::size_t plain_bytes, Compression wanted, std::size_t max_batch_bytes
    );
    ~Recompression();
    Recompression(const Recompression&) = delete;
    Recompression& operator=(const Recompression&) = delete;

    // Compresses at most 64 KiB, and returns the new batch after the last step. It fails with
    // kMessageTooLarge as soon as that batch exceeds the limit.
    [[nodiscard]] Result<std::optional<RecordBatch>> step();

 private:
    class Encoder;
    [[nodiscard]] Result<RecordBatch> finish();

    RecordBatch batch_;
    std::size_t left_;  // uncompressed bytes
    Compression wanted_;
    std::size_t max_batch_bytes_;
    PlainStream plain_;
    ByteView unread_;  // of the stream's current piece
    std::unique_ptr<Encoder> encoder_;
    ByteWriter records_;
};

}  // namespace sealane::kafka
