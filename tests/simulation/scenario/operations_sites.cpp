#include "tests/simulation/scenario/operations_sites.hpp"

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

topology::Topology topology_of_plan(const OperationsPlan& plan) {
    auto parsed = topology::parse_topology(plan.topology_file(), std::string("operations.yaml"));
    SEALANE_ASSERT(parsed);
    return *std::move(parsed);
}

MovingWriter writer_of_plan(const OperationsClient& client) {
    using enum OperationsClient::Kind;
    MovingWriter writer;
    writer.name = client.name;
    writer.partition = {log_topic(team_of(client.name)), PartitionId(0)};
    writer.pause_max = 200ms;
    writer.transactional = client.kind == kTransactional;
    writer.transaction_timeout = 5s;
    if (client.kind == kCompacting) {
        writer.partition.topic = compacted_topic(team_of(client.name));
        writer.keys = 7;
    }
    if (client.kind == kStaysAtAlpha) writer.clusters = {"alpha"};
    if (client.kind == kStaysAtBeta) writer.clusters = {"beta"};
    if (client.kind == kEdgeWriter) {
        writer.partition.topic = kEdgeTopic;
        writer.clusters = {"edge"};
    }
    return writer;
}

}  // namespace

OperationsSites::OperationsSites(
    std::uint64_t seed, const OperationsPlan& plan, const ScenarioOptions& options
)
    : simulator_(seed, options.verbose, options.shards),
      network_(simulator_),
      topology_(topology_of_plan(plan)),
      faults_(simulator_, network_, servers_) {
    for (ServerPlan& server : rendered_servers(topology_))
        servers_.push_back(start(server.host, std::move(server.program)));
    faults_.supervise();
    for (const OperationsClient& client : plan.clients) {
        if (client.kind != OperationsClient::Kind::kGroup) {
            writers_.push_back(writer_of_plan(client));
            continue;
        }
        MovingGroup& group = groups_.emplace_back();
        group.name = client.name;
        group.partition = {log_topic(team_of(client.name)), PartitionId(0)};
    }
}

std::unique_ptr<SimProcess> OperationsSites::start(std::string host, SimProcess::Factory program) {
    auto process =
        std::make_unique<SimProcess>(simulator_, network_, std::move(host), std::move(program));
    process->start();
    return process;
}

void OperationsSites::say(const std::string& text) {
    simulator_.trace().line(simulator_.now(), "scenario", text);
}

Status OperationsSites::run(const std::vector<Job>& jobs, Duration limit) {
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

void OperationsSites::start_writers(const std::map<std::string, std::string>& primaries) {
    for (MovingWriter& writer : writers_) {
        const std::string& primary = primaries.at(team_of(writer.name));
        if (writer.clusters.size() == 2) writer.clusters = {primary, other_side(primary)};
        writer.stop = writer.finished = false;
        writer_processes_.push_back(
            start(writer.name, moving_writer_program(topology_, writer, simulator_))
        );
    }
}

Status OperationsSites::stop_writers() {
    for (MovingWriter& writer : writers_) writer.stop = true;
    const bool stopped = simulator_.run_until(
        [this] { return std::ranges::all_of(writers_, &MovingWriter::finished); },
        simulator_.now() + 60s
    );
    writer_processes_.clear();
    return stopped ? Status{} : fail(ErrorCode::kDeadlineExceeded, "a writer does not end");
}

void OperationsSites::start_groups() {
    for (MovingGroup& group : groups_)
        group_processes_.push_back(start(group.name, moving_group_program(topology_, group)));
}

void OperationsSites::move_groups(const std::string& team, const std::string& cluster) {
    for (MovingGroup& group : groups_)
        if (team_of(group.name) == team) group.cluster = cluster;
}

void OperationsSites::start_faults(const Round& round) {
    for (auto [number, fault] : round.faults) {
        fault.at = simulator_.now() + (fault.at - Instant{});
        faults_end_ = std::max(faults_end_, fault.at + fault.lasts);
        faults_.schedule({fault});
        ++fault_count_;
    }
}

void OperationsSites::start_outage(
    const std::string& cluster, Round::Outage outage, Duration lasts
) {
    const Instant end = simulator_.now() + lasts;
    faults_end_ = std::max(faults_end_, end);
    std::vector<std::string> hosts = broker_hosts(*topology_.find_cluster(cluster));
    if (outage != Round::Outage::kBrokersKilled) hosts.push_back("m-" + cluster);
    if (outage != Round::Outage::kIsolated) {
        for (const std::string& host : hosts) faults_.bounce(host, lasts);
        return;
    }
    // Applications, the administrator and the aggregates' mirrors still reach the cluster.
    say("FAULT " + cluster + " is isolated from its standby and the operator");
    for (const std::string& host : hosts)
        for (const std::string& other : {"m-" + other_side(cluster), std::string(kOperatorHost)})
            faults_.schedule({{FaultKind::kCutBoth, simulator_.now(), lasts, host, {}, 0, other}});
}

void OperationsSites::wait_until_faults_end() {
    simulator_.run_until([] { return false; }, std::max(faults_end_, simulator_.now()) + 10ms);
}

Result<std::map<std::string, WholeCluster>> OperationsSites::read_records() {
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

void OperationsSites::finish(ScenarioResult& result) {
    for (const MovingWriter& writer : writers_)
        result.acknowledged += std::ssize(writer.acknowledged);
    result.faults = fault_count_;
    result.crashes = faults_.crashes();
    take_trace(result, simulator_);
    describe_servers(result, servers_);
}

}  // namespace sealane::simulation
