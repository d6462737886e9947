// Appending: admission, offsets, one write, then everything that is derived.

#include "broker/log/directory/disk_space.hpp"
#include "broker/log/log_inner.hpp"
#include "broker/log/roll_policy.hpp"
#include "broker/log/segment/segment_name.hpp"
#include "common/kafka/records/batch_patch.hpp"
#include "common/runtime/resources.hpp"

namespace sealane::broker {

using runtime::Task;

namespace {

// Someone has deleted the log's files while it was open. Trying again cannot help.
bool is_removed(const Error& error) {
    return error.code() == ErrorCode::kNotFound;
}

// All batches of `slices` into `into`; kCorruptMessage unless they fill each slice exactly.
Status split(std::span<const BufferSlice> slices, std::vector<kafka::RecordBatchView>& into) {
    into.clear();
    for (const BufferSlice& bytes : slices) {
        for (std::size_t at = 0; at < bytes.size();) {
            const auto batch = kafka::RecordBatchView::parse(bytes.view().subspan(at));
            if (!batch) {
                return fail(ErrorCode::kCorruptMessage, batch.error().detail());
            }
            into.push_back(*batch);
            at += batch->size();
        }
    }
    if (into.empty()) return fail(ErrorCode::kCorruptMessage, "no batch to append");
    return {};
}

WallTime latest_timestamp(const std::vector<kafka::RecordBatchView>& batches) {
    WallTime latest;
    for (const auto& batch : batches) latest = std::max(latest, batch.max_timestamp());
    return latest;
}

// Of what clients have written: a mirror's announcement grows with its run, and nobody could send
// a smaller one.
std::size_t largest_size(const std::vector<kafka::RecordBatchView>& batches) {
    std::size_t largest = 0;
    for (const auto& batch : batches)
        if (!batch.is_control()) largest = std::max(largest, batch.size());
    return largest;
}

}  // namespace

Status PartitionLog::Inner::check_usable() const {
    if (closed) return fail(Error::stopped());
    if (offline) {
        return fail(ErrorCode::kKafkaStorageError, "log is offline: " + offline->to_string());
    }
    return {};
}

AppendOutcome PartitionLog::Inner::refused_position() const {
    AppendOutcome outcome;
    outcome.kind = AppendOutcome::Kind::kUnexpectedPosition;
    outcome.log_start_offset = log_start;
    outcome.expected = end;
    return outcome;
}

Result<std::optional<DuplicateAppend>> PartitionLog::Inner::admit(AppendOrigin origin) {
    for (LogState* state : opening.states) {
        SEALANE_TRY(auto duplicate, state->admit(batches, origin));
        if (duplicate) return duplicate;
    }
    return std::nullopt;
}

Task<Result<AppendOutcome>> PartitionLog::Inner::append(
    BufferChain bytes, LeaderEpoch epoch, AppendOrigin origin, std::optional<WallTime> time
) {
    const auto turn = co_await turns.take();
    SEALANE_CO_CHECK(check_usable());
    SEALANE_CO_CHECK(split(bytes.slices(), batches));
    SEALANE_CO_TRY(const auto duplicate, admit(origin));
    AppendOutcome outcome;
    outcome.log_start_offset = log_start;
    if (duplicate) {
        outcome.kind = AppendOutcome::Kind::kDuplicate;
        outcome.base_offset = duplicate->base_offset;
        outcome.last_offset = duplicate->last_offset;
        if (opening.config.timestamp_type == kafka::TimestampType::kLogAppendTime) {
            outcome.append_time = duplicate->timestamp;
        }
        outcome.expected = end;
        co_return outcome;
    }
    // An append of several batches stays together, in a segment that is larger than wished if need
    // be. So does a copied batch, which its leader may have accepted under a higher limit.
    if (const std::size_t largest = largest_size(batches); largest > opening.config.segment_bytes) {
        co_return fail(
            ErrorCode::kRecordListTooLarge,
            std::to_string(largest) + " bytes do not fit segment.bytes " +
                std::to_string(opening.config.segment_bytes)
        );
    }
    std::int64_t offsets = 0;
    for (const auto& batch : batches) offsets += std::int64_t{batch.last_offset_delta()} + 1;
    // Mirrored runs come with checksums of their batches, which a stamp would change.
    const bool stamps = origin != AppendOrigin::kCoordinator &&
                        opening.config.timestamp_type == kafka::TimestampType::kLogAppendTime;
    const WallTime now = stamps ? time.value_or(shared.world.wall()) : WallTime{};
    SEALANE_CO_CHECK(co_await prepare_append(
        bytes.size(), end + (offsets - 1), stamps ? now : latest_timestamp(batches)
    ));
    Offset next = end;
    for (const auto& batch : batches) {
        kafka::assign_offsets(kafka::writable(batch), next, epoch);
        if (stamps) kafka::stamp_append_time(kafka::writable(batch), now);
        next = batch.next_offset();
    }
    outcome.base_offset = end;
    outcome.last_offset = next - 1;
    outcome.append_time = now;
    SEALANE_CO_CHECK(co_await write(bytes));
    note_appended(bytes.slices(), origin);
    outcome.expected = end;
    co_return outcome;
}

Task<Result<AppendOutcome>> PartitionLog::Inner::append_as_is(
    BufferSlice bytes, OffsetGaps gaps, ReserveAccess access
) {
    const auto turn = co_await turns.take();
    SEALANE_CO_CHECK(check_usable());
    SEALANE_CO_CHECK(split(std::span(&bytes, 1), batches));
    Offset next = end;
    for (const auto& batch : batches) {
        SEALANE_CO_CHECK(batch.check_crc());
        const bool first = &batch == &batches.front();
        const bool continues = batch.base_offset() == next;
        const bool jumps = batch.base_offset() > next && gaps == OffsetGaps::kAllowed;
        if (!continues && !jumps) {
            if (first) co_return refused_position();
            co_return fail(
                ErrorCode::kCorruptMessage,
                "batch at offset " + std::to_string(batch.base_offset().value) +
                    " follows offset " + std::to_string(next.value - 1)
            );
        }
        next = batch.next_offset();
    }
    SEALANE_CO_TRY(const auto duplicate, admit(AppendOrigin::kAsIs));
    SEALANE_ASSERT(!duplicate);  // offsets say what is there already
    SEALANE_CO_CHECK(
        co_await prepare_append(bytes.size(), next - 1, latest_timestamp(batches), access)
    );
    AppendOutcome outcome;
    outcome.base_offset = batches.front().base_offset();
    outcome.last_offset = next - 1;
    outcome.log_start_offset = log_start;
    SEALANE_CO_CHECK(co_await write(bytes));
    note_appended(std::span(&bytes, 1), AppendOrigin::kAsIs);
    outcome.expected = end;
    co_return outcome;
}

Task<Status> PartitionLog::Inner::prepare_append(
    std::size_t bytes, Offset last, WallTime max_timestamp, ReserveAccess access
) {
    if (last - end > INT32_MAX)
        co_return fail(ErrorCode::kRecordListTooLarge, "the offsets do not fit into a segment");
    if (shared.disk != nullptr && !shared.disk->take_allowance(bytes)) {
        // An open transaction hides all later records from read_committed consumers.
        if (std::ranges::all_of(batches, &kafka::RecordBatchView::is_control))
            access = ReserveAccess::kHalf;
        const Status admitted =
            co_await shared.disk->admit(bytes, std::max(access, opening.reserve_access));
        if (!admitted) co_return refuse_write(admitted.error(), true);
    }
    const Segment& segment = active();
    const ActiveParts& parts = *segment.active;
    const ActiveSegmentFacts facts{
        .base = segment.base,
        .size = segment.size,
        .index_entries = parts.index.size(),
        .time_index_entries = parts.time_index.size(),
        .first_timestamp = parts.first_timestamp,
        .created = parts.created,
        .jitter_ms = parts.jitter_ms,
    };
    const AppendFacts append{bytes, last, max_timestamp, shared.world.wall()};
    if (!must_roll(opening.config, facts, append)) co_return Status{};
    const Status rolled = co_await roll_now();
    if (rolled) co_return rolled;
    if (is_removed(rolled.error())) co_return refuse_write(rolled.error(), true);
    co_return fail(runtime::read_only_as_no_space(rolled.error()));
}

Task<Status> PartitionLog::Inner::roll_now(OldIndexes indexes) {
    const SegmentPtr old = segments.back();
    if (old->size == 0 && old->base == end) co_return Status{};
    // A failure here (a full disk) leaves the old segment active; the next append tries again.
    if (indexes == OldIndexes::kFinish) SEALANE_CO_CHECK(co_await files.finish_indexes(*old));
    const DigestHash chain = old->active->chain;
    SEALANE_CO_CHECK(co_await add_segment(end));
    active().active->before = chain;
    active().active->chain = chain;
    old->active.reset();
    old->max_timestamp_known = true;
    old->indexes_synced = false;
    ++figures.rolls;
    take_snapshots(end);
    kick_sync();
    co_return Status{};
}

Task<Status> PartitionLog::Inner::write(BufferChain bytes) {
    if (!generation && uses_journal()) co_await begin_generation(bytes.size());
    if (epochs_deferred) {
        if (const Status saved = co_await save_deferred_epochs(); !saved)
            co_return refuse_write(saved.error(), true);
    }
    const SegmentPtr segment = segments.back();
    // A file stays open until its sync. With more busy logs than descriptors, appends take turns.
    while (!segment->log_file.is_open() && !shared.file_cache.make_room())
        co_await shared.world.sleep(1ms);
    segment->log_file.pin(opening.config.flush == FlushMode::kSynced);
    auto opened = co_await files.log(*segment);
    if (!opened && is_removed(opened.error())) co_return refuse_write(opened.error(), true);
    SEALANE_CO_TRY(const auto file, std::move(opened));
    const bool notes = segment->log_file.verified().is_worth_noting(bytes.size());
    if (notes) segment->log_file.verified().look(file->stamp());
    const auto written = co_await file->write_at(segment->size, std::move(bytes));
    if (written) {
        if (notes) note_written(*segment, file->stamp());
        co_return Status{};
    }
    // An unknown part of it is in the file: cut it off, or nothing may be appended ever again.
    const bool is_undone = co_await file->truncate(segment->size) || file->size() == segment->size;
    if (segment->synced_size >= segment->size) segment->log_file.pin(false);
    const std::string name = files.path(segment->base, kLogSuffix);
    co_return refuse_write(written.error().in("writing " + name), is_undone);
}

Status PartitionLog::Inner::refuse_write(const Error& cause, bool is_undone) {
    if (!is_undone || !runtime::is_shortage(cause)) {
        go_offline(cause);
        return fail(ErrorCode::kKafkaStorageError, offline->to_string());
    }
    if (cause.code() != ErrorCode::kBusy) ++figures.refused_no_space;
    return fail(runtime::read_only_as_no_space(cause));
}

// What was written is right: it can be sent from the file.
void PartitionLog::Inner::note_written(Segment& segment, const runtime::FileStamp& after) {
    VerifiedRun run(static_cast<std::uint32_t>(segment.size));
    std::uint32_t position = run.begin();
    for (const auto& batch : batches) {
        position += static_cast<std::uint32_t>(batch.size());
        run.add({position, static_cast<std::uint32_t>(batch.next_offset() - segment.base)});
    }
    segment.log_file.verified().wrote(after);
    segment.log_file.verified().add(std::move(run));
}

void PartitionLog::Inner::note_appended(std::span<const BufferSlice> slices, AppendOrigin origin) {
    Segment& segment = active();
    const std::uint64_t position = segment.size;
    for (const auto& batch : batches) {
        if (batch.leader_epoch() > epochs.latest()) {
            epochs_dirty |= epochs.assign(batch.leader_epoch(), batch.base_offset());
        }
        files.note_batch(segment, batch);
        note_thinned(batch);
        for (LogState* state : opening.states) state->apply(batch, origin);
        end = batch.next_offset();
    }
    auto next = batches.begin();
    for (const BufferSlice& bytes : slices) {
        const Offset base = next->base_offset();
        for (std::size_t at = 0; at < bytes.size(); ++next) at += next->size();
        tail.add(base, std::prev(next)->next_offset(), bytes);
        figures.appended_bytes += bytes.size();
        last_snapshot.bytes_above += bytes.size();
    }
    ++figures.appends;
    figures.appended_batches += batches.size();
    batches.clear();
    journal_append(slices, position);
    if (snapshot_need(opening.limits, snapshot_facts()) == SnapshotNeed::kNow) snapshot_end();
    kick_sync();
    kick_storing();
}

}  // namespace sealane::broker
