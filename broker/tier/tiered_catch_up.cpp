// A replica that ends below the tier's end continues there: it loads the states and the leader
// epochs, and none of the history.

#include "broker/replication/set_aside_records.hpp"
#include "broker/tier/tiered_partition.hpp"
#include "common/base/text.hpp"
#include "common/runtime/on_shard.hpp"

#include <algorithm>

namespace sealane::broker {

using runtime::Task;

namespace {
constexpr Duration kRetryCatchUp = 1s;
constexpr std::size_t kReplayedAtOnce = 4U << 20U;

// The first offset of the range that the two logs have from different leaders, or the range's end.
Offset end_of_common_epochs(const EpochCache& one, const EpochCache& other, OffsetRange range) {
    Offset end = range.to;
    for (const EpochCache* epochs : {&one, &other}) {
        for (const EpochStart& entry : epochs->entries()) {
            const Offset at = std::max(entry.start, range.from);
            const auto [low, high] = std::minmax({one.epoch_at(at), other.epoch_at(at)});
            if (low != kNoLeaderEpoch && low != high) end = std::min(end, at);
        }
    }
    return end;
}
}  // namespace

bool TieredPartition::contradicts_tier() const {
    if (commit_.end > partition_.log_end() || commit_.end <= partition_.log_start()) return false;
    const LeaderEpoch own = partition_.epochs().epoch_at(commit_.end - 1);
    return own != kNoLeaderEpoch && commit_.last_epoch != kNoLeaderEpoch &&
           own != commit_.last_epoch;
}

bool TieredPartition::is_ahead_of_log() const {
    if (partition_.closed()) return false;
    return is_restarting_ ||
           (commit_.has_segments() && (commit_.end > partition_.log_end() || contradicts_tier()));
}

bool TieredPartition::leaves_gap() const {
    return has_tiered_part() && extent().end < local_start();
}

void TieredPartition::catch_up() {
    if (!std::exchange(runs_catch_up_, true)) spawn([this] { return run_catch_up(); });
}

// A follower's fetcher asks again by itself, and so does a leader's maintenance.
Task<void> TieredPartition::run_catch_up() {
    for (;;) {
        const Status done = co_await catch_up_once();
        const bool has_failed = !done && done.error().code() != ErrorCode::kNotLeaderOrFollower;
        if (has_failed && !troubles_.upkeep)
            log_lines_.warning(
                "a replica cannot continue from the tier",
                {{"partition", partition_.id().to_string()}, {"cause", done.error()}}
            );
        troubles_.upkeep =
            has_failed ? std::optional(done.error().in("continuing from the tier")) : std::nullopt;
        if (done && partition_.awaits_tier()) co_await context_.take_role_again(owner_.lock());
        if (!partition_.awaits_tier() || !co_await context_.tasks.sleep(kRetryCatchUp)) break;
    }
    runs_catch_up_ = false;
}

Task<Status> TieredPartition::catch_up_once() {
    SEALANE_CO_CHECK(check_open());
    if (!commit_.has_segments() || is_cutting_) co_return Status{};
    if (partition_.awaits_tier()) {
        if (!is_ahead_of_log()) co_return Status{};
        // This is the way out if the objects that it needs are lost.
        if (is_being_removed()) co_return co_await give_up_tier();
        SEALANE_CO_TRY(const bool is_redundant, co_await has_only_tiered_records());
        co_return co_await load(is_redundant ? OwnRecords::kAreDropped : OwnRecords::kAreSetAside);
    }
    if (partition_.leads() && contradicts_tier())
        co_return fail(
            ErrorCode::kKafkaStorageError,
            "its leader's log contradicts the tier; elect another leader, or restart this broker"
        );
    if (partition_.role() == ReplicaRole::kNone) co_return Status{};
    if (partition_.compares()) co_return co_await compare_untrusted_end();
    if (partition_.log_end() >= commit_.end) co_return Status{};
    co_return co_await load(OwnRecords::kArePrefix);
}

Task<Result<bool>> TieredPartition::has_only_tiered_records() {
    const OffsetRange own{std::max(local_start(), commit_.start), partition_.log_end()};
    if (own.from >= own.to || own.to > commit_.end) co_return own.from >= own.to;
    SEALANE_CO_TRY(const TieredLog tiered, co_await open(commit_));
    // Where the store cannot show that, the records are kept.
    const auto is_same = co_await agrees(tiered, own);
    const bool is_there = is_same.value_or(false) && co_await tiered.check_objects(own);
    SEALANE_CO_CHECK(check_open());
    co_return is_there;
}

Task<Status> TieredPartition::set_own_records_aside() {
    const SetAsideReason reason{
        SetAsideKind::kDiverged,
        "a log of " + partition_.id().to_string() + " that was elected, but does not fit the tier"
    };
    co_return co_await runtime::on_every_shard(context_.world, [&] {
        return set_aside_records(
            partition_.directory(), owner_.lock(), local_start(), reason, context_.tasks
        );
    });
}

// No offset that the tier had is used again.
Task<Status> TieredPartition::give_up_tier() {
    SEALANE_CO_CHECK(co_await set_own_records_aside());
    if (!partition_.awaits_tier()) co_return fail(ErrorCode::kNotLeaderOrFollower);
    const Offset end = commit_.end;
    SEALANE_CO_CHECK(co_await log().restart_at(end));
    SEALANE_CO_CHECK(check_open());
    partition_.on_loaded_from_tier(end);
    co_return Status{};
}

// The leader no longer has the records with which a follower compares what a crash has left.
Task<Status> TieredPartition::compare_untrusted_end() {
    const Offset from = log().trusted_end();
    const Offset to = std::min(partition_.log_end(), commit_.end);
    if (from >= to) co_return Status{};
    const Offset first = std::max(from, commit_.start);
    SEALANE_CO_TRY(const TieredLog tiered, co_await open(commit_));
    // After a loss of metadata, equal epochs do not show that two logs are equal.
    const Offset common =
        partition_.history().has_suspect_epochs()
            ? to
            : end_of_common_epochs(
                  partition_.epochs(), tiered.catalogue().epoch_cache(), {first, to}
              );
    SEALANE_CO_TRY(const bool is_same, co_await agrees(tiered, {first, common}));
    if (log().trusted_end() != from || partition_.log_end() < to) co_return Status{};
    if (!is_same)
        co_return partition_.retire_if(
            concat("it differs from the tier below offset ", common.value)
        );
    // A later leader has replaced the rest. The next fetch names that rest's epoch, so the leader
    // reports the divergence, and the follower truncates as it does without a crash.
    log().trust_to(common < to ? partition_.log_end() : to);
    co_return Status{};
}

Task<Status> TieredPartition::restart_from(
    const TieredLog& tiered,
    TierCommit commit,
    std::optional<std::size_t> segment,
    OwnRecords own,
    const std::function<Status()>& check
) {
    const Catalogue& catalogue = tiered.catalogue();
    TierBoundary boundary{
        .bounds =
            {std::max(partition_.log_start(), commit.start),
             std::string(kafka::encode(commit, 0)->text())},
        .start = {catalogue.segments.front().base},
        .rewritten_to = catalogue.rewritten_to,
        .epochs = catalogue.epoch_cache(),
        .snapshots = {},
    };
    if (segment) {
        const TieredSegment& entry = catalogue.segments[*segment];
        std::vector<std::string> suffixes;
        for (const LogState* state : partition_.states()) suffixes.emplace_back(state->suffix());
        boundary.start = {entry.end};
        SEALANE_CO_TRY(
            boundary.snapshots, co_await tiered.snapshots_of(entry, std::move(suffixes))
        );
        SEALANE_CO_TRY(SegmentContents contents, co_await tiered.contents_of(entry));
        SEALANE_CO_CHECK(co_await context_.announce());
        SEALANE_CO_CHECK(check());
        // Until the log has restarted, later contents than it needs only make scans more careful.
        if (entry.end >= local_start())
            SEALANE_CO_CHECK(co_await save_contents(std::move(contents)));
    }
    SEALANE_CO_CHECK(check());
    if (own == OwnRecords::kAreSetAside) {
        SEALANE_CO_CHECK(co_await set_own_records_aside());
        SEALANE_CO_CHECK(check());
    }
    log_lines_.info(
        "replica continues from the tier",
        {{"partition", partition_.id().to_string()},
         {"log_end", partition_.log_end()},
         {"offset", boundary.start.offset}}
    );
    windows_.clear();
    is_restarting_ = true;
    const Status done = co_await log().restart_from(std::move(boundary));
    is_restarting_ = false;
    if (!partition_.closed()) partition_.on_loaded_from_tier(commit.end);
    co_return done;
}

Task<Status> TieredPartition::load(OwnRecords own) {
    const TierCommit commit = commit_;
    const std::uint64_t reign = partition_.reign();
    const std::function<Status()> check = [&]() -> Status {
        if (partition_.closed() || partition_.reign() != reign || commit_.end < commit.end)
            return fail(ErrorCode::kNotLeaderOrFollower);
        return {};
    };
    const Offset own_end = partition_.log_end();
    SEALANE_CO_CHECK(check());
    SEALANE_CO_TRY(const TieredLog tiered, co_await open(commit));
    // A segment lacks snapshots if a cut has shortened it, or if a crash has lost them. The batches
    // after the last snapshots are then copied.
    const std::vector<TieredSegment>& all = tiered.catalogue().segments;
    std::optional<std::size_t> segment;
    for (std::size_t i = 0; i < all.size(); ++i)
        if (all[i].has_snapshots) segment = i;
    const std::function<Status()> check_unwritten = [&]() -> Status {
        SEALANE_CHECK(check());
        if (partition_.log_end() != own_end) return fail(ErrorCode::kNotLeaderOrFollower);
        return {};
    };
    if (own != OwnRecords::kArePrefix || own_end < (segment ? all[*segment].end : commit.start))
        SEALANE_CO_CHECK(co_await restart_from(tiered, commit, segment, own, check_unwritten));
    std::optional<TierPlace> place;
    SEALANE_CO_CHECK(check());
    for (Offset next = std::max(partition_.log_end(), commit.start); next < commit.end;) {
        const Offset end = partition_.log_end();
        SEALANE_CO_TRY(
            TieredBatches read, co_await tiered.read({next, kReplayedAtOnce, commit.end}, place)
        );
        SEALANE_CO_CHECK(check());
        // A follower's fetcher has taken over.
        if (partition_.log_end() != end) co_return Status{};
        place = read.next_place;
        next = read.next;
        if (read.batches.empty()) continue;
        SEALANE_CO_TRY(
            const AppendOutcome appended,
            co_await log().append_as_is(std::move(read.batches), OffsetGaps::kAllowed)
        );
        SEALANE_CO_CHECK(check());
        if (appended.kind == AppendOutcome::Kind::kUnexpectedPosition)
            co_return partition_.retire_if("its last batch does not fit the tier's");
    }
    SEALANE_CO_CHECK(co_await log().sync());
    SEALANE_CO_CHECK(check());
    partition_.on_loaded_from_tier(std::max(commit.end, partition_.high_watermark()));
    co_return Status{};
}

}  // namespace sealane::broker
