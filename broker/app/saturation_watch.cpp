#include "broker/app/saturation_watch.hpp"

#include "common/base/text.hpp"
#include "common/kafka/messages/broker_conditions.hpp"
#include "common/runtime/shards.hpp"

namespace sealane::broker {

namespace {

constexpr Duration kSaturationSampleInterval = 1s;
constexpr int kSaturatedShardPercent = 90;

}  // namespace

void SaturationWatch::start() {
    services_.tasks.spawn([this] { return run(); });
}

runtime::Task<void> SaturationWatch::run() {
    runtime::World& world = services_.world;
    const runtime::Shards& shards = world.shards();
    std::vector<Duration> spent(shards.count());
    const auto busiest = [&] {
        Duration most{};
        for (runtime::ShardId shard = 0; shard < spent.size(); ++shard) {
            const Duration before = std::exchange(spent[shard], shards.cpu_time(shard));
            most = std::max(most, spent[shard] - before);
        }
        return most;
    };
    (void)busiest();
    for (;;) {
        const Instant began = world.now();
        if (!co_await services_.tasks.sleep(kSaturationSampleInterval)) co_return;
        observe(world.now() - began, busiest());
    }
}

void SaturationWatch::observe(Duration elapsed, Duration cpu_time) {
    const Instant now = services_.world.now();
    disks_[services_.config.log_dir].observe(timer_.was_slow_within(now, elapsed));
    if (guards_ != nullptr) {
        for (const auto& guard : *guards_)
            disks_[guard->path()].observe(guard->timer().was_slow_within(now, elapsed));
    }
    shard_.observe(cpu_time * 100 > elapsed * kSaturatedShardPercent);
}

void SaturationWatch::add_conditions(std::vector<Condition>& conditions) const {
    const auto add = [&conditions](std::string_view kind, const std::string& text) {
        conditions.push_back({std::string(kind), text + " during most of the last minute", {}});
    };
    for (const auto& [path, disk] : disks_) {
        if (!disk.is_set()) continue;
        add(kafka::condition::kDiskSaturated,
            concat(
                "the disk of ",
                path,
                " is saturated: reads, writes or syncs waited for over ",
                to_ms(DiskTimer::kSlow),
                " ms"
            ));
    }
    if (shard_.is_set()) {
        add(kafka::condition::kShardSaturated,
            concat("the busiest shard used over ", kSaturatedShardPercent, " % of a core"));
    }
}

void SaturationWatch::collect(runtime::MetricSink& sink) const {
    sink.gauge(
        "sealane_broker_disk_saturated",
        "1 if disk operations waited for over 100 ms during most of the last minute.",
        std::ranges::any_of(disks_, [](const auto& disk) { return disk.second.is_set(); }) ? 1 : 0
    );
}

}  // namespace sealane::broker
