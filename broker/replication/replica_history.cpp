#include "broker/replication/replica_history.hpp"

#include "broker/metadata/replica_sets.hpp"

#include <algorithm>
#include <utility>

namespace sealane::broker {

bool ReplicaHistory::on_state(const PartitionState& state, const Log& log, Circumstances now) {
    const bool is_news = stated_ != state.tail_of(self_);
    if (std::exchange(leader_, state.leader) != state.leader || is_news) {
        is_copy_of_leader_ = log.is_empty();
        matches_leader_ = is_copy_of_leader_;
    }
    stated_ = state.tail_of(self_);
    is_eligible_ = has(state.elr, self_);
    if (leader_ == self_) guards_start_ = false;
    if (has(state.isr, self_)) {
        was_in_sync_ = true;
        is_returned_ = false;
        evidence_ = Evidence::kEpochs;
    }
    if (log.is_empty()) return false;
    const bool has_missed =
        is_news && (stated_ == ReplicaTail::kOverruled || stated_ == ReplicaTail::kUncompared);
    const bool has_led_alone = now.leads_with_uncommitted && leader_ == kNoBroker;
    if (!now.was_metadata_lost || !(has_missed || has_led_alone)) return false;
    if (has_missed) guard_start(log);
    evidence_ = std::max(
        evidence_, is_overruled(stated_) ? Evidence::kSuspectEpochs : Evidence::kBytesOnly
    );
    return true;
}

ReplicaHistory::Outdated ReplicaHistory::on_leaders_start(const Log& log, Offset leaders_start) {
    guards_start_ = guards_start_ && leaders_start > log.start;
    if (!guards_start_) return std::nullopt;
    return "the leader has deleted the records below offset " +
           std::to_string(leaders_start.value) + ", and the cluster has lost metadata";
}

ReplicaHistory::Outdated ReplicaHistory::on_return(const Log& log, LeaderBounds leader) {
    if (log.is_empty()) return std::nullopt;
    if (stated_ == ReplicaTail::kSuperseded && !is_copy_of_leader_)
        return "either log may have records that were damaged in the other";
    // A longer log may yet win an election. It is checked again after its truncation.
    if (log.end > leader.end) return std::nullopt;
    // As a leader, it would make the others delete the records below its start.
    if ((is_decided(stated_) || evidence_ != Evidence::kEpochs) && leader.start < log.start)
        return "it starts later than its leader's";
    if (Outdated apart = check_overlap(log, leader.start)) return apart;
    if (log.rewritten_end <= log.start || !check_compacted()) return std::nullopt;
    return on_leaders_start(log, leader.start).or_else([this] { return check_compacted(); });
}

// Below its log start, the leader cannot show which records an election has kept.
ReplicaHistory::Outdated ReplicaHistory::check_overlap(const Log& log, Offset leaders_start) const {
    if (!has_missed_election(tail()) || log.end > leaders_start || log.is_empty())
        return std::nullopt;
    return "it has missed an election, and the leader has deleted all of its offsets since";
}

// Compaction may have removed records below `to` in favour of committed ones above it. A log that
// was fetched in its compacted form does not show how far up those are.
ReplicaHistory::Outdated ReplicaHistory::check_truncation(const Log& log, Offset to) const {
    if (std::min(to, log.rewritten_end) <= log.start) return std::nullopt;
    if (to >= log.rewritten_end && !has_lost_election(tail())) return std::nullopt;
    return "compaction has replaced records with later ones that the leader lacks. Transactions "
           "that ended among those may now have the opposite outcome";
}

ReplicaHistory::Outdated ReplicaHistory::check_compacted() const {
    if (evidence_ == Evidence::kEpochs) return std::nullopt;
    return "metadata were lost, and compacted logs cannot be compared";
}

bool ReplicaHistory::is_in_doubt() const {
    return evidence_ != Evidence::kEpochs || tail() != ReplicaTail::kUncommitted;
}

ReplicaTail ReplicaHistory::tail() const {
    if (is_decided(stated_)) return stated_;
    if (!has_suspect_epochs()) return is_returned_ ? ReplicaTail::kUncompared : stated_;
    // Nothing has been committed without an eligible replica, so an election can still rank it.
    return is_eligible_ ? ReplicaTail::kUncompared : ReplicaTail::kCompared;
}

}  // namespace sealane::broker
