#include "tests/simulation/deployments/machines.hpp"

#include "broker/app/config_file.hpp"
#include "mirror/app/config_file.hpp"
#include "tests/simulation/deployments/topology_file.hpp"
#include "tests/simulation/scenario/programs.hpp"
#include "tests/simulation/scenario/simulated_tier.hpp"
#include "topology/deploy/clusters/cluster_contents.hpp"
#include "topology/model/parse.hpp"
#include "topology/plan/render.hpp"
#include "topology/rules/rules.hpp"

namespace sealane::simulation::deployments {
namespace {

using runtime::Task;

// The time between two steps of a deployment.
constexpr Duration kApplyStep = 2s;

class WorkProgram final : public Program {
 public:
    WorkProgram(SimWorld& world, Machines::Work work) : world_(world), work_(std::move(work)) {}
    Task<Status> run() override {
        co_await work_(world_);
        co_return Status{};
    }

 private:
    SimWorld& world_;
    Machines::Work work_;
};

Task<Status> apply_topics(SimWorld& world, const topology::Topology& topology) {
    const topology::OperationContext context{world, [] { return false; }};
    topology::ProgressSink quiet;
    for (auto& one : co_await topology::look_at_contents(context, topology, world.now() + 10s)) {
        if (one.trouble) co_return fail(one.trouble->in(one.cluster));
        if (!one.plan.impossible.empty())
            co_return fail(ErrorCode::kInvalidRequest, one.plan.impossible.front());
        SEALANE_CO_CHECK(
            co_await topology::change_contents(context, topology, one, quiet, world.now() + 10s)
        );
    }
    co_return Status{};
}

}  // namespace

Status Machines::apply(const std::string& file, const std::string& directory) {
    SEALANE_TRY(auto topology, topology::parse_topology(file, std::string("topology.yaml")));
    for (const topology::Finding& finding : topology::judge(topology))
        if (finding.severity == topology::Severity::kError)
            return fail(ErrorCode::kBadConfig, to_string(finding, topology.file));
    for (topology::Cluster& cluster : topology.clusters)
        if (!cluster.hash_key_file.empty()) cluster.hash_key_file.insert(0, directory + "/");
    raise_firewalls();
    std::vector<std::string> clusters = layout_.clusters();
    std::erase_if(clusters, [this](const std::string& cluster) { return !is_on(cluster); });
    bool has_started = false;
    for (const std::string& cluster : clusters)
        for (std::int32_t id = 1; const std::string& host : layout_.broker_hosts(cluster)) {
            SEALANE_TRY(
                const std::string text,
                layout_.place_of(cluster).is_kafka
                    ? Result<std::string>(kafka_stand_in_file(cluster))
                    : topology::render_broker(topology, cluster, id++)
            );
            if (runs_with(host, text)) continue;
            SEALANE_TRY(auto config, broker::parse_broker_config(text, host));
            if (layout_.has_tier(cluster)) configure_tier(config);
            SimProcess::Factory program = broker_program(std::move(config));
            if (layout_.has_tier(cluster))
                program = with_tier_volume(std::move(program), tier_volume(cluster));
            install(host, text, std::move(program));
            has_started = true;
        }
    if (std::exchange(has_started, false)) simulator_.run_for(kApplyStep);
    for (const std::string& cluster : clusters)
        for (std::size_t i = 0; const std::string& host : layout_.mirror_hosts(cluster)) {
            SEALANE_TRY(
                const std::string text, topology::render_mirror(topology, cluster, {}, i++)
            );
            if (runs_with(host, text)) continue;
            SEALANE_TRY(auto config, mirror::parse_config(text, host));
            install(host, text, mirror_program(std::move(config)));
            has_started = true;
        }
    if (has_started) simulator_.run_for(kApplyStep);
    for (const auto& [host, one] : servers_)
        if (one.process->ended() && one.process->failed())
            return fail(one.process->failed()->in(host));
    Status done = fail(ErrorCode::kDeadlineExceeded, "the topics were not applied");
    run(kHeadOffice,
        [&](SimWorld& world) -> Task<void> { done = co_await apply_topics(world, topology); });
    return done;
}

SimProcess& Machines::server(const std::string& host) {
    Server& one = servers_[host];
    const auto program = [&one](SimWorld& world) { return one.program(world); };
    if (!one.process)
        one.process = std::make_unique<SimProcess>(simulator_, network_, host, program);
    return *one.process;
}

const std::shared_ptr<Disk>& Machines::tier_volume(const std::string& cluster) {
    std::shared_ptr<Disk>& volume = tier_volumes_[cluster];
    if (!volume) volume = make_tier_volume();
    return volume;
}

bool Machines::runs_with(const std::string& host, const std::string& config) {
    const SimProcess& process = server(host);
    return process.running() && !process.ended() && servers_.at(host).config == config;
}

void Machines::install(const std::string& host, std::string config, SimProcess::Factory program) {
    SimProcess& process = server(host);
    Server& one = servers_.at(host);
    if (process.running()) {
        process.ask_to_stop();
        simulator_.run_until([&process] { return process.ended(); }, simulator_.now() + 30s);
        process.kill();
    }
    one.config = std::move(config);
    one.program = std::move(program);
    process.disk().mounts[kBackupFolder] = backups_;
    process.start();
}

void Machines::raise_firewalls() {
    if (!layout_.choices.has("nat")) return;
    for (const std::string& site : layout_.names_in(Tier::kSite))
        for (const std::string& inside : layout_.hosts(site)) {
            if (!layout_.routes_to_site_mirrors ||
                std::ranges::count(layout_.mirror_hosts(site), inside) == 0)
                network_.block_connections(kHeadOffice, inside);
            for (const std::string& cluster : layout_.clusters())
                for (const std::string& outside : layout_.hosts(cluster))
                    if (cluster != site) network_.block_connections(outside, inside);
        }
}

void Machines::switch_off(const std::string& cluster) {
    off_.insert(cluster);
    for (const std::string& host : layout_.hosts(cluster)) crash(host);
}

void Machines::crash(const std::string& host) {
    disk(host).mounts.clear();
    if (server(host).running()) server(host).crash();
}

void Machines::disconnect(const std::string& cluster) {
    for (const std::string& other : layout_.clusters())
        if (other != cluster) cut_between(cluster, other);
}

void Machines::cut_between(const std::string& cluster, const std::string& other) {
    for (const std::string& inside : layout_.hosts(cluster))
        for (const std::string& outside : layout_.hosts(other)) cut_hosts(inside, outside);
}

void Machines::cut_hosts(const std::string& host, const std::string& other) {
    network_.cut(host, other);
    network_.cut(other, host);
}

void Machines::reconnect_all() {
    network_.heal_all();
    raise_firewalls();
}

std::unique_ptr<SimProcess> Machines::start(std::string host, Work work) {
    const auto program = [work = std::move(work)](SimWorld& world) {
        return std::make_unique<WorkProgram>(world, work);
    };
    return start_program(std::move(host), program);
}

std::unique_ptr<SimProcess> Machines::start_program(std::string host, SimProcess::Factory program) {
    auto process =
        std::make_unique<SimProcess>(simulator_, network_, std::move(host), std::move(program));
    if (process->host() == kAtBackup) process->disk().mounts[kBackupFolder] = backups_;
    process->start();
    return process;
}

bool Machines::run(std::string host, Work work) {
    const auto process = start(std::move(host), std::move(work));
    return simulator_.run_until([&process] { return process->ended(); }, simulator_.now() + 5min);
}

void Machines::say(const std::string& text) {
    simulator_.trace().line(simulator_.now(), "scenario", text);
}

}  // namespace sealane::simulation::deployments
