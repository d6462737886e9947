// ListOffsets: offsets by timestamp and the special ones (-1 to -6), and OffsetForLeaderEpoch
// (KIP-101, KIP-320).

#include "common/kafka/messages/list_offsets.hpp"

#include "broker/api/by_owner.hpp"
#include "broker/api/fetch_read.hpp"
#include "broker/api/handlers.hpp"
#include "broker/api/mentions.hpp"
#include "broker/api/partition_lookup.hpp"
#include "broker/api/pending_syncs.hpp"
#include "broker/errors/error_map.hpp"
#include "common/base/mutants.hpp"
#include "common/runtime/on_shard.hpp"

namespace sealane::broker {

using kafka::ListOffsetsRequest;
using kafka::ListOffsetsResponse;
using kafka::OffsetForLeaderEpochRequest;
using kafka::OffsetForLeaderEpochResponse;
using runtime::Task;
using OffsetAnswer = ListOffsetsResponse::ListOffsetsPartitionResponse;

namespace {

constexpr kafka::ApiKey kListOffsetsApi = kafka::ApiKey::kListOffsets;
constexpr std::int64_t kMaxTimestamp = -3;   // version 7
constexpr std::int64_t kEarliestLocal = -4;  // version 8
constexpr std::int64_t kLatestTiered = -5;   // version 9
constexpr std::int8_t kReadUncommitted = 0;
constexpr std::int8_t kReadCommitted = 1;
constexpr BrokerId kConsumer{-1};
constexpr BrokerId kTool{-2};  // may ask any replica

bool known_timestamp(std::int64_t timestamp, std::int16_t version) {
    if (timestamp >= kafka::kEarliestTimestamp) return true;
    return (timestamp == kMaxTimestamp && version >= 7) ||
           (timestamp == kEarliestLocal && version >= 8) ||
           (timestamp == kLatestTiered && version >= 9);
}

void at_offset(OffsetAnswer& answer, const Partition& partition, Offset offset) {
    answer.offset = offset;
    const LeaderEpoch epoch = partition.epochs().epoch_at(offset);
    // An empty log, or the end of one: the epoch that will write there.
    answer.leader_epoch = epoch == kNoLeaderEpoch ? partition.leader_epoch() : epoch;
}

void at_record(OffsetAnswer& answer, const std::optional<TimestampOffset>& found, Offset end) {
    if (!found || found->offset >= end) return;
    answer.offset = found->offset;
    answer.timestamp = found->timestamp.ms;
    answer.leader_epoch = found->epoch;
}

Task<Status> look_up_offset(
    PartitionPtr partition, std::int64_t timestamp, Offset end, OffsetAnswer* answer
) {
    switch (timestamp) {
        case kafka::kLatestTimestamp:
            at_offset(*answer, *partition, end);
            co_return Status{};
        case kafka::kEarliestTimestamp:
            at_offset(*answer, *partition, partition->log_start());
            co_return Status{};
        case kEarliestLocal:
            at_offset(*answer, *partition, partition->local_start().offset);
            co_return Status{};
        case kLatestTiered:
            if (const PartitionTier* tier = partition->tier();
                tier != nullptr && tier->extent().end > partition->log_start())
                at_offset(*answer, *partition, tier->extent().end - 1);
            co_return Status{};
        default: {
            std::optional<WallTime> since;
            if (timestamp != kMaxTimestamp) since = WallTime{timestamp};
            const auto found = co_await partition->find_record(since, end);
            if (!found) co_return fail(partition->note_failed_read(found.error()));
            at_record(*answer, *found, end);
            co_return Status{};
        }
    }
}

// What version 0 asks for (before KIP-79): the end of what was written before a time and where the
// segments below it begin, newest first. Everything is at or after "earliest", and before "latest".
Task<Status> look_up_old_style(
    PartitionPtr partition,
    ListOffsetsRequest::ListOffsetsPartition asked,
    Offset end,
    OffsetAnswer* answer
) {
    Offset below = end;
    if (asked.timestamp == kafka::kEarliestTimestamp) below = partition->log_start();
    if (asked.timestamp >= 0) {
        const WallTime after{asked.timestamp};
        SEALANE_CO_TRY(const auto found, co_await partition->find_record(after, end));
        if (found) below = found->offset;
    }
    std::vector<Offset> offsets = partition->segment_starts(below);
    offsets.push_back(below);
    std::ranges::reverse(offsets);
    const auto wanted = static_cast<std::size_t>(std::max(asked.max_num_offsets, 0));
    offsets.resize(std::min(offsets.size(), wanted));
    answer->old_style_offsets = std::move(offsets);
    co_return Status{};
}

// Each count may read a file, so a request gets a bounded number for one partition.
Task<Status> count_records(
    PartitionPtr partition, std::vector<Offset> starts, OffsetAnswer* answer
) {
    constexpr std::size_t kMostCounts = 1000;
    starts.resize(std::min(starts.size(), kMostCounts));
    for (const Offset from : starts) {
        if (partition->closed()) co_return fail(ErrorCode::kNotLeaderOrFollower);
        const auto count = co_await partition->count_records(from, answer->offset);
        // The offset itself must not depend on the tier's store.
        if (!count && partition->is_only_in_tier(std::max(from, partition->log_start()))) break;
        if (!count) co_return fail(partition->note_failed_read(count.error()));
        answer->counts.push_back(*count);
    }
    co_return Status{};
}

struct OffsetQuery {
    TopicName topic;
    ListOffsetsRequest::ListOffsetsPartition partition;
    BrokerId asker = kConsumer;
    std::int16_t version = 0;
    FetchAsker reader = {};

    // Replicas and tools see beyond the high watermark.
    [[nodiscard]] bool to_log_end() const { return asker != kConsumer; }
};

bool depends_on_high_watermark(BrokerId asker, std::int64_t timestamp) {
    return asker == kConsumer && timestamp != kafka::kEarliestTimestamp &&
           timestamp != kEarliestLocal;
}

// Until a new leader's high watermark has reached all that earlier leaders may have committed, it
// may be lower than what they told clients.
Status check_available(const Partition& partition, const OffsetQuery& query) {
    if (!depends_on_high_watermark(query.asker, query.partition.timestamp)) return {};
    if (!partition.leads() || SEALANE_MUTANT("forgotten-high-watermark")) return {};
    if (query.reader.high_watermark(partition) >= partition.leadership().earlier_commits_end())
        return {};
    return fail(ErrorCode::kOffsetNotAvailable, "the high watermark is not known yet");
}

Task<Status> list_one(Services& services, OffsetQuery query, OffsetAnswer* answer) {
    if (!known_timestamp(query.partition.timestamp, query.version)) {
        co_return fail(
            ErrorCode::kUnsupportedVersion, "timestamp " + std::to_string(query.partition.timestamp)
        );
    }
    const bool anywhere = query.asker == kTool;
    SEALANE_CO_TRY(
        const PartitionPtr partition,
        (anywhere ? find_replica : find_partition)(
            services,
            query.topic,
            query.partition.partition_index,
            query.partition.current_leader_epoch
        )
    );
    SEALANE_CO_CHECK(check_available(*partition, query));
    const Offset visible = visible_end(*partition, query.reader);
    const Offset end = query.to_log_end() ? partition->log_end() : visible;
    if (query.version == 0) {
        co_return co_await look_up_old_style(partition, query.partition, end, answer);
    }
    // A pair's standby would follow the loss like a trim, and it has the only copy.
    if (query.reader.sees_unconfirmed && query.partition.timestamp == kafka::kEarliestTimestamp &&
        partition->describe().lacks_first_segments) {
        at_offset(*answer, *partition, Offset(0));
        co_return Status{};
    }
    SEALANE_CO_CHECK(co_await look_up_offset(partition, query.partition.timestamp, end, answer));
    co_return co_await count_records(partition, std::move(query.partition.count_from), answer);
}

// One partition of a request. While the shards work in parallel, only its owner touches it.
struct ListedPart {
    OffsetQuery query;
    OffsetAnswer* answer = nullptr;
    runtime::ShardId owner = runtime::kFirstShard;
};

Task<void> list_offsets_on(
    runtime::ShardId shard, Services& services, std::vector<ListedPart>& parts, Instant received
) {
    PendingSyncs syncs;
    for (const ListedPart& part : parts_on(shard, parts)) {
        const OffsetQuery& query = part.query;
        if (depends_on_high_watermark(query.asker, query.partition.timestamp))
            syncs.add(services.partitions.find(query.topic.name, query.partition.partition_index));
    }
    co_await syncs.wait(received);
    for (ListedPart& part : parts_on(shard, parts)) {
        const std::int16_t version = part.query.version;
        const Status done = co_await list_one(services, std::move(part.query), part.answer);
        if (!done)
            part.answer->error_code = wire_code(done.error().code(), kListOffsetsApi, version);
    }
}

bool is_isolation(std::int8_t level) {
    return level == kReadUncommitted || level == kReadCommitted;
}

Task<Reply<ListOffsetsResponse>> list_offsets(
    Services& services, RequestContext context, ListOffsetsRequest request
) {
    ListOffsetsResponse response;
    Mentions<TopicPartition> named;
    for (const auto& topic : request.topics)
        for (const auto& partition : topic.partitions)
            named.add({topic.name, partition.partition_index});
    // The parts point into the response's lists, so each list gets its whole size at once.
    std::vector<ListedPart> parts;
    response.topics.reserve(request.topics.size());
    for (const auto& topic : request.topics) {
        auto& topic_answer = response.topics.emplace_back();
        topic_answer.name = topic.name;
        topic_answer.partitions.reserve(topic.partitions.size());
        for (const auto& partition : topic.partitions) {
            const std::size_t times = named.take({topic.name, partition.partition_index});
            if (times == 0) continue;
            OffsetAnswer& answer = topic_answer.partitions.emplace_back();
            answer.partition_index = partition.partition_index;
            if (times == 1 && is_isolation(request.isolation_level)) {
                OffsetQuery query{
                    .topic = TopicName{topic.name, Uuid{}},
                    .partition = partition,
                    .asker = request.replica_id,
                    .version = context.api_version,
                };
                query.reader.committed_only = request.isolation_level == kReadCommitted;
                query.reader.sees_unconfirmed = is_pair_link(context);
                const auto owner = owner_of(services, topic.name, partition.partition_index);
                parts.push_back({std::move(query), &answer, owner});
            } else {
                answer.error_code =
                    wire_code(ErrorCode::kInvalidRequest, kListOffsetsApi, context.api_version);
            }
        }
    }
    const std::vector<runtime::ShardId> owners = owning_shards(parts);
    co_await runtime::on_each_shard(services.world, owners, [&](runtime::ShardId shard) {
        return list_offsets_on(shard, services, parts, context.received);
    });
    co_return response;
}

Task<Result<EpochEnd>> epoch_end_of(
    Services& services, TopicPartition id, LeaderEpoch current, LeaderEpoch asked
) {
    SEALANE_CO_TRY(
        const PartitionPtr partition,
        find_partition(services, TopicName{id.topic, Uuid{}}, id.partition, current)
    );
    co_return partition->end_of_epoch(asked);
}

Task<Reply<OffsetForLeaderEpochResponse>> epoch_ends(
    Services& services, OffsetForLeaderEpochRequest request
) {
    OffsetForLeaderEpochResponse response;
    for (const auto& topic : request.topics) {
        auto& topic_answer = response.topics.emplace_back();
        topic_answer.topic = topic.topic;
        for (const auto& asked : topic.partitions) {
            auto& answer = topic_answer.partitions.emplace_back();
            answer.partition = asked.partition;
            const TopicPartition id{topic.topic, asked.partition};
            const auto end =
                co_await epoch_end_of(services, id, asked.current_leader_epoch, asked.leader_epoch);
            if (!end) {
                answer.error_code = wire_code(end.error());
                continue;
            }
            answer.leader_epoch = end->epoch;
            answer.end_offset = end->end;
        }
    }
    co_return response;
}

}  // namespace

void add_list_offsets(ApiRegistry& registry, Services& services) {
    registry.add<ListOffsetsRequest>(
        {0, 10},
        [&services](
            RequestContext context, ListOffsetsRequest request
        ) -> Task<Reply<ListOffsetsResponse>> {
            return list_offsets(services, std::move(context), std::move(request));
        }
    );
    registry.run_on(kListOffsetsApi, RunsOn::kAnyShard);
}

void add_offset_for_leader_epoch(ApiRegistry& registry, Services& services) {
    registry.add<OffsetForLeaderEpochRequest>(
        {2, 4},
        [&services](
            RequestContext /*context*/, OffsetForLeaderEpochRequest request
        ) -> Task<Reply<OffsetForLeaderEpochResponse>> {
            return epoch_ends(services, std::move(request));
        }
    );
}

}  // namespace sealane::broker
