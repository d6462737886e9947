// Deleting: segments that retention no longer keeps, local segments that the tier has, and objects
// that no catalogue names.

#include "broker/tier/tiered_partition.hpp"
#include "common/base/text.hpp"

#include <algorithm>

namespace sealane::broker {

using runtime::Task;

namespace {

constexpr std::int64_t kAsTotalRetention = -2;
constexpr int kSweepsInLifetime = 4;
constexpr Duration kCatalogueForRetentionWithin = 10s;

// Each roll adds an entry to the catalogue, which every commit stores again. So with each commit
// after the first ones, an active segment may become a second older, up to an hour.
std::int64_t least_age_of_roll_ms(const TierCommit& commit) {
    constexpr std::int64_t kFirstCommits = 300;
    return to_ms(std::clamp<Duration>((commit.generation - kFirstCommits) * 1s, 0s, 1h));
}

LocalRetention local_retention_of(const TopicConfig& config) {
    const auto either = [&config](std::int64_t local, std::int64_t total) {
        if (local != kAsTotalRetention) return local;
        return config.cleanup_delete ? total : -1;
    };
    return {
        either(config.local_retention_ms, config.retention_ms),
        either(config.local_retention_bytes, config.retention_bytes)
    };
}

std::string text_of_commit(const TierCommit& commit) {
    return std::string(kafka::encode(commit, 0)->text());
}

}  // namespace

Task<std::vector<SegmentFacts>> TieredPartition::segments_if_expiring(WallTime now) {
    const LogConfig& config = log().config();
    const SegmentFacts oldest{commit_.start, commit_.first_end, 0, {commit_.first_newest_ms}};
    const bool may_be_too_large =
        config.retention_bytes >= 0 &&
        std::cmp_greater_equal(
            static_cast<std::uint64_t>(commit_.bytes) + log().size_bytes(), config.retention_bytes
        );
    if (!has_tiered_part() || (!may_be_too_large && !is_too_old(config, oldest, now)))
        co_return std::vector<SegmentFacts>{};
    // The retention of all other topics waits for this, so a store that hangs is left behind.
    struct Loading {
        explicit Loading(runtime::WaitQueue& waits) : ended(waits) {}
        std::optional<std::vector<SegmentFacts>> facts;
        runtime::Event ended;
    };
    const auto loading = std::make_shared<Loading>(context_.world.waits());
    spawn([this, loading]() -> Task<void> {
        const auto tiered = co_await open_up_to(local_start());
        loading->facts.emplace();
        if (tiered)
            loading->facts =
                facts_for_retention(tiered->catalogue(), partition_.log_start(), local_start());
        loading->ended.notify_all();
    });
    const Instant deadline = context_.world.now() + kCatalogueForRetentionWithin;
    while (!loading->facts && context_.world.now() < deadline)
        (void)co_await loading->ended.wait_until(deadline);
    co_return std::move(loading->facts).value_or(std::vector<SegmentFacts>{});
}

Task<Result<bool>> TieredPartition::agrees(const TieredLog& tiered, OffsetRange range) {
    const Catalogue& catalogue = tiered.catalogue();
    // Each replica compacts on its own, so what was once compacted cannot be compared.
    range.from = std::max({range.from, catalogue.rewritten_to, log().rewritten_end()});
    for (std::size_t i = catalogue.index_of(range.from); range.from < range.to; ++i) {
        const TieredSegment& entry = catalogue.segments.at(i);
        const OffsetRange part{std::max(range.from, entry.from), std::min(range.to, entry.end)};
        SEALANE_CO_TRY(const DigestHash stored, co_await tiered.digest_within(entry, part));
        SEALANE_CO_CHECK(check_open());
        SEALANE_CO_TRY(const RangeDigest own, co_await log().digest_of_range(part.from, part.to));
        SEALANE_CO_CHECK(check_open());
        if (own.hash != stored) co_return false;
        range.from = part.to;
    }
    co_return true;
}

Task<Status> TieredPartition::apply_local_retention(WallTime now) {
    const TopicConfig config = partition_.config();
    if (!config.remote_storage || context_.pauses_cleanup()) co_return Status{};
    if (!config.remote_copy_disabled) {
        LocalRetention own{-1, std::max<std::int64_t>(config.local_retention_bytes, -1)};
        if (config.local_retention_ms >= 0)
            own.ms = std::max(config.local_retention_ms, least_age_of_roll_ms(commit_));
        // Only sealed segments are uploaded, and the active ones alone can fill a disk.
        if (disk_.is_short && !troubles_.waiting &&
            (own.bytes < 0 || own.bytes > disk_.active_bytes))
            own.bytes = disk_.active_bytes;
        // A roll needs some space, which the deletions below may free.
        const Status rolled = co_await log().roll_if_outlived(now, own);
        if (!partition_.disk_full()) SEALANE_CO_CHECK(rolled);
        SEALANE_CO_CHECK(check_open());
    }
    const TierCommit commit = commit_;
    const Offset from = local_start();
    if (!commit.has_segments() || commit.start > partition_.log_start() || commit.end <= from ||
        is_cutting_)
        co_return Status{};
    const LocalRetention keep =
        disk_.is_short ? LocalRetention{.bytes = 0} : local_retention_of(config);
    const Offset covered = std::min(commit.end, partition_.high_watermark());
    SEALANE_CO_TRY(const LocalStart start, co_await log().locally_expired_end(now, keep, covered));
    if (start.offset <= from) co_return Status{};
    SEALANE_CO_CHECK(co_await context_.store.probe(folder_.key_of(commit.catalogue, kCatalogueKind))
    );
    SEALANE_CO_TRY(const TieredLog tiered, co_await open(commit));
    SEALANE_CO_TRY(const bool is_same, co_await agrees(tiered, {from, start.offset}));
    SEALANE_CO_CHECK(co_await tiered.check_objects({from, start.offset}));
    const Catalogue& catalogue = tiered.catalogue();
    const std::size_t last = catalogue.index_of(start.offset - 1);
    SEALANE_CO_TRY(SegmentContents contents, co_await tiered.contents_of(catalogue.segments[last]));
    // A trim, a truncation or a cut of the catalogue may have come in between.
    const auto is_unchanged = [&] {
        return !partition_.closed() && from == local_start() && !is_cutting_ &&
               commit_.has_segments() && commit_.end >= commit.end;
    };
    if (!is_unchanged()) co_return Status{};
    if (!is_same)
        co_return fail(
            ErrorCode::kKafkaStorageError,
            concat(
                "this replica's offsets ",
                from.value,
                " to ",
                start.offset.value - 1,
                " differ from the tier's, so they stay on the disk"
            )
        );
    SEALANE_CO_CHECK(co_await save_contents(std::move(contents)));
    if (!is_unchanged()) co_return Status{};
    co_return co_await log().drop_tiered_segments(start, text_of_commit(commit_));
}

// Segments with an open transaction are not uploaded, and only further appends can end that.
bool TieredPartition::will_free_space() const {
    const TopicConfig& config = partition_.config();
    if (!config.remote_storage || config.remote_copy_disabled || context_.pauses_cleanup())
        return false;
    if (troubles_.upload || troubles_.upkeep || troubles_.damage) return false;
    const bool has_only_active = log().segment_count() == 1;
    if (has_only_active) return std::cmp_greater(log().size_bytes(), disk_.active_bytes);
    const std::optional<Offset> end = log().finished_end(local_start());
    return !end || *end <= partition_.last_stable();
}

// The only replica has lost its first segments, or the file that says that the tier has them.
Task<void> TieredPartition::restore_tiered_part() {
    if (!commit_.has_segments() || commit_.end < local_start() || !co_await context_.announce() ||
        partition_.closed())
        co_return;
    const Status done =
        co_await log().replace_first_segments({commit_.start, text_of_commit(commit_)});
    troubles_.upkeep = done ? std::nullopt : std::optional(done.error());
    if (!done || partition_.closed()) co_return;
    partition_.on_first_segments_replaced();
    log_lines_.warning(
        "the tier replaces the first segments of a log, which are missing on the disk",
        {{"partition", partition_.id().to_string()}, {"local_start", local_start()}}
    );
}

Task<void> TieredPartition::maintain(WallTime now, DiskShare disk) {
    disk_ = disk;
    if (partition_.closed() || log().offline_cause() || runs_catch_up_) co_return;
    if (log().lacks_first_segments() && partition_.replica_count() == 1)
        co_return co_await restore_tiered_part();
    if (partition_.damage()) co_return;
    log().note_tier_start(commit_.start);
    if (partition_.leads() && !is_cutting_ && is_ahead_of_log()) co_return catch_up();
    const auto steps = [&]() -> Task<Status> {
        // An earlier leader may have deleted records before this replica heard of it.
        const bool starts_too_early =
            commit_.has_segments() && commit_.start > partition_.log_start();
        if (partition_.leads() && starts_too_early && commit_.start <= partition_.high_watermark())
            SEALANE_CO_CHECK(co_await partition_.delete_records(commit_.start));
        SEALANE_CO_CHECK(check_open());
        if (commit_.generation > 0 && log().tier_commit() != text_of_commit(commit_)) {
            SEALANE_CO_CHECK(co_await context_.announce());
            SEALANE_CO_CHECK(check_open());
            SEALANE_CO_CHECK(co_await log().save_tier_commit(text_of_commit(commit_)));
            SEALANE_CO_CHECK(check_open());
        }
        co_return co_await apply_local_retention(now);
    };
    const Status done = co_await steps();
    troubles_.upkeep = done ? std::nullopt : std::optional(done.error());
}

Task<Status> TieredPartition::sweep(WallTime now) {
    const TierCommit commit = commit_;
    SweepPlan plan(commit, {now.ms - to_ms(context_.config.unnamed_lifetime)});
    SEALANE_CO_TRY(const TieredLog tiered, co_await open(commit));
    plan.keep(tiered.catalogue());
    const auto is_unnamed = [&plan](const std::string& key) { return plan.may_delete(key); };
    SEALANE_CO_TRY(auto objects, co_await context_.store.list(folder_.prefix, is_unnamed));
    std::vector<std::string> keys;
    keys.reserve(objects.size());
    for (const store::StoredObject& object : objects) keys.push_back(object.key);
    if (const auto earlier = plan.catalogue_at_cutoff(keys)) {
        plan.keep(*earlier);
        const auto catalogue = co_await context_.store.catalogue(folder_, *earlier);
        if (catalogue) plan.keep(**catalogue);
        if (!catalogue && catalogue.error().code() != ErrorCode::kCorrupt)
            co_return fail(catalogue.error());
    }
    for (const UploadedSegment& one : uncommitted_) plan.keep(one.segment.id);
    if (replacement_) plan.keep(replacement_->uploaded.id);
    if (being_uploaded_) plan.keep(*being_uploaded_);
    std::erase_if(objects, [&](const store::StoredObject& one) { return !is_unnamed(one.key); });
    if (objects.empty()) co_return Status{};
    // A later commit, or one that may yet be accepted, can name any of them.
    if (commit != commit_ || proposed_generation_ > commit.generation || is_cutting_)
        co_return fail(ErrorCode::kBusy);
    // The controller confirms that this broker still leads, and that this is the current commit.
    if (!co_await propose(commit)) co_return fail(ErrorCode::kBusy);
    co_return co_await context_.store.remove(std::move(objects));
}

Task<void> TieredPartition::sweep_if_due(WallTime now) {
    if (!partition_.leads()) troubles_.sweep.reset();
    if (!partition_.leads() || commit_.generation == 0 ||
        commit_.generation != stored_.generation || context_.pauses_cleanup())
        co_return;
    const Duration period = context_.config.unnamed_lifetime / kSweepsInLifetime;
    // The partitions of a broker take turns.
    if (next_sweep_ == Instant{})
        next_sweep_ = context_.world.now() +
                      std::chrono::milliseconds(context_.world.rng().between(0, to_ms(period)));
    if (context_.world.now() < next_sweep_) co_return;
    const Status done = co_await sweep(now);
    if (!done && done.error().code() == ErrorCode::kBusy) co_return;
    troubles_.sweep = done ? std::nullopt : std::optional(done.error());
    next_sweep_ =
        context_.world.now() + (done ? period : period / kSweepsInLifetime / kSweepsInLifetime);
}

}  // namespace sealane::broker
