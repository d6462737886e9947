#include "broker/disks/directory_reports.hpp"

#include "broker/api/controller_channel.hpp"
#include "broker/metadata/replica_sets.hpp"

namespace sealane::broker {

namespace {

constexpr std::size_t kReplicasPerReport = 1000;
constexpr Duration kDirectoryReportTimeout = 2s;
constexpr Duration kDirectoryReportPause = 100ms;

// ReplicaKeeper reports damaged logs, and decides when the mark of a lost log goes.
std::optional<Uuid> directory_to_report(
    const LogStore& store, const Replica& replica, const PartitionState& state, BrokerId self
) {
    if (state.has_lost_log(self)) return std::nullopt;
    if (replica.is_offline())
        return state.replicas.size() > 1 ? std::optional(kLostDirectory) : std::nullopt;
    if (replica.partition() == nullptr || replica.fault() != nullptr ||
        state.directory_of(self) == replica.directory->directory_id())
        return std::nullopt;
    // As with one disk, the metadata name the former disk until a copy has caught up. The
    // replication throttle recognizes the copy by that.
    const auto assigned = state.directory_of(self);
    if (assigned && store.with_id(*assigned) == nullptr && state.leader != kNoBroker &&
        !has(state.isr, self))
        return std::nullopt;
    return replica.directory->directory_id();
}

kafka::AssignReplicasToDirsRequest due_assignments(PartitionTable& table) {
    kafka::AssignReplicasToDirsRequest request;
    request.broker_id = table.context().self;
    for (const auto& [id, replica] : table.replicas()) {
        const PartitionState* state = table.image()->partition(id);
        if (state == nullptr) continue;
        const auto directory =
            directory_to_report(table.store(), replica, *state, request.broker_id);
        if (!directory) continue;
        request.directories.push_back(
            {*directory, {{table.image()->topic(id.topic)->id, {{id.partition}}}}}
        );
        if (request.directories.size() == kReplicasPerReport) break;
    }
    return request;
}

}  // namespace

runtime::Task<void> report_directories(Services& services, std::function<BrokerEpoch()> epoch) {
    PartitionTable& table = services.partitions;
    services.tasks.on_stop([&table] { table.changed().notify_all(); });
    while (!services.tasks.stopping()) {
        auto request = due_assignments(table);
        request.broker_epoch = epoch();
        if (request.directories.empty()) {
            (void)co_await table.changed().wait_until(Instant::never());
            continue;
        }
        // The metadata show what the controller has accepted, and the rest is sent again.
        (void)co_await services.controller.send(
            std::move(request), services.world.now() + kDirectoryReportTimeout
        );
        (void)co_await services.tasks.sleep(kDirectoryReportPause);
    }
}

}  // namespace sealane::broker
