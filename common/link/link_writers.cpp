#include "common/link/link_writers.hpp"

#include "common/client/transactional_producer.hpp"
#include "common/link/many_partitions.hpp"
#include "common/link/role_topic.hpp"

namespace sealane::client {

using runtime::Task;

namespace {

constexpr Duration kFenceAgainAfter = 3s;

Task<Status> take_transactional_id(ClusterClient& cluster, std::string id, Instant deadline) {
    TransactionalProducer producer(cluster, std::move(id), 60s);
    co_return co_await producer.begin_anew(deadline);
}

}  // namespace

Task<Status> fence_workers(
    ClusterClient& cluster, std::string link, std::int32_t count, Instant deadline
) {
    const auto fence = [&](std::size_t i) {
        const auto worker = static_cast<std::int32_t>(i + 1);
        return take_transactional_id(cluster, transactional_id_of(link, worker), deadline);
    };
    co_return co_await for_each_index(
        cluster.world(), static_cast<std::size_t>(count), kChangesAtOnce, fence
    );
}

// An open transaction can hide the record that names more workers, so this repeats until the topic
// is stable and names no more.
Task<Status> fence_and_read(
    ClusterClient& cluster,
    std::string link,
    Writers writers,
    LinkPositionsReader& reader,
    Instant deadline
) {
    while (true) {
        if (writers == Writers::kAll)
            SEALANE_CO_CHECK(
                co_await take_transactional_id(cluster, transactional_id_of(link), deadline)
            );
        const std::int32_t workers = reader.positions().most_workers;
        SEALANE_CO_CHECK(co_await fence_workers(cluster, link, workers, deadline));
        SEALANE_CO_CHECK(co_await reader.read(deadline));
        if (reader.positions().most_workers > workers) continue;
        const Instant limit = std::min(deadline, cluster.world().now() + kFenceAgainAfter);
        const Status stable = co_await await_stable(cluster, reader.partition(), limit);
        if (!stable && (stable.error().code() != ErrorCode::kBusy || limit == deadline))
            co_return stable;
        SEALANE_CO_CHECK(co_await reader.read(deadline));
        if (stable && reader.positions().most_workers == workers) co_return Status{};
    }
}

}  // namespace sealane::client
