#pragma once
// Housekeeping: what a broker does on its own from time to time: retention of every partition, and
// forgetting idempotent producers that have gone. Retention runs every second where writes may
// wait for it: on a full disk, where deleted files also go at once, and at the leader of an
// under-replicated partition, whose followers may be full.

#include "broker/app/metadata_loss.hpp"
#include "broker/config/broker_config.hpp"
#include "broker/mirrored/retention_hold.hpp"
#include "broker/replication/partition_table.hpp"
#include "common/runtime/task_group.hpp"

#include <functional>
#include <memory>
#include <vector>

namespace sealane::broker {

class Housekeeping {
 public:
    Housekeeping(
        runtime::World& world,
        const BrokerConfig& config,
        PartitionTable& partitions,
        RetentionHold& hold,
        const MetadataLoss& loss
    );
    void start();
    [[nodiscard]] runtime::Task<void> stop() { return tasks_.stop_and_join(); }
    // One round over all partitions.
    [[nodiscard]] runtime::Task<void> run_once();

 private:
    [[nodiscard]] Duration first_pause();
    [[nodiscard]] runtime::Task<void> free_space();
    // The partitions that this node leads with a replica out of sync.
    [[nodiscard]] const std::vector<TopicPartition>& under_replicated();
    // Runs `work` for one partition at a time, on its shard. It skips closed partitions, and ends
    // early when the broker stops.
    [[nodiscard]] runtime::Task<void> visit_on_owners(
        std::vector<PartitionPtr> partitions, std::function<runtime::Task<void>(PartitionPtr)> work
    );
    // Logs what was deleted. A partition that has been closed is no failure.
    [[nodiscard]] runtime::Task<Status> expire(PartitionPtr partition, WallTime now);

    runtime::World& world_;
    const BrokerConfig& config_;
    PartitionTable& partitions_;
    RetentionHold& hold_;
    const MetadataLoss& loss_;
    std::weak_ptr<const Image> examined_;
    std::vector<TopicPartition> under_replicated_;  // in that image
    runtime::Log log_;
    runtime::TaskGroup tasks_;
};

}  // namespace sealane::broker
