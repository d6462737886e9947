// One data directory: identity, opening, checkpoints, deletion.

#include "broker/log/directory/log_directory.hpp"

#include "broker/log/checkpoint_text.hpp"
#include "broker/log/directory/log_directory_inner.hpp"
#include "broker/log/directory/upkeep.hpp"
#include "broker/log/log_caches.hpp"
#include "broker/log/repair/log_survey.hpp"
#include "broker/log/segment/segment_name.hpp"

#include <algorithm>

namespace sealane::broker {

using runtime::Task;

LogDirectory::LogDirectory(runtime::World& world, LogDirectoryConfig config, LogCaches& caches)
    : inner_(std::make_unique<Inner>(world, std::move(config), caches)),
      upkeep_(std::make_unique<Upkeep>(world, inner_->config.path)) {}
LogDirectory::~LogDirectory() = default;

Task<Status> LogDirectory::open(LogSettingsOf settings_of) {
    Inner& in = *inner_;
    auto& fs = in.world.files();
    SEALANE_CO_CHECK(co_await fs.make_directories(in.config.path));
    SEALANE_CO_CHECK(co_await in.take_lock());
    co_await in.free_spare_file();
    SEALANE_CO_CHECK(co_await in.check_identity());
    // A version that knows one directory would begin the replicas of the others anew.
    if (in.config.directory_count > 1 && !in.identity.has_journal)
        SEALANE_CO_CHECK(co_await in.note_journal(true));
    SEALANE_CO_CHECK(co_await in.read_checkpoint());
    SEALANE_CO_CHECK(co_await in.open_all(std::move(settings_of)));
    in.disk.note_durable_change();
    in.journal.start();
    if (in.config.checkpoint_interval > Duration::zero()) {
        in.tasks.spawn([&in] { return in.keep_checkpointing(); });
    }
    if (in.config.promise_interval > Duration::zero()) {
        in.tasks.spawn([&in] { return in.keep_promising(); });
    }
    co_return Status{};
}

PartitionLog* LogDirectory::find(const TopicPartition& partition) {
    const auto found = inner_->logs.find(partition);
    return found == inner_->logs.end() ? nullptr : found->second.get();
}

// Logs of many new partitions are made beside each other: their syncs share the disk's.
Task<Result<PartitionLog*>> LogDirectory::create(
    TopicPartition partition, Uuid topic_id, LogSettings settings
) {
    Inner& in = *inner_;
    LogOpening opening;
    {
        const auto turn = co_await in.turns.take();
        if (in.closed) co_return fail(Error::stopped());
        if (const auto found = in.logs.find(partition); found != in.logs.end()) {
            if (found->second->topic_id() == topic_id) co_return found->second.get();
            co_return fail(
                ErrorCode::kAlreadyExists,
                partition.to_string() + " is here with topic id " +
                    found->second->topic_id().to_string()
            );
        }
        if (is_missing(partition)) in.failed.erase(partition);
        if (const auto found = in.failed.find(partition); found != in.failed.end()) {
            co_return fail(found->second);
        }
        if (in.creating.contains(partition)) {
            co_return fail(ErrorCode::kAlreadyExists, partition.to_string() + " is being made");
        }
        SEALANE_CO_CHECK(co_await in.clear_name(partition));
        in.journal.forget(in.path(partition.to_string()));
        opening = in.opening_of(partition, std::move(settings));
        constexpr std::uint64_t kEmptyLogBytes = 16U << 10U;
        if (!in.disk.take_allowance(kEmptyLogBytes))
            SEALANE_CO_CHECK(co_await in.disk.admit(kEmptyLogBytes, opening.reserve_access));
        in.creating.insert(partition);
        opening.topic_id = topic_id;
        opening.clean_stop = false;
        opening.recovery_point = opening.promised = Offset(0);
    }
    auto log = co_await in.open_log(std::move(opening));
    Status kept;
    if (log) kept = co_await in.world.files().sync_directory(in.config.path);
    const auto turn = co_await in.turns.take();
    in.creating.erase(partition);
    if (!log) co_return fail(log.error());
    SEALANE_CO_CHECK(kept);
    if (in.closed) co_return fail(Error::stopped());
    PartitionLog* created = log->get();
    in.logs.emplace(std::move(partition), *std::move(log));
    in.disk.note_durable_change();
    co_return created;
}

Task<Result<PartitionLog*>> LogDirectory::reopen(TopicPartition partition, LogSettings settings) {
    Inner& in = *inner_;
    const auto turn = co_await in.turns.take();
    if (in.closed) co_return fail(Error::stopped());
    if (!in.failed.contains(partition)) {
        co_return fail(ErrorCode::kUnknownTopicOrPartition, partition.to_string());
    }
    // Files that have appeared since may be half of a copy.
    if (is_missing(partition)) co_return fail(in.failed.at(partition));
    LogOpening opening = in.opening_of(partition, std::move(settings));
    opening.clean_stop = false;  // the attempt before may have changed something
    auto log = co_await in.open_log(std::move(opening));
    if (!log) {
        in.failed.insert_or_assign(partition, log.error());
        co_return fail(log.error());
    }
    in.failed.erase(partition);
    PartitionLog* opened = log->get();
    in.logs.emplace(std::move(partition), *std::move(log));
    in.disk.note_durable_change();
    co_return opened;
}

Task<void> LogDirectory::unload(TopicPartition partition, Error cause) {
    Inner& in = *inner_;
    const auto turn = co_await in.turns.take();
    if (in.closed) co_return;
    const auto open = in.logs.extract(partition);
    in.prepared_points.erase(partition);
    in.failed.insert_or_assign(partition, std::move(cause));
    if (!open.empty()) (void)co_await open.mapped()->close();  // it fails if it is offline
    // A repair reads only segments. If this fails, the next opening tries again.
    (void)co_await in.journal.restore(in.path(partition.to_string()));
}

Task<ClosedLog> LogDirectory::unload_for_repair(
    TopicPartition partition, Uuid topic_id, Error cause
) {
    const Offset open_end = describe_for_repair(partition, topic_id).open_end;
    co_await unload(partition, std::move(cause));
    accept_replacement(partition);
    ClosedLog closed = describe_for_repair(partition, topic_id);
    closed.open_end = open_end;
    co_return closed;
}

ClosedLog LogDirectory::describe_for_repair(const TopicPartition& partition, Uuid topic_id) {
    const PartitionLog* open = find(partition);
    const Offset open_end = open == nullptr ? Offset(0) : open->end_offset();
    const LogOpening known = inner_->opening_of(partition, {});
    return {partition, topic_id, known.directory, known.recovery_point, known.promised, open_end};
}

Upkeep& LogDirectory::upkeep() {
    return *upkeep_;
}

SetAsideStore& LogDirectory::set_aside_store() {
    return inner_->set_aside;
}

DiskSpace& LogDirectory::disk() {
    return inner_->disk;
}

void LogDirectory::set_high_watermarks(std::function<HighWatermarks()> current) {
    inner_->current_high_watermarks = std::move(current);
}

std::optional<Offset> LogDirectory::high_watermark(const TopicPartition& partition) const {
    const auto found = inner_->high_watermarks.find(partition);
    if (found == inner_->high_watermarks.end()) return std::nullopt;
    return found->second;
}

Task<Status> LogDirectory::checkpoint() {
    return inner_->checkpoint();
}

Task<Status> LogDirectory::close() {
    Inner& in = *inner_;
    co_await in.tasks.stop_and_join();
    const auto turn = co_await in.turns.take();
    if (in.closed) co_return Status{};
    in.closed = true;
    if (in.offline_cause) {
        for (const auto& [partition, log] : std::exchange(in.logs, {})) (void)co_await log->close();
        in.failed.clear();
        if (in.opened) (void)co_await in.journal.close();
        in.promise_file.close();
        for (RaisedOffsets* raised :
             {&in.raised_promises, &in.raised_points, &in.raised_high_watermarks})
            raised->close();
        in.lock.reset();
        co_return Status{};
    }
    if (!in.opened) co_return Status{};  // not ours: nothing of it was touched
    Status result = co_await in.close_all();
    in.lock.reset();
    co_return result;
}

void LogDirectory::take_offline(Error cause) {
    inner_->offline_cause = std::move(cause);
    fullness_.is_full = fullness_.is_reserve_used_up = false;
}

void LogDirectory::bring_online() {
    inner_->offline_cause.reset();
}

void LogDirectory::note_others_removed() {
    inner_->config.directory_count = 1;
}

void LogDirectory::reset(LogDirectoryConfig config) {
    Inner& old = *former_.emplace_back(std::move(inner_));
    SEALANE_ASSERT(old.closed || !old.opened);
    inner_ = std::make_unique<Inner>(old.world, std::move(config), old.caches);
    inner_->current_high_watermarks = std::move(old.current_high_watermarks);
    if (path() != old.config.path || inner_->config.last_id.is_zero()) upkeep_->start_over(path());
    fullness_.is_full = fullness_.is_reserve_used_up = false;
}

const std::optional<Error>& LogDirectory::offline_cause() const {
    return inner_->offline_cause;
}
const LogDirectoryConfig& LogDirectory::config() const {
    return inner_->config;
}
bool LogDirectory::was_clean() const {
    return inner_->clean_stop;
}
std::int64_t LogDirectory::previous_broker_epoch() const {
    return inner_->previous_broker_epoch;
}
void LogDirectory::set_broker_epoch(std::int64_t epoch) {
    inner_->broker_epoch = epoch;
}
const Uuid& LogDirectory::cluster_id() const {
    return inner_->identity.cluster_id;
}
const Uuid& LogDirectory::directory_id() const {
    return inner_->identity.directory_id;
}
const std::map<TopicPartition, std::unique_ptr<PartitionLog>>& LogDirectory::logs() const {
    return inner_->logs;
}
bool LogDirectory::is_missing(const TopicPartition& partition) const {
    const auto found = inner_->failed.find(partition);
    return found != inner_->failed.end() && found->second.code() == ErrorCode::kLogDirNotFound;
}
bool LogDirectory::lacked_checkpoints() const {
    return inner_->lacked_checkpoints;
}
const std::map<TopicPartition, Error>& LogDirectory::failed() const {
    return inner_->failed;
}

std::size_t LogDirectory::log_count() const {
    return inner_->logs.size() + inner_->creating.size();
}

std::uint64_t LogDirectory::size_bytes() const {
    std::uint64_t total = 0;
    for (const auto& [partition, log] : inner_->logs) total += log->size_bytes();
    return total;
}

}  // namespace sealane::broker
