#include "broker/log/history/stored_history.hpp"

#include <algorithm>
#include <utility>

namespace sealane::broker {

using runtime::Task;

namespace {
// They stay in memory, so that readers near the end of the log need no file.
constexpr std::size_t kNewestEntries = 16;
}  // namespace

HistoryFile PartitionLog::Inner::StoredHistory::file(Offset base, const std::string& directory)
    const {
    const LogOpening& of = log_.opening;
    return {directory, base, history_.suffix(), of.topic_id, of.topic_partition.partition};
}

HistoryFile PartitionLog::Inner::StoredHistory::file_of(std::size_t segment) const {
    return file(log_.segments[segment]->base, log_.files.directory());
}

std::size_t PartitionLog::Inner::StoredHistory::first_with_file(Offset from) const {
    return log_.segment_index(std::max(from, history_.stored().from));
}

// The log start may pass a segment during a scan, but its file stays until the turn is free.
bool PartitionLog::Inner::StoredHistory::has_file(std::size_t segment) const {
    return segment < log_.segments.size() && !history_.stored().empty() &&
           log_.segments[segment]->base < history_.stored().to;
}

Offset PartitionLog::Inner::StoredHistory::limit_of(std::size_t segment) const {
    return std::min(history_.stored().to, log_.end_of(segment));
}

std::uint64_t PartitionLog::Inner::StoredHistory::sealed_bytes(std::size_t segment, Offset to)
    const {
    const bool is_sealed_end = segment + 1 < log_.segments.size() && to == log_.end_of(segment);
    return is_sealed_end ? log_.segments[segment]->size : 0;
}

void PartitionLog::Inner::StoredHistory::forget_files(Offset from, Offset to) {
    prefixes_.erase(prefixes_.lower_bound(from), prefixes_.lower_bound(to));
    last_read_.reset();
}

// Wrong entries must not replace the files that a repair needs.
bool PartitionLog::Inner::StoredHistory::has_block_to_store() const {
    return history_.recent().size() >= due_entries_ + kNewestEntries && !log_.offline &&
           !log_.may_have_wrong_states();
}

Task<void> PartitionLog::Inner::StoredHistory::store_blocks() {
    if (!has_block_to_store()) co_return;
    const std::size_t count = history_.recent().size() - kNewestEntries;
    const Status stored = co_await store_below(history_.recent()[count - 1].end);
    if (stored) co_return;
    due_entries_ = 2 * count;
    log_.log.warning(
        "cannot write a history file, so its entries stay in memory",
        {{"partition", log_.opening.topic_partition.to_string()}, {"cause", stored.error()}}
    );
}

Task<Result<HistoryPrefix>> PartitionLog::Inner::StoredHistory::extend(
    std::size_t segment, HistoryPrefix prefix, std::vector<HistoryEntry> entries, Offset to
) {
    auto extended = co_await extend_history_file(
        log_.shared.world.files(),
        file_of(segment),
        std::move(prefix),
        std::move(entries),
        to,
        sealed_bytes(segment, to)
    );
    unsynced_.insert(log_.segments[segment]->base);
    co_return extended;
}

Task<Status> PartitionLog::Inner::StoredHistory::store_below(Offset to) {
    if (to > log_.end) co_return fail(ErrorCode::kCorrupt, "the history ends after the log");
    for (;;) {
        history_.log_starts_at(log_.local_start);
        const bool begins = history_.stored().empty();
        if (begins && history_.recent().empty()) break;
        Offset from = history_.stored().to;
        if (begins)
            from = std::max({from, history_.recent().front().first_offset(), log_.local_start});
        if (from >= to) break;
        const std::size_t segment = log_.segment_index(from);
        const Offset base = log_.segments[segment]->base;
        HistoryPrefix prefix{{base}};
        if (!begins && from > base) {
            SEALANE_CO_TRY(const HistoryPrefix* const known, co_await prefix_of(segment));
            prefix = *known;
        }
        const Offset reached = std::min(to, log_.end_of(segment));
        SEALANE_CO_TRY(
            HistoryPrefix extended,
            co_await extend(segment, std::move(prefix), history_.recent_below(reached), reached)
        );
        due_entries_ = extended.summary.entries_per_block();
        prefixes_.insert_or_assign(base, std::move(extended));
        history_.note_stored({from, reached});
    }
    co_return Status{};
}

Task<Status> PartitionLog::Inner::StoredHistory::sync() {
    const std::set<Offset> bases = std::exchange(unsynced_, {});
    for (const Offset base : bases) {
        const Status synced = co_await sync_history_file(
            log_.shared.world.files(), file(base, log_.files.directory())
        );
        if (synced || synced.error().code() == ErrorCode::kNotFound) continue;
        unsynced_.insert(bases.begin(), bases.end());
        co_return synced;
    }
    co_return Status{};
}

Task<Result<HistoryPrefix>> PartitionLog::Inner::StoredHistory::read_prefix(std::size_t segment) {
    const Offset limit = limit_of(segment);
    SEALANE_CO_TRY(
        auto reader, co_await HistoryReader::open(log_.shared.world.files(), file_of(segment))
    );
    const auto is_beyond = [limit](const HistorySummary& summary) { return summary.to > limit; };
    SEALANE_CO_TRY(const auto beyond, co_await reader.find(is_beyond));
    const HistoryPrefix prefix = reader.passed();
    // After a downgrade, version 0.3.0 compacts a segment and leaves this file as it is.
    if (log_.segments[segment]->base < log_.rewritten_to) {
        SEALANE_CO_CHECK(co_await reader.find([](const HistorySummary&) { return false; }));
        const std::uint64_t bytes = reader.passed().summary.segment_bytes;
        if (bytes != 0 && bytes != log_.segments[segment]->size)
            co_return fail(ErrorCode::kCorrupt, "the segment has changed since");
    }
    if (prefix.summary.to == limit) co_return prefix;
    if (!beyond) {
        co_return fail(
            ErrorCode::kCorrupt,
            "it is intact only up to offset " + std::to_string(prefix.summary.to.value)
        );
    }
    // A cleaning or a rebuild has chosen other block boundaries since the snapshot was taken.
    History part(history_.suffix());
    for (const HistoryEntry& entry : beyond->entries) part.add(entry);
    co_return co_await extend(segment, prefix, part.recent_below(limit), limit);
}

Task<Result<const HistoryPrefix*>> PartitionLog::Inner::StoredHistory::prefix_of(std::size_t segment
) {
    const Offset base = log_.segments[segment]->base;
    if (!prefixes_.contains(base)) {
        auto read = co_await read_prefix(segment);
        if (read) {
            prefixes_.emplace(base, *std::move(read));
        } else if (read.error().code() == ErrorCode::kCorrupt) {
            SEALANE_CO_CHECK(co_await rebuild(segment, read.error().detail()));
        } else {
            co_return fail(read.error());
        }
    }
    co_return &prefixes_.at(base);
}

bool PartitionLog::Inner::StoredHistory::has_read(Offset offset) const {
    return last_read_ && last_read_->from <= offset && offset < last_read_->summary.to;
}

Task<Status> PartitionLog::Inner::StoredHistory::read_block(
    std::size_t segment, std::optional<HistoryReader>& reader, HistoryReader::Goal goal
) {
    // A rebuilt file may lack the entries of records that compaction has removed.
    const auto is_reached = [&goal, limit = limit_of(segment)](const HistorySummary& summary) {
        return summary.to >= limit || goal(summary);
    };
    for (bool is_rebuilt = false;; is_rebuilt = true) {
        if (!reader) {
            const std::uint64_t size = prefixes_.at(log_.segments[segment]->base).size;
            auto opened =
                co_await HistoryReader::open(log_.shared.world.files(), file_of(segment), size);
            if (!opened && opened.error().code() != ErrorCode::kCorrupt)
                co_return fail(opened.error());
            if (opened) reader.emplace(*std::move(opened));
        }
        if (reader) {
            SEALANE_CO_TRY(last_read_, co_await reader->find(is_reached));
            if (last_read_) co_return Status{};
        }
        if (is_rebuilt)
            co_return fail(ErrorCode::kIo, file_of(segment).path + " is damaged after its rebuild");
        reader.reset();
        SEALANE_CO_CHECK(co_await rebuild(segment, "a block is missing or damaged"));
    }
}

Task<Status> PartitionLog::Inner::StoredHistory::scan(HistoryScan scan) {
    scan.from = std::max(scan.from, log_.local_start);
    const auto has_entry = [&scan](const HistorySummary& summary) {
        return summary.has_entry_for(scan);
    };
    for (std::size_t i = first_with_file(scan.from); has_file(i); ++i) {
        scan.from = std::max(scan.from, log_.segments[i]->base);
        if (scan.from >= limit_of(i)) continue;
        SEALANE_CO_TRY(const HistoryPrefix* const prefix, co_await prefix_of(i));
        std::optional<HistoryReader> reader;
        while (has_entry(prefix->summary)) {
            if (!has_read(scan.from)) SEALANE_CO_CHECK(co_await read_block(i, reader, has_entry));
            for (const HistoryEntry& entry : last_read_->entries)
                if (!scan.offer(entry)) co_return Status{};
            scan.from = last_read_->summary.to;
        }
    }
    history_.scan_recent(scan);
    co_return Status{};
}

Task<Result<std::int64_t>> PartitionLog::Inner::StoredHistory::count_stored(Offset from) {
    const auto holds_from = [from](const HistorySummary& summary) { return summary.to > from; };
    std::int64_t count = 0;
    for (std::size_t i = first_with_file(from); has_file(i) && from < limit_of(i); ++i) {
        SEALANE_CO_TRY(const HistoryPrefix* const prefix, co_await prefix_of(i));
        if (from >= log_.segments[i]->base) {
            std::optional<HistoryReader> reader;
            if (!has_read(from)) SEALANE_CO_CHECK(co_await read_block(i, reader, holds_from));
            count -= last_read_->listed_below(from);
        }
        count += prefix->summary.listed_offsets;
    }
    co_return count;
}

Task<Result<std::int64_t>> PartitionLog::Inner::StoredHistory::count_listed(
    Offset from, Offset to
) {
    SEALANE_CO_TRY(const std::int64_t beyond, co_await count_stored(to));
    SEALANE_CO_TRY(std::int64_t count, co_await count_stored(from));
    for (const HistoryEntry& entry : history_.recent())
        count += entry.offsets_from(from) - entry.offsets_from(to);
    co_return count - beyond;
}

Task<Result<HistorySummary>> PartitionLog::Inner::StoredHistory::summary_below(Offset to) {
    HistorySummary all{to};
    for (std::size_t i = first_with_file(Offset(0)); has_file(i) && log_.end_of(i) <= to; ++i) {
        SEALANE_CO_TRY(const HistoryPrefix* const prefix, co_await prefix_of(i));
        for (const HistoryEntry& entry : prefix->summary.latest) all.add(entry);
    }
    co_return all;
}

}  // namespace sealane::broker
