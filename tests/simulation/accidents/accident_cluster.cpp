#include "tests/simulation/accidents/accident_cluster.hpp"

#include "tests/simulation/scenario/cluster_run.hpp"
#include "tests/simulation/scenario/programs.hpp"

namespace sealane::simulation {

AccidentCluster::AccidentCluster(Simulator& simulator, Workload& workload)
    : simulator_(simulator),
      workload_(workload),
      network_(simulator),
      view_(workload.plan.cluster, nodes_) {}

bool AccidentCluster::set_up() {
    simulator_.trace().on_line = [this](std::string_view who, std::string_view text) {
        if (text.contains("this node has left the metadata quorum"))
            diverged_voters_.emplace(who.substr(0, who.find('/')));
    };
    const ReplicatedPlan& plan = workload_.plan.cluster;
    for (const NodePlan& node : plan.nodes) {
        processes_.push_back(std::make_unique<SimProcess>(
            simulator_, network_, node.host, broker_program(node.config)
        ));
        for (const std::string& path : node.config.log_dirs())
            if (path != node.config.log_dir) processes_.back()->disk().mount(path);
        processes_.back()->start();
        nodes_.push_back(processes_.back().get());
    }
    if (!settle()) return false;
    Recording recording;
    recording.bootstrap = plan.bootstrap();
    AdminControl control;
    const auto admin = start_process("setup", setup_program(plan, recording, control));
    if (!wait_until([&control] { return control.done; }, kHealedLimit)) {
        workload_.report.add("no-progress", "the topics cannot be created");
        return false;
    }
    for (const auto& [host, program] : workload_programs(workload_))
        processes_.push_back(start_process(host, program));
    return true;
}

bool AccidentCluster::pause_clients() {
    workload_.paused = true;
    if (wait_for_recovery([this] { return workload_.busy_clients.empty(); })) return true;
    workload_.report.add(
        "no-progress",
        *workload_.busy_clients.begin() + " gets no acknowledgement; " + view_.unsettled()
    );
    return false;
}

bool AccidentCluster::settle() {
    if (wait_for_recovery([this] { return view_.unsettled().empty(); })) return true;
    workload_.report.add("no-progress", view_.unsettled());
    return false;
}

// The cluster waits for the operator if a restored voter and a lagging one have outvoted the third,
// or if no replica is known to be complete. The operator's steps excuse no missing record.
bool AccidentCluster::wait_for_recovery(const std::function<bool()>& done) {
    constexpr Duration kOperatorDelay = 30s;
    if (has_operator_) {
        if (wait_until(done, kOperatorDelay)) return true;
        if (restart_diverged_voters() && wait_until(done, kOperatorDelay)) return true;
        std::vector<TopicPartition> leaderless = view_.partitions();
        std::erase_if(leaderless, [this](const TopicPartition& one) { return has_leader(one); });
        elect_uncleanly(leaderless);
    }
    return wait_until(done, kHealedLimit);
}

void AccidentCluster::elect_uncleanly(const std::vector<TopicPartition>& partitions) {
    if (std::ranges::all_of(partitions, [this](const auto& one) { return has_leader(one); }))
        return;
    const auto elector = start_process("operator", unclean_elector(workload_, partitions));
    for (const TopicPartition& partition : partitions) {
        trace("ELECT " + partition.to_string());
        if (wait_until([&] { return has_leader(partition); }, 60s)) continue;
        workload_.report.add(
            "no-progress",
            "an unclean election leaves " + partition.to_string() + " without a leader"
        );
    }
}

bool AccidentCluster::wait_until(const std::function<bool()>& done, Duration timeout) {
    const Instant deadline = now() + timeout;
    while (!done()) {
        if (now() >= deadline) return false;
        simulator_.run_for(std::min<Duration>(50ms, deadline - now()));
        restart_failed_nodes();
    }
    return true;
}

void AccidentCluster::wait(Duration time) {
    wait_until([] { return false; }, time);
}

void AccidentCluster::restart_failed_nodes() {
    if (now() < next_restart_) return;
    next_restart_ = now() + 2s;
    for (SimProcess* node : nodes_) {
        if (!node->ended() || !node->failed()) continue;
        trace(node->host() + " start failed: " + node->failed()->to_string());
        node->reap();
        node->start();
    }
}

bool AccidentCluster::restart_diverged_voters() {
    const auto hosts = std::exchange(diverged_voters_, {});
    for (SimProcess* node : nodes_) {
        if (!hosts.contains(node->host())) continue;
        stop(*node, Shutdown::kClean);
        node->start();
    }
    return !hosts.empty();
}

void AccidentCluster::stop(SimProcess& node, Shutdown how) {
    if (how == Shutdown::kClean) {
        node.ask_to_stop();
        if (wait_until([&node] { return node.ended(); }, 30s)) {
            node.reap();
            return;
        }
    }
    ++crashes_;
    if (how == Shutdown::kPowerCut) {
        node.crash();
    } else {
        node.kill();
    }
}

std::unique_ptr<SimProcess> AccidentCluster::start_process(
    const std::string& host, SimProcess::Factory program
) {
    auto process = std::make_unique<SimProcess>(simulator_, network_, host, std::move(program));
    process->start();
    return process;
}

void AccidentCluster::trace(std::string line) {
    simulator_.trace().line(now(), "scenario", std::move(line));
}

SimProcess& AccidentCluster::node(BrokerId id) const {
    return *nodes_.at(static_cast<std::size_t>(id.value - 1));
}

AccidentCluster::Nodes AccidentCluster::replicas(const TopicPartition& partition) {
    const auto topic = view_.image()->topic(partition.topic);
    const auto& state = topic->partitions.at(static_cast<std::size_t>(partition.partition.value));
    Nodes found;
    for (const BrokerId id : state.replicas)
        found.insert(id == state.leader ? found.begin() : found.end(), &node(id));
    return found;
}

RecordNumbers AccidentCluster::scan_disks(const std::function<RecordNumbers(const Disk&)>& scan
) const {
    RecordNumbers numbers;
    for (SimProcess* node : nodes_) numbers.merge(scan(node->disk()));
    return numbers;
}

}  // namespace sealane::simulation
