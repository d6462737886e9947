#include "topology/recovery/rejoin.hpp"

#include "common/base/text.hpp"
#include "common/client/admin.hpp"
#include "common/client/list_offsets.hpp"
#include "common/config/drill_topic.hpp"
#include "common/config/log_start.hpp"
#include "common/config/pair_logs.hpp"
#include "common/kafka/messages/mirror.hpp"
#include "common/link/incomplete_copies.hpp"
#include "topology/base/text_format.hpp"
#include "topology/links/link_fence.hpp"
#include "topology/links/pair_hold.hpp"
#include "topology/model/far_standby.hpp"
#include "topology/model/reverse_link.hpp"
#include "topology/recovery/far_standby.hpp"
#include "topology/recovery/fence.hpp"
#include "topology/recovery/kafka_rejoin.hpp"
#include "topology/recovery/lease.hpp"
#include "topology/recovery/planning.hpp"
#include "topology/recovery/rejoin_acls.hpp"
#include "topology/recovery/rejoin_differences.hpp"
#include "topology/recovery/standby_rejoin.hpp"
#include "topology/recovery/topic_move.hpp"

#include <algorithm>
#include <utility>

namespace sealane::topology {
namespace {

using failover::RejoinTopic;
using runtime::Task;
using Stage = RejoinPlan::Stage;
using Action = RejoinTopic::Action;

struct RejoinClusters {
    ClusterPool& pool;
    client::ClusterClient& old_primary;
    client::ConnectedPrimary new_primary;
};

Result<RejoinClusters> clusters_of(ClusterPool& pool, const RejoinPlan& plan) {
    SEALANE_TRY(client::ClusterClient* const old_primary, pool.get(plan.link.from.value));
    SEALANE_TRY(client::ClusterClient* const new_primary, pool.get(plan.link.to.value));
    return RejoinClusters{
        pool, *old_primary, client::ConnectedPrimary(*new_primary, plan.link.into_kafka)
    };
}

bool is_standby_rejoin(const RejoinPlan& plan) {
    return (!plan.back.pair.empty() || is_far_link(plan.back)) && plan.moved.target_follows();
}

client::SalvagedFailover failover_of(const RejoinPlan& plan) {
    if (is_standby_rejoin(plan))
        return {
            plan.moved.link, client::kStandbySalvageEpochs + plan.moved.epoch, plan.moved.bound
        };
    return {plan.moved.link, plan.moved.authority_epoch, plan.moved.bound};
}

client::SalvagedFailover salvaged_as(const RejoinPlan& plan) {
    client::SalvagedFailover failover = plan.kept_as.value_or(failover_of(plan));
    if (plan.link.wave_of.empty()) return failover;
    // A wave's tail is listed with the salvage of its link, under an epoch that no failover has.
    return {plan.link.wave_of, failover.authority_epoch - 1, {}};
}

// Fences the old primary, and returns the topics that are fenced there.
Task<Result<std::vector<kafka::MirrorLinkTopic>>> fence_old_primary(
    const RejoinClusters& at, const RejoinPlan& plan, client::RejoinAfter after, Instant deadline
) {
    if (plan.moved.is_abandoned()) co_return plan.moved.closed;
    FenceOutcome fence = co_await (
        after == client::RejoinAfter::kSwitchover
            ? fence_source(at.pool, plan.link, plan.moved, deadline)
            : fence_source(at.pool, plan.link, deadline)
    );
    if (!fence.fenced && !fence.is_manual) co_return fail(ErrorCode::kDeadlineExceeded, fence.text);
    if (fence.topics.empty()) co_return plan.moved.bound;
    // Earlier waves have rejoins of their own.
    if (plan.link.has_kafka())
        std::erase_if(fence.topics, [&plan](const auto& one) {
            return plan.moved.drilled.contains(one.source_topic);
        });
    co_return std::move(fence.topics);
}

// An unfinished rehearsal has taken its probe topic out of the link, so both clusters have one of
// that name, which would stop the reverse link.
Task<Status> delete_rehearsal_probes(ClusterPool& pool, const RejoinPlan& plan, Instant deadline) {
    if (plan.back.common_pair().empty() || is_standby_rejoin(plan)) co_return Status{};
    for (const std::string& topic : plan.moved.drilled) {
        if (!config::is_drill_topic(topic) || !plan.moved.covers(plan.back, topic) ||
            std::ranges::count(plan.topics, topic, &RejoinTopic::name) > 0)
            continue;
        for (const std::string& name : {plan.link.to.value, plan.link.from.value}) {
            SEALANE_CO_TRY(client::ClusterClient* const cluster, pool.get(name));
            client::Admin admin(*cluster);
            const Status deleted = co_await admin.delete_topic(topic, deadline);
            if (!deleted && deleted.error().code() != ErrorCode::kUnknownTopicOrPartition)
                co_return fail(deleted.error().in(topic + " at " + name));
        }
    }
    co_return Status{};
}

client::Rejoin rejoin_of(RejoinClusters& at, const RejoinPlan& plan, Duration timeout) {
    client::RejoinOrder order{
        .failover = failover_of(plan),
        .reverse_link = plan.back.name.value,
        .shared = plan.shared,
        .replicates = [&plan](const std::string& name
                      ) { return plan.moved.covers(plan.back, name); },
        .follows_log_start =
            config::follows_log_start(plan.back.common_pair(), plan.back.topic_policy),
        .has_kafka = plan.back.has_kafka()
    };
    if (is_standby_rejoin(plan)) order.standby_epoch = plan.moved.epoch;
    return {at.old_primary, at.new_primary, std::move(order), timeout};
}

std::int64_t offsets_to_salvage(const std::vector<SalvagePart>& parts) {
    std::int64_t offsets = 0;
    for (const SalvagePart& part : parts) offsets += part.to - part.from - part.refetched.size();
    return offsets;
}

Task<Status> exclude_recoverable(
    const RejoinClusters& at, RejoinPlan& plan, std::vector<SalvagePart>& parts, Duration timeout
) {
    if (plan.moved.is_abandoned()) {
        const std::string takeover =
            plan.moved.link + "@" + std::to_string(plan.moved.authority_epoch - 1);
        SEALANE_CO_CHECK(co_await exclude_replayed(at.old_primary, takeover, parts, timeout));
    }
    plan.refetched = offsets_to_salvage(parts);
    SEALANE_CO_CHECK(
        co_await exclude_refetched(at.pool, plan.link, parts, at.pool.world().now() + timeout)
    );
    plan.refetched -= offsets_to_salvage(parts);
    co_return Status{};
}

Task<Status> look(
    RejoinClusters& at, RejoinPlan& plan, Instant deadline, client::RejoinAfter after
) {
    SEALANE_CO_TRY(auto fenced, co_await fence_old_primary(at, plan, after, deadline));
    const Duration timeout = deadline - at.pool.world().now();
    client::Rejoin steps = rejoin_of(at, plan, timeout);
    const auto exclude = [&](std::vector<SalvagePart>& parts) {
        return exclude_recoverable(at, plan, parts, timeout);
    };
    if (after == client::RejoinAfter::kFailover &&
        far_link_of(at.pool.topology(), plan.back) != nullptr)
        after = client::RejoinAfter::kFarFailover;
    client::RejoinComparison& compared = plan;
    SEALANE_CO_TRY(compared, co_await steps.compare(std::move(fenced), exclude, after));
    if (plan.back.has_kafka())
        SEALANE_CO_CHECK(co_await plan_with_kafka(at.pool, plan, at.pool.world().now() + timeout));
    co_return Status{};
}

Status with_disk_advice(Status status, const Link& link) {
    if (status || status.error().code() != ErrorCode::kKafkaStorageError) return status;
    return fail(status.error().code(), status.error().detail() + ". " + offline_log_advice(link));
}

// Returns an empty text for a topic that is only truncated.
std::string rejoin_topic_text(const RejoinTopic& topic, const Link& reverse) {
    const std::string& old = reverse.to.value;
    const std::string& now = reverse.from.value;
    if (config::is_pair_log(topic.name)) return "";
    switch (topic.action) {
        case Action::kTruncate:
            if (!topic.grows_at_new()) return "";
            return topic.name + " has " + std::to_string(topic.at_old.partitions) +
                   " partitions at " + old + " and " + std::to_string(topic.at_new.partitions) +
                   " at " + now + ": the others are added at " + now;
        case Action::kCreate:
            return topic.name + " never reached " + now +
                   ": it is created there, empty, and replicated from there";
        case Action::kReplace:
            return topic.name + " is a different topic at " + now + ": it is deleted at " + old +
                   " and replicated from " + now;
        case Action::kDelete:
            return topic.name + " was deleted at " + now + ": it is deleted at " + old + " too";
        case Action::kCollide:
            return topic.name + " cannot be created at " + now +
                   ", where a topic's name differs from it only in '.' and '_': it is deleted at " +
                   old + ", and its records stay in the salvage";
        case Action::kLeave:
            return topic.name + " is not covered by link " + reverse.name.value + ": " + old +
                   " keeps it as it is";
    }
    return "";
}

// A trim looks like an expiry under a retention that the failover has reverted, so only the
// operator knows whether these records are still wanted.
Task<Status> name_followed_deletions(ClusterPool& pool, RejoinPlan& plan, Instant deadline) {
    if (!config::follows_log_start(plan.back.common_pair(), plan.back.topic_policy))
        co_return Status{};
    SEALANE_CO_TRY(client::ClusterClient* const old_primary, pool.get(plan.link.from.value));
    SEALANE_CO_TRY(client::ClusterClient* const new_primary, pool.get(plan.link.to.value));
    std::map<TopicPartition, client::StartAt> asked;
    for (const kafka::MirrorLinkEnd& cut : plan.cuts)
        if (cut.end_offset > Offset(0))
            asked[{cut.topic, cut.partition_index}] = client::StartAt::earliest();
    const auto starts =
        co_await client::list_offsets(*new_primary, std::move(asked), false, deadline);
    failover::LinkEnds moved;
    for (kafka::MirrorLinkEnd end : plan.common) {
        const auto found = starts.find({end.topic, end.partition_index});
        if (found == starts.end()) continue;
        SEALANE_CO_TRY(const auto start, found->second);
        if (start.offset <= std::max(end.start_offset, Offset(0))) continue;
        end.start_offset = end.end_offset = std::min(end.end_offset, start.offset);
        moved.push_back(std::move(end));
    }
    SEALANE_CO_TRY(
        const auto kept,
        co_await client::find_late_starts(
            *old_primary, std::move(moved), deadline - pool.world().now()
        )
    );
    for (const kafka::MirrorLinkEnd& end : kept)
        plan.differences.push_back(concat(
            "WARNING: ",
            plan.link.to.value,
            " has trimmed or expired ",
            end.topic,
            "-",
            end.partition_index.value,
            " below offset ",
            end.end_offset.value,
            " since it took over. ",
            plan.link.from.value,
            " has the last copy of those records, and deletes it without a salvage. To keep them, "
            "first run: ",
            SuggestedCommand{
                "topic consume",
                {end.topic},
                {{"cluster", plan.link.from.value}, {"exit"}, {"output", "json"}}
            }.text()
        ));
    co_return Status{};
}

Task<Result<RejoinDecision>> decide_rejoin(
    ClusterPool& pool, const Link& link, LinkStatus state, Instant deadline
) {
    const Link* const reverse = reverse_link(pool.topology(), link);
    RejoinFacts facts{std::move(state), pool.silent(link.from.value) != nullptr};
    const auto fence_if_abandoned = [&](const Link& one,
                                        const LinkStatus& its) -> Task<Result<bool>> {
        if (!its.writes_at_target()) co_return false;
        co_return co_await fence_abandoned_target(pool, one, its.authority_epoch, deadline);
    };
    const auto fetch = [&](RejoinFact fact) -> Task<Status> {
        if (fact == RejoinFact::kReverseState) {
            SEALANE_CO_TRY(facts.reverse_state, co_await link_state(pool, *reverse, deadline));
            co_return Status{};
        }
        // Either cluster may have abandoned the other, whichever link the operator has named.
        SEALANE_CO_TRY(const bool of_target, co_await fence_if_abandoned(link, facts.state));
        SEALANE_CO_TRY(
            const bool of_source, co_await fence_if_abandoned(*reverse, *facts.reverse_state)
        );
        facts.knows_of_abandonment = true;
        if (!of_target && !of_source) co_return Status{};
        facts.reverse_state.reset();
        SEALANE_CO_TRY(facts.state, co_await link_state(pool, link, deadline));
        co_return Status{};
    };
    const auto step = [&] { return next_step(link, reverse, facts); };
    co_return co_await fetch_until_decided<RejoinDecision>(step, fetch);
}

// `state` is the link's.
Task<Result<RejoinPlan>> plan_rejoin_after(
    client::RejoinAfter after,
    ClusterPool& pool,
    const Link& link,
    LinkStatus state,
    Instant deadline
) {
    RejoinPlan plan;
    plan.link = link;
    plan.back = link;
    plan.moved = std::move(state);
    plan.back_epoch = plan.moved.epoch;
    SEALANE_CO_TRY(const bool has_strays, co_await plan_stray_records(pool, plan, deadline));
    if (has_strays) co_return plan;
    SEALANE_CO_TRY(
        RejoinDecision decision, co_await decide_rejoin(pool, link, plan.moved, deadline)
    );
    // The command's own switchover has not replaced a cluster that the reverse link abandoned.
    if (decision.moved.link != plan.moved.link) after = client::RejoinAfter::kFailover;
    plan.stage = decision.stage;
    plan.link = std::move(decision.link);
    plan.back = std::move(decision.back);
    plan.back_epoch = decision.back_epoch;
    plan.moved = std::move(decision.moved);
    LinkStatus& moved = plan.moved;
    plan.shared = failover::shared_topics(moved.bound, moved.ends, moved.is_abandoned());
    plan.common = moved.ends;
    if (moved.is_abandoned()) moved.bound = moved.closed;
    if (plan.stage != Stage::kNotBegun) co_return plan;
    SEALANE_CO_TRY(RejoinClusters at, clusters_of(pool, plan));
    SEALANE_CO_CHECK(with_disk_advice(co_await look(at, plan, deadline, after), plan.link));
    co_return plan;
}

}  // namespace

Task<Result<RejoinPlan>> plan_rejoin(ClusterPool& pool, const Link& link, Instant deadline) {
    const Duration timeout = deadline - pool.world().now();
    SEALANE_CO_CHECK(co_await check_far_ends(pool, link, deadline));
    SEALANE_CO_TRY(LinkStatus state, co_await link_state(pool, link, deadline));
    auto plan = co_await plan_rejoin_after(
        client::RejoinAfter::kFailover, pool, link, std::move(state), deadline
    );
    const bool may_follow =
        plan ? plan->stage == Stage::kFollows : plan.error().code() == ErrorCode::kInvalidRequest;
    if ((link.pair.empty() && !is_far_link(link)) || !may_follow) co_return plan;
    for (const Link* outward : {reverse_link(pool.topology(), link), &link}) {
        if (outward == nullptr) continue;
        auto planned = co_await plan_standby_rejoin(pool, *outward, timeout);
        if (!planned) co_return fail(with_disk_advice(fail(planned.error()), link).error());
        auto& standby = *planned;
        if (standby && (!plan || standby->stage == Stage::kNotBegun)) co_return *std::move(standby);
    }
    co_return plan;
}

Task<void> add_differences(ClusterPool& pool, RejoinPlan& plan, Instant deadline) {
    if (const auto old_primary = pool.get(plan.link.from.value)) {
        auto chosen = co_await client::choose_salvage_topics(
            **old_primary, salvaged_as(plan), plan.parts, deadline
        );
        if (chosen) plan.salvage_topics = *std::move(chosen);
    }
    if (is_standby_rejoin(plan)) co_return;  // it has the primary's settings already
    std::set<std::string> shared;
    for (const RejoinTopic& topic : plan.topics)
        if (topic.action == Action::kTruncate) shared.insert(topic.name);
    auto found =
        co_await rejoin_differences(pool, plan.link, plan.back, std::move(shared), deadline);
    if (found) {
        plan.differences = *std::move(found);
        if (const auto old_primary = pool.get(plan.link.from.value))
            plan.counts = co_await count_tails(**old_primary, plan.parts, deadline);
    } else {
        plan.differences = {"settings and groups were not compared: " + found.error().to_string()};
    }
    if (const Status named = co_await name_followed_deletions(pool, plan, deadline); !named)
        plan.differences.push_back("log starts were not compared: " + named.error().to_string());
}

Task<Result<RejoinOutcome>> run_rejoin(
    ClusterPool& pool, const RejoinPlan& plan, Instant deadline
) {
    SEALANE_CO_TRY(RejoinClusters at, clusters_of(pool, plan));
    RejoinOutcome outcome;
    if (plan.stage == Stage::kFollows) {
        // An old primary with new disks has begun to follow by itself, without a lease in force.
        if (plan.moved.is_taken())
            SEALANE_CO_CHECK(co_await resume_lease(pool, plan.back, deadline));
        co_return outcome;
    }
    const Duration timeout = deadline - pool.world().now();
    client::Rejoin steps = rejoin_of(at, plan, timeout);
    if (plan.stage == Stage::kNotBegun) {
        SEALANE_CO_TRY(outcome.salvaged, co_await steps.save(plan, salvaged_as(plan)));
        // The salvage takes as long as its records need, which does not count against the timeout.
        deadline = pool.world().now() + timeout;
        SEALANE_CO_CHECK(co_await delete_rehearsal_probes(pool, plan, deadline));
        Link wave = plan.link;
        wave.groups = {};
        const Link* const outbound =
            wave.wave_of.empty() ? reverse_link(pool.topology(), plan.back) : &wave;
        if (outbound != nullptr && !plan.moved.target_follows())
            SEALANE_CO_CHECK(co_await hand_over_acls(at.old_primary, *outbound, plan.back, deadline)
            );
        SEALANE_CO_CHECK(co_await resume_lease(pool, plan.back, deadline));
    }
    SEALANE_CO_CHECK(co_await (
        plan.back.into_kafka ? resume_at_kafka(pool, plan, timeout) : steps.truncate(plan)
    ));
    SEALANE_CO_CHECK(co_await truncate_pair_standby(pool, plan, pool.world().now() + timeout));
    if (plan.back.has_kafka())
        SEALANE_CO_CHECK(co_await forget_returned_topics(
            at.old_primary, plan.back.name.value, pool.world().now() + timeout
        ));
    co_return outcome;
}

std::string rejoin_plan_text(const RejoinPlan& plan) {
    const std::string& old = plan.link.from.value;
    const std::string& now = plan.link.to.value;
    std::string text;
    std::int64_t offsets = 0;
    for (const SalvagePart& part : plan.parts) {
        const std::int64_t span = (part.to - part.from) + (part.head_to - part.head_from);
        const auto counted = plan.counts.find(part.partition);
        const LossCount count =
            counted == plan.counts.end() ? LossCount{.is_bounded = false} : counted->second;
        offsets += span;
        const auto chosen = plan.salvage_topics.find(part.partition.topic);
        text += "  " + part.partition.to_string() + ": " + count.text() + ", to be saved in " +
                (chosen == plan.salvage_topics.end() ? "a salvage topic" : chosen->second) + "\n";
    }
    if (offsets == 0 && plan.refetched == 0)
        text = old + " has nothing that " + now + " never got.\n";

    if (plan.missing_records > 0)
        text += "WARNING: the failover lost " + count_text(*plan.missing_records) +
                " committed records of the pair, whatever it reported. They are among "
                "those that are saved.\n";
    if (plan.was_alone)
        text += old +
                " had continued alone. Topics that it changed, trimmed or deleted then, and " +
                "its groups' offsets, return to their state at " + now + ".\n";
    if (plan.refetched > 0)
        text +=
            count_text(plan.refetched) +
            " offsets came from aggregate links and are not saved, because those links fetch them "
            "again. Do not delete their topics at the sources before the links' lag is 0.\n";
    for (const RejoinTopic& topic : plan.topics)
        if (const std::string line = rejoin_topic_text(topic, plan.back); !line.empty())
            text += "  " + line + "\n";
    for (const kafka::MirrorLinkEnd& cut : plan.cuts)
        if (cut.start_offset == kafka::kCopyAgain)
            text += "  " + TopicPartition{cut.topic, cut.partition_index}.to_string() +
                    " is emptied at " + old +
                    " and copied again, because its older records differ or are damaged\n";
    for (const std::string& line : plan.differences) text += "  " + line + "\n";
    if (is_standby_rejoin(plan))
        return text + old + " is truncated to what it shares with " + now +
               ", whose group offsets apply. It is out of sync until it has caught up.";
    if (plan.back.acls)
        text += "The ACLs of these topics and groups become those of " + now + ".\n";
    if (plan.back.has_kafka()) return text + kafka_rejoin_text(plan);
    if (offsets == 0 && plan.refetched == 0)
        return text + old + " will follow " + now + " over link " + plan.back.name.value + ".";
    return text + old + " will be truncated to where " + now +
           " took over, and will follow it over link " + plan.back.name.value + ".";
}

Task<Status> rejoin_without_loss(
    ClusterPool& pool, const Link& link, LinkStatus opened, Duration timeout
) {
    SEALANE_CO_TRY(
        const RejoinPlan plan,
        co_await plan_rejoin_after(
            client::RejoinAfter::kSwitchover,
            pool,
            link,
            std::move(opened),
            pool.world().now() + timeout
        )
    );
    // The start of a log is saved without asking, because synchronous writers wait for this rejoin.
    if (std::ranges::any_of(plan.parts, [](const SalvagePart& part) {
            return part.from < part.to;
        }))
        co_return fail(
            ErrorCode::kInvalidRequest, "it has records that " + link.to.value + " never got"
        );
    if (link.has_kafka() && !plan.parts.empty())
        co_return fail(
            ErrorCode::kInvalidRequest,
            "it has records of " + plan.parts.front().partition.topic + " that " + link.to.value +
                " has deleted, and the rejoin moves them into a salvage topic"
        );
    for (const RejoinTopic& topic : plan.topics)
        if (topic.deletes_at_old() && topic.action != Action::kCreate)
            co_return fail(
                ErrorCode::kInvalidRequest,
                "deleting its copy of " + topic.name + " needs confirmation: " + link.to.value +
                    " no longer has that topic"
            );
    SEALANE_CO_CHECK(co_await run_rejoin(pool, plan, pool.world().now() + timeout));
    co_return Status{};
}

}  // namespace sealane::topology
