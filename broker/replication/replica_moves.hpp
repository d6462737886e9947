#pragma once
// ReplicaMoves: moves replicas between the disks of this broker (KIP-113), one at a time. A move is
// stored as a directory on its target disk, so it continues after a restart.

#include "broker/config/broker_config.hpp"
#include "broker/replication/partition_table.hpp"

namespace sealane::broker {

class ReplicaMoves {
 public:
    struct Move {
        LogDirectory* to = nullptr;
        std::uint64_t copied_bytes = 0;
        std::optional<Error> obstacle = std::nullopt;  // why the last attempt did not finish
        Instant retry_at = {};
        std::shared_ptr<LogCopy> copy = nullptr;
    };

    ReplicaMoves(PartitionTable& table, const DisksConfig& config, ReplicationPorts ports);
    // Finds the moves of the last process. Call it before the table follows an image.
    [[nodiscard]] runtime::Task<void> load();
    void start();
    [[nodiscard]] runtime::Task<void> stop() { return tasks_.stop_and_join(); }

    // Naming the replica's own directory cancels its move. kReplicaNotAvailable means that the
    // replica is not here yet, and will be created in that directory.
    [[nodiscard]] runtime::Task<Status> request(TopicPartition id, LogDirectory& to);
    [[nodiscard]] const std::map<TopicPartition, std::shared_ptr<Move>>& all() const {
        return moves_;
    }

 private:
    [[nodiscard]] runtime::Task<void> run();
    [[nodiscard]] bool is_wanted(const TopicPartition& id, const Move& move);
    [[nodiscard]] Status check_space(const Partition& partition, LogDirectory& to) const;
    [[nodiscard]] runtime::Task<Status> attempt(TopicPartition id, Move& move);
    [[nodiscard]] runtime::Task<Status> pace(TopicPartition id, Move& move, std::uint64_t bytes);
    [[nodiscard]] runtime::Task<void> hand_over(PartitionPtr partition);
    [[nodiscard]] runtime::Task<Status> store(TopicPartition id, LogDirectory& to);
    [[nodiscard]] runtime::Task<void> erase(TopicPartition id);

    runtime::World& world_;
    PartitionTable& table_;
    const DisksConfig& config_;
    ReplicationPorts ports_;
    runtime::Log log_;
    runtime::TurnLock turns_;  // held while a move is added, erased or completed
    std::map<TopicPartition, std::shared_ptr<Move>> moves_;
    Instant paced_until_;
    runtime::TaskGroup tasks_;
};

}  // namespace sealane::broker
