#include "topology/demo/demo_up.hpp"

#include "topology/base/suggested_command.hpp"
#include "topology/demo/demo_daemons.hpp"
#include "topology/demo/demo_domains.hpp"
#include "topology/demo/demo_topology.hpp"
#include "topology/deploy/deployment.hpp"
#include "topology/model/data_directories.hpp"
#include "topology/model/load.hpp"
#include "topology/model/tier_store.hpp"
#include "topology/plan/render.hpp"
#include "topology/rules/rules.hpp"

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <set>
#include <unistd.h>
#include <utility>

namespace sealane::topology {
namespace {

using runtime::Task;

Status write_text(const std::string& path, const std::string& text) {
    std::ofstream file(path + ".tmp");
    file << text;
    file.close();
    if (!file || std::rename((path + ".tmp").c_str(), path.c_str()) != 0) {
        return fail(ErrorCode::kIo, "cannot write " + path);
    }
    return {};
}

std::string purge_command() {
    return SuggestedCommand{"demo down", {}, {{"purge"}}}.text();
}

// The file that the demo was made from, as it was then.
std::string original_topology_file(const DemoHome& home) {
    return home.directory() + "/topology.original.yaml";
}

Status refuse_other_topology(const DemoHome& home, const std::string& file) {
    SEALANE_TRY(const std::string wanted, read_text_file(file));
    SEALANE_TRY(const std::string running, read_text_file(home.topology_file()));
    const auto original = read_text_file(original_topology_file(home));
    // An earlier version kept only the name of the file.
    const bool is_same = original
                             ? *original == wanted
                             : running.starts_with("# Made by sealane demo up from " + file + ";");
    if (is_same || running == wanted) return {};
    return fail(
        ErrorCode::kBadConfig,
        "the demo in " + home.directory() + " was made from another topology than " + file +
            " holds now, and a demo cannot apply changes.\n"
            "To run a second demo from this file, choose another --home. To delete the demo with "
            "its data, "
            "so that this command starts a new one, run: " +
            purge_command()
    );
}

// The topology file of this demo: kept from the first run on, so that addresses stay.
Status make_topology_file(DemoRun& run) {
    const auto& named = run.options.topology_file;
    if (named && run.home.exists()) return refuse_other_topology(run.home, *named);
    if (!named && access(run.home.topology_file().c_str(), F_OK) == 0) return {};
    std::string text =
        run.options.automatic_failover ? shipped_automatic_topology() : shipped_topology();
    if (run.options.backup) text = with_demo_backups(text);
    if (run.options.tier) text = with_demo_tiers(text);
    std::string name = "ops/demo/topology.yaml";
    if (run.options.tour) {
        name = "ops/demo/tour.yaml";
        text = tour_topology();
    } else if (run.options.topology_file) {
        name = *run.options.topology_file;
        SEALANE_TRY(text, read_text_file(name));
    }
    const DemoScale scale{
        run.options.brokers.value_or(0),
        [&run] { return run.context.world.random_uuid(); },
        run.options.tls_only
    };
    SEALANE_TRY(const std::string complete, complete_topology(text, name, run.home, scale));
    SEALANE_CHECK(write_text(original_topology_file(run.home), text));
    return write_text(run.home.topology_file(), complete);
}

Status refuse_bad_topology(const Topology& topology) {
    std::string errors;
    for (const Finding& finding : judge(topology)) {
        if (finding.severity == Severity::kError)
            errors += "\n" + to_string(finding, topology.file);
    }
    if (errors.empty()) return {};
    return fail(ErrorCode::kBadConfig, "the topology breaks rules:" + errors);
}

// A demo keeps its size and its listeners: data, voters and links are there already.
Status refuse_other_shape(const DemoRun& run) {
    if (run.options.tour && !is_tour(run.home))
        return fail(
            ErrorCode::kBadConfig,
            "the demo in " + run.home.directory() +
                " is not that of the tour; remove it first: " + purge_command()
        );
    if (run.options.tls_only && has_plain_listeners(run.topology)) {
        return fail(
            ErrorCode::kBadConfig,
            "the demo in " + run.home.directory() +
                " has plain listeners; remove it first: " + purge_command()
        );
    }
    if (run.options.automatic_failover &&
        std::ranges::none_of(run.topology.pairs, &Pair::automatic_failover))
        return fail(
            ErrorCode::kBadConfig,
            "the demo in " + run.home.directory() +
                " has no automatic failover; remove it first: " + purge_command()
        );
    if (run.options.backup && run.topology.backups.empty())
        return fail(
            ErrorCode::kBadConfig,
            "the demo in " + run.home.directory() +
                " has no backup; remove it first: " + purge_command()
        );
    const auto has_tier = [](const Cluster& cluster) { return cluster.tier.has_value(); };
    if (run.options.tier && std::ranges::none_of(run.topology.clusters, has_tier))
        return fail(
            ErrorCode::kBadConfig,
            "the demo in " + run.home.directory() +
                " has no tiered storage; remove it first: " + purge_command()
        );
    if (!run.options.brokers) return {};
    for (const Cluster& cluster : run.topology.clusters) {
        if (cluster.kind != ClusterKind::kSealane ||
            std::cmp_equal(cluster.brokers.size(), *run.options.brokers))
            continue;
        return fail(
            ErrorCode::kBadConfig,
            "the demo in " + run.home.directory() + " has " +
                std::to_string(cluster.brokers.size()) +
                " broker(s) in each cluster; remove it first: " + purge_command()
        );
    }
    return {};
}

// Only the demo's own folders change their owner.
Status make_store_folder(const DemoRun& run, const BackupStore& store, const DomainUser& user) {
    const std::string& folder = store.access.url;
    if (folder.contains("..") || !folder.starts_with(run.home.directory() + "/backups/")) return {};
    return make_owned_directory(folder, user);
}

Status prepare_broker(DemoRun& run, const Cluster& cluster, const Broker& broker) {
    const std::size_t count = cluster.brokers.size();
    const std::string directory = run.home.broker_directory(cluster.name.value, broker.id, count);
    const DomainUser user = demo_domain_user(run.topology, cluster.domain.value);
    if (count > 1)
        SEALANE_CHECK(make_owned_directory(run.home.cluster_directory(cluster.name.value), user));
    SEALANE_CHECK(make_owned_directory(directory, user));
    for (const std::string& path : split_directories(run.topology.data_dir_of(cluster, broker)))
        SEALANE_CHECK(make_owned_directory(path, user));
    if (const BackupStore* const store = find_tier_store(run.topology, cluster))
        SEALANE_CHECK(make_store_folder(run, *store, user));
    SEALANE_TRY(
        const std::string config, render_broker(run.topology, cluster.name.value, broker.id)
    );
    SEALANE_CHECK(write_text(directory + "/config.yaml", config));
    if (run.state.find_by_directory(directory) == nullptr) {
        DemoProcess process;
        process.name = cluster.name.value;
        if (count > 1) process.name += "-" + std::to_string(broker.id);
        process.cluster = cluster.name.value;
        process.directory = directory;
        run.state.processes.push_back(std::move(process));
    }
    return {};
}

Status prepare_mirror(DemoRun& run, const std::string& domain) {
    const std::string directory = run.home.mirror_directory(domain);
    const DomainUser user = demo_domain_user(run.topology, domain);
    SEALANE_CHECK(make_owned_directory(directory, user));
    SEALANE_CHECK(make_owned_directory(run.home.directory() + "/mirror-" + domain, user));
    for (const BackupLink& link : run.topology.backups)
        if (run.topology.domain_of(link.from.value) == domain)
            SEALANE_CHECK(make_store_folder(run, *run.topology.find_store(link.to.value), user));
    SEALANE_TRY(const std::string config, render_mirror(run.topology, domain));
    SEALANE_CHECK(write_text(directory + "/config.yaml", config));
    if (run.state.find(DemoProcess::Kind::kMirror, domain) == nullptr) {
        run.state.processes.push_back({DemoProcess::Kind::kMirror, domain, "", "", directory, 0, ""}
        );
    }
    return {};
}

Status prepare_home(const DemoHome& home) {
    std::error_code failure;
    std::filesystem::create_directories(home.run_directory(), failure);
    if (failure)
        return fail(ErrorCode::kIo, "cannot create " + home.directory() + ": " + failure.message());
    if (geteuid() == 0 && !reachable_by_others(home.topology_file())) {
        return fail(
            ErrorCode::kBadConfig,
            home.directory() +
                " is in a folder that the demo's users cannot enter; choose another: "
                "--home=/var/lib/sealane/demo"
        );
    }
    // Where two domains' halves meet: the shared group makes and reaches sockets there.
    const DomainUser shared = demo_domain_user(0);
    if (shared.separate) {
        if (chown(home.run_directory().c_str(), 0, shared.group) != 0)
            return fail(ErrorCode::kIo, "chown " + home.run_directory());
        std::filesystem::permissions(home.run_directory(), std::filesystem::perms(0770), failure);
    }
    return {};
}

std::string title(const DemoProcess& process) {
    const bool broker = process.kind == DemoProcess::Kind::kBroker;
    return (broker ? "broker " : "mirror of domain ") + process.name;
}

// True when it was started, false when it runs already.
Result<bool> start_one(DemoRun& run, DemoProcess& process) {
    const bool broker = process.kind == DemoProcess::Kind::kBroker;
    SEALANE_TRY(
        process.program,
        runnable_program(
            run.home, broker ? "sealane-broker" : "sealane-mirror", demo_domain_user(0).separate
        )
    );
    if (is_running(process.pid, process.program)) return false;
    run.progress.update("starting " + title(process));
    const std::string domain =
        broker ? std::string(run.topology.domain_of(process.cluster)) : process.name;
    SEALANE_CHECK(start_daemon(process, demo_domain_user(run.topology, domain)));
    SEALANE_CHECK(run.home.save(run.state));
    return true;
}

// All that do not run, then their ready lines: brokers of one cluster need each other to be ready.
Task<Status> start_all(DemoRun& run, DemoProcess::Kind kind, Instant deadline) {
    std::set<pid_t> started;
    for (DemoProcess& process : run.state.processes) {
        if (process.kind != kind) continue;
        if (run.context.interrupted()) co_return fail(Error::stopped());
        SEALANE_CO_TRY(const bool fresh, start_one(run, process));
        if (fresh) started.insert(process.pid);
    }
    // Also those of an earlier run that was interrupted before they were ready.
    for (DemoProcess& process : run.state.processes) {
        if (process.kind != kind) continue;
        SEALANE_CO_CHECK(co_await await_daemon(run.context.world, process, deadline));
        SEALANE_CO_CHECK(run.home.save(run.state));
        if (!started.contains(process.pid)) continue;
        run.progress.done(title(process) + " runs, process " + std::to_string(process.pid));
    }
    co_return Status{};
}

bool restricts_access(const Topology& topology) {
    const auto at_cluster = [](const Cluster& one) {
        return one.has_authorizer() || !one.access.empty();
    };
    const auto at_pair = [](const Pair& one) { return one.acls || !one.access.empty(); };
    return std::ranges::any_of(topology.clusters, at_cluster) ||
           std::ranges::any_of(topology.pairs, at_pair);
}

// Stores the file's users and ACLs, and the mirrors' grants, as a deployment does.
Task<Status> grant_access(DemoRun& run, Instant deadline) {
    DeploymentPlan planned{};
    planned.topology = run.topology;
    co_await plan_access(run.context.world, planned);
    SEALANE_CO_CHECK(co_await complete_access(run.context, planned, run.progress, deadline));
    if (planned.access.pending.empty()) co_return Status{};
    const auto& [subject, why] = *planned.access.pending.begin();
    co_return fail(why.in(subject));
}

}  // namespace

bool is_tour(const DemoHome& home) {
    return read_text_file(original_topology_file(home)).value_or("") == tour_topology();
}

bool has_plain_listeners(const Topology& topology) {
    return std::ranges::any_of(topology.clusters, [](const Cluster& cluster) {
        return std::ranges::any_of(cluster.brokers, [](const Broker& broker) {
            return std::ranges::find(
                       broker.listeners, ListenerSecurity::kPlain, &Listener::security
                   ) != broker.listeners.end();
        });
    });
}

Task<Result<std::unique_ptr<runtime::FileLock>>> lock_demo(runtime::World& world, DemoHome home) {
    std::error_code ignored;  // locking reports a folder that is missing
    std::filesystem::create_directories(home.directory(), ignored);
    auto lock = co_await world.files().lock(home.directory() + "/lock");
    if (lock || lock.error().code() != ErrorCode::kLocked) co_return lock;
    co_return fail(
        lock.error().in("another `sealane demo up` or `down` is running; wait for it or stop it")
    );
}

Status prepare_demo(DemoRun& run) {
    SEALANE_CHECK(prepare_home(run.home));
    SEALANE_CHECK(make_topology_file(run));
    SEALANE_TRY(run.topology, load_topology(run.home.topology_file()));
    SEALANE_CHECK(refuse_bad_topology(run.topology));
    SEALANE_CHECK(refuse_other_shape(run));
    if (run.home.exists()) {
        SEALANE_TRY(run.state, run.home.load());
    }
    for (const Domain& domain : run.topology.domains) {
        const DomainUser user = demo_domain_user(run.topology, domain.name.value);
        SEALANE_CHECK(make_demo_domain(run.topology, domain, user, run.context.world.wall()));
    }
    for (const Cluster& cluster : run.topology.clusters) {
        if (cluster.kind != ClusterKind::kSealane) continue;
        for (const Broker& broker : cluster.brokers)
            SEALANE_CHECK(prepare_broker(run, cluster, broker));
    }
    for (const std::string& domain : mirror_domains(run.topology))
        SEALANE_CHECK(prepare_mirror(run, domain));
    return run.home.save(run.state);
}

Task<Status> start_demo(DemoRun& run, Instant deadline) {
    for (const auto kind : {DemoProcess::Kind::kBroker, DemoProcess::Kind::kMirror}) {
        SEALANE_CO_CHECK(co_await start_all(run, kind, deadline));
    }
    // A later start may follow the loss of a site, and the clusters have kept their access.
    if (run.state.fed || !restricts_access(run.topology)) co_return Status{};
    co_return co_await grant_access(run, deadline);
}

Task<Result<std::vector<std::string>>> create_demo_contents(DemoRun& run, Instant deadline) {
    auto all = co_await look_at_contents(
        run.context, run.topology, run.context.world.now() + kContentsTimeout
    );
    std::vector<std::string> refusals;
    // A plan that is made again repeats its refusals, and the changes that are impossible.
    std::set<std::string> reported;
    const auto note_refusal = [&](const Error& error) {
        if (error.is_stopped() || is_retriable(error.code()) || run.context.world.now() >= deadline)
            return false;
        if (reported.insert(error.detail()).second) refusals.push_back(error.to_string());
        return true;
    };
    for (PlannedContents& planned : all) {
        if (run.topology.find_cluster(planned.cluster)->kind != ClusterKind::kSealane) continue;
        if (planned.trouble) co_return fail(planned.trouble->in(planned.cluster));
        reported.insert(planned.plan.impossible.begin(), planned.plan.impossible.end());
        std::ranges::move(planned.plan.impossible, std::back_inserter(refusals));
        SEALANE_CO_CHECK(co_await change_contents(
            run.context, run.topology, std::move(planned), run.progress, deadline, note_refusal
        ));
    }
    co_return refusals;
}

}  // namespace sealane::topology
