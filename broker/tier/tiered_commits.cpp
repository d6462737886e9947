// What a leader does to the catalogue: it uploads sealed segments, drops the expired ones, and cuts
// those that a link truncates.

#include "broker/tier/segment_upload.hpp"
#include "broker/tier/tiered_partition.hpp"

#include <algorithm>

namespace sealane::broker {

using runtime::Task;

Offset TieredPartition::next_upload_start() const {
    Offset from = partition_.log_start();
    if (commit_.has_segments()) from = std::max(from, commit_.end);
    return uncommitted_.empty() ? from : std::max(from, uncommitted_.back().segment.end);
}

std::optional<OffsetRange> TieredPartition::due_upload() {
    const TopicConfig& config = partition_.config();
    if (!partition_.leads() || !config.remote_storage || config.remote_copy_disabled) {
        troubles_.waiting.reset();
        troubles_.upload.reset();
        if (!partition_.leads()) uncommitted_.clear();
        return std::nullopt;
    }
    if (is_cutting_ || is_ahead_of_log()) return std::nullopt;
    const Offset from = next_upload_start();
    if (from < local_start()) {
        (void)note_gap(local_start());
        return std::nullopt;
    }
    if (commit_.has_segments() && commit_.end < partition_.log_start() && !may_trim()) {
        troubles_.upload = Error(
            ErrorCode::kPolicyViolation,
            "uploads wait until cleanup resumes and the log has no damage, because the log starts "
            "beyond the tier's end"
        );
        if (!troubles_.waiting) troubles_.waiting = Waiting{from, context_.world.now()};
        return std::nullopt;
    }
    // A synchronous primary waits for its standby, so that a failover cuts nothing here.
    std::optional<Offset> end = log().finished_end(from);
    if (end && *end > partition_.readable_stable()) end.reset();
    const Offset oldest = uncommitted_.empty() ? from : uncommitted_.front().segment.from;
    if (!end && uncommitted_.empty()) {
        troubles_.waiting.reset();
        troubles_.upload.reset();
    } else if (!troubles_.waiting || troubles_.waiting->from != oldest) {
        troubles_.waiting = Waiting{oldest, context_.world.now()};
    }
    if (!end || partition_.damage()) return std::nullopt;
    return OffsetRange{from, *end};
}

void TieredPartition::upload_if_due() {
    const bool is_due = due_upload() || may_upload_again();
    if (!is_due || runs_uploads_ || context_.world.now() < next_upload_) return;
    runs_uploads_ = true;
    spawn([this] { return run_uploads(); });
}

bool TieredPartition::has_lost_segment_on_disk() const {
    return has_lost_records() && troubles_.damage->lost == TierDamage::Lost::kSegments &&
           std::max(troubles_.damage->offsets.from, partition_.log_start()) >= local_start();
}

bool TieredPartition::has_lost_catalogue_on_disk() const {
    return has_lost_records() && troubles_.damage->lost == TierDamage::Lost::kCatalogue &&
           !has_tiered_part();
}

bool TieredPartition::may_begin_again() const {
    return has_lost_catalogue_on_disk() && may_trim() && !partition_.config().remote_copy_disabled;
}

bool TieredPartition::may_upload_again() const {
    return partition_.leads() && has_lost_segment_on_disk() && !partition_.damage() &&
           !partition_.config().remote_copy_disabled && !is_cutting_ && !replacement_ &&
           proposed_generation_ <= commit_.generation;
}

// The new segment takes the place of the lost one, so the catalogue never has a gap.
Task<Status> TieredPartition::upload_again() {
    const Offset from = std::max(troubles_.damage->offsets.from, partition_.log_start());
    SEALANE_CO_TRY(const TieredLog tiered, co_await open(commit_));
    const std::vector<TieredSegment>& all = tiered.catalogue().segments;
    const std::size_t index = tiered.catalogue().index_of(from);
    if (index == all.size()) co_return Status{};
    const TieredSegment& lost = all[index];
    if (co_await tiered.check_whole(lost)) {
        co_await probe();
        co_return Status{};
    }
    const auto slot = co_await context_.uploads.borrow(1);
    std::optional<TieredSegment> previous;
    if (index > 0 && lost.from > partition_.log_start()) previous = all[index - 1];
    const OffsetRange range{std::max(lost.from, partition_.log_start()), lost.end};
    SEALANE_CO_TRY(const auto again, co_await upload_after(previous, range));
    // The digest covers records that a trim has deleted since.
    const bool is_trimmed = range.from > lost.from;
    if (!again || again->segment.end != lost.end ||
        (!is_trimmed && (again->segment.from != lost.from || again->segment.digest != lost.digest)))
        co_return fail(ErrorCode::kKafkaStorageError, "the disk has other batches there");
    replacement_ = Replacement{lost, again->segment};
    log_lines_.warning(
        "a segment that the tier has lost was uploaded again",
        {{"partition", partition_.id().to_string()}, {"offset", lost.from}}
    );
    co_return Status{};
}

Task<void> TieredPartition::run_uploads() {
    if (may_upload_again()) {
        if (const Status done = co_await upload_again(); !done) troubles_.upload = done.error();
        next_upload_ = context_.world.now() + context_.config.interval;
    }
    while (!context_.tasks.stopping() && due_upload()) {
        const auto slot = co_await context_.uploads.borrow(1);
        const std::optional<OffsetRange> range = due_upload();
        if (!range) break;
        const std::uint64_t cuts = cuts_;
        const Status done = co_await upload(*range);
        if (done) continue;
        // A trim or a new role is no failure.
        if (!partition_.leads() || cuts != cuts_ || range->from < partition_.log_start()) break;
        if (!std::exchange(troubles_.upload, done.error()))
            log_lines_.warning(
                "a segment cannot be uploaded",
                {{"partition", partition_.id().to_string()},
                 {"offset", range->from},
                 {"cause", done.error()}}
            );
        next_upload_ = context_.world.now() + context_.config.interval;
        break;
    }
    runs_uploads_ = false;
}

Task<Status> TieredPartition::upload(OffsetRange range) {
    const std::uint64_t cuts = cuts_;
    const std::uint64_t reign = partition_.reign();
    std::optional<TieredSegment> previous;
    // Segments that are wholly below the log start are about to leave the catalogue.
    if (range.from > partition_.log_start() && !uncommitted_.empty()) {
        previous = uncommitted_.back().segment;
    } else if (range.from > partition_.log_start()) {
        SEALANE_CO_TRY(const TieredLog tiered, co_await open_up_to(range.from));
        previous = tiered.catalogue().segments.back();
    }
    SEALANE_CO_TRY(auto uploaded, co_await upload_after(previous, range));
    if (!uploaded)
        co_return fail(
            ErrorCode::kKafkaStorageError, "the segment has neither batches nor snapshots"
        );
    if (cuts == cuts_ && reign == partition_.reign()) uncommitted_.push_back(*std::move(uploaded));
    troubles_.upload.reset();
    co_return Status{};
}

Task<Result<std::optional<UploadedSegment>>> TieredPartition::upload_after(
    std::optional<TieredSegment> previous, OffsetRange range
) {
    UploadOrder order{context_.store.new_id(), range, std::nullopt};
    if (previous) {
        const TieredLog tiered = log_of(std::make_shared<Catalogue>());
        SEALANE_CO_TRY(order.previous, co_await tiered.contents_of(*previous));
    }
    const TierObjectId id = order.id;
    being_uploaded_ = id;
    auto uploaded = co_await upload_segment(context_.store, folder_, partition_, std::move(order));
    if (being_uploaded_ == id) being_uploaded_.reset();
    co_return uploaded;
}

// A log that has lost files starts too late, and the tier may have the only copy of the rest.
bool TieredPartition::may_trim() const {
    return !context_.pauses_cleanup() && !partition_.damage() && !log().lacks_first_segments();
}

bool TieredPartition::is_being_removed() const {
    return !partition_.config().remote_storage && partition_.config().remote_delete_on_disable;
}

Task<Result<TierCommit>> TieredPartition::store_catalogue(
    const Catalogue& catalogue, TierCommit before, Offset empty_at
) {
    const TierCommit commit = commit_of(catalogue, context_.store.new_id(), before, empty_at);
    if (commit.has_segments())
        SEALANE_CO_CHECK(
            co_await context_.store.write_catalogue(folder_, commit.catalogue, catalogue)
        );
    co_return commit;
}

Task<Result<TierCommit>> TieredPartition::next_commit(TierCommit before) {
    const Offset start = may_trim() ? partition_.log_start() : kNoOffset;
    if (is_being_removed() && may_trim()) {
        uncommitted_.clear();
        co_return co_await store_catalogue({}, before, before.end);
    }
    // The uploads then fill an empty catalogue.
    if (may_begin_again()) {
        uncommitted_.clear();
        troubles_.damage.reset();
        co_return co_await store_catalogue({}, before, start);
    }
    // The objects of a commit that the cluster has forgotten may have been swept since.
    if (before.generation > stored_.generation && before.has_segments()) {
        const Status found =
            co_await context_.store.probe(folder_.key_of(before.catalogue, kCatalogueKind));
        if (!found && found.error().code() == ErrorCode::kCorrupt && stored_.generation > 0)
            adopt(stored_);
        SEALANE_CO_CHECK(found);
    }
    const std::vector<UploadedSegment> added = uncommitted_;
    const bool drops_some = before.has_segments() && before.first_end <= start;
    const std::optional<Replacement> replacement = std::exchange(replacement_, std::nullopt);
    if (added.empty() && !drops_some && !replacement) {
        ++before.generation;
        co_return before;
    }
    Catalogue catalogue;
    // A catalogue that is lost is not needed once its offsets have been given up.
    if (before.end > start) {
        SEALANE_CO_TRY(const TieredLog tiered, co_await open(before));
        catalogue = tiered.catalogue();
    }
    catalogue.drop_below(start);
    if (replacement)
        std::ranges::replace(catalogue.segments, replacement->lost, replacement->uploaded);
    for (const UploadedSegment& one : added) {
        // The replicas would take the start of such a catalogue for a deletion. An upload that has
        // outlived the removal of the tier leads to one.
        const bool skips_records =
            catalogue.segments.empty() && one.segment.from > partition_.log_start();
        if (one.segment.end <= start || (!skips_records && catalogue.append(one))) continue;
        uncommitted_.clear();
        co_return fail(
            ErrorCode::kKafkaStorageError, "the uploaded segments do not continue the catalogue"
        );
    }
    co_return co_await store_catalogue(catalogue, before, std::max(start, before.start));
}

kafka::CommitTierRequest::Partition TieredPartition::proposal_of(const TierCommit& commit) const {
    return {partition_.topic_id(), partition_.id().partition, partition_.leader_epoch(), commit};
}

Task<std::optional<kafka::CommitTierRequest::Partition>> TieredPartition::prepare_commit() {
    if (!partition_.leads() || is_cutting_) co_return std::nullopt;
    if (may_trim())
        std::erase_if(uncommitted_, [this](const UploadedSegment& one) {
            return one.segment.end <= partition_.log_start();
        });
    const bool shrinks =
        commit_.has_segments() && may_trim() &&
        (is_being_removed() || may_begin_again() || commit_.first_end <= partition_.log_start());
    const bool is_unsettled =
        proposed_generation_ > commit_.generation || commit_.generation > stored_.generation;
    if (uncommitted_.empty() && !replacement_ && !shrinks && !is_unsettled) co_return std::nullopt;
    auto proposal = proposal_of(commit_);
    const std::uint64_t cuts = cuts_;
    proposed_generation_ = commit_.generation + 1;
    const auto next = co_await next_commit(commit_);
    if (!next) troubles_.upload = next.error();
    if (!next || cuts != cuts_ || !partition_.leads()) co_return std::nullopt;
    proposed_end_ = std::max(proposed_end_, next->end);
    proposal.commit = *next;
    co_return proposal;
}

void TieredPartition::on_commit(const TierCommit& proposed, const Status& outcome) {
    if (!outcome) {
        troubles_.upload = outcome.error().in("the commit");
    } else if (proposed.generation >= commit_.generation) {
        on_stored(proposed);
    }
}

Task<Status> TieredPartition::propose(TierCommit commit) {
    if (!partition_.leads()) co_return fail(ErrorCode::kNotLeaderOrFollower);
    const std::vector<Status> outcomes = co_await context_.commit({proposal_of(commit)});
    if (!outcomes.front())
        co_return fail(
            ErrorCode::kKafkaStorageError,
            outcomes.front().error().in("the tier's commit").to_string()
        );
    on_commit(commit, outcomes.front());
    co_return check_open();
}

// Even where the catalogue ends early enough, a new generation fences a commit that is under way.
Task<Status> TieredPartition::cut_catalogue(Cut what, Offset end) {
    const TierCommit before = commit_;
    if (end >= std::max(extent().end, proposed_end_)) co_return Status{};
    proposed_generation_ = before.generation + 1;
    TierCommit next = before;
    ++next.generation;
    if (end < extent().end) {
        Catalogue catalogue;
        // A cut that keeps nothing must work without the old catalogue, which may be lost.
        if (what == Cut::kTail && end > partition_.log_start()) {
            SEALANE_CO_TRY(const TieredLog tiered, co_await open(before));
            catalogue = tiered.catalogue();
            catalogue.drop_beyond(end);
            catalogue.drop_below(partition_.log_start());
            std::optional<TieredSegment> previous;
            if (!catalogue.segments.empty()) previous = catalogue.segments.back();
            // The segment that holds `end` is replaced by a shorter one.
            if (const Offset from = previous ? previous->end : partition_.log_start(); from < end) {
                SEALANE_CO_TRY(const auto rest, co_await upload_after(previous, {from, end}));
                if (rest && !catalogue.append(*rest))
                    co_return fail(ErrorCode::kKafkaStorageError, "the tier cannot be cut there");
            }
        }
        SEALANE_CO_TRY(
            next, co_await store_catalogue(catalogue, before, std::min(end, partition_.log_start()))
        );
    }
    SEALANE_CO_CHECK(co_await propose(next));
    proposed_end_ = kNoOffset;
    co_return Status{};
}

Task<Status> TieredPartition::cut(Cut what, Offset end) {
    if (std::exchange(is_cutting_, true))
        co_return fail(ErrorCode::kRequestTimedOut, "the tier is being cut");
    ++cuts_;
    uncommitted_.clear();
    const std::uint64_t reign = partition_.reign();
    Status done = co_await cut_catalogue(what, end);
    if (done && (!partition_.leads() || partition_.reign() != reign))
        done = fail(ErrorCode::kNotLeaderOrFollower);
    if (done && !commit_.has_segments()) troubles_.damage.reset();
    if (done && what == Cut::kEverything) {
        done = co_await log().restart_at(end);
    } else if (done && end >= local_start()) {
        done = co_await log().truncate_to(end);
    } else if (done && commit_.has_segments() && commit_.end > partition_.log_start()) {
        done = co_await load(OwnRecords::kAreDropped);
    } else if (done) {
        done = co_await log().restart_at(partition_.log_start());
    }
    windows_.clear();
    is_cutting_ = false;
    co_return done;
}

Task<Status> TieredPartition::truncate_to(Offset end) {
    if (end >= partition_.log_end() || end < partition_.log_start()) return log().truncate_to(end);
    return cut(Cut::kTail, end);
}

Task<Status> TieredPartition::restart_at(Offset start) {
    return cut(Cut::kEverything, start);
}

}  // namespace sealane::broker
