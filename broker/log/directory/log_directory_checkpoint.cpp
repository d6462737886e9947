// Recovery points of all logs in one file (Kafka's recovery-point-offset-checkpoint: one sync for
// ten thousand partitions), and the clean stop note.

#include "broker/log/directory/log_directory_inner.hpp"
#include "common/runtime/on_shard.hpp"

#include <algorithm>
#include <ranges>
#include <vector>

namespace sealane::broker {

using runtime::Task;

namespace {
// Fewer bytes are read again sooner than snapshots are written and read.
constexpr std::uint64_t kWorthSnapshots = 64U << 10U;
constexpr std::ptrdiff_t kFewLogs = 64;
}  // namespace

Task<void> LogDirectory::Inner::let_shards_run() {
    if (logs.size() >= kManyLogs) co_await world.waits().give_way();
}

Task<Status> LogDirectory::Inner::add_raised(
    const OffsetCheckpoint& entries, OffsetCheckpoint& known, RaisedOffsets& raised
) {
    const auto add = [&] { return raised.add(entries); };
    SEALANE_CO_CHECK(co_await runtime::on_shard(world, runtime::kFirstShard, add));
    for (const auto& [partition, offset] : entries) known[partition] = offset;
    co_return Status{};
}

Task<Status> LogDirectory::Inner::store_offsets(
    OffsetCheckpoint next,
    OffsetCheckpoint& known,
    RaisedOffsets& raised,
    RaisedOffsets::Write write_whole
) {
    const auto entries = raised_entries(known, next);
    if (entries && entries->empty() && (!closed || raised.empty())) co_return Status{};
    if (entries && can_add(raised, *entries))
        co_return co_await add_raised(*entries, known, raised);
    const auto replace = [&] { return raised.replace(next, std::move(write_whole)); };
    SEALANE_CO_CHECK(co_await runtime::on_shard(world, runtime::kFirstShard, replace));
    known = std::move(next);
    co_return Status{};
}

Task<Status> LogDirectory::Inner::write_offsets(
    std::string_view name, OffsetCheckpoint next, OffsetCheckpoint& known, RaisedOffsets* raised
) {
    const auto write_whole = [&](const std::string& text) {
        return runtime::write_file_atomically(
            world.files(), path(name), BufferSlice::copy_of(text)
        );
    };
    if (raised != nullptr)
        co_return co_await store_offsets(std::move(next), known, *raised, write_whole);
    if (next == known) co_return Status{};
    const auto write = [&] { return write_whole(encode_offset_checkpoint(next)); };
    SEALANE_CO_CHECK(co_await runtime::on_shard(world, runtime::kFirstShard, write));
    known = std::move(next);
    co_return Status{};
}

Task<Status> LogDirectory::Inner::read_offsets(
    std::string_view name, OffsetCheckpoint& into, RaisedOffsets* raised
) {
    const auto bytes = co_await runtime::read_file(world.files(), path(name), kMaxTextFile);
    const Result<std::string> text =
        bytes ? Result<std::string>(bytes->text()) : fail(bytes.error());
    co_return co_await adopt_offsets(name, text, into, raised);
}

Task<Status> LogDirectory::Inner::adopt_offsets(
    std::string_view name,
    const Result<std::string>& text,
    OffsetCheckpoint& into,
    RaisedOffsets* raised
) {
    const bool is_absent = !text && text.error().code() == ErrorCode::kNotFound;
    if (!text && !is_absent && text.error().code() != ErrorCode::kCorrupt)
        co_return fail(text.error());
    auto decoded = text ? decode_offset_checkpoint(*text) : fail(text.error());
    const std::string_view intact = decoded ? std::string_view(*text) : "";
    if (decoded) {
        into = *std::move(decoded);
    } else if (!is_absent) {
        log.warning("ignoring a damaged file", {{"file", path(name)}, {"cause", decoded.error()}});
    }
    if (raised != nullptr) SEALANE_CO_CHECK(co_await raised->read(intact, into));
    co_return Status{};
}

Task<Status> LogDirectory::Inner::write_checkpoint(OffsetCheckpoint points) {
    SEALANE_CO_CHECK(co_await write_offsets(
        kRecoveryPointsFile, std::move(points), recovery_points, &raised_points
    ));
    co_await let_shards_run();
    co_return co_await write_identities();
}

Task<Status> LogDirectory::Inner::write_high_watermarks() {
    if (!current_high_watermarks) co_return Status{};
    co_await let_shards_run();
    OffsetCheckpoint marks = current_high_watermarks();
    // A partition that is not loaded yet keeps what the file had. The offset -1 removes an entry.
    if (marks != high_watermarks) marks.insert(high_watermarks.begin(), high_watermarks.end());
    std::erase_if(marks, [](const auto& mark) { return mark.second == kNoOffset; });
    co_return co_await store_high_watermarks(std::move(marks));
}

Task<Status> LogDirectory::Inner::store_high_watermarks(OffsetCheckpoint marks) {
    return write_offsets(
        kHighWatermarksFile, std::move(marks), high_watermarks, &raised_high_watermarks
    );
}

Task<Status> LogDirectory::Inner::add_high_watermark(TopicPartition partition, Offset committed) {
    OffsetCheckpoint marks = high_watermarks;
    marks[std::move(partition)] = committed;
    return store_high_watermarks(std::move(marks));
}

// A hint only: leaders find the high watermark again.
Task<Status> LogDirectory::Inner::read_high_watermarks() {
    return read_offsets(kHighWatermarksFile, high_watermarks, &raised_high_watermarks);
}

// The promise about their records goes: a log that is made again under such a name is empty.
Task<Status> LogDirectory::Inner::forget(std::vector<TopicPartition> partitions) {
    disk.note_durable_change();
    OffsetCheckpoint marks = high_watermarks;
    OffsetCheckpoint points = recovery_points;
    for (const TopicPartition& partition : partitions) {
        prepared_points.erase(partition);
        marks.erase(partition);
        identities.erase(partition);
        points.erase(partition);
    }
    SEALANE_CO_CHECK(co_await store_high_watermarks(std::move(marks)));
    SEALANE_CO_CHECK(co_await write_promises());
    co_return co_await write_checkpoint(std::move(points));
}

std::vector<TopicPartition> LogDirectory::Inner::furthest_behind(
    const std::function<std::uint64_t(const PartitionLog&)>& bytes_of
) const {
    std::vector<std::pair<std::uint64_t, TopicPartition>> behind;
    for (const auto& [partition, partition_log] : logs) {
        const std::uint64_t bytes = bytes_of(*partition_log);
        if (bytes > 0) behind.emplace_back(bytes, partition);
    }
    std::ranges::sort(behind, std::ranges::greater{});
    std::vector<TopicPartition> first;
    for (auto& [bytes, partition] : behind | std::views::take(kFewLogs))
        first.push_back(std::move(partition));
    return first;
}

Task<void> LogDirectory::Inner::snapshot_slow_logs() {
    co_await let_shards_run();
    const auto bytes_if_due = [this](const PartitionLog& one) -> std::uint64_t {
        const SnapshotFacts last = one.snapshot_facts();
        return snapshot_need(limits(), last) == SnapshotNeed::kNone ? 0 : last.bytes_above;
    };
    for (const TopicPartition& partition : furthest_behind(bytes_if_due)) {
        const auto turn = co_await turns.take();
        const auto found = logs.find(partition);
        if (found != logs.end()) co_await found->second->snapshot();
    }
}

Task<void> LogDirectory::Inner::prepare_point(TopicPartition partition) {
    const auto found = logs.find(partition);
    // Closing does the same, and faster.
    if (found == logs.end() || closed || tasks.stopping()) co_return;
    if (const auto point = co_await found->second->prepare_checkpoint())
        prepared_points[partition] = *point;
}

Task<Status> LogDirectory::Inner::checkpoint_fast_logs() {
    is_asked = false;
    const auto bytes_if_due = [this](const PartitionLog& one) -> std::uint64_t {
        const std::uint64_t bytes = one.needs_checkpoint() ? one.bytes_above_checkpoint() : 0;
        return checkpoint_need(limits(), bytes) == CheckpointNeed::kInTurn ? 0 : bytes;
    };
    for (const TopicPartition& partition : furthest_behind(bytes_if_due)) {
        const auto turn = co_await turns.take();
        co_await prepare_point(partition);
    }
    co_return co_await write_points();
}

// Each costs syncs, and thousands of them take minutes: logs are made and removed in between, and
// those that grow fast do not wait for the end.
Task<Status> LogDirectory::Inner::prepare_one_by_one(
    std::vector<TopicPartition> due, Duration spread
) {
    const Duration pause = checkpoint_pause(due.size(), spread);
    const Duration interval = config.checkpoint_interval;
    Instant written = world.now();
    for (const TopicPartition& partition : due) {
        if (pause > Duration::zero() && !co_await tasks.sleep(pause)) break;
        if (interval > Duration::zero() && world.now() - written >= interval) {
            co_await snapshot_slow_logs();
            SEALANE_CO_CHECK(co_await checkpoint_fast_logs());
            written = world.now();
        } else if (is_asked) {
            SEALANE_CO_CHECK(co_await checkpoint_fast_logs());
        }
        const auto turn = co_await turns.take();
        co_await prepare_point(partition);
    }
    co_return Status{};
}

Task<Status> LogDirectory::Inner::checkpoint(Duration spread) {
    const auto one_at_a_time = co_await checkpoint_turns.take();
    std::vector<TopicPartition> due;
    for (const auto& [partition, partition_log] : logs) {
        if (partition_log->needs_checkpoint()) due.push_back(partition);
    }
    SEALANE_CO_CHECK(co_await prepare_one_by_one(std::move(due), spread));
    co_await let_shards_run();
    co_return co_await write_points();
}

Task<Status> LogDirectory::Inner::write_points() {
    const auto turn = co_await turns.take();
    if (closed) co_return fail(Error::stopped());
    const std::uint64_t changes = disk.durable_changes();
    if (prepared_points.empty() && checkpointed_changes == changes)
        co_return co_await write_high_watermarks();
    checkpointed_changes.reset();
    OffsetCheckpoint points = prepared_points;
    // Offline or unchanged: what was promised stays promised.
    for (const auto& known : recovery_points) {
        if (logs.contains(known.first) || failed.contains(known.first)) points.insert(known);
    }
    SEALANE_CO_CHECK(co_await write_checkpoint(std::move(points)));
    prepared_points.clear();
    if (config.promise_interval > Duration::zero()) SEALANE_CO_CHECK(co_await write_promises());
    co_await let_shards_run();
    if (tasks.stopping()) co_return Status{};  // not every point was prepared
    for (const auto& [partition, partition_log] : logs) {
        SEALANE_CO_CHECK(co_await partition_log->note_checkpointed());
    }
    checkpointed_changes = changes;
    co_return co_await write_high_watermarks();
}

Task<void> LogDirectory::Inner::keep_checkpointing() {
    // A full disk: the old checkpoint stays true, a restart scans more.
    const auto note = [this](const Status& done) {
        if (done) return;
        ++checkpoint_failures;
        log.warning("no checkpoint", {{"directory", config.path}, {"cause", done.error()}});
    };
    tasks.on_stop([this] { asked.notify_all(); });
    Instant next = world.now() + config.checkpoint_interval;
    while (!tasks.stopping()) {
        if (world.now() >= next) {
            note(co_await checkpoint(config.checkpoint_interval));
            co_await snapshot_slow_logs();
            co_await set_aside.forget_removed();
            co_await remove_due(world.now());
            next = world.now() + config.checkpoint_interval;
        } else if (is_asked) {
            note(co_await checkpoint_fast_logs());
        } else {
            (void)co_await asked.wait_until(next);
        }
    }
}

Task<void> LogDirectory::Inner::close_one(TopicPartition partition, Closing& closing) {
    PartitionLog& partition_log = *logs.at(partition);
    const auto done = co_await partition_log.close(logs.size() >= kManyLogs ? kWorthSnapshots : 0);
    if (done) {
        closing.points.emplace(partition, partition_log.trusted_end());
        co_return;
    }
    const auto known = recovery_points.find(partition);
    if (known != recovery_points.end()) closing.points.insert(*known);
    if (closing.result) closing.result = fail(done.error().in(partition.to_string()));
}

Task<Status> LogDirectory::Inner::close_all() {
    Closing closing;
    std::vector<TopicPartition> all;
    for (const auto& [partition, partition_log] : logs) all.push_back(partition);
    co_await for_all_logs(std::move(all), [this, &closing](TopicPartition partition) {
        return close_one(std::move(partition), closing);
    });
    for (const auto& [partition, cause] : failed) {
        const auto known = recovery_points.find(partition);
        if (known != recovery_points.end()) closing.points.insert(*known);
        if (closing.result) closing.result = fail(cause);
    }
    Status emptied = co_await journal.close();
    if (emptied && identity.has_journal && config.directory_count == 1)
        emptied = co_await note_journal(false);
    if (closing.result) closing.result = emptied;
    SEALANE_CO_CHECK(co_await write_checkpoint(std::move(closing.points)));
    (void)co_await store_promises(promises);  // after a failure, the recovery points hold as much
    if (const auto kept = co_await write_high_watermarks(); !kept && closing.result) {
        closing.result = kept;
    }
    // Without the note every log is checked at the next start: right when one did not close.
    if (!closing.result) co_return closing.result;
    co_return co_await runtime::write_file_atomically(
        world.files(),
        path(kCleanStopFile),
        BufferSlice::copy_of(as_bytes(encode_clean_stop(broker_epoch, identity.directory_id)))
    );
}

}  // namespace sealane::broker
