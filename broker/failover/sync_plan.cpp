#include "broker/failover/sync_plan.hpp"

#include "common/base/mutants.hpp"
#include "common/config/scalar.hpp"

#include <algorithm>
#include <optional>
#include <set>
#include <utility>

namespace sealane::broker {
namespace {

using kafka::SyncPhase;
using kafka::SyncReport;
using kafka::SyncState;

// How long the standby must keep up before leaders wait for it again. Each join of a standby that
// keeps dropping out costs writers another pause.
constexpr std::int32_t kFirstJoinAfterMs = 2'000;
constexpr std::int32_t kRejoinAfterMs = 30'000;
constexpr std::int32_t kLongestRejoinAfterMs = 120'000;
constexpr std::int64_t kDropsOutSoonMs = 60'000;
// Numbers of other clusters are not trusted to leave room for more.
constexpr std::int64_t kLargestSyncNumber = INT64_MAX / 2;
constexpr std::int64_t kRaiseMarkEveryMs = 5'000;
// A restored primary may raise its mark once if the witness has missed a change.
constexpr std::int64_t kMarksPerChange = 2;
constexpr std::int64_t kRecentStartMs = 600'000;
// A standby that responds may need this much longer for a change, such as many new partitions.
constexpr std::int64_t kChangeGraceMs = 10'000;

// Marks rise more slowly than the clock, so this one is above all that a snapshot has forgotten.
SyncState with_fresh_mark(SyncState state, WallTime now) {
    state.mark = std::max({state.mark, state.seen_mark, now.ms}) + 1;
    return state;
}

SyncState enter_phase(SyncState state, SyncPhase phase, std::string reason, WallTime now) {
    ++state.number;
    while (state.phase() != phase) ++state.number;
    state.reason = std::move(reason);
    state.since_ms = now.ms;
    if (phase == SyncPhase::kInSync) state.waived = false;
    return state;
}

SyncState enter_alone(SyncState state, std::string reason, std::int32_t join_ms, WallTime now) {
    state.join_after_ms = join_ms;
    return enter_phase(std::move(state), SyncPhase::kAlone, std::move(reason), now);
}

class SyncDecision {
 public:
    SyncDecision(const SyncState& state, const kafka::SyncRound& round, WallTime now)
        : state_(state), round_(round), now_(now) {
        // A report of an older number may be from a leader that does not wait yet.
        for (const SyncReport& report : round.reports)
            if (report.state.number == state.number || SEALANE_MUTANT("stale-leader-joins"))
                reports_.push_back(&report);
    }

    SyncState decide(std::span<const kafka::SyncPartition> partitions) const {
        if (state_.is_restored() && !has_role(kafka::kSyncStandby)) return state_;
        if (auto next = follow_mirrors()) return *std::move(next);
        if (has_role(kafka::kSyncStandby)) return as_standby();
        if (!has_role(kafka::kSyncPrimary)) return state_;
        if (round_.sets_terms && round_.terms != state_.terms) return change_terms();
        if (!state_.is_on()) return state_;
        if (auto next = follow_other_side()) return *std::move(next);
        if (auto next = follow_refusal()) return *std::move(next);
        switch (state_.phase()) {
            case SyncPhase::kInSync:
                return from_in_sync();
            case SyncPhase::kLeaving:
                if (!is_recorded() && keeps_up(kFirstJoinAfterMs, partitions))
                    return enter(SyncPhase::kJoining, "the standby is confirming the last records");
                return from_leaving();
            case SyncPhase::kAlone:
                return from_alone(partitions);
            case SyncPhase::kJoining:
                return from_joining(partitions);
        }
        return state_;
    }

 private:
    [[nodiscard]] SyncState enter(SyncPhase phase, std::string reason) const {
        return enter_phase(state_, phase, std::move(reason), now_);
    }

    [[nodiscard]] bool has_role(std::int8_t role) const {
        return !reports_.empty() && std::ranges::all_of(reports_, [role](const SyncReport* one) {
            return one->role == role;
        });
    }

    [[nodiscard]] std::int32_t reported_epoch() const {
        std::int32_t epoch = state_.authority_epoch;
        for (const SyncReport* report : reports_) epoch = std::max(epoch, report->link_epoch);
        return epoch;
    }

    [[nodiscard]] std::optional<SyncState> follow_mirrors() const {
        const bool is_supported = round_.change_support == kafka::kChangesSupported;
        const bool is_known =
            is_supported || (round_.change_support == kafka::kChangesUnsupported &&
                             !round_.standby_cluster_id.empty());
        if (!state_.is_on() || !is_known || is_supported == state_.confirms_changes)
            return std::nullopt;
        SyncState next = state_;
        next.confirms_changes = is_supported;
        next.number += kafka::kSyncPhases;
        return next;
    }

    // A standby is ready for a switchover: from its first record as the primary, leaders wait.
    [[nodiscard]] SyncState as_standby() const {
        SyncState next = state_;
        if (round_.sets_terms) next.terms = round_.terms;
        if (!next.is_on() && !state_.is_on()) return state_;
        next.reverse_link = reports_.front()->reverse_link;
        next.authority_epoch = reported_epoch();
        if (!round_.standby_cluster_id.empty()) next.standby_cluster_id = round_.standby_cluster_id;
        const SyncPhase phase = next.is_on() ? SyncPhase::kJoining : SyncPhase::kAlone;
        if (next == state_ && next.phase() == phase) return state_;
        next = enter_phase(std::move(next), phase, "the old primary has not caught up yet", now_);
        next.waived = false;
        next.first_number = next.number;
        return next;
    }

    [[nodiscard]] SyncState change_terms() const {
        SyncState next = state_;
        next.terms = round_.terms;
        next.reverse_link = reports_.front()->reverse_link;
        if (state_.phase() == SyncPhase::kAlone) {
            const char* reason = next.is_on() ? "the standby has not caught up yet" : "";
            return enter_alone(std::move(next), reason, kFirstJoinAfterMs, now_);
        }
        if (next.is_on())
            return enter_phase(std::move(next), SyncPhase::kJoining, "the settings changed", now_);
        if (state_.phase() == SyncPhase::kLeaving) return from_leaving();
        return enter(SyncPhase::kLeaving, "synchronous replication is being turned off");
    }

    // Confirmations of another epoch, or of a standby that was rebuilt, prove nothing.
    [[nodiscard]] std::optional<SyncState> follow_other_side() const {
        SyncState next = state_;
        next.authority_epoch = reported_epoch();
        if (!round_.standby_cluster_id.empty()) next.standby_cluster_id = round_.standby_cluster_id;
        if (next == state_) return std::nullopt;
        if (state_.phase() == SyncPhase::kAlone) {
            next = enter_phase(std::move(next), SyncPhase::kAlone, state_.reason, now_);
            next.since_ms = state_.since_ms;
        } else {
            const bool is_rebuilt = next.authority_epoch == state_.authority_epoch;
            const char* reason =
                is_rebuilt ? "the standby has a new cluster ID" : "the authority epoch changed";
            next = enter_phase(std::move(next), SyncPhase::kJoining, reason, now_);
        }
        next.first_number = next.number;
        return next;
    }

    [[nodiscard]] bool has_receipt() const {
        const kafka::SyncReceipt& receipt = round_.receipt;
        return receipt.authority_epoch == state_.authority_epoch && receipt.number == state_.number;
    }

    [[nodiscard]] bool is_recorded() const {
        return round_.receipt.accepted && (has_receipt() || SEALANE_MUTANT("old-receipt-counts"));
    }

    // The witness has voided its record, or has a higher number from an earlier life of the link.
    [[nodiscard]] std::optional<SyncState> follow_refusal() const {
        const kafka::SyncReceipt& receipt = round_.receipt;
        if (!has_receipt() || receipt.accepted) return std::nullopt;
        const bool is_in_sync = state_.phase() == SyncPhase::kInSync;
        const bool is_overtaken =
            receipt.recorded > state_.number && receipt.recorded < kLargestSyncNumber;
        if (!is_in_sync && !is_overtaken) return std::nullopt;
        SyncState next = state_;
        if (is_overtaken) next.number = receipt.recorded;
        if (!is_in_sync) return enter_phase(std::move(next), state_.phase(), state_.reason, now_);
        return enter_phase(
            std::move(next), SyncPhase::kJoining, "the witness did not record \"in sync\"", now_
        );
    }

    [[nodiscard]] std::optional<SyncState> give_up() const {
        const std::int32_t limit = state_.terms.degrade_after_ms;
        const SyncReport& worst = **std::ranges::max_element(reports_, {}, &SyncReport::stalled_ms);
        const std::int64_t grace = round_.standby_cluster_id.empty() ? 0 : kChangeGraceMs;
        const bool is_change_overdue = std::ranges::any_of(reports_, [&](const SyncReport* one) {
            return one->change_stalled_ms > limit + grace;
        });
        if (limit < 0 || (worst.stalled_ms < limit && !is_change_overdue)) return std::nullopt;
        SyncState next = enter(
            SyncPhase::kLeaving,
            (worst.stalled_ms < limit ? "a change of a topic or an offset" : worst.stalled_partition
            ) + " was unconfirmed for " +
                config::format_duration(std::chrono::milliseconds(limit))
        );
        const bool is_soon = now_.ms - state_.joined_ms < kDropsOutSoonMs;
        next.join_after_ms = std::clamp(
            is_soon ? 2 * state_.join_after_ms : 0, kRejoinAfterMs, kLongestRejoinAfterMs
        );
        return next;
    }

    [[nodiscard]] SyncState from_in_sync() const {
        for (const SyncReport* report : reports_)
            if (!report->shrunk_partition.empty())
                return enter(
                    SyncPhase::kJoining, "the standby lost records of " + report->shrunk_partition
                );
        if (std::ranges::any_of(reports_, &SyncReport::needs_join))
            return enter(
                SyncPhase::kJoining, "the standby has restarted or is damaged, and is being checked"
            );
        return give_up().value_or(state_);
    }

    [[nodiscard]] SyncState from_leaving() const {
        if (!is_recorded() && !SEALANE_MUTANT("alone-before-the-witness")) return state_;
        return enter(SyncPhase::kAlone, state_.reason);
    }

    [[nodiscard]] bool keeps_up(
        std::int32_t for_ms, std::span<const kafka::SyncPartition> partitions
    ) const {
        std::int64_t led = 0;
        for (const SyncReport* report : reports_) {
            if (report->caught_up_ms < for_ms || report->change_stalled_ms > for_ms) return false;
            led += report->led;
        }
        return !round_.standby_cluster_id.empty() && led >= std::ssize(partitions);
    }

    [[nodiscard]] SyncState from_alone(std::span<const kafka::SyncPartition> partitions) const {
        if (!keeps_up(state_.join_after_ms, partitions)) return state_;
        SyncState next = enter(SyncPhase::kJoining, "the standby is confirming the last records");
        next.joined_ms = now_.ms;
        return next;
    }

    [[nodiscard]] SyncState from_joining(std::span<const kafka::SyncPartition> partitions) const {
        std::set<kafka::SyncPartition> joined;
        for (const SyncReport* report : reports_)
            joined.insert(report->joined.begin(), report->joined.end());
        const auto has_joined = [&joined](const auto& one) { return joined.contains(one); };
        const bool has_changes = !state_.confirms_changes || round_.changes_joined == state_.number;
        if (!round_.standby_cluster_id.empty() && has_changes &&
            std::ranges::all_of(partitions, has_joined))
            return enter(SyncPhase::kInSync, "");
        return give_up().value_or(state_);
    }

    const SyncState& state_;
    const kafka::SyncRound& round_;
    WallTime now_;
    std::vector<const SyncReport*> reports_;  // of the state's number
};

}  // namespace

SyncState next_sync_state(
    const SyncState& state,
    const kafka::SyncRound& round,
    std::span<const kafka::SyncPartition> partitions,
    WallTime now
) {
    return SyncDecision(state, round, now).decide(partitions);
}

SyncState with_next_mark(
    SyncState state, const kafka::SyncRound& round, WallTime promoted, WallTime now
) {
    if (!state.is_on()) {
        if (round.reports.empty()) return state;
        state.reverse_link = round.reports.front().reverse_link;
    }
    std::int64_t seen = round.receipt.seen_mark;
    for (const SyncReport& report : round.reports) seen = std::max(seen, report.seen_mark);
    if (seen > state.mark && seen < kLargestSyncNumber)
        state.seen_mark = std::max(state.seen_mark, seen);
    if (state.mark == 0 || state.mark < promoted.ms)
        return with_fresh_mark(std::move(state), WallTime{std::max(now.ms, promoted.ms)});
    const bool is_primary =
        std::ranges::count(round.reports, kafka::kSyncPrimary, &SyncReport::role) > 0;
    if (is_primary && seen == state.mark && !state.is_restored() &&
        std::abs(now.ms - state.marked_ms) >= kRaiseMarkEveryMs) {
        ++state.mark;
        state.marked_ms = now.ms;
    }
    return state;
}

SyncState sync_after_change(SyncState state, std::int64_t seen) {
    if (seen > 0 && seen <= state.mark && !state.is_restored()) state.mark += kMarksPerChange;
    return state;
}

// A primary that has long been serving without its standby may have more to lose than the standby
// has, so only the partition stops. A mark from after the start is that of a waiver or a promotion.
SyncState sync_after_lost_records(SyncState state, WallTime started, WallTime now) {
    const bool has_just_started = now.ms - started.ms < kRecentStartMs && state.mark < started.ms;
    if (state.is_in_sync() || has_just_started)
        state.seen_mark = std::max(state.seen_mark, state.mark + 1);
    return state;
}

SyncState sync_after_waiver(const SyncState& state, WallTime now) {
    if (!state.is_on()) return state.mark == 0 ? state : with_fresh_mark(state, now);
    SyncState next = enter_alone(state, "an operator waived the standby", kRejoinAfterMs, now);
    next.waived = true;
    return with_fresh_mark(std::move(next), now);
}

// The number rises even if the cluster was alone. Reports from its time as the standby would
// otherwise make it wait for the cluster that it has lost.
SyncState sync_after_failover(const SyncState& state, WallTime now) {
    if (!state.is_on()) return state.mark == 0 ? state : with_fresh_mark(state, now);
    return enter_alone(
        with_fresh_mark(state, now),
        "the old primary has not caught up since the failover",
        kFirstJoinAfterMs,
        now
    );
}

SyncState sync_after_removal(const SyncState& state, WallTime now) {
    SyncState next = state.is_on() ? enter_alone(state, "", kFirstJoinAfterMs, now) : state;
    next.mark = 0;
    next.terms = {};
    return next;
}

SyncState sync_at_standby(const SyncState& kept, const SyncState& noted, std::string_view own_id) {
    if (noted.is_behind(kept.mark)) return kept;
    if (!noted.is_on() && !kept.is_on() && noted.mark > kept.mark) return noted;
    const bool is_later = std::tuple(noted.authority_epoch, noted.number, noted.mark) >
                          std::tuple(kept.authority_epoch, kept.number, kept.mark);
    const bool is_about_another = noted.is_in_sync() && noted.standby_cluster_id != own_id;
    return is_later && noted.number >= 0 && !is_about_another ? noted : kept;
}

}  // namespace sealane::broker
