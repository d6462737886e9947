// Derived states: snapshot files, and replaying the log above them.

#include "broker/log/batch_stream.hpp"
#include "broker/log/log_inner.hpp"
#include "broker/log/segment_name.hpp"

#include <algorithm>
#include <utility>

namespace sealane::broker {

using runtime::Task;

namespace {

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
        std::vector<Offset> candidates;
        for (const auto& entry : entries) {
            const auto name = parse_segment_file_name(entry.name);
            if (!name || name->suffix != state->suffix() || name->base > end) continue;
            candidates.push_back(name->base);
            if (!is_segment_base(name->base))
                interim_snapshots.emplace_back(name->base, state->suffix());
        }
        from.push_back(co_await load_newest_snapshot(*state, std::move(candidates)));
        // A repair may bring lost segments back.
        state->log_starts_at(lacks_first_segments ? bounds.log_start : log_start);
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
        }
        if (i + 1 < segments.size() && std::max(expected, log_start) < end_of(i)) {
            SEALANE_CO_CHECK(note_replayed_damage(
                *segment, "no segment holds offset " + std::to_string(expected.value)
            ));
        }
    }
    co_return co_await forget_purged_aborts();
}

// Outside a transaction, the log stays in use, because there may be no other replica.
Status PartitionLog::Inner::note_replayed_damage(const Segment& segment, const std::string& what) {
    const std::string cause = files.path(segment.base, kLogSuffix) + ": " + what;
    if (std::ranges::any_of(opening.states, &LogState::has_open_transaction)) {
        return fail(
            ErrorCode::kCorrupt, cause + ", and a transaction may have ended there." + kDamageAdvice
        );
    }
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
    return replayed_damage || (lacks_first_segments && bounds.log_start < segments.front()->base);
}

Task<Offset> PartitionLog::Inner::load_newest_snapshot(
    LogState& state, std::vector<Offset> candidates
) {
    std::ranges::sort(candidates, std::ranges::greater{});
    for (const Offset at : candidates) {
        state.clear();
        const std::string name = files.path(at, state.suffix());
        auto bytes = co_await runtime::read_file(shared.world.files(), name, kMaxSnapshot);
        const auto loaded = bytes ? state.load(*std::move(bytes)) : Status(fail(bytes.error()));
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

std::vector<std::string> PartitionLog::Inner::state_suffixes() const {
    std::vector<std::string> suffixes;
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
    for (const LogState* state : opening.states) {
        if (BufferSlice file = state->segment_file(base, at); !file.empty()) {
            snapshots_to_write.push_back({at, base, state->segment_suffix(), std::move(file)});
        }
    }
    queue_states(at);
}

void PartitionLog::Inner::queue_states(Offset at) {
    last_snapshot = {.taken = shared.world.now()};
    if (may_have_wrong_states()) return;
    for (const LogState* state : opening.states) {
        snapshots_to_write.push_back({at, at, state->suffix(), state->snapshot(at)});
        last_snapshot.size += snapshots_to_write.back().bytes.size();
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
    return !snapshots_to_write.empty() && snapshots_to_write.front().at <= durable;
}

Task<void> PartitionLog::Inner::write_snapshot() {
    const Snapshot snapshot = std::move(snapshots_to_write.front());
    snapshots_to_write.erase(snapshots_to_write.begin());
    const std::string name = files.path(snapshot.name, snapshot.suffix);
    const auto written =
        co_await runtime::write_file_atomically(shared.world.files(), name, snapshot.bytes);
    if (!written) {
        log.warning(
            "no snapshot: a restart replays more", {{"file", name}, {"cause", written.error()}}
        );
    } else if (snapshot.name == snapshot.at) {
        co_await replace_interim_snapshots(snapshot.at, snapshot.suffix);
    }
}

Task<Status> PartitionLog::Inner::remove_snapshots_above(Offset limit) {
    auto& fs = shared.world.files();
    std::erase_if(snapshots_to_write, [limit](const Snapshot& s) { return s.at > limit; });
    if (opening.states.empty()) co_return Status{};
    SEALANE_CO_TRY(const auto entries, co_await list_files());
    bool removed = false;
    for (const auto& entry : entries) {
        const auto name = parse_segment_file_name(entry.name);
        if (!name || name->base <= limit) continue;
        const bool ours = std::ranges::any_of(opening.states, [&](const LogState* state) {
            return state->suffix() == name->suffix || state->segment_suffix() == name->suffix;
        });
        if (ours) SEALANE_CO_CHECK(co_await fs.remove(path(entry.name)));
        removed |= ours;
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
    Status done = co_await remove_segment_files(base);
    for (const LogState* state : opening.states) {
        const BufferSlice file = state->segment_file(base, segment_end);
        if (!done || file.empty()) continue;
        const std::string name = files.path(base, state->segment_suffix());
        done = co_await runtime::write_file_atomically(shared.world.files(), name, file);
    }
    if (!done) log.warning("cannot rewrite a transaction index", {{"cause", done.error()}});
}

}  // namespace sealane::broker
