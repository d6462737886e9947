// Rebuilds a history file by replaying its segment into a second state, which starts from the
// newest snapshot before that segment.

#include "broker/log/history/stored_history.hpp"
#include "broker/log/segment/batch_stream.hpp"
#include "broker/log/segment/segment_name.hpp"

namespace sealane::broker {

using runtime::Task;

namespace {
constexpr std::size_t kRebuiltBatchesAtOnce = 1024;
}  // namespace

// The old file stays until the new one is complete, because a damaged segment cannot replace it.
Task<Status> PartitionLog::Inner::StoredHistory::rebuild(std::size_t segment, std::string cause) {
    auto& fs = log_.shared.world.files();
    const HistoryFile file = file_of(segment);
    log_.log.warning("rebuilding a history file", {{"file", file.path}, {"cause", cause}});
    HistoryFile temporary = file;
    temporary.path += kTemporarySuffix;
    SEALANE_CO_TRY(HistoryPrefix prefix, co_await derive_file(segment, temporary));
    SEALANE_CO_CHECK(co_await sync_history_file(fs, temporary));
    SEALANE_CO_CHECK(co_await fs.rename(temporary.path, file.path));
    prefixes_.insert_or_assign(file.base, std::move(prefix));
    last_read_.reset();
    co_return Status{};
}

Task<Result<HistoryPrefix>> PartitionLog::Inner::StoredHistory::derive_file(
    std::size_t segment, HistoryFile file
) {
    const Offset limit = limit_of(segment);
    const std::unique_ptr<LogState> state = state_.make_empty();
    History& derived = *state->history();
    const auto discard_earlier = [&derived, &file]() -> Task<void> {
        derived.note_stored({file.base, std::max(file.base, derived.stored().to)});
        co_return;
    };
    SEALANE_CO_TRY(const auto names, co_await log_.list_files());
    Offset next = co_await log_.load_newest_snapshot(
        *state, snapshots_in(names, *state, file.base), discard_earlier
    );
    co_await discard_earlier();
    HistoryPrefix prefix{{file.base}};
    const auto write_below = [&](Offset to) -> Task<Status> {
        auto& fs = log_.shared.world.files();
        const std::uint64_t bytes = sealed_bytes(segment, to);
        SEALANE_CO_TRY(
            prefix,
            co_await extend_history_file(fs, file, prefix, derived.recent_below(to), to, bytes)
        );
        derived.note_stored({file.base, to});
        co_return Status{};
    };
    std::size_t applied = 0;
    for (std::size_t i = log_.segment_index(next); i <= segment; ++i) {
        const SegmentPtr source = log_.segments[i];
        const std::string name = log_.files.path(source->base, kLogSuffix);
        SEALANE_CO_TRY(const auto opened, co_await log_.files.log(*source));
        BatchStream stream(opened, 0, source->size, CrcCheck::kYes);
        while (next < std::min(limit, log_.end_of(i))) {
            const auto batch = co_await stream.next();
            if (!batch) co_return fail(batch.error().in(name));
            if (!*batch && log_.end_of(i) <= log_.local_start) break;
            if (!*batch) co_return fail(ErrorCode::kCorrupt, name + " lacks its last batches");
            if ((*batch)->view().base_offset() < next) continue;
            state->apply((*batch)->view(), AppendOrigin::kAsIs);
            next = (*batch)->view().next_offset();
            if (++applied % kRebuiltBatchesAtOnce != 0 || next >= limit) continue;
            if (derived.recent().size() >= prefix.summary.entries_per_block())
                SEALANE_CO_CHECK(co_await write_below(derived.end()));
            co_await log_.shared.world.sleep(Duration::zero());
            if (log_.closed) co_return fail(Error::stopped());
        }
    }
    SEALANE_CO_CHECK(co_await write_below(limit));
    co_return prefix;
}

}  // namespace sealane::broker
