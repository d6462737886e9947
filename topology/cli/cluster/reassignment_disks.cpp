#include "topology/cli/cluster/reassignment_disks.hpp"

#include "common/base/text.hpp"
#include "topology/base/response_timeout.hpp"
#include "topology/cli/cluster/disk_requests.hpp"

namespace sealane::topology {

using runtime::Task;

namespace {

DiskMoves directories_of_replicas(
    const std::vector<client::LogDirDescription>& directories, bool is_future
) {
    DiskMoves paths;
    for (const auto& one : directories)
        for (const auto& [id, bytes] : replicas_in_directory(one, is_future))
            paths[id] = one.log_dir;
    return paths;
}

Status add_directory_changes(
    DirectoryChanges& changes,
    BrokerId broker,
    const std::vector<client::LogDirDescription>& directories,
    const DiskMoves& wanted
) {
    DiskMoves current = directories_of_replicas(directories, false);
    DiskMoves arriving = directories_of_replicas(directories, true);
    for (const auto& [id, named] : wanted) {
        SEALANE_TRY(const std::string path, spelling_of_directory(broker, directories, named));
        // A broker with one directory has no choice, and may be too old for the request.
        if (directories.size() == 1 || (current[id] == path && !arriving.contains(id))) continue;
        changes.to[broker][id] = path;
        if (!current[id].empty()) changes.from[broker][id] = current[id];
        if (arriving[id] != path) changes.unrequested[broker][id] = path;
    }
    return {};
}

}  // namespace

std::set<TopicPartition> DirectoryChanges::partitions() const {
    std::set<TopicPartition> all;
    for (const auto& [broker, moves] : to)
        for (const auto& [id, path] : moves) all.insert(id);
    return all;
}

Task<Result<DirectoryChanges>> read_directory_changes(
    ClusterSession& session, const ReplicaDirectories& wanted
) {
    client::ClusterAdmin admin(session.cluster);
    DirectoryChanges changes;
    for (const auto& [broker, moves] : wanted) {
        const auto directories =
            co_await admin.log_dirs(broker, session.context.world.now() + kDiskRequestTimeout);
        if (!directories)
            co_return fail(directories.error().in(concat(
                "the plan names log_dirs of broker ", broker.value, "; rerun when it responds"
            )));
        SEALANE_CO_CHECK(add_directory_changes(changes, broker, *directories, moves));
    }
    co_return changes;
}

Task<Result<ReplicaDirectories>> read_moving_replicas(ClusterSession& session) {
    client::ClusterAdmin admin(session.cluster);
    SEALANE_CO_TRY(const auto cluster, co_await admin.describe(session.deadline));
    ReplicaDirectories moving;
    for (const auto& broker : cluster.brokers) {
        if (broker.is_fenced) continue;
        const auto directories = co_await admin.log_dirs(
            broker.broker_id, session.context.world.now() + ResponseTimeout(3s)
        );
        if (!directories) {
            note(concat(
                "warning: moves between the disks of broker ",
                broker.broker_id.value,
                " are left out: ",
                directories.error().to_string()
            ));
            continue;
        }
        const DiskMoves arriving = directories_of_replicas(*directories, true);
        for (const auto& [id, path] : directories_of_replicas(*directories, false))
            if (arriving.contains(id)) moving[broker.broker_id][id] = path;
    }
    co_return moving;
}

Task<Status> request_directories(ClusterSession& session, const ReplicaDirectories& wanted) {
    for (const auto& [broker, moves] : wanted)
        SEALANE_CO_CHECK(co_await alter_log_dirs(session, broker, request_for_moves(moves)));
    co_return Status{};
}

Task<Status> await_directories(
    ClusterSession& session, const ReplicaDirectories& wanted, Progress& progress, Instant deadline
) {
    runtime::World& world = session.context.world;
    for (bool is_first = true;; is_first = false) {
        SEALANE_CO_TRY(
            const DirectoryChanges left, co_await read_directory_changes(session, wanted)
        );
        if (left.to.empty()) co_return Status{};
        if (!is_first && !left.unrequested.empty()) {
            const auto& [broker, moves] = *left.unrequested.begin();
            co_return fail(
                ErrorCode::kKafkaStorageError,
                concat(
                    "broker ",
                    broker.value,
                    " is no longer moving ",
                    moves.begin()->first.to_string(),
                    " to ",
                    moves.begin()->second,
                    "; see sealane status, and rerun the command"
                )
            );
        }
        // A broker that has restarted has forgotten the directories of the replicas that it lacked.
        SEALANE_CO_CHECK(co_await request_directories(session, left.unrequested));
        const std::string text = concat(
            left.partitions().size(),
            " partition(s) are still moving between disks",
            co_await obstacle_of_moves(session, left.to.begin()->first)
        );
        const bool is_interrupted = session.context.interrupted();
        if (is_interrupted || world.now() >= deadline)
            co_return fail(
                is_interrupted ? ErrorCode::kStopped : ErrorCode::kDeadlineExceeded,
                text + ", and the brokers continue by themselves; rerun the command to watch"
            );
        progress.update(text);
        co_await world.sleep(500ms);
    }
}

}  // namespace sealane::topology
