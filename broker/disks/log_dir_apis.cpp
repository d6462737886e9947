#include "broker/disks/log_dir_apis.hpp"

#include "broker/api/registry.hpp"
#include "broker/log/directory/disk_space.hpp"
#include "common/kafka/messages/broker_conditions.hpp"
#include "common/kafka/messages/log_dirs.hpp"

#include <set>

namespace sealane::broker {

using kafka::AlterReplicaLogDirsRequest;
using kafka::AlterReplicaLogDirsResponse;
using kafka::DescribeLogDirsRequest;
using kafka::DescribeLogDirsResponse;
using runtime::Task;

namespace {

DescribeLogDirsResponse::DescribeLogDirsPartition current_row(const Partition& partition) {
    DescribeLogDirsResponse::DescribeLogDirsPartition row{
        partition.id().partition, static_cast<std::int64_t>(partition.log().size_bytes())
    };
    if (const PartitionTier* tier = partition.tier()) {
        row.tiered_bytes = tier->extent().bytes;
        row.local_start = partition.local_start().offset;
    }
    return row;
}

// A copy has no offsets, so its lag is estimated from its bytes.
DescribeLogDirsResponse::DescribeLogDirsPartition future_row(
    const Partition& partition, const ReplicaMoves::Move& move
) {
    const std::uint64_t size = partition.log().size_bytes();
    const std::uint64_t copied = std::min(size, move.copied_bytes);
    const double left =
        size == 0 ? 0 : static_cast<double>(size - copied) / static_cast<double>(size);
    const auto offsets = static_cast<double>(partition.log_end() - partition.local_start().offset);
    return {
        partition.id().partition,
        static_cast<std::int64_t>(copied),
        static_cast<std::int64_t>(left * offsets),
        true
    };
}

void list_replicas(
    DescribeLogDirsResponse::DescribeLogDirsResult& result,
    const LogDirectory& directory,
    const std::vector<TopicPartition>& wanted,
    PartitionTable& table,
    const ReplicaMoves& moves
) {
    for (const TopicPartition& id : wanted) {
        const Replica* replica = table.replica(id);
        if (replica == nullptr) continue;
        const PartitionPtr partition = replica->partition();
        const auto move = moves.all().find(id);
        const bool is_moving = move != moves.all().end();
        const bool is_here = replica->directory == &directory;
        if (!is_here && (!is_moving || move->second->to != &directory)) continue;
        // One of several disks must not seem empty because a log is closed.
        if (partition == nullptr && !table.store().has_several()) continue;
        if (result.topics.empty() || result.topics.back().name != id.topic)
            result.topics.emplace_back().name = id.topic;
        auto& rows = result.topics.back().partitions;
        if (partition == nullptr) {
            rows.push_back(
                {id.partition,
                 is_moving ? static_cast<std::int64_t>(move->second->copied_bytes) : 0,
                 0,
                 !is_here}
            );
        } else if (is_here) {
            rows.push_back(current_row(*partition));
        } else {
            rows.push_back(future_row(*partition, *move->second));
        }
    }
}

std::vector<TopicPartition> wanted_partitions(
    const DescribeLogDirsRequest& request, const PartitionTable& table
) {
    std::set<TopicPartition> wanted;
    if (request.topics) {
        for (const auto& topic : *request.topics)
            for (const PartitionId partition : topic.partitions)
                wanted.insert({topic.topic, partition});
    } else {
        for (const auto& [id, replica] : table.replicas()) wanted.insert(wanted.end(), id);
    }
    return {wanted.begin(), wanted.end()};
}

Task<Reply<DescribeLogDirsResponse>> describe_log_dirs(
    Services& services, Disks& disks, DescribeLogDirsRequest request
) {
    DescribeLogDirsResponse response;
    for (auto& one : services.conditions()) {
        const bool is_warning = kafka::condition::is_sent_as_warning(one.kind);
        (is_warning ? response.warnings : response.conditions).push_back(std::move(one));
    }
    // A health check asks for no partitions, and must not wait for a disk that may be stalled. It
    // gets the last observation.
    const LogStore& store = services.partitions.store();
    if (!request.topics || !request.topics->empty()) {
        for (LogDirectory* directory : store.online()) co_await directory->disk().observe();
    }
    const auto wanted = wanted_partitions(request, services.partitions);
    for (LogDirectory* directory : store.all()) {
        // A metadata.log.dir has only the metadata log, unless it was in log.dirs before.
        if (!directory->config().takes_replicas && directory->log_count() == 1) continue;
        auto& result = response.results.emplace_back();
        result.log_dir = directory->path();
        result.is_cordoned = services.config.disks.is_cordoned(directory->path());
        if (directory->offline_cause()) {
            result.error_code = ErrorCode::kKafkaStorageError;
            continue;
        }
        if (const DiskFacts& facts = directory->disk().budget().facts(); facts.total_bytes != 0) {
            result.total_bytes = static_cast<std::int64_t>(facts.total_bytes);
            result.usable_bytes = static_cast<std::int64_t>(facts.free_bytes);
        }
        list_replicas(result, *directory, wanted, services.partitions, disks.moves());
    }
    co_return response;
}

Task<Status> request_move(Disks& disks, TopicPartition id, std::string path) {
    SEALANE_CO_TRY(LogDirectory* const to, disks.find(path));
    if (to->offline_cause()) co_return fail(ErrorCode::kKafkaStorageError, path + " is offline");
    co_return co_await disks.moves().request(std::move(id), *to);
}

Task<Status> give_up_directory(Disks& disks, const AlterReplicaLogDirsRequest& request) {
    if (request.is_replaced) {
        const auto bytes =
            static_cast<std::uint64_t>(std::max<std::int64_t>(request.lost_bytes, 0));
        co_return co_await disks.replace(request.lost_dir, {bytes, request.may_share_disk});
    }
    Disks::Destinations destinations;
    for (const auto& directory : request.dirs) {
        SEALANE_CO_TRY(LogDirectory* const to, disks.find(directory.path));
        for (const auto& topic : directory.topics)
            for (const PartitionId index : topic.partitions) destinations[{topic.name, index}] = to;
    }
    co_return co_await disks.abandon(request.lost_dir, std::move(destinations));
}

ErrorCode note_outcome(AlterReplicaLogDirsResponse& response, const Status& done) {
    if (done) return ErrorCode::kNone;
    if (response.reason.empty()) response.reason = done.error().detail();
    switch (const ErrorCode code = done.error().code()) {
        case ErrorCode::kLogDirNotFound:
        case ErrorCode::kReplicaNotAvailable:
        case ErrorCode::kInvalidReplicaAssignment:
        case ErrorCode::kInvalidRequest:
            return code;
        default:
            return ErrorCode::kKafkaStorageError;
    }
}

Task<Reply<AlterReplicaLogDirsResponse>> alter_replica_log_dirs(
    Disks& disks, AlterReplicaLogDirsRequest request
) {
    AlterReplicaLogDirsResponse response;
    if (!request.lost_dir.empty()) {
        response.error_code = note_outcome(response, co_await give_up_directory(disks, request));
        co_return response;
    }
    for (const auto& directory : request.dirs) {
        for (const auto& topic : directory.topics) {
            response.results.push_back({topic.name, {}});
            for (const PartitionId index : topic.partitions) {
                const Status done =
                    co_await request_move(disks, {topic.name, index}, directory.path);
                response.results.back().partitions.push_back({index, note_outcome(response, done)});
            }
        }
    }
    co_return response;
}

}  // namespace

void register_log_dir_apis(ApiRegistry& registry, Services& services, Disks& disks) {
    registry.add<DescribeLogDirsRequest>(
        {0, 5},
        [&services, &disks](RequestContext, DescribeLogDirsRequest request) {
            return describe_log_dirs(services, disks, std::move(request));
        }
    );
    registry.add<AlterReplicaLogDirsRequest>(
        {0, 2},
        [&disks](RequestContext, AlterReplicaLogDirsRequest request) {
            return alter_replica_log_dirs(disks, std::move(request));
        }
    );
}

}  // namespace sealane::broker
