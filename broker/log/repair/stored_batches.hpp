#pragma once
// Reading what is intact in segment files, without opening their log.

#include "broker/log/checkpoint_text.hpp"
#include "broker/log/segment/batch_stream.hpp"
#include "broker/log/segment/digest_reader.hpp"

#include <string>
#include <vector>

namespace sealane::broker {

// The batches of one segment that pass their checksum and match their digest entry, if they have
// one.
class IntactBatches {
 public:
    struct Found {
        kafka::RecordBatch batch;
        std::uint64_t position = 0;
        // Whether the digest confirms its offset and leader epoch, which the checksum leaves out.
        bool has_digest = false;
    };
    // It starts at or before the batch that holds `from`.
    [[nodiscard]] static runtime::Task<Result<IntactBatches>> open(
        runtime::FileSystem& files, std::string directory, Uuid topic_id, Offset base, Offset from
    );
    // Skips damaged bytes, and returns nothing at the end of the file.
    [[nodiscard]] runtime::Task<Result<std::optional<Found>>> next();
    [[nodiscard]] std::uint64_t file_size() const { return stream_.end(); }

 private:
    IntactBatches(
        std::shared_ptr<runtime::File> file,
        BatchStream stream,
        DigestReader digest,
        std::optional<BatchFacts> entry
    )
        : file_(std::move(file)),
          stream_(std::move(stream)),
          digest_(std::move(digest)),
          entry_(entry) {}

    std::shared_ptr<runtime::File> file_;
    BatchStream stream_;
    DigestReader digest_;
    std::optional<BatchFacts> entry_;
};

// The base offsets of a directory's segments, ascending.
[[nodiscard]] runtime::Task<Result<std::vector<Offset>>> list_segments(
    runtime::FileSystem& files, std::string directory
);
[[nodiscard]] runtime::Task<Result<PartitionMetadata>> read_partition_metadata(
    runtime::FileSystem& files, std::string directory
);

// One leader epoch and offset mean the same record in every copy of a partition.
struct EpochRange {
    LeaderEpoch epoch;
    Offset from;
    Offset to;
};
// Keeps in `best` whichever run of batches begins earlier. An empty run loses.
void keep_earlier_batches(BufferSlice& best, BufferSlice other);
// The first intact batches of the range, without damage between them, in the partition's log or in
// a copy that was set aside. Empty if there are none.
[[nodiscard]] runtime::Task<Result<BufferSlice>> find_stored_batches(
    runtime::FileSystem& files,
    std::string data_directory,
    TopicPartition partition,
    Uuid topic_id,
    EpochRange range
);

}  // namespace sealane::broker
