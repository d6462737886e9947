#include "common/link/rejoin_steps.hpp"

#include <algorithm>
#include <map>

namespace sealane::client {
namespace {

using runtime::Task;

constexpr std::int64_t kCompared = 1000;  // offsets below an end

// Where to cut one partition.
Task<Result<Offset>> check_partition(
    ClusterClient& old_writer, NewPrimary& new_writer, kafka::MirrorLinkEnd end, Instant deadline
) {
    Offset from(std::max<std::int64_t>(0, end.end_offset.value - kCompared));
    while (from < end.end_offset) {
        SEALANE_CO_TRY(const auto old, co_await read_digest(old_writer, end, from, deadline));
        SEALANE_CO_TRY(const auto now, co_await new_writer.digest(end, from, deadline));
        if (old.rewritten_to > end.end_offset) co_return Offset(0);
        // What compaction may have rewritten, or retention has taken on one side, tells nothing.
        const Offset known = std::max(
            {from, old.rewritten_to, now.rewritten_to, old.log_start_offset, now.log_start_offset}
        );
        if (known > from) {
            from = known;
            continue;
        }
        if (old.digest == now.digest) break;
        co_return fail(
            ErrorCode::kCorrupt,
            end.topic + "-" + std::to_string(end.partition_index.value) +
                ": the clusters hold different records below offset " +
                std::to_string(end.end_offset.value) +
                ", where the new primary took over; nothing was changed"
        );
    }
    co_return end.end_offset;
}

}  // namespace

Task<Result<kafka::PartitionDigestResponse>> read_digest(
    ClusterClient& cluster, kafka::MirrorLinkEnd end, Offset from, Instant deadline
) {
    const TopicPartition partition{end.topic, end.partition_index};
    SEALANE_CO_TRY(const auto leader, co_await cluster.leader(partition, deadline));
    kafka::PartitionDigestRequest request;
    request.topic_name = end.topic;
    request.partition_index = end.partition_index;
    request.start_offset = from;
    request.end_offset = end.end_offset;
    SEALANE_CO_TRY(
        auto answer, co_await cluster.send_to(leader.broker, Lane::kControl, request, deadline)
    );
    if (answer.error_code != ErrorCode::kNone)
        co_return fail(answer.error_code, answer.error_message.value_or(partition.to_string()));
    co_return answer;
}

Task<Status> create_or_grow(ClusterClient& cluster, NewTopic topic, Instant deadline) {
    Admin admin(cluster);
    const Status created = co_await admin.create_topic(topic, deadline);
    if (created || created.error().code() != ErrorCode::kTopicAlreadyExists) co_return created;
    const Status grown = co_await admin.create_partitions(topic.name, topic.partitions, deadline);
    const bool has_them = !grown && grown.error().code() == ErrorCode::kInvalidPartitions;
    co_return has_them ? Status{} : grown;
}

Task<Result<LinkEnds>> check_common_history(
    ClusterClient& old_writer, NewPrimary& new_writer, LinkEnds ends, Duration timeout
) {
    for (kafka::MirrorLinkEnd& end : ends) {
        const Instant deadline = old_writer.world().now() + timeout;
        SEALANE_CO_TRY(
            end.end_offset, co_await check_partition(old_writer, new_writer, end, deadline)
        );
    }
    co_return ends;
}

Task<Result<Offset>> compacted_to(
    ClusterClient& cluster, TopicPartition partition, Offset log_start, Instant deadline
) {
    const kafka::MirrorLinkEnd start{partition.topic, partition.partition, log_start};
    SEALANE_CO_TRY(const auto answer, co_await read_digest(cluster, start, log_start, deadline));
    co_return answer.rewritten_to;
}

Task<Result<GroupsOfTopics>> idle_groups(
    ClusterClient& old_primary, LinkEnds ends, Instant deadline
) {
    std::set<std::string> topics;
    for (const kafka::MirrorLinkEnd& end : ends) topics.insert(end.topic);
    SEALANE_CO_TRY(
        auto groups, co_await groups_of_topics(old_primary, std::move(topics), deadline)
    );
    std::string names;
    for (const auto& [name, group] : groups)
        if (group.has_members) names += (names.empty() ? "" : ", ") + name;
    if (names.empty()) co_return groups;
    co_return fail(
        ErrorCode::kNonEmptyGroup,
        "these groups still read at the old primary, and would skip records after its logs are "
        "truncated: " +
            names + ". Stop their consumers or move them to the new primary, and rerun"
    );
}

Task<Status> set_groups_back(ClusterClient& old_primary, LinkEnds ends, Instant deadline) {
    SEALANE_CO_TRY(const auto groups, co_await idle_groups(old_primary, ends, deadline));
    std::map<TopicPartition, Offset> limits;
    for (const kafka::MirrorLinkEnd& end : ends)
        limits[{end.topic, end.partition_index}] = end.end_offset;
    for (const auto& [name, group] : groups) {
        GroupOffsets lowered;
        for (const auto& [partition, committed] : group.offsets) {
            const auto limit = limits.find(partition);
            if (limit != limits.end() && committed.offset > limit->second)
                lowered[partition].offset = limit->second;
        }
        if (lowered.empty()) continue;
        const Status done =
            co_await commit_offsets(old_primary, name, std::move(lowered), {}, deadline);
        if (!done) co_return fail(done.error().in("group " + name));
    }
    co_return Status{};
}

}  // namespace sealane::client
