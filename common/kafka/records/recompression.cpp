#include "common/kafka/records/recompression.hpp"

#include "common/base/crc32c.hpp"
#include "common/base/text.hpp"
#include "common/kafka/records/codec_streams.hpp"
#include "common/kafka/records/compression.hpp"

#include <algorithm>
#include <array>
#include <utility>
#include <zlib.h>
#include <zstd.h>

namespace sealane::kafka {

// Writes one stream from several pieces, because some clients read only the first of several
// frames.
class Recompression::Encoder {
 public:
    Encoder(Compression how, std::size_t total, ByteWriter& out)
        : how_(how), total_(total), out_(out) {}
    Encoder(const Encoder&) = delete;
    Encoder& operator=(const Encoder&) = delete;
    ~Encoder() {
        deflateEnd(&gzip_);
        ZSTD_freeCCtx(zstd_);
    }

    Status add(ByteView piece) {
        const bool is_first = added_ == 0;
        added_ += piece.size();
        const bool is_last = added_ == total_;
        if (how_.codec == Codec::kGzip) return add_gzip(piece, is_first, is_last);
        if (how_.codec == Codec::kZstd) return add_zstd(piece, is_first, is_last);
        // The other codecs write independent blocks, which can share one header and one end mark.
        constexpr std::size_t kXerialHeader = 16;
        constexpr std::size_t kLz4Header = 7;
        constexpr std::size_t kLz4EndMark = 4;
        SEALANE_TRY(const BufferSlice stream, compress(how_.codec, piece, how_.level));
        ByteView bytes = stream.view();
        if (how_.codec == Codec::kSnappy && !is_first) bytes = bytes.subspan(kXerialHeader);
        if (how_.codec == Codec::kLz4 && !is_first) bytes = bytes.subspan(kLz4Header);
        if (how_.codec == Codec::kLz4 && !is_last) bytes = bytes.first(bytes.size() - kLz4EndMark);
        out_.append(bytes);
        return {};
    }

 private:
    Status add_gzip(ByteView piece, bool is_first, bool is_last) {
        constexpr int kGzipWindow = MAX_WBITS + 16;
        constexpr int kDefaultMemory = 8;
        const int level = how_.level.value_or(Z_DEFAULT_COMPRESSION);
        if (is_first &&
            deflateInit2(
                &gzip_, level, Z_DEFLATED, kGzipWindow, kDefaultMemory, Z_DEFAULT_STRATEGY
            ) != Z_OK)
            return codec::broken("gzip", "no memory for the writer");
        gzip_.next_in = const_cast<Bytef*>(reinterpret_cast<const Bytef*>(piece.data()));
        gzip_.avail_in = static_cast<uInt>(piece.size());
        do {
            gzip_.next_out = reinterpret_cast<Bytef*>(buffer_.data());
            gzip_.avail_out = static_cast<uInt>(buffer_.size());
            if (deflate(&gzip_, is_last ? Z_FINISH : Z_NO_FLUSH) == Z_STREAM_ERROR)
                return codec::broken("gzip", "the writer failed");
            out_.append(ByteView(buffer_).first(buffer_.size() - gzip_.avail_out));
        } while (gzip_.avail_out == 0);
        return {};
    }

    // Entropy coding saves a few dozen bytes of a small batch, and keeps a link from compressing it
    // against other batches, which saves far more. Negative levels leave it out.
    [[nodiscard]] int zstd_level() const {
        constexpr std::size_t kSmallestEntropyCoded = 512;
        const int level = how_.level.value_or(ZSTD_CLEVEL_DEFAULT);
        return level == ZSTD_CLEVEL_DEFAULT && total_ < kSmallestEntropyCoded ? -1 : level;
    }

    Status add_zstd(ByteView piece, bool is_first, bool is_last) {
        if (is_first) {
            constexpr int kWindowLog = 21;  // 2 MiB, which bounds the memory of the highest levels
            zstd_ = ZSTD_createCCtx();
            if (zstd_ == nullptr) return codec::broken("zstd", "no memory for the writer");
            (void)ZSTD_CCtx_setParameter(zstd_, ZSTD_c_compressionLevel, zstd_level());
            (void)ZSTD_CCtx_setParameter(zstd_, ZSTD_c_windowLog, kWindowLog);
            (void)ZSTD_CCtx_setPledgedSrcSize(zstd_, total_);
        }
        ZSTD_inBuffer in{piece.data(), piece.size(), 0};
        for (;;) {
            ZSTD_outBuffer out{buffer_.data(), buffer_.size(), 0};
            const std::size_t pending =
                ZSTD_compressStream2(zstd_, &out, &in, is_last ? ZSTD_e_end : ZSTD_e_continue);
            if (ZSTD_isError(pending) != 0)
                return codec::broken("zstd", ZSTD_getErrorName(pending));
            out_.append(ByteView(buffer_).first(out.pos));
            if (is_last ? pending == 0 : in.pos == in.size) return {};
        }
    }

    Compression how_;
    std::size_t total_;
    std::size_t added_ = 0;
    ByteWriter& out_;
    z_stream gzip_{};
    ZSTD_CCtx* zstd_ = nullptr;
    std::array<std::byte, 16U << 10U> buffer_;
};

Recompression::Recompression(
    RecordBatch batch, std::size_t plain_bytes, Compression wanted, std::size_t max_batch_bytes
)
    : batch_(std::move(batch)),
      left_(plain_bytes),
      wanted_(wanted),
      max_batch_bytes_(max_batch_bytes) {}

Recompression::~Recompression() = default;

Result<std::optional<RecordBatch>> Recompression::step() {
    constexpr std::size_t kBytesPerStep = 64U << 10U;
    if (encoder_ == nullptr) {
        // The limit also bounds zstd's window, which may be larger than the records.
        SEALANE_CHECK(plain_.begin(batch_->codec(), batch_->records(), INT32_MAX));
        encoder_ = std::make_unique<Encoder>(wanted_, left_, records_);
    }
    if (unread_.empty()) {
        SEALANE_TRY(unread_, plain_.next());
    }
    if (unread_.empty() || unread_.size() > left_)
        return codec::broken(name_of(batch_->codec()), "its size differs from the checked one");
    const ByteView piece = unread_.first(std::min(unread_.size(), kBytesPerStep));
    unread_ = unread_.subspan(piece.size());
    left_ -= piece.size();
    SEALANE_CHECK(encoder_->add(piece));
    if (batch_layout::kHeaderSize + records_.size() > max_batch_bytes_)
        return fail(
            ErrorCode::kMessageTooLarge,
            concat(
                "with the topic's compression.type, the batch exceeds max.message.bytes (",
                max_batch_bytes_,
                "); send smaller batches, or raise that limit"
            )
        );
    if (left_ > 0) return std::nullopt;
    SEALANE_TRY(RecordBatch batch, finish());
    return batch;
}

Result<RecordBatch> Recompression::finish() {
    namespace at = batch_layout;
    const BufferSlice records = std::move(records_).freeze();
    MutableBuffer block(at::kHeaderSize + records.size());
    std::byte* const to = block.data();
    std::ranges::copy(batch_->bytes().first(at::kHeaderSize), to);
    std::ranges::copy(records.view(), to + at::kRecords);
    const BatchAttributes attributes = batch_->attributes()
                                           .with(BatchAttributes::kCodecMask, false)
                                           .with(std::to_underlying(wanted_.codec), true);
    store_be(to + at::kLength, static_cast<std::int32_t>(block.size() - at::kLengthEnd));
    store_be(to + at::kAttributes, attributes.bits);
    store_be(to + at::kCrc, crc32c(block.view().subspan(at::kChecksummed)));
    return RecordBatch::parse(std::move(block).freeze());
}

}  // namespace sealane::kafka
