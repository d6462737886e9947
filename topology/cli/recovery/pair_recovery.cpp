// The recovery verbs for a pair. Each chooses one of the pair's two links, and runs on that.

#include "common/link/leases.hpp"
#include "topology/cli/cluster_session.hpp"
#include "topology/cli/output.hpp"
#include "topology/cli/pair_forms.hpp"
#include "topology/cli/pair_session.hpp"
#include "topology/cli/recovery/link_recovery.hpp"
#include "topology/links/far_status.hpp"
#include "topology/links/pair_hold.hpp"
#include "topology/recovery/working_primary.hpp"
#include "topology/report/pair_report.hpp"

namespace sealane::topology {
namespace {

using runtime::Task;

constexpr Duration kFailbackPoll = 500ms;

// The side that the command line names as the new primary; none: the present standby.
Result<std::optional<std::size_t>> named_side(const Invocation& invocation, const Pair& pair) {
    const std::string both = pair.clusters[0].value + " or " + pair.clusters[1].value;
    if (invocation.arguments.size() < 2) {
        // A rerun would otherwise force the pair back.
        if (!invocation.enabled("force")) return std::nullopt;
        return fail(ErrorCode::kBadConfig, "with --force, name the new primary: " + both);
    }
    for (const std::size_t side : {0U, 1U})
        if (pair.clusters.at(side) == invocation.arguments[1]) return side;
    return fail(
        ErrorCode::kBadConfig,
        "cluster '" + invocation.arguments[1] + "' is not in the pair; name " + both
    );
}

Task<ExitCode> operate_pair(
    CommandContext context,
    const Topology& topology,
    std::string name,
    RecoveryVerb verb,
    std::optional<std::size_t> new_primary
) {
    const auto operate = [&](ClusterPool& pool, const Pair& pair, PairDirection now
                         ) -> Task<Result<ExitCode>> {
        const bool rejoins = verb == RecoveryVerb::kRejoin;
        const std::size_t to = new_primary.value_or(rejoins ? now.primary : 1 - now.primary);
        const std::string& primary = pair.clusters.at(to).value;
        const Link& link = *topology.find_link(pair.links.at(1 - to).value);
        // The link's operation can be rerun, but it knows nothing of a primary that never moved.
        if (!rejoins && to == now.primary && !now.lacks_primary && !now.has_moved &&
            pool.silent(primary) == nullptr) {
            SEALANE_CO_CHECK(co_await check_working_primary(pool, link));
            co_return report_unmoved_primary(
                context.invocation, {Subject::Kind::kPair, name}, primary
            );
        }
        co_return co_await run_link_operation(context, pool, link, verb);
    };
    co_return co_await with_pair_direction(context, topology, name, operate);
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
    if (const auto far = co_await find_far_primary(pool, pair, primary, limit))
        co_return fail(ErrorCode::kInvalidRequest, "nothing was changed: " + far->text);
    if (direction.primary == 1 && !direction.is_switching_over) {
        const Invocation as_text = without_json(context.invocation);
        const CommandContext step{context.world, as_text, context.interrupted};
        const ExitCode code =
            co_await operate_pair(step, pool.topology(), name, RecoveryVerb::kRejoin, std::nullopt);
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
    if (verb == RecoveryVerb::kFailback && context.invocation.enabled("abort"))
        co_return co_await operate_pair(context, topology, name, RecoveryVerb::kSwitchover, 0U);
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
