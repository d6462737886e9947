#include "topology/cli/cluster/disk_requests.hpp"

#include "common/base/text.hpp"
#include "common/kafka/messages/broker_conditions.hpp"
#include "topology/base/response_timeout.hpp"

#include <filesystem>

namespace sealane::topology {

using runtime::Task;

std::map<TopicPartition, std::int64_t> replicas_in_directory(
    const client::LogDirDescription& directory, bool is_future
) {
    std::map<TopicPartition, std::int64_t> sizes;
    for (const auto& topic : directory.topics) {
        for (const auto& one : topic.partitions)
            if (one.is_future_key == is_future)
                sizes[{topic.name, one.partition_index}] = one.partition_size;
    }
    return sizes;
}

Result<std::string> spelling_of_directory(
    BrokerId broker,
    const std::vector<client::LogDirDescription>& directories,
    const std::string& path
) {
    const auto normal = [](const std::filesystem::path& one) {
        return (one / "").lexically_normal();
    };
    std::string known;
    for (const auto& one : directories) {
        if (normal(one.log_dir) == normal(path)) return one.log_dir;
        known += (known.empty() ? "" : ", ") + one.log_dir;
    }
    return fail(
        ErrorCode::kNotFound,
        concat("broker ", broker.value, " has no data directory ", path, "; it has ", known)
    );
}

kafka::AlterReplicaLogDirsRequest request_for_moves(const DiskMoves& moves) {
    kafka::AlterReplicaLogDirsRequest request;
    for (const auto& [id, path] : moves)
        request.dirs.push_back({path, {{id.topic, {id.partition}}}});
    return request;
}

Task<Status> alter_log_dirs(
    ClusterSession& session, BrokerId broker, kafka::AlterReplicaLogDirsRequest request
) {
    SEALANE_CO_TRY(
        const auto response,
        co_await session.cluster.send_to(
            broker,
            client::Lane::kControl,
            std::move(request),
            session.context.world.now() + kDiskRequestTimeout
        )
    );
    if (response.error_code != ErrorCode::kNone)
        co_return fail(response.error_code, response.reason);
    for (const auto& topic : response.results) {
        for (const auto& one : topic.partitions) {
            // A replica that is not on the broker needs no move.
            if (one.error_code == ErrorCode::kNone ||
                one.error_code == ErrorCode::kReplicaNotAvailable)
                continue;
            co_return fail(
                one.error_code,
                concat(
                    topic.topic_name,
                    "-",
                    one.partition_index.value,
                    " is not moved: ",
                    response.reason
                )
            );
        }
    }
    co_return Status{};
}

Task<std::string> obstacle_of_moves(ClusterSession& session, BrokerId broker) {
    client::ClusterAdmin admin(session.cluster);
    const auto conditions =
        co_await admin.conditions(broker, session.context.world.now() + ResponseTimeout(3s));
    if (!conditions) co_return "";
    for (const client::BrokerCondition& one : *conditions)
        if (one.kind == kafka::condition::kDiskMoveBlocked) co_return " (" + one.message + ")";
    co_return "";
}

}  // namespace sealane::topology
