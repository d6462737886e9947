#include "topology/recovery/site.hpp"

#include "common/runtime/task_group.hpp"
#include "topology/judge/failed_requests.hpp"
#include "topology/judge/link_findings.hpp"
#include "topology/links/current_primary.hpp"
#include "topology/links/written_side.hpp"
#include "topology/model/far_standby.hpp"
#include "topology/model/name_sets.hpp"
#include "topology/model/reverse_link.hpp"
#include "topology/recovery/down_assertion.hpp"
#include "topology/recovery/failover_report.hpp"
#include "topology/recovery/promoted_registry.hpp"
#include "topology/recovery/working_primary.hpp"

#include <algorithm>

namespace sealane::topology {
namespace {

using runtime::Task;
using MoveState = SiteMove::State;

bool replicate_same_topics(const Link& one, const Link& other) {
    return &one != &other && one.kind == LinkKind::kReplica && other.kind == LinkKind::kReplica &&
           find_name({source_topics(one), source_topics(other)}).has_value();
}

// Two standbys of the same topics must not both take over. One with a reverse link is preferred,
// because the old primary can rejoin it.
int standby_rank(const Topology& topology, const Link& link) {
    if (!link.pair.empty()) return 2;
    return reverse_link(topology, link) != nullptr ? 1 : 0;
}

// Returns the rival with the highest rank, or null if `link` outranks all of them.
const Link* rival_link(const Topology& topology, const Link& link, const SiteOrder& order) {
    const Link* rival = nullptr;
    for (const Link& other : topology.links) {
        const bool competes = other.from == link.from.value && !order.covers(topology, other.to) &&
                              replicate_same_topics(link, other);
        const int to_beat = standby_rank(topology, rival != nullptr ? *rival : link);
        if (competes && standby_rank(topology, other) >= to_beat) rival = &other;
    }
    return rival;
}

std::string sentence_of(const Error& error) {
    const bool is_sentence =
        error.code() == ErrorCode::kInvalidRequest || error.code() == ErrorCode::kPolicyViolation;
    return is_sentence ? error.detail() : error.to_string();
}

void settle_move(SiteMove& move, MoveState state, std::string reason = {}) {
    move.state = state;
    move.reason = std::move(reason);
}

void add_reason(SiteMove& move, const std::string& text) {
    if (!move.reason.empty() && !move.reason.ends_with('\n')) move.reason += '\n';
    move.reason += text;
}

// The operations note in their pool which clusters are silent, so each gets a pool of its own.
Task<void> for_each_move(
    ClusterPool& pool, SitePlan& plan, std::function<Task<void>(ClusterPool&, SiteMove&)> step
) {
    runtime::TaskGroup steps(pool.world());
    for (SiteMove& move : plan.moves) {
        if (move.state == MoveState::kImmovable) continue;
        steps.spawn([&pool, &move, &step]() -> Task<void> {
            ClusterPool own(pool.world(), pool.topology(), pool.mirrors());
            for (const Cluster& cluster : pool.topology().clusters)
                if (const Error* silent = pool.silent(cluster.name.value))
                    own.set_silent(cluster.name.value, *silent);
            co_await step(own, move);
            co_await own.stop();
        });
    }
    co_await steps.join();
}

// A failing site may have used up the time of the earlier steps, so each step has its own.
Instant step_deadline(ClusterPool& pool, const SiteOrder& order) {
    return pool.world().now() + order.timeout;
}

Task<PairReports> reports_of(ClusterPool& pool, const SiteOrder& order, const Link& link) {
    return read_pair_reports(pool, link, std::min<Duration>(kRolesTimeout, order.timeout));
}

Task<std::optional<std::string>> primary_of(
    ClusterPool& pool, const SiteOrder& order, const Link& link
) {
    const Link& forward = forward_link(pool.topology(), link);
    const PairReports reports = co_await reports_of(pool, order, forward);
    co_return current_primary(pool.topology(), forward, reports);
}

// In a chain of replica links, the link's source may itself be a standby. Returns its primary.
Task<std::optional<std::string>> upstream_primary(
    ClusterPool& pool, const SiteOrder& order, const Link& link
) {
    for (const Link& inward : pool.topology().links) {
        const bool feeds = inward.to == link.from.value && inward.from.value != link.to.value;
        if (!feeds || reversed_far_link(pool.topology(), inward) != nullptr ||
            !replicate_same_topics(link, inward))
            continue;
        if (co_await primary_of(pool, order, inward) == inward.from.value)
            co_return inward.from.value;
    }
    co_return std::nullopt;
}

// An earlier run may have ended before it had fenced the old primary, or before that had rejoined.
Task<Status> check_left_primary(ClusterPool& pool, const SiteOrder& order, SiteMove& move) {
    const Link& link = *move.link;
    const Instant deadline = step_deadline(pool, order);
    const LinkStatus status = co_await link_status(pool, link, deadline);
    if (status.state == LinkState::kUnknown) {
        std::string why = link.to.value + " has not reported the state of the link";
        for (const StatusFinding& finding : status.findings) why += "; " + finding.text;
        co_return fail(ErrorCode::kInvalidRequest, std::move(why));
    }
    move.state = MoveState::kElsewhere;
    const Error* const silent = pool.silent(link.from.value);
    if (!status.writes_at_target()) {
        // The silent cluster may have taken over without the target's knowledge.
        if (silent != nullptr)
            move.reason = link.from.value + " " + failed_contact_text(*silent) + ", so only " +
                          link.to.value + " has reported which cluster is the primary";
        co_return Status{};
    }
    move.needs_rejoin =
        !status.has(FindingKind::kSourceFollows) && reverse_link(pool.topology(), link) != nullptr;
    if (order.kind == SiteOrder::Kind::kFailover) {
        const FenceOutcome fence = co_await fence_source(pool, link, deadline);
        if (!fence.fenced && !status.has(FindingKind::kSourceFollows)) move.reason = fence.text;
        if (silent != nullptr) add_reason(move, "It is unknown whether it was fenced earlier.");
    } else if (move.needs_rejoin && silent != nullptr) {
        move.reason = link.from.value + " " + failed_contact_text(*silent) +
                      ", so it is unknown whether it has rejoined";
    } else if (move.needs_rejoin) {
        move.switchover = SwitchoverPlan{link, true, status.authority_epoch};
    }
    co_return Status{};
}

bool is_changing_primary(const LinkStatus& state) {
    return state.role() == ClusterRole::kCatchingUp || state.is_changing_role();
}

// For a link whose clusters have reported no primary. Fails unless the reason is a switchover over
// this link, which may have opened the target since those reports.
Task<Status> check_is_leaving(ClusterPool& pool, const Link& link, Instant deadline) {
    SEALANE_CO_TRY(const LinkStatus state, co_await link_state(pool, link, deadline));
    if (is_changing_primary(state) || state.writes_at_target()) co_return Status{};
    std::string advice = "see: " + SuggestedCommand{"status"}.text();
    if (const Link* reverse = reverse_link(pool.topology(), link)) {
        SEALANE_CO_TRY(const LinkStatus inward, co_await link_state(pool, *reverse, deadline));
        if (is_changing_primary(inward) || inward.writes_at_target())
            advice = "finish or abort the switchover to " + link.from.value + " first";
    }
    co_return fail(ErrorCode::kInvalidRequest, "neither cluster accepts writes; " + advice);
}

bool is_source_or_witness(const Link& link, const std::string& cluster) {
    return link.from == cluster || (link.witness && *link.witness == cluster);
}

// --down overrides nothing for a link whose source it does not name.
Task<Result<FailoverOptions>> options_of_move(
    ClusterPool& pool, const SiteOrder& order, const Link& link, Instant deadline
) {
    if (std::ranges::count(order.down, link.from.value) == 0) co_return order.options;
    std::vector<std::string> down = order.down;
    std::erase_if(down, [&link](const auto& name) { return !is_source_or_witness(link, name); });
    SEALANE_CO_TRY(
        FailoverOptions options,
        co_await check_down_assertion(pool, link, link.from.value, std::move(down), deadline)
    );
    options.other_side_is_off |= order.options.other_side_is_off;
    options.was_waived = order.options.was_waived;
    co_return options;
}

Status check_down_names(const SitePlan& plan) {
    for (const std::string& name : plan.order.down) {
        const auto is_meant = [&](const SiteMove& move) {
            return is_source_or_witness(*move.link, name) &&
                   std::ranges::count(plan.order.down, move.link->from.value) > 0;
        };
        if (std::ranges::none_of(plan.moves, is_meant))
            return fail(
                ErrorCode::kBadConfig,
                "--down takes the lost primaries of " + plan.order.datacenter +
                    " together with their lost witnesses, so it cannot name " + name
            );
    }
    return {};
}

Task<Status> plan_site_move(ClusterPool& pool, const SiteOrder& order, SiteMove& move) {
    const Link& link = *move.link;
    if (const Link* far = far_link_of(pool.topology(), link)) {
        const Link active = co_await written_side(pool, *far, step_deadline(pool, order));
        const auto primary =
            current_primary(pool.topology(), active, co_await reports_of(pool, order, active));
        if (primary == (far == &link ? far->to : active.from).value) {
            settle_move(move, MoveState::kUninvolved, "the primary is " + *primary);
            co_return Status{};
        }
        co_return fail(
            ErrorCode::kInvalidRequest,
            "a pair and its far standby change roles only when you name them: " +
                takeover_command(
                    order.kind == SiteOrder::Kind::kFailover ? "failover" : "switchover", link
                )
                    .text()
        );
    }
    if (const auto upstream = co_await upstream_primary(pool, order, link)) {
        settle_move(
            move, MoveState::kUninvolved, link.from.value + " is a standby of " + *upstream
        );
        co_return Status{};
    }
    const Link& forward = forward_link(pool.topology(), link);
    const PairReports reports = co_await reports_of(pool, order, forward);
    if (const auto& own = &forward == &link ? reports.target : reports.source; !own)
        co_return fail(
            ErrorCode::kInvalidRequest,
            link.to.value + " " + failed_contact_text(own.error()) + ": " + own.error().to_string()
        );
    const auto primary = current_primary(pool.topology(), forward, reports);
    if (primary == link.to.value) {
        SEALANE_CO_CHECK(co_await check_left_primary(pool, order, move));
        if (order.kind == SiteOrder::Kind::kFailover && !link.pair.empty())
            co_return co_await check_working_primary(pool, link);
        co_return Status{};
    }
    const Instant deadline = step_deadline(pool, order);
    if (order.kind == SiteOrder::Kind::kFailover) {
        SEALANE_CO_TRY(const auto options, co_await options_of_move(pool, order, link, deadline));
        SEALANE_CO_TRY(move.failover, co_await plan_failover(pool, link, options, deadline));
        co_return Status{};
    }
    if (!primary) SEALANE_CO_CHECK(co_await check_is_leaving(pool, link, deadline));
    SEALANE_CO_TRY(move.switchover, co_await plan_switchover(pool, link, deadline, order.stale));
    co_return Status{};
}

Task<Status> switch_site_move(
    ClusterPool& pool, const SiteOrder& order, SiteMove& move, const SiteHooks& site_hooks
) {
    SwitchoverHooks hooks;
    hooks.interrupted = site_hooks.interrupted;
    hooks.opened = [&move, &site_hooks](const SwitchoverOutcome&) {
        if (move.state != MoveState::kPlanned) return;
        move.state = MoveState::kMoved;
        site_hooks.opened(move);
    };
    SEALANE_CO_TRY(
        const SwitchoverOutcome outcome,
        co_await run_switchover(pool, *move.switchover, order.timeout, std::move(hooks))
    );
    move.needs_rejoin = outcome.rejoin_error.has_value();
    if (!outcome.fence.empty()) move.reason = outcome.fence + "\n";
    if (const std::string& blocked = move.switchover->blocked_writes; !blocked.empty())
        move.reason += blocked + "\n";
    for (const std::string& warning : outcome.warnings) move.reason += "warning: " + warning + "\n";
    if (outcome.rejoin_error)
        move.reason +=
            move.link->from.value + " has not rejoined: " + sentence_of(*outcome.rejoin_error);
    co_return Status{};
}

Task<Status> fail_site_move(
    ClusterPool& pool, const SiteOrder& order, SiteMove& move, const SiteHooks& hooks
) {
    SEALANE_CO_TRY(
        const FailoverOutcome outcome,
        co_await run_failover(pool, *move.failover, step_deadline(pool, order))
    );
    SEALANE_CO_CHECK(co_await check_working_primary(pool, *move.link));
    settle_move(
        move, MoveState::kMoved, failover_sync_text(*move.failover, outcome) + outcome.source.text
    );
    if (!move.link->synchronous.include.empty()) move.lossless = outcome.verdict.is_none();
    move.is_worse_than_planned = outcome.is_worse_than_planned;
    move.needs_rejoin = reverse_link(pool.topology(), *move.link) != nullptr;
    hooks.opened(move);
    co_return Status{};
}

Task<void> check_site_registry(
    ClusterPool& pool, const SiteOrder& order, SiteMove& move, const SiteHooks& hooks
) {
    const std::string problems =
        co_await check_promoted_registry(pool, *move.link, order.timeout, hooks.interrupted);
    move.has_registry_problem = !problems.empty();
    if (!problems.empty()) add_reason(move, problems);
}

}  // namespace

bool SiteMove::is_new() const {
    if (state != State::kPlanned) return false;
    return switchover ? !switchover->has_begun : failover && failover->loses_records();
}

bool SiteMove::has_left() const {
    return state == State::kMoved || state == State::kElsewhere || state == State::kUninvolved;
}

bool SitePlan::is_complete() const {
    return std::ranges::all_of(moves, [](const SiteMove& move) {
        return move.has_left() && !move.has_registry_problem;
    });
}

bool SitePlan::has_incomplete_switchover() const {
    if (order.kind != SiteOrder::Kind::kSwitchover) return false;
    return std::ranges::any_of(moves, [](const SiteMove& move) {
        const bool is_blocked = move.switchover && !move.switchover->blocked_writes.empty() &&
                                !move.link->synchronous.include.empty();
        return move.has_left() &&
               (is_blocked || (move.needs_rejoin && depends_on_rejoin(*move.link)));
    });
}

bool SiteOrder::covers(const Topology& topology, const Text& cluster) const {
    const Cluster* const found = topology.find_cluster(cluster.value);
    return found != nullptr && (is_cluster ? found->name : found->datacenter) == datacenter;
}

Status check_site_exists(const Topology& topology, const SiteOrder& order) {
    const std::string& site = order.datacenter;
    if (order.is_cluster || topology.find_datacenter(site) != nullptr) return {};
    std::string names;
    for (const Datacenter& known : topology.datacenters)
        names += (names.empty() ? "" : ", ") + known.name.value;
    return fail(
        ErrorCode::kBadConfig,
        "no datacenter '" + site + "'; the topology has " +
            (names.empty() ? "none: list them under `datacenters`, and name one in each cluster"
                           : names)
    );
}

Result<SitePlan> site_moves(const Topology& topology, SiteOrder order) {
    const std::string site = order.datacenter;
    SEALANE_CHECK(check_site_exists(topology, order));
    SitePlan plan{std::move(order)};
    std::set<std::string> replicated;
    for (const Link& link : topology.links) {
        if (link.kind != LinkKind::kReplica) continue;
        replicated.insert({link.from.value, link.to.value});
        if (!plan.order.covers(topology, link.from)) continue;
        // One move stands for both failback links.
        if (const Link* far = reversed_far_link(topology, link)) {
            if (reverse_link(topology, *far) == &link) plan.moves.push_back(SiteMove{&link});
            continue;
        }
        const Link* const rival = rival_link(topology, link, plan.order);
        const bool stays = plan.order.covers(topology, link.to);
        // The rival moves these topics, or this link's reverse link has reported them.
        if (rival != nullptr &&
            (stays || standby_rank(topology, *rival) > standby_rank(topology, link)))
            continue;
        if (stays && &forward_link(topology, link) != &link) continue;
        SiteMove& move = plan.moves.emplace_back(SiteMove{&link});
        if (stays)
            settle_move(move, MoveState::kImmovable, link.to.value + " is in " + site + " too");
        if (rival != nullptr)
            settle_move(
                move,
                MoveState::kImmovable,
                "link " + rival->name.value +
                    " replicates the same topics to another standby; move one of the two links"
            );
    }
    for (const Cluster& cluster : topology.clusters)
        if (plan.order.covers(topology, cluster.name) && !replicated.contains(cluster.name.value))
            plan.without_standby.push_back(cluster.name.value);
    SEALANE_CHECK(check_down_names(plan));
    return plan;
}

Task<Result<SitePlan>> plan_site(ClusterPool& pool, SiteOrder order) {
    SEALANE_CO_TRY(SitePlan plan, site_moves(pool.topology(), order));
    std::set<std::string> clusters;
    for (const SiteMove& move : plan.moves)
        for (const Link& link : pool.topology().links)
            if (link.kind == LinkKind::kReplica &&
                (&link == move.link || link.to == move.link->from.value))
                clusters.insert({link.from.value, link.to.value});
    co_await pool.call(std::move(clusters), step_deadline(pool, order));
    co_await for_each_move(pool, plan, [&order](ClusterPool& own, SiteMove& move) -> Task<void> {
        const Status planned = co_await plan_site_move(own, order, move);
        if (planned) co_return;
        move.state = MoveState::kRefused;
        add_reason(move, sentence_of(planned.error()));
    });
    const bool is_refused =
        std::ranges::find(plan.moves, MoveState::kRefused, &SiteMove::state) != plan.moves.end();
    if (order.kind == SiteOrder::Kind::kSwitchover && is_refused)
        for (SiteMove& move : plan.moves)
            if (move.is_new()) move.state = MoveState::kHeldBack;
    co_return plan;
}

Task<SitePlan> run_site(ClusterPool& pool, SitePlan plan, SiteHooks hooks) {
    const auto run_move = [&plan, &hooks](ClusterPool& own, SiteMove& move) -> Task<void> {
        if (move.state != MoveState::kPlanned && move.state != MoveState::kElsewhere) co_return;
        Status done{};
        if (move.switchover) done = co_await switch_site_move(own, plan.order, move, hooks);
        if (move.failover) done = co_await fail_site_move(own, plan.order, move, hooks);
        if (done) co_await check_site_registry(own, plan.order, move, hooks);
        if (done) co_return;
        if (move.state == MoveState::kPlanned) move.state = MoveState::kUnfinished;
        move.reason = done.error().is_stopped() ? "interrupted" : sentence_of(done.error());
    };
    co_await for_each_move(pool, plan, run_move);
    co_return plan;
}

}  // namespace sealane::topology
