#include "topology/cli/pair_forms.hpp"

#include "common/config/name_scope.hpp"
#include "common/config/pair_logs.hpp"
#include "common/link/leases.hpp"
#include "topology/cli/everyday/topic_patterns.hpp"
#include "topology/cli/link_choice.hpp"
#include "topology/cli/link_recovery.hpp"
#include "topology/cli/output.hpp"
#include "topology/cli/pair_session.hpp"
#include "topology/cli/topology_source.hpp"
#include "topology/links/current_primary.hpp"
#include "topology/links/far_status.hpp"
#include "topology/links/pair_hold.hpp"
#include "topology/links/pair_status.hpp"
#include "topology/model/internal_topics.hpp"
#include "topology/report/pair_report.hpp"

namespace sealane::topology {
namespace {

using runtime::Task;

constexpr Duration kFailbackPoll = 500ms;

using OnPair = std::function<Task<Result<ExitCode>>(ClusterPool&, const Pair&, PairDirection)>;

Task<ExitCode> with_pair_direction(CommandContext context, std::string name, OnPair body) {
    const auto topology = command_topology(context);
    const auto deadline = command_deadline(context);
    if (!topology || !deadline) co_return refused(!topology ? topology.error() : deadline.error());
    const auto pair = named_pair(*topology, name);
    if (!pair) co_return refused(pair.error());
    ClusterPool pool = open_pool(context, *topology);
    const PairDirection direction = co_await pair_direction(pool, **pair, *deadline);
    Result<ExitCode> code = fail(ErrorCode::kBadConfig, renamed_links_text(**pair));
    if (!direction.has_renamed_links) code = co_await body(pool, **pair, direction);
    co_await pool.stop();
    co_return code ? *code : refused(code.error());
}

Task<ExitCode> run_as(CommandContext context, Invocation invocation, CommandBody body) {
    co_return co_await body({context.world, invocation, context.interrupted, context.commit});
}

bool is_topic_of(const Pair& pair, const std::string& topic) {
    return selection_covers(pair.topics, topic);
}

// An ordinary listener knows a pair's groups under qualified names.
Result<Invocation> at_cluster(
    Invocation invocation, const CommandSpec& command, const Pair& pair, const std::string& cluster
) {
    const auto qualify = [&pair](std::string& group) {
        const std::string prefix = config::PairKey{pair.name.value, ""}.qualified();
        if (!group.starts_with(prefix)) group.insert(0, prefix);
    };
    invocation.flags["cluster"] = {cluster};
    if (invocation.has("group")) std::ranges::for_each(invocation.flags["group"], qualify);
    if (command.arguments.starts_with("GROUP") || command.arguments == "TRANSACTIONAL_ID")
        qualify(invocation.arguments.front());
    if (!command.arguments.starts_with("TOPIC")) return invocation;
    for (const std::string& topic : invocation.arguments) {
        if (!is_topic_pattern(topic) && !is_topic_of(pair, topic))
            return fail(
                ErrorCode::kBadConfig,
                "pair " + pair.name.value + " does not replicate " + topic +
                    (config::is_reserved_topic(topic)
                         ? ", because such a topic belongs to one cluster; use --cluster"
                     : topic.starts_with("__") ? "; add a pattern that begins with __ to the "
                                                 "pair's topics, or use --cluster"
                                               : "; add it to the pair's topics, or use --cluster")
            );
        if (command.arguments != "TOPIC ...") break;
    }
    return invocation;
}

Task<ExitCode> run_at_primary_of_pair(CommandContext context, CommandSpec command) {
    if (context.invocation.has("bootstrap"))
        co_return refused(
            {ErrorCode::kBadConfig,
             "--pair finds the primary in the topology; leave out --bootstrap"}
        );
    co_return co_await with_pair_direction(
        context,
        context.invocation.text("pair"),
        [&](ClusterPool& pool, const Pair& pair, PairDirection direction
        ) -> Task<Result<ExitCode>> {
            const std::string& primary = pair.clusters.at(direction.primary).value;
            if (const Error* silent = pool.silent(primary))
                co_return fail(silent->in("the primary " + primary));
            if (direction.lacks_primary)
                co_return fail(
                    ErrorCode::kLeaderNotAvailable,
                    "pair " + pair.name.value +
                        " has no primary now; see: " + SuggestedCommand{"pair status"}.text()
                );
            SEALANE_CO_TRY(
                Invocation invocation, at_cluster(context.invocation, command, pair, primary)
            );
            SEALANE_CO_TRY(const Instant limit, command_deadline(context));
            if (const auto far = co_await find_far_primary(pool, pair, primary, limit))
                note(
                    "warning: " + far->text +
                    "\nTo use the far standby, pass --cluster=" + far->subject
                );
            co_return co_await run_as(context, std::move(invocation), command.body);
        }
    );
}

Task<ExitCode> waive_standby(CommandContext context) {
    co_return co_await with_pair_direction(
        context,
        context.invocation.arguments.front(),
        [&](ClusterPool& pool, const Pair& pair, PairDirection direction
        ) -> Task<Result<ExitCode>> {
            const Link& link = *pool.topology().find_link(pair.links.at(direction.primary).value);
            co_return co_await run_link_operation(context, pool, link, LinkOperation::kWaive);
        }
    );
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

Task<ExitCode> fail_back(CommandContext context, CommandBody rejoin, CommandBody switchover) {
    co_return co_await with_pair_direction(
        context,
        context.invocation.arguments.front(),
        [&](ClusterPool& pool, const Pair& pair, PairDirection direction
        ) -> Task<Result<ExitCode>> {
            SEALANE_CO_TRY(const Instant limit, command_deadline(context));
            const std::string& primary = pair.clusters.at(direction.primary).value;
            if (const auto far = co_await find_far_primary(pool, pair, primary, limit))
                co_return fail(ErrorCode::kInvalidRequest, "nothing was changed: " + far->text);
            if (direction.primary == 1 && !direction.is_switching_over) {
                // Only the switchover prints JSON.
                Invocation step = context.invocation;
                step.flags.erase("output");
                if (const ExitCode code = co_await run_as(context, std::move(step), rejoin);
                    code != ExitCode::kOk)
                    co_return code;
                SEALANE_CO_CHECK(co_await await_ready_standby(context, pool, pair));
            }
            const ExitCode code = co_await switchover(context);
            SEALANE_CO_TRY(const Instant deadline, command_deadline(context));
            if (code == ExitCode::kOk) co_await end_wait_after_failover(pool, pair, deadline);
            co_return code;
        }
    );
}

}  // namespace

Result<std::function<bool(const std::string&)>> topics_of_chosen_pair(const CommandContext& context
) {
    if (!context.invocation.has("pair")) return [](const std::string&) { return true; };
    SEALANE_TRY(const Topology topology, command_topology(context));
    SEALANE_TRY(const Pair* const pair, named_pair(topology, context.invocation.text("pair")));
    return [pair = *pair](const std::string& topic) { return is_topic_of(pair, topic); };
}

void add_pair_forms(std::vector<CommandSpec>& table) {
    for (CommandSpec& command : table) {
        if (!command.words.starts_with("topic ") && !command.words.starts_with("group ") &&
            !command.words.starts_with("transaction ") && command.words != "backup restore" &&
            command.words != "client list")
            continue;
        command.flags.emplace_back("pair");
        command.body = [plain = command](CommandContext context) {
            return context.invocation.has("pair") ? run_at_primary_of_pair(context, plain)
                                                  : plain.body(context);
        };
    }
    const auto row = [&table](std::string_view words) {
        return std::ranges::find(table, words, &CommandSpec::words);
    };
    const std::vector<CommandSpec> more{
        {.words = "pair failback",
         .arguments = "PAIR",
         .summary = "Make a pair's first cluster the primary again",
         .details = "Rejoins that cluster, waits up to --timeout until it is ready, and switches "
                    "over to it. Rerun the\ncommand to resume.",
         .flags = {"topology", "yes", "abort", "delete-stale-copies"},
         .arguments_min = 1,
         .arguments_max = 1,
         .body =
             [rejoin = row("pair rejoin")->body,
              switchover = row("pair switchover")->body](CommandContext context) {
                 return context.invocation.enabled("abort")
                            ? switchover(context)
                            : fail_back(context, rejoin, switchover);
             }},
        {.words = "pair verify",
         .arguments = "PAIR",
         .summary = "Compare the records of a pair's primary and standby",
         .details = "Runs `sealane link verify` on the link from the primary.",
         .flags = row("link verify")->flags,
         .arguments_min = 1,
         .arguments_max = 1,
         .body = row("link verify")->body},
        {.words = "pair waive",
         .arguments = "PAIR",
         .summary = "Let a pair's primary accept writes while its standby is off",
         .details = "Runs `sealane link waive` on the link from the primary. If the standby is "
                    "only isolated and takes\nover, both clusters will accept writes.",
         .flags = row("link waive")->flags,
         .arguments_min = 1,
         .arguments_max = 1,
         .body = waive_standby},
    };
    table.insert(row("pair rejoin") + 1, more.begin(), more.end());
}

}  // namespace sealane::topology
