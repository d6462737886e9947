#pragma once
// Scrub: re-reads the segments of every replica, slowly, so that rot is found while other
// replicas still have what it takes, and compares followers with their leaders. What it finds is
// damage of the partition (ReplicaKeeper repairs it). Each data directory has its own passes, and
// keeps their progress in its Upkeep, which this class loads and saves.

#include "broker/replication/partition_table.hpp"
#include "broker/replication/replica_comparison.hpp"
#include "broker/replication/replication_config.hpp"
#include "common/runtime/task_group.hpp"

#include <atomic>
#include <list>

namespace sealane::broker {

class Scrub {
 public:
    Scrub(
        runtime::World& world, PartitionTable& table, Peers& peers, const ReplicationConfig& config
    );
    void start();
    [[nodiscard]] runtime::Task<void> stop();

    [[nodiscard]] std::uint64_t bytes() const { return bytes_; }
    [[nodiscard]] std::uint64_t found() const { return found_; }
    [[nodiscard]] std::uint64_t compared_records() const { return comparison_.compared(); }

 private:
    // The scrub of one data directory.
    struct Walk {
        LogDirectory& directory;
        std::uint64_t size = 0;  // of its logs, as of the start of the pass or the last minute
        Instant paced_until{};
        bool has_moved = false;  // since the last save
    };
    // Begins the scrub of each directory that has none yet.
    void start_walks();
    [[nodiscard]] runtime::Task<void> keep_progress(Walk& walk);
    [[nodiscard]] runtime::Task<void> run(Walk& walk);
    [[nodiscard]] runtime::Task<void> scrub_unfinished(Walk& walk);
    [[nodiscard]] runtime::Task<void> scrub_log(Walk& walk, TopicPartition id);
    // Lists the directories of all logs in turn, which is cheap enough to do all the time.
    [[nodiscard]] runtime::Task<void> check_files();
    void report(
        Partition& partition,
        const Error& damage,
        Partition::Fault fault = Partition::Fault::kDamaged
    );
    [[nodiscard]] runtime::Task<bool> pace(Walk& walk, std::uint64_t bytes);

    runtime::World& world_;
    PartitionTable& table_;
    const ReplicationConfig& config_;
    runtime::Log log_;
    ReplicaComparison comparison_;
    std::atomic<std::uint64_t> bytes_ = 0;
    std::uint64_t found_ = 0;
    std::list<Walk> walks_;
    runtime::TaskGroup tasks_;
};

}  // namespace sealane::broker
