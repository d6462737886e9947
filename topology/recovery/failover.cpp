#include "topology/recovery/failover.hpp"

#include "common/link/leases.hpp"
#include "topology/base/response_timeout.hpp"
#include "topology/base/wave_name.hpp"
#include "topology/judge/link_judge.hpp"
#include "topology/links/dropped_copies.hpp"
#include "topology/links/link_fence.hpp"
#include "topology/links/link_lease.hpp"
#include "topology/links/lost_records.hpp"
#include "topology/links/mirror_word.hpp"
#include "topology/links/pair_hold.hpp"
#include "topology/links/pair_loss.hpp"
#include "topology/links/refetched_records.hpp"
#include "topology/links/surveyor.hpp"
#include "topology/model/far_standby.hpp"
#include "topology/model/kafka_fencing.hpp"
#include "topology/model/reverse_link.hpp"
#include "topology/recovery/far_standby.hpp"
#include "topology/recovery/last_word.hpp"
#include "topology/recovery/left_behind.hpp"
#include "topology/recovery/planning.hpp"

#include <algorithm>

namespace sealane::topology {
namespace {

using runtime::Task;

constexpr Duration kLookAtSource = 100ms;
constexpr ResponseTimeout kLastLook{2s};
constexpr ResponseTimeout kCountPatience{10s};
constexpr ResponseTimeout kWitnessRespondsWithin{5s};

struct Source {
    SourceLife life = SourceLife::kLost;
    std::string sign;  // of life
    std::optional<LastWord> word;
};

// Until it is clear whether the source lives: that takes no longer than its link's `detection`.
Task<Source> look_at_source(ClusterPool& pool, const Link& link, Instant deadline) {
    const Instant began = pool.world().now();
    const std::string& name = link.from.value;
    if (pool.silent(name) == nullptr) co_await pool.call({name}, deadline);
    const Error* silent = pool.silent(name);
    SourceSigns signs;
    signs.answers = !pool.may_be_down(name);
    Source source;
    source.sign = name + " answers" + (silent == nullptr ? "" : ": " + silent->to_string());
    while (true) {
        // The leading mirror may respond long before the request to a hung one times out.
        signs.watched = pool.world().now() - began;
        source.word = co_await ask_last_word(pool, link, deadline);
        signs.heard_ago = source.word ? source.word->heard_ago : std::nullopt;
        source.life = judge_source(signs, link.detection);
        const bool clear = source.life != SourceLife::kSilent;
        if (clear || pool.world().now() + kLookAtSource >= deadline) break;
        co_await pool.world().sleep(kLookAtSource);
    }
    if (!signs.answers) source.sign = name + " does not answer here, but its link still hears it";
    co_return source;
}

// Such a source may have written other records at the target's offsets, so its ends count nothing.
Task<bool> has_lost_records(ClusterPool& pool, const Link& link) {
    const auto source = pool.get(link.from.value);
    if (link.pair.empty() || !source) co_return false;
    const auto stored = co_await client::alter_lease(
        **source,
        client::lease_order(link.name.value, kafka::kSyncRound),
        pool.world().now() + kLastLook
    );
    co_return stored && stored->sync_state.is_restored();
}

// Outside a pair, only the mirror knows of such a loss once the source's logs have grown again.
Task<bool> is_source_truncated(ClusterPool& pool, const Link& link, LinkStatus status) {
    if (std::ranges::any_of(status.partitions, [](const auto& one) {
            return one.next > one.source_end;
        }))
        co_return true;
    std::vector<const Link*> one{&link};
    const auto asked =
        co_await ask_links(pool, std::move(one), pool.world().now() + kCountPatience);
    co_return asked.front().has(FindingKind::kSourceTruncated);
}

// Returns the cause if the target may lack records below its position, and else an empty text.
Task<std::string> find_target_loss(ClusterPool& pool, const Link& link, LinkStatus status) {
    const Instant deadline = pool.world().now() + kCountPatience;
    const auto judge = [&, before = status](Inquiry& inquiry) {
        status = before;
        judge_copies(inquiry, link, &LinkSurvey::compacted_copy, status);
    };
    co_await inquire(pool, link, judge, deadline);
    const bool may_lack = link.has_kafka() ? status.verdict == LinkHealth::kBroken
                                           : status.has(FindingKind::kTargetLostRecords);
    co_return may_lack ? status.verdict_and_cause() : "";
}

std::vector<std::string> names_of_following_links(const Topology& topology, const Link& link) {
    std::vector<std::string> names;
    for (const Link* aggregate : following_links(topology, link))
        names.push_back(aggregate->name.value);
    return names;
}

// The mirror keeps the position of a copy that it has set aside, until the new topic exists.
Task<void> note_missing_copies(ClusterPool& pool, FailoverPlan& plan) {
    const std::string& to = plan.link.to.value;
    const auto target = pool.get(to);
    if (!target || !co_await (*target)->refresh_all(pool.world().now() + kLastLook)) co_return;
    std::set<std::string> missing;
    for (PartitionLoss& one : plan.loss->known.partitions) {
        const std::string& topic = one.partition.topic;
        if (one.end <= Offset(0) || (*target)->metadata().topic(topic) != nullptr) continue;
        one.end = Offset(0);
        one.records.reset();
        if (missing.insert(topic).second)
            plan.source_text +=
                ".\n" + to + " no longer has the topic " + topic +
                ", as after its deletion or a restore. If its copy was set aside, " +
                SuggestedCommand{"status", {to}}.text() + " names it";
    }
}

// The status has no finding for each of these topics if all of the link's topics were recreated.
std::set<std::string> recreated_at_source(const LinkStatus& status) {
    std::map<std::string, Uuid> pinned;
    for (const kafka::MirrorLinkTopic& topic : status.bound)
        if (!topic.source_topic_id.is_zero()) pinned[topic.source_topic] = topic.source_topic_id;
    std::set<std::string> recreated;
    for (const LinkPartitionStatus& one : status.partitions) {
        const auto id = pinned.find(one.source.topic);
        if (id != pinned.end() && !one.topic_id.is_zero() && id->second != one.topic_id)
            recreated.insert(one.source.topic);
    }
    return recreated;
}

// Replaces what the mirror knew last with the ends of both clusters, if both report them.
Task<void> count_loss(ClusterPool& pool, FailoverPlan& plan, Instant deadline) {
    const Link& link = plan.link;
    FailoverLoss& loss = *plan.loss;
    const LinkStatus status =
        co_await link_status(pool, link, std::min(deadline, pool.world().now() + kCountPatience));
    loss.known.recreated.merge(recreated_at_source(status));
    if (!status.lag_is_known) co_return;
    bool has_diverged = status.verdict == LinkHealth::kBroken;
    const std::string at_target = co_await find_target_loss(pool, link, status);
    if (link.pair.empty())
        has_diverged = !at_target.empty() || co_await is_source_truncated(pool, link, status);
    if (has_diverged || co_await has_lost_records(pool, link)) {
        if (!at_target.empty()) plan.source_text += ".\nThe link is " + at_target;
        for (PartitionLoss& one : loss.known.partitions) one.records.reset();
        co_return;
    }
    loss = {{std::nullopt, {}, {}, std::move(loss.known.recreated)}, true};
    LossCounts counts = co_await count_lost_records(pool, link, status, deadline);
    for (const LinkPartitionStatus& one : status.partitions) {
        PartitionLoss& counted = loss.known.partitions.emplace_back();
        counted.partition = one.source;
        counted.end = one.next;
        counted.count = counts[one.source];
        counted.records = counted.count->estimate();
        auto& missing = loss.known.not_carried;
        const bool is_named = !missing.empty() && missing.back() == one.source.topic;
        if (!is_named && !status.binds(one.source.topic)) missing.push_back(one.source.topic);
    }
}

// A wave that has left the target is in no link until its rejoin, so a promotion would leave its
// topics fenced. They are reopened as topics that the clusters do not share, which a rejoin
// salvages whole.
Task<Status> reopen_unfinished_waves(ClusterPool& pool, const Link& link, Instant deadline) {
    const Link* const reverse = reverse_link(pool.topology(), link);
    if (!link.has_kafka() || reverse == nullptr) co_return Status{};
    SEALANE_CO_TRY(client::ClusterClient* const target, pool.get(link.to.value));
    SEALANE_CO_TRY(const LinkStatus state, co_await link_state(pool, link, deadline));
    SEALANE_CO_TRY(
        const auto report,
        co_await client::send_link_request(*target, kafka::MirrorLinksRequest{}, deadline)
    );
    const auto is_replicated = [&state](const kafka::MirrorLinkTopic& topic) {
        return state.binds(topic.source_topic);
    };
    for (const auto& fence : report.fences) {
        if (!fence.link.starts_with(reverse->name.value + std::string(kWaveInfix)) ||
            fence.topics.empty() || std::ranges::any_of(fence.topics, is_replicated))
            continue;
        for (const auto& earlier : report.links) {
            if (earlier.split_from != link.name.value || fence.planned) continue;
            kafka::AlterMirrorLinkRequest request;
            request.link_name = earlier.name;
            request.operation = kafka::kLinkUnpinTopics;
            for (const kafka::MirrorLinkTopic& topic : earlier.topics)
                if (std::ranges::count(
                        fence.topics, topic.source_topic, &kafka::MirrorLinkTopic::source_topic
                    ) > 0)
                    request.topics.push_back(topic);
            if (!request.topics.empty())
                SEALANE_CO_CHECK(co_await send_link_order(*target, std::move(request), deadline));
        }
        Link wave = *reverse;
        wave.name.value = fence.link;
        SEALANE_CO_CHECK(co_await take_back(pool, wave, kEveryTakeover, deadline));
    }
    co_return Status{};
}

Task<bool> standby_hears_witness(ClusterPool& pool, const Link& link) {
    const Instant deadline = pool.world().now() + kWitnessRespondsWithin;
    while (true) {
        const auto report = co_await standby_report(pool, link, pool.world().now() + kLastLook);
        // A standby without a claim does not call the witness, so its silence shows nothing.
        if (report && (report->hears_witness() || report->claim.authority_epoch == 0))
            co_return true;
        if (pool.world().now() >= deadline) co_return false;
        co_await pool.world().sleep(kLookAtSource);
    }
}

Task<Error> explain_failure(ClusterPool& pool, const Link& link, Error why) {
    if (why.code() == ErrorCode::kPolicyViolation) co_return why;
    const Instant deadline = pool.world().now() + kLastLook;
    const auto state = co_await link_state(pool, link, deadline);
    if (!state || !state->is_changing_role()) co_return why;
    std::string obstacle = (co_await failover_obstacle(pool, link, *state, deadline)).value_or("");
    if (!obstacle.empty()) co_return Error(why.code(), std::move(obstacle));
    if (!link.witness || !state->awaits_witness) co_return why;
    co_return Error(ErrorCode::kDeadlineExceeded, awaited_consent_text(link));
}

Task<failover::LossFacts> facts_before(
    ClusterPool& pool, const FailoverPlan& plan, Instant deadline
) {
    failover::LossFacts facts;
    if (!plan.link.synchronous.include.empty() && !plan.has_begun)
        facts = co_await read_loss_facts(pool, plan.link, deadline);
    facts.was_waived = facts.was_waived || plan.options.was_waived;
    // Without the witness's consent, the primary may still change the record.
    if (facts.is_witnessed && plan.options.other_side_is_off &&
        (!facts.record || facts.record->in_sync))
        facts.record = failover::SyncStatement{false, "this failover skips the witness"};
    co_return facts;
}

// A target that has taken over once may have been away while the source did so.
Task<Result<LinkStatus>> newest_state(
    ClusterPool& pool, const Link& link, const Link* back, Instant deadline
) {
    SEALANE_CO_TRY(LinkStatus state, co_await link_state(pool, link, deadline));
    if (back == nullptr || !state.writes_at_target()) co_return state;
    co_await tell_of_move(pool, *back, deadline);
    co_return co_await link_state(pool, link, deadline);
}

// A target from a snapshot may be promoted in an epoch that the source has passed. Both would fence
// each other when they meet, so the target gives that epoch up, and the failover takes a new one.
Task<Status> end_outdated_promotion(ClusterPool& pool, const Link& link, Instant deadline) {
    const Pair* const pair = pool.topology().find_pair(link.pair);
    if (pair == nullptr || !pair->witness) co_return Status{};
    const auto witness = co_await ask_pair_witness(
        pool,
        *pair,
        client::lease_order(link.name.value, kafka::kWitnessDescribe),
        std::min(deadline, pool.world().now() + kHolderPatience)
    );
    const auto* const known = witness ? witness->record.find(link.name.value) : nullptr;
    SEALANE_CO_TRY(const LinkStatus state, co_await link_state(pool, link, deadline));
    if (known == nullptr || known->note.authority_epoch <= state.authority_epoch)
        co_return Status{};
    kafka::AlterMirrorLinkRequest request;
    request.link_name = link.name.value;
    request.operation = kafka::kLinkCallOff;
    request.authority_epoch = known->note.authority_epoch;
    SEALANE_CO_CHECK(co_await alter_link(pool, link, std::move(request), deadline));
    co_return Status{};
}

// `state` is the link's, and `word` the last status of its mirror.
Task<void> add_consequences(
    ClusterPool& pool,
    FailoverPlan& plan,
    const LinkStatus& state,
    std::optional<LastWord> word,
    Instant deadline
) {
    const Link& link = plan.link;
    plan.obstacle = (co_await failover_obstacle(pool, link, state, deadline)).value_or("");
    const auto dropped = co_await dropped_copy_advice(pool, link, state, deadline);
    plan.dropped_copy =
        dropped ? *dropped
                : "it is unknown whether " + link.to.value +
                      " has outdated copies of removed topics: " + dropped.error().to_string();
    plan.loss.emplace();
    plan.following = names_of_following_links(pool.topology(), link);
    // If the source has continued without the target, their offsets cannot be compared.
    if (state.role() == ClusterRole::kFenced) co_return;
    plan.verdict = failover::judge_loss(co_await facts_before(pool, plan, deadline));
    if (word) plan.loss->known = *std::move(word);
    co_await note_missing_copies(pool, plan);
    if (pool.silent(link.from.value) == nullptr) co_await count_loss(pool, plan, deadline);
    if (link.has_kafka() && reverse_link(pool.topology(), link) != nullptr &&
        !state.drilled.empty())
        plan.source_text +=
            ".\nIf a wave was rolled back without its rejoin, all of its records since then are "
            "lost too";
    if (!link.into_kafka) co_await add_unended(pool, link, plan.loss->known, deadline);
}

// No lease and no witness can stop a primary that is abandoned, so only the operator can confirm
// that it is off, which --down does.
FailoverOptions for_abandonment(FailoverOptions options) {
    options.other_side_is_off |= options.primary_is_down;
    return options;
}

}  // namespace

Task<Result<FailoverPlan>> plan_failover(
    ClusterPool& pool, const Link& link, FailoverOptions options, Instant deadline
) {
    SEALANE_CO_CHECK(check_is_replica(link));
    SEALANE_CO_CHECK(co_await check_far_failover(pool, link, options, deadline));
    // A far standby takes over only through its own link, which fences both clusters of the pair.
    const Link* const reverse = link.or_from ? nullptr : reverse_link(pool.topology(), link);
    // The target alone decides; a source that is gone holds nothing up.
    FailoverFacts facts;
    SEALANE_CO_TRY(facts.state, co_await newest_state(pool, link, reverse, deadline));
    facts.source_is_silent = pool.silent(link.from.value) != nullptr;
    FailoverPlan plan;
    plan.link = link;
    plan.options = options;
    plan.is_fenced_by_hand = is_fenced_by_hand(pool.topology(), link.from.value);
    const FailoverOptions abandoning = for_abandonment(options);
    Source source;
    const auto fetch = [&](FailoverFact fact) -> Task<Status> {
        switch (fact) {
            case FailoverFact::kLaterTakeover:
                facts.may_have_later_takeover =
                    co_await target_has_followed(pool, *reverse, deadline) ||
                    co_await has_unheard_takeover(pool, *reverse, deadline);
                break;
            case FailoverFact::kAbandonment: {
                SEALANE_CO_TRY(
                    plan.abandon, co_await plan_abandon_target(pool, *reverse, abandoning, deadline)
                );
                facts.has_abandonment_plan = true;
                break;
            }
            case FailoverFact::kSourceLife:
                source = co_await look_at_source(pool, link, deadline);
                facts.source = source.life;
                facts.sign_of_life = source.sign;
                break;
            case FailoverFact::kWitness:
                facts.witness_responds = co_await standby_hears_witness(pool, link);
                break;
        }
        co_return Status{};
    };
    const auto step = [&] { return next_step(link, reverse, facts, options); };
    SEALANE_CO_TRY(
        const auto decision, co_await fetch_until_decided<FailoverDecision>(step, fetch)
    );
    // Without that confirmation, both cases are refused: the first by its plan, and the second, in
    // which the target has not rejoined since it was replaced, by the target's brokers.
    if ((plan.abandon && !plan.abandon->is_done) || facts.state.role() == ClusterRole::kFenced)
        plan.options = abandoning;
    plan.promotes = decision != FailoverDecision::kOnlyAbandon;
    plan.was_primary = decision == FailoverDecision::kIsPrimary;
    plan.has_begun = plan.was_primary || decision == FailoverDecision::kResume;
    if (decision != FailoverDecision::kPromote) co_return plan;
    plan.source_text =
        source.life == SourceLife::kAlive ? source.sign : link.from.value + " does not answer";
    co_await add_consequences(pool, plan, facts.state, std::move(source.word), deadline);
    co_return plan;
}

Task<Result<FailoverPlan>> plan_named_failover(
    ClusterPool& pool, std::string name, FailoverOptions options, Instant deadline
) {
    if (const Link* link = pool.topology().find_link(name))
        co_return co_await plan_failover(pool, *link, options, deadline);
    const Link* const abandoned = reversed_link(pool.topology(), name);
    if (abandoned == nullptr)
        co_return fail(ErrorCode::kNotFound, "the topology has no link " + name);
    FailoverPlan plan;
    plan.link = *abandoned;
    plan.link.name.value = std::move(name);
    std::swap(plan.link.from, plan.link.to);
    plan.options = for_abandonment(options);
    SEALANE_CO_TRY(
        plan.abandon, co_await plan_abandon_target(pool, *abandoned, plan.options, deadline)
    );
    co_return plan;
}

Task<Result<FailoverOutcome>> run_failover(
    ClusterPool& pool, const FailoverPlan& plan, Instant deadline
) {
    const Link& link = plan.link;
    FailoverOutcome outcome;
    if (plan.abandon) {
        SEALANE_CO_TRY(outcome.source, co_await run_abandon_target(pool, *plan.abandon, deadline));
    }
    if (!plan.promotes) co_return outcome;
    if (plan.has_begun && plan.abandon && !plan.abandon->is_done && plan.options.other_side_is_off)
        SEALANE_CO_CHECK(co_await end_outdated_promotion(pool, link, deadline));
    if (!plan.has_begun) SEALANE_CO_CHECK(co_await reopen_unfinished_waves(pool, link, deadline));
    const Instant limit = deadline + link.lease.value_or(Duration(0));
    kafka::AlterMirrorLinkRequest request;
    request.link_name = link.name.value;
    request.operation = kafka::kLinkPromote;
    request.takes_authority = true;
    if (!plan.has_begun) request.expected_epoch = plan.expected_epoch;
    request.source_is_off = plan.options.other_side_is_off;
    // The operator may have taken a while to confirm. A witness decides when it consents.
    const failover::LossFacts before = co_await facts_before(pool, plan, deadline);
    const failover::LossVerdict now = failover::judge_loss(before);
    if (plan.verdict.is_none() && now.kind == failover::LossVerdict::Kind::kUnreplicated)
        co_return fail(
            ErrorCode::kPolicyViolation,
            "the failover was not started, because it may lose records by now: " + now.reason +
                ". To see the loss, rerun the command"
        );
    request.lossless = plan.verdict.in_sync && !before.is_witnessed && now.in_sync;
    request.was_waived = before.was_waived;
    auto answer = co_await alter_link(pool, link, std::move(request), limit);
    if (!answer) co_return fail(co_await explain_failure(pool, link, answer.error()));
    outcome.promoted = *std::move(answer);
    if (!link.synchronous.include.empty())
        outcome.verdict =
            failover::judge_loss(co_await read_takeover_facts(pool, link, before, limit));
    outcome.is_worse_than_planned = plan.verdict.is_none() && !outcome.verdict.in_sync;
    if (reversed_far_link(pool.topology(), link) != nullptr)
        co_await release_pair_standby(pool, link, limit);
    if (plan.abandon && plan.abandon->target_is_lost) co_return outcome;
    FenceOutcome fence = co_await fence_source(pool, link, limit);
    co_await fence_pair_standby(pool, link, fence, limit);
    // After both steps the source is fenced only if both have fenced it.
    if (!plan.abandon || !fence.fenced) outcome.source = std::move(fence);
    if (!outcome.source.fenced || plan.abandon || co_await has_lost_records(pool, link))
        co_return outcome;
    // What the plan could not count at a running source cannot be counted now either.
    if (link.pair.empty() && plan.loss && !plan.loss->counted &&
        pool.silent(link.from.value) == nullptr)
        co_return outcome;
    outcome.left_behind = co_await count_left_behind(pool, link, outcome.source, limit);
    co_return outcome;
}

}  // namespace sealane::topology
