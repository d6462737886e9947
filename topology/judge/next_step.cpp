#include "topology/judge/next_step.hpp"

#include "common/config/name_scope.hpp"
#include "common/config/pair_logs.hpp"
#include "common/failover/later_takeover.hpp"
#include "topology/judge/link_findings.hpp"
#include "topology/judge/standing.hpp"

namespace sealane::topology {
namespace {

auto refuse_step(std::string why) {
    return fail(ErrorCode::kInvalidRequest, std::move(why));
}

std::string rejoin_of_fenced_target(const Link& link, const LinkStatus& state) {
    return link.pair.empty() ? link_command("rejoin", fencing_link(state))
                             : suggested_rejoin(link).text();
}

PlanningStep<FailoverFact, FailoverDecision> step_to_promotion(
    const Link& link, const FailoverFacts& facts, FailoverOptions options
) {
    if (!facts.source) return FailoverFact::kSourceLife;
    const std::string switchover = takeover_command("switchover", link).text();
    if (facts.source != SourceLife::kLost && !options.force)
        return refuse_step(
            facts.sign_of_life + ", so no record has to be lost: " + switchover +
            "\nTo give up the records that are not replicated yet: " +
            takeover_command("failover", link).with({{"force"}}).text()
        );
    // A failover fences a running primary at once, and opens the standby only when the witness
    // consents.
    if (facts.source != SourceLife::kAlive || options.other_side_is_off || !link.witness ||
        link.pair.empty())
        return FailoverDecision::kPromote;
    if (!facts.witness_responds) return FailoverFact::kWitness;
    if (*facts.witness_responds) return FailoverDecision::kPromote;
    return refuse_step(
        link.to.value + " gets no response from witness " + link.witness->value +
        ", so a failover would leave no primary. Nothing was changed.\n"
        "A switchover needs no witness: " +
        switchover + "\nIf that is refused, " + override_advice(link)
    );
}

// In the order in which their failures are reported. An offline log also makes the target fall
// behind, and is the better explanation.
std::vector<SwitchoverCheck> checks_before_switchover(
    const Link& link, const SwitchoverFacts& facts
) {
    using enum SwitchoverCheck;
    if (!link.wave_of.empty()) {
        if (facts.state.bound.empty()) return {kTargetIsClose, kKafkaCanBeFenced};
        return {kKafkaCanBeFenced};
    }
    const SwitchoverCheck fence = link.from_kafka ? kKafkaCanBeFenced : kSourceCanHandOver;
    const auto close = facts.checks.find(kTargetIsClose);
    if (close == facts.checks.end() || close->second || facts.source_is_silent)
        return {kSourceIsCurrent, kTargetIsClose, kLogsAreOnline, kClientsCanFollow, fence};
    return {kSourceIsCurrent, kLogsAreOnline, kClientsCanFollow, kStaleCopiesExplain, fence};
}

// The link's target is the old primary, and follows over the link itself.
RejoinDecision rejoin_of_target(const Link& link, const LinkStatus& state, RejoinStage stage) {
    RejoinDecision decision{stage, link, link, state, state.epoch};
    decision.link.from = link.to;
    decision.link.to = link.from;
    return decision;
}

Status check_source_was_replaced(const Link& link, const LinkStatus& state) {
    const std::string& old = link.from.value;
    if (state.role() == ClusterRole::kFenced)
        return refuse_step(
            "clients write to " + old + " again; to let " + link.to.value +
            " follow: " + link_command("rejoin", fencing_link(state))
        );
    if (link.has_kafka() && state.role() == ClusterRole::kDetached)
        return refuse_step(
            "the promotion has left " + old + " writable. To fence it and let it follow: " +
            (link.wave_of.empty() ? link_command("failover", link.name.value, " --force") +
                                        ", and rerun this command"
                                  : "run `sealane switchover` with the same --topic")
        );
    if (state.writes_at_target() && !state.ends.empty()) return {};
    return refuse_step(
        "link " + link.name.value + " is " + std::string(name_of(state.state)) + ", but " + old +
        " has not been replaced as the primary by a switchover or failover"
    );
}

Result<RejoinStage> rejoin_stage_of_source(
    const Link& reverse, const LinkStatus& back, const LinkStatus& moved
) {
    if (back.is_changing_role() && !reverse.into_kafka) return RejoinStage::kTruncating;
    if (back.has_opened() || !follows_again(back.bound, back.rejoined, moved))
        return RejoinStage::kNotBegun;
    if (back.state == LinkState::kRunning) return RejoinStage::kFollows;
    return refuse_step(
        reverse.to.value + " follows " + reverse.from.value + " already, but link " +
        reverse.name.value + " is " + std::string(name_of(back.state))
    );
}

}  // namespace

Error lacks_reverse_link(const Link& link) {
    return {
        ErrorCode::kInvalidRequest,
        "the topology has no replica link from " + link.to.value + " back to " + link.from.value +
            "; add one with the same topics, apply the topology, and rerun"
    };
}

Status check_is_replica(const Link& link) {
    if (link.kind == LinkKind::kReplica) return {};
    return refuse_step("topics of an aggregate link are writable already: " + link.name.value);
}

PlanningStep<FailoverFact, FailoverDecision> next_step(
    const Link& link, const Link* reverse, const FailoverFacts& facts, FailoverOptions options
) {
    const LinkStatus& state = facts.state;
    if (state.has_taken_over()) {
        if (reverse != nullptr && facts.source_is_silent) {
            if (!facts.may_have_later_takeover) return FailoverFact::kLaterTakeover;
            if (*facts.may_have_later_takeover && !facts.has_abandonment_plan)
                return FailoverFact::kAbandonment;
        }
        return state.writes_at_target() ? FailoverDecision::kIsPrimary : FailoverDecision::kResume;
    }
    // The link is still promoted from an earlier failback. Promoting it again would lose the
    // offsets at which the two clusters diverged, which the reverse link knows.
    const bool is_left_over = reverse != nullptr && fencing_link(state) == reverse->name.value;
    const bool promotes = !state.bound.empty() && !is_left_over;
    // Topics that the source has created since it took over are replicated, and promoted as usual.
    if (reverse != nullptr && (!promotes || state.lacks_moved_topics()) &&
        !facts.has_abandonment_plan)
        return FailoverFact::kAbandonment;
    if (promotes) return step_to_promotion(link, facts, options);
    if (reverse != nullptr) return FailoverDecision::kOnlyAbandon;
    return refuse_step(
        "link " + link.name.value + " has replicated no topic: there is nothing to fail over to"
    );
}

PlanningStep<SwitchoverCheck, SwitchoverDecision> next_step(
    const Link& link, const SwitchoverFacts& facts
) {
    const LinkStatus& state = facts.state;
    if (state.role() == ClusterRole::kFenced)
        return refuse_step(
            "clients write to " + link.from.value + " again, and " + link.to.value +
            " does not follow yet: " + rejoin_of_fenced_target(link, state)
        );
    // A wave whose topics have returned keeps the role of its last switchover.
    const bool is_empty_wave = !link.wave_of.empty() && state.bound.empty();
    const SwitchoverDecision decision{
        (state.role() == ClusterRole::kCatchingUp || state.has_taken_over()) && !is_empty_wave,
        state.authority_epoch + (state.is_taken() ? 0 : 1)
    };
    if (decision.has_begun) return decision;
    for (const SwitchoverCheck check : checks_before_switchover(link, facts)) {
        if (!facts.checks.contains(check)) return check;
        SEALANE_CHECK(facts.checks.at(check));
    }
    return decision;
}

Status judge_closeness(
    const Link& link, const LinkStatus& status, const Result<std::string>& dropped_copy
) {
    for (const LinkPartitionStatus& partition : status.partitions)
        if (!status.binds(partition.source.topic))
            return refuse_step(
                partition.source.topic +
                " is not replicated yet, so its clients would find nothing at " + link.to.value +
                (status.has(FindingKind::kTopicExists) ? "; " + status.cause : "")
            );
    // The new primary would serve the deleted topic again.
    if (const auto* deleted = first_finding(status.findings, FindingKind::kCopyOfDeletedTopic))
        return refuse_step(deleted->text);
    if (!dropped_copy) return fail(dropped_copy.error());
    if (!dropped_copy->empty()) return refuse_step("nothing was changed: " + *dropped_copy);
    if (status.verdict != LinkHealth::kOk || !status.lag_is_known)
        return refuse_step(
            link.to.value + " does not follow " + link.from.value + " closely: link " +
            link.name.value + " is " + status.verdict_and_cause()
        );
    if (link.pair.empty() || config::scope_covers(status.scope, config::pair_groups_log(link.pair)))
        return {};
    return refuse_step(
        "the mirrors do not replicate the groups and transactions of pair " + link.pair +
        " yet. Nothing was changed. Run: " + SuggestedCommand{"topology apply"}.text()
    );
}

PlanningStep<RejoinFact, RejoinDecision> next_step(
    const Link& link, const Link* reverse, const RejoinFacts& facts
) {
    const LinkStatus& state = facts.state;
    if (state.is_abandoned()) return rejoin_of_target(link, state, RejoinStage::kNotBegun);
    // After a failover and one back, both links name the same rejoin, but only the link whose
    // target was abandoned knows where the clusters diverge. A pair's rejoin names the link to its
    // primary, which has not moved if that primary has abandoned the other cluster.
    const bool is_unmoved_pair = !link.pair.empty() && !state.is_taken() && !facts.source_is_silent;
    if (reverse != nullptr && (state.writes_at_target() || is_unmoved_pair)) {
        if (!facts.reverse_state) return RejoinFact::kReverseState;
        const LinkStatus& back = *facts.reverse_state;
        const bool is_superseded = !link.pair.empty() && state.writes_at_target() &&
                                   failover::is_later_takeover(state.ends, back.ends);
        if (back.is_abandoned() && !is_superseded)
            return rejoin_of_target(*reverse, back, RejoinStage::kNotBegun);
        if ((state.writes_at_target() || back.writes_at_target()) && !facts.knows_of_abandonment)
            return RejoinFact::kUnheardAbandonment;
    }
    const bool was_primary =
        !state.is_taken() && state.authority_epoch > 0 && (state.rejoined || !state.bound.empty());
    if (was_primary && (state.state == LinkState::kRunning || state.is_changing_role()))
        return rejoin_of_target(link, state, RejoinStage::kFollows);
    if (reverse == nullptr) return fail(lacks_reverse_link(link));
    SEALANE_CHECK(check_source_was_replaced(link, state));
    const LinkStatus& back = *facts.reverse_state;
    SEALANE_TRY(const RejoinStage stage, rejoin_stage_of_source(*reverse, back, state));
    return RejoinDecision{stage, link, *reverse, state, back.epoch};
}

}  // namespace sealane::topology
