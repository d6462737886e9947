#pragma once
// Confirmer: the target side's part in synchronous replication. It tells the source side what the
// standby has committed, and has the standby store the primary's state.

#include "common/runtime/task_group.hpp"
#include "mirror/target/link_board.hpp"

namespace sealane::mirror {

class Confirmer {
 public:
    explicit Confirmer(LinkBoard& board) : board_(board) {}

    // Both loops run until `session` stops.
    void start(runtime::TaskGroup& session);
    // Call it with every response of the target about the link, before the board follows it.
    void on_link(const kafka::MirrorLinksResponse::Link& link);
    void on_primary_state(const kafka::SyncState& state);
    // Whether the standby has stored the last mark that the source side has sent.
    [[nodiscard]] bool has_stored_mark() const;

 private:
    [[nodiscard]] runtime::Task<void> confirm_loop(runtime::TaskGroup& session);
    [[nodiscard]] runtime::Task<void> record_loop(runtime::TaskGroup& session);
    void withdraw_stopped_copies();
    void send();

    LinkBoard& board_;
    std::optional<std::int32_t> epoch_;  // the source's authority epoch, as read in this session
    kafka::SyncState heard_;
    kafka::SyncState recorded_;
    bool is_recording_due_ = false;
};

}  // namespace sealane::mirror
