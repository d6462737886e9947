// The part of a cleaning that thins out announcements and history files along with the records.

#include "broker/log/cleaning/log_cleaning.hpp"
#include "broker/log/history/stored_history.hpp"
#include "broker/log/segment/segment_name.hpp"

namespace sealane::broker {

using runtime::Task;

// With all entries of its segments in files, one rename replaces the segments and their histories.
Task<Status> PartitionLog::Inner::prepare_histories(Cleaning& work) {
    const auto turn = co_await history_turns.take();
    SEALANE_CO_CHECK(goes_on(work));
    const Offset sealed_end = work.facts.back().next_base;
    for (const auto& history : histories) {
        SEALANE_CO_CHECK(co_await history->store_below(sealed_end));
        SEALANE_CO_TRY(HistorySummary committed, co_await history->summary_below(sealed_end));
        work.histories.push_back({history.get(), std::move(committed)});
    }
    co_return Status{};
}

void PartitionLog::Inner::begin_histories(Cleaning& work, Offset base, Offset group_end) {
    for (Cleaning::OfHistory& one : work.histories) {
        one.announced_keys.clear();
        one.out.reset();
        if (!one.stored->history().stored().overlaps(base, group_end)) continue;
        one.out = std::make_unique<CleanedHistory>(
            shared.world.files(),
            one.stored->file(base, path(kCleaningDirectory)),
            group_end,
            [this, &state = one.stored->state()](HistoryScan scan) {
                return scan_history(state, std::move(scan));
            }
        );
    }
}

// A key's last committed announcement gives a new replica the position. Its first one in a segment
// shows how far retention has come once the earlier segments are deleted.
Task<Result<std::optional<Announcement>>> PartitionLog::Inner::clean_announcement(
    Cleaning& work, kafka::RecordBatch control
) {
    for (Cleaning::OfHistory& one : work.histories) {
        Offset known_end = kNoOffset;
        if (one.out) {
            SEALANE_CO_TRY(known_end, co_await one.out->announced_end(control->base_offset()));
        }
        auto found = one.stored->state().when_cleaned(control, known_end);
        if (!found) continue;
        const HistoryEntry* const latest = one.committed.latest_of(found->key);
        const bool is_last = latest == nullptr || latest->end <= found->end;
        const bool is_first = one.announced_keys.insert(found->key).second;
        found->must_stay = found->must_stay || is_first || is_last || begins_epoch(control.view());
        co_return found;
    }
    co_return std::nullopt;
}

}  // namespace sealane::broker
