#pragma once
// PositionKeeper: for partitions that want it, asks the target where they continue and has the
// consumer half read from there; writes gaps into the ledger where the link's policy says so.

#include "mirror/ledger/gap_ledger.hpp"
#include "mirror/target/link_board.hpp"
#include "mirror/target/mirrormaker_positions.hpp"
#include "mirror/target/target_leaders.hpp"

namespace sealane::mirror {

class PositionKeeper {
 public:
    PositionKeeper(LinkBoard& board, GapLedger& ledger, runtime::TaskGroup& tasks)
        : board_(board), ledger_(ledger), tasks_(tasks) {}

    // Runs until the group stops.
    [[nodiscard]] runtime::Task<void> loop();

 private:
    [[nodiscard]] bool has_work(Instant now) const;
    [[nodiscard]] Instant next_wake(Instant now) const;
    [[nodiscard]] runtime::Task<void> write_gaps();
    [[nodiscard]] runtime::Task<void> ask_positions();
    // A target can lose confirmed records to a snapshot or an unclean election. An append would
    // reveal that, but an idle partition gets none.
    [[nodiscard]] runtime::Task<void> recheck_loop();
    // Restarts the copies whose logs end below these confirmed offsets.
    [[nodiscard]] runtime::Task<void> recheck(std::map<LinkBoard::Key, Offset> confirmed);
    // Where MirrorMaker stopped, if the link is to go on there.
    [[nodiscard]] runtime::Task<void> read_mirrormaker();
    // Of what was there when the link began; null: it came later.
    [[nodiscard]] const kafka::LinkBeginning::Topic* first_topic(const kafka::MirrorOrigin& origin
    ) const;
    // Behind the last record that MirrorMaker has carried; nothing if it has not carried any.
    // `is_first`: the topic was there when the link began.
    [[nodiscard]] Result<std::optional<Offset>> mirrormaker_end(
        const TopicPartition& source, bool is_first
    ) const;
    // What to ask the consumer half for, of a partition that the target has nothing of; an error
    // when that cannot be said.
    [[nodiscard]] Result<std::int64_t> choose_begin(
        const kafka::MirrorOrigin& origin, PartitionCopy::TargetPosition& position
    ) const;
    // Whether the link would begin at the source's first record without knowing of anything that
    // has filled the target partition, and is to stop if something has.
    [[nodiscard]] bool may_duplicate(
        const std::pair<std::string, PartitionId>& key,
        const kafka::MirrorPositionsResponse::Partition& answer
    ) const;
    // Stops those of the partitions whose target has records.
    [[nodiscard]] runtime::Task<void> stop_at_existing_records(
        std::map<std::pair<std::string, PartitionId>, TopicPartition> partitions
    );
    [[nodiscard]] runtime::Task<void> take_answer(
        LinkBoard::Key key, kafka::MirrorPositionsResponse::Partition answer
    );
    void begin(
        const std::pair<std::string, PartitionId>& key,
        CarriedPartition& carried,
        const kafka::MirrorPositionsResponse::Partition& answer,
        const kafka::SourceMark& mark
    );

    LinkBoard& board_;
    GapLedger& ledger_;
    runtime::TaskGroup& tasks_;
    Result<MirrorMakerPositions> mirrormaker_ = fail(ErrorCode::kBusy, "not read yet");
};

}  // namespace sealane::mirror
