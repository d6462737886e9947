// Consumers that never catch up.

#include "common/client/consumer.hpp"
#include "common/runtime/task_group.hpp"
#include "tests/bench/keyed.hpp"

namespace sealane::bench {
namespace {

using runtime::Task;

Task<Status> reread_partition(
    runtime::World& world,
    client::Consumer& consumer,
    TopicPartition id,
    Instant end,
    std::size_t& bytes
) {
    consumer.assign(id, client::StartAt::at(Offset(0)));
    while (world.now() < end) {
        SEALANE_CO_TRY(const auto fetched, co_await consumer.poll_batches(end));
        if (!fetched) continue;
        if (fetched->error) co_return fail(*fetched->error);
        for (const auto& batch : fetched->batches) bytes += batch.size();
        if (consumer.lag(id) == 0) consumer.assign(id, client::StartAt::at(Offset(0)));
    }
    co_return Status{};
}

}  // namespace

Task<Result<Report>> reread(runtime::World& world, Access access, Load load) {
    client::ClusterClient cluster(world, std::move(access));
    const Instant end = world.now() + load.duration;
    std::size_t bytes = 0;
    Status outcome{};
    runtime::TaskGroup group(world);
    for (std::int32_t i = 0; i < load.partitions; ++i) {
        group.spawn([&, i]() -> Task<void> {
            client::Consumer consumer(
                cluster, {.max_wait = 1ms, .partition_fetch_bytes = 1 << 20, .ranges = 1}
            );
            const TopicPartition id{load.topic, PartitionId(i)};
            const Status done = co_await reread_partition(world, consumer, id, end, bytes);
            if (!done) outcome = done;
            co_await consumer.stop();
        });
    }
    co_await group.join();
    co_await cluster.stop();
    SEALANE_CO_CHECK(outcome);
    Report report;
    report.add("mb_per_s", static_cast<double>(bytes) / 1e6 / seconds_of(load.duration));
    co_return report;
}

}  // namespace sealane::bench
