#include "common/client/group_kinds.hpp"

#include "common/client/admin_request.hpp"
#include "common/client/committed_answer.hpp"
#include "common/client/group_request.hpp"
#include "common/kafka/messages/share_offsets.hpp"
#include "common/runtime/at_once.hpp"

#include <cctype>

namespace sealane::client {
namespace {

using runtime::Task;
using DescribedStarts =
    kafka::DescribeShareGroupOffsetsResponse::DescribeShareGroupOffsetsResponseGroup;

constexpr kafka::ApiKey kStreamsGroupHeartbeatApi{88};
// A start offset has no room for a link's mark. With this metadata, links treat it like a commit
// that has an application's metadata.
constexpr const char* kStartOffsetMetadata = "start offset";

// A group that does not exist has no topics.
Task<Result<DescribedStarts>> describe_start_offsets(
    ClusterClient& cluster, std::string group, Instant deadline
) {
    kafka::DescribeShareGroupOffsetsRequest request;
    request.groups.push_back({group, std::nullopt});
    const auto judge = [](const kafka::DescribeShareGroupOffsetsResponse& response) {
        if (response.groups.size() != 1) return ErrorCode::kMalformed;
        const auto& found = response.groups.front();
        return found.error_code != ErrorCode::kNone ? found.error_code : error_in(found.topics);
    };
    SEALANE_CO_TRY(
        const auto response,
        co_await send_to_coordinator(
            cluster, {.group = group, .deadline = deadline}, std::move(request), judge
        )
    );
    const ErrorCode code = judge(response);
    if (code == ErrorCode::kGroupIdNotFound) co_return DescribedStarts{};
    if (code != ErrorCode::kNone) co_return fail(code, "start offsets of share group " + group);
    co_return response.groups.front();
}

Task<Result<GroupOffsets>> fetch_start_offsets(
    ClusterClient& cluster, std::string group, UnsetStart unset, Instant deadline
) {
    SEALANE_CO_TRY(
        const auto described, co_await describe_start_offsets(cluster, std::move(group), deadline)
    );
    GroupOffsets offsets;
    for (const auto& topic : described.topics)
        for (const auto& one : topic.partitions)
            if (one.start_offset >= Offset(0) || unset == UnsetStart::kZero)
                offsets[{topic.topic_name, one.partition_index}] = {
                    std::max(one.start_offset, Offset(0)), kNoLeaderEpoch, kStartOffsetMetadata
                };
    co_return offsets;
}

Task<Status> alter_start_offsets(ClusterClient& cluster, GroupCall call, GroupOffsets offsets) {
    const std::string& group = call.group;
    if (offsets.empty()) co_return Status{};
    kafka::AlterShareGroupOffsetsRequest request{group, {}};
    for (const auto& [partition, start] : offsets) {
        if (request.topics.empty() || request.topics.back().topic_name != partition.topic)
            request.topics.push_back({partition.topic, {}});
        request.topics.back().partitions.push_back({partition.partition, start.offset});
    }
    const auto judge = [](const kafka::AlterShareGroupOffsetsResponse& response) {
        return response.error_code != ErrorCode::kNone ? response.error_code
                                                       : error_in(response.responses);
    };
    SEALANE_CO_TRY(
        const auto response, co_await send_to_coordinator(cluster, call, std::move(request), judge)
    );
    if (judge(response) == ErrorCode::kNone) co_return Status{};
    co_return fail(
        refusal_of(judge(response), response.error_message, "start offsets of share group " + group)
    );
}

}  // namespace

GroupType classify_group(std::string type, std::string_view protocol) {
    for (char& c : type) c = static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
    // ListGroups has the type since version 5.
    if (type.empty() && (protocol == "share" || protocol == "streams")) type = protocol;
    if (type == "share") return {GroupKind::kShare, type};
    if (type == "streams") return {GroupKind::kStreams, type};
    if (!type.empty() && type != "classic" && type != "consumer")
        return {GroupKind::kUnknown, type};
    return {
        protocol.empty() || protocol == "consumer" ? GroupKind::kConsumer : GroupKind::kCoordination
    };
}

GroupTypes types_of_groups(const std::vector<kafka::ListGroupsResponse::ListedGroup>& listed) {
    GroupTypes types;
    for (const auto& group : listed)
        if (GroupType type = classify_group(group.group_type, group.protocol_type);
            type.kind != GroupKind::kConsumer)
            types.emplace(group.group_id, std::move(type));
    return types;
}

GroupKind kind_of_described(const kafka::DescribeGroupsResponse::DescribedGroup& group) {
    return classify_group("", group.protocol_type).kind;
}

bool is_assigned_partitions(const kafka::DescribeGroupsResponse::DescribedGroup& group) {
    return group.protocol_type == "consumer" || group.protocol_type == "share";
}

std::optional<GroupObstacle> obstacle_for_group(
    const std::string& group,
    const GroupType& type,
    const std::string& target,
    const ApiRanges& served
) {
    if (type.kind == GroupKind::kUnknown)
        return GroupObstacle{
            true,
            concat(
                "group ",
                group,
                " cannot continue at ",
                target,
                ", because Sealane does not know its type '",
                type.name,
                "'"
            )
        };
    if (type.kind == GroupKind::kShare &&
        !served.choose(kafka::AlterShareGroupOffsetsRequest::kSchema))
        return GroupObstacle{
            true,
            concat(
                "share group ",
                group,
                " cannot continue at ",
                target,
                ", which does not serve share groups"
            )
        };
    if (type.kind == GroupKind::kStreams && !served.advertised(kStreamsGroupHeartbeatApi))
        return GroupObstacle{
            false,
            concat(
                "Streams group ",
                group,
                " needs group.protocol=classic at ",
                target,
                ", which does not serve Streams groups"
            )
        };
    return std::nullopt;
}

Task<std::map<std::string, Result<GroupOffsets>>> fetch_group_offsets(
    ClusterClient& cluster,
    std::vector<std::string> groups,
    GroupTypes types,
    UnsetStart unset,
    Instant deadline
) {
    std::map<std::string, Result<GroupOffsets>> found;
    std::vector<std::string> committing;
    std::vector<std::string> sharing;
    for (std::string& group : groups) {
        const GroupKind kind = types[group].kind;
        if (kind == GroupKind::kUnknown) {
            found.emplace(std::move(group), GroupOffsets{});
        } else {
            (kind == GroupKind::kShare ? sharing : committing).push_back(std::move(group));
        }
    }
    found.merge(co_await fetch_all_committed(cluster, std::move(committing), deadline));
    const auto fetch = [&](std::string group) -> Task<void> {
        auto offsets = co_await fetch_start_offsets(cluster, group, unset, deadline);
        found.emplace(std::move(group), std::move(offsets));
    };
    if (!sharing.empty())
        co_await runtime::for_each_at_once<std::string>(cluster.world(), std::move(sharing), fetch);
    co_return found;
}

Task<Result<GroupOffsets>> fetch_offsets_of(
    ClusterClient& cluster, std::string group, GroupKind kind, Instant deadline
) {
    if (kind == GroupKind::kShare)
        return fetch_start_offsets(cluster, std::move(group), UnsetStart::kOmit, deadline);
    return fetch_committed(cluster, std::move(group), std::nullopt, deadline);
}

Task<Result<std::map<TopicPartition, std::int64_t>>> fetch_share_lags(
    ClusterClient& cluster, std::string group, std::set<std::string> topics, Instant deadline
) {
    SEALANE_CO_TRY(const auto described, co_await describe_start_offsets(cluster, group, deadline));
    std::map<TopicPartition, std::int64_t> lags;
    for (const auto& topic : described.topics) {
        if (!topics.contains(topic.topic_name)) continue;
        for (const auto& one : topic.partitions) {
            if (one.start_offset < Offset(0)) continue;
            const TopicPartition partition{topic.topic_name, one.partition_index};
            if (one.lag < 0)
                co_return fail(
                    ErrorCode::kOffsetNotAvailable,
                    "the lag of share group " + group + " in " + partition.to_string()
                );
            lags[partition] = one.lag;
        }
    }
    co_return lags;
}

Task<Status> set_group_offsets(
    ClusterClient& cluster,
    std::string group,
    GroupKind kind,
    GroupOffsets offsets,
    Instant deadline,
    std::shared_ptr<Connection> only_over
) {
    if (kind == GroupKind::kShare)
        return alter_start_offsets(
            cluster,
            {.group = std::move(group), .deadline = deadline, .only_over = std::move(only_over)},
            std::move(offsets)
        );
    CommitIdentity outsider;
    outsider.only_over = std::move(only_over);
    return commit_offsets(
        cluster, std::move(group), std::move(offsets), std::move(outsider), deadline
    );
}

Task<Status> delete_start_offsets(
    ClusterClient& cluster, std::string group, std::vector<std::string> topics, Instant deadline
) {
    kafka::DeleteShareGroupOffsetsRequest request{group, {}};
    for (std::string& topic : topics) request.topics.push_back({std::move(topic)});
    const auto judge = [](const kafka::DeleteShareGroupOffsetsResponse& response) {
        for (const auto& topic : response.responses)
            if (topic.error_code != ErrorCode::kNone) return topic.error_code;
        return response.error_code;
    };
    SEALANE_CO_TRY(
        const auto response,
        co_await send_to_coordinator(
            cluster, {.group = group, .deadline = deadline}, std::move(request), judge
        )
    );
    if (judge(response) == ErrorCode::kNone) co_return Status{};
    co_return fail(
        refusal_of(judge(response), response.error_message, "start offsets of share group " + group)
    );
}

}  // namespace sealane::client
