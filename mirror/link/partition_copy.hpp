#pragma once
// PartitionCopy: one source partition on its way into one target partition, seen from the producer
// half. Decides what to ask, what to append next and what an answer means; does nothing itself.
//
//            +--------- trouble that passes (position refused, connection lost) ---------+
//            v                                                                           |
//   kAsking (wants the position) --on_position--> kReading --on_data--> runs queued --> appended
//                                                    |
//                                                    +--on_stopped, split, refused--> kStopped
//   kStopped leaves only by resume_after_gap() (the gap is in the ledger) or forgive().
//
// Invariants: (A) runs are taken in source order and each expects the end of the one before;
// (B) after any trouble nothing more is taken until the position was asked again and nothing is
// in flight; (C) bytes accepted = bytes released + bytes queued + bytes in flight.

#include "mirror/link/lag_gauge.hpp"
#include "mirror/link/lasting_error.hpp"
#include "mirror/link/run_splitter.hpp"

#include <deque>
#include <functional>
#include <optional>

namespace sealane::mirror {

// Whether the source may now have other records at the offsets that were replicated.
[[nodiscard]] bool is_replaced_log(Cause cause);

class PartitionCopy {
 public:
    PartitionCopy(RunSplitter::Rules rules, OnGap on_gap);

    enum class State { kAsking, kReading, kStopped };
    [[nodiscard]] State state() const { return state_; }
    // kAsking, not asked yet, nothing in flight, and any pause after trouble is over.
    [[nodiscard]] bool wants_position(Instant now) const;
    [[nodiscard]] Instant wake_at() const { return not_before_; }

    // The question is on its way; on_position or on_trouble answers it.
    void position_asked() { asked_ = true; }
    // `next`: the source offset to continue from, nothing when the target has none of this
    // partition. Begins assignment `assignment`: tell the consumer half read_from().
    struct TargetPosition {
        std::optional<Offset> next;
        LeaderEpoch last_epoch = kNoLeaderEpoch;
        // Without `next`: the copy does not begin at the log start, which is to be noted at the
        // target first, so that it is not forgotten; at `begin`, or where on_started() says.
        bool begins_later = false;
        std::optional<Offset> begin = std::nullopt;
        // The log starts at `next`, which may lie inside a batch of the source.
        bool is_empty = false;
    };
    void on_position(std::int64_t assignment, TargetPosition position);
    [[nodiscard]] std::int64_t assignment() const { return assignment_; }  // 0: none
    [[nodiscard]] Offset read_from() const { return read_from_; }          // -1: the log start
    [[nodiscard]] LeaderEpoch last_epoch() const { return position_.last_epoch; }
    [[nodiscard]] const TargetPosition& target_position() const { return position_; }

    // Frames of the current assignment; the caller drops those of others.
    void on_started(Instant now, const Started& started);
    void on_ends(Instant now, Offset high_watermark);
    // `translate` replaces the batches of each run. Its error stops the copy before that run.
    using Translate = std::function<Result<BufferSlice>(const BufferSlice&)>;
    void on_data(Instant now, const Data& data, const Translate& translate = nullptr);
    // Lets the timestamps of the frame's records date a backlog; see LagGauge::on_read().
    void date_backlog(Instant now, WallTime wall, const Data& data);
    void on_stopped(const Stopped& stopped);

    // The next runs to append, at least one when there is any, else up to `max_bytes`; they count
    // as one part in flight. Answers come in the order in which parts were taken.
    // A run without records begins an empty replica at the source's offsets, or notes where an
    // aggregate goes on when nothing was for it for a while: retention may take that away.
    // They end with whole transactions. The beginning of one waits for its rest, so that the target
    // is not left with a half when the source is lost, unless it is larger than `max_bytes` or the
    // rest does not come.
    [[nodiscard]] bool is_ready(Instant now, std::size_t max_bytes) const;
    // Nothing is to be done for it before the next frame arrives.
    [[nodiscard]] bool at_rest() const;
    [[nodiscard]] std::size_t queued_bytes() const { return queued_bytes_; }
    [[nodiscard]] std::size_t parts_in_flight() const { return in_flight_.size(); }
    [[nodiscard]] std::vector<SourceRun> take(std::size_t max_bytes);
    // Call it before take() on a link whose records may also arrive over another path. If it
    // returns true, the next part has all queued runs, and the target may defer it. Those runs are
    // then taken again with the next ones, so that one announcement at the target covers up to
    // `longest`.
    [[nodiscard]] bool allow_deferral(Instant now, std::size_t max_bytes, Duration longest);
    struct Answer {
        ErrorCode error = ErrorCode::kNone;
        std::string detail;
        Offset next = kNoOffset;  // where the target continues, -1: not said
        bool is_deferred = false;
    };
    void on_answer(Instant now, const Answer& answer);

    // Where the next Data frame should begin. Empty unless the partition is being read.
    [[nodiscard]] std::optional<Offset> read_position() const {
        return splitter_ ? std::optional(splitter_->read_position()) : std::nullopt;
    }
    // If the source's log starts inside a replica's first batch, this is where.
    [[nodiscard]] Offset trimmed_start() const { return trimmed_start_; }

    // The source compacts the topic from now on: offsets may be missing.
    void source_compacts();

    [[nodiscard]] bool compacts() const { return rules_.source_compacts; }

    // A remote copy is made by another mirror of the link. It stays in kAsking without asking, and
    // learns its progress from observe().
    void set_remote(bool is_remote);
    [[nodiscard]] bool is_remote() const { return is_remote_; }
    void observe(Instant now, Offset position);
    // Whether another mirror could continue from nothing but the target's position.
    [[nodiscard]] bool is_shareable() const;
    // The leading mirror counts what a worker has passed over as lag, until the target knows it.
    void note_passed_soon() { notes_soon_ = true; }

    // A connection or the link's state changed: ask again when everything in flight is answered.
    void restart();
    // Shows a transient error of the target, and asks for the position again after a pause.
    void retry_later(Instant now, const Error& why);
    // The parts in flight will never be answered (their connection is gone).
    void abandon_in_flight();
    // The topic or the whole source is in trouble.
    void stop(StopCause cause);
    // An operator or the ledger policy lets it go on; does nothing unless stopped.
    void forgive();

    // Stopped by a refusal (rights, a size limit), it tries again: somebody may have mended that.
    // The cause holds until records are taken, or nothing was refused for a while.
    void try_again(Instant now);

    // With OnGap::kLedger, a stop that has a resume offset is to be written into the ledger; once
    // it is durable, resume_after_gap() goes on behind it.
    [[nodiscard]] bool gap_to_ledger() const;
    // A copy that follows the source's log start stays stopped until its own has been moved.
    void resume_after_gap();
    // Whether it has stopped at a record that the record rules cannot decode.
    [[nodiscard]] bool is_at_undecodable() const;
    // Continues without the undecodable records below `end`, which the gap ledger must have.
    void skip_undecodable(Offset end);
    [[nodiscard]] Offset accepted_purges() const { return accepted_purges_; }  // as in Assign
    [[nodiscard]] Offset skips_undecodable_to() const { return skips_undecodable_to_; }
    [[nodiscard]] const AppliedRules& record_rules() const { return record_rules_; }
    [[nodiscard]] const std::optional<StopCause>& cause() const { return cause_ ? cause_ : doubt_; }
    // Trouble that passes by itself, newest; for status pages.
    [[nodiscard]] const std::string& trouble() const { return trouble_; }

    // The same place for a reader, as far as the target knows the source's offsets: what lies
    // before the position of lag() and was not for the target (markers, aborted records) it does
    // not.
    [[nodiscard]] Offset known_place(Offset source) const;

    // Record bytes of Data frames that need no room any more, since the last call: new credit.
    [[nodiscard]] std::int64_t release();
    // The position that the target has acknowledged last.
    [[nodiscard]] Offset carried_end() const { return carried_end_; }
    // Whether this process began the copy after the source's offset 0.
    [[nodiscard]] bool lacks_beginning() const { return lacks_beginning_; }
    [[nodiscard]] const LagGauge& lag() const { return lag_; }
    // Whether lag() is of the target as it is now: its log may have been cut since the position was
    // asked last.
    [[nodiscard]] bool is_placed() const { return state_ == State::kReading && splitter_; }
    // The same, or another mirror makes the copy and this one observes it.
    [[nodiscard]] bool has_position() const { return is_placed() || is_remote_; }
    // Whether the source side has found its log to be the replicated one since the last restart.
    [[nodiscard]] bool is_source_confirmed() const;
    struct Limits {
        std::int64_t lagging_records = 10'000;
        Duration lagging_age = std::chrono::seconds(10);
        Duration stalled_after = std::chrono::seconds(30);
    };
    [[nodiscard]] Verdict verdict(Instant now, const Limits& limits) const;

 private:
    struct InFlight {
        Offset end;
        std::int64_t records = 0;
        std::int64_t record_bytes = 0;
        std::int64_t bytes = 0;                  // of credit
        bool begins = false;                     // and holds nothing
        std::vector<SourceRun> deferrable = {};  // its runs, if the target may defer them
    };
    // The first runs of the queue: as many as fit, and as many of those as end with their
    // transactions.
    struct Portion {
        std::size_t runs = 0;
        std::size_t whole = 0;
    };
    [[nodiscard]] Portion portion(std::size_t max_bytes) const;
    void take_back(Instant now, const InFlight& part);
    void begin_empty(Offset at);
    void go_back(const Started& started);
    void note_passed_over();
    [[nodiscard]] bool has_passed() const;
    void drop_queue();
    void trouble(Instant now, std::string words);

    RunSplitter::Rules rules_;
    OnGap on_gap_;
    State state_ = State::kAsking;
    bool asked_ = false;
    bool is_remote_ = false;
    bool notes_soon_ = false;
    Instant not_before_;
    Duration pause_{0};
    std::int64_t assignment_ = 0;
    std::int64_t started_assignment_ = -1;
    TargetPosition position_;
    Offset read_from_ = kNoOffset;
    std::optional<Offset> began_;  // where, if not at the log start
    bool lacks_beginning_ = false;
    bool can_begin_ = true;              // the target knows runs without records
    std::optional<Offset> gap_end_;      // ledgered: read from here although the position is before
    std::optional<StopCause> ledgered_;  // a gap that moving the log start closes
    Offset accepted_purges_{0};
    Offset skips_undecodable_to_{0};
    AppliedRules record_rules_;  // as in the last Started
    std::optional<RunSplitter> splitter_;
    std::deque<SourceRun> queue_;
    std::size_t queued_bytes_ = 0;
    // The first runs of the queue are duplicates that the target has deferred.
    struct Deferral {
        std::size_t runs = 0;
        Instant ends;
    };
    std::optional<Deferral> deferral_;
    bool next_is_deferrable_ = false;
    Instant arrived_;  // when data came last
    std::deque<InFlight> in_flight_;
    std::int64_t released_ = 0;
    Offset carried_end_ = kNoOffset;
    std::optional<StopCause> cause_;
    std::optional<StopCause> doubt_;  // why it was stopped when it was last tried again
    Instant tried_;
    std::string trouble_;
    LastingError failure_;  // of `trouble_`
    Offset trimmed_start_{0};
    LagGauge lag_;
    Instant moved_;  // when the position last moved, or there was nothing to do
};

}  // namespace sealane::mirror
