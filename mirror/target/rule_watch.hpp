#pragma once
// RuleWatch: stores from which offset on a partition has the source side's present record rules,
// and refuses rules that would leave stale values in a compacted topic.

#include "mirror/target/link_board.hpp"

namespace sealane::mirror {

// Whether the target may have records of this partition that record rules have changed.
[[nodiscard]] bool has_had_rules(const LinkBoard& board, const CarriedPartition& carried);

class RuleWatch {
 public:
    explicit RuleWatch(LinkBoard& board)
        : board_(board), notebook_(board.context.cluster, board.context.half.link) {}

    [[nodiscard]] bool is_due(const Frame& frame) const;
    // Call only if is_due(). It may end the assignment, and removes a sample that is not
    // comparable with the target's copy.
    [[nodiscard]] runtime::Task<void> run(Started& started);
    // Compaction may also be enabled while the partition is being replicated.
    [[nodiscard]] std::optional<Stopped> check(const Data& data) const;

 private:
    // Returns why the partition must stop, or an empty text.
    [[nodiscard]] runtime::Task<Result<std::string>> admit(Started& started);

    LinkBoard& board_;
    client::LinkNotebook notebook_;
};

}  // namespace sealane::mirror
