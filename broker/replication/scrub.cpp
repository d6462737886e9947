#include "broker/replication/scrub.hpp"

#include "broker/log/directory/upkeep.hpp"

#include <algorithm>

namespace sealane::broker {

using runtime::Task;

namespace {
// A node that has just started has better things to do.
constexpr Duration kFirstPause = std::chrono::minutes(10);
constexpr Duration kScrubSaveInterval = std::chrono::minutes(1);
constexpr Duration kIdleSaveInterval = std::chrono::minutes(10);
constexpr double kSlowestScrubRate = 4 << 20;
constexpr Duration kFileCheckInterval = 2s;
constexpr std::size_t kSegmentsPerFileCheck = 200;
}  // namespace

Scrub::Scrub(
    runtime::World& world, PartitionTable& table, Peers& peers, const ReplicationConfig& config
)
    : world_(world),
      table_(table),
      config_(config),
      log_(world.log("broker.replication.scrub")),
      comparison_(world, peers),
      tasks_(world) {}

void Scrub::start() {
    tasks_.spawn([this] { return check_files(); });
    start_walks();
}

void Scrub::start_walks() {
    for (LogDirectory* directory : table_.store().online()) {
        const auto is_its = [directory](const Walk& one) { return &one.directory == directory; };
        if (std::ranges::any_of(walks_, is_its)) continue;
        Walk& walk = walks_.emplace_back(*directory);
        tasks_.spawn([this, &walk] { return keep_progress(walk); });
    }
}

Task<void> Scrub::stop() {
    co_await tasks_.stop_and_join();
}

Task<void> Scrub::keep_progress(Walk& walk) {
    Upkeep& upkeep = walk.directory.upkeep();
    co_await upkeep.load();
    if (tasks_.stopping()) co_return;
    const bool is_enabled = config_.scrub_interval > Duration::zero() && config_.scrub_bytes > 0;
    if (is_enabled) tasks_.spawn([this, &walk] { return run(walk); });
    Instant saved = world_.now();
    for (bool is_running = true; is_running;) {
        is_running = co_await tasks_.sleep(kScrubSaveInterval);
        if (walk.directory.offline_cause()) continue;
        const Duration interval = is_running ? kIdleSaveInterval : kScrubSaveInterval;
        if (!std::exchange(walk.has_moved, false) && world_.now() - saved < interval) continue;
        walk.size = walk.directory.size_bytes();
        saved = world_.now();
        if (const Status done = co_await upkeep.save(); !done)
            log_.warning("the scrub's position was not saved", {{"error", done.error()}});
    }
}

Task<void> Scrub::run(Walk& walk) {
    Upkeep& upkeep = walk.directory.upkeep();
    ScrubProgress& progress = upkeep.scrub();
    const Duration step = std::clamp<Duration>(config_.scrub_interval / 10, 1s, kScrubSaveInterval);
    Duration pause = progress.began ? step : std::min(kFirstPause, config_.scrub_interval);
    while (co_await tasks_.sleep(std::exchange(pause, step))) {
        if (walk.directory.offline_cause()) continue;
        const bool is_due =
            !progress.began || world_.now() - *progress.began >= config_.scrub_interval;
        if (is_due && !progress.after) progress = {world_.now(), TopicPartition{}, {}};
        if (progress.after || !progress.unfinished.empty()) walk.size = walk.directory.size_bytes();
        co_await scrub_unfinished(walk);
        while (progress.after && !tasks_.stopping() && !walk.directory.offline_cause()) {
            walk.has_moved = true;
            const auto next = table_.replicas().upper_bound(*progress.after);
            if (next == table_.replicas().end()) {
                progress.after.reset();
                upkeep.note_complete_pass(UpkeepTask::kScrub);
            } else {
                progress.after = next->first;
                co_await scrub_log(walk, next->first);
            }
        }
    }
}

Task<void> Scrub::check_files() {
    TopicPartition last;
    while (co_await tasks_.sleep(kFileCheckInterval)) {
        start_walks();
        for (std::size_t checked = 0; checked < kSegmentsPerFileCheck && !tasks_.stopping();) {
            const auto next = table_.all().upper_bound(std::exchange(last, {}));
            if (next == table_.all().end()) break;
            last = next->first;
            const PartitionPtr partition = next->second;
            // It goes from owner to owner, so that the broker does not pause for each log.
            co_await world_.waits().move_to(partition->owner());
            if (partition->closed()) continue;
            checked += partition->log().segment_count();
            const Status present = co_await partition->log().check_files();
            if (present) continue;
            co_await world_.waits().move_to(runtime::kEveryShard);
            if (!partition->closed()) report(*partition, present.error());
        }
        co_await world_.waits().move_to(runtime::kEveryShard);
    }
}

void Scrub::report(Partition& partition, const Error& damage, Partition::Fault fault) {
    // Every read fails on an offline disk, which says nothing about its records.
    if (partition.damage() || partition.directory().offline_cause()) return;
    ++found_;
    log_.error(
        "stored records are damaged", {{"partition", partition.id().to_string()}, {"cause", damage}}
    );
    partition.note_damage(damage, fault);
}

Task<void> Scrub::scrub_unfinished(Walk& walk) {
    const auto& unfinished = walk.directory.upkeep().scrub().unfinished;
    for (auto next = unfinished.begin(); next != unfinished.end() && !tasks_.stopping();) {
        const TopicPartition id = next->first;
        co_await scrub_log(walk, id);
        next = unfinished.upper_bound(id);
    }
}

// A damaged log stays unfinished. So the rest of it is read after its repair, and a restart does
// not forget the damage.
Task<void> Scrub::scrub_log(Walk& walk, TopicPartition id) {
    auto& unfinished = walk.directory.upkeep().scrub().unfinished;
    if (table_.replica(id) == nullptr || &table_.directory_of(id) != &walk.directory) {
        unfinished.erase(id);
        co_return;
    }
    ScrubRange& range = unfinished[id];
    const PartitionPtr partition = table_.find(id);
    if (partition == nullptr || partition->closed() || partition->damage()) co_return;
    const auto read = co_await partition->log().scrub(range, [this, &walk](std::uint64_t bytes) {
        return pace(walk, bytes);
    });
    if (tasks_.stopping() || partition->closed()) co_return;
    if (!read) co_return report(*partition, read.error());
    if (range.next < range.end) co_return;
    const Status same = co_await comparison_.compare(partition);
    if (partition->closed()) co_return;
    if (!same) co_return report(*partition, same.error(), Partition::Fault::kContradicting);
    unfinished.erase(id);
    walk.has_moved = true;
}

// A pass aims at half of the interval, which leaves time for growth and for a busy disk.
Task<bool> Scrub::pace(Walk& walk, std::uint64_t bytes) {
    if (tasks_.stopping()) co_return false;
    using Seconds = std::chrono::duration<double>;
    bytes_ += bytes;
    walk.has_moved = true;
    const double needed =
        2 * static_cast<double>(walk.size) / Seconds(config_.scrub_interval).count();
    const double rate =
        std::min(std::max(needed, kSlowestScrubRate), static_cast<double>(config_.scrub_bytes));
    const auto cost =
        std::chrono::duration_cast<Duration>(Seconds(static_cast<double>(bytes) / rate));
    const Instant now = world_.now();
    walk.paced_until = std::max(walk.paced_until + cost, now);
    co_return co_await tasks_.sleep(walk.paced_until - now);
}

}  // namespace sealane::broker
