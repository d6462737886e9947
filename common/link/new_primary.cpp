#include "common/link/new_primary.hpp"

#include "common/link/leases.hpp"
#include "common/link/many_partitions.hpp"
#include "common/link/range_reader.hpp"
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
                ErrorCode::kDeadlineExceeded,
                "a transaction is open in " + partition.to_string() +
                    " at the new primary; it ends when its producer restarts, or a minute after "
                    "its timeout. To end it now, use `sealane transaction list` and `sealane "
                    "transaction abort` there"
            );
        if (!co_await cluster.pause(kLookAtSalvage)) co_return fail(Error::stopped());
    }
}

Task<Result<OpenTransactions>> read_aborted(
    ClusterClient& cluster, kafka::MirrorLinkEnd end, Instant deadline
) {
    const TopicPartition partition{end.topic, end.partition_index};
    const Offset at = end.end_offset;
    OpenTransactions aborted;
    SEALANE_CO_TRY(
        const auto last, co_await list_offset(cluster, partition, StartAt::latest(), deadline)
    );
    if (last.offset < at && end.open_since == kNoOffset)
        co_return aborted;  // the topic was recreated
    // A new transaction may have begun at that very offset, ahead of the markers.
    const Offset awaited = end.open_since == kNoOffset ? at : at + 1;
    SEALANE_CO_TRY(
        const Offset stable, co_await when_all_ended(cluster, partition, awaited, deadline)
    );
    if (stable == at) co_return aborted;
    RangeReader reader(cluster, partition, at, at + 1, Isolation::kReadCommitted);
    const auto fetched = co_await reader.fetch(deadline - cluster.world().now());
    co_await reader.stop();
    // If retention has passed that offset, it would have deleted those transactions too.
    if (!fetched && fetched.error().code() == ErrorCode::kOffsetOutOfRange) co_return aborted;
    if (!fetched) co_return fail(fetched.error());
    for (const auto& one : fetched->aborted)
        if (one.first_offset < at) aborted.emplace(one.producer_id, one.first_offset);
    co_return aborted;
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

Task<Result<Digests>> ConnectedPrimary::digests(std::vector<DigestRange> ranges, Duration timeout) {
    Digests found(ranges.size());
    const auto read = [&](std::size_t i) -> Task<Status> {
        const Instant deadline = cluster_.world().now() + timeout;
        SEALANE_CO_TRY(
            found[i], co_await read_digest(cluster_, ranges[i].end, ranges[i].from, deadline)
        );
        co_return Status{};
    };
    SEALANE_CO_CHECK(co_await for_each_index(cluster_.world(), ranges.size(), kQueriesAtOnce, read)
    );
    co_return found;
}

Task<Result<std::vector<OpenTransactions>>> ConnectedPrimary::aborted_at(
    failover::LinkEnds ends, Duration timeout
) {
    std::vector<OpenTransactions> found(ends.size());
    if (is_link_into_kafka_) co_return found;
    const auto read = [&](std::size_t i) -> Task<Status> {
        const Instant deadline = cluster_.world().now() + timeout;
        SEALANE_CO_TRY(found[i], co_await read_aborted(cluster_, ends[i], deadline));
        co_return Status{};
    };
    SEALANE_CO_CHECK(co_await for_each_index(cluster_.world(), ends.size(), kShortReadsAtOnce, read)
    );
    co_return found;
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
    request.was_alone = finding.was_alone;
    const auto stored = co_await alter_lease(cluster_, std::move(request), deadline);
    // An earlier version does not know the operation. The rejoin's own output has the finding.
    if (stored || stored.error().code() == ErrorCode::kInvalidRequest) co_return Status{};
    co_return fail(stored.error());
}

}  // namespace sealane::client
