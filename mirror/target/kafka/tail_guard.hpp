#pragma once
// Stops each partition of a Kafka target that has lost the link's last records. After a leader has
// restarted or changed, the link writes nothing to its partitions until they are checked.

#include "common/link/kafka_tail.hpp"
#include "mirror/link/leader_session.hpp"
#include "mirror/target/kafka/foreign_target.hpp"

namespace sealane::mirror {

class TailGuard {
 public:
    explicit TailGuard(LinkBoard& board) : board_(board) {}

    [[nodiscard]] runtime::Task<void> loop(runtime::TaskGroup& tasks);
    [[nodiscard]] bool allows(const LinkBoard::Key& key) const;
    // Stores in the positions which tails are lost. Call it only between transactions, and join
    // again if it fails.
    [[nodiscard]] runtime::Task<Status> store_findings();

 private:
    struct Checked {
        TopicPartition target;
        LeaderSession session;  // empty unless the tail was intact
        Instant retry_at;
        std::optional<Instant> uncommitted_since;
        std::optional<std::int64_t> lost_in_turn;
    };
    [[nodiscard]] bool is_due(const LinkBoard::Key& key) const;
    [[nodiscard]] runtime::Task<void> check(LinkBoard::Key key);
    void apply(CarriedPartition& carried, Checked& checked, client::CopyTail tail);

    LinkBoard& board_;
    std::map<LinkBoard::Key, Checked> checked_;
    std::optional<std::int64_t> doubted_turn_;
    // Positions whose `has_lost_tail` is wrong.
    std::map<LinkBoard::Key, kafka::LinkPosition> findings_;
};

}  // namespace sealane::mirror
