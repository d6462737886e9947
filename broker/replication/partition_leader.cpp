#include "broker/replication/partition_leader.hpp"

#include "common/base/assert.hpp"
#include "common/base/mutants.hpp"

#include <algorithm>
#include <utility>

namespace sealane::broker {

namespace {

bool contains(const std::vector<BrokerId>& brokers, BrokerId id) {
    return std::ranges::find(brokers, id) != brokers.end();
}

bool contains(const std::vector<IsrMember>& members, BrokerId id) {
    return std::ranges::find(members, id, &IsrMember::id) != members.end();
}

}  // namespace

void PartitionLeader::begin(Instant now, const LeaderTerms& terms, Offset log_end) {
    SEALANE_ASSERT(terms.epoch > epoch_);
    epoch_ = terms.epoch;
    partition_epoch_ = -1;
    epoch_start_ = earlier_commits_end_ = log_end;
    followers_.clear();
    open_.reset();
    adopt(now, terms);
}

void PartitionLeader::adopt(Instant now, const LeaderTerms& terms) {
    SEALANE_ASSERT(terms.epoch == epoch_);
    if (terms.partition_epoch < partition_epoch_) return;
    if (terms.partition_epoch > partition_epoch_) take_replicas(now, terms);
    for (Follower& follower : followers_) follower.in_elr = contains(terms.elr, follower.id);
}

void PartitionLeader::take_replicas(Instant now, const LeaderTerms& terms) {
    std::vector<Follower> next;
    for (const BrokerId id : terms.replicas) {
        if (id == self_) continue;
        if (const Follower* known = find(id); known != nullptr) {
            next.push_back(*known);
            continue;
        }
        Follower fresh;
        fresh.id = id;
        // Members get the whole lag time to show up.
        if (contains(terms.isr, id)) fresh.caught_up = now;
        next.push_back(fresh);
    }
    followers_ = std::move(next);
    order_ = terms.replicas;
    recovering_ = terms.recovering;
    counted_replicas_ = static_cast<std::int32_t>(followers_.size()) + 1;
    if (terms.counted_replicas > 0)
        counted_replicas_ = std::min(counted_replicas_, terms.counted_replicas);
    commit(terms.isr, terms.partition_epoch);
}

void PartitionLeader::commit(const std::vector<BrokerId>& isr, std::int32_t partition_epoch) {
    partition_epoch_ = partition_epoch;
    open_.reset();
    for (Follower& follower : followers_) {
        const bool stays = contains(isr, follower.id);
        // Whoever was put out, a dead broker mostly, holds the high watermark back no longer; if
        // it lives, its next fetch says so.
        if (follower.insync && !stays) {
            follower.eligible = false;
            follower.in_elr = true;
        }
        follower.insync = stays;
    }
}

PartitionLeader::Follower* PartitionLeader::find(BrokerId replica) {
    const auto found = std::ranges::find(followers_, replica, &Follower::id);
    return found == followers_.end() ? nullptr : &*found;
}

bool PartitionLeader::on_fetch(Instant now, const FollowerFetch& fetch, Offset log_end) {
    SEALANE_ASSERT(fetch.offset <= log_end);
    Follower* follower = find(fetch.replica);
    if (follower == nullptr) return false;
    if (fetch.broker_epoch != -1 && fetch.broker_epoch < follower->broker_epoch) return false;
    const bool at_goal = follower->goal != kNoOffset && fetch.offset >= follower->goal;
    if (fetch.offset >= log_end) {
        follower->caught_up = now;
    } else if (at_goal) {
        follower->caught_up = std::max(follower->caught_up, follower->goal_set);
    }
    if (at_goal || follower->goal == kNoOffset) {
        follower->goal = log_end;
        follower->goal_set = now;
    }
    follower->fetched = now;
    follower->log_end = fetch.offset;
    follower->log_start = fetch.log_start;
    follower->broker_epoch = std::max(follower->broker_epoch, fetch.broker_epoch);
    follower->eligible = fetch.eligible && !fetch.disk_full;
    follower->disk_full = fetch.eligible && fetch.disk_full;
    if (follower->disk_full) bound_earlier_commits(*follower);
    return true;
}

// A full follower may never reach the start of the epoch. But each replica in the ELR has all that
// was committed, and without an ELR the longest log of all followers has.
void PartitionLeader::bound_earlier_commits(const Follower& full) {
    Offset bound = full.log_end;
    if (!full.in_elr) {
        if (!std::ranges::all_of(followers_, &Follower::disk_full)) return;
        bound = std::ranges::max(followers_, {}, &Follower::log_end).log_end;
    }
    earlier_commits_end_ = std::min(earlier_commits_end_, bound);
}

void PartitionLeader::on_cut(Offset log_end) {
    epoch_start_ = std::min(epoch_start_, log_end);
    earlier_commits_end_ = std::min(earlier_commits_end_, log_end);
    for (Follower& follower : followers_) {
        follower.goal = std::min(follower.goal, log_end);
        // What they hold beyond the cut is no longer ours: they have to say what they have now.
        if (follower.log_end > log_end) follower.log_end = log_end;
    }
}

bool PartitionLeader::in_maximal(const Follower& follower) const {
    return follower.insync || (open_ && contains(open_->isr, follower.id));
}

// The controller adds to the ELR only from the ISR, and to the ISR only what this leader proposes.
// So no replica other than these can be elected without an unclean election.
Offset PartitionLeader::held_below_min_isr(Offset reached, std::int32_t min_insync) const {
    Offset least = reached;
    std::int32_t lacking = effective_min_isr(min_insync) - 1;
    std::vector<Offset> others;
    for (const Follower& follower : followers_) {
        const bool counts = follower.insync || follower.in_elr;
        if (counts || in_maximal(follower)) least = std::min(least, follower.log_end);
        if (counts) --lacking;
        if (!counts && follower.disk_full) others.push_back(follower.log_end);
    }
    if (lacking <= 0) return least;
    if (std::cmp_less(others.size(), lacking)) return kNoOffset;
    std::ranges::sort(others, std::ranges::greater{});
    return std::min(least, others[static_cast<std::size_t>(lacking - 1)]);
}

bool PartitionLeader::commits_on_full_disks(Instant now, std::int32_t min_insync, Duration lag_max)
    const {
    std::int32_t holders = 1;
    for (const Follower& follower : followers_) {
        const bool copies =
            follower.insync || (follower.disk_full && now - follower.fetched <= lag_max);
        if (follower.in_elr && !copies) return false;
        if (copies) ++holders;
    }
    return holders >= effective_min_isr(min_insync);
}

Offset PartitionLeader::high_watermark(
    Instant now, Position position, std::int32_t min_insync, Duration lag_max
) const {
    Offset least = position.reached;
    if (followers_.empty()) return std::max(position.high_watermark, least);
    if (under_min_isr(min_insync) && !SEALANE_MUTANT("high-watermark-below-min-isr"))
        return std::max(position.high_watermark, held_below_min_isr(least, min_insync));
    for (const Follower& follower : followers_) {
        // Others that keep up are about to be let in; without waiting for them the high watermark
        // could run away from a follower for ever.
        const bool keeps_up = follower.eligible && follower.log_end != kNoOffset &&
                              follower.caught_up != Instant{} &&
                              now - follower.caught_up <= lag_max;
        if (in_maximal(follower) || keeps_up) least = std::min(least, follower.log_end);
    }
    return std::max(position.high_watermark, least);
}

bool PartitionLeader::is_behind(
    const Follower& follower, Instant now, Offset log_end, Duration time
) {
    return follower.log_end != log_end && now - follower.caught_up > time;
}

// The high watermark alone would let it in too early: below the minimum it stands still, also for
// a follower that is far behind and would have to go again at once. Half the time, because who
// copies faster than others write reaches its next goal within as long as it took for the last one.
bool PartitionLeader::can_join(
    const Follower& follower, Instant now, const Position& position, Duration lag_max
) const {
    return !follower.insync && follower.eligible && follower.log_end != kNoOffset &&
           follower.log_end >= std::max(position.high_watermark, epoch_start_) &&
           !is_behind(follower, now, position.log_end, lag_max / 2);
}

bool PartitionLeader::may_expand(Instant now, Position position, Duration lag_max) const {
    if (open_) return false;
    return std::ranges::any_of(followers_, [&](const Follower& follower) {
        return can_join(follower, now, position, lag_max);
    });
}

std::vector<IsrMember> PartitionLeader::shrunk(Instant now, Position position, Duration lag_max)
    const {
    std::vector<IsrMember> left;
    for (const BrokerId id : order_) {
        const auto follower = std::ranges::find(followers_, id, &Follower::id);
        if (follower == followers_.end()) {
            left.push_back({id, -1});  // this node; the caller knows its epoch
            continue;
        }
        if (!follower->insync || is_behind(*follower, now, position.log_end, lag_max)) continue;
        left.push_back({id, follower->broker_epoch});
    }
    return left;
}

std::vector<IsrMember> PartitionLeader::grown(
    Instant now, Position position, Duration lag_max, const EpochOf& epoch_of
) const {
    std::vector<IsrMember> all;
    for (const BrokerId id : order_) {
        const auto follower = std::ranges::find(followers_, id, &Follower::id);
        if (follower == followers_.end()) {
            all.push_back({id, -1});
            continue;
        }
        if (!follower->insync) {
            const auto registered = epoch_of(id);
            const bool same = registered && (follower->broker_epoch == -1 ||
                                             follower->broker_epoch == *registered);
            if (!same || !can_join(*follower, now, position, lag_max)) continue;
        }
        all.push_back({id, follower->broker_epoch});
    }
    return all;
}

std::optional<IsrProposal> PartitionLeader::propose(
    Instant now, Position position, Duration lag_max, const EpochOf& epoch_of
) {
    if (open_ && open_->sent) return std::nullopt;
    if (open_ && open_->waits_for_metadata) {
        if (open_->waits_since == Instant{}) open_->waits_since = now;
        // What the controller knew may never be committed: it was deposed, and its records cut.
        if (now - open_->waits_since < lag_max) return std::nullopt;
        open_->waits_for_metadata = false;
    }
    if (!open_) {
        const auto stays = [&](const Follower& follower) {
            return follower.insync && !is_behind(follower, now, position.log_end, lag_max);
        };
        if (!recovering_ && std::ranges::all_of(followers_, stays)) return std::nullopt;
        const std::size_t committed = isr().size();
        std::vector<IsrMember> next = shrunk(now, position, lag_max);
        if (next.size() == committed) next = grown(now, position, lag_max, epoch_of);
        if (next.size() == committed && !recovering_) return std::nullopt;
        for (IsrMember& member : next) {
            if (member.id == self_) member.broker_epoch = epoch_of(self_).value_or(-1);
        }
        open_ = Open{.isr = std::move(next)};
    }
    open_->sent = true;
    open_->waits_since = Instant{};
    return IsrProposal{epoch_, partition_epoch_, open_->isr};
}

void PartitionLeader::on_answer(const IsrAnswer& answer) {
    if (!open_ || !open_->sent) return;  // the metadata log was faster
    switch (answer.error) {
        case ErrorCode::kNone:
            if (answer.leader_epoch == epoch_ && answer.partition_epoch >= partition_epoch_) {
                recovering_ = false;
                commit(answer.isr, answer.partition_epoch);
            } else {
                open_->sent = false;
                open_->waits_for_metadata = true;
            }
            return;
        case ErrorCode::kIneligibleReplica:
        case ErrorCode::kOperationNotAttempted:
            open_.reset();
            return;
        case ErrorCode::kUnknownTopicOrPartition:
        case ErrorCode::kUnknownTopicId:
        case ErrorCode::kFencedLeaderEpoch:
        case ErrorCode::kInvalidUpdateVersion:
        case ErrorCode::kInvalidRequest:
        case ErrorCode::kNewLeaderElected:
            open_->sent = false;
            open_->waits_for_metadata = true;
            return;
        default:
            open_->sent = false;
            return;
    }
}

void PartitionLeader::on_unanswered() {
    if (open_) open_->sent = false;
}

std::int32_t PartitionLeader::effective_min_isr(std::int32_t min_insync) const {
    return std::min(min_insync, counted_replicas_);
}

bool PartitionLeader::under_min_isr(std::int32_t min_insync) const {
    if (SEALANE_MUTANT("append-below-min-isr")) return false;
    const auto others = std::ranges::count_if(followers_, &Follower::insync);
    return others + 1 < effective_min_isr(min_insync);
}

bool PartitionLeader::is_insync(BrokerId replica) const {
    if (replica == self_) return true;
    const auto found = std::ranges::find(followers_, replica, &Follower::id);
    return found != followers_.end() && found->insync;
}

bool PartitionLeader::has_successor() const {
    return std::ranges::any_of(followers_, &Follower::insync);
}

std::vector<BrokerId> PartitionLeader::isr() const {
    std::vector<BrokerId> members;
    for (const BrokerId id : order_) {
        if (is_insync(id)) members.push_back(id);
    }
    return members;
}

}  // namespace sealane::broker
