#include "broker/tier/segment_upload.hpp"

#include "broker/log/history/history_file.hpp"
#include "broker/log/segment/segment_name.hpp"
#include "common/base/text.hpp"

#include <algorithm>

namespace sealane::broker {

using runtime::Task;

namespace {

constexpr std::size_t kUploadedAtOnce = 1U << 20U;
constexpr std::size_t kHistoryEntriesAtOnce = 4096;

// Builds the history file of a range in memory, where it takes about 10 bytes for each entry.
class HistoryUpload {
 public:
    HistoryUpload(
        std::string_view suffix, const TierFolder& folder, OffsetRange range, HistorySummary before
    )
        : file_("", range.from, suffix, folder.topic_id, folder.partition),
          range_(range),
          unwritten_(suffix),
          prefix_{{range.from}},
          latest_(std::move(before)) {
        unwritten_.note_stored({range.from, range.from});
    }

    // False once the entry lies beyond the range.
    bool add(const HistoryEntry& entry) {
        unwritten_.add(entry);
        const auto& recent = unwritten_.recent();
        if (recent.size() > kHistoryEntriesAtOnce && entry.end < range_.to)
            write_below(recent[recent.size() - 2].end);
        return entry.end < range_.to;
    }
    [[nodiscard]] BufferSlice finish() {
        write_below(range_.to);
        return std::move(bytes_).freeze();
    }
    [[nodiscard]] const HistorySummary& latest() const { return latest_; }
    [[nodiscard]] std::int64_t listed_offsets() const { return prefix_.summary.listed_offsets; }

 private:
    void write_below(Offset to) {
        const std::vector<HistoryEntry> entries = unwritten_.recent_below(to);
        for (const HistoryEntry& entry : entries) latest_.add(entry);
        write_history_blocks(bytes_, file_, prefix_, entries, to, 0);
        unwritten_.note_stored({range_.from, to});
    }

    HistoryFile file_;
    OffsetRange range_;
    History unwritten_;
    HistoryPrefix prefix_;
    HistorySummary latest_;
    ByteWriter bytes_;
};

class SegmentUpload {
 public:
    SegmentUpload(
        TierStore& store, const TierFolder& folder, Partition& partition, UploadOrder order
    )
        : folder_(folder),
          partition_(partition),
          order_(std::move(order)),
          files_(partition.log().indexer()),
          batches_(store, folder.key_of(order_.id, kLogSuffix)),
          indexes_(store, folder.key_of(order_.id, kIndexSuffix)) {
        entry_.id = contents_.id = order_.id;
        entry_.base = entry_.from = entry_.end = segment_.base = order_.range.from;
        segment_.active = std::make_unique<ActiveParts>();
    }

    Task<Result<std::optional<UploadedSegment>>> run() {
        SEALANE_CO_CHECK(co_await add_batches());
        SEALANE_CO_CHECK(check_reign());
        const std::vector<StateSnapshot> snapshots =
            co_await partition_.log().read_snapshots(order_.range.to);
        SEALANE_CO_CHECK(check_reign());
        // A snapshot also covers a hole at the end, which a replay of the batches would not.
        entry_.has_snapshots = !snapshots.empty() && !ends_inside_batch_;
        if (entry_.has_snapshots) entry_.end = order_.range.to;
        if (entry_.end <= order_.range.from) co_return std::nullopt;
        uploaded_.rewritten_to = std::min(partition_.log().rewritten_end(), entry_.end);
        SEALANE_CO_CHECK(co_await add_indexes());
        SEALANE_CO_CHECK(check_reign());
        for (LogState* state : partition_.states())
            if (state->history() != nullptr) SEALANE_CO_CHECK(co_await add_history(*state));
        for (const StateSnapshot& snapshot : snapshots)
            if (entry_.has_snapshots)
                SEALANE_CO_CHECK(co_await add_file(snapshot.suffix, snapshot.bytes));
        contents_.end = entry_.end;
        SEALANE_CO_TRY(const BufferSlice contents, kafka::encode(contents_, 0));
        SEALANE_CO_CHECK(co_await indexes_.append(contents));
        SEALANE_CO_CHECK(co_await indexes_.finish());
        entry_.contents_bytes = static_cast<std::int32_t>(contents.size());
        entry_.index_bytes = indexes_.size();
        co_return uploaded_;
    }

 private:
    [[nodiscard]] Status check_reign() const {
        if (partition_.leads() && partition_.reign() == reign_) return {};
        return fail(ErrorCode::kNotLeaderOrFollower);
    }

    Task<Status> add_batches() {
        for (Offset next = order_.range.from; next < order_.range.to && !ends_inside_batch_;) {
            SEALANE_CO_CHECK(check_reign());
            SEALANE_CO_TRY(
                const ReadResult read,
                co_await partition_.read(next, kUploadedAtOnce, true, Partition::UpTo::kLogEnd)
            );
            if (read.records.empty())
                co_return fail(
                    ErrorCode::kKafkaStorageError,
                    concat("the log has no batch at offset ", next.value)
                );
            const BufferSlice bytes = read.records.joined();
            SEALANE_CO_TRY(const std::size_t taken, note_batches(bytes.view()));
            SEALANE_CO_CHECK(co_await batches_.append(bytes.slice(0, taken)));
            SEALANE_CO_CHECK(co_await indexes_.append(files_.take_digest(segment_).joined()));
            next = read.next_offset;
        }
        entry_.bytes = batches_.size();
        entry_.max_timestamp_ms = segment_.max_timestamp.ms;
        entry_.max_timestamp_offset = segment_.max_timestamp_offset;
        entry_.digest.bytes = digest_.hash;
        co_return co_await batches_.finish();
    }

    // Returns how many of the bytes are batches of the range.
    Result<std::size_t> note_batches(ByteView bytes) {
        std::size_t taken = 0;
        while (taken < bytes.size()) {
            SEALANE_TRY(const auto batch, kafka::RecordBatchView::parse(bytes.subspan(taken)));
            if (batch.last_offset() >= order_.range.to) {
                ends_inside_batch_ = batch.base_offset() < order_.range.to;
                break;
            }
            if (segment_.size == 0) {
                entry_.base = segment_.base = std::min(entry_.from, batch.base_offset());
                if (!order_.previous) entry_.from = entry_.base;
            }
            if (batch.base_offset() >= entry_.from)
                add_to_digest(digest_, BatchFacts::of(batch, 0));
            if (batch.leader_epoch() > uploaded_.epochs.latest())
                uploaded_.epochs.assign(
                    batch.leader_epoch(), std::max(batch.base_offset(), entry_.from)
                );
            files_.note_batch(segment_, batch);
            entry_.end = batch.next_offset();
            taken += batch.size();
        }
        return taken;
    }

    Task<Status> add_file(std::string suffix, BufferSlice bytes) {
        contents_.files.push_back(
            {std::move(suffix), indexes_.size(), static_cast<std::int64_t>(bytes.size())}
        );
        return indexes_.append(std::move(bytes));
    }

    Task<Status> add_indexes() {
        contents_.files.push_back({std::string(kDigestSuffix), 0, indexes_.size()});
        SEALANE_CO_CHECK(
            co_await add_file(std::string(kTimeIndexSuffix), segment_.active->time_index.encode(0))
        );
        co_return co_await add_file(std::string(kIndexSuffix), segment_.active->index.encode(0));
    }

    Task<Status> add_history(LogState& state) {
        SEALANE_CO_CHECK(check_reign());
        const std::string_view suffix = state.history()->suffix();
        const OffsetRange range{entry_.from, entry_.end};
        HistoryUpload history(
            suffix,
            folder_,
            range,
            order_.previous ? order_.previous->summary_of(suffix) : HistorySummary{}
        );
        std::vector<AbortedRange> aborted;
        const auto as_aborted = state.find_aborted(range.from, Offset(INT64_MAX), aborted);
        const auto visit = [&](const HistoryEntry& entry) {
            if (as_aborted && entry.end <= range.to) (void)as_aborted->visit(entry);
            for (const AbortedRange& one : std::exchange(aborted, {}))
                if (entry_.earliest_aborted == kNoOffset || one.first < entry_.earliest_aborted)
                    entry_.earliest_aborted = one.first;
            return history.add(entry);
        };
        SEALANE_CO_CHECK(co_await partition_.scan_history(state, {range.from, visit}, reign_));
        BufferSlice bytes = history.finish();
        if (!as_aborted) entry_.listed_offsets = history.listed_offsets();
        contents_.add_summary(suffix, history.latest());
        co_return co_await add_file(std::string(suffix), std::move(bytes));
    }

    const TierFolder& folder_;
    Partition& partition_;
    std::uint64_t reign_ = partition_.reign();
    UploadOrder order_;
    SegmentFiles files_;
    Segment segment_;
    StreamWriter batches_;
    StreamWriter indexes_;
    RangeDigest digest_;
    bool ends_inside_batch_ = false;
    SegmentContents contents_;
    UploadedSegment uploaded_;
    TieredSegment& entry_ = uploaded_.segment;
};

}  // namespace

Task<Result<std::optional<UploadedSegment>>> upload_segment(
    TierStore& store, const TierFolder& folder, Partition& partition, UploadOrder order
) {
    if (!partition.leads()) co_return fail(ErrorCode::kNotLeaderOrFollower);
    SegmentUpload upload(store, folder, partition, std::move(order));
    co_return co_await upload.run();
}

}  // namespace sealane::broker
