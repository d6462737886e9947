#include "broker/app/disk_usage_poll.hpp"

#include "broker/metadata/controller.hpp"
#include "broker/peers/peers.hpp"

#include <algorithm>

namespace sealane::broker {

using runtime::Task;

namespace {
constexpr Duration kDiskUsageInterval = 60s;
constexpr Duration kDiskUsageTick = 10s;
// Repairs share the connection, and wait as long.
constexpr Duration kDiskUsageTimeout = 30s;
}  // namespace

void DiskUsagePoll::start() {
    tasks_.spawn([this] { return run(); });
}

Task<void> DiskUsagePoll::run() {
    Duration pause = kDiskUsageTick;
    while (co_await tasks_.sleep(pause)) {
        const bool has_choice =
            services_.metadata.is_active() && services_.metadata.image()->brokers().size() > 1;
        pause = has_choice ? kDiskUsageInterval : kDiskUsageTick;
        if (has_choice) {
            co_await poll();
        } else {
            services_.controller_duties.set_disk_usage({});
        }
    }
}

Task<void> DiskUsagePoll::poll() {
    const auto image = services_.metadata.image();
    placement::DiskUsage usage;
    for (const auto& [id, broker] : image->brokers()) {
        if (services_.tasks.stopping()) co_return;
        if (!broker.is_active()) continue;
        const auto response = co_await services_.peers.send(
            id,
            PeerLane::kRepair,
            kafka::DescribeLogDirsRequest{std::nullopt},
            services_.world.now() + kDiskUsageTimeout
        );
        if (!response) continue;
        for (const auto& directory : response->results) {
            if (directory.error_code != ErrorCode::kNone) continue;
            std::int64_t used = 0;
            for (const auto& topic : directory.topics) {
                for (const auto& partition : topic.partitions) {
                    usage.add_replica(
                        {topic.name, partition.partition_index}, partition.partition_size
                    );
                    used += partition.partition_size;
                }
            }
            const bool is_avoided = directory.is_cordoned && response->results.size() > 1;
            usage.add_disk(id, used, is_avoided ? -1 : directory.usable_bytes);
        }
    }
    services_.controller_duties.set_disk_usage(std::move(usage));
}

}  // namespace sealane::broker
