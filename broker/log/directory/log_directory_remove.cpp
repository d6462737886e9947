// Logs that go: deleted ones in two steps, damaged ones aside.

#include "broker/log/directory/log_directory_inner.hpp"
#include "broker/log/segment/segment_name.hpp"
#include "common/runtime/at_once.hpp"
#include "common/runtime/resources.hpp"

#include <algorithm>
#include <vector>

namespace sealane::broker {

using runtime::Task;

Task<std::map<TopicPartition, Error>> LogDirectory::remove_all(
    std::vector<TopicPartition> partitions
) {
    Inner& in = *inner_;
    std::map<TopicPartition, Error> left;
    if (partitions.empty()) co_return left;
    const auto turn = co_await in.turns.take();
    std::map<TopicPartition, std::unique_ptr<PartitionLog>> going;
    std::vector<TopicPartition> found;
    for (TopicPartition& partition : partitions) {
        if (going.insert(in.logs.extract(partition)).inserted) {
            found.push_back(std::move(partition));
        } else if (in.failed.erase(partition) != 0) {
            in.to_remove.emplace(std::move(partition), Duration::zero());
        } else {
            left.emplace(
                partition, Error(ErrorCode::kUnknownTopicOrPartition, partition.to_string())
            );
        }
    }
    const auto close = [&in, &going](TopicPartition partition) -> Task<void> {
        constexpr std::uint64_t kNoSnapshots = UINT64_MAX;
        // Its last sync may fail: it is going away all the same.
        if (const auto closed = co_await going.at(partition)->close(kNoSnapshots); !closed) {
            in.log.warning(
                "a log that is deleted did not close",
                {{"partition", partition.to_string()}, {"cause", closed.error()}}
            );
        }
    };
    co_await runtime::for_each_at_once<TopicPartition>(
        in.world, found, close, std::max<std::size_t>(in.config.open_parallelism, 1)
    );
    for (const auto& [partition, log] : going)
        in.to_remove[partition] = std::chrono::milliseconds(log->config().file_delete_delay_ms);
    if (const Status done = co_await in.finish_removals(); !done) {
        for (const auto& [partition, delay] : in.to_remove) left.emplace(partition, done.error());
    }
    co_return left;
}

Task<Status> LogDirectory::Inner::finish_removals() {
    if (to_remove.empty()) co_return Status{};
    auto& fs = world.files();
    std::vector<TopicPartition> partitions;
    for (const auto& [partition, delay] : to_remove) partitions.push_back(partition);
    // Without space the checkpoints keep naming these logs, until clear_name() or the next one.
    const Status forgotten = co_await forget(partitions);
    if (!forgotten && forgotten.error().code() != ErrorCode::kNoSpace) co_return forgotten;
    std::vector<DeletedDirectory> renamed;
    Status done;
    for (const auto& [partition, delay] : to_remove) {
        const std::string target =
            path(retired_directory_name(partition, world.random_uuid(), kDeletedDirectorySuffix));
        if (const Status aside = co_await fs.rename(path(partition.to_string()), target)) {
            renamed.push_back({target, world.now() + delay});
        } else if (aside.error().code() != ErrorCode::kNotFound) {
            done = fail(aside.error());
        }
    }
    SEALANE_CO_CHECK(co_await fs.sync_directory(config.path));
    for (const TopicPartition& partition : partitions) journal.forget(path(partition.to_string()));
    for (DeletedDirectory& directory : renamed) {
        if (forgotten || !co_await fs.remove_tree(directory.path))
            deleted.push_back(std::move(directory));
    }
    if (done) to_remove.clear();
    co_return done;
}

// A new log must inherit neither the files nor the checkpointed offsets of a deleted one.
Task<Status> LogDirectory::Inner::clear_name(TopicPartition partition) {
    if (to_remove.contains(partition)) SEALANE_CO_CHECK(co_await finish_removals());
    const bool named = recovery_points.contains(partition) || promises.contains(partition) ||
                       high_watermarks.contains(partition) || identities.contains(partition) ||
                       saved_identities.contains(partition);
    if (!named) co_return Status{};
    co_return co_await forget({std::move(partition)});
}

Task<void> LogDirectory::remove_deleted_now() {
    return inner_->remove_due(Instant::never());
}

Task<Result<std::string>> LogDirectory::set_aside(TopicPartition partition, SetAsideReason reason) {
    Inner& in = *inner_;
    const auto turn = co_await in.turns.take();
    if (in.closed) co_return fail(Error::stopped());
    const auto found = in.logs.find(partition);
    if (found == in.logs.end() && !in.failed.contains(partition)) {
        co_return fail(ErrorCode::kUnknownTopicOrPartition, partition.to_string());
    }
    if (found != in.logs.end()) {
        const std::unique_ptr<PartitionLog> log = std::move(found->second);
        in.logs.erase(found);
        (void)co_await log->close();  // it is damaged: it may fail
    }
    // Still failed until it is out of the way: nobody may open it again.
    in.failed.insert_or_assign(partition, Error(ErrorCode::kCorrupt, "being moved aside"));
    // Segments that cannot be written are what is being set aside, but a shortage passes.
    const Status restored = co_await in.journal.restore(in.path(partition.to_string()));
    if (!restored && runtime::is_shortage(restored.error())) co_return fail(restored.error());
    SEALANE_CO_CHECK(co_await in.forget({partition}));
    auto kept = co_await in.set_aside.move_in(partition, std::move(reason));
    if (!kept && kept.error().code() != ErrorCode::kNotFound) co_return kept;
    in.journal.forget(in.path(partition.to_string()));
    in.failed.erase(partition);
    co_return kept.value_or("");
}

Task<void> LogDirectory::Inner::remove_due(Instant now) {
    if (!to_remove.empty()) {
        const auto turn = co_await turns.take();
        if (const Status done = co_await finish_removals(); !done)
            log.warning("cannot remove deleted partitions", {{"cause", done.error()}});
    }
    for (std::size_t i = 0; i < deleted.size();) {
        if (deleted[i].remove_at > now) {
            ++i;
            continue;
        }
        const std::string gone = std::move(deleted[i].path);
        deleted.erase(deleted.begin() + static_cast<std::ptrdiff_t>(i));
        if (const auto removed = co_await world.files().remove_tree(gone); !removed) {
            log.warning("cannot remove", {{"path", gone}, {"cause", removed.error()}});
        }
    }
    std::vector<TopicPartition> due;
    for (const auto& [partition, partition_log] : logs) {
        if (partition_log->has_deleted_files()) due.push_back(partition);
    }
    for (const TopicPartition& partition : due) {
        const auto turn = co_await turns.take();
        const auto found = logs.find(partition);
        if (found == logs.end()) continue;
        if (const auto removed = co_await found->second->remove_deleted_files(now); !removed) {
            log.warning(
                "cannot remove deleted segments",
                {{"partition", partition.to_string()}, {"cause", removed.error()}}
            );
        }
    }
}

}  // namespace sealane::broker
