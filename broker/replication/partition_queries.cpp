// What request handlers may ask about a partition's log, besides its records.

#include "broker/replication/partition.hpp"

namespace sealane::broker {

using runtime::Task;

LogDescription Partition::describe() const {
    return {
        .size_bytes = log_->size_bytes(),
        .lacks_first_segments = log_->lacks_first_segments(),
        .offline_cause = log_->offline_cause(),
    };
}

Task<Result<std::optional<TimestampOffset>>> Partition::find_record(
    std::optional<WallTime> since, Offset end
) {
    if (tier_)
        return since ? tier_->offset_for_timestamp(*since, end) : tier_->max_timestamp_record();
    return since ? log_->offset_for_timestamp(*since, end) : log_->max_timestamp_record();
}

std::vector<Offset> Partition::segment_starts(Offset below) const {
    std::vector<Offset> starts;
    for (Offset at = log_start(); at < below; at = log_->segment_end(at)) starts.push_back(at);
    return starts;
}

Task<Result<std::vector<AbortedRange>>> Partition::aborted_in(Offset from, Offset to) {
    auto found = co_await (tier_ ? tier_->aborted_in(from, to) : log_->aborted_in(from, to));
    if (closed_) co_return fail(ErrorCode::kNotLeaderOrFollower);
    if (!found) co_return fail(note_failed_read(found.error()));
    co_return found;
}

Task<Result<std::int64_t>> Partition::count_records(Offset from, Offset to) {
    from = std::max(from, kNoOffset);
    return tier_ ? tier_->count_records(from, to) : log_->count_records(from, to);
}

Task<Result<RangeDigest>> Partition::digest(Offset from, Offset to) {
    return tier_ ? tier_->digest_of_range(from, to) : log_->digest_of_range(from, to);
}

Task<Status> Partition::scan_history(const LogState& state, HistoryScan scan, std::uint64_t reign) {
    Status done = co_await (
        tier_ ? tier_->scan_history(state, std::move(scan))
              : log_->scan_history(state, std::move(scan))
    );
    if (!leads() || reign_ != reign) co_return fail(ErrorCode::kNotLeaderOrFollower);
    if (done) co_return done;
    const Error cause = note_failed_read(done.error());
    co_return fail(ErrorCode::kKafkaStorageError, cause.detail());
}

CompactionProgress Partition::note_copy_read(Offset from) {
    log_->note_copy_read(from);
    return {.purged_to = log_->purged_to(), .compacted_to = log_->first_dirty_offset()};
}

}  // namespace sealane::broker
