#pragma once
// BarrierWatch: reports to the source side when the target has reached a barrier
// (barrier_frames.hpp).

#include "mirror/target/link_board.hpp"

namespace sealane::mirror {

class BarrierWatch {
 public:
    explicit BarrierWatch(LinkBoard& board) : board_(board) {}

    // Runs for one session.
    [[nodiscard]] runtime::Task<void> loop(runtime::TaskGroup& session);
    [[nodiscard]] Status take(Barrier barrier);
    // Says what the partition of an offset topic waits for, if it is behind.
    void explain(PartitionStatus& partition) const;

 private:
    struct Pending {
        Barrier barrier;
        // The first partition that has not reached its end.
        std::optional<TopicPartition> missing = std::nullopt;
    };
    [[nodiscard]] bool is_awaited(const Barrier& barrier, const std::string& topic) const;
    [[nodiscard]] bool has_reached(const TopicPartition& source, const Uuid& topic_id, Offset end)
        const;
    [[nodiscard]] std::optional<TopicPartition> find_missing(const Barrier& barrier) const;

    LinkBoard& board_;
    std::map<std::int8_t, Pending> pending_;  // by channel
    runtime::Event arrived_{board_.world().waits()};
};

}  // namespace sealane::mirror
