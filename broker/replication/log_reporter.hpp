#pragma once
// LogReporter: describes this broker's logs to the controller while their partitions have no leader
// (broker/metadata/log_election.hpp).

#include "broker/metadata/log_ranking.hpp"
#include "broker/replication/repairs.hpp"

namespace sealane::broker {

class LogReporter {
 public:
    LogReporter(
        runtime::World& world,
        PartitionTable& table,
        const Repairs& repairs,
        const ReplicationPorts& ports
    )
        : world_(world), table_(table), repairs_(repairs), ports_(ports), tasks_(world) {}
    void start();
    [[nodiscard]] runtime::Task<void> stop();

 private:
    using Log = kafka::ReportReplicaLogsRequest::Log;
    [[nodiscard]] runtime::Task<void> run();
    [[nodiscard]] LogCondition describe(
        const TopicPartition& id, const PartitionState& state, Log& log
    ) const;

    runtime::World& world_;
    PartitionTable& table_;
    const Repairs& repairs_;
    const ReplicationPorts& ports_;
    runtime::TaskGroup tasks_;
};

}  // namespace sealane::broker
