#include "common/link/missing_records.hpp"

#include "common/client/topic_settings.hpp"
#include "common/config/pair_logs.hpp"
#include "common/config/scalar.hpp"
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

// Clusters roll their segments at different offsets, so one may still hold expired records.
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

// `part` comes with the range of the whole log.
Task<Status> narrow_to_missing(
    ClusterClient& old_primary,
    NewPrimary& new_primary,
    kafka::MirrorLinkEnd end,
    SalvagePart& part,
    Instant deadline
) {
    const Offset start = part.from;
    // An earlier version did not record its log start, which was at most the present one.
    if (end.start_offset == kNoOffset && start < end.end_offset) {
        SEALANE_CO_TRY(const auto now, co_await new_primary.digest(end, end.end_offset, deadline));
        end.start_offset = now.log_start_offset;
    }
    const failover::MissingOffsets missing = failover::missing_offsets(start, part.to, end);
    part.head_from = missing.head_from;
    part.head_to = missing.head_to;
    if (part.head_from < part.head_to)
        SEALANE_CO_CHECK(co_await skip_expired_head(old_primary, part, deadline));
    if (missing.tail_from == missing.tail_to) {
        part.from = part.to = part.head_to;
        co_return Status{};
    }
    part.from = missing.tail_from;
    if (start >= end.end_offset) co_return Status{};
    SEALANE_CO_TRY(part.unended, co_await new_primary.aborted_at(end, deadline));
    for (auto& [producer, first] : part.unended) first = std::max(first, start);
    co_return Status{};
}

}  // namespace

Task<Result<std::vector<SalvagePart>>> find_missing_records(
    ClusterClient& old_primary,
    NewPrimary& new_primary,
    failover::LinkEnds ends,
    std::vector<kafka::MirrorLinkTopic> topics,
    Duration timeout
) {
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
    for (const auto& [partition, end] : compared) {
        const auto& first = starts.at(partition);
        const auto& last = stable.at(partition);
        if (!first || !last) co_return fail(first ? last.error() : first.error());
        SalvagePart part{
            partition, at_old.at(partition.topic).id, first->offset, last->offset, end.end_offset
        };
        if (has_partition_of(at_new, {end.topic, end.partition_index}, end.topic_id)) {
            SEALANE_CO_CHECK(
                co_await narrow_to_missing(old_primary, new_primary, end, part, deadline())
            );
        } else {
            part.from = std::max(part.from, end.end_offset);
        }
        if (part.begin() < part.to) parts.push_back(std::move(part));
    }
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
