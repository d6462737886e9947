#include "topology/links/lost_records.hpp"

#include "common/client/list_offsets.hpp"
#include "common/config/name_scope.hpp"
#include "common/kafka/messages/producers.hpp"
#include "common/link/leader_retry.hpp"
#include "common/link/many_partitions.hpp"
#include "common/link/new_primary.hpp"
#include "common/link/record_stream.hpp"
#include "topology/base/response_timeout.hpp"
#include "topology/links/refetched_records.hpp"

namespace sealane::topology {
namespace {

using runtime::Task;

constexpr ResponseTimeout kLongestLossCount{5s};
constexpr std::size_t kMostBytesCounted = 16U << 20U;
constexpr std::size_t kCountedRecordOverhead = 64;

// The offsets from `next` on that may hold records of the tail.
std::int64_t unread_offsets(const client::SalvagePart& tail, Offset next) {
    Offset first = tail.from;
    for (const auto& [producer, start] : tail.unended) first = std::min(first, start);
    const auto span = [next](Offset from, Offset to) {
        return std::max<std::int64_t>(0, to - std::max(from, next));
    };
    return span(tail.head_from, std::min(tail.head_to, first)) + span(first, tail.to) -
           tail.refetched.within(std::min(std::max(next, tail.from), tail.to), tail.to).size();
}

// Reads up to `stable`, where the first open transaction begins. All tails share `bytes_read`.
Task<LossCount> count_one_tail(
    client::ClusterClient& cluster,
    const client::SalvagePart& tail,
    Offset stable,
    std::size_t& bytes_read,
    Instant deadline
) {
    LossCount count;
    Offset next = tail.begin();
    const Offset end = std::max(next, std::min(stable, tail.to));
    client::RecordStream records(
        cluster, tail.partition, next, end, client::Isolation::kReadCommitted
    );
    while (next < end && bytes_read < kMostBytesCounted && cluster.world().now() < deadline) {
        const auto read = co_await records.next(deadline);
        if (!read) break;
        next = *read ? (*read)->record.offset + 1 : end;
        if (!*read) break;
        const kafka::Record& record = (*read)->record;
        bytes_read += kCountedRecordOverhead + (record.value ? record.value->size() : 0);
        if (tail.holds(**read)) ++count.records;
    }
    co_await records.stop();
    count.unread = unread_offsets(tail, next);
    co_return count;
}

Task<Result<client::OpenTransactions>> transactions_open_at(
    client::ClusterClient& target, BrokerId leader, TopicPartition partition, Instant deadline
) {
    kafka::DescribeProducersRequest request;
    request.topics.push_back({partition.topic, {partition.partition}});
    SEALANE_CO_TRY(
        const auto response,
        co_await target.send_to(leader, client::Lane::kControl, request, deadline)
    );
    client::OpenTransactions open;
    for (const auto& topic : response.topics) {
        for (const auto& one : topic.partitions) {
            if (one.error_code != ErrorCode::kNone) co_return fail(one.error_code);
            for (const auto& producer : one.active_producers)
                if (producer.current_txn_start_offset != kNoOffset)
                    open.emplace(producer.producer_id, producer.current_txn_start_offset);
        }
    }
    co_return open;
}

// The transactions that the promotion has aborted at `end`, or would abort.
Task<Result<client::OpenTransactions>> transactions_cut_at(
    client::ClusterClient& target, kafka::MirrorLinkEnd end, bool is_promoted, Instant deadline
) {
    if (is_promoted) {
        client::ConnectedPrimary primary(target);
        SEALANE_CO_TRY(
            auto aborted,
            co_await primary.aborted_at(failover::LinkEnds(1, end), deadline - target.world().now())
        );
        co_return std::move(aborted.front());
    }
    const TopicPartition partition{end.topic, end.partition_index};
    co_return co_await client::retry_at_leader(
        target,
        partition,
        deadline,
        [&](client::Leader leader) {
            return transactions_open_at(target, leader.broker, partition, deadline);
        }
    );
}

// A topic or partition that the target never had has no end, and counts in full.
std::map<TopicPartition, kafka::MirrorLinkEnd> shared_ends_of(const LinkStatus& status) {
    std::set<Uuid> pinned;
    for (const kafka::MirrorLinkTopic& topic : status.bound) pinned.insert(topic.source_topic_id);
    std::map<TopicPartition, kafka::MirrorLinkEnd> ends;
    for (const kafka::MirrorLinkEnd& end : status.ends)
        ends[{end.topic, end.partition_index}] = end;
    for (const LinkPartitionStatus& one : status.partitions) {
        if (!pinned.contains(one.topic_id)) {
            ends.erase(one.source);
        } else if (!status.has_opened()) {
            kafka::MirrorLinkEnd& end = ends[one.source];
            end.topic = one.source.topic;
            end.partition_index = one.source.partition;
            end.end_offset = one.next;
        }
    }
    return ends;
}

}  // namespace

Task<LossCounts> count_tails(
    client::ClusterClient& old_primary, std::vector<client::SalvagePart> tails, Instant deadline
) {
    LossCounts counts;
    if (tails.empty()) co_return counts;
    deadline = std::min(deadline, old_primary.world().now() + kLongestLossCount);
    std::map<TopicPartition, client::StartAt> places;
    for (const client::SalvagePart& tail : tails)
        places.emplace(tail.partition, client::StartAt::latest());
    const auto stable =
        co_await client::list_offsets(old_primary, std::move(places), true, deadline);
    std::size_t bytes_read = 0;
    const auto count = [&](const client::SalvagePart& tail) -> Task<Status> {
        const auto& end = stable.at(tail.partition);
        const LossCount one = co_await count_one_tail(
            old_primary, tail, end ? end->offset : kNoOffset, bytes_read, deadline
        );
        counts[tail.partition] += one;
        co_return Status{};
    };
    if (!co_await client::for_each_part(old_primary.world(), tails, count))
        counts[tails.front().partition].is_bounded = false;
    co_return counts;
}

Task<LossCounts> count_lost_records(
    ClusterPool& pool, const Link& link, const LinkStatus& status, Instant deadline
) {
    client::ClusterClient& source = **pool.get(link.from.value);
    client::ClusterClient& target = **pool.get(link.to.value);
    const bool is_promoted = status.has_opened();
    const auto ends = shared_ends_of(status);
    std::vector<client::SalvagePart> tails;
    std::map<TopicPartition, Offset> log_starts;
    std::map<TopicPartition, Offset> tail_starts;
    LossCounts counts;
    for (const LinkPartitionStatus& one : status.partitions) {
        const auto end = ends.find(one.source);
        if (end == ends.end() && config::is_reserved_topic(one.source.topic)) continue;
        const Offset start = std::max(one.source_start, Offset(0));
        const bool is_empty = link.into_kafka && one.source_start == one.source_end;
        const Offset shared = end == ends.end() || is_empty ? start : end->second.end_offset;
        // Records that have expired since cannot be read, and the target lacks them too.
        if (shared < start) counts[one.source].unread = start - shared;
        const Offset from = std::max(start, shared);
        if (from >= one.source_end) continue;
        tails.push_back({one.source, one.topic_id, from, one.source_end});
        log_starts[one.source] = start;
        tail_starts[one.source] = from;
    }
    if (tails.empty()) co_return counts;
    // Aggregate links do not follow a target that has only detached.
    if (is_promoted && status.is_taken())
        if (auto refetched = co_await find_refetched(pool, link, std::move(tail_starts), deadline))
            for (client::SalvagePart& tail : tails) tail.refetched = (*refetched)[tail.partition];
    deadline = std::min(deadline, pool.world().now() + kLongestLossCount);
    // A link into Kafka replicates only committed records, so its promotion aborts nothing.
    const auto add_aborted = [&](std::size_t i) -> Task<Status> {
        client::SalvagePart& tail = tails[i];
        const Offset start = log_starts.at(tail.partition);
        if (link.into_kafka || tail.from == start ||
            target.metadata().topic(tail.partition.topic) == nullptr)
            co_return Status{};
        const auto aborted =
            co_await transactions_cut_at(target, ends.at(tail.partition), is_promoted, deadline);
        counts[tail.partition].is_bounded = aborted.has_value();
        if (aborted)
            for (const auto& [producer, first] : *aborted)
                tail.unended[producer] = std::max(first, start);
        co_return Status{};
    };
    if (!co_await client::for_each_index(
            pool.world(), tails.size(), client::kShortReadsAtOnce, add_aborted
        ))
        counts[tails.front().partition].is_bounded = false;
    for (const auto& [partition, count] : co_await count_tails(source, std::move(tails), deadline))
        counts[partition] += count;
    co_return counts;
}

}  // namespace sealane::topology
