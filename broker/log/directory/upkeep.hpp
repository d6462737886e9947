#pragma once
// Upkeep: how far the background tasks of one data directory have come. Ages count only the time
// that the broker runs, so neither downtime nor a wrong clock makes a task overdue.
//
// The file `upkeep` keeps this across restarts. Losing it only starts the scrub over. Its lines are
// `age TASK MS`, `began MS`, `after PARTITION` and `range PARTITION NEXT END`.

#include "broker/log/partition_log.hpp"

#include <array>
#include <map>
#include <utility>

namespace sealane::broker {

enum class UpkeepTask : std::uint8_t { kScrub, kCompaction, kRetention };
inline constexpr std::array kUpkeepTasks{
    UpkeepTask::kScrub, UpkeepTask::kCompaction, UpkeepTask::kRetention
};
[[nodiscard]] std::string_view name_of_task(UpkeepTask task);

struct ScrubProgress {
    std::optional<Instant> began;  // the latest pass
    // During a pass, the last log whose turn has begun.
    std::optional<TopicPartition> after;
    // The log that is being read, and those that were damaged or closed in their turn.
    std::map<TopicPartition, ScrubRange> unfinished;
};

class Upkeep {
 public:
    Upkeep(runtime::World& world, std::string directory)
        : world_(world), directory_(std::move(directory)) {
        completed_.fill(world.now());
    }
    // The ages begin again, because the directory is on another disk now.
    void start_over(std::string directory) {
        directory_ = std::move(directory);
        completed_.fill(world_.now());
    }
    [[nodiscard]] runtime::Task<void> load();
    [[nodiscard]] runtime::Task<Status> save();

    void note_complete_pass(UpkeepTask task) {
        completed_.at(std::to_underlying(task)) = world_.now();
    }
    // The time since the last complete pass, or since the first start if there was none.
    [[nodiscard]] Duration age(UpkeepTask task) const {
        return world_.now() - completed_.at(std::to_underlying(task));
    }
    [[nodiscard]] ScrubProgress& scrub() { return scrub_; }
    [[nodiscard]] const std::string& directory() const { return directory_; }

 private:
    void load_line(const std::vector<std::string_view>& words);

    runtime::World& world_;
    std::string directory_;
    std::array<Instant, kUpkeepTasks.size()> completed_;
    ScrubProgress scrub_;
};

}  // namespace sealane::broker
