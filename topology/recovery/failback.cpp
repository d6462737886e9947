#include "topology/recovery/failback.hpp"

#include "topology/judge/failed_requests.hpp"
#include "topology/judge/link_findings.hpp"
#include "topology/judge/next_step.hpp"
#include "topology/links/current_primary.hpp"
#include "topology/links/pair_status.hpp"
#include "topology/model/far_standby.hpp"
#include "topology/model/reverse_link.hpp"

#include <algorithm>

namespace sealane::topology {
namespace {

using runtime::Task;

bool has_begun_takeover(const LinkStatus& state) {
    return state.role() == ClusterRole::kCatchingUp || state.has_taken_over();
}

// `back` is the state of `reverse`, and is empty if that is null.
Result<FailbackStep> failback_step(
    const Link& link,
    const Link* reverse,
    const LinkStatus& state,
    const LinkStatus& back,
    const std::optional<std::string>& primary
) {
    const std::string& from = link.from.value;
    const std::string& to = link.to.value;
    // A cluster that was lost reports its earlier takeover until it is fenced.
    const bool is_returning =
        back.role() == ClusterRole::kCatchingUp ||
        (back.has_taken_over() &&
         (!has_begun_takeover(state) || (state.writes_at_target() && primary == from)));
    if (state.role() == ClusterRole::kDetached)
        return fail(
            ErrorCode::kInvalidRequest,
            "the promotion of " + to + " has left " + from + " writable too. To fence " + from +
                " first, run: " + takeover_command("failover", link).with({{"force"}}).text()
        );
    if (is_returning)
        return back.writes_at_target() && state.target_follows() ? FailbackStep::kNone
                                                                 : FailbackStep::kSwitchOver;
    if (state.writes_at_target() && reverse == nullptr) return fail(lacks_reverse_link(link));
    if (state.writes_at_target()) return FailbackStep::kRejoin;
    if (has_begun_takeover(state))
        return fail(
            ErrorCode::kInvalidRequest,
            to + " is still taking over. Finish that first, or abort it: " +
                takeover_command("switchover", link).with({{"abort"}}).text()
        );
    if (reverse != nullptr && back.target_follows() && !back.bound.empty())
        return fail(
            ErrorCode::kInvalidRequest,
            "link " + link.name.value + " has not failed over as a whole, but " + to +
                " is the primary of " + back.bound.front().source_topic +
                ". To move such topics, run: " + takeover_command("switchover", *reverse).text() +
                (link.has_kafka() ? " --topic=GLOB" : "")
        );
    return FailbackStep::kNone;
}

Task<bool> may_need_rejoin(ClusterPool& pool, const Link& link, const SiteOrder& site) {
    const auto is_at_site = [&](const Text& cluster) {
        return site.covers(pool.topology(), cluster);
    };
    const bool has_source = std::ranges::any_of(link.sources(), is_at_site);
    if (!has_source && !is_at_site(link.to)) co_return false;
    const Instant deadline = pool.world().now() + site.timeout;
    co_await pool.call({link.to.value}, deadline);
    const auto state = co_await link_state(pool, link, deadline);
    // The rejoin reports the error.
    if (!state) co_return true;
    co_return (has_source && has_begun_takeover(*state)) ||
        (is_at_site(link.to) && state->is_abandoned());
}

}  // namespace

Task<Result<FailbackStep>> plan_failback(ClusterPool& pool, const Link& link, Instant deadline) {
    SEALANE_CO_CHECK(check_is_replica(link));
    co_await pool.call({link.from.value, link.to.value}, deadline);
    for (const std::string& cluster : {link.from.value, link.to.value})
        if (const Error* const silent = pool.silent(cluster))
            co_return fail(silent->in(
                "a failback needs both clusters; rerun it when " + cluster + " " +
                restored_contact_text(*silent)
            ));
    SEALANE_CO_TRY(const LinkStatus state, co_await link_state(pool, link, deadline));
    const Link* const reverse = reverse_link(pool.topology(), link);
    LinkStatus back;
    if (reverse != nullptr) {
        SEALANE_CO_TRY(back, co_await link_state(pool, *reverse, deadline));
    }
    SEALANE_CO_TRY(auto source, co_await read_cluster_roles(pool, link.from.value, deadline));
    SEALANE_CO_TRY(auto target, co_await read_cluster_roles(pool, link.to.value, deadline));
    const PairReports reports{std::move(source), std::move(target)};
    co_return failback_step(
        link, reverse, state, back, current_primary(pool.topology(), link, reports)
    );
}

Task<Status> await_switchover_checks(
    OperationContext context, ClusterPool& pool, const Link& link, Duration timeout
) {
    const Instant last_try = context.world.now() + timeout;
    while (!context.interrupted()) {
        // Waiting does not remove stale copies, so they are left to the switchover itself.
        const auto plan = co_await plan_switchover(
            pool, link, context.world.now() + timeout, StaleCopies::kDelete
        );
        if (plan) co_return Status{};
        if (context.world.now() >= last_try)
            co_return fail(ErrorCode::kDeadlineExceeded, plan.error().detail());
        co_await context.world.sleep(500ms);
    }
    co_return fail(Error::stopped());
}

Result<std::vector<Subject>> failbacks_to_site(const Topology& topology, const SiteOrder& site) {
    SEALANE_CHECK(check_site_exists(topology, site));
    std::vector<Subject> subjects;
    for (const Link& link : topology.links) {
        if (link.kind != LinkKind::kReplica || !link.pair.empty() ||
            !site.covers(topology, link.from))
            continue;
        const Link* const far = far_link_of(topology, link);
        if ((far != nullptr ? far : &forward_link(topology, link)) == &link)
            subjects.push_back({Subject::Kind::kLink, link.name.value});
    }
    for (const Pair& pair : topology.pairs)
        if (site.covers(topology, pair.clusters[0]))
            subjects.push_back({Subject::Kind::kPair, pair.name.value});
    if (subjects.empty())
        return fail(
            ErrorCode::kBadConfig,
            site.datacenter +
                " is the original primary of no pair or replica link; name the site to fail back to"
        );
    return subjects;
}

Task<Result<std::vector<Subject>>> rejoins_at_site(ClusterPool& pool, SiteOrder site) {
    const Topology& topology = pool.topology();
    SEALANE_CO_CHECK(check_site_exists(topology, site));
    std::vector<Subject> subjects;
    for (const Link& link : topology.links) {
        if (link.kind != LinkKind::kReplica || !link.pair.empty()) continue;
        if (co_await may_need_rejoin(pool, link, site))
            subjects.push_back({Subject::Kind::kLink, link.name.value});
    }
    for (const Pair& pair : topology.pairs) {
        if (!site.covers(topology, pair.clusters[0]) && !site.covers(topology, pair.clusters[1]))
            continue;
        const PairDirection now =
            co_await pair_direction(pool, pair, pool.world().now() + site.timeout);
        const bool is_unknown = now.lacks_primary || now.has_renamed_links ||
                                pool.silent(pair.clusters[0].value) != nullptr ||
                                pool.silent(pair.clusters[1].value) != nullptr;
        if (is_unknown || site.covers(topology, pair.clusters.at(1 - now.primary)))
            subjects.push_back({Subject::Kind::kPair, pair.name.value});
    }
    co_return subjects;
}

}  // namespace sealane::topology
