// Derived states: snapshot files, and replaying the log above them.

#include "broker/log/history/stored_history.hpp"
#include "broker/log/log_inner.hpp"
#include "broker/log/segment/batch_stream.hpp"
#include "broker/log/segment/segment_name.hpp"
#include "common/base/mutants.hpp"

#include <algorithm>
#include <utility>

namespace sealane::broker {

using runtime::Task;

namespace {

constexpr std::size_t kSnapshotHead = 32U << 10U;

// `expected`: where the batch before it ended.
Status check_replayed(const kafka::RecordBatchView& batch, Offset expected, CrcCheck crc) {
    if (crc == CrcCheck::kYes) SEALANE_CHECK(batch.check_crc());
    if (batch.base_offset() >= expected) return {};
    return fail(ErrorCode::kCorrupt, "offsets go back at " + std::to_string(expected.value));
}

}  // namespace

Task<Status> PartitionLog::Inner::restore_states(Offset checked_from) {
    if (opening.states.empty()) co_return Status{};
    SEALANE_CO_TRY(const auto entries, co_await list_files());
    interim_snapshots.clear();
    last_snapshot.bytes_above = 0;
    std::vector<Offset> from;
    for (LogState* state : opening.states) {
        std::vector<Offset> candidates = snapshots_in(entries, *state, end);
        for (const Offset at : candidates)
            if (!is_segment_base(at)) interim_snapshots.emplace_back(at, state->suffix());
        SEALANE_CO_TRY(const Offset at, co_await restore_snapshot(*state, std::move(candidates)));
        from.push_back(at);
    }
    const Offset begin = *std::ranges::min_element(from);
    for (std::size_t i = segment_index(begin); i < segments.size() && begin < end; ++i) {
        const SegmentPtr segment = segments[i];
        SEALANE_CO_TRY(
            const std::uint32_t position, co_await files.floor_position(*segment, begin)
        );
        SEALANE_CO_TRY(const auto file, co_await files.log(*segment));
        last_snapshot.bytes_above +=
            segment->size - std::min<std::uint64_t>(position, segment->size);
        BatchStream stream(file, position, segment->size, CrcCheck::kNo);
        Offset expected = segment->base;
        for (;;) {
            SEALANE_CO_TRY(const auto next, co_await stream.next());
            if (!next) break;
            const kafka::RecordBatchView batch = next->view();
            const auto crc = batch.base_offset() < checked_from ? CrcCheck::kYes : CrcCheck::kNo;
            if (const Status intact = check_replayed(batch, expected, crc); !intact)
                SEALANE_CO_CHECK(note_replayed_damage(*segment, intact.error().detail()));
            expected = batch.next_offset();
            for (std::size_t s = 0; s < opening.states.size(); ++s)
                if (batch.base_offset() >= from[s])
                    opening.states[s]->apply(batch, AppendOrigin::kAsIs);
            if (has_history_to_store()) co_await store_histories();
        }
        if (i + 1 < segments.size() && std::max(expected, local_start) < end_of(i)) {
            SEALANE_CO_CHECK(note_replayed_damage(
                *segment, "no segment holds offset " + std::to_string(expected.value)
            ));
        }
    }
    co_return Status{};
}

std::vector<Offset> PartitionLog::Inner::snapshots_in(
    std::span<const runtime::DirectoryEntry> entries, const LogState& state, Offset last
) {
    std::vector<Offset> offsets;
    for (const auto& entry : entries) {
        const auto name = parse_segment_file_name(entry.name);
        if (name && name->suffix == state.suffix() && name->base <= last)
            offsets.push_back(name->base);
    }
    return offsets;
}

// A snapshot of version 0.3.0 or earlier holds the whole history. It is replaced only when that is
// in its files, so a start that is killed leaves the next one to begin again.
Task<Result<Offset>> PartitionLog::Inner::restore_snapshot(
    LogState& state, std::vector<Offset> candidates
) {
    StoredHistory* const history = history_of(state);
    bool has_drained = false;
    const auto drain = [history, &has_drained]() -> Task<void> {
        if (history == nullptr || !history->has_block_to_store()) co_return;
        has_drained = true;
        co_await history->store_blocks();
    };
    const Offset at = co_await load_newest_snapshot(state, candidates, drain);
    // A repair may bring lost segments back.
    const bool awaits_repair = lacks_first_segments && !SEALANE_MUTANT("repair-forgets-aborts");
    const Offset start = awaits_repair ? bounds.local_start : local_start;
    state.log_starts_at(std::min(start, log_start));
    if (state.history() != nullptr) state.history()->log_starts_at(start);
    SEALANE_CO_CHECK(co_await forget_purged_aborts(state));
    co_await drain();
    if (has_drained && std::ranges::count(candidates, at) > 0)
        (void)co_await save_snapshot(state, at, state.snapshot(at));
    co_return at;
}

Task<Status> PartitionLog::Inner::load_snapshot(
    LogState& state, std::string name, DrainHistory drain
) {
    auto& fs = shared.world.files();
    SEALANE_CO_TRY(const auto file, co_await fs.open(name, runtime::OpenMode::kRead));
    SEALANE_CO_TRY(const std::uint64_t size, file->size());
    SEALANE_CO_TRY(
        BufferSlice bytes, co_await file->read_at(0, std::min<std::uint64_t>(size, kSnapshotHead))
    );
    if (size <= kSnapshotHead) co_return state.load(std::move(bytes));
    const auto conversion = state.convert(bytes, size);
    if (!conversion) {
        SEALANE_CO_TRY(bytes, co_await runtime::read_file(fs, name, kMaxSnapshot));
        co_return state.load(std::move(bytes));
    }
    log.info("converting a snapshot of an earlier version", {{"file", name}, {"bytes", size}});
    for (bytes = {};;) {
        SEALANE_CO_TRY(const auto piece, conversion->step(std::exchange(bytes, {})));
        if (!piece) co_return Status{};
        co_await drain();
        if (piece->size == 0) continue;
        SEALANE_CO_TRY(bytes, co_await file->read_at(piece->position, piece->size));
    }
}

// Outside a transaction, the log stays in use, because there may be no other replica.
Status PartitionLog::Inner::note_replayed_damage(const Segment& segment, const std::string& what) {
    const std::string cause = files.path(segment.base, kLogSuffix) + ": " + what;
    if (std::ranges::any_of(opening.states, &LogState::has_open_transaction)) {
        return fail(
            ErrorCode::kCorrupt, cause + ", and a transaction may have ended there." + kDamageAdvice
        );
    }
    suspect_segments.insert(segment.base);
    if (replayed_damage) return {};
    replayed_damage = Error(ErrorCode::kCorrupt, cause);
    ++figures.corrupt_reads;
    log.error(
        "stored batch is corrupt; what is known of producers and transactions may be wrong",
        {{"partition", opening.topic_partition.to_string()}, {"cause", *replayed_damage}}
    );
    if (listener != nullptr) listener->on_damage(*replayed_damage);
    return {};
}

bool PartitionLog::Inner::may_have_wrong_states() const {
    if (SEALANE_MUTANT("repair-forgets-aborts")) return replayed_damage.has_value();
    return replayed_damage || (lacks_first_segments && bounds.local_start < segments.front()->base);
}

Task<Offset> PartitionLog::Inner::load_newest_snapshot(
    LogState& state, std::vector<Offset> candidates, DrainHistory drain
) {
    std::ranges::sort(candidates, std::ranges::greater{});
    for (const Offset at : candidates) {
        state.clear();
        const std::string name = files.path(at, state.suffix());
        Status loaded = co_await load_snapshot(state, name, drain);
        if (loaded && history_of(state) != nullptr && state.history()->end() > at)
            loaded = fail(ErrorCode::kCorrupt, "it describes later offsets than its name says");
        // A conversion that fails halfway has changed the files.
        if (!loaded && history_of(state) != nullptr)
            history_of(state)->forget_files(Offset(0), Offset(INT64_MAX));
        // The replay might not find the marker that ended the transaction.
        const bool is_in_compacted_range =
            at < std::min(std::max(bounds.first_dirty, bounds.purged_to), end);
        if (loaded && is_in_compacted_range && state.has_open_transaction()) continue;
        if (loaded) co_return std::max(at, segments.front()->base);
        log.warning("ignoring a snapshot", {{"file", name}, {"reason", loaded.error()}});
    }
    state.clear();
    co_return segments.front()->base;
}

std::vector<std::string> PartitionLog::Inner::history_suffixes() const {
    std::vector<std::string> suffixes;
    for (const auto& stored : histories) suffixes.emplace_back(stored->history().suffix());
    return suffixes;
}

std::vector<std::string> PartitionLog::Inner::state_suffixes() const {
    std::vector<std::string> suffixes = history_suffixes();
    for (const LogState* state : opening.states) {
        suffixes.emplace_back(state->suffix());
        if (!state->segment_suffix().empty()) suffixes.emplace_back(state->segment_suffix());
    }
    return suffixes;
}

void PartitionLog::Inner::take_snapshots(Offset at) {
    // At a roll the new segment is there already.
    const std::size_t sealed = segment_index(at - 1);
    const Offset base = segments[sealed]->base;
    for (const auto& stored : histories) {
        if (!stored->state().segment_suffix().empty() && stored->history().end() > base)
            snapshots_to_write.push_back({at, &stored->state(), std::nullopt});
    }
    queue_states(at);
}

void PartitionLog::Inner::queue_states(Offset at) {
    last_snapshot = {.taken = shared.world.now()};
    if (may_have_wrong_states()) return;
    for (const LogState* state : opening.states) {
        snapshots_to_write.push_back({at, state, state->snapshot(at)});
        last_snapshot.size += snapshots_to_write.back().bytes->size();
    }
}

void PartitionLog::Inner::snapshot_end() {
    queue_states(end);
    sync_requested = end;
    kick_sync();
}

SnapshotFacts PartitionLog::Inner::snapshot_facts() const {
    if (last_snapshot.bytes_above == 0 || offline || !snapshots_to_write.empty()) return {};
    return {
        .bytes_above = last_snapshot.bytes_above,
        .size = last_snapshot.size,
        .age = shared.world.now() - last_snapshot.taken,
    };
}

bool PartitionLog::Inner::is_segment_base(Offset offset) const {
    return !segments.empty() && segments[segment_index(offset)]->base == offset;
}

Task<void> PartitionLog::Inner::replace_interim_snapshots(Offset at, std::string_view suffix) {
    for (const auto& older : std::exchange(interim_snapshots, {})) {
        if (older.second != suffix) {
            interim_snapshots.push_back(older);
        } else if (older.first != at && !is_segment_base(older.first)) {
            // One that stays is found by the next opening.
            (void)co_await shared.world.files().remove(files.path(older.first, suffix));
        }
    }
    if (!is_segment_base(at)) interim_snapshots.emplace_back(at, suffix);
}

// A snapshot says what lies below it: it must not outlive records that are not durable.
bool PartitionLog::Inner::has_snapshot_to_write() const {
    return !snapshots_to_write.empty() && snapshots_to_write.front().at <= segment_synced;
}

Task<void> PartitionLog::Inner::write_snapshot() {
    const Snapshot snapshot = std::move(snapshots_to_write.front());
    snapshots_to_write.erase(snapshots_to_write.begin());
    if (!snapshot.bytes) {
        const Offset base = segments[segment_index(snapshot.at - 1)]->base;
        co_await write_segment_file(*snapshot.state, base, snapshot.at);
    } else if (co_await save_snapshot(*snapshot.state, snapshot.at, *snapshot.bytes)) {
        co_await replace_interim_snapshots(snapshot.at, snapshot.state->suffix());
    }
}

Task<bool> PartitionLog::Inner::save_snapshot(const LogState& state, Offset at, BufferSlice bytes) {
    const std::string name = files.path(at, state.suffix());
    Status saved;
    if (StoredHistory* const history = history_of(state)) saved = co_await history->sync();
    if (saved) saved = co_await runtime::write_file_atomically(shared.world.files(), name, bytes);
    if (saved) co_return true;
    log.warning("no snapshot: a restart replays more", {{"file", name}, {"cause", saved.error()}});
    co_return false;
}

Task<Status> PartitionLog::Inner::remove_snapshots_above(Offset limit) {
    auto& fs = shared.world.files();
    std::erase_if(snapshots_to_write, [limit](const Snapshot& s) { return s.at > limit; });
    if (opening.states.empty()) co_return Status{};
    SEALANE_CO_TRY(const auto entries, co_await list_files());
    const std::vector<std::string> suffixes = state_suffixes();
    bool removed = false;
    for (const auto& entry : entries) {
        const auto name = parse_segment_file_name(entry.name);
        if (!name || name->base <= limit) continue;
        const bool ours = std::ranges::count(suffixes, name->suffix) > 0;
        if (!ours) continue;
        // The listing of an opening still has the history files of segments that it has dropped.
        const Status gone = co_await fs.remove(path(entry.name));
        if (!gone && gone.error().code() != ErrorCode::kNotFound) co_return gone;
        removed = true;
    }
    // None may come back with a power loss when other records have taken those offsets.
    if (removed) SEALANE_CO_CHECK(co_await fs.sync_directory(files.directory()));
    co_return Status{};
}

// They are written again when the segment is sealed or closed.
Task<Status> PartitionLog::Inner::remove_segment_files(Offset base) {
    for (const LogState* state : opening.states) {
        if (state->segment_suffix().empty()) continue;
        const std::string name = files.path(base, state->segment_suffix());
        const Status removed = co_await shared.world.files().remove(name);
        if (!removed && removed.error().code() != ErrorCode::kNotFound) co_return removed;
    }
    co_return Status{};
}

// Only Kafka's tools read these files, so a failure does not end the cleaning.
Task<void> PartitionLog::Inner::rewrite_segment_files(Offset base, Offset segment_end) {
    if (const Status removed = co_await remove_segment_files(base); !removed)
        log.warning("cannot remove a transaction index", {{"cause", removed.error()}});
    for (const LogState* state : opening.states)
        if (!state->segment_suffix().empty())
            co_await write_segment_file(*state, base, segment_end);
}

Task<void> PartitionLog::Inner::write_segment_file(
    const LogState& state, Offset base, Offset segment_end
) {
    ByteWriter bytes;
    const auto write = [&](const HistoryEntry& entry) {
        if (entry.end <= segment_end) state.write_for_tools(bytes, entry);
        return entry.end < segment_end;
    };
    Status done = co_await scan_history(state, {base, write});
    if (done && bytes.size() > 0) {
        done = co_await runtime::write_file_atomically(
            shared.world.files(),
            files.path(base, state.segment_suffix()),
            std::move(bytes).freeze()
        );
    }
    if (!done) log.warning("cannot write a transaction index", {{"cause", done.error()}});
}

}  // namespace sealane::broker
