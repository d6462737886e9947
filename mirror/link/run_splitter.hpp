#pragma once
// RunSplitter: cuts the batches of one source partition, as they arrive, into runs of consecutive
// offsets that the target can append. Nothing falls out unseen: whatever lies between two runs is
// a hole with a reason, or the end with a cause.

#include "common/kafka/records/link_position.hpp"
#include "common/kafka/records/mirror_run.hpp"
#include "common/kafka/records/record_batch.hpp"
#include "mirror/link/announced_root.hpp"
#include "mirror/link/link_types.hpp"

#include <optional>
#include <set>
#include <string>
#include <vector>

namespace sealane::mirror {

struct SourceRun {
    Offset expected;  // the position at the target that it continues, -1: there is none yet
    Offset base;      // of the first batch
    Offset end;       // one past the last batch
    std::int8_t hole_reason = kafka::kNoHole;
    std::vector<std::string> origin_chain;  // behind the source cluster, nearest first
    BufferSlice records;
    std::int64_t record_count = 0;
    LeaderEpoch last_epoch = kNoLeaderEpoch;  // before `end`
    bool torn = false;                        // a transaction goes on behind it
    kafka::SourceMark mark = {};              // as in Data
    Offset purged_to{0};                      // as in the fetch of the records
    kafka::RootRun root = {};                 // set if the source has got the run over a link
    bool has_transactions = false;  // some records were written in transactions at the source
    // The memory that it takes besides its records.
    [[nodiscard]] std::size_t overhead() const;
    friend bool operator==(const SourceRun&, const SourceRun&) = default;
};

class RunSplitter {
 public:
    struct Rules {
        LinkKind kind = LinkKind::kReplica;
        // Aggregates: records that came from there (their origin chain names it) are passed over.
        std::string target_cluster_id;
        bool source_compacts = false;  // holes between batches are its doing
        // The target's log start hides trimmed records. A batch without them would look compacted.
        bool follows_log_start = false;
        bool relays = false;  // runs keep the roots that the source has announced
        // A rebuilt target may have its old ID, so only records that were produced there are passed
        // over. It drops the others by their roots if it still has them.
        bool refills = false;
    };
    // `position`: the target's next expected source offset; `read_from`: where reading began. They
    // differ when a gap was entered into the ledger. Nothing: the target knows no position, the
    // first batch decides.
    RunSplitter(Rules rules, std::optional<Offset> position, Offset read_from);

    struct Outcome {
        std::vector<SourceRun> runs;
        std::optional<StopCause> stop;  // the runs before it are good
        // No transaction that began in an earlier call goes on in the first run, or behind it all.
        bool earlier_are_whole = false;
    };
    // `records`: whole batches (an incomplete one at the end is corrupt). Aggregates carry
    // committed transactions as ordinary records: their batches are changed in place.
    struct Transactions {
        bool decided = false;                  // none is open, and the aborted ones are known
        std::vector<Offset> aborted;           // their batches' base offsets, ascending
        bool has_record_rules = false;         // they leave a withheld batch without records
        std::vector<Offset> unannounced = {};  // as in Data
    };
    [[nodiscard]] Outcome split(BufferSlice records, Transactions transactions);

    // A run without records: the copy goes on at the read position, and what was passed over before
    // it need not be there any more. Only of an aggregate.
    // Never inside an announced run: a copy that resumed there would not know the run's origin.
    [[nodiscard]] bool has_passed() const {
        return expected_.value_or(began_) != read_position_ && announced_.end <= read_position_;
    }
    [[nodiscard]] SourceRun pass();

    // Reading begins inside a run whose announcement is not read.
    void begin_within(const RunInProgress& run);

    void source_compacts() { rules_.source_compacts = true; }
    // The first batch may then begin before the position.
    void target_is_empty() { is_target_empty_ = true; }

    // The source offset up to which everything was looked at.
    [[nodiscard]] Offset read_position() const { return read_position_; }

 private:
    // What the last run announcement of the source (itself a target of mirrors) still covers.
    struct Announced {
        std::vector<std::string> chain;
        std::vector<std::int32_t> crcs;
        std::size_t at = 0;
        Offset end = kNoOffset;             // of the run in this log
        std::optional<AnnouncedRoot> root;  // if it is relayed
    };
    [[nodiscard]] Status begin_inside(BufferSlice& records, Transactions& transactions);
    [[nodiscard]] std::optional<StopCause> check_position(const kafka::RecordBatch& found);
    // Whether the batch is data to carry; passed over, or a stop, otherwise.
    [[nodiscard]] Result<bool> is_carried(
        const kafka::RecordBatchView& batch,
        const std::vector<std::string>& chain,
        const Transactions& transactions
    );
    [[nodiscard]] Status take_control_batch(const kafka::RecordBatchView& batch);
    [[nodiscard]] std::vector<std::string> take_chain(const kafka::RecordBatchView& batch);
    [[nodiscard]] SourceRun begin_run(
        const kafka::RecordBatchView& batch, const std::vector<std::string>& chain
    );
    [[nodiscard]] bool joins(const SourceRun& before, const SourceRun& next) const;
    void follow_root(const kafka::RootRun& root, Offset base);
    [[nodiscard]] kafka::RootRun take_root(Offset from, Offset end);
    void relay_pass(Outcome& outcome, Offset reached);
    void pass_over(const kafka::RecordBatchView& batch);

    Rules rules_;
    std::optional<Offset> expected_;
    Offset began_;
    Offset read_position_;
    bool first_ = true;
    bool is_target_empty_ = false;
    bool passed_first_ = false;  // the place to begin was chosen: older records are not wanted
    std::int8_t hole_reason_ = kafka::kNoHole;
    LeaderEpoch last_epoch_ = kNoLeaderEpoch;  // before read_position_
    Announced announced_;
    std::set<ProducerId> open_;  // in whose transactions records were carried, without a marker yet
};

}  // namespace sealane::mirror
