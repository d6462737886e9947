#include "topology/recovery/switchover.hpp"

#include "common/client/admin_cluster.hpp"
#include "common/client/list_offsets.hpp"
#include "common/config/log_start.hpp"
#include "common/kafka/messages/broker_conditions.hpp"
#include "common/kafka/messages/mirror.hpp"
#include "common/kafka/messages/pair.hpp"
#include "common/link/fenced_ends.hpp"
#include "common/link/kafka_fence.hpp"
#include "common/link/link_order.hpp"
#include "common/link/rejoin_steps.hpp"
#include "common/runtime/at_once.hpp"
#include "topology/base/response_timeout.hpp"
#include "topology/base/text_format.hpp"
#include "topology/judge/reported_texts.hpp"
#include "topology/links/current_primary.hpp"
#include "topology/links/dropped_copies.hpp"
#include "topology/links/kafka_standby.hpp"
#include "topology/links/link_fence.hpp"
#include "topology/links/link_lag.hpp"
#include "topology/links/mirror_word.hpp"
#include "topology/links/pair_hold.hpp"
#include "topology/links/pair_loss.hpp"
#include "topology/links/pair_risks.hpp"
#include "topology/model/kafka_fencing.hpp"
#include "topology/model/reverse_link.hpp"
#include "topology/recovery/far_standby.hpp"
#include "topology/recovery/final_offsets.hpp"
#include "topology/recovery/lease.hpp"
#include "topology/recovery/planning.hpp"
#include "topology/recovery/rejoin.hpp"
#include "topology/recovery/wave.hpp"

namespace sealane::topology {
namespace {

using runtime::Task;

constexpr Duration kLookAtLink = 20ms;
constexpr Duration kLookAtKafkaLink = 100ms;
constexpr Duration kLookForCopies = 500ms;
constexpr ResponseTimeout kLastLookAtLink{2s};
constexpr ResponseTimeout kLogRespondsWithin{5s};
constexpr ResponseTimeout kTierRespondsWithin{20s};
constexpr Duration kMirrorNoticesRejoin = 5s;

// `epoch`: of the switchover. A broker that answers may not have heard of it yet.
bool has_moved(const LinkStatus& state, std::int32_t epoch) {
    return state.has_opened() && state.is_taken() && state.authority_epoch >= epoch;
}

bool is_called_off(const LinkStatus& state, std::int32_t epoch) {
    return !state.is_taken() && state.authority_epoch > epoch;
}

Error cannot_be_fenced(const Link& link, std::string_view why) {
    const std::string& from = link.from.value;
    return {
        ErrorCode::kInvalidRequest,
        from + std::string(why) +
            " and cannot be fenced, so a switchover is not possible. Nothing was changed.\n"
            "To move to " +
            link.to.value + " without losing records, stop the producers of " + from +
            " and wait until `sealane status` shows a lag of 0. Then run: " +
            link_command("failover", link.name.value, " --force")
    };
}

// A failback is a rejoin and then a switchover, and the mirror needs a moment to catch up.
// It needs as long to notice a new topic, or that the copy of a deleted one was deleted too.
Task<LinkStatus> settled_status(ClusterPool& pool, const Link& link, Instant deadline) {
    const Instant last_look = std::min(deadline, pool.world().now() + kMirrorNoticesRejoin);
    while (true) {
        std::vector<const Link*> one{&link};
        auto all = co_await ask_links(pool, std::move(one), deadline);
        const LinkStatus& status = all.front();
        const auto is_new = [&status](const LinkPartitionStatus& partition) {
            return !status.binds(partition.source.topic);
        };
        const bool is_behind = status.verdict == LinkHealth::kStalled ||
                               status.verdict == LinkHealth::kLagging ||
                               status.verdict == LinkHealth::kTargetLost;
        const bool may_settle = (status.rejoined && is_behind) || !status.deleted.empty() ||
                                std::ranges::any_of(status.partitions, is_new);
        if (!may_settle || pool.world().now() + kLookForCopies >= last_look)
            co_return std::move(all.front());
        co_await pool.world().sleep(kLookForCopies);
    }
}

Task<Status> check_close(ClusterPool& pool, const Link& link, Instant deadline) {
    const LinkStatus status = co_await settled_status(pool, link, deadline);
    const auto dropped = co_await dropped_copy_advice(pool, link, status, deadline);
    co_return judge_closeness(link, status, dropped);
}

Task<Status> check_tier(client::ClusterClient& cluster, std::set<TopicPartition> logs) {
    SEALANE_CO_TRY(
        const auto problems,
        co_await client::check_tiers(
            cluster, std::vector(logs.begin(), logs.end()), kTierRespondsWithin
        )
    );
    if (problems.empty()) co_return Status{};
    co_return fail(ErrorCode::kKafkaStorageError, "it " + problems.begin()->second);
}

// The error names a log that its leader does not serve, or serves only to readers. A tier that
// fails counts only at the standby, because at the primary it is a reason to switch over. The logs
// that are damaged in the primary's tier go into `suspects`, and the standby must have those whole.
Task<Status> check_bound_logs(
    client::ClusterClient& cluster,
    const LinkStatus& state,
    bool is_standby,
    std::set<TopicPartition>& suspects
) {
    const auto soon = [&cluster] { return cluster.world().now() + kLogRespondsWithin; };
    SEALANE_CO_CHECK(co_await cluster.refresh_all(soon()));
    std::map<TopicPartition, client::StartAt> logs;
    for (const kafka::MirrorLinkTopic& bound : state.bound)
        if (const client::TopicInfo* topic = cluster.metadata().topic(bound.source_topic))
            for (const client::PartitionInfo& partition : topic->partitions)
                logs.emplace(
                    TopicPartition{topic->name, partition.id}, client::StartAt::earliest()
                );
    const auto starts = co_await client::list_offsets(cluster, std::move(logs), false, soon());
    std::map<BrokerId, std::set<TopicPartition>> by_leader;
    for (const auto& [log, start] : starts) {
        if (!start) co_return fail(start.error().in(log.to_string()));
        if (const auto leader = cluster.metadata().leader(log))
            by_leader[leader->broker].insert(log);
    }
    client::ClusterAdmin admin(cluster);
    for (const auto& [leader, led] : by_leader) {
        SEALANE_CO_TRY(const auto conditions, co_await admin.conditions(leader, soon()));
        for (const client::BrokerCondition& one : conditions) {
            if (one.kind == kafka::condition::kDiskStalled && is_about_node(one, leader))
                co_return fail(ErrorCode::kKafkaStorageError, one.message);
            const bool is_about_tier = one.kind == kafka::condition::kTierUnreachable ||
                                       one.kind == kafka::condition::kTierDamaged;
            if (is_standby && is_about_tier) suspects.insert(led.begin(), led.end());
            for (const auto& [topic, index] : one.partitions)
                if (one.kind == kafka::condition::kTierDamaged && led.contains({topic, index}))
                    suspects.insert({topic, index});
            for (const auto& [topic, index] : one.partitions)
                if (const TopicPartition log{topic, index};
                    one.kind == kafka::condition::kLogOffline && led.contains(log))
                    co_return fail(ErrorCode::kKafkaStorageError, log.to_string() + " is offline");
        }
    }
    if (!is_standby) co_return Status{};
    co_return co_await check_tier(cluster, suspects);
}

// A switchover needs every log on both clusters, including a pair's groups and transactions.
Task<Status> check_logs_are_online(ClusterPool& pool, const Link& link, const LinkStatus& state) {
    if (link.has_kafka()) co_return Status{};
    std::set<TopicPartition> suspects;
    for (const std::string* side : {&link.from.value, &link.to.value}) {
        const std::string& name = *side;
        SEALANE_CO_TRY(client::ClusterClient* const cluster, pool.get(name));
        const Status online =
            co_await check_bound_logs(*cluster, state, name == link.to.value, suspects);
        if (online || online.error().code() == ErrorCode::kClusterAuthorizationFailed) continue;
        std::string text = "a switchover needs every log of " + name + ": " +
                           online.error().to_string() +
                           ". Nothing was changed.\nTo find the cause, run: " +
                           SuggestedCommand{"status", {name}}.text();
        if (name == link.from.value)
            text += "\nTo move without that log, after a preview of the loss, run: " +
                    takeover_command("failover", link).with({{"force"}}).text();
        co_return fail(ErrorCode::kInvalidRequest, std::move(text));
    }
    co_return Status{};
}

// A standby that knows its certificate to be invalid closes connections before the handshake, so
// its brokers are asked as well.
Task<std::string> why_clients_cannot_connect(
    ClusterPool& pool, const Pair& pair, std::size_t side, Instant deadline
) {
    std::string problem = co_await pair_listener_problem(pool, pair, side, deadline);
    const std::string& name = pair.member(side).value;
    const auto cluster = pool.get(name);
    if (!problem.empty() || !cluster) co_return problem;
    deadline = std::min(deadline, pool.world().now() + ResponseTimeout(2s));
    const auto ask = [&](BrokerId broker) -> Task<void> {
        const auto state = co_await (*cluster)->send_to(
            broker, client::Lane::kControl, kafka::DescribePairRequest{pair.name.value}, deadline
        );
        if (state && state->certificate_is_invalid)
            problem = "at " + name + ", " + invalid_listener_certificate_text();
    };
    co_await runtime::for_each_at_once<BrokerId>(
        pool.world(), (*cluster)->metadata().broker_ids(), ask
    );
    co_return problem;
}

// If both sides fail, the fault may lie in this machine's files, and a switchover does no harm.
Task<Status> check_clients_can_follow(ClusterPool& pool, const Link& link, Instant deadline) {
    const Pair* pair = pool.topology().find_pair(link.common_pair());
    if (pair == nullptr) co_return Status{};
    const std::size_t standby = pair->index_of(link.to.value).value_or(0);
    const std::string problem = co_await why_clients_cannot_connect(pool, *pair, standby, deadline);
    if (problem.empty()) co_return Status{};
    const std::string at_primary = co_await why_clients_cannot_connect(
        pool, *pair, pair->index_of(link.from.value).value_or(0), deadline
    );
    if (!at_primary.empty()) co_return Status{};
    co_return fail(ErrorCode::kInvalidRequest, "nothing was changed, because " + problem);
}

// An old primary that cannot commit confirms nothing as the standby, so its successor has to
// continue alone.
Task<Result<std::string>> find_blocked_writes(
    ClusterPool& pool, const Link& link, Instant deadline
) {
    const Pair* pair = pool.topology().find_pair(link.pair);
    const auto source = pool.get(link.from.value);
    if (pair == nullptr || link.synchronous.include.empty() || !source) co_return "";
    const auto state =
        co_await (*source)->send_any(kafka::DescribePairRequest{link.pair}, deadline);
    if (!state && state.error().code() != ErrorCode::kUnsupportedVersion)
        co_return fail(state.error().in("nothing was changed: the health of " + link.from.value));
    if (!state || state->health.impairment.empty()) co_return "";
    std::string cause = "the pair has no degrade_after";
    if (pair->degrade_after) {
        if (!link.witness) co_return "";
        const auto report = co_await standby_report(pool, link, deadline);
        if (report && report->hears_witness()) co_return "";
        cause = "witness " + link.witness->value + " does not respond";
    }
    co_return "Synchronous writes at " + link.to.value + " wait until " + link.from.value +
        " can commit again, because " + cause + ". To continue without " + link.from.value +
        " once " + link.to.value +
        " is the primary, run: " + SuggestedCommand{"pair waive", {link.pair}}.text();
}

Error has_stale_copies(const SwitchoverPlan& plan) {
    const Link& link = plan.link;
    std::string text = link.to.value + " has copies of topics that were deleted or recreated at " +
                       link.from.value + ". Nothing was changed.\n";
    for (const OldCopy& copy : plan.stale_copies)
        text += "  " + copy.topic + ": up to " + count_text(copy.records) + " records\n";
    if (config::follows_log_start(link.common_pair(), link.topic_policy))
        text += "If " + link.from.value + " has lost them to a snapshot instead, salvage them: " +
                suggested_rejoin(link).text() + "\n";
    return {
        ErrorCode::kInvalidRequest,
        text + "To delete these copies and switch over: " +
            takeover_command("switchover", link).with({{"delete-stale-copies"}}).text()
    };
}

// Also waits until the target has the topics that were recreated.
Task<Status> delete_stale_copies(ClusterPool& pool, const SwitchoverPlan& plan, Instant deadline) {
    for (const OldCopy& copy : plan.stale_copies)
        SEALANE_CO_CHECK(co_await run_renewal(pool, plan.link, copy.topic, copy, deadline));
    const Instant last_look = deadline + -Duration(kLastLookAtLink);
    while (true) {
        const Status close = co_await check_close(pool, plan.link, deadline);
        if (close || pool.world().now() >= last_look) co_return close;
        co_await pool.world().sleep(kLookForCopies);
    }
}

// The target may have taken over, and be silent or from an older snapshot now.
Task<Result<LinkStatus>> witnessed_state(ClusterPool& pool, const Link& link, Instant deadline) {
    const bool is_outdated = co_await has_unheard_takeover(pool, link, deadline);
    auto state = co_await link_state(pool, link, deadline);
    if (is_outdated && !(state && state->is_taken()))
        co_return fail(ErrorCode::kPolicyViolation, unheard_takeover_text(link));
    co_return state;
}

Task<Status> check_kafka_fence(ClusterPool& pool, const Link& link, Instant deadline) {
    const std::string& from = link.from.value;
    if (!link.from_kafka || is_fenced_by_hand(pool.topology(), from)) co_return Status{};
    SEALANE_CO_TRY(client::ClusterClient* const source, pool.get(from));
    SEALANE_CO_TRY(const auto topics, co_await carried_topics(*source, link, deadline));
    std::set<std::string> names;
    for (const client::TopicInfo& topic : topics) names.insert(topic.name);
    const Status fits = co_await client::check_fenceable(*source, std::move(names), deadline);
    if (fits) co_return fits;
    co_return fail(
        ErrorCode::kInvalidRequest,
        from + " cannot be fenced with ACLs: " + fits.error().to_string() + ". Nothing was changed."
    );
}

// Also fills `plan.blocked_writes`.
Task<Status> check_source_can_hand_over(ClusterPool& pool, SwitchoverPlan& plan, Instant deadline) {
    const Link& link = plan.link;
    SEALANE_CO_TRY(plan.blocked_writes, co_await find_blocked_writes(pool, link, deadline));
    SEALANE_CO_TRY(client::ClusterClient* const client, pool.get(link.from.value));
    kafka::MirrorLinksRequest request;
    request.link_name = link.name.value;
    const auto links = co_await client::send_link_request(*client, std::move(request), deadline);
    if (!links && links.error().code() == ErrorCode::kUnsupportedVersion)
        co_return fail(cannot_be_fenced(link, " does not serve the mirror API"));
    co_return Status{};
}

Task<Status> run_switchover_check(
    ClusterPool& pool,
    SwitchoverCheck check,
    const SwitchoverFacts& facts,
    StaleCopies stale,
    SwitchoverPlan& plan,
    Instant deadline
) {
    const Link& link = plan.link;
    const Link& whole = link.wave_of.empty() ? link : *pool.topology().find_link(link.wave_of);
    switch (check) {
        case SwitchoverCheck::kSourceIsCurrent:
            co_return co_await check_source_is_current(pool, link, deadline);
        case SwitchoverCheck::kTargetIsClose:
            co_return co_await check_close(pool, whole, deadline);
        case SwitchoverCheck::kLogsAreOnline:
            co_return co_await check_logs_are_online(pool, link, facts.state);
        case SwitchoverCheck::kClientsCanFollow:
            co_return co_await check_clients_can_follow(pool, link, deadline);
        case SwitchoverCheck::kKafkaCanBeFenced:
            co_return co_await check_kafka_fence(pool, link, deadline);
        case SwitchoverCheck::kSourceCanHandOver:
            co_return co_await check_source_can_hand_over(pool, plan, deadline);
        case SwitchoverCheck::kStaleCopiesExplain:
            break;
    }
    SEALANE_CO_TRY(
        plan.stale_copies, co_await find_stale_copies(pool, link, facts.state, deadline)
    );
    if (plan.stale_copies.empty()) co_return facts.checks.at(SwitchoverCheck::kTargetIsClose);
    if (stale == StaleCopies::kRefuse) co_return fail(has_stale_copies(plan));
    co_return Status{};
}

// Names the producer, transaction or ACL at a Kafka source that a switchover waits for.
Task<Status> check_kafka_is_still(ClusterPool& pool, const Link& link) {
    const Instant now = pool.world().now();
    SEALANE_CO_TRY(
        const LinkStatus state, co_await link_state(pool, link, now + kMirrorNoticesRejoin)
    );
    SEALANE_CO_TRY(client::ClusterClient* const source, pool.get(link.from.value));
    client::FencedTopics fenced{link.name.value, state.authority_epoch, state.bound};
    SEALANE_CO_CHECK(
        co_await client::fenced_ends(*source, std::move(fenced), now, kMirrorNoticesRejoin)
    );
    co_return Status{};
}

Task<Result<LinkStatus>> await_opening(
    ClusterPool& pool,
    const SwitchoverPlan& plan,
    std::function<bool()> interrupted,
    Instant deadline
) {
    // Reading a link's positions from Kafka takes longer than reading its role.
    Link without_positions = plan.link;
    without_positions.into_kafka = false;
    while (pool.world().now() < deadline) {
        if (interrupted()) co_return fail(Error::stopped());
        auto state = co_await link_state(pool, without_positions, deadline);
        if (state && has_moved(*state, plan.authority_epoch) && plan.link.into_kafka)
            state = co_await link_state(pool, plan.link, deadline);
        if (state && has_moved(*state, plan.authority_epoch)) co_return state;
        if (state && is_called_off(*state, plan.authority_epoch))
            co_return fail(
                ErrorCode::kInvalidRequest,
                "the switchover was aborted, by an operator or for an automatic failover; to see "
                "which cluster is the primary, run: " +
                    SuggestedCommand{"status"}.text()
            );
        co_await pool.world().sleep(plan.link.into_kafka ? kLookAtKafkaLink : kLookAtLink);
    }
    // This process may have been suspended until after the deadline.
    const auto last = co_await link_state(pool, plan.link, pool.world().now() + kLastLookAtLink);
    if (last && has_moved(*last, plan.authority_epoch)) co_return last;
    if (plan.link.from_kafka)
        if (const Status still = co_await check_kafka_is_still(pool, plan.link); !still)
            co_return fail(
                ErrorCode::kDeadlineExceeded,
                "at " + plan.link.from.value + ", " + still.error().detail()
            );
    co_return fail(
        ErrorCode::kDeadlineExceeded,
        "the switchover has not finished: the link's mirrors must run, and open transactions must "
        "end"
    );
}

}  // namespace

std::string switchover_notice(const Topology& topology, const Link& link) {
    const std::string& from = link.from.value;
    if (is_fenced_by_hand(topology, from))
        return from +
               " has fence: manual. Stop its producers first: what they write after the switchover "
               "does not reach " +
               link.to.value + ".";
    if (link.from_kafka)
        return "Producers at " + from +
               " get TOPIC_AUTHORIZATION_FAILED from now on. Stop those of super users yourself.";
    return "Producers at " + from + " are refused until " + link.to.value +
           " has every record; nothing is lost.";
}

Task<Result<SwitchoverPlan>> plan_switchover(
    ClusterPool& pool, const Link& link, Instant deadline, StaleCopies stale
) {
    SEALANE_CO_CHECK(check_is_replica(link));
    SEALANE_CO_CHECK(co_await check_far_switchover(pool, link, deadline));
    SwitchoverFacts facts;
    SEALANE_CO_TRY(facts.state, co_await witnessed_state(pool, link, deadline));
    SwitchoverPlan plan{link};
    const auto fetch = [&](SwitchoverCheck check) -> Task<Status> {
        Status result = co_await run_switchover_check(pool, check, facts, stale, plan, deadline);
        facts.checks.emplace(check, std::move(result));
        facts.source_is_silent = pool.silent(link.from.value) != nullptr;
        co_return Status{};
    };
    const auto step = [&] { return next_step(link, facts); };
    SEALANE_CO_TRY(
        const auto decision, co_await fetch_until_decided<SwitchoverDecision>(step, fetch)
    );
    plan.has_begun = decision.has_begun;
    plan.authority_epoch = decision.authority_epoch;
    co_return plan;
}

Task<Result<SwitchoverOutcome>> run_switchover(
    ClusterPool& pool, const SwitchoverPlan& plan, Duration timeout, SwitchoverHooks hooks
) {
    runtime::World& world = pool.world();
    const Link& link = plan.link;
    if (!plan.stale_copies.empty())
        SEALANE_CO_CHECK(co_await delete_stale_copies(pool, plan, world.now() + timeout));
    if (!plan.has_begun)
        SEALANE_CO_CHECK(co_await declare_if_kafka(pool, link.from.value, world.now() + timeout));
    if (!plan.has_begun && link.wave_of.empty())
        SEALANE_CO_CHECK(co_await order_link(
            pool, link, kafka::kLinkSwitchOver, world.now() + timeout, plan.expected_epoch
        ));
    const Instant began = world.now();
    SwitchoverOutcome outcome;
    if (link.wave_of.empty()) {
        SEALANE_CO_TRY(
            outcome.state, co_await await_opening(pool, plan, hooks.interrupted, began + timeout)
        );
    } else {
        SEALANE_CO_CHECK(co_await move_wave(pool, link, true, hooks.interrupted, began + timeout));
        SEALANE_CO_TRY(outcome.state, co_await link_state(pool, link, world.now() + timeout));
    }
    if (link.has_kafka())
        outcome.warnings =
            co_await commit_final_offsets(pool, link, outcome.state, world.now() + timeout);
    outcome.took = world.now() - began;
    hooks.opened(outcome);
    if (!link.or_from) co_await release_pair_standby(pool, link, world.now() + timeout);
    if (link.from_kafka)
        outcome.fence = (co_await fence_source(pool, link, world.now() + timeout)).text;
    const Link* const reverse = reverse_link(pool.topology(), link);
    if (reverse == nullptr) co_return outcome;
    outcome.reverse_link = reverse->name.value;
    const Status follows = co_await rejoin_without_loss(pool, link, outcome.state, timeout);
    outcome.source_follows = follows.has_value();
    // The source's mirror finishes the rejoin of a command that is slow.
    if (!follows && !link.pair.empty()) {
        const auto now =
            co_await follows_target(pool, link, outcome.state, world.now() + kMirrorNoticesRejoin);
        outcome.source_follows = now.value_or(false);
    }
    if (!outcome.source_follows) outcome.rejoin_error = follows.error();
    co_return outcome;
}

Task<Result<AbortOutcome>> abort_switchover(
    ClusterPool& pool, const Link& link, FailoverOptions options, Instant deadline
) {
    if (!link.wave_of.empty()) {
        SEALANE_CO_CHECK(co_await abort_wave(pool, link, deadline));
        co_return AbortOutcome::kAborted;
    }
    co_await pool.call({link.to.value}, deadline);
    if (const Error* silent = pool.silent(link.to.value)) {
        const bool may_be_off = options.other_side_is_off || pool.may_be_down(link.to.value);
        if (!options.force || !may_be_off) co_return fail(silent->in(link.to.value));
        SEALANE_CO_CHECK(check_target_is_off(link, options.other_side_is_off));
        SEALANE_CO_CHECK(co_await check_may_continue_alone(pool, link, deadline));
        SEALANE_CO_CHECK(co_await check_has_pairs_data(pool, link, deadline));
        SEALANE_CO_TRY(
            const auto source, co_await read_cluster_roles(pool, link.from.value, deadline)
        );
        const bool is_fenced = std::ranges::any_of(source.fences, [&link](const auto& fence) {
            return fence.link == link.name.value && !fence.topics.empty();
        });
        SEALANE_CO_CHECK(co_await take_back(pool, link, kNoTakeover, deadline));
        if (link.or_from) co_await release_pair_standby(pool, link, deadline);
        SEALANE_CO_CHECK(co_await waive_lease(pool, link, deadline));
        co_return is_fenced ? AbortOutcome::kWithoutTarget : AbortOutcome::kOrderUnknown;
    }
    SEALANE_CO_TRY(const LinkStatus state, co_await link_state(pool, link, deadline));
    const bool is_failover = options.force && !link.has_kafka() && state.is_taking_over();
    if (is_failover) {
        co_await pool.call({link.from.value}, deadline);
        if (const Error* silent = pool.silent(link.from.value))
            co_return fail(silent->in(
                "nothing was changed, because no primary would remain: " + link.from.value
            ));
    }
    SEALANE_CO_CHECK(co_await order_link(
        pool, link, is_failover ? kafka::kLinkAbortFailover : kafka::kLinkCallOff, deadline
    ));
    GivenUpTakeovers given_up = kNoTakeover;
    if (is_failover) given_up = {state.authority_epoch + 1};
    // An earlier run may have aborted a takeover, which raises the epoch, but not lifted its fence.
    if (options.force && state.role() == ClusterRole::kStandby)
        given_up = {.below_epoch = state.authority_epoch, .may_continue_switchover = false};
    const Status lifted = co_await take_back(pool, link, given_up, deadline);
    if (lifted && options.force && link.or_from)
        co_await release_pair_standby(pool, link, deadline);
    CommandFlags flags{{"abort"}};
    if (options.force) flags.push_back({"force"});
    if (!lifted && !is_fenced_by_hand(pool.topology(), link.from.value))
        co_return fail(lifted.error().in(
            link.to.value + " has aborted the switchover, but " + link.from.value +
            " may still refuse producers until the link's mirrors lift its fence, or you rerun " +
            takeover_command("switchover", link).with(flags).text()
        ));
    co_return is_failover || state.switching_over ? AbortOutcome::kAborted
                                                  : AbortOutcome::kNothingToAbort;
}

}  // namespace sealane::topology
