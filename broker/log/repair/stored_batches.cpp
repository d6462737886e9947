#include "broker/log/repair/stored_batches.hpp"

#include "broker/log/checkpoint_text.hpp"
#include "broker/log/repair/set_aside.hpp"
#include "broker/log/segment/segment_name.hpp"
#include "common/base/text.hpp"
#include "common/runtime/damaged_file.hpp"

namespace sealane::broker {

using runtime::Task;

namespace {

constexpr std::size_t kStoredBytesAtOnce = 4U << 20U;

Task<Result<BufferSlice>> read_intact_run(IntactBatches batches, EpochRange range) {
    BufferChain run;
    std::uint64_t run_end = 0;
    while (run.size() < kStoredBytesAtOnce) {
        SEALANE_CO_TRY(const auto found, co_await batches.next());
        if (!found || (!run.empty() && found->position != run_end)) break;
        const kafka::RecordBatch& batch = found->batch;
        if (batch->next_offset() > range.to && found->has_digest) break;
        const bool is_wanted =
            batch->next_offset() > range.from && batch->next_offset() <= range.to;
        const bool has_epoch =
            range.epoch == kNoLeaderEpoch || batch->leader_epoch() == range.epoch;
        if (!is_wanted || !has_epoch) continue;
        run.append(batch.bytes());
        run_end = found->position + batch.size();
    }
    co_return run.joined();
}

Task<Result<BufferSlice>> find_in_directory(
    runtime::FileSystem& files, std::string directory, Uuid topic_id, EpochRange range
) {
    SEALANE_CO_TRY(const auto bases, co_await list_segments(files, directory));
    for (std::size_t i = 0; i < bases.size() && bases[i] < range.to; ++i) {
        if (i + 1 < bases.size() && bases[i + 1] <= range.from) continue;
        SEALANE_CO_TRY(
            auto batches,
            co_await IntactBatches::open(files, directory, topic_id, bases[i], range.from)
        );
        SEALANE_CO_TRY(BufferSlice run, co_await read_intact_run(std::move(batches), range));
        if (!run.empty()) co_return run;
    }
    co_return BufferSlice();
}

}  // namespace

Task<Result<IntactBatches>> IntactBatches::open(
    runtime::FileSystem& files, std::string directory, Uuid topic_id, Offset base, Offset from
) {
    const std::string stem = concat(directory, "/", segment_file_name(base, ""));
    SEALANE_CO_TRY(
        const std::shared_ptr<runtime::File> file,
        co_await runtime::open_damaged_file(files, concat(stem, kLogSuffix))
    );
    SEALANE_CO_TRY(const std::uint64_t size, file->size());
    DigestReader digest(topic_id, base);
    SEALANE_CO_CHECK(co_await digest.open(files, concat(stem, kDigestSuffix)));
    if (from > base) SEALANE_CO_CHECK(co_await digest.seek(from));
    SEALANE_CO_TRY(const auto entry, co_await digest.next());
    const std::uint64_t position = entry && from > base ? entry->position : 0;
    co_return IntactBatches(
        file, BatchStream(file, position, size, CrcCheck::kYes), std::move(digest), entry
    );
}

Task<Result<std::optional<IntactBatches::Found>>> IntactBatches::next() {
    for (;;) {
        const std::uint64_t at = stream_.position();
        auto batch = co_await stream_.next();
        if (!batch) {
            if (batch.error().code() != ErrorCode::kCorrupt) co_return fail(batch.error());
            SEALANE_CO_TRY(const auto after, co_await find_batch_after(file_, at, file_size()));
            stream_ = BatchStream(file_, after.value_or(file_size()), file_size(), CrcCheck::kYes);
            continue;
        }
        if (!*batch) co_return std::nullopt;
        while (entry_ && entry_->position < at) {
            SEALANE_CO_TRY(entry_, co_await digest_.next());
        }
        if (entry_ && *entry_ != BatchFacts::of((*batch)->view(), static_cast<std::uint32_t>(at)))
            continue;
        co_return Found{**std::move(batch), at, entry_.has_value()};
    }
}

Task<Result<std::vector<Offset>>> list_segments(runtime::FileSystem& files, std::string directory) {
    SEALANE_CO_TRY(const auto entries, co_await files.list(std::move(directory)));
    std::vector<Offset> bases;
    for (const auto& entry : entries) {
        const auto name = parse_segment_file_name(entry.name);
        if (name && name->suffix == kLogSuffix && !entry.is_directory) bases.push_back(name->base);
    }
    co_return bases;
}

Task<Result<PartitionMetadata>> read_partition_metadata(
    runtime::FileSystem& files, std::string directory
) {
    const std::string path = concat(directory, "/", kMetadataFile);
    SEALANE_CO_TRY(const auto text, co_await runtime::read_file(files, path, kMaxLogTextFile));
    auto metadata = decode_partition_metadata(text.text());
    if (!metadata) co_return fail(metadata.error().in(path));
    co_return metadata;
}

void keep_earlier_batches(BufferSlice& best, BufferSlice other) {
    const auto known = kafka::RecordBatchView::parse(best.view());
    const auto offered = kafka::RecordBatchView::parse(other.view());
    if (offered && (!known || offered->base_offset() < known->base_offset()))
        best = std::move(other);
}

Task<Result<BufferSlice>> find_stored_batches(
    runtime::FileSystem& files,
    std::string data_directory,
    TopicPartition partition,
    Uuid topic_id,
    EpochRange range
) {
    const std::string own = partition.to_string();
    SEALANE_CO_TRY(const auto entries, co_await files.list(data_directory));
    BufferSlice best;
    for (const auto& entry : entries) {
        const bool is_copy = entry.name.starts_with(own + ".") && set_aside_kind(entry.name);
        if (entry.name != own && !is_copy) continue;
        const std::string directory = concat(data_directory, "/", entry.name);
        const auto stored = co_await read_partition_metadata(files, directory);
        if (!stored || !stored->fits(topic_id, partition.partition)) continue;
        SEALANE_CO_TRY(auto run, co_await find_in_directory(files, directory, topic_id, range));
        keep_earlier_batches(best, std::move(run));
    }
    co_return best;
}

}  // namespace sealane::broker
