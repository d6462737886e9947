#include "mirror/target/existing_records.hpp"

#include "common/client/consumer.hpp"
#include "common/client/filled_partitions.hpp"
#include "common/link/link_positions.hpp"
#include "mirror/link/link_graph.hpp"

namespace sealane::mirror {

using runtime::Task;

namespace {

// Waits for transactions that are open below `ends`.
Task<Result<std::set<TopicPartition>>> with_committed_records(
    client::ClusterClient& cluster,
    std::map<TopicPartition, client::OffsetSpan> ends,
    Instant deadline
) {
    client::ConsumerOptions options;
    options.isolation = client::Isolation::kReadCommitted;
    options.out_of_range = client::OutOfRange::kEarliest;
    options.max_wait = 100ms;
    options.partition_fetch_bytes = 64 << 10;
    options.ranges = 1;
    client::Consumer consumer(cluster, options);
    for (const auto& [partition, end] : ends)
        consumer.assign(partition, client::StartAt::earliest());
    std::set<TopicPartition> found;
    Status status{};
    while (status && !ends.empty()) {
        const auto records = co_await consumer.poll(cluster.world().now() + options.max_wait);
        if (!records) status = fail(records.error());
        if (!records) break;
        for (const client::ConsumerRecord& one : *records) found.insert(one.partition);
        std::erase_if(ends, [&](const auto& one) {
            const bool done = found.contains(one.first) ||
                              consumer.position(one.first).value_or(Offset(0)) >= one.second.end;
            if (done) consumer.unassign(one.first);
            return done;
        });
        if (!ends.empty() && cluster.world().now() >= deadline)
            status = fail(
                ErrorCode::kDeadlineExceeded,
                ends.begin()->first.to_string() + " has an open transaction, or cannot be read"
            );
    }
    co_await consumer.stop();
    if (!status) co_return fail(status.error());
    co_return found;
}

}  // namespace

Task<Result<std::set<TopicPartition>>> find_existing_records(
    const HalfContext& context, std::set<TopicPartition> partitions, Instant deadline
) {
    SEALANE_CO_TRY(
        auto ends,
        co_await client::filled_partitions(context.cluster, std::move(partitions), deadline)
    );
    if (ends.empty()) co_return std::set<TopicPartition>{};
    SEALANE_CO_TRY(
        auto found, co_await with_committed_records(context.cluster, std::move(ends), deadline)
    );
    // A link commits its position with its records, so the positions are read after the records.
    for (const HalfConfig& other : context.config.halves) {
        const bool shares_target =
            other.role == HalfRole::kProducer && other.link != context.half.link &&
            is_same_cluster(context.config, other.cluster, context.half.cluster);
        if (!shares_target || found.empty()) continue;
        client::LinkPositionsReader reader(context.cluster, other.link);
        SEALANE_CO_TRY(const bool has_positions, co_await reader.exists(deadline));
        if (!has_positions) continue;
        SEALANE_CO_CHECK(co_await reader.read(deadline));
        for (const auto& [origin, position] : reader.positions().positions)
            found.erase({position.target_topic, origin.partition_index});
    }
    co_return found;
}

}  // namespace sealane::mirror
