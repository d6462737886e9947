#include "common/link/new_primary.hpp"

#include "common/client/consumer.hpp"
#include "common/link/leases.hpp"
#include "common/link/rejoin_steps.hpp"

namespace sealane::client {

namespace {

using runtime::Task;

constexpr Duration kLookAtSalvage = 50ms;

// Waits until the last stable offset has reached `end`, and returns it.
Task<Result<Offset>> when_all_ended(
    ClusterClient& cluster, TopicPartition partition, Offset end, Instant deadline
) {
    const auto latest = StartAt::latest();
    while (true) {
        SEALANE_CO_TRY(
            const auto stable, co_await list_offset(cluster, partition, latest, deadline, true)
        );
        if (stable.offset >= end) co_return stable.offset;
        if (cluster.world().now() + kLookAtSalvage >= deadline)
            co_return fail(
                ErrorCode::kDeadlineExceeded, "a transaction is open in " + partition.to_string()
            );
        if (!co_await cluster.pause(kLookAtSalvage)) co_return fail(Error::stopped());
    }
}

}  // namespace

Task<Result<failover::TopicShapes>> ConnectedPrimary::topics(Instant deadline) {
    Admin admin(cluster_);
    SEALANE_CO_TRY(const auto listed, co_await admin.list_topics(deadline));
    failover::TopicShapes shapes;
    for (const TopicInfo& topic : listed)
        shapes[topic.name] = {topic.id, static_cast<std::int32_t>(topic.partitions.size())};
    co_return shapes;
}

Task<Result<kafka::PartitionDigestResponse>> ConnectedPrimary::digest(
    kafka::MirrorLinkEnd end, Offset from, Instant deadline
) {
    return read_digest(cluster_, std::move(end), from, deadline);
}

Task<Result<OpenTransactions>> ConnectedPrimary::aborted_at(
    kafka::MirrorLinkEnd end, Instant deadline
) {
    const TopicPartition partition{end.topic, end.partition_index};
    const Offset at = end.end_offset;
    OpenTransactions aborted;
    SEALANE_CO_TRY(
        const auto last, co_await list_offset(cluster_, partition, StartAt::latest(), deadline)
    );
    if (last.offset < at && end.open_since == kNoOffset)
        co_return aborted;  // the topic was recreated
    // A new transaction may have begun at that very offset, ahead of the markers.
    const Offset awaited = end.open_since == kNoOffset ? at : at + 1;
    SEALANE_CO_TRY(
        const Offset stable, co_await when_all_ended(cluster_, partition, awaited, deadline)
    );
    if (stable == at) co_return aborted;
    Consumer consumer(cluster_, {.isolation = Isolation::kReadCommitted});
    consumer.assign(partition, StartAt::at(at));
    const auto fetched = co_await consumer.poll_batches(deadline);
    co_await consumer.stop();
    if (!fetched) co_return fail(fetched.error());
    if (!*fetched) co_return fail(ErrorCode::kDeadlineExceeded, "reading " + partition.to_string());
    // If retention has passed that offset, it would have deleted those transactions too.
    if ((*fetched)->error && (*fetched)->error->code() != ErrorCode::kOffsetOutOfRange)
        co_return fail(*(*fetched)->error);
    for (const auto& one : (*fetched)->aborted)
        if (one.first_offset < at) aborted.emplace(one.producer_id, one.first_offset);
    co_return aborted;
}

Task<Result<LeaderEpoch>> ConnectedPrimary::newest_epoch(
    failover::TopicShapes topics, Instant deadline
) {
    LeaderEpoch newest = kNoLeaderEpoch;
    for (const auto& [name, shape] : topics) {
        for (std::int32_t i = 0; i < shape.partitions; ++i) {
            const TopicPartition partition{name, PartitionId(i)};
            SEALANE_CO_TRY(const auto leader, co_await cluster_.leader(partition, deadline));
            newest = std::max(newest, leader.epoch);
        }
    }
    co_return newest;
}

Task<Status> ConnectedPrimary::ensure_topic(NewTopic topic, Instant deadline) {
    return create_or_grow(cluster_, std::move(topic), deadline);
}

Task<Status> ConnectedPrimary::report(Finding finding, Instant deadline) {
    auto request = lease_order(std::move(finding.link), kafka::kStandbyCompared);
    request.authority_epoch = finding.authority_epoch;
    request.missing_records = finding.missing_records;
    const auto stored = co_await alter_lease(cluster_, std::move(request), deadline);
    // An earlier version does not know the operation. The rejoin's own output has the finding.
    if (stored || stored.error().code() == ErrorCode::kInvalidRequest) co_return Status{};
    co_return fail(stored.error());
}

}  // namespace sealane::client
