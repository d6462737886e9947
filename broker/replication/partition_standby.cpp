// Partition: what the standby of a synchronous pair means for a leader.

#include "broker/replication/partition.hpp"

namespace sealane::broker {

void Partition::set_standby_policy(const StandbyPolicy& policy) {
    if (policy == standby_.policy()) return;
    if (leads()) {
        standby_.change(context_.world.now(), policy, {high_watermark_, log_->end_offset()});
        states_->producers.on_high_watermark(readable_end());
    } else {
        standby_.remember(policy);
    }
    notify();
}

std::optional<Duration> Partition::confirm(Offset end, LeaderEpoch last_epoch, bool is_repeat) {
    const bool is_withdrawn = end == kNoOffset && standby_.policy().is_synchronous;
    if (!leads() || (end < Offset(0) && !is_withdrawn) || end > log_->end_offset())
        return std::nullopt;
    // Equal leader epochs at an offset mean equal records up to it. There is nothing to compare
    // below this log's start, nor if the standby's records have all expired or been deleted.
    const bool can_compare = end > log_start() && last_epoch != kNoLeaderEpoch;
    if (can_compare && log_->epochs().epoch_at(end - 1) != last_epoch) return std::nullopt;
    const Offset before = acknowledged_end(Commit::kTransaction);
    const auto waited = standby_.confirm(context_.world.now(), end, is_repeat, high_watermark_);
    if (acknowledged_end(Commit::kTransaction) == before) return waited;
    states_->producers.on_high_watermark(readable_end());
    changed_.notify_all();
    if (!standby_.policy().is_synchronous) return waited;
    // Followers have no news, so their fetches are not woken.
    visible_changes_.tell();
    return waited;
}

Status Partition::check_standby(Commit commit) const {
    if (!standby_.decides(commit)) return {};
    const Duration stalled = standby_.stalled_for(context_.world.now(), high_watermark_);
    if (stalled < standby_.policy().refuse_after) return {};
    return fail(
        ErrorCode::kNotEnoughReplicas,
        "the pair's standby has not confirmed " + id_.to_string() + " for " +
            std::to_string(stalled / 1s) + " s; see sealane status"
    );
}

}  // namespace sealane::broker
