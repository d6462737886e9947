#include "broker/tier/remote_segment.hpp"

#include "broker/log/log_state.hpp"
#include "broker/log/segment/segment_name.hpp"

#include <algorithm>

namespace sealane::broker {

using runtime::Task;

namespace {
// A search reads a few bytes at a time. It gets them from cached pieces of these sizes.
constexpr std::uint64_t kPieceOfIndex = 1U << 20U;
constexpr std::uint64_t kPieceOfOtherFile = kEnvelopeContent;
}  // namespace

class RemoteSegment::File final : public runtime::File {
 public:
    File(TierStore& store, TierStream stream, StreamRange extent, std::uint64_t piece_bytes)
        : store_(store), stream_(std::move(stream)), extent_(extent), piece_bytes_(piece_bytes) {}

    Task<Result<BufferSlice>> read_at(std::uint64_t at, std::size_t count) override {
        if (at >= extent_.count) co_return BufferSlice();
        count = std::min<std::size_t>(count, extent_.count - at);
        if (count >= piece_bytes_)
            co_return co_await store_.read(stream_, {extent_.at + at, count});
        BufferChain bytes;
        while (bytes.size() < count) {
            const std::uint64_t next = at + bytes.size();
            const std::uint64_t piece_at = next / piece_bytes_ * piece_bytes_;
            if (piece_.empty() || piece_at != piece_at_) {
                const StreamRange range{
                    extent_.at + piece_at,
                    std::min<std::size_t>(piece_bytes_, extent_.count - piece_at)
                };
                SEALANE_CO_TRY(piece_, co_await store_.read_cached(stream_, range));
                piece_at_ = piece_at;
            }
            const BufferSlice rest = piece_.from(next - piece_at);
            bytes.append(rest.slice(0, std::min(rest.size(), count - bytes.size())));
        }
        co_return bytes.joined();
    }
    Task<Status> write_at(std::uint64_t /*at*/, BufferChain /*bytes*/) override {
        co_return refusal();
    }
    Task<Status> sync() override { co_return refusal(); }
    Task<Status> truncate(std::uint64_t /*size*/) override { co_return refusal(); }
    [[nodiscard]] Result<std::uint64_t> size() const override { return extent_.count; }

 private:
    TierStore& store_;
    TierStream stream_;
    StreamRange extent_;
    std::uint64_t piece_bytes_;
    BufferSlice piece_;  // the last one, whatever the cache keeps
    std::uint64_t piece_at_ = 0;
};

RemoteSegment::RemoteSegment(TierStore& store, const TierFolder& folder, const TieredSegment& entry)
    : store_(store),
      folder_(folder),
      entry_(entry),
      files_(cache_, folder.key_of(entry.id, "files"), folder.topic_id, 0) {
    segment_->base = entry.base;
    segment_->size = static_cast<std::uint64_t>(entry.bytes);
}

std::unexpected<Error> RemoteSegment::refusal() {
    return fail(ErrorCode::kUnsupported, "a tiered segment can only be read");
}

Task<Status> RemoteSegment::load_contents() {
    const TierStream stream = TierStream::of_indexes(folder_, entry_);
    const auto size = static_cast<std::size_t>(entry_.contents_bytes);
    SEALANE_CO_TRY(
        BufferSlice bytes, co_await store_.read_cached(stream, {stream.size - size, size})
    );
    auto decoded = decode_contents(std::move(bytes));
    if (!decoded) co_return fail(decoded.error().in(stream.key));
    contents_ = *std::move(decoded);
    co_return Status{};
}

HistoryFile RemoteSegment::history_file(std::string_view suffix) const {
    return {files_.directory(), entry_.from, suffix, folder_.topic_id, folder_.partition};
}

Task<Result<BufferSlice>> RemoteSegment::read_whole(std::string suffix) {
    co_return co_await runtime::read_file(*this, files_.path(entry_.end, suffix), kMaxSnapshot);
}

Task<Result<std::unique_ptr<runtime::File>>>
RemoteSegment::open(std::string path, runtime::OpenMode /*mode*/) {
    const std::string_view suffix = std::string_view(path).substr(path.rfind('.') + 1);
    if (suffix == kLogSuffix) {
        const TierStream stream = TierStream::of_batches(folder_, entry_);
        co_return std::make_unique<File>(
            store_, stream, StreamRange{0, stream.size}, kPieceOfOtherFile
        );
    }
    SEALANE_ASSERT(contents_.has_value());
    const SegmentContents::File* const file = contents_->find(suffix);
    if (file == nullptr) co_return fail(ErrorCode::kNotFound, path);
    const bool is_index =
        suffix == kIndexSuffix || suffix == kTimeIndexSuffix || suffix == kDigestSuffix;
    co_return std::make_unique<File>(
        store_,
        TierStream::of_indexes(folder_, entry_),
        StreamRange{
            static_cast<std::uint64_t>(file->position), static_cast<std::size_t>(file->size)
        },
        is_index ? kPieceOfIndex : kPieceOfOtherFile
    );
}

}  // namespace sealane::broker
