// The histories of a log's states: storing them in the background, and looking things up in them.

#include "broker/log/history/stored_history.hpp"

#include <algorithm>

namespace sealane::broker {

using runtime::Task;

PartitionLog::Inner::StoredHistory* PartitionLog::Inner::history_of(const LogState& state) const {
    for (const auto& history : histories)
        if (&history->state() == &state) return history.get();
    return nullptr;
}

bool PartitionLog::Inner::has_history_to_store() const {
    return std::ranges::any_of(histories, &StoredHistory::has_block_to_store);
}

void PartitionLog::Inner::kick_storing() {
    if (storing || !has_history_to_store()) return;
    storing = true;
    tasks.spawn_on(shared.owner, [this] { return run_storing(); });
}

Task<void> PartitionLog::Inner::run_storing() {
    while (!closed && has_history_to_store()) {
        const auto turn = co_await history_turns.take();
        co_await store_histories();
    }
    storing = false;
}

Task<void> PartitionLog::Inner::store_histories() {
    for (const auto& history : histories) co_await history->store_blocks();
}

void PartitionLog::Inner::forget_history_files(Offset from, Offset to) {
    for (const auto& history : histories) history->forget_files(from, to);
}

Task<Status> PartitionLog::Inner::scan_history(const LogState& state, HistoryScan scan) {
    StoredHistory* const stored = history_of(state);
    SEALANE_ASSERT(stored != nullptr);
    if (!swapping && !stored->history().stored().overlaps(scan.from, Offset(INT64_MAX))) {
        stored->history().scan_recent(scan);
        co_return Status{};
    }
    const auto turn = co_await history_turns.take();
    if (closed) co_return fail(Error::stopped());
    co_return co_await stored->scan(std::move(scan));
}

Task<Result<std::vector<AbortedRange>>> PartitionLog::Inner::aborted_in(Offset from, Offset to) {
    std::vector<AbortedRange> found;
    for (const LogState* state : opening.states) {
        auto scan = state->find_aborted(from, to, found);
        if (scan) SEALANE_CO_CHECK(co_await scan_history(*state, *std::move(scan)));
    }
    co_return found;
}

Task<Status> PartitionLog::scan_history(const LogState& state, HistoryScan scan) {
    const Inner::Use use(*inner_);
    co_return co_await inner_->scan_history(state, std::move(scan));
}

Task<Result<std::vector<AbortedRange>>> PartitionLog::aborted_in(Offset from, Offset to) {
    const Inner::Use use(*inner_);
    auto found = co_await inner_->aborted_in(from, to);
    if (from < inner_->local_start)
        co_return fail(ErrorCode::kOffsetOutOfRange, "the records have just been deleted");
    co_return found;
}

Task<Result<std::int64_t>> PartitionLog::count_records(Offset from, Offset to) {
    const Inner::Use use(*inner_);
    for (const auto& history : inner_->histories) {
        const Offset listed_from = std::max(from, history->state().lists_records_from());
        if (listed_from >= to) continue;
        const auto turn = co_await inner_->history_turns.take();
        if (inner_->closed) co_return fail(Error::stopped());
        const Offset first = std::clamp(inner_->local_start, listed_from, to);
        SEALANE_CO_TRY(const std::int64_t listed, co_await history->count_listed(first, to));
        co_return (first - from) + listed;
    }
    co_return to - from;
}

}  // namespace sealane::broker
