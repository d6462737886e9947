#pragma once
// LogCleaner: compacts the logs of topics with cleanup.policy=compact on this node, leaders and
// followers alike, one at a time. A pass cleans every log that is due once, so none starves.
// Each replica does so on its own; what a cleaning may touch is below the high watermark, so
// replicas never disagree on latest values.

#include "broker/app/metadata_loss.hpp"
#include "broker/config/broker_config.hpp"
#include "broker/mirrored/retention_hold.hpp"
#include "broker/replication/partition_table.hpp"
#include "common/runtime/metrics.hpp"
#include "common/runtime/task_group.hpp"

#include <map>

namespace sealane::broker {

class LogCleaner final : public runtime::MetricSource {
 public:
    LogCleaner(
        runtime::World& world,
        const CleanerConfig& config,
        PartitionTable& partitions,
        const RetentionHold& hold,
        const MetadataLoss& loss
    );
    void start();
    [[nodiscard]] runtime::Task<void> stop() { return tasks_.stop_and_join(); }
    void collect(runtime::MetricSink& sink) const override;

 private:
    // Logs that could not be cleaned: damaged, or a batch that cannot be read. Not tried again
    // until the replica is another one.
    struct Uncleanable {
        std::weak_ptr<Partition> partition;
        Error cause;
    };
    [[nodiscard]] runtime::Task<void> run();
    struct Pass {
        std::multimap<std::uint64_t, PartitionPtr> due;  // by the bytes to read
        double largest_ratio = 0;
        bool is_complete = true;
    };
    [[nodiscard]] bool may_clean(Partition& partition) const;
    [[nodiscard]] runtime::Task<Pass> plan_pass(LogDirectory& directory);
    // Returns whether it has cleaned any log.
    [[nodiscard]] runtime::Task<bool> clean_directories();
    // Returns whether the cleaning has finished.
    [[nodiscard]] runtime::Task<bool> clean(PartitionPtr partition);
    [[nodiscard]] runtime::Task<bool> pace(std::uint64_t bytes);
    void note_result(const CleaningResult& result);
    void note_failure(const PartitionPtr& partition, const Error& cause);

    runtime::World& world_;
    const CleanerConfig& config_;
    PartitionTable& partitions_;
    const RetentionHold& hold_;
    const MetadataLoss& loss_;
    runtime::Log log_;
    std::map<TopicPartition, Uncleanable> uncleanable_;
    std::uint64_t cleanings_ = 0;
    std::uint64_t read_bytes_ = 0;
    std::uint64_t written_bytes_ = 0;
    std::uint64_t dropped_records_ = 0;
    double largest_ratio_ = 0;  // when it looked last
    WallTime last_run_;
    runtime::TaskGroup tasks_;
};

}  // namespace sealane::broker
