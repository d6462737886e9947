#include "common/link/rejoin_steps.hpp"

#include "common/kafka/messages/mirror.hpp"
#include "common/link/leader_retry.hpp"
#include "common/link/many_partitions.hpp"

#include <algorithm>
#include <map>

namespace sealane::client {
namespace {

using runtime::Task;

constexpr std::int64_t kCompared = 1000;  // offsets below an end

// Judges the two digests of a range, and leaves in `range` what remains to be compared. Its end is
// where the partition is to be truncated.
Status narrow_comparison(
    DigestRange& range,
    const kafka::PartitionDigestResponse& old,
    const kafka::PartitionDigestResponse& now
) {
    kafka::MirrorLinkEnd& end = range.end;
    if (old.rewritten_to > end.end_offset) {
        end.end_offset = Offset(0);
        return {};
    }
    // What compaction may have rewritten, or retention has taken on one side, tells nothing.
    const Offset known =
        std::max({old.rewritten_to, now.rewritten_to, old.log_start_offset, now.log_start_offset});
    // A digest covers only whole batches, and the last one may be longer than the range.
    if (old.digest == now.digest && old.batch_count == 0 && known < range.from) {
        range.from = std::max(known, range.from - (end.end_offset - range.from));
        return {};
    }
    if (known > range.from || old.digest == now.digest) {
        range.from = known > range.from ? known : end.end_offset;
        return {};
    }
    return fail(
        ErrorCode::kCorrupt,
        end.topic + "-" + std::to_string(end.partition_index.value) +
            ": the clusters hold different records below offset " +
            std::to_string(end.end_offset.value) +
            ", where the new primary took over; nothing was changed"
    );
}

Task<Result<kafka::PartitionDigestResponse>> send_digest_request(
    ClusterClient& cluster, kafka::PartitionDigestRequest request, Instant deadline
) {
    const TopicPartition partition{request.topic_name, request.partition_index};
    const auto attempt = [&](Leader leader) -> Task<Result<kafka::PartitionDigestResponse>> {
        SEALANE_CO_TRY(
            const auto connection,
            co_await cluster.connection(leader.broker, Lane::kControl, deadline)
        );
        runtime::World& world = cluster.world();
        SEALANE_CO_TRY(
            const RawAnswer raw,
            co_await send_pipelined(
                world, connection, kafka::MessageView::of(request), deadline - world.now()
            )
        );
        SEALANE_CO_TRY(auto answer, raw.decode<kafka::PartitionDigestResponse>());
        if (answer.error_code != ErrorCode::kNone)
            co_return fail(answer.error_code, answer.error_message.value_or(partition.to_string()));
        co_return answer;
    };
    co_return co_await retry_at_leader(cluster, partition, deadline, attempt);
}

}  // namespace

Task<Result<kafka::PartitionDigestResponse>> read_digest(
    ClusterClient& cluster, kafka::MirrorLinkEnd end, Offset from, Instant deadline
) {
    return send_digest_request(
        cluster, {std::move(end.topic), end.partition_index, from, end.end_offset}, deadline
    );
}

Task<Result<TierProblems>> check_tiers(
    ClusterClient& cluster, std::vector<TopicPartition> partitions, Duration timeout
) {
    TierProblems problems;
    const auto check = [&](std::size_t i) -> Task<Status> {
        const TopicPartition& id = partitions[i];
        const kafka::PartitionDigestRequest request{
            id.topic, id.partition, Offset(0), Offset(0), true
        };
        SEALANE_CO_TRY(
            const auto response,
            co_await send_digest_request(cluster, request, cluster.world().now() + timeout)
        );
        if (!response.tier_problem.empty())
            problems[id] =
                "cannot read old records of " + id.to_string() + ": " + response.tier_problem;
        co_return Status{};
    };
    SEALANE_CO_CHECK(
        co_await for_each_index(cluster.world(), partitions.size(), kChangesAtOnce, check)
    );
    co_return problems;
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
    std::vector<DigestRange> ranges;
    for (const kafka::MirrorLinkEnd& end : ends)
        ranges.push_back({end, Offset(std::max<std::int64_t>(0, end.end_offset.value - kCompared))}
        );
    const auto is_open = [](const DigestRange& range) { return range.from < range.end.end_offset; };
    ConnectedPrimary own(old_writer);
    while (std::ranges::any_of(ranges, is_open)) {
        std::vector<DigestRange> asked;
        std::ranges::copy_if(ranges, std::back_inserter(asked), is_open);
        Result<Digests> old;
        runtime::TaskGroup beside(old_writer.world());
        beside.spawn([&]() -> Task<void> { old = co_await own.digests(asked, timeout); });
        const auto now = co_await new_writer.digests(asked, timeout);
        co_await beside.join();
        if (!old || !now) co_return fail(old ? now.error() : old.error());
        std::size_t at = 0;
        for (DigestRange& range : ranges) {
            if (!is_open(range)) continue;
            SEALANE_CO_CHECK(narrow_comparison(range, old->at(at), now->at(at)));
            ++at;
        }
    }
    std::ranges::transform(ranges, ends.begin(), &DigestRange::end);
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
    const auto every_group = [](const std::string&) { return true; };
    SEALANE_CO_TRY(
        auto groups,
        co_await groups_of_topics(old_primary, std::move(topics), every_group, deadline)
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
    std::vector<std::pair<std::string, GroupOffsets>> commits;
    for (const auto& [name, group] : groups) {
        GroupOffsets lowered;
        for (const auto& [partition, committed] : group.offsets) {
            const auto limit = limits.find(partition);
            if (limit != limits.end() && committed.offset > limit->second)
                lowered[partition] = {
                    limit->second, kNoLeaderEpoch, std::string(kafka::kRejoinCommitMetadata)
                };
        }
        if (!lowered.empty()) commits.emplace_back(name, std::move(lowered));
    }
    const Duration timeout = deadline - old_primary.world().now();
    const auto commit = [&](std::size_t i) -> Task<Status> {
        const auto& [name, offsets] = commits[i];
        const Status done = co_await set_group_offsets(
            old_primary, name, groups.at(name).kind, offsets, old_primary.world().now() + timeout
        );
        co_return done ? done : fail(done.error().in("group " + name));
    };
    co_return co_await for_each_index(old_primary.world(), commits.size(), kChangesAtOnce, commit);
}

}  // namespace sealane::client
