#include "topology/judge/pair_protection.hpp"

#include "topology/base/suggested_command.hpp"
#include "topology/base/text_format.hpp"

#include <algorithm>

namespace sealane::topology {
namespace {

// Beyond the lease: the margin for clock drift, the mirror's next call, and the promotion.
constexpr Duration kOpeningTime = 2s;
constexpr std::int32_t kLongStallMs = 2'000;

SyncHealth health_of(kafka::SyncPhase phase) {
    if (phase == kafka::SyncPhase::kInSync) return SyncHealth::kInSync;
    if (phase == kafka::SyncPhase::kLeaving) return SyncHealth::kLeaving;
    return phase == kafka::SyncPhase::kAlone ? SyncHealth::kAlone : SyncHealth::kJoining;
}

std::string never_in_sync_text(const Link& link) {
    return link.to.value + " has not been recorded as in sync since " + link.from.value +
           " became the primary";
}

failover::SyncStatement statement_of_witness(const kafka::WitnessAnswer& answer, const Link& link) {
    if (answer.verdict == kafka::kVerdictRestored)
        return {false, link.to.value + " was restored from a snapshot"};
    if (answer.verdict != kafka::kVerdictOutOfSync) return {true};
    const kafka::WitnessRecord::Link* const known = answer.record.find(link.name.value);
    const bool has_reason = known != nullptr && !known->note.reason.empty();
    return {false, has_reason ? known->note.reason : never_in_sync_text(link)};
}

Loss forecast_of(const failover::LossVerdict& verdict) {
    if (verdict.is_none())
        return verdict.coverage.is_complete ? Loss::kNothing : Loss::kAsynchronousTopics;
    return verdict.kind == failover::LossVerdict::Kind::kUnknown ? Loss::kUnknown
                                                                 : Loss::kUnreplicated;
}

class ProtectionJudge {
 public:
    ProtectionJudge(
        const Topology& topology, const Pair& pair, const PairFacts& facts, PairProtection& out
    )
        : pair_(pair),
          facts_(facts),
          link_(*topology.find_link(pair.links.at(facts.primary).value)),
          primary_(link_.from.value),
          standby_(link_.to.value),
          out_(out) {}

    void run() {
        read_sync();
        read_waiver();
        read_hold();
        read_failover(facts_.at_standby, primary_, standby_);
        read_failover(facts_.at_primary, standby_, primary_);
        forecast();
        read_correction(facts_.at_standby, link_.name);
        read_correction(facts_.at_primary, pair_.links.at(1 - facts_.primary));
    }

 private:
    [[nodiscard]] bool is_synchronous() const { return !pair_.synchronous.include.empty(); }
    [[nodiscard]] std::string command(const char* words) const {
        return SuggestedCommand{words, {pair_.name.value}}.text();
    }
    [[nodiscard]] const kafka::WitnessAnswer* witness() const { return facts_.witness(); }

    void read_sync() {
        PairSync& sync = out_.sync;
        if (!is_synchronous()) sync.state = SyncHealth::kAsynchronous;
        if (!is_synchronous()) return;
        if (facts_.reports.empty()) {
            out_.add(
                {FindingKind::kSyncUnknown,
                 "",
                 primary_ + " does not tell whether " + standby_ + " is in sync"}
            );
            return;
        }
        const kafka::SyncState& state = *facts_.primary_state();
        if (!state.is_on()) {
            out_.add(
                {FindingKind::kLossPossible,
                 "",
                 primary_ + " does not replicate synchronously yet; check its mirror, or run: " +
                     SuggestedCommand{"topology apply"}.text()}
            );
            sync.state = SyncHealth::kAsynchronous;
            return;
        }
        sync.state = health_of(state.phase());
        // A standby enters its first phase in advance, long before it becomes the primary.
        const bool is_prepared =
            sync.state == SyncHealth::kJoining && state.number == state.first_number;
        if (state.since_ms >= 0 && !is_prepared) sync.since = WallTime{state.since_ms};
        read_delays();
        if (sync.state == SyncHealth::kInSync && !state.confirms_changes)
            out_.warnings.emplace_back(
                "changes to topics, and offsets on ordinary listeners, are asynchronous until all "
                "brokers and mirrors are upgraded"
            );
        if (sync.state == SyncHealth::kInSync) return;
        sync.reason = state.reason;
        const bool ends_by_itself =
            sync.state == SyncHealth::kAlone && !facts_.standby_must_rejoin();
        out_.add(
            {FindingKind::kOutOfSync,
             "",
             standby_ + " is out of sync" + (sync.since ? " since " + utc_text(*sync.since) : "") +
                 (sync.reason.empty() ? "" : ": " + sync.reason) +
                 (ends_by_itself ? "; this ends by itself within 2 min of catching up" : "")}
        );
    }

    void read_delays() {
        const auto slowest =
            std::ranges::max_element(facts_.reports, {}, &kafka::SyncReport::latency_p99_us);
        if (slowest->latency_p99_us >= 0)
            out_.sync.added_latency_p99 = std::chrono::microseconds(slowest->latency_p99_us);
        const auto stalled =
            std::ranges::max_element(facts_.reports, {}, &kafka::SyncReport::stalled_ms);
        if (stalled->stalled_ms <= kLongStallMs) return;
        const Duration waited = std::chrono::milliseconds(stalled->stalled_ms);
        std::string risk = "writes to " + stalled->stalled_partition + " have waited for " +
                           standby_ + " for " + duration_text(waited);
        // A waiver overrides the witness, so it is not suggested while the pair may still degrade,
        // or while the standby may take over by itself.
        const bool may_take_over =
            pair_.automatic_failover && !facts_.is_impaired.at(1 - facts_.primary);
        if (!may_take_over && waited > pair_.degrade_after.value_or(Duration(0)) +
                                           std::chrono::milliseconds(kLongStallMs))
            risk += "; if " + standby_ + " is off or cannot commit, run: " + command("pair waive");
        out_.add({FindingKind::kWritesStalled, "", std::move(risk)});
    }

    void read_waiver() {
        const std::string risk = facts_.unheard_waiver(link_);
        if (risk.empty()) return;
        out_.add(
            {FindingKind::kWaiverUnheard,
             "",
             risk + (facts_.standby_responds ? "" : " before you start " + standby_)}
        );
    }

    void read_hold() {
        if (witness() == nullptr || witness()->record.hold.since_ms < 0) return;
        const kafka::PairHold& hold = witness()->record.hold;
        out_.hold = PairHold{WallTime{hold.since_ms}, hold.by, hold.reason};
    }

    // Keeps the later one. A primary may have missed the failover that has replaced it.
    void read_failover(
        const std::optional<kafka::StandbyReport>& report,
        const std::string& from,
        const std::string& to
    ) {
        if (!pair_.witness || !report || report->takeover.began_ms < 0) return;
        const kafka::Takeover& taken = report->takeover;
        if (out_.last_failover && out_.last_failover->at.ms > taken.began_ms) return;
        PairFailover& failover = out_.last_failover.emplace();
        failover.from = from;
        failover.to = to;
        failover.automatic = taken.grant.automatic;
        const failover::LossVerdict verdict = failover::judge_loss(failover::facts_of(taken));
        failover.in_sync = verdict.in_sync;
        failover.lossless = verdict.is_none();
        // A standby that may have lost confirmed records leaves open which ones were acknowledged.
        if (taken.missing_records >= (taken.coverage.weakness.empty() ? 0 : 1))
            failover.missing_records = taken.missing_records;
        failover.at = WallTime{taken.began_ms};
        // A primary that was alive renews its lease until the end, which is no outage.
        const bool was_silent = taken.last_heard_ms >= 0 && taken.last_heard_ms <= taken.began_ms;
        if (was_silent && taken.opened_ms >= taken.last_heard_ms)
            failover.outage = std::chrono::milliseconds(taken.opened_ms - taken.last_heard_ms);
        std::string& text = failover.text;
        text = failover.automatic
                   ? to + " took over by itself at " + utc_text(failover.at) + ", because " + from +
                         " was silent or could not serve"
                   : "an operator failed over to " + to + " at " + utc_text(failover.at);
        if (failover.outage)
            text +=
                "; it opened " + duration_text(*failover.outage) + " after it last heard " + from;
        const bool awaits_consent = report->awaited.authority_epoch != 0;
        if (taken.opened_ms < 0 &&
            (awaits_consent || (taken.coverage.synchronous_topics < 0 && verdict.in_sync))) {
            text += "; what is lost is known once it has opened its topics";
            return;
        }
        text +=
            "; " + (verdict.is_none() ? "nothing was lost" + verdict.scope_text() : verdict.reason);
    }

    // A failover that was granted as "in sync" and lost records is a risk until `pair resume`.
    void read_correction(const std::optional<kafka::StandbyReport>& report, const Text& link) {
        if (!pair_.witness || !report) return;
        const kafka::Takeover& taken = report->takeover;
        if (!taken.grant.in_sync || (taken.missing_records <= 0 && !taken.was_alone)) return;
        const std::int64_t dismissed_ms =
            witness() != nullptr ? witness()->record.hold.changed_ms : -1;
        if (dismissed_ms >= taken.compared_ms) return;
        std::string text = "CORRECTION: the failover at " + utc_text(WallTime{taken.began_ms});
        if (taken.missing_records > 0)
            text += " lost " + count_text(taken.missing_records) +
                    " committed records, although the standby was recorded as in sync. To restore "
                    "them, run: " +
                    SuggestedCommand{"salvage produce", {link.value}}.text();
        if (taken.was_alone)
            text += std::string(taken.missing_records > 0 ? "; it also" : "") +
                    " undid the changes of topics and committed offsets, if any, that the old "
                    "primary made while it continued alone, so repeat those";
        out_.add(
            {FindingKind::kFailoverLostRecords,
             "",
             text + "; to dismiss this notice, run: " + command("pair resume")}
        );
    }

    // Returns the end of the forecast's sentence.
    std::string forecast_loss() {
        LossForecast& lost = out_.if_lost;
        const failover::LossVerdict verdict = failover::judge_loss(facts_.for_loss(link_));
        lost.loss = is_synchronous() ? forecast_of(verdict) : Loss::kUnreplicated;
        if (verdict.coverage.synchronous_topics >= 0)
            lost.synchronous_topics = verdict.coverage.synchronous_topics;
        for (const std::string& pattern : verdict.coverage.unmatched_patterns)
            out_.warnings.push_back("the synchronous pattern '" + pattern + "' matches no topic");
        if (is_synchronous() && !verdict.is_none() && (verdict.in_sync || out_.risks.empty()))
            out_.add(
                {FindingKind::kLossPossible, "", "a failover may lose records: " + verdict.reason}
            );
        if (lost.loss == Loss::kUnknown) return "what is lost is unknown";
        if (lost.loss == Loss::kUnreplicated) return "records that are not replicated yet are lost";
        return "nothing is lost" + verdict.scope_text();
    }

    // Why the standby would not take over by itself; empty if it would.
    [[nodiscard]] std::optional<StatusFinding> automatic_obstacle() const {
        const SuggestedCommand resume{"pair resume", {pair_.name.value}};
        const kafka::StandbyReport& report = *facts_.at_standby;
        if (!report.automatic)
            return StatusFinding{
                FindingKind::kNoAutomaticFailover,
                "",
                "the mirror of " + standby_ +
                    " is not configured for it; run: " + SuggestedCommand{"topology apply"}.text()
            };
        if (!report.obstacle.empty())
            return StatusFinding{
                FindingKind::kNoAutomaticFailover, "", "at " + standby_ + ", " + report.obstacle
            };
        if (!report.hears_witness())
            return StatusFinding{
                FindingKind::kNoWitnessContact,
                "",
                "no mirror of " + standby_ + " reaches witness " + pair_.witness->value +
                    ", or the witness cannot commit; check that the mirrors of " + standby_ +
                    " and " + pair_.witness->value +
                    " run, and see: " + SuggestedCommand{"status", {pair_.witness->value}}.text()
            };
        switch (witness()->verdict) {
            case kafka::kVerdictWouldGrant:
            case kafka::kVerdictGranted:
                return {};
            case kafka::kVerdictRestored:
                return StatusFinding{
                    FindingKind::kNoAutomaticFailover,
                    "",
                    standby_ + " was restored from a snapshot, and may lack records"
                };
            case kafka::kVerdictOnHold:
                return StatusFinding{
                    FindingKind::kOnHold,
                    "",
                    hold_text() + "; to end the hold, run: " + resume.text(),
                    resume
                };
            case kafka::kVerdictTooSoon:
                return StatusFinding{
                    FindingKind::kFailedOverRecently,
                    "",
                    "the pair has just failed over; to allow another failover before " +
                        utc_text(WallTime{witness()->record.next_automatic_ms}) +
                        ", run: " + resume.text(),
                    resume
                };
            default:
                return StatusFinding{
                    FindingKind::kNoAutomaticFailover,
                    "",
                    "witness " + pair_.witness->value + " does not have " + standby_ +
                        " as in sync" +
                        (out_.sync.state == SyncHealth::kInSync
                             ? "; if this lasts, check that no replaced host of " + standby_ +
                                   " runs"
                             : "")
                };
        }
    }

    [[nodiscard]] std::string hold_text() const {
        if (!out_.hold) return "the pair is on hold";
        return out_.hold->by + " put the pair on hold at " + utc_text(out_.hold->since) +
               (out_.hold->reason.empty() ? "" : " (" + out_.hold->reason + ")");
    }

    // Returns whether there is a standby whose state is known.
    bool forecast_standby() {
        LossForecast& lost = out_.if_lost;
        if (!facts_.standby_responds) {
            lost.text = "the outcome is unknown, because " + standby_ + " does not respond";
        } else if (facts_.standby_must_rejoin()) {
            lost.recovery = Recovery::kNone;
            lost.text = "the pair is down, because " + standby_ + " has not rejoined";
        } else if (facts_.standby_is_empty) {
            lost.recovery = Recovery::kNone;
            lost.text =
                "the pair is down, because " + standby_ + " does not replicate any topic yet";
        } else if (pair_.witness && !facts_.at_standby) {
            lost.text = "the outcome is unknown, because " + standby_ +
                        " does not report whether it can take over";
        } else if (pair_.witness && facts_.at_standby->claim.authority_epoch == 0) {
            lost.text = "the outcome is unknown, because " + standby_ + " does not follow it now";
        } else {
            return true;
        }
        if (is_synchronous() && out_.risks.empty())
            out_.add(
                {FindingKind::kSyncUnknown, "", standby_ + " is not known to be ready to take over"}
            );
        return false;
    }

    void forecast() {
        if (!forecast_standby()) return;
        LossForecast& lost = out_.if_lost;
        auto obstacle = pair_.automatic_failover ? automatic_obstacle() : std::nullopt;
        if (pair_.automatic_failover && !obstacle) {
            lost.recovery = Recovery::kAutomatic;
            lost.takeover_time = link_.lease.value_or(Duration(0)) + kOpeningTime;
            lost.text = standby_ + " takes over by itself in about " +
                        std::to_string(to_ms(*lost.takeover_time) / 1000) + " s; ";
        } else {
            lost.recovery = Recovery::kManual;
            lost.text = "an operator must fail over to " + standby_ + "; ";
        }
        if (obstacle) {
            obstacle->text.insert(0, "no automatic failover: ");
            out_.add(*std::move(obstacle));
        }
        lost.text += forecast_loss();
    }

    const Pair& pair_;
    const PairFacts& facts_;
    const Link& link_;
    const std::string& primary_;
    const std::string& standby_;
    PairProtection& out_;
};

}  // namespace

const kafka::WitnessAnswer* PairFacts::witness() const {
    if (at_witness) return &*at_witness;
    return at_standby && at_standby->hears_witness() ? &at_standby->witness : nullptr;
}

const kafka::SyncState* PairFacts::primary_state() const {
    const auto newest = std::ranges::max_element(reports, {}, [](const auto& report) {
        return report.state.number;
    });
    return newest == reports.end() ? nullptr : &newest->state;
}

std::string PairFacts::unheard_waiver(const Link& link) const {
    const kafka::SyncState* const state = primary_state();
    if (state == nullptr || !state->waived || state->phase() != kafka::SyncPhase::kAlone ||
        witness() == nullptr)
        return {};
    const kafka::WitnessRecord::Link* const known = witness()->record.find(link.name.value);
    if (known == nullptr || !known->note.in_sync) return {};
    return "the witness has not heard of the waiver, and would let " + link.to.value +
           " take over while " + link.from.value + " accepts writes; check the mirrors of " +
           link.from.value + " and of the witness";
}

failover::LossFacts PairFacts::for_loss(const Link& link) const {
    failover::LossFacts facts;
    // A switchover that did not end has taken the next odd epoch.
    const std::int32_t epoch = authority_epoch / 2 * 2;
    const auto statement_of = [&](const kafka::SyncState& state) -> failover::SyncStatement {
        if (!state.is_on() || state.authority_epoch != epoch)
            return {false, never_in_sync_text(link)};
        facts.was_waived = facts.was_waived || state.waived;
        return {state.is_in_sync(), state.reason};
    };
    if (noted_at_standby) facts.record = statement_of(*noted_at_standby);
    facts.is_witnessed = link.witness || (noted_at_standby && noted_at_standby->terms.witnessed);
    if (facts.is_witnessed) {
        facts.record.reset();
        if (witness() != nullptr && witness()->verdict != kafka::kVerdictUnknown)
            facts.record = statement_of_witness(*witness(), link);
    }
    if (const kafka::SyncState* state = primary_state()) {
        facts.primary = statement_of(*state);
        // Its leaders still wait, until the record has changed.
        if (state->phase() == kafka::SyncPhase::kLeaving) facts.primary->in_sync = true;
    }
    if (at_standby) facts.coverage = at_standby->coverage;
    return facts;
}

void PairProtection::add(StatusFinding finding) {
    const FindingLevel level = finding.row().level;
    (level == FindingLevel::kProblem ? problems
     : level == FindingLevel::kRisk  ? risks
                                     : warnings)
        .push_back(finding.text);
    findings.push_back(std::move(finding));
}

void judge_protection(
    const Topology& topology, const Pair& pair, const PairFacts& facts, PairProtection& status
) {
    ProtectionJudge(topology, pair, facts, status).run();
}

std::string_view name_of(SyncHealth state) {
    constexpr std::array<std::string_view, 6> kJsonNames{
        "unknown", "asynchronous", "in sync", "leaving", "alone", "joining"
    };
    return kJsonNames.at(static_cast<std::size_t>(state));
}

std::string_view name_of(Recovery recovery) {
    constexpr std::array<std::string_view, 4> kJsonNames{"unknown", "automatic", "manual", "none"};
    return kJsonNames.at(static_cast<std::size_t>(recovery));
}

std::string_view name_of(Loss loss) {
    constexpr std::array<std::string_view, 4> kJsonNames{
        "unknown", "nothing", "asynchronous topics", "unreplicated records"
    };
    return kJsonNames.at(static_cast<std::size_t>(loss));
}

}  // namespace sealane::topology
