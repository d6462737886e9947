#include "tests/simulation/scenario/operations_sites.hpp"

#include "tests/simulation/scenario/topology_servers.hpp"

#include <algorithm>

namespace sealane::simulation {
namespace {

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
    : TopologySites(seed, plan.topology_file(), options) {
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

void OperationsSites::start_writers(const std::map<std::string, std::string>& primaries) {
    for (MovingWriter& writer : writers_) {
        const std::string& primary = primaries.at(team_of(writer.name));
        if (writer.clusters.size() == 2) writer.clusters = {primary, other_side(primary)};
        writer.stop = writer.finished = false;
        writer_processes_.push_back(
            start(writer.name, moving_writer_program(topology(), writer, simulator()))
        );
    }
}

Status OperationsSites::stop_writers() {
    for (MovingWriter& writer : writers_) writer.stop = true;
    const bool stopped = simulator().run_until(
        [this] { return std::ranges::all_of(writers_, &MovingWriter::finished); },
        simulator().now() + 60s
    );
    writer_processes_.clear();
    return stopped ? Status{} : fail(ErrorCode::kDeadlineExceeded, "a writer does not end");
}

void OperationsSites::start_groups() {
    for (MovingGroup& group : groups_)
        group_processes_.push_back(start(group.name, moving_group_program(topology(), group)));
}

void OperationsSites::move_groups(const std::string& team, const std::string& cluster) {
    for (MovingGroup& group : groups_)
        if (team_of(group.name) == team) group.cluster = cluster;
}

void OperationsSites::start_outage(
    const std::string& cluster, Round::Outage outage, Duration lasts
) {
    std::vector<std::string> hosts = broker_hosts(*topology().find_cluster(cluster));
    if (outage != Round::Outage::kBrokersKilled) hosts.push_back("m-" + cluster);
    if (outage != Round::Outage::kIsolated) return kill(hosts, lasts);
    // Applications, the administrator and the aggregates' mirrors still reach the cluster.
    say("FAULT " + cluster + " is isolated from its standby and the operator");
    cut(hosts, {"m-" + other_side(cluster), kOperatorHost}, lasts);
}

std::int64_t OperationsSites::acknowledged() const {
    std::int64_t count = 0;
    for (const MovingWriter& writer : writers_) count += std::ssize(writer.acknowledged);
    return count;
}

}  // namespace sealane::simulation
