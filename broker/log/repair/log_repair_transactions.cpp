// The part of a repair that keeps the outcomes of transactions when offsets are given up.

#include "broker/log/history/history_file.hpp"
#include "broker/log/repair/log_repair.hpp"
#include "broker/log/segment/segment_name.hpp"
#include "common/base/text.hpp"

#include <algorithm>
#include <ranges>

namespace sealane::broker {

using runtime::Task;

namespace {

constexpr std::string_view kProducersSuffix = "snapshot";

// Brings the stored entries back into memory, also those of segments that are lost. Returns the
// offset from which the history is then complete.
Task<Offset> load_stored_entries(
    runtime::FileSystem& files,
    const ClosedLog& log,
    std::span<const runtime::DirectoryEntry> names,
    History& history
) {
    const History::Stored stored = history.stored();
    if (stored.empty()) co_return Offset(0);
    History whole(history.suffix());
    Offset complete_from{0};
    Offset read_to = stored.from;
    for (const auto& listed : names) {
        const auto name = parse_segment_file_name(listed.name);
        if (!name || name->suffix != history.suffix() || name->base >= stored.to) continue;
        const HistoryFile file(
            log.directory, name->base, history.suffix(), log.topic_id, log.partition.partition
        );
        auto reader = co_await HistoryReader::open(files, file);
        if (name->base > read_to) complete_from = read_to = name->base;
        while (reader) {
            const auto block = co_await reader->find([](const HistorySummary&) { return true; });
            if (!block || !*block) break;
            for (const HistoryEntry& entry : (*block)->entries)
                if (entry.end <= stored.to) whole.add(entry);
            read_to = std::max(read_to, (*block)->summary.to);
        }
    }
    for (const HistoryEntry& entry : history.recent()) whole.add(entry);
    history = std::move(whole);
    co_return read_to < stored.to ? stored.to : complete_from;
}

}  // namespace

Task<Status> LogRepair::visit_log(Visitor visitor) {
    SEALANE_CO_TRY(const auto bases, co_await list_segments(files_, log_.directory));
    auto gap = survey_.gaps.cbegin();
    const auto is_gap_in = [&](Offset segment) {
        return gap != survey_.gaps.cend() && gap->segment == segment;
    };
    if (is_gap_in(kNoOffset)) SEALANE_CO_CHECK(co_await fill(*gap++, visitor));
    for (const Offset base : bases) {
        SEALANE_CO_TRY(
            auto batches,
            co_await IntactBatches::open(files_, log_.directory, log_.topic_id, base, base)
        );
        for (;;) {
            SEALANE_CO_TRY(const auto found, co_await batches.next());
            while (is_gap_in(base) && (!found || gap->end <= found->position))
                SEALANE_CO_CHECK(co_await fill(*gap++, visitor));
            if (!found) break;
            if (!is_gap_in(base) || found->position < gap->begin)
                SEALANE_CO_CHECK(co_await visitor.batch(found->batch));
        }
    }
    co_return Status{};
}

// Version 0.2 took snapshots while the first segments were missing, without their transactions.
Offset LogRepair::snapshots_trusted_from() const {
    const bool lacks_start =
        !survey_.gaps.empty() && survey_.gaps.front().place == LogGap::Place::kBeforeSegments;
    return lacks_start ? survey_.gaps.front().to : Offset(0);
}

Task<Result<LostMarkers::Snapshot>> LogRepair::load_snapshot(std::vector<LogState*> states) {
    const auto producers = std::ranges::find(states, kProducersSuffix, &LogState::suffix);
    if (producers == states.end()) co_return LostMarkers::Snapshot{};
    const Offset end = std::max(survey_.end, survey_.gaps.back().to);
    SEALANE_CO_TRY(const auto entries, co_await files_.list(log_.directory));
    for (const auto& entry : std::views::reverse(entries)) {
        const auto name = parse_segment_file_name(entry.name);
        if (!name || name->suffix != kProducersSuffix || name->base > end) continue;
        const auto bytes = co_await runtime::read_file(
            files_, concat(log_.directory, "/", entry.name), kMaxSnapshot
        );
        if (!bytes || !(*producers)->load(*bytes)) continue;
        Offset start = snapshots_trusted_from();
        if (History* const history = (*producers)->history())
            start = std::max(start, co_await load_stored_entries(files_, log_, entries, *history));
        co_return LostMarkers::Snapshot{*producers, start, name->base};
    }
    co_return LostMarkers::Snapshot{};
}

Task<Status> LogRepair::plan_markers(SetAsideStore& store, std::vector<LogState*> states) {
    SEALANE_CO_TRY(const auto snapshot, co_await load_snapshot(std::move(states)));
    LostMarkers lost(snapshot);
    const Visitor tracing{
        .batch = [&lost](kafka::RecordBatch batch) -> Task<Status> {
            lost.on_batch(batch.view());
            co_return Status{};
        },
        .hole = [&lost](Offset from, Offset to) -> Task<Status> {
            lost.on_hole(from, to);
            co_return Status{};
        },
    };
    SEALANE_CO_CHECK(co_await visit_log(tracing));
    lost.on_end();
    markers_ = lost.markers();
    if (!lost.has_doubts()) co_return Status{};
    const SetAsideReason reason{
        SetAsideKind::kLost,
        "a copy of the transactions in " + log_.partition.to_string() +
            " whose markers may have been among its damaged offsets, and which may now stay open "
            "or have the opposite outcome"
    };
    const auto write = [this, &lost](SegmentWriter& aside) {
        return visit_log({.batch = [&lost, &aside](kafka::RecordBatch batch) -> Task<Status> {
            if (!lost.is_in_doubt(batch.view())) co_return Status{};
            if (aside.is_full()) SEALANE_CO_CHECK(co_await aside.finish());
            co_return co_await aside.append(batch->base_offset(), batch.bytes());
        }});
    };
    co_return co_await store.save(log_.partition, reason, write);
}

Task<Status> LogRepair::remove_snapshots_above(Offset limit) {
    SEALANE_CO_TRY(const auto entries, co_await files_.list(log_.directory));
    for (const auto& entry : entries) {
        const auto name = parse_segment_file_name(entry.name);
        if (name && name->suffix == kProducersSuffix && name->base > limit)
            SEALANE_CO_CHECK(co_await files_.remove(concat(log_.directory, "/", entry.name)));
    }
    co_return co_await files_.sync_directory(log_.directory);
}

}  // namespace sealane::broker
