#pragma once
// ReadWindows: the downloads that one partition's fetches wait for. A download outlives its fetch,
// and the next fetch takes its records. A reader that continues gets growing windows ahead of it,
// as long as the broker has memory to spare.

#include "broker/tier/tiered_log.hpp"

namespace sealane::broker {

struct DownloadedWindow {
    TieredBatches records;
    // The aborted transactions of those records. The list is complete below `decided_to`.
    std::vector<AbortedRange> aborted;
    Offset decided_to;
};

class ReadWindows {
 public:
    struct Ports {
        std::function<runtime::Task<Result<DownloadedWindow>>(LogRead, std::optional<TierPlace>)>
            download;
        // Runs the task on the partition's shard, and keeps this object alive meanwhile.
        std::function<void(std::function<runtime::Task<void>()>)> spawn;
        std::function<void()> wake_fetches;
    };
    ReadWindows(runtime::World& world, Allowance& memory, runtime::TaskGroup& tasks, Ports ports)
        : world_(world), memory_(memory), tasks_(tasks), ports_(std::move(ports)) {}

    // As PartitionTier::read. Nothing is read ahead from `local_start` on.
    [[nodiscard]] Result<std::optional<LogReadOutcome>> take(
        const LogRead& request, LocalStart local_start
    );
    // Known for the records that take() has just returned.
    [[nodiscard]] std::optional<std::vector<AbortedRange>> aborted_in(OffsetRange range) const;
    void clear();

 private:
    struct Window {
        Window(runtime::WaitQueue& waits, Offset first, std::size_t size)
            : from(first), bytes(size), dropped(waits) {}
        Offset from;
        std::size_t bytes;
        std::optional<TierPlace> place;
        bool reads_ahead =
            false;  // its reader has continued before, and its successor is still to come
        Instant asked_at;
        std::optional<Result<DownloadedWindow>> outcome;  // empty until the download has ended
        // Where the last read has ended.
        Offset cursor = from;
        std::size_t cursor_position = 0;
        bool is_dropped = false;
        runtime::Event dropped;

        [[nodiscard]] bool holds(Offset offset) const;
    };
    using WindowPtr = std::shared_ptr<Window>;
    struct Continuation {
        Offset from = kNoOffset;
        std::optional<TierPlace> place;
    };

    void start(Offset from, std::size_t bytes, const Continuation* continues);
    [[nodiscard]] runtime::Task<void> run(WindowPtr window);
    [[nodiscard]] bool is_abandoned(const Window& window) const;
    void drop(const WindowPtr& window);
    void read_ahead(Window& window, LocalStart local_start);
    [[nodiscard]] LogReadOutcome serve(const WindowPtr& window, const LogRead& request);

    runtime::World& world_;
    Allowance& memory_;
    runtime::TaskGroup& tasks_;
    Ports ports_;
    std::vector<WindowPtr> windows_;
    std::vector<Continuation> continuations_;  // the oldest first
    struct Served {
        OffsetRange range;
        std::vector<AbortedRange> aborted;
    };
    std::optional<Served> served_;
};

}  // namespace sealane::broker
