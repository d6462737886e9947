// The recovery verbs for a pair. Each chooses one of the pair's links, and runs on that.

#include "common/link/leases.hpp"
#include "topology/cli/cluster_session.hpp"
#include "topology/cli/output.hpp"
#include "topology/cli/pair_forms.hpp"
#include "topology/cli/pair_session.hpp"
#include "topology/cli/recovery/link_recovery.hpp"
#include "topology/judge/member_steps.hpp"
#include "topology/links/far_status.hpp"
#include "topology/links/pair_hold.hpp"
#include "topology/recovery/working_primary.hpp"
#include "topology/report/pair_report.hpp"

#include <algorithm>

namespace sealane::topology {
namespace {

using runtime::Task;

constexpr Duration kFailbackPoll = 500ms;

// The member that the command line names as the new primary; none: the present standby.
Result<std::optional<std::size_t>> named_side(const Invocation& invocation, const Pair& pair) {
    const std::string all = pair.clusters[0].value + (pair.far ? ", " : " or ") +
                            pair.clusters[1].value +
                            (pair.far ? " or " + pair.far->cluster.value : "");
    if (invocation.arguments.size() < 2) {
        // A rerun would otherwise force the pair back.
        if (!invocation.enabled("force")) return std::nullopt;
        return fail(ErrorCode::kBadConfig, "with --force, name the new primary: " + all);
    }
    if (const auto member = pair.index_of(invocation.arguments[1])) return member;
    return fail(
        ErrorCode::kBadConfig,
        "cluster '" + invocation.arguments[1] + "' is not in the pair; name " + all
    );
}

void note_far_alternative(const ClusterPool& pool, const Pair& pair, const PairDirection& now) {
    const auto may_be_down = [&pool](const Text& name) { return pool.may_be_down(name.value); };
    if (!pair.far || now.far_writes || !std::ranges::all_of(pair.clusters, may_be_down)) return;
    note(
        "If both sites stay down, fail over to the far standby: " +
        SuggestedCommand{"pair failover", {pair.name.value, pair.far->cluster.value}}.text()
    );
}

// Warns and returns false if a member cannot be asked. A takeover's own checks decide whether it
// needs that member.
Task<bool> is_known_to_need_rejoin(CommandContext context, ClusterPool& pool, std::string link) {
    const Result<bool> is_needed = co_await needs_rejoin(context, pool, std::move(link));
    if (!is_needed) note("warning: " + is_needed.error().to_string());
    co_return is_needed && *is_needed;
}

// The near primary has taken over, but the far standby does not follow it yet.
Task<bool> has_unfinished_failback(
    CommandContext context, ClusterPool& pool, const Pair& pair, PairDirection now
) {
    if (!pair.far || now.far_writes || now.lacks_primary) co_return false;
    const std::string& link = pair.far->failback_links.at(now.primary).value;
    co_return co_await is_known_to_need_rejoin(context, pool, link);
}

Task<Result<ExitCode>> take_over_in_pair(
    CommandContext context,
    RecoveryVerb verb,
    std::optional<std::size_t> new_primary,
    ClusterPool& pool,
    const Pair& pair,
    PairDirection now
) {
    const TakeoverRequest request{
        verb == RecoveryVerb::kFailover ? Takeover::kFailover : Takeover::kSwitchover,
        new_primary,
        pool.silent(pair.member(now.primary).value) != nullptr,
        verb == RecoveryVerb::kFailover && pair.far &&
            context.invocation.list("down") == std::vector{pair.far->cluster.value}
    };
    SEALANE_CO_TRY(TakeoverStep step, choose_takeover(pair, now, request));
    if (verb == RecoveryVerb::kSwitchover && step.new_primary == now.primary &&
        co_await has_unfinished_failback(context, pool, pair, now))
        step = {pair.far->failback_links.at(now.primary).value, now.primary, true};
    if (step.crosses_far_link)
        co_return co_await recover_link(context, pool.topology(), step.link, verb);
    const std::string& primary = pair.member(step.new_primary).value;
    const Link& link = *pool.topology().find_link(step.link);
    // The link's operation can be rerun, but it knows nothing of a primary that never moved.
    if (step.new_primary == now.primary && !now.lacks_primary && !now.has_moved &&
        pool.silent(primary) == nullptr) {
        SEALANE_CO_CHECK(co_await check_working_primary(pool, link));
        co_return report_unmoved_primary(
            context.invocation, {Subject::Kind::kPair, pair.name.value}, primary
        );
    }
    const ExitCode code = co_await run_link_operation(context, pool, link, verb);
    if (code != ExitCode::kOk) note_far_alternative(pool, pair, now);
    if (code == ExitCode::kOk && now.far_writes)
        note(
            "Applications still use " + pair.far->cluster.value + ". To make " + primary +
            " its standby, run: " + SuggestedCommand{"pair rejoin", {pair.name.value}}.text()
        );
    co_return code;
}

Task<ExitCode> operate_pair(
    CommandContext context,
    const Topology& topology,
    std::string name,
    RecoveryVerb verb,
    std::optional<std::size_t> new_primary
) {
    return with_pair_direction(
        context,
        topology,
        std::move(name),
        std::bind_front(take_over_in_pair, context, verb, new_primary)
    );
}

// Rejoins each member that needs it. If none does, the link to the primary says so. A silent member
// fails the command, but only after the others have rejoined.
Task<Result<ExitCode>> rejoin_pair(
    CommandContext context, ClusterPool& pool, const Pair& pair, PairDirection now
) {
    const std::vector<std::string> links = rejoin_links(pair, now);
    const Topology& topology = pool.topology();
    if (!pair.far)
        co_return co_await run_link_operation(
            context, pool, *topology.find_link(links.front()), RecoveryVerb::kRejoin
        );
    const Invocation as_text = without_json(context.invocation);
    const CommandContext step{context.world, as_text, context.interrupted};
    bool has_rejoined = false;
    Status all_respond{};
    for (const std::string& link : links) {
        const Result<bool> is_needed = co_await needs_rejoin(context, pool, link);
        if (!is_needed && all_respond) all_respond = fail(is_needed.error());
        if (!is_needed || !*is_needed) continue;
        const ExitCode code = co_await recover_link(step, topology, link, RecoveryVerb::kRejoin);
        if (code != ExitCode::kOk) co_return code;
        has_rejoined = true;
    }
    SEALANE_CO_CHECK(all_respond);
    if (!has_rejoined)
        co_return co_await recover_link(
            context, topology, now.far_writes ? links.back() : links.front(), RecoveryVerb::kRejoin
        );
    if (context.invocation.json())
        print_json(boost::json::object{{"pair", pair.name.value}, {"follows", true}});
    co_return ExitCode::kOk;
}

Task<Status> await_ready_standby(CommandContext context, ClusterPool& pool, const Pair& pair) {
    SEALANE_CO_TRY(const Instant deadline, command_deadline(context));
    const Duration timeout = deadline - context.world.now();
    while (!context.interrupted()) {
        const PairStatus status = co_await pair_status(pool, pair, context.world.now() + timeout);
        if (is_ready_for_switchover(pair, status)) {
            for (const std::string& warning : status.warnings) note("warning: " + warning);
            co_return Status{};
        }
        if (context.world.now() >= deadline) {
            note(pair_status_text({status}));
            const std::string& home = pair.clusters[0].value;
            const std::string& primary = pair.clusters[1].value;
            co_return fail(
                ErrorCode::kDeadlineExceeded,
                home + " has rejoined but the pair is not ready yet, so " + primary +
                    " is still the primary. If the fault is at " + primary + ", run: " +
                    SuggestedCommand{"pair switchover", {pair.name.value, home}}.text() +
                    ". To resume, rerun: " + context.invocation.command_line()
            );
        }
        co_await context.world.sleep(kFailbackPoll);
    }
    co_return fail(Error::stopped());
}

// The operator trusts the site again. Resuming would also end a hold and dismiss a correction, so
// those keep the wait.
Task<void> end_wait_after_failover(ClusterPool& pool, const Pair& pair, Instant deadline) {
    if (!pair.automatic_failover) co_return;
    const auto witness = co_await ask_pair_witness(
        pool,
        pair,
        client::lease_order(pair.links[0].value, kafka::kWitnessDescribe),
        std::min(deadline, pool.world().now() + 2s)
    );
    if (!witness || witness->record.hold.since_ms >= 0 ||
        witness->record.next_automatic_ms <= pool.world().wall().ms)
        co_return;
    const PairStatus status = co_await pair_status(pool, pair, deadline);
    if (!status.last_failover || !status.last_failover->lossless ||
        status.has(FindingKind::kFailoverLostRecords))
        co_return;
    const Status resumed = co_await resume_pair(pool, pair, deadline);
    note(
        resumed ? pair.name.value + " may fail over by itself again"
                : "warning: the wait after the last automatic failover continues: " +
                      resumed.error().to_string()
    );
}

Task<Result<ExitCode>> fail_pair_back(
    CommandContext context, ClusterPool& pool, const Pair& pair, PairDirection direction
) {
    SEALANE_CO_TRY(const Instant limit, command_deadline(context));
    const std::string& name = pair.name.value;
    const std::string& primary = pair.clusters.at(direction.primary).value;
    const Invocation as_text = without_json(context.invocation);
    const CommandContext step{context.world, as_text, context.interrupted};
    const Link& inward = *pool.topology().find_link(pair.links.at(1 - direction.primary).value);
    if (direction.far_writes) {
        // The near primary takes over from the far standby only together with its own standby.
        ExitCode code = ExitCode::kOk;
        if (co_await is_known_to_need_rejoin(context, pool, inward.name.value))
            code = co_await run_link_operation(step, pool, inward, RecoveryVerb::kRejoin);
        if (code != ExitCode::kOk) co_return code;
        code = co_await recover_link(
            direction.primary == 0 ? context : step,
            pool.topology(),
            pair.far->link.value,
            RecoveryVerb::kFailback
        );
        if (code != ExitCode::kOk || direction.primary == 0) co_return code;
    } else if (direction.primary == 1 &&
               co_await has_unfinished_failback(context, pool, pair, direction)) {
        const ExitCode code = co_await recover_link(
            step, pool.topology(), pair.far->failback_links[1].value, RecoveryVerb::kSwitchover
        );
        if (code != ExitCode::kOk) co_return code;
    } else if (const auto far = co_await find_far_primary(pool, pair, primary, limit)) {
        co_return fail(ErrorCode::kInvalidRequest, "nothing was changed: " + far->text);
    }
    if (direction.primary == 1 && !direction.is_switching_over) {
        const ExitCode code =
            co_await run_link_operation(step, pool, inward, RecoveryVerb::kRejoin);
        if (code != ExitCode::kOk) co_return code;
        SEALANE_CO_CHECK(co_await await_ready_standby(context, pool, pair));
    }
    const ExitCode code =
        co_await operate_pair(context, pool.topology(), name, RecoveryVerb::kSwitchover, 0U);
    SEALANE_CO_TRY(const Instant deadline, command_deadline(context));
    if (code == ExitCode::kOk) co_await end_wait_after_failover(pool, pair, deadline);
    co_return code;
}

}  // namespace

Task<ExitCode> recover_pair(
    CommandContext context, const Topology& topology, std::string name, RecoveryVerb verb
) {
    const auto abort_failback = [context](ClusterPool& pool, const Pair& pair, PairDirection now) {
        const std::size_t to = now.far_writes ? now.primary : 0;
        return take_over_in_pair(context, RecoveryVerb::kSwitchover, to, pool, pair, now);
    };
    if (verb == RecoveryVerb::kFailback && context.invocation.enabled("abort"))
        co_return co_await with_pair_direction(context, topology, name, abort_failback);
    if (verb == RecoveryVerb::kRejoin)
        co_return co_await with_pair_direction(
            context, topology, name, std::bind_front(rejoin_pair, context)
        );
    if (verb == RecoveryVerb::kFailback)
        co_return co_await with_pair_direction(
            context, topology, name, std::bind_front(fail_pair_back, context)
        );
    const auto pair = named_pair(topology, name);
    if (!pair) co_return refused(pair.error());
    const auto side = named_side(context.invocation, **pair);
    if (!side) co_return refused(side.error());
    co_return co_await operate_pair(context, topology, name, verb, *side);
}

}  // namespace sealane::topology
