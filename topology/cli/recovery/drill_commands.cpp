// sealane drill run, abort, list, show.

#include "topology/base/child_process.hpp"
#include "topology/base/response_timeout.hpp"
#include "topology/base/suggested_command.hpp"
#include "topology/cli/cluster_session.hpp"
#include "topology/cli/commands.hpp"
#include "topology/cli/link_choice.hpp"
#include "topology/cli/output.hpp"
#include "topology/cli/question.hpp"
#include "topology/cli/recovery/drill_evidence.hpp"
#include "topology/cli/recovery/drill_plan.hpp"
#include "topology/cli/topics/client_commands.hpp"
#include "topology/cli/topology_source.hpp"
#include "topology/demo/demo_daemons.hpp"
#include "topology/drill/drill_history.hpp"
#include "topology/drill/drill_loss.hpp"
#include "topology/drill/drill_verdict.hpp"
#include "topology/drill/group_drill.hpp"
#include "topology/drill/pair_readiness.hpp"
#include "topology/drill/readiness.hpp"
#include "topology/drill/readiness_reader.hpp"
#include "topology/drill/report.hpp"
#include "topology/drill/report_files.hpp"
#include "topology/judge/member_findings.hpp"
#include "topology/links/mirror_word.hpp"
#include "topology/links/pair_status.hpp"
#include "topology/links/who_asks.hpp"
#include "topology/model/kafka_fencing.hpp"
#include "topology/model/reverse_link.hpp"
#include "topology/recovery/far_standby.hpp"
#include "topology/recovery/switchover.hpp"

#include <algorithm>
#include <unistd.h>

namespace sealane::topology {
namespace {

using runtime::Task;

constexpr ResponseTimeout kLookLimit{20s};

// Everything that one drill works with.
struct Order {
    CommandContext context;
    ClusterPool& pool;
    const Link& link;
    DrillPlan plan;
    LosePrimary lose;
    std::string reports;  // the folder
    bool in_demo = false;
    std::vector<ReadinessCheck> checks = {};
    PairLogin login = {};
};

std::string abort_command(const Order& order) {
    return drill_abort_command(order.plan.link, order.plan.pair).text();
}

// Nothing: go on with the state.
Task<std::optional<ExitCode>> check_alone(const Order& order, const DrillResult& state) {
    const std::string& drill = state.plan.probes.topic;
    if (state.host == this_host()) {
        if (!runs_on_this_host(state)) co_return std::nullopt;
        co_return refused(
            {ErrorCode::kInvalidRequest,
             drill + " is already running, in process " + std::to_string(state.process)}
        );
    }
    note(drill + " was run on " + state.host + " by " + state.plan.by + ".");
    co_return co_await confirm(order.context, "Has it stopped there, and should it resume here?");
}

// An open drill of the link goes on, if it is of the kind that was asked for.
Task<Result<DrillResult>> begin_or_go_on(const Order& order) {
    SEALANE_CO_TRY(client::ClusterClient* const standby, order.pool.get(order.plan.standby));
    const Instant limit = order.context.world.now() + kLookLimit;
    SEALANE_CO_TRY(auto open, co_await find_open_drill(*standby, order.plan.link, limit));
    if (!open) co_return DrillResult{order.plan, {}, {}, {}};
    const bool same = open->plan.move == order.plan.move && open->plan.scope == order.plan.scope;
    if (same) co_return *std::move(open);
    co_return fail(
        ErrorCode::kInvalidRequest,
        "a " + std::string(name_of(open->plan.move)) + " drill of link " + order.plan.link +
            " has not ended: rerun it " +
            (open->plan.scope == DrillScope::kProbes ? "with" : "without") +
            " --probes-only, or abort it: " + abort_command(order)
    );
}

Task<bool> has_open_drill(const Order& order) {
    const auto standby = order.pool.get(order.plan.standby);
    if (!standby) co_return false;
    const Instant limit = order.context.world.now() + kLookLimit;
    const auto open = co_await find_open_drill(**standby, order.plan.link, limit);
    co_return open && open->has_value();
}

std::string pair_failback_text(const Order& order, const DrillResult& result) {
    const DrillPlan& plan = result.plan;
    std::string text =
        plan.standby + " is the primary of pair " + plan.pair + ". To fail back" +
        (result.primary_follows || order.in_demo ? "" : " when " + plan.primary + " is back") +
        ":\n";
    if (order.in_demo) text += "  " + SuggestedCommand{"demo up"}.text() + "\n";
    // A failback leads to the first of the pair's clusters.
    if (order.pool.topology().find_pair(plan.pair)->clusters[0] == plan.primary)
        return text + "  " + SuggestedCommand{"pair failback", {plan.pair}}.text();
    if (!result.primary_follows && !plan.awaits_takeover())
        text += "  " + SuggestedCommand{"pair rejoin", {plan.pair}}.text() + "\n";
    return text + "  " + SuggestedCommand{"pair switchover", {plan.pair, plan.primary}}.text();
}

void print_result(const Order& order, const DrillResult& result, const std::string& report) {
    if (order.context.invocation.json()) return print_json_text(report_json(result));
    print(report_text(result) + "report   " + report + "\n");
    const std::string& link = result.plan.link;
    if (result.plan.scope == DrillScope::kProbes || result.plan.fails_back()) return;
    if (!result.plan.pair.empty()) return note(pair_failback_text(order, result));
    const Link* reverse = reverse_link(order.pool.topology(), order.link);
    if (order.in_demo && reverse != nullptr)
        return note(
            result.plan.primary + " is down, and " + result.plan.standby +
            " is the primary. To fail back:\n  " + SuggestedCommand{"demo up"}.text() + "\n  " +
            link_command("failback", link)
        );
    if (order.in_demo)
        return note(
            "the link is promoted and " + result.plan.primary +
            " is down; to start again: " + SuggestedCommand{"demo down", {}, {{"purge"}}}.text() +
            " && " + SuggestedCommand{"demo up"}.text()
        );
    if (result.primary_follows)
        return note(
            "clients write to " + result.plan.standby + " now, and " + result.plan.primary +
            " follows"
        );
    note(
        "clients write to " + result.plan.standby + " now. To let " + result.plan.primary +
        " follow" + (result.plan.move == DrillMove::kFailover ? " when it is back" : "") + ": " +
        link_command("rejoin", link)
    );
}

std::string report_folder(const Order& order) {
    const Invocation& invocation = order.context.invocation;
    return invocation.has("report") ? invocation.text("report")
                                    : order.reports + "/" + order.plan.probes.topic;
}

Task<void> record_failure(const Order& order, std::string word, std::string reason) {
    const auto verdict =
        drill_verdict(order.plan, std::move(word), std::move(reason), order.context.world.wall());
    if (const Status written = write_report(report_folder(order), verdict); !written)
        note("warning: " + written.error().detail());
    if (const Status stored = co_await record_attempt(order.pool, order.plan, verdict); !stored)
        note("warning: no cluster has recorded this attempt: " + stored.error().to_string());
}

Task<ExitCode> refuse_drill(const Order& order, Error why) {
    const ExitCode code = refused(why);
    co_await record_failure(order, kDrillNotStarted, why.detail());
    co_return code;
}

// Fails only if the clusters refuse this principal. The drill itself waits longer for slow ones.
Task<Status> announce_drill(const Order& order) {
    const auto start = drill_verdict(
        order.plan, std::string(audit::kDrillStarted), "", order.context.world.wall()
    );
    const Status stored = co_await record_attempt(order.pool, order.plan, start);
    if (stored) co_return Status{};
    if (stored.error().code() == ErrorCode::kTopicAuthorizationFailed)
        co_return fail(stored.error().in(
            "the drill was not started; it needs the certificate of the operator or of an admin"
        ));
    note("warning: no cluster has recorded the start of this drill: " + stored.error().to_string());
    co_return Status{};
}

// A step that times out does not know why, but the pair's status often does.
Task<void> note_pair_risks(const Order& order) {
    const Pair* const pair = order.pool.topology().find_pair(order.link.common_pair());
    if (pair == nullptr) co_return;
    const PairStatus status =
        co_await pair_status(order.pool, *pair, order.context.world.now() + kLookLimit);
    for (const std::string& risk : status.risks) note("at risk: " + risk);
}

// The drill has promised to switch back.
Task<void> note_if_far_writes(const Order& order) {
    const Pair& pair = *order.pool.topology().find_pair(order.plan.pair);
    const Instant limit = order.context.world.now() + kLookLimit;
    if ((co_await pair_direction(order.pool, pair, limit)).far_writes)
        note(order.plan.standby + " is the primary now, and stays so until the drill is resumed.");
}

Task<ExitCode> run_order(Order order) {
    auto state = co_await begin_or_go_on(order);
    if (!state) co_return co_await refuse_drill(order, state.error());
    order.plan = state->plan;
    if (state->started_at_ms == 0)
        if (const Status shared = co_await share_drill_history(order.pool, order.link); !shared)
            note("warning: " + shared.error().to_string());
    if (state->started_at_ms != 0) {
        if (const auto end = co_await check_alone(order, *state)) co_return *end;
    } else if (const Status allowed = co_await announce_drill(order); !allowed) {
        co_return refused(allowed.error());
    }
    state->host = this_host();
    state->process = getpid();
    state->checks = order.checks;
    Progress progress(order.context.invocation.enabled("quiet"));
    DrillHooks hooks;
    hooks.lose_primary = order.lose;
    hooks.login = order.login;
    hooks.tell = [&progress](const std::string& what) { progress.done(what); };
    hooks.interrupted = order.context.interrupted;
    const auto result =
        co_await run_drill(order.pool, order.link, *std::move(state), std::move(hooks));
    if (!result && result.error().code() == kOtherDrillRuns)
        co_return co_await refuse_drill(
            order, {ErrorCode::kInvalidRequest, result.error().detail()}
        );
    if (!result && result.error().code() == kDrillWasDismissed)
        co_return refused(
            {ErrorCode::kInvalidRequest,
             result.error().detail() + ". To see which cluster is the primary, run: " +
                 SuggestedCommand{"status"}.text() +
                 "\nIf that command has not finished the drill, run: " + abort_command(order)}
        );
    if (!result) {
        const bool interrupted = result.error().is_stopped();
        const bool can_resume = result.error().code() != kPrimaryHasMoved;
        const Error shown = can_resume ? result.error()
                                       : Error(ErrorCode::kInvalidRequest, result.error().detail());
        const ExitCode code = interrupted ? ExitCode::kInterrupted : refused(shown);
        if (can_resume && order.plan.fails_back()) co_await note_if_far_writes(order);
        if (can_resume) note("To resume, rerun: " + order.context.invocation.command_line());
        note("To abort it: " + abort_command(order));
        co_await record_failure(
            order, interrupted ? "interrupted" : "failed", result.error().detail()
        );
        if (!interrupted && order.plan.is_rehearsal) co_await note_pair_risks(order);
        co_return code;
    }
    const std::string directory = report_folder(order);
    const Status written = write_report(directory, *result);
    print_result(order, *result, written ? directory + "/report.html" : "not written");
    if (!written) co_return refused(written.error());
    co_return missed_objectives(*result).empty() ? ExitCode::kOk : ExitCode::kObjectiveMissed;
}

// The RTO is left for the drill to measure.
Task<Status> check_pair_works(const Order& order) {
    if (!order.plan.probes_follow_pair()) co_return Status{};
    const Instant limit = order.context.world.now() + kLookLimit;
    for (const ReadinessCheck& check : judge_pair_readiness(
             order.pool.topology(),
             co_await read_pair_readiness(order.pool, order.link, order.login, limit)
         ))
        if (check.verdict == ReadinessCheck::Verdict::kWarning)
            note("warning: " + check.what);
        else if (check.verdict != ReadinessCheck::Verdict::kOk && check.name != kRtoCheck)
            co_return fail(
                ErrorCode::kInvalidRequest,
                "pair " + order.plan.pair + " is not ready, so the drill was not started: " +
                    check.what + (check.mend.empty() ? "" : "; " + check.mend)
            );
    co_return Status{};
}

Task<ExitCode> drill_demo(CommandContext context, ClusterPool& pool) {
    const DemoHome home = demo_home(context.invocation);
    const auto state = home.load();
    if (!state) co_return refused(state.error());
    const auto link = co_await drilled_link(pool, context.invocation, true, DrillPurpose::kRun);
    if (!link) co_return refused(link.error());
    auto plan = plan_drill(context, pool.topology(), **link);
    if (!plan) co_return refused(plan.error());
    plan->leaves_topic = true;
    Order order{
        context,
        pool,
        **link,
        *plan,
        [home, primary = plan->primary] { return kill_cluster(home, primary); },
        home.directory() + "/drills",
        true
    };
    const bool runs = std::ranges::any_of(state->processes, [&plan](const DemoProcess& process) {
        return process.cluster == plan->primary && is_running(process.pid, process.program);
    });
    if (plan->awaits_takeover())
        order.lose = [home, &pool, primary = plan->primary] {
            return kill_site(home, primary, std::string(pool.topology().domain_of(primary)));
        };
    if (co_await has_open_drill(order)) co_return co_await run_order(std::move(order));
    if (runs) {
        const Status works = co_await check_pair_works(order);
        if (!works) co_return co_await refuse_drill(order, works.error());
        co_return co_await run_order(std::move(order));
    }
    co_return refused(
        {ErrorCode::kNotFound,
         "no broker of " + plan->primary +
             " runs; start the demo: " + SuggestedCommand{"demo up"}.text()}
    );
}

// Nothing: go on. Only a link that does its work is drilled; a drill that has begun is.
Task<std::optional<ExitCode>> confirm_move(const Order& order) {
    const DrillPlan& plan = order.plan;
    if (plan.scope == DrillScope::kProbes) co_return std::nullopt;
    const bool planned = plan.move == DrillMove::kSwitchover;
    const std::string& command = order.context.invocation.text("lose");
    const std::string how = command.empty() ? "by hand" : "by: " + command;
    note(
        planned ? switchover_notice(order.pool.topology(), order.link) + " Then clients write to " +
                      plan.standby + "."
                : plan.primary + " is lost, " + how + ". What " + plan.standby +
                      " does not have by then is lost until " + plan.primary +
                      " is back. Then clients write to " + plan.standby + "."
    );
    if (plan.fails_back())
        note(
            "The drill then switches back to " + plan.primary +
            ". Each switchover aborts open transactions, and consumers rejoin their groups."
        );
    const std::string subject = plan.pair.empty() ? "link " + plan.link : "pair " + plan.pair;
    co_return co_await confirm(
        order.context, "This changes the primary for every topic of " + subject + ". Begin?"
    );
}

Task<Status> check_link_works(const Order& order) {
    std::vector<const Link*> one{&order.link};
    const Instant limit = order.context.world.now() + kLookLimit;
    const auto all = co_await ask_links(order.pool, std::move(one), limit);
    if (!all.front().deleted.empty())
        co_return fail(
            ErrorCode::kInvalidRequest, "the drill was not started: " + all.front().warnings.front()
        );
    if (const auto problems = far_member_problems(all.front());
        order.plan.standby_is_far && !problems.empty())
        co_return fail(
            ErrorCode::kInvalidRequest, "the drill was not started: " + problems.front()
        );
    if (all.front().verdict == LinkHealth::kOk) co_return Status{};
    co_return fail(
        ErrorCode::kInvalidRequest,
        "link " + order.plan.link + " is " + all.front().verdict_and_cause() +
            "; the drill was not started"
    );
}

Task<Status> check_can_move(const Order& order) {
    SEALANE_CO_CHECK(co_await check_link_works(order));
    const Instant limit = order.context.world.now() + kLookLimit;
    SEALANE_CO_CHECK(co_await check_probe_group(order.pool, order.link, order.plan, limit));
    co_return co_await check_pair_works(order);
}

Task<ExitCode> move_clusters(Order order) {
    if (!co_await has_open_drill(order)) {
        Status works = co_await check_can_move(order);
        if (!works) co_return co_await refuse_drill(order, works.error());
        if (!order.context.invocation.enabled("probes-only"))
            co_await warn_of_clients_left_behind(order.pool, order.link);
        if (const auto end = co_await confirm_move(order)) co_return *end;
        // The primary may have changed while the question waited.
        if (!order.context.invocation.enabled("yes")) works = co_await check_can_move(order);
        if (!works) co_return co_await refuse_drill(order, works.error());
    }
    co_return co_await run_order(std::move(order));
}

// Looks at everything, then tries it with a topic of its own.
Task<ExitCode> rehearse(Order order, Result<DrillPlan> plan) {
    const Instant limit = order.context.world.now() + 3 * Duration(kLookLimit);
    const DeploymentKind deployment = deployment_of(order.context.invocation);
    order.checks = co_await check_readiness(order.pool, order.link, limit, order.login, deployment);
    const bool can_try = std::ranges::none_of(order.checks, [](const ReadinessCheck& check) {
        const bool needed = check.name == "reach" || check.name == "rights" || check.name == "link";
        return needed && check.verdict == ReadinessCheck::Verdict::kFailed;
    });
    if (plan && can_try) {
        const Instant soon = order.context.world.now() + kLookLimit;
        const Status allowed = co_await check_probe_group(order.pool, order.link, order.plan, soon);
        if (!allowed) plan = fail(allowed.error());
    }
    if (plan && can_try) co_return co_await run_order(std::move(order));
    order.checks.push_back(
        {"probes",
         ReadinessCheck::Verdict::kFailed,
         plan ? "skipped, because a check above failed" : plan.error().detail(),
         ""}
    );
    if (order.context.invocation.json()) {
        print_json_text(checks_json(order.checks));
    } else {
        print(checks_text(order.checks));
    }
    const auto failed =
        std::ranges::find(order.checks, ReadinessCheck::Verdict::kFailed, &ReadinessCheck::verdict);
    co_await record_failure(
        order, kDrillChecksFailed, "the check '" + failed->name + "' failed: " + failed->what
    );
    co_return ExitCode::kObjectiveMissed;
}

Task<ExitCode> drill_groups(const Invocation& asked, ClusterPool& pool, const Link& link) {
    if (asked.enabled("switchover") || asked.enabled("failover") || asked.has("report"))
        co_return refused(
            {ErrorCode::kBadConfig,
             "the drill of a groups link moves only a probe group, and prints its result; leave "
             "out --switchover, --failover and --report"}
        );
    const auto checks = co_await drill_groups_link(pool, link);
    if (asked.json()) {
        print_json_text(checks_json(checks));
    } else {
        print(checks_text(checks));
    }
    co_return is_ready(checks) ? ExitCode::kOk : ExitCode::kObjectiveMissed;
}

// `topology` is the pool's.
Task<ExitCode> drill_topology(CommandContext context, ClusterPool& pool, Topology& topology) {
    const Invocation& asked = context.invocation;
    if (const Link* const named = topology.find_link(asked.text("link"));
        named != nullptr && named->kind == LinkKind::kGroups)
        co_return co_await drill_groups(asked, pool, *named);
    const auto link = co_await drilled_link(pool, asked, false, DrillPurpose::kRun);
    if (!link) co_return refused(link.error());
    if (const Status chosen = check_drilled_standby(topology, asked, **link); !chosen)
        co_return refused(chosen.error());
    co_await orient_far_link(pool, topology, **link, context.world.now() + kLookLimit);
    auto plan = plan_drill(context, topology, **link);
    const bool moves = asked.enabled("switchover") || asked.enabled("failover");
    if (moves && !plan) co_return refused(plan.error());
    Order order{
        context,
        pool,
        **link,
        plan.value_or(name_drill(context, topology, **link)),
        {},
        deployment_of(asked) == DeploymentKind::kDemo ? demo_home(asked).directory() + "/drills"
                                                      : drills_home()
    };
    const auto login = sasl_options(asked);
    if (!login) co_return refused(login.error());
    order.login = *login;
    // A one-way link out of Kafka may have no permission to store a role there.
    const bool stores_no_role = is_fenced_by_hand(topology, order.plan.primary) &&
                                reverse_link(topology, **link) == nullptr;
    const bool planned = moves ? asked.enabled("switchover") : !stores_no_role;
    order.plan.is_rehearsal = !moves;
    order.plan.can_refuse = !(*link)->from_kafka;
    order.plan.move = planned ? DrillMove::kSwitchover : DrillMove::kFailover;
    if (!moves || asked.enabled("probes-only")) order.plan.scope = DrillScope::kProbes;
    if (!moves) order.plan.after = 2s;
    if (!moves && !asked.has("baseline")) order.plan.baseline = 2s;
    order.lose = lose_by(context.operation(), pool, order.plan.primary, asked.text("lose"), note);
    if (moves) co_return co_await move_clusters(std::move(order));
    co_return co_await rehearse(std::move(order), std::move(plan));
}

Task<ExitCode> run(CommandContext context) {
    const Invocation& asked = context.invocation;
    int kinds = 0;
    for (const char* kind : {"rehearse", "switchover", "failover"}) kinds += asked.enabled(kind);
    if (kinds > 1 || (asked.has("lose") && !asked.enabled("failover")) ||
        (asked.has("lose") && asked.enabled("probes-only"))) {
        print_error(
            {ErrorCode::kBadConfig,
             kinds > 1
                 ? "choose one of --rehearse, --switchover and --failover"
                 : "--lose needs --failover without --probes-only: no other drill stops the primary"
            }
        );
        co_return ExitCode::kUsage;
    }
    const bool in_demo =
        kinds == 0 && deployment_of(asked) == DeploymentKind::kDemo && !asked.has("standby");
    if (in_demo)
        if (const auto state = demo_home(asked).load(); !state) co_return refused(state.error());
    auto topology = command_topology(context);
    if (!topology) co_return refused(topology.error());
    ClusterPool pool = open_pool(context, *topology);
    const ExitCode code =
        co_await (in_demo ? drill_demo(context, pool) : drill_topology(context, pool, *topology));
    co_await pool.stop();
    co_return code;
}

Task<ExitCode> with_argument_as_pair(CommandContext context, CommandBody body) {
    Invocation invocation = context.invocation;
    if (!invocation.arguments.empty() && (invocation.has("pair") || invocation.has("link"))) {
        print_error({ErrorCode::kBadConfig, "choose one of PAIR, --pair and --link"});
        co_return ExitCode::kUsage;
    }
    if (!invocation.arguments.empty())
        invocation.flags["pair"] = std::exchange(invocation.arguments, {});
    co_return co_await body({context.world, invocation, context.interrupted, context.commit});
}

}  // namespace

std::vector<CommandSpec> drill_commands() {
    std::vector<CommandSpec> commands{
        {.words = "drill run",
         .arguments = "[PAIR]",
         .summary = "Rehearse or drill a recovery, and measure its data loss and duration",
         .details =
             "With --topology, the drill uses the running clusters. --rehearse, the "
             "default, checks whether a\n"
             "failover would work and moves a probe topic of its own; nothing else changes. "
             "--switchover and\n"
             "--failover move every topic of the link, or only the probe topic with "
             "--probes-only. For a\n"
             "failover, stop the primary with --lose=COMMAND or by hand. Rerun an "
             "interrupted drill to resume\n"
             "it.\n"
             "\n"
             "When a drill moves a pair, its probes know only the pair's addresses and are "
             "never repointed. The\n"
             "--sasl flags name their user. A pair with automatic failover is left to fail "
             "over by itself, so\nthe fault may also be a network partition, lost brokers "
             "or full disks.\n"
             "\n"
             "--standby can name a pair's far standby. Its --switchover drill also switches back. "
             "Every rehearsal\nof the pair checks the far standby, but moves probes there only "
             "with this flag.\n"
             "\n"
             "If --link names a groups link, the drill moves a probe group, and prints how much "
             "each group would\nreread.\n"
             "\n"
             "Without --topology and these flags, the drill kills the demo's primary with "
             "SIGKILL, fails over to\n"
             "its standby, and prints the commands that fail back.\n"
             "\n"
             "The drill writes report.html and report.json. The exit code is 3 if an "
             "acknowledged record was\n"
             "lost or reordered, an objective of the link was missed, or a rehearsal found that a "
             "failover would not work.",
         .flags =
             {"topology",
              "link",
              "pair",
              "standby",
              "rehearse",
              "switchover",
              "failover",
              "probes-only",
              "lose",
              "yes",
              "rate",
              "baseline",
              "report",
              "sasl-mechanism",
              "sasl-user",
              "sasl-secret-file",
              "sasl-service-name"},
         .arguments_max = 1,
         .body = run},
    };
    std::ranges::move(evidence_commands(), std::back_inserter(commands));
    for (CommandSpec& command : commands)
        if (command.arguments == "[PAIR]")
            command.body = [plain = command.body](CommandContext context) {
                return with_argument_as_pair(std::move(context), plain);
            };
    return commands;
}

}  // namespace sealane::topology
