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
    // Takes frames that are due, and reads and writes their notes together. It may end their
    // assignments, and removes a sample that is not comparable with the target's copy.
    [[nodiscard]] runtime::Task<void> run(std::vector<Started*> starts);
    // A frame that run() has seen is not due until this call.
    void forget(const Started& started) { seen_.erase(started.assignment); }
    // Compaction may also be enabled while the partition is being replicated.
    [[nodiscard]] std::optional<Stopped> check(const Data& data) const;

 private:
    struct Round {
        std::map<std::string, bool> compacts = {};  // by target topic
        std::vector<kafka::Record> notes = {};
    };
    [[nodiscard]] runtime::Task<Status> read_notes(Instant deadline);
    // Returns why the partition must stop, or an empty text.
    [[nodiscard]] runtime::Task<Result<std::string>> admit(Started& started, Round& round);
    // Does nothing if the obstacle is an empty text.
    void end_assignment(const Started& started, const Result<std::string>& obstacle);

    LinkBoard& board_;
    client::LinkNotebook notebook_;
    std::set<std::int64_t> seen_;  // assignments
};

}  // namespace sealane::mirror
