#pragma once
// TombstoneWatch: Apache Kafka removes a tombstone after delete.retention.ms, and leaves only a gap
// in the offsets. This keeps the time at which each compacted partition last caught up, also across
// restarts, and finds the gaps that a copy reaches too late. It lasts for one session.

#include "mirror/target/link_board.hpp"

namespace sealane::mirror {

class TombstoneWatch {
 public:
    explicit TombstoneWatch(LinkBoard& board)
        : board_(board), notebook_(board.context.cluster, board.context.half.link) {}

    [[nodiscard]] runtime::Task<Status> load();
    [[nodiscard]] runtime::Task<void> loop(runtime::TaskGroup& session);
    void on_started(const CarriedPartition& carried);
    // Returns why the partition must stop instead of taking these records.
    [[nodiscard]] std::optional<Stopped> check(const CarriedPartition& carried, const Data& data);

 private:
    struct Progress {
        std::optional<std::int64_t> caught_up_ms;
        // The source's log ended at `goal` at the time `goal_ms`.
        Offset goal = kNoOffset;
        std::int64_t goal_ms = 0;
    };
    [[nodiscard]] Progress& progress_of(const CarriedPartition& carried);
    [[nodiscard]] std::optional<std::int64_t> stored_ms(const std::string& topic) const;
    [[nodiscard]] std::int64_t retention_ms(const std::string& topic) const;
    // Returns the earliest catch-up of each topic's partitions.
    [[nodiscard]] std::map<std::string, std::int64_t> advance();

    LinkBoard& board_;
    client::LinkNotebook notebook_;
    std::int32_t authority_epoch_ = 0;  // of `progress_`
    std::map<LinkBoard::Key, Progress> progress_;
};

}  // namespace sealane::mirror
