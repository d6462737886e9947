// A data directory's side of a move between disks. broker/disks/README.md has the steps.

#include "broker/log/directory/log_directory_inner.hpp"
#include "broker/log/segment/segment_name.hpp"

namespace sealane::broker {

using runtime::Task;

namespace {
constexpr std::string_view kFutureDirectory = "future";
}  // namespace

std::string LogDirectory::future_path(const TopicPartition& partition) const {
    return inner_->path(kFutureDirectory) + "/" + partition.to_string();
}

Task<std::vector<TopicPartition>> LogDirectory::find_future_logs() {
    std::vector<TopicPartition> found;
    const auto entries = co_await inner_->world.files().list(inner_->path(kFutureDirectory));
    if (!entries) co_return found;
    for (const auto& entry : *entries) {
        if (auto partition = parse_partition_directory(entry.name))
            found.push_back(*std::move(partition));
    }
    // adopt() names a log in the checkpoints before it renames the copy.
    std::vector<TopicPartition> unadopted = found;
    std::erase_if(unadopted, [this](const TopicPartition& one) { return !is_missing(one); });
    (void)co_await remove_all(std::move(unadopted));
    co_return found;
}

Task<Result<Offset>> LogDirectory::unload_for_move(TopicPartition partition) {
    Inner& in = *inner_;
    const auto turn = co_await in.turns.take();
    if (in.closed || !in.logs.contains(partition)) co_return fail(Error::stopped());
    const auto open = in.logs.extract(partition);
    in.prepared_points.erase(partition);
    in.failed.insert_or_assign(partition, Error(ErrorCode::kBusy, "moving to another disk"));
    SEALANE_CO_CHECK(co_await open.mapped()->close());
    co_return open.mapped()->end_offset();
}

Task<Result<PartitionLog*>> LogDirectory::adopt(
    TopicPartition partition, LogSettings settings, Offset end, std::optional<Offset> committed
) {
    Inner& in = *inner_;
    auto& fs = in.world.files();
    const auto turn = co_await in.turns.take();
    if (in.closed) co_return fail(Error::stopped());
    if (holds(partition)) co_return fail(ErrorCode::kAlreadyExists, partition.to_string());
    SEALANE_CO_CHECK(co_await in.clear_name(partition));
    in.failed.emplace(partition, Error(ErrorCode::kBusy, "moving from another disk"));
    // With its recovery point, the log is not read again after a crash.
    OffsetCheckpoint points = in.recovery_points;
    points[partition] = end;
    SEALANE_CO_CHECK(co_await in.write_checkpoint(std::move(points)));
    if (committed) SEALANE_CO_CHECK(co_await in.add_high_watermark(partition, *committed));
    LogOpening opening = in.opening_of(partition, std::move(settings));
    opening.clean_stop = true;
    SEALANE_CO_CHECK(co_await fs.rename(future_path(partition), opening.directory));
    SEALANE_CO_CHECK(co_await fs.sync_directory(in.config.path));
    SEALANE_CO_CHECK(co_await fs.sync_directory(in.path(kFutureDirectory)));
    SEALANE_CO_TRY(auto log, co_await in.open_log(std::move(opening)));
    PartitionLog* const opened = log.get();
    in.failed.erase(partition);
    in.logs.emplace(std::move(partition), std::move(log));
    in.disk.note_durable_change();
    if (opened->offline_cause()) co_return fail(*opened->offline_cause());
    if (opened->end_offset() != end || opened->lacks_first_segments())
        co_return fail(ErrorCode::kCorrupt, opened->directory() + " lacks records of its original");
    co_return opened;
}

}  // namespace sealane::broker
