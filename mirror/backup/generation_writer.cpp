#include "mirror/backup/generation_writer.hpp"

#include "common/backup/catalog.hpp"
#include "common/base/endian.hpp"
#include "common/base/mutants.hpp"
#include "common/base/text.hpp"
#include "common/client/backoff.hpp"
#include "mirror/backup/checkpoint_writer.hpp"

#include <algorithm>

namespace sealane::mirror {

using runtime::Task;

namespace {

constexpr Duration kLargestClockJump = 15min;
// The lifecycle rule allows two days for a full copy, and then shortens the history.
constexpr Duration kFullCopyThrottledFor = 24h;

// Requests to a bucket are billed.
struct AuditPace {
    int intervals;
    std::int64_t manifests_read;
};
constexpr AuditPace kFolderAudits{10, 256};
constexpr AuditPace kBucketAudits{360, 12};
// The pause after an audit is at least so many times its duration.
constexpr int kAuditRestFactor = 20;

std::int64_t wall_clock_offset_ms(const runtime::World& world) {
    return world.wall().ms - to_ms(world.now() - Instant{});
}

// Errors of the source need their codes, and the writer's own are whole sentences.
std::string obstacle_text(const Error& error) {
    const bool is_own = error.code() == ErrorCode::kBusy ||
                        error.code() == ErrorCode::kInvalidTimestamp ||
                        error.code() == ErrorCode::kConcurrentTransactions;
    return is_own ? error.detail() : error.to_string();
}

std::vector<backup::LogCursor> cursors_of(const ChainEnd& end) {
    std::vector<backup::LogCursor> cursors;
    for (const auto& [key, cursor] : end.cursors) cursors.push_back(cursor);
    return cursors;
}

void extend_chain(ChainEnd& end, const backup::ChainedManifest& next) {
    end.next_number = next.number + 1;
    end.digest = next.digest;
    end.source_cluster_id = next.manifest.source_cluster_id;
    end.began = WallTime{next.manifest.began_ms};
    end.first_point = WallTime{next.manifest.first_point_ms};
    end.last_point = WallTime{next.manifest.last_point_ms};
    end.earlier_point = WallTime{next.manifest.earlier_point_ms};
    end.copy_of_last = backup::copy_for_successor(next.manifest);
    if (next.number % backup::kAllCursorsEvery == 0 && !next.manifest.is_last) end.cursors.clear();
    for (const backup::LogCursor& cursor : next.manifest.cursors)
        end.cursors[{cursor.topic_id, cursor.partition}] = cursor;
}

}  // namespace

Task<Result<ChainEnd>> read_chain_end(
    backup::Archive& archive, const backup::Generation& generation
) {
    if (!generation.is_intact())
        co_return fail(ErrorCode::kCorrupt, "a manifest is missing or damaged");
    ChainEnd end{generation.number};
    // A closing manifest has no cursors.
    const std::int64_t last =
        std::max<std::int64_t>(0, generation.last_manifest() - (generation.is_closed ? 1 : 0));
    const auto visit = [&end](const backup::ChainedManifest& next) -> Task<Result<bool>> {
        extend_chain(end, next);
        co_return true;
    };
    SEALANE_CO_CHECK(
        co_await archive.walk(generation, last - last % backup::kAllCursorsEvery, visit)
    );
    co_return end;
}

GenerationWriter::GenerationWriter(BackupContext& context, ChainEnd end, OnStored on_stored)
    : context_(context),
      end_(std::move(end)),
      on_stored_(std::move(on_stored)),
      tasks_(context.world),
      copier_(context, end_.generation, cursors_of(end_)),
      audit_(tasks_, end_.generation, end_.next_number),
      current_as_of_(end_.last_point),
      clock_offset_ms_(wall_clock_offset_ms(context.world)) {}

Task<Status> GenerationWriter::claim() {
    return commit(std::nullopt);
}

void GenerationWriter::start() {
    copier_.start();
    tasks_.spawn([this] { return run(); });
    tasks_.spawn([this] { return audit_loop(); });
    tasks_.spawn([this] { return checkpoint_loop(); });
}

Task<void> GenerationWriter::stop() {
    tasks_.stop();
    co_await copier_.stop();
    co_await tasks_.join();
}

Task<void> GenerationWriter::run() {
    while (!tasks_.stopping() && !failure_) {
        const Instant until = context_.world.now() + context_.config.schedule.interval;
        copier_.throttle(copy_bandwidth());
        auto point = co_await find_point(until);
        if (tasks_.stopping() || failure_) co_return;
        obstacle_ = point ? "" : obstacle_text(point.error());
        const Status written =
            co_await commit(point ? std::optional(*std::move(point)) : std::nullopt);
        if (!written && !written.error().is_stopped()) failure_ = written.error();
        if (!written) co_return;
        (void)co_await tasks_.sleep(std::max<Duration>(until - context_.world.now(), 1ms));
    }
}

std::int64_t GenerationWriter::copy_bandwidth() const {
    const bool is_overdue = context_.newest_point.ms >= 0 &&
                            context_.world.wall().ms - end_.began.ms > to_ms(kFullCopyThrottledFor);
    return end_.first_point.ms >= 0 || is_overdue ? 0 : context_.config.schedule.full_bandwidth;
}

Task<void> GenerationWriter::checkpoint_loop() {
    CheckpointWriter checkpoints(tasks_, end_.generation);
    const Duration interval = context_.config.schedule.interval;
    client::Backoff backoff(interval, backup::kCheckpointParts * interval);
    for (Duration pause = interval; co_await tasks_.sleep(pause);) {
        const Status written = co_await checkpoints.catch_up(*context_.archive, end_.next_number);
        pause = written ? interval : backoff.next(context_.world.rng());
        if (written)
            backoff.reset();
        else if (!written.error().is_stopped())
            context_.world.log("mirror.backup")
                .warning(
                    "cannot write a checkpoint, so restores are slower until a retry succeeds",
                    {{"link", context_.config.link}, {"error", written.error()}}
                );
    }
}

Task<void> GenerationWriter::audit_loop() {
    runtime::World& world = context_.world;
    const AuditPace pace = context_.config.store.is_folder() ? kFolderAudits : kBucketAudits;
    bool is_suspect = false;
    for (Duration pause = 1ms; co_await tasks_.sleep(pause);) {
        const Instant begun = world.now();
        const Status found = co_await audit_.run(*context_.archive, pace.manifests_read);
        const bool is_damaged = !found && found.error().code() == ErrorCode::kCorrupt;
        audit_error_.note(is_damaged ? Status{} : found, world.now());
        const Duration usual = found ? pace.intervals * context_.config.schedule.interval : 5s;
        pause = std::min<Duration>(
            found ? 1h : 1min, std::max(usual, kAuditRestFactor * (world.now() - begun))
        );
        // A volume may have been away for a moment, so damage must be found twice in a row.
        const bool was_suspect = is_suspect;
        is_suspect = is_damaged && !co_await context_.is_folder_empty();
        if (is_suspect && was_suspect) co_return damage_.note(found, world.now());
        if (is_suspect) pause = 1ms;
    }
}

// A store may accept packs that it never returns, and the next audit may be an hour away. So a
// writer reads one of its first sections before any point relies on them.
Task<void> GenerationWriter::read_back(const std::vector<backup::SectionEntry>& uploaded) {
    if (read_back_sample_ ? !read_back_error_.error : uploaded.empty()) co_return;
    if (!read_back_sample_)
        read_back_sample_ = std::ranges::max(uploaded, {}, &backup::SectionEntry::size);
    const std::vector sample{*read_back_sample_};
    const auto sections = co_await context_.archive->read_sections(sample);
    const Result<backup::Section>& read = sections.front();
    if (!read && read.error().code() == ErrorCode::kCorrupt &&
        !co_await context_.is_folder_empty()) {
        read_back_error_.clear();
        damage_.note(read, context_.world.now());
    } else {
        read_back_error_.note(read, context_.world.now());
    }
}

std::vector<std::string> GenerationWriter::topics_being_restored() const {
    std::vector<std::string> names;
    for (const auto& [name, topic] : survey_.layout)
        if (!name.starts_with("__") && !survey_.topics.contains(name)) names.push_back(name);
    return names;
}

Task<Status> GenerationWriter::survey() {
    auto found = co_await context_.source.survey();
    context_.source_error.note(found, context_.world.now());
    SEALANE_CO_CHECK(found);
    if (found->cluster_id != end_.source_cluster_id) {
        failure_.emplace(ErrorCode::kInconsistentClusterId, "the source's cluster id has changed");
        co_return fail(*failure_);
    }
    survey_ = *std::move(found);
    SEALANE_CO_CHECK(co_await copier_.follow(survey_, current_as_of_));
    for (const auto& [id, code] : copier_.unreadable())
        if (!replicas().contains(id.topic)) survey_.offline.insert(id);
    SEALANE_CO_TRY(known_producers_, co_await context_.source.producers(survey_));
    co_return Status{};
}

// Repeats rounds until one is exact. A candidate whose records are still being read stays for the
// next interval.
Task<Result<backup::RestorePoint>> GenerationWriter::find_point(Instant until) {
    runtime::World& world = context_.world;
    client::Backoff backoff(100ms, 2s);
    Status tried = co_await survey();
    for (bool is_first = true;; is_first = false) {
        if (tried) tried = co_await try_round(until);
        if (tried) {
            add_transactions_in_doubt();
            trim_connect_offsets();
            backup::RestorePoint point = std::move(candidate_->point);
            add_copies(point);
            discard_candidate();
            co_return point;
        }
        const ErrorCode code = tried.error().code();
        if (code != ErrorCode::kBusy) discard_candidate();
        const bool met_commit = code == ErrorCode::kConcurrentTransactions;
        // A random pause keeps the rounds from falling in step with a producer's commits.
        const Duration pause =
            met_commit || is_first
                ? Duration(world.rng().between(Duration(1ms).count(), Duration(20ms).count()))
                : backoff.next(world.rng());
        if (failure_ || world.now() + pause >= until || !co_await tasks_.sleep(pause)) {
            if (!met_commit) co_return fail(tried.error());
            co_return fail(
                code,
                "every attempt to take a point met a commit; in the last one, " +
                    tried.error().detail()
            );
        }
        tried = met_commit ? Status{} : co_await survey();
    }
}

Task<Status> GenerationWriter::try_round(Instant until) {
    if (!candidate_) SEALANE_CO_CHECK(co_await propose());
    Status read = check_read();
    while (!read && read.error().code() == ErrorCode::kBusy && !tasks_.stopping() &&
           context_.world.now() < until) {
        (void)co_await copier_.progressed().wait_until(until);
        // Each check looks at all partitions, so fetches that arrive together share one.
        (void)co_await tasks_.sleep(1ms);
        read = check_read();
    }
    if (!read && read.error().code() != ErrorCode::kBusy) co_return read;
    if (read) SEALANE_CO_CHECK(check_exact());
    if (!candidate_->is_confirmed) SEALANE_CO_CHECK(co_await context_.source.confirm(survey_));
    candidate_->is_confirmed = true;
    co_return read;
}

Task<Status> GenerationWriter::propose() {
    for (auto& [id, log] : copier_.logs())
        log.transactions.watch(log.cursor.next, Offset(INT64_MAX));
    SEALANE_CO_TRY(SourceRound round, co_await context_.source.round(survey_));
    SEALANE_CO_CHECK(check_clock(round.time));
    // A round has an empty group only if the source has refused its offsets.
    const auto is_refused = [](const auto& entry) { return entry.second.is_empty(); };
    if (const auto refused = std::ranges::find_if(round.groups, is_refused);
        refused != round.groups.end())
        round.stale_groups_cause = "the mirror lacks DESCRIBE on group " + refused->first +
                                   ", which the link's `groups` select";
    Candidate candidate{{round.time, survey_.topics, std::move(round.groups), survey_.acls}, {}};
    candidate.point.replicas = survey_.roles.replicas;
    candidate.point.pair_epoch = survey_.roles.pair_epoch;
    candidate.point.stale_groups_cause = std::move(round.stale_groups_cause);
    candidate.waiting_commits = std::move(round.waiting_commits);
    if (!survey_.offline_transaction_logs.empty()) candidate.known_producers = known_producers_;
    candidate.lacks_transaction_coordinator = !survey_.offline_transaction_logs.empty();
    for (const std::string& name : survey_.roles.replicas) candidate.point.topics.erase(name);
    for (const auto& [id, extent] : round.extents) {
        CopiedLog& log = copier_.logs().at(id);
        log.transactions.watch(round.first_ends.at(id), extent.end);
        // A new leader may report an older log start than its predecessor did.
        const Offset start = std::max(extent.start, log.cursor.begin);
        if (extent.end < start || extent.end < round.first_ends.at(id))
            co_return fail(ErrorCode::kOffsetNotAvailable, id.to_string() + " is being truncated");
        const backup::SavedPartition saved{log.cursor.log, start, extent.end};
        candidate.partitions[id] = saved;
        candidate.point.topics.at(id.topic).partitions.at(
            static_cast<std::size_t>(id.partition.value)
        ) = saved;
    }
    candidate.first_ends = std::move(round.first_ends);
    SEALANE_CO_CHECK(add_offline_partitions(candidate));
    SEALANE_CO_CHECK(co_await fill_from_previous_point(candidate.point));
    candidate_ = std::move(candidate);
    co_return Status{};
}

backup::SavedPartition GenerationWriter::copied_part_of(const TopicPartition& id) {
    if (const auto found = copier_.logs().find(id); found != copier_.logs().end()) {
        const backup::LogCursor& cursor = found->second.cursor;
        found->second.transactions.watch(cursor.next, cursor.next);
        return {
            cursor.log,
            std::clamp(found->second.source_start, cursor.begin, cursor.next),
            cursor.next,
            true
        };
    }
    // An empty log, whose id is the same in each point.
    backup::SavedPartition saved{survey_.topics.at(id.topic).id, Offset(0), Offset(0), true};
    store_be(std::as_writable_bytes(std::span(saved.log.bytes)).data(), id.partition.value);
    return saved;
}

// The point has what was copied of them, so that they do not hold up the other partitions.
Status GenerationWriter::add_offline_partitions(Candidate& candidate) {
    for (const TopicPartition& id : survey_.offline) {
        backup::SavedPartition saved = copied_part_of(id);
        const auto failed = copier_.unreadable().find(id);
        const auto index = static_cast<std::size_t>(id.partition.value);
        if (failed != copier_.unreadable().end())
            saved.offline_cause =
                concat("the mirror's reads failed with ", name_of(failed->second));
        else if (std::ranges::binary_search(
                     survey_.brokers, survey_.layout.at(id.topic).partitions.at(index).leader
                 ))
            return fail(
                ErrorCode::kOffsetNotAvailable, id.to_string() + " has just become readable"
            );
        if (requires_all_partitions_)
            return fail(
                ErrorCode::kLeaderNotAvailable,
                id.to_string() +
                    (saved.offline_cause.empty() ? " has no leader" : ": " + saved.offline_cause)
            );
        if (copier_.logs().contains(id)) candidate.partitions[id] = saved;
        candidate.point.topics.at(id.topic).partitions.at(index) = std::move(saved);
    }
    return {};
}

void GenerationWriter::add_copies(backup::RestorePoint& point) {
    for (const std::string& name : point.replicas) {
        if (!survey_.topics.contains(name)) continue;
        backup::SavedTopic& copy = point.copies[name] = survey_.topics.at(name);
        std::int32_t index = 0;
        for (backup::SavedPartition& saved : copy.partitions) {
            const TopicPartition id{name, PartitionId(index++)};
            saved = copied_part_of(id);
            if (saved.start == saved.end) continue;
            for (const auto& [producer, first] :
                 copier_.logs().at(id).transactions.open_at_end_of_range())
                saved.in_doubt.push_back({producer, std::max(first, saved.start)});
        }
    }
}

// Older offsets make consumers read records again, whereas without any they may skip records.
Task<Status> GenerationWriter::fill_from_previous_point(backup::RestorePoint& point) {
    const bool lacks_groups =
        !survey_.offline_group_logs.empty() && !point.stale_groups_cause.empty();
    const auto lacks_settings = [](const auto& entry) { return entry.second.has_stale_settings; };
    std::set<std::string> refused;
    for (const auto& [name, group] : point.groups)
        if (group.is_empty()) refused.insert(name);
    for (const std::string& name : refused) point.groups.erase(name);
    if (!lacks_groups && refused.empty() && std::ranges::none_of(point.topics, lacks_settings))
        co_return Status{};
    if (!stored_point_ && !inherited_point_) {
        auto found = co_await backup::find_point(
            *context_.archive, std::nullopt, backup::LostManifests::kAccept
        );
        if (!found && found.error().code() != ErrorCode::kNotFound &&
            found.error().code() != ErrorCode::kCorrupt)
            co_return fail(found.error());
        inherited_point_ = found ? std::move(found->point) : backup::RestorePoint{};
    }
    backup::RestorePoint previous = stored_point_ ? *stored_point_ : *inherited_point_;
    std::erase_if(previous.groups, [&](const auto& entry) {
        return !lacks_groups && !refused.contains(entry.first);
    });
    point.keep_groups_of(previous);
    for (auto& [name, topic] : point.topics)
        if (const auto old = previous.topics.find(name);
            topic.has_stale_settings && old != previous.topics.end() && old->second.id == topic.id)
            topic.settings = old->second.settings;
    co_return Status{};
}

// A restore aborts every open transaction, so the point names those that may have been committed.
void GenerationWriter::add_transactions_in_doubt() {
    for (const auto& [id, saved] : candidate_->partitions) {
        const auto log = copier_.logs().find(id);
        if (log == copier_.logs().end() || saved.start == saved.end) continue;
        backup::SavedPartition& in_point = candidate_->point.topics.at(id.topic).partitions.at(
            static_cast<std::size_t>(id.partition.value)
        );
        for (const auto& [producer, first] : log->second.transactions.open_at_end_of_range())
            if (saved.is_offline || candidate_->waiting_commits.contains(producer) ||
                (candidate_->lacks_transaction_coordinator &&
                 !candidate_->known_producers.contains(producer)))
                in_point.in_doubt.push_back({producer, std::max(first, saved.start)});
    }
}

// The brokers report their ends at different moments. A position that Kafka Connect had stored
// before the round's first ends covers only records below the second ones, and no commit lies in
// between. While a partition is offline, only the positions of the previous point are safe.
void GenerationWriter::trim_connect_offsets() {
    for (const auto& [id, first_end] : candidate_->first_ends) {
        if (!copier_.logs().at(id).detector.is_offset_topic()) continue;
        const auto index = static_cast<std::size_t>(id.partition.value);
        backup::SavedPartition& saved = candidate_->point.topics.at(id.topic).partitions.at(index);
        Offset end = first_end;
        if (!survey_.offline.empty() && stored_point_ && stored_point_->topics.contains(id.topic)) {
            const auto& before = stored_point_->topics.at(id.topic).partitions;
            if (index < before.size() && before[index].log == saved.log) end = before[index].end;
        }
        saved.end = std::clamp(end, saved.start, saved.end);
        std::erase_if(saved.in_doubt, [&saved](const auto& open) {
            return open.from >= saved.end;
        });
    }
}

void GenerationWriter::discard_candidate() {
    candidate_.reset();
    for (auto& [id, log] : copier_.logs()) log.transactions.watch(kNoOffset, kNoOffset);
}

Status GenerationWriter::check_read() const {
    std::int64_t missing = 0;
    for (const auto& [id, saved] : candidate_->partitions) {
        const auto found = copier_.logs().find(id);
        if (found == copier_.logs().end() || found->second.cursor.log != saved.log ||
            (found->second.has_diverged && !saved.is_offline))
            return fail(ErrorCode::kOffsetOutOfRange, id.to_string() + " was deleted or truncated");
        const CopiedLog& log = found->second;
        if (saved.is_offline || (saved.start == saved.end && log.cursor.next >= saved.end))
            continue;
        if (!copier_.is_connected(id))
            return fail(
                ErrorCode::kOffsetNotAvailable,
                concat(
                    "cannot read ",
                    id.to_string(),
                    ": ",
                    log.error ? log.error->to_string() : "the connection to its leader has changed"
                )
            );
        missing +=
            std::max<std::int64_t>(saved.end - log.cursor.next, log.awaits_last_batch ? 1 : 0);
    }
    if (missing == 0 || SEALANE_MUTANT("backup-point-before-records")) return {};
    return fail(
        ErrorCode::kBusy, concat("copying; ", missing, " records are left before the next point")
    );
}

Status GenerationWriter::check_exact() {
    for (const auto& [id, saved] : candidate_->partitions) {
        if (saved.is_offline) continue;
        const CopiedLog& log = copier_.logs().at(id);
        if (log.transactions.has_commit_in_range() && !SEALANE_MUTANT("backup-ignores-markers"))
            return fail(
                ErrorCode::kConcurrentTransactions, id.to_string() + " got a commit marker"
            );
        const Offset end =
            log.detector.is_offset_topic() ? candidate_->first_ends.at(id) : saved.end;
        if (log.compacted_below > end)
            return fail(
                ErrorCode::kOffsetNotAvailable, id.to_string() + " was compacted while it was read"
            );
    }
    return candidate_->lacks_transaction_coordinator ? Status{} : check_transactions_are_listed();
}

// Half of a transaction shows as an open one. Only its coordinator can rule that out. One that
// hangs must not hold up the points of all topics, so they name it as in doubt.
Status GenerationWriter::check_transactions_are_listed() {
    const Instant now = context_.world.now();
    auto earlier = std::exchange(unlisted_since_, {});
    Status all;
    for (const auto& [id, saved] : candidate_->partitions) {
        if (saved.is_offline) continue;
        for (const auto& [producer, first] :
             copier_.logs().at(id).transactions.open_at_end_of_range()) {
            if (known_producers_.contains(producer)) continue;
            const std::pair key{producer, first};
            const Instant since = unlisted_since_[key] =
                earlier.try_emplace(key, now).first->second;
            if (now - since >= kOfflineAfter) {
                candidate_->waiting_commits.insert(producer);
                continue;
            }
            all = fail(
                ErrorCode::kUnknownProducerId,
                concat(
                    "producer ",
                    producer.value,
                    " has an open transaction in ",
                    id.to_string(),
                    " that no coordinator lists; grant the mirror DESCRIBE on all transactional "
                    "ids, or abort the transaction if it hangs"
                )
            );
        }
    }
    return all;
}

// Points are found by their times, and expire by them.
Status GenerationWriter::check_clock(WallTime now) const {
    const std::int64_t jump_ms = wall_clock_offset_ms(context_.world) - clock_offset_ms_;
    const WallTime latest = std::max(end_.last_point, end_.began);
    if (now <= end_.last_point || now < end_.began)
        return fail(
            ErrorCode::kInvalidTimestamp,
            concat(
                "the mirror's clock says ",
                backup::point_time_text(now),
                ", but the backup has reached ",
                backup::point_time_text(latest),
                "; correct the clock, or give the link a new store if the backup's times are wrong"
            )
        );
    if (jump_ms > to_ms(kLargestClockJump))
        return fail(
            ErrorCode::kInvalidTimestamp,
            concat(
                "the mirror's clock has jumped ahead by ",
                jump_ms / 1000,
                " s; correct it, or restart the mirror if it is right"
            )
        );
    return {};
}

// The periods of two generations must not overlap, or a time would not name one point.
bool GenerationWriter::reserve(WallTime point) {
    if (point <= context_.newest_point || end_.generation < context_.newest_point_generation)
        return false;
    context_.newest_point = point;
    context_.newest_point_generation = end_.generation;
    return true;
}

// The next point begins at the source's log start, so the source must keep even stored records
// until a point has them. Only a replica, or a backup without any point, has nothing to lose.
void GenerationWriter::release_stored(const backup::RestorePoint* point) {
    for (auto& [id, log] : copier_.logs()) {
        const auto stored = end_.cursors.find({log.cursor.topic_id, id.partition});
        if (stored == end_.cursors.end()) continue;
        log.is_in_a_point = log.is_in_a_point || point != nullptr;
        const auto index = static_cast<std::size_t>(id.partition.value);
        if (point != nullptr && point->topics.contains(id.topic)) {
            const auto& partitions = point->topics.at(id.topic).partitions;
            if (index < partitions.size() && partitions[index].log == log.cursor.log)
                on_stored_(id, log.cursor.topic_id, partitions[index].end);
        } else if (context_.newest_point.ms < 0 || replicas().contains(id.topic)) {
            on_stored_(id, log.cursor.topic_id, stored->second.next);
        }
    }
}

// Adds nothing if the point is the same as the stored one.
void GenerationWriter::add_point(backup::Manifest& manifest, const backup::RestorePoint& point)
    const {
    manifest.point = point.changes_since(stored_point_ ? &*stored_point_ : nullptr);
    manifest.has_point = !stored_point_ || manifest.point != backup::PointChanges{} ||
                         point.pair_epoch != stored_point_->pair_epoch ||
                         point.stale_groups_cause != stored_point_->stale_groups_cause;
    if (!manifest.has_point) return;
    manifest.last_point_ms = point.time.ms;
    if (manifest.first_point_ms < 0) manifest.first_point_ms = point.time.ms;
    manifest.pair_epoch = point.pair_epoch;
    manifest.stale_groups_cause = point.stale_groups_cause;
    const WallTime seen = std::max(current_as_of_, context_.current_as_of);
    if (seen.ms > 0 && point.time.ms - seen.ms > backup::kIntervalsWithoutOutage *
                                                     to_ms(context_.config.schedule.interval))
        manifest.outage_since_ms = seen.ms;
}

Task<bool> GenerationWriter::is_idle_manifest_due() {
    if (!written_at_ || context_.world.now() - *written_at_ >= backup::kIdleManifestEvery)
        co_return true;
    // Reading a folder is free, so its writer finds out at once that it was fenced.
    if (!context_.config.store.is_folder()) co_return false;
    const auto next = co_await context_.archive->read_manifest(end_.generation, end_.next_number);
    co_return next.has_value();
}

Task<Status> GenerationWriter::commit(std::optional<backup::RestorePoint> point) {
    if (point && !reserve(point->time)) point.reset();
    if (point) SEALANE_CO_CHECK(co_await context_.coverage.note_gaps_before(*point));
    SEALANE_CO_TRY(LogCopier::Flushed flushed, co_await copier_.flush());
    co_await read_back(flushed.sections);
    backup::ChainedManifest next{end_.next_number, {}, {}};
    backup::Manifest& manifest = next.manifest;
    manifest = {
        end_.digest,
        end_.source_cluster_id,
        end_.began.ms,
        end_.first_point.ms,
        end_.last_point.ms,
        std::move(flushed.sections),
        {},
        false,
        {}
    };
    manifest.copy_of_previous = end_.copy_of_last;
    manifest.current_as_of_ms =
        std::max<std::int64_t>(0, point ? point->time.ms : current_as_of_.ms);
    manifest.keep_ms = to_ms(context_.config.schedule.keep);
    manifest.interval_ms = to_ms(context_.config.schedule.interval);
    manifest.earlier_point_ms = end_.earlier_point.ms;
    if (end_.first_point.ms < 0)
        manifest.earlier_point_ms = std::max(end_.earlier_point, context_.last_stored_point).ms;
    if (point) add_point(manifest, *point);
    for (backup::LogCursor& cursor : flushed.cursors) {
        const auto stored = end_.cursors.find({cursor.topic_id, cursor.partition});
        if (next.number % backup::kAllCursorsEvery == 0 || stored == end_.cursors.end() ||
            stored->second != cursor)
            manifest.cursors.push_back(std::move(cursor));
    }
    if (needs_successor_ || manifest.has_point || !manifest.sections.empty() ||
        co_await is_idle_manifest_due()) {
        const std::string key = backup::manifest_key(end_.generation, next.number);
        SEALANE_CO_TRY(const BufferSlice content, kafka::encode(manifest, 0));
        const Uuid salt = context_.world.random_uuid();
        SEALANE_CO_TRY(
            const BufferSlice envelope,
            backup::seal_envelope(content.view(), key, context_.archive->keys(), salt, true)
        );
        const Status created = co_await context_.put(tasks_, key, envelope);
        if (!created && (created.error().is_stopped() || !SEALANE_MUTANT("backup-ignores-fencing")))
            co_return created;
        next.digest = backup::envelope_digest(envelope);
        extend_chain(end_, next);
        audit_.add(manifest);
        needs_successor_ = manifest.has_point;
        if (manifest.has_point) context_.last_stored_point = end_.last_point;
        written_at_ = context_.world.now();
        for (const backup::SectionEntry& section : manifest.sections) {
            for (const backup::RunExtent& run : section.runs) {
                context_.stored_records += run.to - run.from;
                context_.stored_bytes += run.bytes;
            }
        }
        release_stored(point ? &*point : nullptr);
    }
    if (point) context_.coverage.advance_to(*point);
    if (point) current_as_of_ = point->time;
    if (point) stored_point_ = std::move(point);
    co_return Status{};
}

}  // namespace sealane::mirror
