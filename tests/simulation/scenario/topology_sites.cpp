#include "tests/simulation/scenario/topology_sites.hpp"

#include "tests/simulation/scenario/simulated_tier.hpp"
#include "tests/simulation/scenario/topology_servers.hpp"
#include "topology/model/parse.hpp"

#include <algorithm>

namespace sealane::simulation {
namespace {

using runtime::Task;

class JobProgram final : public Program {
 public:
    JobProgram(SimWorld& world, const Job& job) : world_(world), job_(job) {}

    Task<Status> run() override {
        co_await world_.sleep(job_.delay);
        const runtime::Log log = world_.log("job");
        log.info("starts", {{"what", job_.what}});
        while (true) {
            const Status status = co_await job_.attempt(world_);
            if (status) break;
            failure_ = status.error().to_string();
            log.info("failed", {{"what", job_.what}, {"error", failure_}});
            co_await world_.sleep(500ms);
        }
        log.info("is done", {{"what", job_.what}});
        co_return Status{};
    }
    std::string describe() const override { return job_.what + ": " + failure_; }

 private:
    SimWorld& world_;
    const Job& job_;
    std::string failure_ = "the first attempt has not ended";
};

topology::Topology topology_of_text(const std::string& text) {
    auto parsed = topology::parse_topology(text, std::string("topology.yaml"));
    SEALANE_ASSERT(parsed);
    return *std::move(parsed);
}

}  // namespace

TopologySites::TopologySites(
    std::uint64_t seed, const std::string& topology_file, const ScenarioOptions& options
)
    : simulator_(seed, options.verbose, options.shards),
      network_(simulator_),
      topology_(topology_of_text(topology_file)),
      faults_(simulator_, network_, servers_) {
    for (ServerPlan& server : rendered_servers(topology_, options.tier))
        servers_.push_back(start(server.host, std::move(server.program)));
    faults_.supervise();
    if (!options.tier) return;
    for (const topology::Cluster& cluster : topology_.clusters) {
        const std::string& name = cluster.name.value;
        tier_enablers_.push_back(
            start("tiering-" + name, tier_enabler_program(client_of(topology_, name)))
        );
    }
}

std::unique_ptr<SimProcess> TopologySites::start(std::string host, SimProcess::Factory program) {
    auto process =
        std::make_unique<SimProcess>(simulator_, network_, std::move(host), std::move(program));
    process->start();
    return process;
}

void TopologySites::say(const std::string& text) {
    simulator_.trace().line(simulator_.now(), "scenario", text);
}

Status TopologySites::run(const std::vector<Job>& jobs, Duration limit) {
    std::vector<std::unique_ptr<SimProcess>> running;
    for (const Job& job : jobs)
        running.push_back(start(job.host, [&job](SimWorld& world) {
            return std::make_unique<JobProgram>(world, job);
        }));
    simulator_.run_until(
        [&running] { return std::ranges::all_of(running, &SimProcess::ended); },
        simulator_.now() + limit
    );
    for (const auto& process : running)
        if (!process->ended())
            return fail(ErrorCode::kDeadlineExceeded, process->program()->describe());
    return {};
}

void TopologySites::start_faults(const NumberedFaults& faults) {
    for (auto [number, fault] : faults) {
        fault.at = simulator_.now() + (fault.at - Instant{});
        faults_end_ = std::max(faults_end_, fault.at + fault.lasts);
        faults_.schedule({fault});
        ++fault_count_;
    }
}

void TopologySites::kill(const std::vector<std::string>& hosts, Duration lasts) {
    faults_end_ = std::max(faults_end_, simulator_.now() + lasts);
    for (const std::string& host : hosts) faults_.bounce(host, lasts);
}

void TopologySites::pause(const std::vector<std::string>& hosts, Duration lasts) {
    faults_end_ = std::max(faults_end_, simulator_.now() + lasts);
    for (const std::string& host : hosts)
        faults_.schedule({{FaultKind::kPause, simulator_.now(), lasts, host, {}, 0, ""}});
}

void TopologySites::cut(
    const std::vector<std::string>& hosts, const std::vector<std::string>& others, Duration lasts
) {
    faults_end_ = std::max(faults_end_, simulator_.now() + lasts);
    for (const std::string& host : hosts)
        for (const std::string& other : others)
            faults_.schedule({{FaultKind::kCutBoth, simulator_.now(), lasts, host, {}, 0, other}});
}

void TopologySites::destroy(const std::vector<std::string>& hosts) {
    for (const auto& server : servers_)
        if (std::ranges::count(hosts, server->host()) > 0 && server->running()) server->crash();
}

void TopologySites::rebuild(const std::vector<std::string>& hosts) {
    destroy(hosts);  // the end of an earlier fault may have started one
    for (const auto& server : servers_) {
        if (std::ranges::count(hosts, server->host()) == 0) continue;
        server->disk().wipe();
        server->start();
    }
}

SimProcess& TopologySites::server(const std::string& host) {
    return **std::ranges::find(servers_, host, &SimProcess::host);
}

void TopologySites::wait_until_faults_end() {
    simulator_.run_until([] { return false; }, std::max(faults_end_, simulator_.now()) + 10ms);
}

Result<std::map<std::string, WholeCluster>> TopologySites::read_records() {
    std::map<std::string, WholeCluster> all;
    for (const topology::Cluster& cluster : topology_.clusters) {
        const std::string& name = cluster.name.value;
        WholeCluster& whole = all[name];
        const auto reader = start("reader", whole_reader_program(topology_, name, whole));
        if (!simulator_.run_until([&whole] { return whole.done; }, simulator_.now() + 60s))
            return fail(ErrorCode::kDeadlineExceeded, "the records of " + name);
    }
    return all;
}

void TopologySites::finish(ScenarioResult& result) {
    result.faults = fault_count_;
    result.crashes = faults_.crashes();
    take_trace(result, simulator_);
    describe_servers(result, servers_);
}

}  // namespace sealane::simulation
