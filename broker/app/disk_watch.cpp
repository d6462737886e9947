#include "broker/app/disk_watch.hpp"

#include "broker/log/directory/disk_space.hpp"

#include <utility>

namespace sealane::broker {

using runtime::Task;

namespace {

constexpr Duration kDiskCheckInterval = 1s;
constexpr Duration kDiskWarningInterval = std::chrono::minutes(10);
// With less, another program has used up the reserve. It is more than what DiskBudget withholds
// from internal topics, so that groups never stop while the metadata's reserve file exists.
constexpr std::uint64_t kBytesToWorkWith = 320U << 10U;

}  // namespace

DiskWatch::DiskWatch(runtime::World& world, PartitionTable& partitions, quorum::Quorum& quorum)
    : world_(world),
      partitions_(partitions),
      quorum_(quorum),
      log_(world.log("broker.disk")),
      tasks_(world) {}

void DiskWatch::start() {
    // A refused write ends the wait, so that producers do not get the space of the reserve file.
    runtime::Event& refused = partitions_.context().lacks_room;
    tasks_.on_stop([&refused] { refused.notify_all(); });
    for (LogDirectory* directory : partitions_.store().all()) {
        tasks_.spawn([this, &refused, directory]() -> Task<void> {
            Watched watched{*directory};
            while (!tasks_.stopping()) {
                if (!directory->offline_cause()) co_await check(watched);
                if (tasks_.stopping()) co_return;
                (void)co_await refused.wait_until(world_.now() + kDiskCheckInterval);
            }
        });
    }
}

Task<void> DiskWatch::check(Watched& watched) {
    LogDirectory& directory = watched.directory;
    DiskSpace& disk = directory.disk();
    co_await disk.observe();
    const DiskState state = disk.budget().state();
    const bool changed = std::exchange(watched.logged_state, state) != state;
    if (state == DiskState::kWritable) {
        if (!disk.budget().is_filling() || world_.now() < watched.next_warning) co_return;
        watched.next_warning = world_.now() + kDiskWarningInterval;
        log_.warning("the disk is filling up", {{"state", disk.describe()}});
        co_return;
    }
    if (changed) log_.error("the disk takes no more records", {{"state", disk.describe()}});
    ReplicaContext& replicas = partitions_.context();
    if (!directory.fullness().is_reserve_used_up && !disk.budget().has_space_for_internal_topics())
        replicas.note_full_disk(directory, ReserveAccess::kHalf);
    if (!directory.fullness().is_full) replicas.note_full_disk(directory, ReserveAccess::kNone);
    if (&directory == &partitions_.directory() && state == DiskState::kFull &&
        disk.budget().facts().free_bytes < kBytesToWorkWith)
        co_await quorum_.release_reserve();
}

}  // namespace sealane::broker
