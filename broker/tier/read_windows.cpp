#include "broker/tier/read_windows.hpp"

#include "broker/log/segment/batch_run.hpp"

#include <algorithm>

namespace sealane::broker {

using runtime::Task;

namespace {

constexpr std::size_t kSmallestWindow = 256U << 10U;
constexpr std::size_t kLargestFirstWindow = 4U << 20U;
constexpr std::size_t kLargestWindow = 32U << 20U;
// While it is downloaded, a window also needs pieces of an index, and its sealed bytes.
constexpr std::size_t kMemoryOfSearch = 2U << 20U;
constexpr std::size_t kMostWindows = 256;
constexpr std::size_t kMostContinuations = 16;
constexpr Duration kKeepWindow = 30s;
constexpr Duration kKeepWindowWhileOthersWait = 2s;
constexpr Duration kLookAtWindow = 500ms;
// Clients repeat a fetch that has failed without a pause. Every fetch waits longer than this.
constexpr Duration kQuickestFailure = 400ms;

std::vector<AbortedRange> aborted_within(const std::vector<AbortedRange>& all, OffsetRange range) {
    std::vector<AbortedRange> some;
    const auto first = std::ranges::lower_bound(all, range.from, {}, &AbortedRange::last);
    std::copy_if(first, all.end(), std::back_inserter(some), [range](const AbortedRange& one) {
        return one.first < range.to;
    });
    return some;
}

}  // namespace

bool ReadWindows::Window::holds(Offset offset) const {
    if (!outcome || !*outcome) return offset == from;
    return offset >= from && offset < (*outcome)->records.next;
}

Result<std::optional<LogReadOutcome>> ReadWindows::take(
    const LogRead& request, LocalStart local_start
) {
    served_.reset();
    const auto found = std::ranges::find_if(windows_, [&](const WindowPtr& one) {
        return one->holds(request.from);
    });
    if (found == windows_.end()) {
        const auto known = std::ranges::find(continuations_, request.from, &Continuation::from);
        start(
            request.from,
            std::clamp(request.max_bytes, kSmallestWindow, kLargestFirstWindow),
            known == continuations_.end() ? nullptr : &*known
        );
        return std::nullopt;
    }
    // NOLINTNEXTLINE(performance-unnecessary-copy-initialization): the list changes below
    const WindowPtr window = *found;
    window->asked_at = world_.now();
    if (!window->outcome) return std::nullopt;
    if (!*window->outcome) {
        drop(window);
        return fail(window->outcome->error());
    }
    read_ahead(*window, local_start);
    return serve(window, request);
}

LogReadOutcome ReadWindows::serve(const WindowPtr& window, const LogRead& request) {
    const DownloadedWindow& downloaded = **window->outcome;
    const TieredBatches& records = downloaded.records;
    const std::size_t skipped = request.from >= window->cursor ? window->cursor_position : 0;
    const ByteView rest = records.batches.view().subspan(skipped);
    const BatchRun run = select_batches(rest, request, records.next);
    LogReadOutcome outcome{{}, rest.empty() ? records.next : request.from};
    if (run.next != kNoOffset) {
        // A response that is sent slowly must not keep the whole window alive.
        outcome = {
            records.batches.slice(skipped + run.begin, run.end - run.begin).trimmed(), run.next
        };
        window->cursor = run.next;
        window->cursor_position = skipped + run.end;
        const OffsetRange range{request.from, run.next};
        if (run.next <= downloaded.decided_to)
            served_ = Served{range, aborted_within(downloaded.aborted, range)};
    }
    if (outcome.next_offset == records.next) {
        if (continuations_.size() == kMostContinuations)
            continuations_.erase(continuations_.begin());
        continuations_.push_back({records.next, records.next_place});
        drop(window);
    }
    return outcome;
}

void ReadWindows::read_ahead(Window& window, LocalStart local_start) {
    if (!std::exchange(window.reads_ahead, false)) return;
    const TieredBatches& records = (*window.outcome)->records;
    const auto holds_next = [&](const WindowPtr& one) { return one->holds(records.next); };
    // Most of the memory stays for the windows that fetches wait for.
    const std::size_t bytes = std::min({2 * window.bytes, kLargestWindow, memory_.available() / 3});
    if (bytes < std::min(window.bytes, kLargestFirstWindow) || records.next >= local_start.offset ||
        std::ranges::any_of(windows_, holds_next))
        return;
    const Continuation next{records.next, records.next_place};
    start(next.from, bytes, &next);
}

std::optional<std::vector<AbortedRange>> ReadWindows::aborted_in(OffsetRange range) const {
    if (!served_ || served_->range.from != range.from || served_->range.to != range.to)
        return std::nullopt;
    return served_->aborted;
}

void ReadWindows::start(Offset from, std::size_t bytes, const Continuation* continues) {
    if (windows_.size() == kMostWindows) return;
    const auto window = std::make_shared<Window>(world_.waits(), from, bytes);
    window->asked_at = world_.now();
    window->reads_ahead = continues != nullptr;
    if (continues != nullptr) window->place = continues->place;
    windows_.push_back(window);
    ports_.spawn([this, window] { return run(window); });
}

bool ReadWindows::is_abandoned(const Window& window) const {
    const Duration limit = memory_.has_waiters() ? kKeepWindowWhileOthersWait : kKeepWindow;
    return window.is_dropped || tasks_.stopping() || world_.now() - window.asked_at > limit;
}

Task<void> ReadWindows::run(WindowPtr window) {
    // The fetch begins to watch its partition first.
    co_await world_.waits().give_way();
    auto loan = co_await memory_.borrow(window->bytes + (window->place ? 0 : kMemoryOfSearch));
    if (!is_abandoned(*window)) {
        const Instant began = world_.now();
        const LogRead request{window->from, window->bytes, Offset(INT64_MAX)};
        auto outcome = co_await ports_.download(request, window->place);
        loan.shrink_to(outcome ? outcome->records.batches.retained_bytes() : 0);
        if (!outcome) (void)co_await tasks_.sleep(began + kQuickestFailure - world_.now());
        window->outcome = std::move(outcome);
        window->asked_at = world_.now();
        ports_.wake_fetches();
    }
    while (window->outcome && !is_abandoned(*window))
        (void)co_await window->dropped.wait_until(world_.now() + kLookAtWindow);
    const bool was_taken = window->is_dropped && window->outcome;
    drop(window);
    // A fetch that still waits asks again.
    if (!was_taken || windows_.size() + 1 == kMostWindows) ports_.wake_fetches();
}

void ReadWindows::drop(const WindowPtr& window) {
    window->is_dropped = true;
    window->dropped.notify_all();
    std::erase(windows_, window);
}

void ReadWindows::clear() {
    for (const WindowPtr& window : std::vector(windows_)) drop(window);
    continuations_.clear();
    served_.reset();
    ports_.wake_fetches();
}

}  // namespace sealane::broker
