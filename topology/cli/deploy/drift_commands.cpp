// sealane topology drift: what runs differently from the topology file.

#include "common/runtime/files.hpp"
#include "common/runtime/task_group.hpp"
#include "common/telemetry/metric_registry.hpp"
#include "topology/cli/cluster_session.hpp"
#include "topology/cli/commands.hpp"
#include "topology/cli/link_choice.hpp"
#include "topology/cli/output.hpp"
#include "topology/cli/topology_source.hpp"
#include "topology/cluster/cluster_reader.hpp"
#include "topology/deploy/access/access_changes.hpp"
#include "topology/deploy/access/manual_access.hpp"
#include "topology/deploy/clusters/broker_options.hpp"
#include "topology/deploy/clusters/cluster_contents.hpp"
#include "topology/deploy/clusters/pair_changes.hpp"
#include "topology/deploy/clusters/undeclared_retention.hpp"
#include "topology/deploy/differences.hpp"
#include "topology/deploy/hosts/host_survey.hpp"
#include "topology/deploy/hosts/running_configuration.hpp"
#include "topology/deploy/viewer_plan.hpp"
#include "topology/links/mirror_word.hpp"
#include "topology/model/kubernetes.hpp"

#include <boost/json/object.hpp>

#include <algorithm>
#include <iterator>

namespace sealane::topology {
namespace {

using runtime::Task;

// What was found, and what could not be compared.
struct Drift {
    Differences found;
    std::vector<std::string> unknown;
    // What no run of this kind can compare. It must not hide a cluster that does not respond.
    std::vector<std::string> out_of_reach;
    // What was set by hand beside the file. It changes no exit code.
    std::vector<std::string> notes = {};

    void add(Drift more) {
        std::ranges::move(more.found, std::back_inserter(found));
        std::ranges::move(more.unknown, std::back_inserter(unknown));
        std::ranges::move(more.out_of_reach, std::back_inserter(out_of_reach));
        std::ranges::move(more.notes, std::back_inserter(notes));
    }
    [[nodiscard]] std::vector<std::string> all_unknown() const {
        std::vector<std::string> all = unknown;
        std::ranges::copy(out_of_reach, std::back_inserter(all));
        return all;
    }
};

// A viewer has no login to the hosts. A network policy may keep this machine from a pod.
Task<Drift> compare_reports(CommandContext context, const Topology& topology) {
    if (!host_processes(topology)) co_return Drift();
    const bool is_viewer = has_only_viewer_keys(topology);
    const auto is_compared = [is_viewer](const HostFolder& one) { return is_viewer || one.in_pod; };
    ComparedConfigurations running =
        co_await compare_configurations(context.world, topology, is_compared);
    for (const std::string& warning : running.warnings) note("warning: " + warning);
    co_return Drift{std::move(running.found), {}, std::move(running.unknown)};
}

Task<Drift> compare_hosts(CommandContext context, const Topology& topology) {
    Drift drift;
    if (const auto hosts = host_processes(topology); !hosts) {
        drift.out_of_reach.push_back("hosts are not compared: " + hosts.error().detail());
        co_return drift;
    }
    if (has_only_viewer_keys(topology)) {
        drift.out_of_reach.emplace_back(kHiddenFromViewers);
        co_return drift;
    }
    Progress progress(context.invocation.enabled("quiet"));
    const auto survey = co_await survey_hosts(context.operation(), topology, progress);
    if (!survey) {
        drift.unknown.push_back("hosts: " + survey.error().detail());
        co_return drift;
    }
    for (const PlannedProcess& one : survey->processes) {
        if (one.trouble && one.is_retired) {
            note("the retired " + one.name + " on " + one.process.host + " does not answer");
        } else if (one.trouble) {
            drift.unknown.push_back(
                one.name + " on " + one.process.host + ": " + one.trouble->to_string()
            );
        } else if (one.has_work()) {
            drift.found.push_back(difference_of(one));
        } else if (one.there.is_disabled) {
            drift.found.push_back(
                {one.name + " on " + one.process.host + " would not start after a reboot",
                 "on that host, run: systemctl enable " + one.process.unit}
            );
        }
    }
    const AccessSurvey entries =
        co_await survey_running_access(context.world, topology, survey->processes);
    const PlannedAccess access = compare_access(entries);
    for (const std::string& change : access.changes)
        drift.found.push_back(
            {"access differs from the file at " + change, SuggestedCommand{"topology apply"}.text()}
        );
    for (const auto& [what, why] : access.pending)
        drift.unknown.push_back(what + ": " + why.detail());
    ManualAccess manual = co_await find_manual_access(context.world, topology, entries);
    std::ranges::move(manual.found, std::back_inserter(drift.found));
    drift.notes = std::move(manual.notes);
    // A firewall may admit only applications to their listener, which is no reason for an alert.
    std::ranges::move(manual.unchecked, std::back_inserter(drift.out_of_reach));
    co_return drift;
}

Task<Status> compare_running(
    ClusterSession& session, const Topology& topology, const Cluster& cluster, Differences& found
) {
    SEALANE_CO_TRY(
        const ClusterState state,
        co_await read_cluster_state(session.cluster, session.access, session.deadline)
    );
    find_strange_brokers(cluster, state, found);
    find_missing_brokers(cluster, state, found);
    std::vector<BrokerId> live;
    for (const ClusterBroker& broker : state.brokers)
        if (!broker.fenced) live.push_back(broker.id);
    if (kubernetes_of(topology, cluster) != nullptr || acts_as_viewer(topology, cluster))
        SEALANE_CO_CHECK(
            co_await find_other_options(session.cluster, cluster, state, found, session.deadline)
        );
    co_return co_await find_changed_settings(
        session.cluster, cluster, std::move(live), found, session.deadline
    );
}

Task<Drift> compare_cluster(
    CommandContext context, const Topology& topology, const Cluster& cluster, Instant deadline
) {
    Drift drift;
    const std::string& name = cluster.name.value;
    auto options = client_options(topology, cluster);
    if (!options) {
        drift.unknown.push_back(name + ": " + options.error().to_string());
        co_return drift;
    }
    have_little_patience(*options);
    client::ClusterClient client(context.world, *std::move(options));
    ClusterSession session{context, name, "--cluster=" + name, client, deadline};
    const Status compared = co_await compare_running(session, topology, cluster, drift.found);
    if (!compared) drift.unknown.push_back(name + ": " + compared.error().to_string());
    co_await client.stop();
    co_return drift;
}

Task<Drift> compare_contents(CommandContext context, const Topology& topology, Instant deadline) {
    Drift drift;
    for (PlannedContents& one :
         co_await look_at_contents(context.operation(), topology, deadline)) {
        if (one.trouble)
            drift.unknown.push_back(
                "topics and quotas of " + one.cluster + ": " + one.trouble->to_string()
            );
        for (const ContentChange& change : one.plan.changes)
            drift.found.push_back(
                {one.cluster + " differs from the file: " + change.text,
                 SuggestedCommand{"topology apply"}.text()}
            );
        for (std::string& line : one.plan.impossible)
            drift.found.push_back({one.cluster + ": " + std::move(line), "change the file"});
        if (one.trouble) continue;
        auto settings = co_await find_undeclared_retention(context.world, topology, one);
        if (settings) {
            std::ranges::move(*settings, std::back_inserter(drift.notes));
        } else {
            drift.notes.push_back(
                "the other topic settings of " + one.cluster +
                " were not read: " + settings.error().detail()
            );
        }
    }
    co_return drift;
}

Task<Drift> compare_links(CommandContext context, const Topology& topology, Instant deadline) {
    Drift drift;
    for (const auto& [domain, address] :
         mirror_addresses(topology, demo_home(context.invocation))) {
        const auto page = co_await ask_mirror(context.world, address, deadline);
        if (page) {
            find_strange_links(topology, domain, *page, drift.found);
        } else {
            drift.unknown.push_back(
                "the mirror of domain " + domain + " does not answer at " + address
            );
        }
    }
    co_return drift;
}

// A cluster that does not answer is reported by compare_cluster().
Task<Drift> compare_pairs(CommandContext context, const Topology& topology, Instant deadline) {
    ClusterPool pool(context.world, topology);
    const PairChanges changes = co_await look_at_pairs(pool, sealane_clusters(topology));
    Drift drift;
    for (const Pair& pair : topology.pairs)
        if (const Status asked = co_await find_strange_mirrors(pool, pair, drift.found, deadline);
            !asked)
            drift.unknown.push_back(asked.error().to_string());
    co_await pool.stop();
    for (const auto& [name, pair] : changes.removed)
        drift.found.push_back({removed_pair_text(name), SuggestedCommand{"topology plan"}.text()});
    co_return drift;
}

Task<Drift> compare_all(CommandContext context, const Topology& topology, Instant deadline) {
    std::vector<Drift> parts(topology.clusters.size() + 4);
    runtime::TaskGroup questions(context.world);
    for (std::size_t i = 0; i < topology.clusters.size(); ++i) {
        if (topology.clusters[i].kind == ClusterKind::kKafka) continue;
        questions.spawn([&, i]() -> Task<void> {
            parts[i] = co_await compare_cluster(context, topology, topology.clusters[i], deadline);
        });
    }
    questions.spawn([&]() -> Task<void> {
        parts[parts.size() - 4] = co_await compare_reports(context, topology);
    });
    questions.spawn([&]() -> Task<void> {
        parts[parts.size() - 3] = co_await compare_pairs(context, topology, deadline);
    });
    questions.spawn([&]() -> Task<void> {
        parts[parts.size() - 2] = co_await compare_contents(context, topology, deadline);
    });
    questions.spawn([&]() -> Task<void> {
        parts.back() = co_await compare_links(context, topology, deadline);
    });
    Drift drift = co_await compare_hosts(context, topology);
    co_await questions.join();
    for (Drift& part : parts) drift.add(std::move(part));
    co_return drift;
}

class DriftMetrics final : public runtime::MetricSource {
 public:
    DriftMetrics(std::string topology, const Drift& drift, WallTime now)
        : topology_(std::move(topology)), drift_(drift), now_(now) {}
    void collect(runtime::MetricSink& sink) const override {
        const auto gauge = [&](std::string_view name, std::string_view help, double value) {
            sink.gauge(name, help, value, {{"topology", topology_}});
        };
        gauge(
            "sealane_topology_differences",
            "What runs differently from the topology file.",
            static_cast<double>(drift_.found.size())
        );
        gauge(
            "sealane_topology_unknown",
            "What could not be compared with the topology file.",
            static_cast<double>(drift_.unknown.size())
        );
        gauge(
            "sealane_topology_compared_time_seconds",
            "When both were compared, in seconds since the Unix epoch.",
            static_cast<double>(now_.ms) / 1000
        );
    }

 private:
    std::string topology_;
    const Drift& drift_;
    WallTime now_;
};

Task<Status> write_metrics(CommandContext context, const Topology& topology, const Drift& drift) {
    if (!context.invocation.has("metrics")) co_return Status{};
    const DriftMetrics source(topology.name.value, drift, context.world.wall());
    telemetry::MetricRegistry metrics;
    metrics.add(source);
    co_return co_await runtime::write_file_atomically(
        context.world.files(),
        context.invocation.text("metrics"),
        BufferSlice::copy_of(metrics.to_text())
    );
}

std::string drift_text(const Drift& drift) {
    std::string text;
    for (const Difference& one : drift.found) text += one.what + "\n    " + one.next + "\n";
    for (const std::string& one : drift.notes) text += "note: " + one + "\n";
    const std::vector<std::string> unknown = drift.all_unknown();
    for (const std::string& one : unknown) text += "? " + one + "\n";
    return text + std::to_string(drift.found.size()) + " differences, " +
           std::to_string(unknown.size()) + " unknown\n";
}

Task<ExitCode> drift(CommandContext context) {
    const auto deadline = command_deadline(context);
    if (!deadline) co_return refused(deadline.error());
    const auto topology = sound_topology(context, "nothing was compared");
    if (!topology) co_return refused(topology.error());
    const Drift found = co_await compare_all(context, *topology, *deadline);
    if (context.invocation.json()) {
        const std::vector<std::string> unknown = found.all_unknown();
        print_json(boost::json::object{
            {"differences", differences_json(found.found)},
            {"unknown", boost::json::array(unknown.begin(), unknown.end())},
            {"notes", boost::json::array(found.notes.begin(), found.notes.end())}
        });
    } else {
        print(drift_text(found));
    }
    const Status written = co_await write_metrics(context, *topology, found);
    if (!written) co_return refused(written.error().in("--metrics"));
    if (!found.unknown.empty()) co_return ExitCode::kUnreachable;
    if (!found.found.empty()) co_return ExitCode::kWouldChange;
    co_return found.out_of_reach.empty() ? ExitCode::kOk : ExitCode::kUnreachable;
}

}  // namespace

std::vector<CommandSpec> drift_commands() {
    return {
        {.words = "topology drift",
         .arguments = "[FILE]",
         .summary = "Show where the running system differs from the topology file",
         .details =
             "Reports what `topology plan` would change, and also what the hosts' files do "
             "not show: brokers and\n"
             "links that are not in the file, brokers that are down, and broker settings that were "
             "changed at run time.\n"
             "Users, ACLs and retention settings beside those of the file are notes, unless an ACL "
             "defeats it.\n"
             "A pod is compared by the digest of its configuration. If it reports none, it "
             "counts as unknown.\n"
             "With --metrics, Prometheus can alert on drift. The exit code is 0 if nothing "
             "differs, 2 if\n"
             "something does, and 4 if something could not be compared.",
         .flags = {"topology", "metrics"},
         .arguments_min = 0,
         .arguments_max = 1,
         .body = drift},
    };
}

}  // namespace sealane::topology
