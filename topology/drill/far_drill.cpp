#include "topology/drill/far_drill.hpp"

#include "topology/base/response_timeout.hpp"
#include "topology/drill/stored_probes.hpp"
#include "topology/links/pair_status.hpp"
#include "topology/model/reverse_link.hpp"
#include "topology/recovery/switchover.hpp"

namespace sealane::topology {
namespace {

using runtime::Task;

constexpr ResponseTimeout kSwitchBackLimit{60s};
constexpr Duration kPlanSwitchBackEvery = 1s;

// The near clusters have only just rejoined, and are refused until they have caught up.
Task<Result<SwitchoverPlan>> plan_switch_back(
    ClusterPool& pool, const Link& back, const std::function<bool()>& interrupted
) {
    runtime::World& world = pool.world();
    const Instant limit = world.now() + kSwitchBackLimit;
    while (!interrupted()) {
        auto plan = co_await plan_switchover(pool, back, world.now() + kSwitchBackLimit);
        if (plan) co_return plan;
        if (world.now() >= limit)
            co_return fail(plan.error().in(back.from.value + " is still the primary"));
        co_await world.sleep(kPlanSwitchBackEvery);
    }
    co_return fail(Error::stopped());
}

}  // namespace

Task<Status> switch_back_from_far(
    ClusterPool& pool,
    const Link& far,
    DrillResult& drill,
    DrillNotes& notes,
    std::function<bool()> interrupted
) {
    runtime::World& world = pool.world();
    const Link& back = *reverse_link(pool.topology(), far);
    SEALANE_CO_TRY(SwitchoverPlan plan, co_await plan_switch_back(pool, back, interrupted));
    if (plan.has_begun) drill.has_missed_order = true;
    if (!drill.log.times.failback_ordered) drill.log.times.failback_ordered = world.now();
    // In this order, the run sees an abort's request, or the abort voids the run's order.
    SEALANE_CO_CHECK(co_await notes.note());
    SEALANE_CO_TRY(
        const LinkStatus state, co_await link_state(pool, back, world.now() + kSwitchBackLimit)
    );
    SEALANE_CO_CHECK(co_await notes.check_not_dismissed(kSwitchBackLimit));
    plan.expected_epoch = state.epoch;
    SwitchoverHooks hooks;
    // After an abort, an ordered switchover still needs its rejoin.
    hooks.interrupted = [&] { return notes.dismissal().empty() && interrupted(); };
    SEALANE_CO_TRY(
        const SwitchoverOutcome outcome,
        co_await run_switchover(pool, plan, kSwitchBackLimit, std::move(hooks))
    );
    if (!outcome.rejoin_error) co_return Status{};
    co_return fail(outcome.rejoin_error->in(
        back.to.value + " is the primary again, but " + back.from.value + " does not follow it"
    ));
}

Task<void> remove_probes_of_members(
    ClusterPool& pool, const Pair& pair, std::string topic, Instant deadline
) {
    const PairDirection direction = co_await pair_direction(pool, pair, deadline);
    const std::size_t near = direction.primary;
    const std::size_t across = direction.far_writes ? near : kFarMember;
    for (const auto& [from, to] : {std::pair(direction.writer(), across), {near, 1 - near}}) {
        const auto source = pool.get(pair.member(from).value);
        const auto target = pool.get(pair.member(to).value);
        if (source && target && pool.silent(pair.member(to).value) == nullptr)
            co_await remove_probes(**source, **target, topic, deadline);
    }
}

}  // namespace sealane::topology
