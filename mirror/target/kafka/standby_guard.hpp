#pragma once
// Finds records that other producers write to the topics of a Kafka standby, which no fence can
// rule out. The link's position never passes such a record, so they all follow that position.

#include "mirror/target/kafka/foreign_target.hpp"

namespace sealane::mirror {

class StandbyGuard {
 public:
    explicit StandbyGuard(LinkBoard& board) : board_(board) {}

    // Reads what follows the link's last records, and stops each partition that has records of
    // other producers. Call it only between transactions.
    [[nodiscard]] runtime::Task<Status> check();
    [[nodiscard]] bool allows(const LinkBoard::Key& key) const { return clean_ends_.contains(key); }
    // Whether the ranges that a transaction has written continue the checked log without a gap.
    [[nodiscard]] bool admit(
        const LinkBoard::Key& key, const std::vector<kafka::CarriedRange>& written
    );
    // Whether the log, which ends at `end`, has been checked. If not, the next check() reads it.
    [[nodiscard]] bool admit_end(const LinkBoard::Key& key, Offset end);
    // An intent's records have continued the checked log up to `end`.
    void note_written(const LinkBoard::Key& key, Offset end) { clean_ends_[key] = end; }
    // After an aborted transaction, the log ends are unknown.
    void forget() {
        clean_ends_.clear();
        next_round_ = {};
    }

 private:
    [[nodiscard]] runtime::Task<void> scan(LinkBoard::Key key, Offset start, Offset end);

    LinkBoard& board_;
    std::map<LinkBoard::Key, Offset> clean_ends_;
    std::set<LinkBoard::Key> tried_;  // since the last round over all partitions
    std::vector<ForeignTarget::Moved> findings_;
    Instant next_round_;
};

}  // namespace sealane::mirror
