#pragma once
// DiskWatch: observes each data directory's disk every second. It logs when the disk is about to be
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
    struct Watched {
        LogDirectory& directory;
        DiskState logged_state = DiskState::kWritable;
        Instant next_warning = {};
    };
    [[nodiscard]] runtime::Task<void> check(Watched& watched);

    runtime::World& world_;
    PartitionTable& partitions_;
    quorum::Quorum& quorum_;
    runtime::Log log_;
    runtime::TaskGroup tasks_;
};

}  // namespace sealane::broker
