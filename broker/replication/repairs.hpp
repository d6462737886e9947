#pragma once
// Repairs: damaged replicas of partitions that have no leader to copy from. Each fills its gaps
// from the files of the other replicas, and can then be elected again.
//
//   marked as lost, no leader --> closed --> surveyed --+-- every gap is filled ----> reopened
//                                                       +-- elected by force -------> reopened,
//                                                       with gaps
//                                                       +-- another replica leads --> rebuilt

#include "broker/log/log_repair.hpp"
#include "broker/peers/peers.hpp"
#include "broker/replication/partition_table.hpp"
#include "broker/replication/replication_config.hpp"

#include <map>
#include <optional>
#include <variant>

namespace sealane::broker {

class Repairs {
 public:
    struct Checking {};
    struct Incomplete {
        LogSurvey survey;
        LogRepair::Prospect prospect;
    };
    struct Unusable {};
    struct Reopened {};  // until the controller has removed the mark
    using Progress = std::variant<Checking, Incomplete, Unusable, Reopened>;

    Repairs(
        runtime::World& world,
        PartitionTable& table,
        Peers& peers,
        const ReplicationConfig& config,
        const ReplicationPorts& ports
    );
    void start();
    [[nodiscard]] runtime::Task<void> stop();
    // Null if no repair has begun.
    [[nodiscard]] const Progress* progress(const TopicPartition& id) const;
    // Where a log that is under repair ended before.
    [[nodiscard]] Offset durable_end(const TopicPartition& id) const;
    // Whether the replica's files are at fault, or nothing is. A failing disk cannot be repaired.
    [[nodiscard]] bool can_repair(const TopicPartition& id) const;
    [[nodiscard]] std::size_t pending() const { return jobs_.size(); }
    [[nodiscard]] std::uint64_t repaired() const { return repaired_; }

 private:
    struct Job {
        ClosedLog log;
        Progress progress = Checking{};
        Instant retry_at{};
    };
    [[nodiscard]] runtime::Task<void> run();
    [[nodiscard]] runtime::Task<void> begin_jobs();
    // Returns whether the job has ended.
    [[nodiscard]] runtime::Task<bool> advance(Job& job);
    [[nodiscard]] runtime::Task<Status> repair(Job& job, LogRepair::Loss loss);
    [[nodiscard]] runtime::Task<Result<LogRepair::Offer>> gather(
        const ClosedLog& log, EpochRange range
    );
    // Null if the replica is no longer on this broker.
    [[nodiscard]] const PartitionState* state_of(const ClosedLog& log) const;
    [[nodiscard]] bool is_wanted(const ClosedLog& log) const;

    runtime::World& world_;
    PartitionTable& table_;
    Peers& peers_;
    const ReplicationConfig& config_;
    const ReplicationPorts& ports_;
    BrokerId self_;
    runtime::Log log_;
    std::map<TopicPartition, Job> jobs_;
    std::uint64_t repaired_ = 0;
    runtime::TaskGroup tasks_;
};

}  // namespace sealane::broker
