#include "common/backup/restore_mark.hpp"

#include "common/backup/restore_target.hpp"
#include "common/client/admin.hpp"
#include "common/client/admin_request.hpp"
#include "common/client/topic_settings.hpp"
#include "common/kafka/messages/list_offsets.hpp"

namespace sealane::backup {

using client::ClusterClient;
using runtime::Task;

namespace {

// With this replica ID, ListOffsets returns a replica's log end instead of the high watermark.
constexpr BrokerId kDebuggingReplicaId{-2};

Task<Status> wait_for_restore_mark(
    ClusterClient& target, BrokerId broker, std::string topic, Instant deadline
) {
    kafka::DescribeConfigsRequest request;
    auto& resource = request.resources.emplace_back();
    resource.resource_type = static_cast<std::int8_t>(client::ConfigResource::Type::kTopic);
    resource.resource_name = topic;
    resource.configuration_keys = std::vector{std::string(kafka::kUnfinishedRestore)};
    const auto has_mark = [&topic](const kafka::DescribeConfigsResponse& response) -> Status {
        for (const auto& result : response.results) {
            if (result.error_code != ErrorCode::kNone) continue;
            if (result.configs.empty())
                return fail(
                    ErrorCode::kUnsupportedVersion,
                    "a broker is too old to replace " + topic + "; upgrade it, or delete the topic"
                );
            if (result.configs.front().value == kafka::kRestoreAtSameOffsets) return {};
        }
        return fail(ErrorCode::kLeaderNotAvailable, "a broker still accepts records for " + topic);
    };
    SEALANE_CO_CHECK(co_await client::ask(target, broker, std::move(request), has_mark, deadline));
    co_return Status{};
}

// A record with acks=1 is acknowledged before it is below the high watermark.
Task<Status> check_replicas_are_empty(
    ClusterClient& target, BrokerId broker, const client::TopicInfo& topic, Instant deadline
) {
    kafka::ListOffsetsRequest request;
    request.replica_id = kDebuggingReplicaId;
    auto& asked = request.topics.emplace_back();
    asked.name = topic.name;
    for (const client::PartitionInfo& partition : topic.partitions) {
        if (std::ranges::count(partition.replicas, broker) == 0) continue;
        auto& one = asked.partitions.emplace_back();
        one.partition_index = partition.id;
        one.timestamp = kafka::kLatestTimestamp;
    }
    const auto is_empty = [](const kafka::ListOffsetsResponse& response) -> Status {
        for (const auto& listed : response.topics)
            for (const auto& partition : listed.partitions) {
                if (partition.error_code != ErrorCode::kNone)
                    return fail(partition.error_code, "list the offsets of " + listed.name);
                if (partition.offset > Offset(0)) return fail(has_got_records(listed.name));
            }
        return {};
    };
    SEALANE_CO_CHECK(co_await client::ask(target, broker, std::move(request), is_empty, deadline));
    co_return Status{};
}

}  // namespace

Task<Result<bool>> set_restore_mark(
    ClusterClient& target, std::string topic, std::optional<std::string> value, Instant deadline
) {
    using enum client::ConfigChange::Operation;
    const client::ConfigChange change{
        std::string(kafka::kUnfinishedRestore), value ? kSet : kDelete, value
    };
    const Status changed =
        co_await client::Admin(target).alter_configs({.name = topic}, {change}, deadline);
    if (changed) co_return true;
    if (!client::refuses_settings(changed.error().code())) co_return fail(changed.error());
    SEALANE_CO_TRY(const auto marked, co_await incomplete_topics(target, {topic}, deadline));
    if (marked.empty()) co_return false;
    co_return fail(changed.error());
}

Task<Status> close_empty_topic(ClusterClient& target, std::string topic, Instant deadline) {
    SEALANE_CO_TRY(
        const bool is_marked,
        co_await set_restore_mark(
            target, topic, std::string(kafka::kRestoreAtSameOffsets), deadline
        )
    );
    if (!is_marked)
        co_return fail(
            ErrorCode::kUnsupportedVersion,
            "the brokers cannot replace " + topic + "; upgrade them, or delete the topic"
        );
    SEALANE_CO_TRY(const client::TopicInfo info, co_await target.topic(topic, deadline));
    const std::vector<BrokerId> brokers = target.metadata().broker_ids();
    for (const BrokerId broker : brokers) {
        SEALANE_CO_CHECK(co_await wait_for_restore_mark(target, broker, topic, deadline));
        SEALANE_CO_CHECK(co_await check_replicas_are_empty(target, broker, info, deadline));
    }
    co_return Status{};
}

Error has_got_records(const std::string& topic) {
    return Error(
        ErrorCode::kTopicAlreadyExists,
        topic + " has got records since the plan was made; rerun the command"
    );
}

}  // namespace sealane::backup
