// DescribeShareGroupOffsets, AlterShareGroupOffsets and DeleteShareGroupOffsets (KIP-932).

#include "common/kafka/messages/share_offsets.hpp"

#include "broker/api/groups/group_handlers.hpp"
#include "broker/api/groups/pair_offsets.hpp"
#include "broker/api/node_call.hpp"
#include "broker/api/share_groups_offered.hpp"
#include "common/kafka/messages/list_offsets.hpp"

#include <algorithm>

namespace sealane::broker {
namespace {

using kafka::AlterShareGroupOffsetsRequest;
using kafka::AlterShareGroupOffsetsResponse;
using kafka::DeleteShareGroupOffsetsRequest;
using kafka::DeleteShareGroupOffsetsResponse;
using kafka::DescribeShareGroupOffsetsRequest;
using kafka::DescribeShareGroupOffsetsResponse;
using DescribeStartsGroup = DescribeShareGroupOffsetsRequest::DescribeShareGroupOffsetsRequestGroup;
using DescribeStartsTopic = DescribeShareGroupOffsetsRequest::DescribeShareGroupOffsetsRequestTopic;
using DescribeStartsResultGroup =
    DescribeShareGroupOffsetsResponse::DescribeShareGroupOffsetsResponseGroup;
using AlterStartsPartition = AlterShareGroupOffsetsRequest::AlterShareGroupOffsetsRequestPartition;
using runtime::Task;

constexpr std::int16_t kShareLagSince = 1;
constexpr Duration kShareLagTimeout = 3s;

// A pair that has stopped serving share groups still tells their start offsets, so that links,
// backups and the pair's removal keep them.
Status check_share_group_id(const GroupServices& services, const std::string& group_id) {
    SEALANE_CHECK(check_share_groups(services.broker, nullptr));
    if (group_id.empty() || group_id.size() > groups::kMostShareIdBytes)
        return fail(ErrorCode::kInvalidGroupId);
    return {};
}

// A change makes the group known to a pair, which would then never fetch its other start offsets.
Task<Status> prepare_share_change(GroupServicesPtr services, std::string group_id) {
    SEALANE_CO_CHECK(check_share_group_id(*services, group_id));
    SEALANE_CO_CHECK(check_share_groups(services->broker, services->pair));
    co_return co_await migrate_group(std::move(services), std::move(group_id));
}

// A partition whose leader does not respond is left out.
Task<std::map<TopicPartition, Offset>> read_log_ends(Services& broker, const ShareStarts& starts) {
    std::map<BrokerId, kafka::ListOffsetsRequest> requests;
    for (const groups::ShareStart& start : starts) {
        if (start.offset == kNoOffset) continue;
        const auto& [topic, partition] = start.partition;
        auto& request = requests[leader_hint(broker, {topic, {}}, partition).leader];
        request.replica_id = kNoBroker;
        if (request.topics.empty() || request.topics.back().name != topic)
            request.topics.push_back({topic, {}});
        request.topics.back().partitions.push_back(
            {.partition_index = partition, .timestamp = kafka::kLatestTimestamp}
        );
    }
    std::map<TopicPartition, Offset> ends;
    for (auto& [leader, request] : requests) {
        const auto response = co_await call_node(
            broker, leader, PeerLane::kBroker, std::move(request), kShareLagTimeout
        );
        if (!response) continue;
        for (const auto& topic : response->topics)
            for (const auto& one : topic.partitions)
                if (one.error_code == ErrorCode::kNone)
                    ends[{topic.name, one.partition_index}] = one.offset;
    }
    co_return ends;
}

// A partition without a start offset gets -1.
ShareStarts select_share_starts(
    const Image& image, const ShareStarts& all, const std::vector<DescribeStartsTopic>& topics
) {
    ShareStarts selected;
    for (const auto& topic : topics) {
        const auto known = image.topic(topic.topic_name);
        for (const PartitionId index : topic.partitions) {
            const TopicPartition partition{topic.topic_name, index};
            const auto found =
                std::ranges::lower_bound(all, partition, {}, &groups::ShareStart::partition);
            const bool is_stored = found != all.end() && found->partition == partition;
            selected.push_back(
                is_stored ? *found
                          : groups::ShareStart{partition, known == nullptr ? Uuid{} : known->id}
            );
        }
    }
    return selected;
}

Task<Status> describe_share_starts(
    GroupServicesPtr services,
    RequestContext context,
    DescribeStartsGroup asked,
    DescribeStartsResultGroup& into
) {
    Services& broker = services->broker;
    SEALANE_CO_CHECK(check_share_group_id(*services, asked.group_id));
    auto catalog = catalog_for(broker, context, services->stamp);
    SEALANE_CO_TRY(
        ShareStarts starts,
        co_await services->coordinator.share_starts(asked.group_id, std::move(catalog))
    );
    if (starts.empty()) {
        SEALANE_CO_TRY(starts, co_await start_offsets_before_migration(services, asked.group_id));
    }
    if (asked.topics)
        starts = select_share_starts(broker.metadata.current(), starts, *asked.topics);
    std::map<TopicPartition, Offset> ends;
    // Links poll the start offsets, and have no use for the lag.
    if (context.api_version >= kShareLagSince && !is_from_mirror(context))
        ends = co_await read_log_ends(broker, starts);
    for (const groups::ShareStart& start : starts) {
        if (into.topics.empty() || into.topics.back().topic_name != start.partition.topic)
            into.topics.push_back({start.partition.topic, start.topic_id, {}});
        auto& one = into.topics.back().partitions.emplace_back();
        one.partition_index = start.partition.partition;
        one.start_offset = start.offset;
        one.leader_epoch = start.leader_epoch;
        if (const auto end = ends.find(start.partition); end != ends.end())
            one.lag = std::max<std::int64_t>(end->second - start.offset - start.settled, 0);
    }
    co_return Status{};
}

Task<Reply<DescribeShareGroupOffsetsResponse>> describe_share_offsets(
    GroupCoordinatorsPtr all, RequestContext context, DescribeShareGroupOffsetsRequest wire
) {
    DescribeShareGroupOffsetsResponse response;
    for (auto& asked : wire.groups) {
        auto& group = response.groups.emplace_back();
        group.group_id = asked.group_id;
        const GroupServicesPtr services = all->route(context, asked.group_id);
        const Status described =
            co_await describe_share_starts(services, context, std::move(asked), group);
        if (!described) set_error(group, described.error());
    }
    co_return response;
}

Result<groups::ShareStart> checked_share_start(
    const Image::TopicPtr& topic, const AlterStartsPartition& asked
) {
    const std::int32_t index = asked.partition_index.value;
    if (topic == nullptr || index < 0 || std::cmp_greater_equal(index, topic->partitions.size()))
        return fail(ErrorCode::kUnknownTopicOrPartition);
    if (asked.start_offset < Offset(0))
        return fail(ErrorCode::kInvalidRequest, "A start offset must not be negative.");
    return groups::ShareStart{{topic->name, asked.partition_index}, topic->id, asked.start_offset};
}

Task<Reply<AlterShareGroupOffsetsResponse>> alter_share_offsets(
    GroupCoordinatorsPtr all, RequestContext context, AlterShareGroupOffsetsRequest wire
) {
    const GroupServicesPtr services = all->route(context, wire.group_id);
    AlterShareGroupOffsetsResponse response;
    if (const Status checked = co_await prepare_share_change(services, wire.group_id); !checked) {
        set_error(response, checked.error());
        co_return response;
    }
    groups::ResetSharesRequest request{wire.group_id, {}};
    for (const auto& topic : wire.topics) {
        const auto known = services->broker.metadata.current().topic(topic.topic_name);
        response.responses.push_back({topic.topic_name, known == nullptr ? Uuid{} : known->id, {}});
        for (const auto& partition : topic.partitions) {
            auto& one = response.responses.back().partitions.emplace_back();
            one.partition_index = partition.partition_index;
            if (auto start = checked_share_start(known, partition)) {
                request.starts.push_back(*std::move(start));
            } else {
                set_error(one, start.error());
            }
        }
    }
    const auto reply = co_await services->coordinator.reset_shares(std::move(request));
    if (!reply) {
        response.responses.clear();
        set_error(response, reply.error());
    }
    co_return response;
}

Task<Reply<DeleteShareGroupOffsetsResponse>> delete_share_offsets(
    GroupCoordinatorsPtr all, RequestContext context, DeleteShareGroupOffsetsRequest wire
) {
    const GroupServicesPtr services = all->route(context, wire.group_id);
    DeleteShareGroupOffsetsResponse response;
    if (const Status checked = co_await prepare_share_change(services, wire.group_id); !checked) {
        set_error(response, checked.error());
        co_return response;
    }
    groups::DeleteSharesRequest request{wire.group_id, {}};
    for (const auto& topic : wire.topics) request.topics.insert(topic.topic_name);
    const auto reply = co_await services->coordinator.delete_shares(request);
    if (!reply) {
        set_error(response, reply.error());
        co_return response;
    }
    for (const std::string& name : request.topics) {
        auto& topic = response.responses.emplace_back();
        topic.topic_name = name;
        if (const auto known = services->broker.metadata.current().topic(name))
            topic.topic_id = known->id;
        if (reply->unknown_topics.contains(name))
            set_error(
                topic,
                {ErrorCode::kUnknownTopicOrPartition,
                 "The share group has no offsets of this topic."}
            );
    }
    co_return response;
}

}  // namespace

void add_share_offset_apis(ApiRegistry& registry, const GroupCoordinatorsPtr& all) {
    registry.add_waiting<DescribeShareGroupOffsetsRequest>(
        {0, 1}, std::bind_front(describe_share_offsets, all)
    );
    registry.add_waiting<AlterShareGroupOffsetsRequest>(
        {0, 0}, std::bind_front(alter_share_offsets, all)
    );
    registry.add_waiting<DeleteShareGroupOffsetsRequest>(
        {0, 0}, std::bind_front(delete_share_offsets, all)
    );
}

}  // namespace sealane::broker
