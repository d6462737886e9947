#include "topology/cli/monitor/status_command.hpp"

#include "common/config/text_file.hpp"
#include "topology/cli/cluster_session.hpp"
#include "topology/cli/commands.hpp"
#include "topology/cli/environment.hpp"
#include "topology/cli/link_choice.hpp"
#include "topology/cli/monitor/explain_command.hpp"
#include "topology/cli/output.hpp"
#include "topology/cli/pair_session.hpp"
#include "topology/cli/topology_source.hpp"
#include "topology/judge/standing.hpp"
#include "topology/model/graph.hpp"
#include "topology/report/link_report.hpp"
#include "topology/report/pair_report.hpp"
#include "topology/status/answer_lines.hpp"
#include "topology/status/saved_deployment.hpp"

#include <algorithm>
#include <fstream>

namespace sealane::topology {
namespace {

using runtime::Task;

constexpr std::size_t kSavedSurveyBytesMax = 1U << 30U;
// A survey divides its time among stages. With less, one cluster that is down would leave no time
// for those that run.
constexpr Duration kShortestSurvey = 4s;
// A wait repeats the survey, rather than let one slow survey use up its time.
constexpr Duration kFirstSurveyOfWait = 30s;

// With --exit-when-healthy, a status that has a fault is taken again until the deadline.
class HealthWait {
 public:
    HealthWait(const CommandContext& context, Instant deadline)
        : context_(context),
          deadline_(deadline),
          is_wanted_(context.invocation.enabled("exit-when-healthy")),
          progress_(context.invocation.enabled("quiet")) {}

    [[nodiscard]] Duration survey_time() const {
        const Duration left = std::max(deadline_ - context_.world.now(), kShortestSurvey);
        return is_wanted_ ? std::min(left, longest_survey_) : left;
    }
    void allow_longer_surveys() { longest_survey_ = 2 * survey_time(); }

    // Returns whether to take the status again, after a pause.
    Task<bool> pause(std::string fault) {
        if (!is_wanted_ || context_.interrupted() || context_.world.now() >= deadline_)
            co_return false;
        progress_.update("waiting: " + fault);
        co_await context_.world.sleep(500ms);
        co_return true;
    }

 private:
    const CommandContext& context_;
    Instant deadline_;
    bool is_wanted_;
    Progress progress_;
    Duration longest_survey_ = kFirstSurveyOfWait;
};

std::string first_fault_of(const DeploymentStatus& status) {
    const auto& causes = status.answer.causes;
    return causes.empty() ? "the status has a fault" : causes.front().cause.finding.text;
}

void warn_if_cut_short(const DeploymentSurvey& survey, const DeploymentStatus& status) {
    if (survey.was_cut_short && !status.answer.causes.empty())
        note(
            "warning: responses were slow, so a cluster that runs may be shown as down or "
            "unchecked; to wait longer, raise --timeout"
        );
}

ExitCode print_status_view(
    const Invocation& invocation, const DeploymentStatus& status, const SelectView& select
) {
    StatusLayout layout =
        invocation.enabled("verbose") ? StatusLayout::kVerbose : StatusLayout::kBrief;
    if (!on_terminal()) layout = StatusLayout::kScript;
    const StatusView view = select(status, layout);
    if (invocation.json()) {
        boost::json::object document{{"answer", topology_answer_json(status.answer)}};
        for (const auto& [key, value] : view.json) document[key] = value;
        print_json(document);
    } else if (layout == StatusLayout::kScript) {
        // Scripts parse the tables, so standard output has nothing else.
        if (!invocation.enabled("quiet")) note(answer_beside(status.answer, view.text));
        print(view.text);
    } else {
        print(answer_text(status.answer) + view.text);
    }
    const bool reports_faults =
        invocation.enabled("exit-code") || invocation.enabled("exit-when-healthy");
    return view.is_ok || !reports_faults ? ExitCode::kOk : ExitCode::kUnhealthy;
}

SelectView select_everything(const Topology& topology) {
    return [&topology](const DeploymentStatus& status, StatusLayout layout) {
        return StatusView{
            status_tables_text(topology, status, layout), status_tables_json(status), status.is_ok()
        };
    };
}

// Returns whether to print the status once more.
Task<bool> await_next_status(const CommandContext& context) {
    if (!context.invocation.enabled("watch") || context.interrupted() || output_error())
        co_return false;
    co_await context.world.sleep(1s);
    print("\n");
    co_return true;
}

Task<Result<DeploymentStatus>> take_single_status(ClusterSession& session) {
    HealthWait wait(session.context, session.deadline);
    while (true) {
        const auto state = co_await survey_one_cluster(
            session.cluster,
            session.declared_brokers,
            session.context.world.now() + wait.survey_time()
        );
        if (!state) {
            // Waiting does not help against a refused login or a missing permission.
            if (exit_code_for(state.error()) != ExitCode::kUnreachable)
                co_return fail(state.error());
            if (!co_await wait.pause(state.error().to_string())) co_return fail(state.error());
            continue;
        }
        DeploymentStatus status = judge_single_cluster(session.name, *state, session.access_flags);
        if (status.is_ok()) co_return status;
        if (!co_await wait.pause(first_fault_of(status))) co_return status;
    }
}

Task<Result<ExitCode>> show_single_cluster(ClusterSession& session) {
    SEALANE_CO_TRY(const DeploymentStatus status, co_await take_single_status(session));
    co_return print_status_view(session.context.invocation, status, select_everything({}));
}

struct JudgedSurvey {
    DeploymentSurvey survey;
    DeploymentStatus status;
};

Task<JudgedSurvey> take_deployment_status(
    const CommandContext& context, const Topology& topology, DeploymentScope scope, Instant deadline
) {
    const Invocation& invocation = context.invocation;
    const CommandFlags place =
        flags_to_repeat(invocation, {invocation.has("topology") ? "topology" : "home"});
    HealthWait wait(context, deadline);
    while (true) {
        ClusterPool pool = open_pool(context, topology);
        JudgedSurvey taken;
        taken.survey = co_await survey_deployment(pool, scope, wait.survey_time());
        co_await pool.stop();
        taken.status = judge_deployment(topology, taken.survey, place);
        if (taken.status.is_ok()) co_return taken;
        if (taken.survey.was_cut_short) wait.allow_longer_surveys();
        if (!co_await wait.pause(first_fault_of(taken.status))) co_return taken;
    }
}

ExitCode show_saved_status(const Invocation& invocation) {
    if (!invocation.arguments.empty() || invocation.has("to") || invocation.enabled("watch"))
        return refused(
            {ErrorCode::kBadConfig,
             "--file prints a survey as it was saved; leave out NAME, --to and --watch"}
        );
    const std::string file = invocation.text("file");
    const auto text = config::read_text_file(file, kSavedSurveyBytesMax);
    if (!text) return refused(text.error());
    const auto saved = parse_saved_deployment(*text);
    if (!saved) return refused({ErrorCode::kBadConfig, file + ": " + saved.error().detail()});
    note("This is the status of " + utc_text(saved->survey.replication.taken_at) + ".");
    const DeploymentStatus status = judge_deployment(saved->topology, saved->survey);
    const ExitCode code = print_status_view(invocation, status, select_everything(saved->topology));
    warn_if_cut_short(saved->survey, status);
    return code;
}

Task<ExitCode> show_status(CommandContext context) {
    const Invocation& invocation = context.invocation;
    if (invocation.enabled("exit-when-healthy") &&
        (invocation.has("file") || invocation.enabled("watch")))
        co_return refused(
            {ErrorCode::kBadConfig, "--exit-when-healthy cannot be combined with --file or --watch"}
        );
    if (invocation.has("file")) co_return show_saved_status(invocation);
    if (!has_topology(invocation)) {
        if (!invocation.arguments.empty() || invocation.has("to"))
            co_return refused(
                {ErrorCode::kBadConfig, "NAME and --to need a topology; pass --topology=FILE"}
            );
        while (true) {
            const ExitCode code =
                co_await with_cluster(context, show_single_cluster, Patience::kLittle);
            if (!co_await await_next_status(context)) co_return code;
        }
    }
    const auto topology = command_topology(context);
    if (!topology) co_return refused(topology.error());
    DeploymentScope scope = whole_scope(*topology);
    for (const std::string& name : invocation.arguments) {
        // A status changes nothing, so an ambiguous name shows all that it stands for.
        const std::vector<Subject> subjects = subjects_named(*topology, name);
        if (subjects.empty()) co_return refused(find_subject(*topology, name).error());
        scope = scope_of(*topology, subjects);
    }
    co_return co_await show_status_view(
        context, *topology, std::move(scope), select_everything(*topology)
    );
}

}  // namespace

Task<ExitCode> show_status_view(
    CommandContext context, const Topology& topology, DeploymentScope scope, SelectView select
) {
    const Invocation& invocation = context.invocation;
    while (true) {
        const auto deadline = command_deadline(context);
        if (!deadline) co_return refused(deadline.error());
        const JudgedSurvey taken =
            co_await take_deployment_status(context, topology, scope, *deadline);
        if (invocation.has("to")) {
            std::ofstream file(invocation.text("to"));
            file << saved_deployment_text(topology, taken.survey);
            file.close();
            if (!file)
                co_return refused(
                    {ErrorCode::kIo, "cannot write the survey to " + invocation.text("to")}
                );
        }
        const ExitCode code = print_status_view(invocation, taken.status, select);
        warn_if_cut_short(taken.survey, taken.status);
        if (!co_await await_next_status(context)) co_return code;
    }
}

StatusView view_of_links(
    const DeploymentStatus& status, StatusLayout layout, const std::string& only
) {
    std::vector<LinkStatus> links = status.links;
    std::erase_if(links, [&only](const LinkStatus& one) {
        return !only.empty() && one.link != only;
    });
    return {
        links_text(links, status.answer, layout),
        link_status_json(links).as_object(),
        are_healthy(links)
    };
}

Task<ExitCode> show_pair_status(CommandContext context) {
    const auto topology = command_topology(context);
    if (!topology) co_return refused(topology.error());
    const auto& names = context.invocation.arguments;
    if (!names.empty())
        if (const auto pair = named_pair(*topology, names.front()); !pair)
            co_return refused(pair.error());
    std::vector<Subject> subjects;
    for (const Pair& pair : topology->pairs)
        if (names.empty() || pair.name == names.front())
            subjects.push_back({Subject::Kind::kPair, pair.name.value});
    const auto select = [&names](const DeploymentStatus& status, StatusLayout layout) {
        std::vector<PairStatus> pairs = status.pairs;
        std::erase_if(pairs, [&names](const PairStatus& one) {
            return !names.empty() && one.pair != names.front();
        });
        return StatusView{
            layout == StatusLayout::kBrief ? pair_summary_text(pairs) : pair_status_text(pairs),
            pair_status_json(pairs).as_object(),
            are_protected(pairs)
        };
    };
    co_return co_await show_status_view(context, *topology, scope_of(*topology, subjects), select);
}

Task<ExitCode> show_link_status(CommandContext context) {
    const auto topology = command_topology(context);
    if (!topology) co_return refused(topology.error());
    const std::vector<std::string>& arguments = context.invocation.arguments;
    if (!arguments.empty() && context.invocation.has("link"))
        co_return refused({ErrorCode::kBadConfig, "choose one of LINK and --link"});
    const std::string name =
        arguments.empty() ? context.invocation.text("link") : arguments.front();
    DeploymentScope scope = whole_scope(*topology);
    if (!arguments.empty() || context.invocation.has("link")) {
        const auto link = named_link(*topology, name);
        if (!scope.links.contains(name)) co_return refused(link.error());
        scope = scope_of(*topology, {{link ? Subject::Kind::kLink : Subject::Kind::kBackup, name}});
    }
    const auto select = [&name](const DeploymentStatus& status, StatusLayout layout) {
        return view_of_links(status, layout, name);
    };
    co_return co_await show_status_view(context, *topology, std::move(scope), select);
}

Task<ExitCode> show_topology_status(CommandContext context) {
    const auto topology = argument_topology(context);
    if (!topology) co_return refused(topology.error());
    const auto select = [&](const DeploymentStatus& status, StatusLayout layout) {
        StatusView view = view_of_links(status, layout);
        LinkNotes notes;
        for (const LinkStatus& one : status.links)
            notes[one.link] = std::string(name_of(one.verdict)) + ", " + lag_text(one) + " behind";
        if (!context.invocation.json()) view.text.insert(0, draw_ascii(*topology, notes) + "\n");
        return view;
    };
    co_return co_await show_status_view(context, *topology, whole_scope(*topology), select);
}

std::vector<CommandSpec> status_commands() {
    std::vector<std::string> flags =
        with_access({"exit-code", "exit-when-healthy", "watch", "to", "file"});
    std::erase(flags, "cluster");
    std::erase(flags, "listener");
    return {
        {.words = "status",
         .arguments = "[NAME]",
         .summary = "Show whether writes work and are protected, and what to do next",
         .details = "NAME is a pair, link, cluster or datacenter. It selects all paths of the "
                    "records that pass it.\n"
                    "Without a terminal, the answer goes to standard error, and the tables to "
                    "standard output.\n"
                    "--to saves what the clusters have reported, without secrets, and --file "
                    "prints its status later.\n"
                    "The counts of topics and partitions include the internal ones only in JSON.\n"
                    "Without a topology, it shows the one cluster that it is connected to.",
         .flags = std::move(flags),
         .arguments_max = 1,
         .body = show_status},
        explain_command(),
    };
}

}  // namespace sealane::topology
