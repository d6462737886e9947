#pragma once
// DiskWatch: observes the data directory's disk every second. It logs when the disk is about to be
// full, and tells replication when it is, so that leaderships move before a producer is refused.

#include "broker/quorum/quorum.hpp"
#include "broker/replication/partition_table.hpp"
#include "common/runtime/task_group.hpp"

namespace sealane::broker {

class DiskWatch {
 public:
    DiskWatch(runtime::World& world, PartitionTable& partitions, quorum::Quorum& quorum);
    void start();
    [[nodiscard]] runtime::Task<void> stop() { return tasks_.stop_and_join(); }

 private:
    [[nodiscard]] runtime::Task<void> check();

    runtime::World& world_;
    PartitionTable& partitions_;
    quorum::Quorum& quorum_;
    runtime::Log log_;
    DiskState logged_state_ = DiskState::kWritable;
    Instant next_warning_;
    runtime::TaskGroup tasks_;
};

}  // namespace sealane::broker
