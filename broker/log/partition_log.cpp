// The public face of a log: everything is done by Inner.

#include "broker/log/partition_log.hpp"

#include "broker/log/log_inner.hpp"
#include "common/base/mutants.hpp"
#include "common/runtime/resources.hpp"

namespace sealane::broker {

using runtime::Task;

PartitionLog::PartitionLog(std::unique_ptr<Inner> inner)
    : inner_{inner->shared.owner, std::move(inner)} {}
PartitionLog::~PartitionLog() = default;

Task<Result<std::unique_ptr<PartitionLog>>> PartitionLog::open(
    LogShared shared, LogOpening opening
) {
    auto inner = std::make_unique<Inner>(shared, std::move(opening));
    SEALANE_CO_CHECK(co_await inner->open());
    co_return std::unique_ptr<PartitionLog>(new PartitionLog(std::move(inner)));
}

Task<Result<AppendOutcome>> PartitionLog::append(
    BufferChain batches, LeaderEpoch epoch, AppendOrigin origin, std::optional<WallTime> time
) {
    const Inner::Use use(*inner_);
    co_return co_await inner_->append(std::move(batches), epoch, origin, time);
}

Task<Result<AppendOutcome>> PartitionLog::append_as_is(
    BufferSlice batches, OffsetGaps gaps, ReserveAccess access
) {
    const Inner::Use use(*inner_);
    co_return co_await inner_->append_as_is(std::move(batches), gaps, access);
}

Task<void> PartitionLog::finish_appends() {
    const Inner::Use use(*inner_);
    const auto turn = co_await inner_->turns.take();
}

Task<Result<LogReadOutcome>> PartitionLog::read(LogRead request) {
    const Inner::Use use(*inner_);
    co_return co_await inner_->read(request);
}

Task<Result<std::optional<TimestampOffset>>> PartitionLog::offset_for_timestamp(
    WallTime at, Offset up_to
) {
    const Inner::Use use(*inner_);
    co_return co_await inner_->offset_for_timestamp(at, up_to);
}

Task<Result<std::optional<TimestampOffset>>> PartitionLog::max_timestamp_record() {
    const Inner::Use use(*inner_);
    co_return co_await inner_->max_timestamp_record();
}

Task<Result<RangeDigest>> PartitionLog::digest_of_range(
    Offset from, Offset to, RangeDigest before
) {
    const Inner::Use use(*inner_);
    // Taken first, so that no deletion or truncation overtakes the range that the caller has
    // checked.
    const auto turn = co_await inner_->turns.take();
    co_return co_await inner_->on_owner(inner_->digest_of_range(from, to, before));
}

Offset PartitionLog::segment_end(Offset at) const {
    return inner_->end_of(inner_->segment_index(at));
}

Task<Status> PartitionLog::start_epoch(LeaderEpoch epoch) {
    const Inner::Use use(*inner_);
    const auto turn = co_await inner_->turns.take();
    SEALANE_CO_CHECK(inner_->check_usable());
    const bool begins = inner_->epochs.assign(epoch, inner_->end);
    if (SEALANE_MUTANT("unsaved-epoch-start")) co_return Status{};
    co_return co_await inner_->note_empty_epochs(begins);
}

Task<Status> PartitionLog::forget_empty_epochs() {
    const Inner::Use use(*inner_);
    const auto turn = co_await inner_->turns.take();
    SEALANE_CO_CHECK(inner_->check_usable());
    co_return co_await inner_->note_empty_epochs(inner_->epochs.truncate_from_end(inner_->end));
}

bool PartitionLog::is_ready_for_writes() const {
    return !inner_->epochs_deferred;
}

Task<Status> PartitionLog::prepare_for_writes() {
    const Inner::Use use(*inner_);
    const auto turn = co_await inner_->turns.take();
    SEALANE_CO_CHECK(inner_->check_usable());
    co_return co_await inner_->save_deferred_epochs();
}

const EpochCache& PartitionLog::epochs() const {
    return inner_->epochs;
}

EpochEnd PartitionLog::end_offset_for_epoch(LeaderEpoch epoch) const {
    return inner_->epochs.end_of(epoch, inner_->end);
}

Task<Status> PartitionLog::truncate_to(Offset end) {
    const Inner::Use use(*inner_);
    co_return co_await inner_->truncate_to(end);
}
Task<Status> PartitionLog::restart_at(Offset start) {
    const Inner::Use use(*inner_);
    co_return co_await inner_->restart_at(start);
}

Task<Status> PartitionLog::delete_records(Offset new_start) {
    const Inner::Use use(*inner_);
    const auto turn = co_await inner_->turns.take();
    SEALANE_CO_CHECK(inner_->check_usable());
    if (new_start > inner_->end) {
        co_return fail(
            ErrorCode::kOffsetOutOfRange,
            "offset " + std::to_string(new_start.value) + " is above the log end " +
                std::to_string(inner_->end.value)
        );
    }
    co_return co_await inner_->delete_below(new_start);
}

Task<Status> PartitionLog::delete_emptied_segment() {
    const Inner::Use use(*inner_);
    const auto turn = co_await inner_->turns.take();
    SEALANE_CO_CHECK(inner_->check_usable());
    if (inner_->log_start < inner_->end || inner_->active().size == 0) co_return Status{};
    SEALANE_CO_CHECK(co_await inner_->roll_to_delete());
    co_return co_await inner_->delete_below(inner_->end);
}

Task<Result<Offset>> PartitionLog::expired_end(WallTime now, LogHold hold) {
    const Inner::Use use(*inner_);
    const auto turn = co_await inner_->turns.take();
    SEALANE_CO_CHECK(inner_->check_usable());
    SEALANE_CO_TRY(
        const RetentionPlan plan, co_await inner_->retention_plan(now, inner_->end, hold)
    );
    co_return plan.segments == 0 ? inner_->log_start : inner_->end_of(plan.segments - 1);
}

const std::optional<TimestampOffset>& PartitionLog::future_record() const {
    return inner_->future_record;
}

Task<Result<std::size_t>> PartitionLog::apply_retention(
    WallTime now, Offset high_watermark, LogHold hold, std::vector<SegmentFacts> tiered
) {
    const Inner::Use use(*inner_);
    co_return co_await inner_->apply_retention(now, high_watermark, hold, std::move(tiered));
}

Task<Status> PartitionLog::roll() {
    const Inner::Use use(*inner_);
    const auto turn = co_await inner_->turns.take();
    SEALANE_CO_CHECK(inner_->check_usable());
    co_return co_await inner_->roll_now();
}

Task<Status> PartitionLog::wait_synced(Offset offset, Instant deadline) {
    const Inner::Use use(*inner_);
    co_return co_await inner_->wait_synced(offset, deadline);
}

Task<Status> PartitionLog::sync() {
    const Inner::Use use(*inner_);
    co_return co_await inner_->wait_synced(inner_->end, Instant::never());
}

Task<void> PartitionLog::snapshot() {
    const Inner::Use use(*inner_);
    const auto turn = co_await inner_->turns.take();
    if (inner_->check_usable()) inner_->snapshot_end();
}

SnapshotFacts PartitionLog::snapshot_facts() const {
    return inner_->snapshot_facts();
}

Task<Status> PartitionLog::remove_deleted_files(Instant now) {
    const Inner::Use use(*inner_);
    co_return co_await inner_->remove_deleted_files(now);
}

bool PartitionLog::has_deleted_files() const {
    return !inner_->deleted.empty();
}

bool PartitionLog::needs_checkpoint() const {
    return inner_->checkpointed_point != inner_->recovery_point() ||
           inner_->checkpointed_cuts != inner_->cuts || inner_->epochs_dirty;
}

std::uint64_t PartitionLog::bytes_above_checkpoint() const {
    return inner_->bytes_above_checkpoint();
}

Task<Result<Offset>> PartitionLog::prepare_checkpoint() {
    const Inner::Use use(*inner_);
    co_return co_await inner_->on_owner(inner_->prepare_checkpoint());
}

Task<Status> PartitionLog::note_checkpointed() {
    const Inner::Use use(*inner_);
    co_return co_await inner_->note_checkpointed();
}

Task<Status> PartitionLog::close(std::uint64_t snapshot_from) {
    return inner_->close(snapshot_from);
}

void PartitionLog::set_config(const LogConfig& config) {
    inner_->opening.config = config;
    inner_->kick_sync();
}
void PartitionLog::set_listener(LogListener* listener) {
    inner_->listener = listener;
    if (listener != nullptr && inner_->replayed_damage)
        listener->on_damage(*inner_->replayed_damage);
}

const LogConfig& PartitionLog::config() const {
    return inner_->opening.config;
}
const TopicPartition& PartitionLog::topic_partition() const {
    return inner_->opening.topic_partition;
}
WallTime PartitionLog::created() const {
    return inner_->opening.metadata->created;
}
const Uuid& PartitionLog::topic_id() const {
    return inner_->opening.topic_id;
}
const std::string& PartitionLog::directory() const {
    return inner_->files.directory();
}
Offset PartitionLog::log_start_offset() const {
    return inner_->log_start;
}
LocalStart PartitionLog::local_start() const {
    return {inner_->local_start};
}
Offset PartitionLog::end_offset() const {
    return inner_->end;
}
Offset PartitionLog::durable_offset() const {
    return inner_->durable;
}
Offset PartitionLog::trusted_end() const {
    return std::min(inner_->trusted_to, inner_->end);
}
Offset PartitionLog::first_dirty_offset() const {
    return std::max(inner_->bounds.first_dirty, inner_->log_start);
}
Offset PartitionLog::rewritten_end() const {
    return std::min(inner_->rewritten_to, inner_->end);
}
void PartitionLog::trust_to(Offset end) {
    inner_->trust_to(end);
}
void PartitionLog::distrust() {
    const Offset from = std::max(inner_->local_start, rewritten_end());
    if (from >= trusted_end()) return;
    inner_->trusted_to = from;
    inner_->written_point = std::min(inner_->written_point, from);
}
std::uint64_t PartitionLog::size_bytes() const {
    std::uint64_t total = 0;
    for (const auto& segment : inner_->segments) total += segment->size;
    return total;
}
std::size_t PartitionLog::segment_count() const {
    return inner_->segments.size();
}
const std::optional<Error>& PartitionLog::offline_cause() const {
    return inner_->offline;
}
bool PartitionLog::is_offline_by_shortage() const {
    return inner_->offline && runtime::is_shortage(*inner_->offline) && !inner_->unsynced;
}
bool PartitionLog::lacks_first_segments() const {
    return inner_->lacks_first_segments;
}
const LogFigures& PartitionLog::figures() const {
    return inner_->figures;
}

}  // namespace sealane::broker
