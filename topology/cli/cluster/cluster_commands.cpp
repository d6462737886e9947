// sealane cluster info, brokers, health. What changes a cluster is in reassign_commands.cpp and
// membership_commands.cpp.

#include "common/client/admin_cluster.hpp"
#include "topology/base/response_timeout.hpp"
#include "topology/cli/client_config_command.hpp"
#include "topology/cli/cluster/cluster_command.hpp"
#include "topology/cli/cluster/link_hold.hpp"
#include "topology/cli/commands.hpp"
#include "topology/cli/link_choice.hpp"
#include "topology/cli/output.hpp"
#include "topology/cluster/cluster_report.hpp"
#include "topology/status/deployment_status.hpp"

#include <boost/json/array.hpp>
#include <boost/json/object.hpp>

#include <algorithm>
#include <charconv>
#include <iterator>

namespace sealane::topology {
namespace {

using runtime::Task;

Task<Result<ExitCode>> info(ClusterSession& session) {
    ClusterInfo shown;
    shown.name = session.name;
    SEALANE_CO_TRY(
        shown.state, co_await read_cluster_state(session.cluster, session.access, session.deadline)
    );
    client::ClusterAdmin admin(session.cluster);
    if (const auto served = co_await admin.features(std::nullopt, session.deadline)) {
        for (const auto& feature : served->finalized_features)
            shown.features[feature.name] = feature.max_version_level;
    }
    if (session.context.invocation.json()) {
        print_json(cluster_info_json(shown));
    } else {
        print(cluster_info_text(shown));
    }
    co_return ExitCode::kOk;
}

bool uses_demo(const Invocation& invocation) {
    return has_topology(invocation) && !invocation.has("topology");
}

Task<Result<ExitCode>> brokers(ClusterSession& session) {
    SEALANE_CO_TRY(
        const ClusterState state,
        co_await read_cluster_state(session.cluster, session.access, session.deadline)
    );
    const auto disks = co_await read_disks(session.cluster, state, session.deadline);
    if (session.context.invocation.json()) {
        print_json(
            boost::json::object{{"cluster", session.name}, {"brokers", brokers_json(state, disks)}}
        );
    } else {
        // In the demo, the tables of all clusters follow each other.
        if (uses_demo(session.context.invocation)) note("brokers of " + session.name);
        print(brokers_text(state, disks));
    }
    co_return ExitCode::kOk;
}

// The answer of one moment; the exit code that fits it.
struct HealthAnswer {
    std::string text;
    boost::json::value json;
    std::string verdict;
    ExitCode code = ExitCode::kOk;
};

Task<HealthAnswer> ask_health(ClusterSession& session, Instant deadline) {
    const auto state =
        co_await survey_one_cluster(session.cluster, session.declared_brokers, deadline);
    HealthAnswer answer;
    if (!state) {
        // A cluster of which nobody answers has a verdict as well.
        answer.verdict = name_of(ClusterVerdict::kUnavailable);
        const std::string why = state.error().to_string();
        answer.text = answer.verdict + "  " + session.name + ": no broker answers: " + why + "\n";
        if (exit_code_for(state.error()) == ExitCode::kUnreachable) {
            answer.text +=
                "A broker that starts without a metadata quorum does not answer; see its log or "
                "/readyz.\n"
                "If most voters have lost their disks, run sealane-broker --config=FILE "
                "--recover_quorum on a stopped survivor.\n";
        }
        answer.json = boost::json::object{
            {"cluster", session.name}, {"verdict", answer.verdict}, {"error", why}
        };
        answer.code = exit_code_for(state.error());
        co_return answer;
    }
    const DeploymentStatus status =
        judge_single_cluster(session.name, *state, session.access_flags);
    const CheckedCluster& cluster = status.clusters.front();
    answer.verdict = name_of(cluster.health.verdict);
    answer.text = health_text(cluster.name, *cluster.state, cluster.health);
    answer.json = health_json(cluster.name, *cluster.state, cluster.health);
    answer.code = status.is_ok() ? ExitCode::kOk : ExitCode::kUnhealthy;
    co_return answer;
}

Task<Result<ExitCode>> health(ClusterSession& session) {
    const CommandContext& context = session.context;
    const bool watch = context.invocation.enabled("watch");
    const bool wait = context.invocation.enabled("exit-when-healthy");
    const bool bounded = wait || !watch;
    Progress progress(context.invocation.enabled("quiet"));
    while (true) {
        // A watcher asks again rather than wait long for one answer.
        const Instant limit =
            watch || wait ? context.world.now() + ResponseTimeout(10s) : session.deadline;
        // The last question gets time too, or a wait would always end in "no broker answers".
        const Instant end =
            wait ? std::max(session.deadline, context.world.now() + ResponseTimeout(2s))
                 : session.deadline;
        const HealthAnswer answer =
            co_await ask_health(session, bounded ? std::min(limit, end) : limit);
        const bool last = !watch && !wait;
        const bool healthy = answer.code == ExitCode::kOk;
        const bool late = wait && context.world.now() >= session.deadline;
        const bool ends = last || late || (wait && healthy) || context.interrupted();
        if (watch || ends) {
            if (context.invocation.json()) {
                print_json(answer.json);
            } else {
                print(answer.text);
            }
        } else {
            progress.update(session.name + " is " + answer.verdict);
        }
        if (ends) co_return answer.code;
        co_await context.world.sleep(wait && !watch ? 200ms : 1s);
        if (watch && !context.invocation.json()) print("\n");
    }
}

// Returns the exit code of the first cluster that fails.
Task<ExitCode> run_on_demo_clusters(CommandContext context, CommandBody body) {
    Invocation invocation = context.invocation;
    const bool wants_whole_demo = uses_demo(invocation) && !invocation.has("cluster") &&
                                  !invocation.json() && !invocation.enabled("watch");
    if (!wants_whole_demo) co_return co_await body(context);
    const auto topology = command_topology(context);
    if (!topology) co_return refused(topology.error());
    ExitCode result = ExitCode::kOk;
    for (const Cluster& cluster : topology->clusters) {
        if (context.interrupted()) co_return ExitCode::kInterrupted;
        if (invocation.has("cluster")) print("\n");
        invocation.flags["cluster"] = {cluster.name.value};
        const ExitCode code =
            co_await body({context.world, invocation, context.interrupted, context.commit});
        if (result == ExitCode::kOk) result = code;
    }
    co_return result;
}

// In the demo, a report without --cluster covers every cluster.
CommandSpec cluster_report_command(ClusterCommand report) {
    CommandSpec command = cluster_command(std::move(report));
    command.body = [body = command.body](CommandContext context) {
        return run_on_demo_clusters(std::move(context), body);
    };
    return command;
}

}  // namespace

Result<BrokerId> parse_broker(const std::string& text) {
    std::int32_t id = -1;
    const char* const end = text.data() + text.size();
    const auto read = std::from_chars(text.data(), end, id);
    if (read.ec != std::errc{} || read.ptr != end || id < 0)
        return fail(ErrorCode::kBadConfig, "'" + text + "' is not a broker id");
    return BrokerId(id);
}

CommandSpec cluster_command(ClusterCommand command) {
    return {
        .words = "cluster " + command.words,
        .arguments = command.arguments,
        .summary = command.summary,
        .details = command.details,
        .flags = with_access(std::move(command.flags)),
        .arguments_min = command.arguments_min,
        .arguments_max = command.arguments_max,
        .body = [body = command.body](CommandContext context
                ) { return with_cluster(context, body, Patience::kLittle); },
    };
}

std::vector<CommandSpec> cluster_commands() {
    std::vector<CommandSpec> all{
        cluster_report_command({
            .words = "info",
            .summary = "Show a cluster's controller, metadata quorum and brokers",
            .details = "LAG is the number of metadata records that a node of the quorum has not "
                       "fetched yet. A node that\n"
                       "has not fetched from the leader for 5 s is SILENT.",
            .body = info,
        }),
        cluster_report_command({
            .words = "brokers",
            .summary = "List the brokers with their load and disks",
            .details = "LEADS counts the partitions that a broker leads, and HOLDS its replicas. A "
                       "fenced broker has sent\n"
                       "no heartbeat within its session timeout. A broker that is gone has "
                       "replicas but is not registered.",
            .body = brokers,
        }),
        cluster_report_command({
            .words = "health",
            .summary = "Report whether a cluster is HEALTHY, DEGRADED or UNAVAILABLE, and why",
            .details = "UNAVAILABLE: a partition has no leader or refuses acks=all, or the "
                       "metadata quorum does not\n"
                       "answer. DEGRADED: every partition is served, but a replica is out of sync, "
                       "or a broker or voter is\n"
                       "down. The exit code is 0 if the cluster is healthy, 10 if it is not, and 4 "
                       "if no broker answers.\n"
                       "--exit-when-healthy waits for up to --timeout.",
            .flags = {"watch", "exit-when-healthy"},
            .body = health,
        }),
        cluster_client_config_command(),
        release_command(),
    };
    for (auto* rows :
         {&reassign_commands,
          &decommission_commands,
          &disk_commands,
          &membership_commands,
          &upgrade_commands,
          &setting_commands}) {
        auto more = (*rows)();
        std::ranges::move(more, std::back_inserter(all));
    }
    return all;
}

}  // namespace sealane::topology
