#pragma once
// CheckedStream: the batches of a segment in order, their checksums checked, and that each is the
// one its digest entry was made for (as far as there are entries). It ends where the segment did
// when the stream was opened.

#include "broker/log/segment/batch_stream.hpp"
#include "broker/log/segment/digest_reader.hpp"
#include "broker/log/segment/segment.hpp"

#include <string>

namespace sealane::broker {

// The entries of a segment's digest, from that of the batch which holds `from` on, in its file or
// not yet.
[[nodiscard]] runtime::Task<Result<DigestReader>> digest_from(
    const SegmentFiles& files, const Segment& segment, Uuid topic_id, Offset from
);

class CheckedStream {
 public:
    [[nodiscard]] static runtime::Task<Result<CheckedStream>> open(
        const SegmentFiles& files, std::shared_ptr<Segment> segment, Uuid topic_id
    );
    // From the batch at `position` on, which holds `from` or is the first after it.
    [[nodiscard]] static runtime::Task<Result<CheckedStream>> open_at(
        const SegmentFiles& files,
        std::shared_ptr<Segment> segment,
        Uuid topic_id,
        std::uint32_t position,
        Offset from
    );
    // The next batch; nothing at the end. kCorrupt names file and position; the disk's errors.
    [[nodiscard]] runtime::Task<Result<std::optional<kafka::RecordBatch>>> next();
    [[nodiscard]] std::uint64_t position() const { return stream_.position(); }

 private:
    CheckedStream(std::string name, BatchStream stream, DigestReader digest)
        : name_(std::move(name)), stream_(std::move(stream)), digest_(std::move(digest)) {}
    std::string name_;
    BatchStream stream_;
    DigestReader digest_;
};

}  // namespace sealane::broker
