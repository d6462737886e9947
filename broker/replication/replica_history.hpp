#pragma once
// ReplicaHistory: whether a replica's log can be continued from its leader's. A core.
//
// Normally, equal leader epochs show that two logs are equal. That fails after the cluster has lost
// metadata, after an election of a damaged log, and where compaction or retention has removed the
// evidence. Such a log is compared byte for byte. One that cannot be compared is outdated: it is
// set aside whole, and copied again.

#include "broker/metadata/partition_list.hpp"
#include "broker/replication/partition_follower.hpp"

#include <optional>
#include <string>

namespace sealane::broker {

class ReplicaHistory {
 public:
    struct Log {
        Offset start;
        Offset end;
        Offset rewritten_end;  // compaction or a repair may have removed records below it
        [[nodiscard]] bool is_empty() const { return start == end; }
    };
    // Why the log is outdated, if it is.
    using Outdated = std::optional<std::string>;

    explicit ReplicaHistory(BrokerId self) : self_(self) {}

    // The cluster may have reused this log's leader epochs, so no election can rank it.
    void suspect_epochs() { evidence_ = Evidence::kSuspectEpochs; }
    // The replica has been in the ISR with another disk since this log was written, so what the
    // controller knew about this log is gone.
    void note_returned_disk() { is_returned_ = true; }
    // The leader may have deleted records under a reverted retention.
    void guard_start(const Log& log) { guards_start_ = !log.is_empty(); }

    struct Circumstances {
        bool was_metadata_lost = false;
        bool leads_with_uncommitted = false;  // before the new state
    };
    // Call before the replica takes the role that `state` gives it. True: the whole log must be
    // compared with the leader's.
    [[nodiscard]] bool on_state(const PartitionState& state, const Log& log, Circumstances now);
    // The replica is about to adopt its leader's log start.
    [[nodiscard]] Outdated on_leaders_start(const Log& log, Offset leaders_start);
    // The replica is outside the ISR, and its leader has responded.
    [[nodiscard]] Outdated on_return(const Log& log, LeaderBounds leader);
    [[nodiscard]] Outdated check_overlap(const Log& log, Offset leaders_start) const;
    // The replica is about to truncate records that may be committed.
    [[nodiscard]] Outdated check_truncation(const Log& log, Offset to) const;
    // The leader has compacted a range that the replica compares.
    [[nodiscard]] Outdated check_compacted() const;

    // A fetch from the end of the log has found no divergence.
    void on_matching_fetch() { matches_leader_ = true; }

    // Whether its offsets may name other records than the leader's. Until a fetch has ruled that
    // out, the replica must not adopt the leader's log start, even if its disk is full.
    [[nodiscard]] bool awaits_comparison() const {
        return has_missed_election(tail()) && !matches_leader_;
    }
    // Whether on_return() is needed before the replica fetches.
    [[nodiscard]] bool is_in_doubt() const;
    [[nodiscard]] ReplicaTail tail() const;
    [[nodiscard]] bool has_suspect_epochs() const { return evidence_ == Evidence::kSuspectEpochs; }
    [[nodiscard]] bool guards_start() const { return guards_start_; }
    // Whether it has been in the ISR since it was opened.
    [[nodiscard]] bool was_in_sync() const { return was_in_sync_; }

 private:
    enum class Evidence : std::uint8_t { kEpochs, kBytesOnly, kSuspectEpochs };

    BrokerId self_;
    BrokerId leader_ = kNoBroker;
    ReplicaTail stated_ = ReplicaTail::kUncommitted;
    Evidence evidence_ = Evidence::kEpochs;
    bool is_eligible_ = false;
    bool is_returned_ = false;
    bool guards_start_ = false;
    bool was_in_sync_ = false;
    bool is_copy_of_leader_ = false;  // it was empty under the present leader
    bool matches_leader_ = false;     // the present one
};

}  // namespace sealane::broker
