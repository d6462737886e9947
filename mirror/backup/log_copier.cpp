#include "mirror/backup/log_copier.hpp"

#include "common/base/mutants.hpp"
#include "common/config/scalar.hpp"
#include "common/identity/sha256.hpp"
#include "common/kafka/records/purge_offset.hpp"
#include "common/runtime/at_once.hpp"
#include "common/runtime/on_shard.hpp"
#include "mirror/backup/log_tails.hpp"

#include <algorithm>
#include <utility>

namespace sealane::mirror {

using runtime::Task;

namespace {

constexpr std::int64_t kPackBytes = 8 << 20;
constexpr std::int64_t kUploadingBytesMax = 4 * kPackBytes;
constexpr Duration kLeaderConnectTimeout = 10s;
// The throttle saves up at most so much unused time, and notices this soon that it was lifted.
constexpr Duration kCopyThrottleStep = 1s;

client::ConsumerOptions backup_reading() {
    client::ConsumerOptions options;
    options.gather = 10ms;
    options.fetch_bytes = 8 << 20;
    options.buffer_bytes = 8U << 20U;
    options.ranges = 1;
    options.copies_log = true;
    return options;
}

bool begins_uncompressed(const backup::LogRun& run) {
    const auto first = kafka::RecordBatchView::parse(run.batches.view());
    return first && first->codec() == kafka::Codec::kNone;
}

CopiedLog copied_log_at(const backup::LogCursor& cursor) {
    CopiedLog log;
    log.cursor = cursor;
    log.transactions = TransactionTrack(cursor.open_transactions);
    log.packed_to = cursor.next;
    return log;
}

}  // namespace

LogCopier::LogCopier(
    BackupContext& context, std::int64_t generation, std::vector<backup::LogCursor> resumed
)
    : context_(context),
      generation_(generation),
      tasks_(context.world),
      consumer_(context.cluster, backup_reading()),
      progressed_(context.world.waits()),
      uploaded_(context.world.waits()) {
    for (backup::LogCursor& cursor : resumed)
        resumed_[{cursor.topic_id, cursor.partition}] = cursor;
}

void LogCopier::start() {
    tasks_.spawn([this] { return read_loop(); });
}

Task<void> LogCopier::stop() {
    tasks_.stop();
    progressed_.notify_all();
    uploaded_.notify_all();
    co_await consumer_.stop();
    co_await tasks_.join();
}

Task<void> LogCopier::read_loop() {
    while (!tasks_.stopping()) {
        if (uploading_bytes_ >= kUploadingBytesMax) {
            (void)co_await uploaded_.wait_until(Instant::never());
            continue;
        }
        if (const Duration wait = throttled_until_ - context_.world.now();
            bandwidth_ > 0 && wait > 0s) {
            (void)co_await tasks_.sleep(std::min(wait, kCopyThrottleStep));
            continue;
        }
        auto fetched = co_await consumer_.poll_batches(context_.world.now() + 1h);
        if (!fetched) co_return;
        if (*fetched) take(**fetched);
        if (unpacked_bytes_ >= kPackBytes) close_pack();
        progressed_.notify_all();
    }
}

void LogCopier::charge(std::size_t bytes) {
    if (bandwidth_ == 0) return;
    throttled_until_ = std::max(throttled_until_, context_.world.now() + -kCopyThrottleStep) +
                       Duration(1s) * static_cast<std::int64_t>(bytes) / bandwidth_;
}

void LogCopier::take(client::FetchedPartition& fetched) {
    const auto found = logs_.find(fetched.partition);
    if (found == logs_.end() || !found->second.is_assigned) return;
    CopiedLog& log = found->second;
    const auto pause = [&](Error why) {
        consumer_.unassign(fetched.partition);
        log.is_assigned = false;
        note_failure(fetched.partition, why);
        log.error = std::move(why);
    };
    if (fetched.cut_at && !SEALANE_MUTANT("backup-misses-truncation")) log.has_diverged = true;
    // Damage to a batch that the backup has already must not stop it.
    if (fetched.error && fetched.error->code() == ErrorCode::kCorruptMessage &&
        log.awaits_last_batch)
        log.cursor.last_crc = 0;
    if (fetched.error) return pause(*fetched.error);
    if (!is_connected(fetched.partition))
        return pause({ErrorCode::kNetworkException, "the connection to its leader has changed"});
    if (!fetched.topic_id.is_zero() && fetched.topic_id != log.cursor.topic_id)
        return pause({ErrorCode::kInconsistentTopicId, "the topic was recreated"});
    if (!fetched.batches.empty() && std::exchange(log.awaits_last_batch, false)) {
        const kafka::RecordBatch& last = fetched.batches.front();
        if (last->next_offset() != log.cursor.next || last->crc() != log.cursor.last_crc) {
            log.has_diverged = true;
            return pause(
                {ErrorCode::kOffsetOutOfRange, "the source no longer has the last copied batch"}
            );
        }
    }
    log.error.reset();
    forget_failure(fetched.partition);
    log.source_end = fetched.high_watermark;
    const auto restart = [&] {
        log.must_restart = true;
        pause({ErrorCode::kOffsetOutOfRange, "compaction has overtaken the backup"});
    };
    if (log.cursor.epoch == kNoLeaderEpoch) log.purge_baseline = fetched.purged_to;  // first read
    if (kafka::has_missed_purge(log.cursor.next, log.purge_baseline, fetched.purged_to))
        return restart();
    log.detector.inspect(fetched.batches);
    for (const kafka::RecordBatch& batch : fetched.batches) {
        if (batch->next_offset() <= log.cursor.next) continue;
        if (batch->base_offset() > log.cursor.next ||
            batch->record_count() <= batch->last_offset_delta()) {
            log.compacted_below = fetched.high_watermark;
            const std::chrono::milliseconds away(context_.world.wall().ms - last_point_.ms);
            if (log.is_in_a_point && log.tombstone_retention && away > *log.tombstone_retention)
                return restart();
        }
        if (batch->base_offset() < log.backlog_end) charge(batch.bytes().size());
        log.transactions.add(batch.view());
        log.unpacked.append(batch.bytes().view());
        unpacked_bytes_ += std::ssize(batch.bytes().view());
        log.cursor.next = batch->next_offset();
        log.cursor.epoch = batch->leader_epoch();
        log.cursor.last_crc = batch->crc();
        const Offset intact_from = source_has_digests_
                                       ? std::max(fetched.log_start_offset, fetched.compacted_to)
                                       : log.cursor.next;
        extend_tails(log.cursor.tails, batch.view(), intact_from);
    }
}

Task<Status> LogCopier::follow(const SourceSurvey& survey, WallTime last_point) {
    last_point_ = last_point;
    connections_.clear();
    source_has_digests_ = survey.roles.is_sealane;
    std::vector<TopicPartition> gone;
    for (const auto& [id, log] : logs_) {
        const auto topic = survey.topics.find(id.topic);
        if (topic == survey.topics.end() || topic->second.id != log.cursor.topic_id)
            gone.push_back(id);
    }
    for (const TopicPartition& id : gone) drop(id);
    for (const auto& [name, topic] : survey.topics) {
        for (auto at = resumed_.lower_bound({topic.id, PartitionId(0)});
             at != resumed_.end() && at->first.first == topic.id;
             ++at) {
            CopiedLog& log = logs_[{name, at->first.second}] = copied_log_at(at->second);
            log.is_in_a_point = last_point.ms >= 0;
        }
    }
    resumed_.clear();

    std::map<TopicPartition, LeaderEpoch> epochs;
    std::map<TopicPartition, Offset> read_to;
    for (const auto& [id, log] : logs_) {
        epochs[id] = log.cursor.epoch;
        read_to[id] = log.cursor.next;
    }
    Status all;
    const LogExtents extents = co_await context_.source.extents(survey, true, std::move(epochs));
    const auto is_not_read = [&extents](const auto& entry) {
        return !extents.contains(entry.first);
    };
    std::erase_if(failing_since_, is_not_read);
    std::erase_if(unreadable_, is_not_read);
    std::vector<TopicPartition> unassigned;
    for (const auto& [id, extent] : extents) {
        const bool is_replica = survey.roles.replicas.contains(id.topic);
        if (!extent) {
            note_failure(id, extent.error());
            if (!is_replica && !unreadable_.contains(id)) all = fail(extent.error());
            continue;
        }
        if (const auto read = read_to.find(id);
            read != read_to.end() && extent->epoch && !SEALANE_MUTANT("backup-misses-truncation")) {
            // A leader that does not know the epoch at all has only older ones.
            const Offset end = extent->epoch->end == kNoOffset ? Offset(0) : extent->epoch->end;
            if (end < read->second && read->second > extent->start)
                logs_.at(id).has_diverged = true;
        }
        SEALANE_CO_CHECK(co_await follow_log(id, survey.topics.at(id.topic), *extent, is_replica));
        if (!logs_.at(id).is_assigned) unassigned.push_back(id);
    }
    co_await assign_all(std::move(unassigned));
    co_return all;
}

Task<Status> LogCopier::follow_log(
    const TopicPartition& id,
    const backup::SavedTopic& topic,
    client::LogExtent extent,
    bool is_replica
) {
    if (const auto found = logs_.find(id); found != logs_.end()) {
        CopiedLog& log = found->second;
        if (log.is_assigned && !is_connected(id)) {
            consumer_.unassign(id);
            log.is_assigned = false;
        }
        // While the consumer runs, it may still hold the records below the log start.
        const bool is_outside =
            !log.is_assigned &&
            (log.cursor.next < extent.start || (log.cursor.next > extent.end && log.error &&
                                                log.error->code() == ErrorCode::kOffsetOutOfRange));
        if (is_outside || log.has_diverged || log.must_restart) {
            if (log.is_in_a_point && !is_replica) SEALANE_CO_CHECK(co_await note_gap(id, extent));
            drop(id);
        }
    }
    if (!logs_.contains(id)) {
        const Uuid fresh = context_.world.random_uuid();
        logs_[id] = copied_log_at(
            {topic.id, id.partition, fresh, extent.start, extent.start, kNoLeaderEpoch, {}}
        );
    }
    CopiedLog& log = logs_.at(id);
    log.source_start = extent.start;
    log.source_end = extent.end;
    if (log.backlog_end == kNoOffset) log.backlog_end = extent.end;
    log.tombstone_retention.reset();
    if (const auto ms = config::parse_int(backup::saved_setting(topic, "delete.retention.ms")))
        log.tombstone_retention =
            std::chrono::milliseconds(std::min<std::int64_t>(*ms, to_ms(3650 * 24h)));
    if (extent.start == extent.end || (log.is_assigned && !log.error && !log.awaits_last_batch))
        forget_failure(id);
    if (log.cursor.next >= extent.end) log.error.reset();
    co_return Status{};
}

void LogCopier::note_failure(const TopicPartition& id, const Error& error) {
    const Instant now = context_.world.now();
    if (now - failing_since_.try_emplace(id, now).first->second >= kOfflineAfter)
        unreadable_[id] = error.code();
}

void LogCopier::forget_failure(const TopicPartition& id) {
    failing_since_.erase(id);
    unreadable_.erase(id);
}

Task<void> LogCopier::assign_all(std::vector<TopicPartition> ids) {
    std::vector<TopicPartition> connected;
    for (const TopicPartition& id : ids) {
        const Status opened = co_await connect(id);
        if (opened)
            connected.push_back(id);
        else
            note_failure(id, logs_.at(id).error.emplace(opened.error()));
    }
    const auto assign_one = [this](TopicPartition id) { return assign(std::move(id)); };
    co_await runtime::for_each_at_once<TopicPartition>(
        context_.world, std::move(connected), assign_one
    );
}

Task<Status> LogCopier::connect(const TopicPartition& id) {
    CopiedLog& log = logs_.at(id);
    const auto leader = context_.cluster.metadata().leader(id);
    if (!leader) co_return fail(ErrorCode::kLeaderNotAvailable, "it has no leader");
    if (!tasks_.stopping() && !connections_.contains(leader->broker)) {
        auto opened = co_await context_.cluster.connection(
            leader->broker, consumer_.lane(), context_.world.now() + kLeaderConnectTimeout
        );
        connections_.emplace(leader->broker, std::move(opened));
    }
    if (tasks_.stopping()) co_return fail(Error::stopped());
    const auto& connection = connections_.at(leader->broker);
    if (!connection) co_return fail(connection.error());
    log.leader = leader->broker;
    log.connection = *connection;
    co_return Status{};
}

// The connection is opened first, so it closes if the broker restarts after the comparison.
Task<void> LogCopier::assign(TopicPartition id) {
    CopiedLog& log = logs_.at(id);
    auto& leader = connections_.at(log.leader);
    Result<bool> differs = false;
    if (!leader)
        differs = fail(leader.error());
    else if (!tasks_.stopping() && !SEALANE_MUTANT("backup-misses-truncation"))
        differs = co_await has_other_tail(context_.cluster, log.leader, id, log.cursor);
    if (!differs) {
        // A leader that hangs must not cost one timeout for each partition.
        const ErrorCode code = differs.error().code();
        if (!is_wire_code(code) || code == ErrorCode::kRequestTimedOut)
            leader = fail(differs.error());
        co_return note_failure(id, log.error.emplace(differs.error()));
    }
    log.has_diverged = *differs;
    if (log.has_diverged || tasks_.stopping()) co_return;
    log.is_assigned = true;
    log.awaits_last_batch = log.cursor.last_crc != 0 && log.cursor.next > log.source_start &&
                            !SEALANE_MUTANT("backup-misses-truncation");
    consumer_.assign(
        id, client::StartAt::at(log.cursor.next - (log.awaits_last_batch ? 1 : 0), log.cursor.epoch)
    );
}

bool LogCopier::is_connected(const TopicPartition& id) const {
    const CopiedLog& log = logs_.at(id);
    const auto leader = context_.cluster.metadata().leader(id);
    return log.is_assigned && log.connection->is_open() && leader && leader->broker == log.leader;
}

// The points themselves stay exact, because each begins at the source's log start.
Task<Status> LogCopier::note_gap(const TopicPartition& id, client::LogExtent extent) {
    const backup::LogCursor cursor = logs_.at(id).cursor;
    if (cursor.next < extent.start)
        co_return co_await context_.coverage.note_unread(id, cursor, extent.start);
    context_.world.log("mirror.backup")
        .warning(
            "the source's log has changed; backing it up again",
            {{"link", context_.config.link}, {"partition", id.to_string()}, {"offset", cursor.next}}
        );
    co_return Status{};
}

// No point needs what has not been flushed yet.
void LogCopier::drop(const TopicPartition& id) {
    consumer_.unassign(id);
    unpacked_bytes_ -= static_cast<std::int64_t>(logs_.at(id).unpacked.size());
    logs_.erase(id);
    forget_failure(id);
}

void LogCopier::close_pack() {
    if (unpacked_bytes_ == 0) return;
    const auto pack = std::make_shared<Pack>();
    const std::string* topic = nullptr;
    for (auto& [id, log] : logs_) {
        if (log.unpacked.size() == 0) continue;
        if (topic == nullptr || *topic != id.topic) {
            pack->sections.emplace_back();
            pack->entries.emplace_back();
        }
        topic = &id.topic;
        BufferSlice batches = std::exchange(log.unpacked, ByteWriter(0)).freeze();
        const Offset from = std::exchange(log.packed_to, log.cursor.next);
        pack->entries.back().runs.push_back(
            {log.cursor.log,
             from,
             log.cursor.next,
             std::ssize(batches.view()),
             backup::hash_of_run(batches.view())}
        );
        pack->sections.back().runs.push_back({log.cursor.log, from, std::move(batches)});
    }
    const std::int64_t bytes = std::exchange(unpacked_bytes_, 0);
    uploading_bytes_ += bytes;
    packs_.push_back(pack);
    tasks_.spawn([this, pack, bytes]() -> Task<void> {
        pack->outcome = co_await upload(*pack);
        uploading_bytes_ -= bytes;
        uploaded_.notify_all();
    });
}

Task<Status> LogCopier::upload(Pack& pack) {
    const std::string key =
        backup::packs_prefix(generation_) + identity::hex_of(context_.world.random_uuid().bytes);
    const backup::BackupKeys& keys = context_.archive->keys();
    BufferChain sealed;
    for (std::size_t i = 0; i < pack.entries.size(); ++i) {
        backup::SectionEntry& entry = pack.entries[i];
        entry.pack = key;
        entry.position = static_cast<std::int64_t>(sealed.size());
        const backup::Section section = std::move(pack.sections[i]);
        const Uuid salt = context_.world.random_uuid();
        std::size_t bytes = 0;
        for (const backup::LogRun& run : section.runs) bytes += run.batches.size();
        Result<BufferSlice> envelope;
        co_await runtime::on_spare_shard(context_.world, 16 * bytes, [&] {
            envelope = kafka::encode(section, 0);
            const bool compress = std::ranges::any_of(section.runs, begins_uncompressed);
            if (envelope)
                envelope = backup::seal_envelope(
                    envelope->view(), backup::section_place(entry), keys, salt, compress
                );
        });
        SEALANE_CO_CHECK(envelope);
        entry.size = std::ssize(envelope->view());
        entry.digest = backup::envelope_digest(*envelope);
        sealed.append(*envelope);
    }
    BufferSlice whole = std::exchange(sealed, {}).joined();
    co_return co_await context_.put(tasks_, key, std::move(whole));
}

Task<Result<LogCopier::Flushed>> LogCopier::flush() {
    close_pack();
    Flushed flushed;
    for (const auto& [key, cursor] : resumed_) flushed.cursors.push_back(cursor);
    for (auto& [id, log] : logs_) {
        log.cursor.open_transactions = log.transactions.open();
        flushed.cursors.push_back(log.cursor);
    }
    for (const std::shared_ptr<Pack>& pack : std::exchange(packs_, {})) {
        if (SEALANE_MUTANT("backup-names-pending-packs")) pack->outcome.emplace();
        while (!pack->outcome && !tasks_.stopping())
            (void)co_await uploaded_.wait_until(Instant::never());
        SEALANE_CO_CHECK(pack->outcome.value_or(fail(Error::stopped())));
        flushed.sections.insert(flushed.sections.end(), pack->entries.begin(), pack->entries.end());
    }
    co_return flushed;
}

}  // namespace sealane::mirror
