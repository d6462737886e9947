#include "topology/cli/recovery/drill_evidence.hpp"

#include "common/kafka/messages/mirror.hpp"
#include "common/link/link_order.hpp"
#include "topology/base/child_process.hpp"
#include "topology/base/response_timeout.hpp"
#include "topology/cli/cluster_session.hpp"
#include "topology/cli/link_choice.hpp"
#include "topology/cli/output.hpp"
#include "topology/cli/pair_session.hpp"
#include "topology/cli/recovery/drill_plan.hpp"
#include "topology/cli/topology_source.hpp"
#include "topology/drill/drill_journal.hpp"
#include "topology/drill/drill_notes.hpp"
#include "topology/drill/drill_run.hpp"
#include "topology/drill/drill_verdict.hpp"
#include "topology/drill/report.hpp"
#include "topology/judge/failed_requests.hpp"
#include "topology/links/link_status.hpp"
#include "topology/links/who_asks.hpp"
#include "topology/recovery/far_standby.hpp"

#include <boost/json/array.hpp>
#include <boost/json/parse.hpp>

#include <filesystem>
#include <unistd.h>

namespace sealane::topology {
namespace {

using runtime::Task;

constexpr ResponseTimeout kAbortAdviceTimeout{3s};

// Force helps only a primary that a switchover has fenced, while its standby does not respond.
Task<std::string> failed_abort_advice(ClusterPool& pool, const Link& link) {
    const std::string& standby = link.to.value;
    co_await pool.call({standby}, pool.world().now() + kAbortAdviceTimeout);
    const auto primary = pool.get(link.from.value);
    const Error* const silent = pool.silent(standby);
    if (!primary || silent == nullptr) co_return "";
    kafka::MirrorLinksRequest request;
    request.link_name = link.name.value;
    const auto known = co_await client::send_link_request(
        **primary, request, pool.world().now() + kAbortAdviceTimeout
    );
    const auto stops_writes = [&link](const kafka::MirrorLinksResponse::Fence& fence) {
        return fence.link == link.name.value && fence.planned && !fence.topics.empty();
    };
    if (pool.may_be_down(standby) && known && std::ranges::any_of(known->fences, stops_writes))
        co_return "if " + standby + " is off, " + link.from.value + " can continue without it: " +
            link_command("switchover", link.name.value, " --abort --force");
    co_return "only " + standby + " knows whether a drill is open, so rerun this when it " +
        restored_contact_text(*silent) +
        ". To see where clients can write: " + SuggestedCommand{"status"}.text();
}

// An abort cannot stop the fault that a live run causes, so the operator ends a local run first.
Task<Result<AbortedDrill>> abort_stopped_drill(
    ClusterPool& pool, const Link& link, Instant deadline
) {
    SEALANE_CO_TRY(client::ClusterClient* const standby, pool.get(link.to.value));
    SEALANE_CO_TRY(const auto open, co_await find_open_drill(*standby, link.name.value, deadline));
    if (!open) co_return AbortedDrill{"no drill of link " + link.name.value + " is in progress"};
    if (runs_on_this_host(*open))
        co_return fail(
            ErrorCode::kInvalidRequest,
            "nothing was aborted, because " + open->plan.probes.topic +
                " still runs. End process " + std::to_string(open->process) +
                ", and rerun this command"
        );
    co_return co_await abort_drill(pool, link, open->plan.probes.topic, deadline);
}

Task<ExitCode> abort(CommandContext context) {
    auto topology = command_topology(context);
    const auto deadline = command_deadline(context);
    if (!topology || !deadline) co_return refused(!topology ? topology.error() : deadline.error());
    ClusterPool pool = open_pool(context, *topology);
    const bool in_demo = deployment_of(context.invocation) == DeploymentKind::kDemo;
    const auto link =
        co_await drilled_link(pool, context.invocation, in_demo, DrillPurpose::kAbort);
    if (!link) co_return refused(link.error());
    co_await orient_far_link(pool, *topology, **link, *deadline);
    const auto ended = co_await abort_stopped_drill(pool, **link, *deadline);
    std::string advice;
    if (!ended) advice = co_await failed_abort_advice(pool, **link);
    co_await pool.stop();
    if (ended) {
        print(ended->text + "\n");
        co_return ended->writes_wait ? ExitCode::kObjectiveMissed : ExitCode::kOk;
    }
    const ExitCode failed = refused(ended.error());
    if (!advice.empty()) note(advice);
    co_return failed;
}

using Entries = std::map<std::string, std::string>;

// A drill has only its announcement if it was killed at once, or if the standby has lost the rest.
void add_announced_drills(Entries& entries) {
    for (const auto& [key, text] : entries) {
        if (!key.ends_with(audit::kStartKeySuffix)) continue;
        auto start = audit::parse_verdict(text);
        if (!start || start->drill.contains('/') || entries.contains(start->drill)) continue;
        DrillResult state{};
        DrillPlan& plan = state.plan;
        plan.probes.topic = start->drill;
        plan.link = plan.subject = start->subject;
        plan.by = start->by;
        plan.version = start->version;
        std::string_view kind = start->kind;
        plan.standby_is_far = kind.ends_with(kFarDrillSuffix);
        if (plan.standby_is_far) kind.remove_suffix(kFarDrillSuffix.size());
        plan.is_rehearsal = kind == "rehearsal";
        if (!kind.starts_with(name_of(plan.move))) plan.move = DrillMove::kSwitchover;
        if (kind != name_of(plan.move)) plan.scope = DrillScope::kProbes;
        state.started_at_ms = start->time.ms;
        entries.emplace(start->drill, state_json(state));
        start->verdict = "unknown";
        entries.emplace(verdict_key(start->drill), to_json(*start));
    }
}

// Of all clusters that answer: each keeps what it was told.
Task<Entries> read_journals(CommandContext context, const Topology& topology, Instant deadline) {
    ClusterPool pool = open_pool(context, topology);
    std::set<std::string> clusters;
    for (const Link& link : topology.links)
        if (link.kind == LinkKind::kReplica) clusters.insert({link.from.value, link.to.value});
    co_await pool.call(clusters, deadline);
    Entries all;
    for (const std::string& name : clusters) {
        if (const Error* silent = pool.silent(name)) {
            note(
                name + " " + failed_contact_text(*silent) +
                ", so drills may be missing: " + silent->to_string()
            );
            continue;
        }
        const auto cluster = pool.get(name);
        if (!cluster) continue;
        DrillJournal journal(**cluster);
        auto entries = co_await journal.read(deadline);
        co_await journal.stop();
        if (!entries) note(entries.error().in(name).to_string());
        if (!entries) continue;
        // A cluster without a drill's state may have missed its last verdict.
        for (const auto& [key, text] : *entries)
            if (entries->contains(verdict_key(key))) all.erase(verdict_key(key));
        all.merge(*entries);
    }
    co_await pool.stop();
    add_announced_drills(all);
    co_return all;
}

// Returns an empty text for a drill in progress.
std::string stored_verdict(const Entries& entries, const std::string& drill) {
    boost::system::error_code malformed;
    for (const std::string& key :
         {report_key(drill), copied_verdict_key(drill), verdict_key(drill)})
        if (const auto found = entries.find(key); found != entries.end())
            return verdict_of_report(boost::json::parse(found->second, malformed));
    return "";
}

Task<ExitCode> list_drills(CommandContext context) {
    const auto topology = command_topology(context);
    const auto deadline = command_deadline(context);
    if (!topology || !deadline) co_return refused(!topology ? topology.error() : deadline.error());
    const std::string pair = context.invocation.text("pair");
    if (const auto named = named_pair(*topology, pair); !pair.empty() && !named)
        co_return refused(named.error());
    const Entries entries = co_await read_journals(context, *topology, *deadline);
    Table table({"DRILL", "BEGUN", "BY", "LINK", "MOVE", "STATE", "VERDICT"});
    boost::json::array rows;
    for (const auto& [key, text] : entries) {
        if (key.contains('/')) continue;
        const auto state = read_state(text, context.world.now(), context.world.wall());
        if (!state) {
            note(state.error().in(key).to_string());
            continue;
        }
        const DrillPlan& plan = state->plan;
        if (!pair.empty() && plan.pair != pair && plan.subject != pair) continue;
        const bool ended = state->phase == DrillPhase::kEnded;
        std::string move(name_of(plan.move));
        if (plan.scope == DrillScope::kProbes) move += " of probes";
        const std::string now = ended || state->phase == DrillPhase::kAborted
                                    ? std::string(name_of(state->phase))
                                    : "open: " + std::string(name_of(state->phase));
        const std::string verdict = stored_verdict(entries, key);
        table.row(
            {key,
             utc_text({state->started_at_ms}),
             plan.principal.starts_with("User:") ? plan.principal + " (" + plan.by + ")" : plan.by,
             plan.link,
             plan.is_rehearsal ? "rehearsal" : move,
             ends_before_probes(verdict) || plan.standby.empty() ? "-" : now,
             verdict.empty() ? "-" : verdict}
        );
        rows.push_back(boost::json::object{
            {"drill", key},
            {"started_at_ms", state->started_at_ms},
            {"by", plan.by},
            {"principal", plan.principal},
            {"version", plan.version},
            {"verdict", verdict.empty() ? boost::json::value() : boost::json::value(verdict)},
            {"link", plan.link},
            {"move", name_of(plan.move)},
            {"probes_only", plan.scope == DrillScope::kProbes},
            {"phase", name_of(state->phase)}
        });
    }
    if (context.invocation.json()) {
        print_json(boost::json::object{{"drills", std::move(rows)}});
    } else {
        print(table.text());
    }
    co_return ExitCode::kOk;
}

Task<ExitCode> show(CommandContext context) {
    const auto topology = command_topology(context);
    const auto deadline = command_deadline(context);
    if (!topology || !deadline) co_return refused(!topology ? topology.error() : deadline.error());
    const std::string& drill = context.invocation.arguments.front();
    const Entries entries = co_await read_journals(context, *topology, *deadline);
    const auto report = entries.find(report_key(drill));
    const auto state = entries.find(drill);
    if (report == entries.end() && state == entries.end())
        co_return refused(
            {ErrorCode::kNotFound,
             "no drill " + drill + "; to list the drills: " + SuggestedCommand{"drill list"}.text()}
        );
    print_json_text(report == entries.end() ? state->second + "\n" : report->second);
    co_return ExitCode::kOk;
}

}  // namespace

bool runs_on_this_host(const DrillResult& drill) {
    const auto process = static_cast<pid_t>(drill.process);
    std::error_code unreadable;
    const std::string self = std::filesystem::read_symlink("/proc/self/exe", unreadable).string();
    return drill.host == this_host() && process != getpid() && is_running(process, self);
}

std::vector<CommandSpec> evidence_commands() {
    return {
        {.words = "drill abort",
         .arguments = "[PAIR]",
         .summary = "Abort an interrupted drill, and leave one cluster as the primary",
         .details = "An unfinished switchover is aborted. A standby that has taken over stays the "
                    "primary. The probe\n"
                    "topic is deleted.",
         .flags = {"topology", "link", "pair"},
         .arguments_max = 1,
         .body = abort},
        {.words = "drill list",
         .arguments = "[PAIR]",
         .summary = "List the drills that the topology's clusters have recorded",
         .details = "",
         .flags = {"topology", "pair"},
         .arguments_max = 1,
         .body = list_drills},
        {.words = "drill show",
         .arguments = "DRILL",
         .summary = "Print a drill's stored report as JSON",
         .details = "",
         .flags = {"topology"},
         .arguments_min = 1,
         .arguments_max = 1,
         .body = show},
    };
}

}  // namespace sealane::topology
