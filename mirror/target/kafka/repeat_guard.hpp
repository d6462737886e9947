#pragma once
// Keeps an aggregate link from writing records twice when Kafka has lost the link's position but
// not the records that were committed with it. It recognizes them by the link's producer ID. At a
// standby, StandbyGuard finds them. Any link stops where an intent's outcome is in doubt.

#include "mirror/target/kafka/foreign_batches.hpp"
#include "mirror/target/kafka/foreign_target.hpp"

namespace sealane::mirror {

class RepeatGuard {
 public:
    explicit RepeatGuard(LinkBoard& board) : board_(board) {}

    // Each partition is checked once after the positions were read.
    [[nodiscard]] bool is_due(const LinkBoard::Key& key) const;
    // Fails if `batches` must not be written. Call it only between transactions.
    [[nodiscard]] runtime::Task<Status> check(
        LinkBoard::Key key, const std::vector<ForeignBatch>& batches
    );

 private:
    struct Checked {
        std::int64_t passed_in_turn = -1;
        std::optional<std::int32_t> refused_in_epoch;
    };

    LinkBoard& board_;
    std::map<LinkBoard::Key, Checked> checked_;
};

}  // namespace sealane::mirror
