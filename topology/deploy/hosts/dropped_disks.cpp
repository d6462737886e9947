#include "topology/deploy/hosts/dropped_disks.hpp"

#include "common/base/text.hpp"
#include "common/kafka/messages/broker_conditions.hpp"
#include "topology/base/response_timeout.hpp"
#include "topology/deploy/hosts/host_refusals.hpp"
#include "topology/links/cluster_access.hpp"

#include <filesystem>

namespace sealane::topology {

using runtime::Task;

namespace {

constexpr ResponseTimeout kDroppedDiskTimeout{10s};

// Empty if the broker can do without `path`.
std::string why_disk_is_needed(
    const PlannedProcess& one,
    BrokerId broker,
    const kafka::DescribeLogDirsResponse& disks,
    const std::string& path
) {
    const auto is_dropped = [&path](const std::filesystem::path& other) {
        return (other / "").lexically_normal().parent_path() == path;
    };
    const auto advice = [&](std::string_view command) {
        return concat(
            "still has replicas. First run: sealane cluster disk ",
            command,
            " ",
            broker.value,
            " ",
            path,
            " --cluster=",
            one.process.cluster
        );
    };
    for (const auto& directory : disks.results) {
        if (!is_dropped(directory.log_dir)) continue;
        if (&directory == &disks.results.front() && !one.configured.has("metadata.log.dir"))
            return "has its metadata log. Keep that directory in `data_dir`";
        if (!directory.topics.empty()) return advice("drain");
    }
    for (const auto& condition : disks.conditions) {
        if (condition.kind == kafka::condition::kDiskOffline && is_dropped(condition.directory) &&
            !condition.partitions.empty())
            return advice("abandon");
    }
    return {};
}

}  // namespace

Task<Result<kafka::DescribeLogDirsResponse>> describe_disks_of(
    runtime::World& world, const Topology& topology, const ProcessFacts& broker
) {
    if (!broker.runs()) co_return fail(ErrorCode::kBrokerNotAvailable, "it is stopped");
    SEALANE_CO_TRY(auto options, client_options(topology, *topology.find_cluster(broker.cluster)));
    client::ClusterClient cluster(world, std::move(options));
    const Instant deadline = world.now() + kDroppedDiskTimeout;
    (void)co_await cluster.refresh({}, deadline);
    auto response = co_await cluster.send_to(
        broker.id, client::Lane::kControl, kafka::DescribeLogDirsRequest{std::nullopt}, deadline
    );
    co_await cluster.stop();
    if (response && response->error_code != ErrorCode::kNone) co_return fail(response->error_code);
    co_return response;
}

Task<void> check_dropped_disks(runtime::World& world, DeploymentPlan& planned) {
    for (std::size_t i = 0; i < planned.hosts.processes.size(); ++i) {
        const PlannedProcess& one = planned.hosts.processes[i];
        if (one.trouble || one.is_retired) continue;
        const std::vector<std::string> dropped = dropped_directories(one);
        if (dropped.empty()) continue;
        const ProcessFacts& broker = planned.situation.processes.at(i);
        const auto disks = co_await describe_disks_of(world, planned.topology, broker);
        for (const std::string& path : dropped) {
            const std::string change = broker.label() + " would start without " + path;
            if (!disks) {
                planned.pairs.warnings.push_back(concat(
                    change,
                    ", and any replicas there would be offline. The broker cannot be asked: ",
                    disks.error().to_string()
                ));
            } else if (const auto why = why_disk_is_needed(one, broker.id, *disks, path);
                       !why.empty()) {
                planned.situation.conflicts.push_back(concat(change, ", which ", why));
            }
        }
    }
}

}  // namespace sealane::topology
