#include "common/link/missing_records.hpp"

#include "common/client/topic_settings.hpp"
#include "common/config/pair_logs.hpp"
#include "common/config/scalar.hpp"
#include "common/link/many_partitions.hpp"
#include "common/link/record_stream.hpp"

namespace sealane::client {

namespace {

using runtime::Task;

// A zero id stands for any topic of that name.
bool has_partition_of(
    const failover::TopicShapes& topics, const TopicPartition& partition, const Uuid& id
) {
    const auto topic = topics.find(partition.topic);
    return topic != topics.end() && (id.is_zero() || id == topic->second.id) &&
           partition.partition.value < topic->second.partitions;
}

// A partition that both clusters have. `part` begins as the range of the old primary's whole log.
struct SharedPartition {
    kafka::MirrorLinkEnd end;
    SalvagePart part;
    Offset log_start{};  // at the old primary
};

// An earlier version did not record its log start, which was at most the present one.
Task<Status> add_unrecorded_starts(
    NewPrimary& new_primary, std::vector<SharedPartition>& shared, Duration timeout
) {
    std::vector<kafka::MirrorLinkEnd*> unknown;
    std::vector<DigestRange> ranges;
    for (SharedPartition& one : shared) {
        if (one.end.start_offset != kNoOffset || one.log_start >= one.end.end_offset) continue;
        unknown.push_back(&one.end);
        ranges.push_back({one.end, one.end.end_offset});
    }
    SEALANE_CO_TRY(const Digests now, co_await new_primary.digests(std::move(ranges), timeout));
    for (std::size_t i = 0; i < unknown.size(); ++i)
        unknown[i]->start_offset = now.at(i).log_start_offset;
    co_return Status{};
}

Task<Status> narrow_to_missing(
    ClusterClient& old_primary,
    NewPrimary& new_primary,
    std::vector<SharedPartition>& shared,
    Duration timeout
) {
    SEALANE_CO_CHECK(co_await add_unrecorded_starts(new_primary, shared, timeout));
    std::vector<SalvagePart*> heads;
    std::vector<SharedPartition*> tails;
    failover::LinkEnds tail_ends;
    for (SharedPartition& one : shared) {
        SalvagePart& part = one.part;
        const auto missing = failover::missing_offsets(one.log_start, part.to, one.end);
        part.head_from = missing.head_from;
        part.head_to = missing.head_to;
        part.from = missing.tail_from;
        if (part.head_from < part.head_to) heads.push_back(&part);
        if (missing.tail_from == missing.tail_to) {
            part.from = part.to = part.head_to;
        } else if (one.log_start < one.end.end_offset) {
            tails.push_back(&one);
            tail_ends.push_back(one.end);
        }
    }
    runtime::World& world = old_primary.world();
    const auto skip = [&](std::size_t i) {
        return skip_expired_head(old_primary, *heads[i], world.now() + timeout);
    };
    SEALANE_CO_CHECK(co_await for_each_index(world, heads.size(), kShortReadsAtOnce, skip));
    SEALANE_CO_TRY(
        const auto aborted, co_await new_primary.aborted_at(std::move(tail_ends), timeout)
    );
    for (std::size_t i = 0; i < tails.size(); ++i)
        for (const auto& [producer, first] : aborted.at(i))
            tails[i]->part.unended[producer] = std::max(first, tails[i]->log_start);
    co_return Status{};
}

}  // namespace

Task<Status> skip_expired_head(ClusterClient& old_primary, SalvagePart& part, Instant deadline) {
    const std::string& topic = part.partition.topic;
    std::vector<std::string> keys{"retention.ms", "cleanup.policy"};
    SEALANE_CO_TRY(
        auto settings, co_await read_topic_settings(old_primary, {topic}, std::move(keys), deadline)
    );
    const std::int64_t retention_ms =
        config::parse_int(settings[topic]["retention.ms"].value).value_or(-1);
    const std::int64_t now_ms = old_primary.world().wall().ms;
    if (retention_ms < 0 || retention_ms >= now_ms ||
        !settings[topic]["cleanup.policy"].value.contains("delete"))
        co_return Status{};
    const auto oldest = StartAt::time(WallTime{now_ms - retention_ms});
    SEALANE_CO_TRY(
        const auto kept, co_await list_offset(old_primary, part.partition, oldest, deadline)
    );
    part.head_from = kept.offset == kNoOffset
                         ? part.head_to
                         : std::clamp(kept.offset, part.head_from, part.head_to);
    co_return Status{};
}

Task<Result<std::vector<SalvagePart>>> find_missing_records(
    ClusterClient& old_primary,
    NewPrimary& new_primary,
    failover::LinkEnds ends,
    std::vector<kafka::MirrorLinkTopic> topics,
    Duration timeout
) {
    if (ends.empty()) co_return std::vector<SalvagePart>{};
    const auto deadline = [&] { return old_primary.world().now() + timeout; };
    ConnectedPrimary own(old_primary);
    SEALANE_CO_TRY(const auto at_old, co_await own.topics(deadline()));
    SEALANE_CO_TRY(const auto at_new, co_await new_primary.topics(deadline()));
    std::map<std::string, const kafka::MirrorLinkTopic*> by_target;
    for (const kafka::MirrorLinkTopic& topic : topics) by_target[topic.target_topic] = &topic;
    std::map<TopicPartition, kafka::MirrorLinkEnd> compared;
    std::map<TopicPartition, StartAt> firsts;
    std::map<TopicPartition, StartAt> lasts;
    for (const kafka::MirrorLinkEnd& end : ends) {
        const auto bound = by_target.find(end.topic);
        // The state of a pair's coordinators cannot be replayed.
        if (bound == by_target.end() || config::is_pair_log(end.topic)) continue;
        const TopicPartition partition{bound->second->source_topic, end.partition_index};
        const Uuid& id = bound->second->source_topic_id;
        if (id.is_zero() || !has_partition_of(at_old, partition, id)) continue;
        compared.emplace(partition, end);
        firsts.emplace(partition, StartAt::earliest());
        lasts.emplace(partition, StartAt::latest());
    }
    const auto starts = co_await list_offsets(old_primary, std::move(firsts), false, deadline());
    const auto stable = co_await list_offsets(old_primary, std::move(lasts), true, deadline());
    std::vector<SalvagePart> parts;
    std::vector<SharedPartition> shared;
    for (const auto& [partition, end] : compared) {
        const auto& first = starts.at(partition);
        const auto& last = stable.at(partition);
        if (!first || !last) co_return fail(first ? last.error() : first.error());
        SalvagePart part{
            partition, at_old.at(partition.topic).id, first->offset, last->offset, end.end_offset
        };
        if (has_partition_of(at_new, {end.topic, end.partition_index}, end.topic_id)) {
            shared.push_back({end, std::move(part), first->offset});
        } else {
            part.from = std::max(part.from, end.end_offset);
            parts.push_back(std::move(part));
        }
    }
    SEALANE_CO_CHECK(co_await narrow_to_missing(old_primary, new_primary, shared, timeout));
    for (SharedPartition& one : shared) parts.push_back(std::move(one.part));
    std::erase_if(parts, [](const SalvagePart& part) { return part.begin() >= part.to; });
    std::ranges::sort(parts, {}, &SalvagePart::partition);
    co_return parts;
}

Task<Result<std::int64_t>> count_missing_records(
    ClusterClient& old_primary,
    const SalvagePart& part,
    Offset end,
    Duration timeout,
    std::int64_t limit
) {
    if (part.begin() >= end) co_return 0;
    RecordStream records(old_primary, part.partition, part.begin(), end, Isolation::kReadCommitted);
    Result<std::int64_t> count = 0;
    while (*count < limit) {
        const auto next = co_await records.next(timeout);
        if (!next) count = fail(next.error());
        if (!next || !*next) break;
        if (part.holds(**next)) ++*count;
    }
    co_await records.stop();
    co_return count;
}

}  // namespace sealane::client
