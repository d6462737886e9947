#include "topology/cli/recovery/link_recovery.hpp"

#include "topology/base/response_timeout.hpp"
#include "topology/cli/cluster_session.hpp"
#include "topology/cli/link_choice.hpp"
#include "topology/cli/output.hpp"
#include "topology/cli/recovery/confirmed_plan.hpp"
#include "topology/cli/recovery/link_renewal.hpp"
#include "topology/cli/recovery/link_session.hpp"
#include "topology/cli/recovery/tunnels.hpp"
#include "topology/cli/topics/client_commands.hpp"
#include "topology/cli/topology_source.hpp"
#include "topology/drill/application_reader.hpp"
#include "topology/drill/drill_history.hpp"
#include "topology/drill/group_kinds_check.hpp"
#include "topology/judge/failed_requests.hpp"
#include "topology/model/far_standby.hpp"
#include "topology/model/kafka_fencing.hpp"
#include "topology/model/reverse_link.hpp"
#include "topology/recovery/down_assertion.hpp"
#include "topology/recovery/failback.hpp"
#include "topology/recovery/failover_report.hpp"
#include "topology/recovery/far_standby.hpp"
#include "topology/recovery/final_offsets.hpp"
#include "topology/recovery/lease.hpp"
#include "topology/recovery/own_links.hpp"
#include "topology/recovery/promoted_registry.hpp"
#include "topology/recovery/promotion.hpp"
#include "topology/recovery/rejoin.hpp"
#include "topology/recovery/same_decision.hpp"
#include "topology/recovery/switchover.hpp"
#include "topology/recovery/wave.hpp"
#include "topology/recovery/working_primary.hpp"
#include "topology/report/link_report.hpp"

#include <boost/json/array.hpp>

namespace sealane::topology {
namespace {

using runtime::Task;

// The refusals of operations are whole sentences, which need no error code in front.
ExitCode refuse_operation(const Error& error) {
    const bool is_sentence =
        !error.detail().empty() &&
        (error.code() == ErrorCode::kInvalidRequest || error.code() == ErrorCode::kPolicyViolation);
    print_error(is_sentence ? Error(ErrorCode::kBadConfig, error.detail()) : error);
    return exit_code_for(error);
}

using LinkBody = Task<Result<ExitCode>> (*)(const LinkSession&);

Task<Result<ExitCode>> fail_over(const LinkSession& session);
Task<Result<ExitCode>> promote(const LinkSession& session);
Task<Result<ExitCode>> switch_over(const LinkSession& session);

// Runs the operation with the overrides that --down stands for.
Task<Result<ExitCode>> run_with_assertion(const LinkSession& session, LinkBody body) {
    const CommandContext& context = session.context;
    if (!context.invocation.has("down")) co_return co_await body(session);
    const Link& link = session.link;
    // An abandonment may name a reverse link that the topology lacks.
    const bool loses_source = body == fail_over && session.name == link.name.value;
    SEALANE_CO_TRY(
        const FailoverOptions options,
        co_await check_down_assertion(
            session.pool,
            link,
            loses_source ? link.from.value : link.to.value,
            context.invocation.list("down"),
            session.deadline()
        )
    );
    LinkSession asserted = session;
    asserted.overrides = options;
    co_return co_await body(asserted);
}

// A failover may also name the reverse of a link of the topology.
Task<ExitCode> on_link(
    CommandContext context, Result<Topology> topology, std::string name, LinkBody body
) {
    const auto deadline = command_deadline(context);
    if (!topology || !deadline) co_return refused(!topology ? topology.error() : deadline.error());
    auto link = named_link(*topology, name);
    if (const Link* reversed = reversed_link(*topology, name);
        !link && body == fail_over && reversed != nullptr)
        link = reversed;
    if (!link) co_return refused(link.error());
    if (const Status added = add_tunnels(*topology, context.invocation.list("address-map")); !added)
        co_return refused(added.error());
    ClusterPool pool = open_pool(context, *topology);
    const Duration timeout = *deadline - context.world.now();
    co_await orient_far_link(pool, *topology, **link, *deadline);
    Result<Link> chosen = **link;
    if (context.invocation.has("topic") && (*link)->has_kafka()) {
        chosen = co_await find_wave(pool, **link, context.invocation.list("topic"), *deadline);
    } else if (context.invocation.has("topic")) {
        LastStep last = body == promote ? LastStep::kPromotion : LastStep::kOther;
        if (body == switch_over && !context.invocation.enabled("abort"))
            last = LastStep::kSwitchover;
        chosen = fail(co_await refuse_some_topics(
            pool, **link, context.invocation.list("topic"), last, *deadline
        ));
    }
    Result<ExitCode> code;
    if (chosen) {
        const LinkSession session{
            context, pool, name, chosen->wave_of.empty() ? **link : *chosen, timeout
        };
        code = co_await run_with_assertion(session, body);
    } else {
        code = fail(chosen.error());
    }
    co_await pool.stop();
    co_return code ? *code : refuse_operation(code.error());
}

// Returns whether applications can use the registry of the link's target, and says why not.
Task<bool> confirm_registry(const LinkSession& session, const Link& link) {
    const std::string problems = co_await check_promoted_registry(
        session.pool, link, session.timeout, session.context.interrupted
    );
    if (problems.empty()) co_return true;
    note(std::string_view(problems).substr(0, problems.size() - 1));
    co_return false;
}

void print_failover(
    const LinkSession& session, const FailoverPlan& plan, const FailoverOutcome& outcome
) {
    const Link& link = plan.link;
    if (session.context.invocation.json()) {
        boost::json::object out;
        if (plan.abandon)
            out = {{"link", plan.abandon->link.name.value}, {"writer", link.to.value}};
        if (outcome.promoted)
            for (const auto& [key, value] : altered_json(link, *outcome.promoted)) out[key] = value;
        if (plan.loss) out["lost"] = failover_loss_json(*plan.loss);
        if (!link.synchronous.include.empty()) out["lossless"] = outcome.verdict.is_none();
        out["source"] = outcome.source.text;
        out["source_fenced"] = outcome.source.fenced;
        out["records_left_at_source"] = outcome.left_behind
                                            ? boost::json::value(outcome.left_behind->estimate())
                                            : boost::json::value();
        out["records_left_are_exact"] = outcome.left_behind && outcome.left_behind->is_exact();
        return print_json(out);
    }
    if (plan.was_primary && !plan.abandon)
        print(link.to.value + " is the primary already; this is the outcome of its takeover:\n");
    // After an abandonment, a link that was promoted already has the offsets of an earlier
    // failover.
    if (outcome.promoted && (!plan.was_primary || !plan.abandon))
        print(altered_text(link, *outcome.promoted));
    const bool was_done = !outcome.promoted && plan.abandon->is_done;
    print(
        was_done ? "clients write to " + link.to.value + " already\n"
                 : "clients may write to " + link.to.value + " now\n"
    );
    print(failover_sync_text(plan, outcome));
    std::string source = outcome.source.text;
    if (outcome.left_behind)
        source += "; " + outcome.left_behind->text() + " that " + link.to.value + " never got";
    print(source + "\n");
}

// No lease stops a pair when its far standby takes over.
std::string failover_question(const LinkSession& session, const Link& link) {
    const std::vector<std::string> down = session.context.invocation.list("down");
    std::vector<std::string> unknown;
    if (far_link_of(session.pool.topology(), link) != nullptr)
        for (const Text& source : link.sources())
            if (session.pool.silent(source.value) != nullptr &&
                std::ranges::count(down, source.value) == 0)
                unknown.push_back(source.value);
    std::string question = "Fail over to " + link.to.value + "?";
    if (unknown.empty()) return question;
    return (unknown.size() == 1 ? "Is " + unknown[0] : "Are " + unknown[0] + " and " + unknown[1]) +
           " off, or cut off from all applications? " + question;
}

Task<Result<ExitCode>> fail_over(const LinkSession& session) {
    const FailoverOptions options = session.options();
    const auto make_plan = [&] {
        return plan_named_failover(session.pool, session.name, options, session.deadline());
    };
    SEALANE_CO_TRY(FailoverPlan plan, co_await make_plan());
    if (plan.loses_records()) {
        const std::string text = failover_plan_text(plan);
        note(std::string_view(text).substr(0, text.size() - 1));
        std::ranges::for_each(co_await far_takeover_notes(session.pool, plan.link), note);
        std::ranges::for_each(co_await groups_left_behind(session.pool, plan.link), note);
        const auto plan_again = [&]() -> Task<Result<FailoverPlan>> {
            co_await session.pool.call({plan.link.from.value}, session.deadline());
            co_return co_await make_plan();
        };
        const auto end = co_await confirm_plan<FailoverPlan>(
            session.context,
            failover_question(session, plan.link),
            plan,
            plan_again,
            is_same_failover
        );
        if (end) co_return *end;
    }
    const auto outcome = co_await run_failover(session.pool, plan, session.deadline());
    if (!outcome) {
        const ExitCode code = refuse_operation(outcome.error());
        if (outcome.error().code() != ErrorCode::kPolicyViolation)
            note("To resume, rerun: " + session.context.invocation.command_line());
        co_return code;
    }
    SEALANE_CO_CHECK(co_await check_working_primary(session.pool, plan.link));
    print_failover(session, plan, *outcome);
    if (plan.was_primary && options.was_waived)
        note(
            "warning: --was-waived does not change a failover that has ended, so the status may "
            "omit the loss until the old primary is back"
        );
    const bool has_registry = co_await confirm_registry(session, plan.link);
    co_return has_registry && !outcome->is_worse_than_planned ? ExitCode::kOk
                                                              : ExitCode::kObjectiveMissed;
}

Task<Result<ExitCode>> report_abort(const LinkSession& session, AbortOutcome outcome) {
    const Link& link = session.link;
    const std::string& from = link.from.value;
    const std::string& to = link.to.value;
    std::string done = "the switchover is aborted";
    if (outcome == AbortOutcome::kNothingToAbort)
        done = "no switchover to " + to + " is in progress";
    if (outcome == AbortOutcome::kOrderUnknown) done = from + " knows of no switchover in progress";
    const Link* const inward = reverse_link(session.pool.topology(), link);
    if (!link.pair.empty() && inward != nullptr)
        if (const Status works = co_await check_working_primary(session.pool, *inward); !works) {
            note(done + ", but " + works.error().detail());
            co_return ExitCode::kObjectiveMissed;
        }
    print(done + ": clients write to " + from + " as before\n");
    if (outcome == AbortOutcome::kWithoutTarget || outcome == AbortOutcome::kOrderUnknown)
        note(from + " continues without " + to + " until that is back.");
    if (outcome == AbortOutcome::kOrderUnknown)
        note(
            "warning: if only " + to +
            " has got the order, it completes the switchover when it is back, without losing a "
            "record. To prevent that, start its brokers before its mirrors, and run: " +
            link_command("switchover", session.name, " --abort")
        );
    co_return ExitCode::kOk;
}

Task<Result<ExitCode>> abort_switch(const LinkSession& session) {
    const Link& link = session.link;
    const auto aborted =
        co_await abort_switchover(session.pool, link, session.options(), session.deadline());
    if (aborted) co_return co_await report_abort(session, *aborted);
    const ExitCode code = refuse_operation(aborted.error());
    const auto state =
        co_await link_state(session.pool, link, session.context.world.now() + ResponseTimeout(2s));
    if (state && state->writes_at_target())
        note(
            link.to.value + " has become the primary. To make " + link.from.value +
            " its standby, run: " + session.command("rejoin")
        );
    if (state && state->is_taking_over() && !session.options().force && !link.has_kafka())
        note(
            "To abort the takeover too, unless " + link.to.value +
            " has opened its topics by then: " +
            link_command("switchover", session.name, " --abort --force")
        );
    if (session.pool.may_be_down(link.to.value) && !session.options().force)
        note(
            "If " + link.to.value + " is off, " + link.from.value + " can continue without it: " +
            link_command("switchover", session.name, " --abort --force")
        );
    co_return code;
}

Task<Status> show_switchover(const LinkSession& session, const SwitchoverPlan& plan) {
    const Link& link = session.link;
    for (const OldCopy& copy : plan.stale_copies)
        if (copy.exists) note(given_up(link, copy));
    if (!link.wave_of.empty()) {
        SEALANE_CO_TRY(
            const std::string wave, co_await describe_wave(session.pool, link, session.deadline())
        );
        note(wave);
        const auto checks = judge_applications(
            co_await read_application_facts(session.pool, link, session.deadline())
        );
        for (const ReadinessCheck& check : checks)
            if (check.verdict != ReadinessCheck::Verdict::kOk)
                note(
                    "warning: " + check.name + ": " + check.what +
                    (check.mend.empty() ? "" : "; " + check.mend)
                );
    }
    note(
        switchover_notice(session.pool.topology(), link) + " Then " + link.to.value +
        " is the primary."
    );
    if (!plan.blocked_writes.empty()) note("warning: " + plan.blocked_writes);
    std::ranges::for_each(co_await far_takeover_notes(session.pool, link), note);
    co_await warn_of_clients_left_behind(session.pool, link);
    co_return Status{};
}

void note_unfinished_switchover(const LinkSession& session, const Error& why) {
    const Invocation& asked = session.context.invocation;
    const std::string& from = session.link.from.value;
    if (session.link.from_kafka && !why.is_stopped()) note("Waiting: " + why.detail());
    const bool refuses = !is_fenced_by_hand(session.pool.topology(), from);
    note(
        "The switchover continues" +
        (refuses ? ", and producers at " + from + " are refused until it ends" : "") +
        ". The link's mirrors must run.\nTo finish it, which also makes " + from +
        " the standby: " + asked.command_line() + "\nTo abort it: " + asked.command_line("--abort")
    );
}

Task<void> copy_missed_drills(const LinkSession& session) {
    if (const Status shared = co_await share_drill_history(session.pool, session.link); !shared)
        note("warning: " + shared.error().to_string());
}

Task<Result<ExitCode>> switch_over(const LinkSession& session) {
    if (session.context.invocation.enabled("abort")) co_return co_await abort_switch(session);
    const std::string& from = session.link.from.value;
    const std::string& to = session.link.to.value;

    const bool deletes = session.context.invocation.enabled("delete-stale-copies");
    const StaleCopies stale = deletes ? StaleCopies::kDelete : StaleCopies::kRefuse;
    const auto make_plan = [&] {
        return plan_switchover(session.pool, session.link, session.deadline(), stale);
    };
    SEALANE_CO_TRY(SwitchoverPlan plan, co_await make_plan());
    if (!plan.has_begun) {
        SEALANE_CO_CHECK(co_await show_switchover(session, plan));
        const auto end = co_await confirm_plan<SwitchoverPlan>(
            session.context, "Switch over to " + to + "?", plan, make_plan, is_same_switchover
        );
        if (end) co_return *end;
    }
    const bool json = session.context.invocation.json();
    SwitchoverHooks hooks;
    hooks.interrupted = session.context.interrupted;
    hooks.opened = [json, &to](const SwitchoverOutcome& opened) {
        if (!json)
            print(
                "clients may write to " + to + " now, after " + duration_text(opened.took) + "\n"
            );
    };
    const auto outcome =
        co_await run_switchover(session.pool, plan, session.timeout, std::move(hooks));
    if (!outcome) {
        if (!outcome.error().is_stopped() && outcome.error().code() != ErrorCode::kDeadlineExceeded)
            co_return fail(outcome.error());
        note_unfinished_switchover(session, outcome.error());
        co_return ExitCode::kUnreachable;
    }
    for (const std::string& warning : outcome->warnings) note("warning: " + warning);
    if (!outcome->fence.empty()) session.tell(outcome->fence);
    if (outcome->source_follows) {
        session.tell(from + " follows " + to + " over link " + outcome->reverse_link);
        co_await copy_missed_drills(session);
    }
    if (outcome->rejoin_error)
        note(
            from + " does not follow yet: " + outcome->rejoin_error->to_string() +
            "\nTo resume, run: " + session.command("rejoin")
        );
    const bool has_registry = co_await confirm_registry(session, session.link);
    if (json)
        print_json(boost::json::object{
            {"link", session.name},
            {"state", name_of(outcome->state.state)},
            {"epoch", outcome->state.epoch},
            {"source_follows", outcome->source_follows}
        });
    if (!plan.blocked_writes.empty()) {
        note(plan.blocked_writes);
        co_return ExitCode::kObjectiveMissed;
    }
    if (!outcome->rejoin_error || !depends_on_rejoin(session.link))
        co_return has_registry ? ExitCode::kOk : ExitCode::kObjectiveMissed;
    if (!session.link.synchronous.include.empty())
        note("Synchronous writes at " + to + " may be blocked until " + from + " has rejoined.");
    co_return ExitCode::kObjectiveMissed;
}

Task<Result<ExitCode>> rejoin(const LinkSession& session) {
    const auto make_plan = [&session] {
        return plan_rejoin(session.pool, session.link, session.deadline());
    };
    auto planned = co_await make_plan();
    for (const std::string& cluster : {session.link.from.value, session.link.to.value})
        if (const Error* const silent = session.pool.silent(cluster); silent != nullptr && !planned)
            note(
                "A rejoin needs both clusters. Rerun this command when " + cluster + " " +
                restored_contact_text(*silent) + "."
            );
    SEALANE_CO_TRY(RejoinPlan plan, std::move(planned));
    const std::string old = plan.link.from.value;
    if (plan.stage == RejoinPlan::Stage::kNotBegun) {
        co_await add_differences(session.pool, plan, session.deadline());
        note(rejoin_plan_text(plan));
        const auto end = co_await confirm_plan<RejoinPlan>(
            session.context, "Let " + old + " follow?", plan, make_plan, is_same_rejoin
        );
        if (end) co_return *end;
    }
    SEALANE_CO_TRY(
        const RejoinOutcome outcome, co_await run_rejoin(session.pool, plan, session.deadline())
    );
    if (outcome.salvaged > 0) session.tell(count_text(outcome.salvaged) + " records kept");
    const bool was_done = plan.stage == RejoinPlan::Stage::kFollows;
    session.tell(
        old + " follows " + plan.link.to.value +
        (was_done ? " already" : " over link " + plan.back.name.value)
    );
    co_await copy_missed_drills(session);
    boost::json::object out{{"link", session.name}, {"follows", true}};
    if (plan.missing_records) out["missing_records"] = *plan.missing_records;
    if (session.context.invocation.json()) print_json(out);
    co_return ExitCode::kOk;
}

// The user may have meant the direction of the failback, and so have named the reverse link.
ExitCode report_no_failback(const LinkSession& session, const Link* reverse) {
    const Link& link = session.link;
    const ExitCode code = report_unmoved_primary(
        session.context.invocation, {Subject::Kind::kLink, session.name}, link.from.value
    );
    if (reverse != nullptr && &forward_link(session.pool.topology(), link) == reverse)
        note(
            "To fail back to " + link.to.value +
            ", run: " + link_command("failback", reverse->name.value)
        );
    return code;
}

Task<Result<ExitCode>> fail_back(const LinkSession& session) {
    const CommandContext& context = session.context;
    const Link& link = session.link;
    const Link* const reverse = reverse_link(session.pool.topology(), link);
    Result<FailbackStep> step = FailbackStep::kSwitchOver;
    if (reverse == nullptr || !context.invocation.enabled("abort"))
        step = co_await plan_failback(session.pool, link, session.deadline());
    if (!step) co_return fail(step.error());
    if (*step == FailbackStep::kNone) co_return report_no_failback(session, reverse);
    SEALANE_ASSERT(reverse != nullptr);
    if (*step == FailbackStep::kRejoin) {
        const Invocation as_text = without_json(context.invocation);
        const LinkSession first{
            {context.world, as_text, context.interrupted},
            session.pool,
            session.name,
            link,
            session.timeout
        };
        SEALANE_CO_TRY(const ExitCode code, co_await rejoin(first));
        if (code != ExitCode::kOk) co_return code;
        const Status ready = co_await await_switchover_checks(
            context.operation(), session.pool, *reverse, session.timeout
        );
        if (!ready) {
            note(
                link.to.value +
                " is still the primary. To resume, rerun: " + context.invocation.command_line()
            );
            co_return fail(ready.error());
        }
    }
    const LinkSession back{context, session.pool, reverse->name.value, *reverse, session.timeout};
    co_return co_await switch_over(back);
}

std::string missing_text(const MissingAtTarget& missing) {
    std::string text;
    for (const std::string& topic : missing.topics.value_or(std::vector<std::string>{}))
        text +=
            "  " + topic + " was never replicated: the target does not have it from this link\n";
    if (missing.records == 0) return text;
    if (missing.records)
        return text + "  " + count_text(*missing.records) +
               " records of the source were not replicated\n";
    const std::string why = missing.obstacle ? "cannot be compared with the target (" +
                                                   missing.obstacle->to_string() + ")"
                                             : "does not answer";
    return text + "  the source " + why +
           ": records not replicated: " + lag_text(missing.by_mirror) + "\n";
}

Task<Result<ExitCode>> promote(const LinkSession& session) {
    const Link& link = session.link;
    const bool json = session.context.invocation.json();
    if (!session.context.invocation.enabled("yes")) {
        print_error(
            {ErrorCode::kBadConfig,
             "promoting makes the topics of " + link.to.value +
                 " writable and ends the link; to do it: " + session.command("promote", {{"yes"}})}
        );
        co_return ExitCode::kUsage;
    }
    SEALANE_CO_TRY(
        const auto promoted, co_await promote_link(session.pool, link, session.deadline())
    );
    if (!json) print(altered_text(link, promoted));
    if (!link.wave_of.empty()) {
        SEALANE_CO_TRY(
            const LinkStatus state, co_await link_state(session.pool, link, session.deadline())
        );
        const auto warnings =
            co_await commit_final_offsets(session.pool, link, state, session.deadline());
        for (const std::string& warning : warnings) note("warning: " + warning);
    }
    const MissingAtTarget missing = co_await find_missing(session.pool, link, session.deadline());
    if (json) {
        boost::json::object out = altered_json(link, promoted);
        // Scripts iterate over this key, so it is a list even if the source was not compared.
        const auto topics = missing.topics.value_or(std::vector<std::string>{});
        out["topics_not_carried"] = boost::json::array(topics.begin(), topics.end());
        out["source_compared"] = missing.topics.has_value();
        out["records_not_carried"] =
            missing.records ? boost::json::value(*missing.records) : boost::json::value();
        print_json(out);
        if (missing.obstacle)
            note("warning: the source was not compared: " + missing.obstacle->to_string());
    } else {
        print(missing_text(missing));
    }
    const bool lacks_topics = missing.topics && !missing.topics->empty();
    co_return lacks_topics || missing.obstacle ? ExitCode::kObjectiveMissed : ExitCode::kOk;
}

Task<Status> check_may_waive(const LinkSession& session) {
    SEALANE_CO_CHECK(
        co_await check_may_continue_alone(session.pool, session.link, session.deadline())
    );
    SEALANE_CO_CHECK(co_await check_has_pairs_data(session.pool, session.link, session.deadline()));
    co_return co_await check_is_not_replaced(session.pool, session.link, session.deadline());
}

Task<Result<ExitCode>> waive(const LinkSession& session) {
    const std::string& from = session.link.from.value;
    const std::string& to = session.link.to.value;
    const bool is_pair = !session.link.pair.empty();
    if (!session.link.lease && !is_pair)
        co_return fail(
            ErrorCode::kInvalidRequest,
            "link " + session.name + " has no lease: its on_isolation is write"
        );
    SEALANE_CO_CHECK(co_await check_may_waive(session));
    if (is_pair)
        note(
            from + " will stop waiting for " + to + " until that has caught up again.\nIf " + from +
            " is lost before " + to + " is back, " + to + " does not know what it lacks: " +
            (session.link.witness ? "the witness may still say that it is in sync, so " : "") +
            "fail over with --was-waived then." + "\nIf " + from +
            " has started from a snapshot, it continues without the later records, topics and "
            "offsets."
        );
    if (session.link.lease)
        note(
            from + " will accept writes without a lease until it hears from " + to +
            " again.\nIf " + to +
            " is only isolated and takes over, by itself or through an operator, both clusters "
            "will accept "
            "writes.\nIf it had taken over before it went off, the writes under the waiver end in "
            "the salvage."
        );
    if (is_pair && session.link.witness)
        note(
            "Start the witness and check `" + SuggestedCommand{"status"}.text() +
            "` before you start " + to + ", which could otherwise take over."
        );
    const auto end = co_await confirm(session.context, "Is " + to + " off?");
    if (end) co_return *end;
    // The target may have taken over while the question waited.
    if (!session.context.invocation.enabled("yes"))
        SEALANE_CO_CHECK(co_await check_may_waive(session));
    SEALANE_CO_CHECK(co_await waive_lease(session.pool, session.link, session.deadline()));
    if (session.context.invocation.json()) {
        print_json(boost::json::object{{"link", session.name}, {"lease", "waived"}});
    } else {
        print(
            from + (session.link.lease ? " needs no lease" : " continues alone") + " until " + to +
            " is back\n"
        );
    }
    co_return ExitCode::kOk;
}

LinkBody link_body_of(RecoveryVerb verb) {
    switch (verb) {
        case RecoveryVerb::kSwitchover:
            return switch_over;
        case RecoveryVerb::kFailover:
            return fail_over;
        case RecoveryVerb::kRejoin:
            return rejoin;
        case RecoveryVerb::kFailback:
            break;
    }
    return fail_back;
}

Task<ExitCode> on_chosen_link(
    CommandContext context, ClusterPool& pool, const Link& link, LinkBody body
) {
    const auto deadline = command_deadline(context);
    if (!deadline) co_return refused(deadline.error());
    const LinkSession session{
        context, pool, link.name.value, link, *deadline - context.world.now()
    };
    const auto code = co_await run_with_assertion(session, body);
    co_return code ? *code : refuse_operation(code.error());
}

Task<ExitCode> on_named_link(const CommandContext& context, LinkBody body) {
    return on_link(context, command_topology(context), context.invocation.arguments.front(), body);
}

Status check_rejoin_ends(const ClusterPool& pool, const Link& link) {
    for (const std::string& cluster : {link.from.value, link.to.value})
        if (const Error* const silent = pool.silent(cluster))
            return fail(
                silent->code(),
                cluster + " " + failed_contact_text(*silent) + " (" + silent->detail() +
                    "), so it is unknown whether a rejoin is needed. When that is fixed, run: " +
                    suggested_rejoin(link).text()
            );
    return {};
}

Task<bool> is_rejoin_pending(ClusterPool& pool, const Link& link, Instant deadline) {
    const auto plan = co_await plan_rejoin(pool, link, deadline);
    if (plan) co_return plan->stage != RejoinPlan::Stage::kFollows;
    // It is also refused where nothing was taken over. The rejoin itself reports other errors.
    if (plan.error().code() != ErrorCode::kInvalidRequest) co_return true;
    // A failback link is broken while an abandoned far standby waits for the far link's rejoin.
    if (reversed_far_link(pool.topology(), link) != nullptr) co_return false;
    co_return (co_await link_status(pool, link, deadline)).verdict == LinkHealth::kBroken;
}

}  // namespace

Task<ExitCode> recover_link(
    CommandContext context, const Topology& topology, std::string name, RecoveryVerb verb
) {
    return on_link(std::move(context), topology, std::move(name), link_body_of(verb));
}

Task<ExitCode> run_link_operation(
    CommandContext context, ClusterPool& pool, const Link& link, RecoveryVerb verb
) {
    return on_chosen_link(std::move(context), pool, link, link_body_of(verb));
}

Task<ExitCode> run_link_waiver(CommandContext context, ClusterPool& pool, const Link& link) {
    return on_chosen_link(std::move(context), pool, link, waive);
}

Task<Result<bool>> needs_rejoin(
    CommandContext context, const ClusterPool& earlier, std::string name
) {
    SEALANE_CO_TRY(const Instant deadline, command_deadline(context));
    Topology topology = earlier.topology();
    const Link& link = *topology.find_link(name);
    ClusterPool pool = open_pool(context, topology);
    co_await orient_far_link(pool, topology, link, deadline);
    Status responds = check_rejoin_ends(earlier, link);
    if (responds) {
        co_await pool.call({link.from.value, link.to.value}, deadline);
        responds = check_rejoin_ends(pool, link);
    }
    const bool is_needed = responds && co_await is_rejoin_pending(pool, link, deadline);
    co_await pool.stop();
    SEALANE_CO_CHECK(responds);
    co_return is_needed;
}

ExitCode report_unmoved_primary(
    const Invocation& invocation, const Subject& subject, const std::string& primary
) {
    if (invocation.json()) {
        print_json(boost::json::object{{name_of(subject.kind), subject.name}, {"primary", primary}}
        );
    } else {
        print(primary + " is the primary already\n");
    }
    return ExitCode::kOk;
}

Task<ExitCode> promote_command(CommandContext context) {
    return on_named_link(context, promote);
}

Task<ExitCode> waive_command(CommandContext context) {
    return on_named_link(context, waive);
}

Task<ExitCode> renew_command(CommandContext context) {
    return on_named_link(context, renew_link);
}

}  // namespace sealane::topology
