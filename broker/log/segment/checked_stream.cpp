#include "broker/log/segment/checked_stream.hpp"

#include "broker/log/segment/segment_name.hpp"

namespace sealane::broker {

using runtime::Task;

Task<Result<DigestReader>> digest_from(
    const SegmentFiles& files, const Segment& segment, Uuid topic_id, Offset from
) {
    DigestReader digest(topic_id, segment.base);
    // What is not in the file yet, as it is before the first wait.
    if (segment.active != nullptr) digest.append(segment.active->pending_digest.snapshot());
    if (digest.needs_file_for(from))
        SEALANE_CO_CHECK(
            co_await digest.open(files.cache().files(), files.path(segment.base, kDigestSuffix))
        );
    if (from > segment.base) SEALANE_CO_CHECK(co_await digest.seek(from));
    co_return digest;
}

Task<Result<CheckedStream>> CheckedStream::open(
    const SegmentFiles& files, std::shared_ptr<Segment> segment, Uuid topic_id
) {
    const Offset base = segment->base;
    return open_at(files, std::move(segment), topic_id, 0, base);
}

Task<Result<CheckedStream>> CheckedStream::open_at(
    const SegmentFiles& files,
    std::shared_ptr<Segment> segment,
    Uuid topic_id,
    std::uint32_t position,
    Offset from
) {
    const std::uint64_t end = segment->size;
    SEALANE_CO_TRY(auto digest, co_await digest_from(files, *segment, topic_id, from));
    SEALANE_CO_TRY(auto file, co_await files.log(*segment));
    co_return CheckedStream(
        files.path(segment->base, kLogSuffix),
        BatchStream(std::move(file), position, end, CrcCheck::kYes),
        std::move(digest)
    );
}

Task<Result<std::optional<kafka::RecordBatch>>> CheckedStream::next() {
    const auto at = static_cast<std::uint32_t>(stream_.position());
    auto batch = co_await stream_.next();
    const auto where = [&] { return name_ + " at position " + std::to_string(at); };
    if (!batch) co_return fail(batch.error().in(where()));
    if (!*batch) co_return std::nullopt;
    SEALANE_CO_TRY(const auto expected, co_await digest_.next());
    if (expected && *expected != BatchFacts::of((*batch)->view(), at)) {
        co_return fail(ErrorCode::kCorrupt, where() + ": not the batch that was written there");
    }
    co_return *std::move(batch);
}

}  // namespace sealane::broker
