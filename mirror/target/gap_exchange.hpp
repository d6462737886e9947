#pragma once
// GapExchange: gives every mirror of a link the gaps that any of them has recorded as the leader.
// They pass through the link's notes at the target, each as its line of the ledger.
// `sealane link verify` reads them there. The orders of `sealane link skip` arrive in the same way,
// and become entries of the ledger. So do the notes of `sealane link resend`, which are kept here.

#include "mirror/ledger/gap_ledger.hpp"
#include "mirror/target/link_board.hpp"

#include <set>

namespace sealane::mirror {

class GapExchange {
 public:
    GapExchange(LinkBoard& board, GapLedger& ledger);

    [[nodiscard]] runtime::Task<void> loop(runtime::TaskGroup& tasks);
    // The offsets of the gap that were sent again. It is 0 until the notes have been read.
    [[nodiscard]] std::int64_t resent_in(const GapEntry& gap) const;

 private:
    // Whether an operator may have sent skipped records again since the notes were read.
    [[nodiscard]] bool may_have_resent() const;
    // Whether the ledger has entries of this link that may lack a note.
    [[nodiscard]] bool has_new_gaps() const;
    [[nodiscard]] std::vector<LinkBoard::Key> stopped_at_undecodable() const;
    [[nodiscard]] runtime::Task<void> wait_for_work(runtime::TaskGroup& tasks);
    [[nodiscard]] runtime::Task<Status> read_notes();
    [[nodiscard]] runtime::Task<Status> follow_skip_orders();
    void pass_ledgered_records();
    [[nodiscard]] runtime::Task<Status> write_notes();

    LinkBoard& board_;
    GapLedger& ledger_;
    TopicPartition notes_;
    Uuid notes_id_;
    Offset next_{0};
    std::int32_t read_in_epoch_ = -1;  // the link's epoch before the notes were last read
    std::set<std::string> noted_;      // the subjects of the notes before `next_`
    std::map<std::string, std::string> skip_orders_;  // who has ordered it, by subject
    // The end of each range that was sent again, by source topic, partition and first offset.
    std::map<std::pair<Uuid, PartitionId>, std::map<Offset, Offset>> resent_;
    std::size_t written_ = 0;  // so many of the ledger's first entries need no note
};

}  // namespace sealane::mirror
