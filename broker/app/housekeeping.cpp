#include "broker/app/housekeeping.hpp"

#include "broker/log/directory/disk_space.hpp"
#include "broker/log/directory/upkeep.hpp"

#include <algorithm>
#include <utility>

namespace sealane::broker {

using runtime::Task;

Housekeeping::Housekeeping(
    runtime::World& world,
    const BrokerConfig& config,
    PartitionTable& partitions,
    RetentionHold& hold,
    const MetadataLoss& loss
)
    : world_(world),
      config_(config),
      partitions_(partitions),
      hold_(hold),
      loss_(loss),
      log_(world.log("broker.housekeeping")),
      tasks_(world) {}

void Housekeeping::start() {
    tasks_.spawn([this]() -> Task<void> {
        constexpr Duration kUrgentInterval = 1s;
        Instant due = world_.now() + first_pause();
        while (co_await tasks_.sleep(std::min(due - world_.now(), kUrgentInterval))) {
            if (world_.now() >= due) {
                co_await run_once();
                due = world_.now() + config_.retention_check_interval;
            }
            co_await free_space();
        }
    });
}

// The interval continues across restarts. The shortest pause is Kafka's log.initial.task.delay.ms.
Duration Housekeeping::first_pause() {
    const Duration interval = config_.retention_check_interval;
    Duration age{};
    for (LogDirectory* directory : partitions_.store().online())
        age = std::max(age, directory->upkeep().age(UpkeepTask::kRetention));
    return std::max(interval - age, std::min<Duration>(interval, 30s));
}

Task<void> Housekeeping::visit_on_owners(
    std::vector<PartitionPtr> partitions, std::function<Task<void>(PartitionPtr)> work
) {
    runtime::WaitQueue& waits = world_.waits();
    const runtime::ShardId home = runtime::this_shard();
    for (runtime::ShardId shard = 0; shard < world_.shard_count(); ++shard) {
        for (const PartitionPtr& partition : partitions) {
            if (partition->owner() != shard || tasks_.stopping()) continue;
            if (!waits.is_on(shard)) co_await waits.move_to(shard);
            if (!partition->closed()) co_await work(partition);
        }
    }
    co_await waits.move_to(home);
}

Task<void> Housekeeping::run_once() {
    std::vector<PartitionPtr> all;
    for (const auto& [id, partition] : partitions_.all()) all.push_back(partition);
    const WallTime now = partitions_.context().cleanup_time();
    for (LogDirectory* directory : partitions_.store().online()) {
        SetAsideStore& set_aside = directory->set_aside_store();
        // A partition without a leader may need a set-aside log for its repair.
        if (!set_aside.entries().empty() && partitions_.leaderless().empty())
            co_await set_aside.expire(config_.cluster.set_aside_retention);
        co_await set_aside.save_ages();
    }
    co_await hold_.look_at_disk();
    std::vector<LogDirectory*> completed = partitions_.store().online();
    const auto clean_up = [&](PartitionPtr partition) -> Task<void> {
        const WallTime idle_since{now.ms - to_ms(config_.producer_id_expiration)};
        partition->producers().expire(idle_since, now);
        if (const Status done = co_await expire(partition, now); !done) {
            log_.error(
                "retention failed",
                {{"partition", partition->id().to_string()}, {"error", done.error()}}
            );
            // Health names an offline log by itself.
            if (!partition->log().offline_cause())
                std::erase(completed, &partitions_.directory_of(partition->id()));
        }
    };
    co_await visit_on_owners(std::move(all), clean_up);
    if (tasks_.stopping()) co_return;
    for (LogDirectory* directory : completed)
        directory->upkeep().note_complete_pass(UpkeepTask::kRetention);
}

const std::vector<TopicPartition>& Housekeeping::under_replicated() {
    const auto& image = partitions_.image();
    if (examined_.lock() == image) return under_replicated_;
    examined_ = image;
    under_replicated_.clear();
    for (const auto& [name, topic] : image->topics()) {
        std::int32_t index = 0;
        for (const PartitionState& state : topic->partitions) {
            if (state.leader == config_.node_id && state.isr.size() < state.replicas.size())
                under_replicated_.push_back({name, PartitionId(index)});
            ++index;
        }
    }
    return under_replicated_;
}

// Failures are left to run_once() to log, which does not repeat them every second.
Task<void> Housekeeping::free_space() {
    const auto is_full = [](LogDirectory* directory) {
        return directory->fullness().is_full.load();
    };
    const bool full = std::ranges::any_of(partitions_.store().online(), is_full);
    std::vector<PartitionPtr> urgent;
    if (full) {
        for (const auto& [id, partition] : partitions_.all()) urgent.push_back(partition);
        co_await hold_.look_at_disk();
    } else {
        for (const TopicPartition& id : under_replicated()) {
            if (PartitionPtr partition = partitions_.find(id))
                urgent.push_back(std::move(partition));
        }
    }
    const WallTime now = partitions_.context().cleanup_time();
    const auto clean_up = [&](PartitionPtr partition) -> Task<void> {
        (void)co_await expire(partition, now);
        if (full && !partition->closed()) (void)co_await partition->log().delete_emptied_segment();
    };
    co_await visit_on_owners(std::move(urgent), clean_up);
    if (tasks_.stopping()) co_return;
    for (LogDirectory* directory : partitions_.store().online()) {
        if (is_full(directory) || directory->disk().budget().is_filling())
            co_await directory->remove_deleted_now();
    }
}

Task<Status> Housekeeping::expire(PartitionPtr partition, WallTime now) {
    if (partition->closed() || loss_.pauses_cleanup_of(*partition)) co_return Status{};
    const auto gone = co_await hold_.expire(partition, now);
    if (!gone && (gone.error().is_stopped() || partition->closed())) co_return Status{};
    SEALANE_CO_CHECK(gone);
    if (*gone != 0) {
        log_.info(
            "segments expired",
            {{"partition", partition->id().to_string()},
             {"segments", *gone},
             {"log_start", partition->log_start()}}
        );
    }
    co_return Status{};
}

}  // namespace sealane::broker
