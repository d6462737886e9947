#include "broker/log/cleaning/cleaned_history.hpp"

#include <utility>

namespace sealane::broker {

using runtime::Task;

namespace {
constexpr std::size_t kCleanedEntriesAtOnce = 1024;
}  // namespace

CleanedHistory::CleanedHistory(
    runtime::FileSystem& files, HistoryFile file, Offset end, Source source
)
    : files_(files),
      file_(std::move(file)),
      end_(end),
      source_(std::move(source)),
      read_to_(file_.base),
      written_{{file_.base}} {}

// An announcement needs the end of its whole range, so the parts of an entry are joined.
Task<Status> CleanedHistory::read_more() {
    const auto take = [this](const HistoryEntry& entry) {
        if (!undecided_.empty() && entry.continues(undecided_.back())) {
            undecided_.back().end = entry.end;
            return true;
        }
        if (undecided_.size() == kCleanedEntriesAtOnce || entry.first_offset() >= end_)
            return false;
        undecided_.push_back(entry);
        return true;
    };
    SEALANE_CO_CHECK(co_await source_(HistoryScan{read_to_, take}));
    read_to_ = undecided_.size() == kCleanedEntriesAtOnce ? undecided_.back().end : end_;
    co_return Status{};
}

Task<Status> CleanedHistory::keep(Offset base, Offset end) {
    for (;;) {
        if (undecided_.empty() && read_to_ < end_) SEALANE_CO_CHECK(co_await read_more());
        if (undecided_.empty() || undecided_.front().first_offset() >= end) break;
        const HistoryEntry& entry = undecided_.front();
        // The previous segment always keeps an announcement that is its last batch.
        if (entry.end > base || entry.first_offset() < file_.base) kept_.add(entry);
        undecided_.pop_front();
    }
    if (kept_.recent().size() < kCleanedEntriesAtOnce || kept_.end() >= end_) co_return Status{};
    co_return co_await write_below(kept_.end(), 0);
}

Task<Result<Offset>> CleanedHistory::announced_end(Offset announcement) {
    SEALANE_CO_CHECK(co_await keep(announcement, announcement));
    const bool is_known = !undecided_.empty() && undecided_.front().is_announced &&
                          undecided_.front().first_offset() == announcement;
    co_return is_known ? undecided_.front().end : kNoOffset;
}

Task<Status> CleanedHistory::write_below(Offset to, std::uint64_t segment_bytes) {
    SEALANE_CO_TRY(
        written_,
        co_await extend_history_file(
            files_, file_, written_, kept_.recent_below(to), to, segment_bytes
        )
    );
    kept_.note_stored({file_.base, to});
    co_return Status{};
}

Task<Status> CleanedHistory::finish(std::uint64_t segment_bytes) {
    SEALANE_CO_CHECK(co_await keep(end_, end_));
    SEALANE_CO_CHECK(co_await write_below(end_, segment_bytes));
    co_return co_await sync_history_file(files_, file_);
}

}  // namespace sealane::broker
