#pragma once
// JournalKeeper: holds the commit journal of an aggregate link in memory and stores its changes at
// the target. Group offsets are replicated even while the journal cannot be read or written.

#include "mirror/link/journal_topic.hpp"
#include "mirror/target/link_board.hpp"

#include <set>

namespace sealane::mirror {

class JournalKeeper {
 public:
    explicit JournalKeeper(LinkBoard& board);

    // Another mirror may have written the journal since the last session.
    void forget();
    // Reads the journal unless this session has done so.
    [[nodiscard]] runtime::Task<void> open();
    [[nodiscard]] bool may_skip(const JournalKey& key, const TargetCommit& there) const;
    [[nodiscard]] std::optional<Offset> decide(
        const JournalKey& key,
        const GroupSync::Committed& committed,
        const std::optional<TargetCommit>& there,
        const GroupSync::Place& place
    );
    void on_committed(const JournalKey& key);
    // Deletes the entries of groups that the source has not had for an hour.
    void expire(const std::set<std::string>& target_groups);
    [[nodiscard]] runtime::Task<void> flush();

 private:
    [[nodiscard]] runtime::Task<Status> read();
    [[nodiscard]] runtime::Task<Status> write();
    void report(const Status& status);

    LinkBoard& board_;
    std::string topic_;
    CommitJournal journal_;
    bool is_read_ = false;
    std::set<JournalKey> changed_;
    std::set<std::string> absent_;  // groups, at the last expiry
    Instant next_expiry_;
    Instant not_before_;  // after an error
    std::string error_;   // as it was logged last
};

}  // namespace sealane::mirror
