// Opening a data directory: whose it is, and every log in it with bounded parallelism.

#include "broker/log/directory/log_directory_inner.hpp"
#include "broker/log/directory/log_owner.hpp"
#include "broker/log/journal/journal_marker.hpp"
#include "broker/log/repair/stored_batches.hpp"
#include "broker/log/segment/segment_name.hpp"
#include "common/base/mutants.hpp"
#include "common/runtime/at_once.hpp"

#include <algorithm>

namespace sealane::broker {

using runtime::Task;

namespace {
constexpr std::string_view kLockFile = ".lock";
constexpr std::string_view kJournalDirectory = "journal";

Uuid fresh_id(runtime::World& world) {
    // Reserved ids are small numbers; a leading '-' would look like an option on command lines.
    for (;;) {
        const Uuid id = world.random_uuid();
        if (!id.is_zero() && !id.to_string().starts_with('-')) return id;
    }
}
}  // namespace

LogDirectory::Inner::Inner(runtime::World& with, LogDirectoryConfig how, LogCaches& shared)
    : world(with),
      config(std::move(how)),
      log(world.log("log")),
      tasks(world),
      turns(world.waits()),
      promise_turns(world.waits()),
      caches(shared),
      disk(world, config.path, config.reserve_bytes),
      journal(
          world,
          disk,
          {.directory = path(kJournalDirectory),
           .max_bytes = config.journal_bytes,
           .max_logs = caches.descriptors_per_shard() / 2 / config.directory_count,
           .announce = [this] { return note_journal(true); }}
      ),
      promise_file(world.files(), path(kDurableOffsetsFile)) {
    identity.directory_id = config.last_id;
}

Task<Status> LogDirectory::Inner::take_lock() {
    auto taken = co_await world.files().lock(path(kLockFile));
    if (!taken) {
        if (taken.error().code() != ErrorCode::kLocked) co_return fail(taken.error());
        co_return fail(
            ErrorCode::kLocked,
            "data directory " + config.path + " is in use: " + taken.error().detail() +
                "; stop it or give this broker its own log.dir"
        );
    }
    lock = *std::move(taken);
    co_return Status{};
}

Task<void> LogDirectory::Inner::free_spare_file() {
    co_await disk.observe();
    if (config.spare_file.empty() || disk.budget().has_margin()) co_return;
    log.warning("starting on a nearly full disk", {{"state", disk.describe()}});
    (void)co_await world.files().remove(config.spare_file);
}

Task<Status> LogDirectory::Inner::check_identity() {
    const std::string name = path(kIdentityFile);
    const auto text = co_await runtime::read_file(world.files(), name, kMaxTextFile);
    if (!text) {
        if (text.error().code() != ErrorCode::kNotFound) co_return fail(text.error());
        identity.cluster_id = config.cluster_id.is_zero() ? fresh_id(world) : config.cluster_id;
        identity.node_id = config.node_id;
        identity.directory_id = fresh_id(world);
        co_return co_await runtime::write_file_atomically(
            world.files(), name, BufferSlice::copy_of(encode_directory_identity(identity))
        );
    }
    const auto stored = decode_directory_identity(text->text());
    if (!stored) co_return fail(ErrorCode::kBadConfig, name + ": " + stored.error().detail());
    identity = *stored;
    has_announced_tier = identity.has_tier;
    if (!config.cluster_id.is_zero() && config.cluster_id != identity.cluster_id) {
        co_return fail(
            ErrorCode::kBadConfig,
            "data directory " + config.path + " belongs to cluster " +
                identity.cluster_id.to_string() + " (" + name + "), but cluster.id is " +
                config.cluster_id.to_string() +
                "; set log.dir to this cluster's directory, or keep the data by setting cluster.id "
                "to " +
                identity.cluster_id.to_string()
        );
    }
    if (config.node_id != identity.node_id) {
        co_return fail(
            ErrorCode::kBadConfig,
            "data directory " + config.path + " belongs to node " +
                std::to_string(identity.node_id.value) + " (" + name + "), but node.id is " +
                std::to_string(config.node_id.value) + "; set log.dir to this node's directory"
        );
    }
    co_return Status{};
}

Task<Status> LogDirectory::Inner::note_journal(bool exists) {
    if (SEALANE_MUTANT("unannounced-journal")) co_return Status{};
    // A write that fails may have replaced the file all the same.
    identity.has_journal = exists;
    co_return co_await write_identity();
}

Task<Status> LogDirectory::announce_tier() {
    inner_->identity.has_tier = true;
    SEALANE_CO_CHECK(co_await inner_->write_identity());
    inner_->has_announced_tier = true;
    co_return Status{};
}

bool LogDirectory::has_announced_tier() const {
    return inner_->has_announced_tier;
}

Task<Status> LogDirectory::Inner::write_identity() {
    const auto turn = co_await identity_turns.take();
    co_return co_await runtime::write_file_atomically(
        world.files(),
        path(kIdentityFile),
        BufferSlice::copy_of(encode_directory_identity(identity))
    );
}

// The durable offsets cannot show the loss of the last 200 ms, and only another replica could.
Task<Status> LogDirectory::Inner::note_missing_journal(std::vector<TopicPartition> partitions) {
    if (journal.missing_files().empty()) co_return Status{};
    for (const TopicPartition& partition : partitions) {
        if (high_watermarks.contains(partition)) continue;  // only replicated partitions have one
        const auto markers =
            co_await list_journal_markers(world.files(), path(partition.to_string()));
        if (!markers || markers->empty()) continue;
        const std::string loss =
            "journal files such as " + journal.missing_files().front() +
            " were missing after a crash. If the host lost power, partitions with one replica may "
            "lack their last records. Putting the files back while the broker is stopped repairs "
            "the partitions that are offline";
        log.error("the journal is missing", {{"effect", loss}});
        co_return co_await set_aside.note_loss(partition, loss);
    }
    co_return Status{};
}

Task<Status> LogDirectory::Inner::replay_journal(
    std::vector<TopicPartition> partitions, const std::vector<runtime::DirectoryEntry>& entries
) {
    std::set<std::string> directories;
    for (const TopicPartition& partition : partitions)
        directories.insert(path(partition.to_string()));
    // A missing directory may be put back, so its entries are kept.
    for (const auto& [partition, offset] : promises)
        directories.insert(path(partition.to_string()));
    world.files().gather_syncs(partitions.size() >= kManyLogs);
    const Status replayed =
        co_await journal.recover({directories.begin(), directories.end()}, entries);
    world.files().gather_syncs(false);
    SEALANE_CO_CHECK(replayed);
    // On a full disk, the broker's log is the only record of it.
    (void)co_await note_missing_journal(std::move(partitions));
    co_return Status{};
}

Task<Status> LogDirectory::Inner::read_checkpoint() {
    const std::string name = path(kRecoveryPointsFile);
    const auto text = co_await runtime::read_file(world.files(), name, kMaxTextFile);
    if (text) {
        auto decoded = decode_offset_checkpoint(text->text());
        if (!decoded) {
            co_return fail(
                decoded.error().in(name + " (remove the file to check every log from its start)")
            );
        }
        recovery_points = *std::move(decoded);
    } else if (text.error().code() != ErrorCode::kNotFound) {
        co_return fail(text.error());
    }
    SEALANE_CO_CHECK(co_await raised_points.read(text ? text->text() : "", recovery_points));
    const auto note =
        co_await runtime::read_file(world.files(), path(kCleanStopFile), kMaxTextFile);
    std::optional<std::int64_t> epoch;
    if (note) epoch = decode_clean_stop(note->text(), identity.directory_id);
    SEALANE_CO_CHECK(co_await read_high_watermarks());
    SEALANE_CO_CHECK(co_await read_promises());
    SEALANE_CO_CHECK(co_await read_identities());
    // The note counts for this start only: it is gone, durably, before anything else happens.
    Status removed;
    if (!SEALANE_MUTANT("lasting-clean-stop"))
        removed = co_await world.files().remove(path(kCleanStopFile));
    if (!removed && removed.error().code() != ErrorCode::kNotFound) {
        co_return fail(removed.error());
    }
    clean_stop = epoch.has_value() && text.has_value();
    if (clean_stop) previous_broker_epoch = *epoch;
    co_return co_await world.files().sync_directory(config.path);
}

Task<Result<std::unique_ptr<PartitionLog>>> LogDirectory::Inner::open_log(LogOpening opening) {
    const TopicPartition& id = opening.topic_partition;
    const runtime::ShardId owner = log_owner(id.topic, id.partition, world.shard_count());
    return PartitionLog::open(
        {world, caches.files.at(owner), caches.tails.at(owner), &disk, &journal, owner},
        std::move(opening)
    );
}

LogOpening LogDirectory::Inner::opening_of(const TopicPartition& partition, LogSettings settings) {
    LogOpening opening;
    opening.directory = path(partition.to_string());
    opening.topic_partition = partition;
    opening.config = settings.config;
    opening.topic_id = settings.topic_id;
    opening.states = std::move(settings.states);
    opening.sync_path = settings.sync_path;
    opening.clean_stop = clean_stop;
    opening.limits = limits();
    opening.reserve_access = reserve_access_of(partition.topic);
    opening.ask_for_checkpoint = [this] {
        is_asked = true;
        asked.notify_all();
    };
    const auto point = recovery_points.find(partition);
    if (point != recovery_points.end()) opening.recovery_point = point->second;
    const auto promise = promises.find(partition);
    if (promise != promises.end() && !SEALANE_MUTANT("lost-journal-as-torn-end"))
        opening.promised = promise->second;
    const auto purge = saved_purge_offsets.find(partition);
    if (purge != saved_purge_offsets.end()) opening.purged_to = purge->second;
    // A log that was not there at the clean stop was not closed by it.
    if (point == recovery_points.end()) opening.clean_stop = false;
    return opening;
}

Task<Status> LogDirectory::Inner::open_all(LogSettingsOf settings_of) {
    SEALANE_CO_TRY(const auto entries, co_await world.files().list(config.path));
    std::vector<TopicPartition> to_open;
    for (const auto& entry : entries) {
        if (!entry.is_directory) continue;
        if (entry.name.ends_with(kDeletedDirectorySuffix)) {
            deleted.push_back({path(entry.name), world.now()});
            continue;
        }
        if (auto partition = parse_partition_directory(entry.name)) {
            to_open.push_back(*std::move(partition));
        } else {
            co_await set_aside.load(entry.name);
        }
    }
    SEALANE_CO_CHECK(co_await replay_journal(to_open, entries));
    opened = true;
    co_await for_all_logs(std::move(to_open), [this, &settings_of](TopicPartition partition) {
        return open_one(std::move(partition), settings_of);
    });
    note_missing_logs();
    lacked_checkpoints = !logs.empty() && recovery_points.empty() && promises.empty();
    co_return Status{};
}

// A log enters the checkpoints after its directory is durable, and leaves them before it is
// removed. So one that they name without a directory has lost its records.
void LogDirectory::Inner::note_missing_logs() {
    for (const OffsetCheckpoint* named : {&recovery_points, &promises}) {
        for (const auto& [partition, offset] : *named) {
            if (logs.contains(partition)) continue;
            failed.try_emplace(
                partition,
                ErrorCode::kLogDirNotFound,
                path(partition.to_string()) + " held a log when the broker last ran, but the " +
                    "directory or its partition.metadata is gone"
            );
        }
    }
}

Task<void> LogDirectory::Inner::for_all_logs(
    std::vector<TopicPartition> partitions, std::function<Task<void>(TopicPartition)> body
) {
    const bool many = partitions.size() >= kManyLogs;
    constexpr std::size_t kFilesPerLog = 4;  // a segment, its two indexes and its digest
    const std::size_t at_once = std::max<std::size_t>(
        std::min(
            many ? kManyLogs : config.open_parallelism,
            caches.descriptors_per_shard() / kFilesPerLog * world.shard_count()
        ),
        1
    );
    world.files().gather_syncs(many);
    co_await runtime::for_each_at_once(world, std::move(partitions), std::move(body), at_once);
    world.files().gather_syncs(false);
}

Task<void> LogDirectory::Inner::open_one(
    TopicPartition partition, const LogSettingsOf& settings_of
) {
    const auto metadata =
        co_await read_partition_metadata(world.files(), path(partition.to_string()));
    if (!metadata && metadata.error().code() == ErrorCode::kNotFound) {
        // A crash while it was made: it holds nothing, create() will make it. Or see
        // note_missing_logs().
        co_return;
    }
    if (!metadata) {
        failed.emplace(std::move(partition), metadata.error());
        co_return;
    }
    LogOpening opening = opening_of(partition, settings_of(partition, metadata->topic_id));
    const auto was_repaired =
        co_await accept_loss_if_asked(partition, metadata->topic_id, opening.states);
    if (!was_repaired) {
        failed.emplace(std::move(partition), was_repaired.error());
        co_return;
    }
    if (*was_repaired) {
        opening.clean_stop = false;
    } else {
        opening.metadata = *metadata;
    }
    auto opened_log = co_await open_log(std::move(opening));
    if (opened_log) {
        logs.emplace(std::move(partition), *std::move(opened_log));
        co_return;
    }
    log.error(
        "a log cannot be opened",
        {{"partition", partition.to_string()}, {"cause", opened_log.error()}}
    );
    failed.emplace(std::move(partition), opened_log.error());
}

}  // namespace sealane::broker
