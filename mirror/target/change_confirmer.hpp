#pragma once
// ChangeConfirmer: responds to a Changes frame. It has the reconcilers of topics, log starts and
// groups apply their last reports at once, and confirms only what the standby has committed.

#include "mirror/target/confirmer.hpp"
#include "mirror/target/group_keeper.hpp"
#include "mirror/target/topic_keeper.hpp"

namespace sealane::mirror {

class ChangeConfirmer {
 public:
    ChangeConfirmer(
        LinkBoard& board,
        TopicKeeper& topics,
        GroupKeeper& groups,
        const Confirmer& confirmer,
        std::size_t most_bytes = kMostKeptBytes
    )
        : board_(board),
          topics_(topics),
          groups_(groups),
          confirmer_(confirmer),
          budget_("unconfirmed changes", most_bytes) {}

    void start(runtime::TaskGroup& session) { session_ = &session; }
    void end() {
        session_ = nullptr;
        budget_.clear();
    }
    // kMalformed: the frames that await a response need too much memory.
    [[nodiscard]] Status take(const Changes& frame);

 private:
    [[nodiscard]] runtime::Task<void> respond(Changes frame);
    [[nodiscard]] runtime::Task<Status> apply(const Changes& frame, ChangesApplied& response);
    [[nodiscard]] runtime::Task<Status> apply_log_starts(const Changes& frame);

    LinkBoard& board_;
    TopicKeeper& topics_;
    GroupKeeper& groups_;
    const Confirmer& confirmer_;
    runtime::TaskGroup* session_ = nullptr;
    MemoryBudget<std::int64_t> budget_;  // by the number of the frame
    std::int64_t frames_ = 0;
};

}  // namespace sealane::mirror
