#include "broker/queues/share_partition.hpp"

#include "broker/groups/share/share_snapshot.hpp"
#include "broker/queues/log_history.hpp"
#include "common/kafka/records/batch_cursor.hpp"

#include <algorithm>

namespace sealane::broker::queues {
namespace {

using runtime::Task;

constexpr Duration kStoreBackoff = 100ms;
constexpr Duration kRefusalLasts = 1s;
constexpr Duration kConfirmClaimEvery = 30s;
constexpr Duration kIdleWindowLasts = 300s;
constexpr std::size_t kSmallestShareRead = 16U << 10U;
constexpr std::size_t kLargestShareRead = 1U << 20U;
constexpr int kMostReadsOfVisit = 16;

WindowLimits limits_of(const ShareSettings& settings) {
    return {
        std::chrono::milliseconds(settings.lock_duration_ms),
        settings.delivery_limit,
        settings.max_locks
    };
}

// A new SharePartition would get past this.
Error outdated(std::string why) {
    return {ErrorCode::kFencedStateEpoch, std::move(why)};
}

// Clients stop at any error of a partition that they do not expect.
Error refusal_of_claim(ErrorCode code) {
    if (code == ErrorCode::kFencedLeaderEpoch)
        return {ErrorCode::kNotLeaderOrFollower, "The partition has a new leader."};
    return {
        ErrorCode::kUnknownTopicOrPartition,
        "The share group does not exist, or has not subscribed to the topic."
    };
}

}  // namespace

SharePartition::SharePartition(
    Shard& shard, GroupName group, PartitionPtr partition, const ShareSettings& settings
)
    : shard_(shard),
      group_(std::move(group)),
      partition_(std::move(partition)),
      settings_(settings) {
    ++shard_.unloaded;
}

Task<void> SharePartition::run() {
    Status status = co_await load();
    const bool is_loaded = status.has_value();
    if (is_loaded) {
        --shard_.unloaded;
        status = co_await serve();
    }
    close(status.error());
    if (!is_outdated()) (void)co_await services_.tasks.sleep(kRefusalLasts);
    if (!is_loaded) --shard_.unloaded;
}

void SharePartition::close(Error cause) {
    if (closed_by_) return;
    closed_by_ = std::move(cause);
    work_.notify_all();
    stored_.notify_all();
    openings_.tell();
}

bool SharePartition::is_outdated() {
    if (const Status usable = check(); !usable) close(usable.error());
    return closed_by_ && closed_by_->code() == ErrorCode::kFencedStateEpoch;
}

Status SharePartition::check() const {
    SEALANE_ASSERT(runtime::holds_shard(partition_->owner()));
    if (closed_by_) return fail(*closed_by_);
    if (!partition_->leads() || partition_->reign() != reign_)
        return fail(outdated("the leadership has ended"));
    if (window_ &&
        common_end(partition_->epochs(), partition_->log_end(), last_epoch_) < window_->end())
        return fail(outdated("the log was truncated"));
    if (services_.tasks.stopping())
        return fail(ErrorCode::kNotLeaderOrFollower, "The broker is stopping.");
    return {};
}

StateChannel::Write SharePartition::claim_request() const {
    return {
        {group_.qualified, partition_->id().topic, partition_->id().partition},
        {.topic_id = partition_->topic_id(), .claim = claim_},
        partition_->leader_epoch()
    };
}

Task<Status> SharePartition::load() {
    Result<StateChannel::Outcome> claimed;
    for (;;) {
        claimed = co_await shard_.channel.exchange(group_, [this] { return claim_request(); });
        SEALANE_CO_CHECK(check());
        if (claimed) break;
        if (services_.world.now() >= used_at_ + kConfirmClaimEvery)
            co_return fail(outdated("no member asks for it"));
        (void)co_await services_.tasks.sleep(kStoreBackoff);
    }
    if (claimed->error_code != ErrorCode::kNone)
        co_return fail(refusal_of_claim(claimed->error_code));
    kafka::ShareSnapshot& stored = claimed->snapshot;
    if (!groups::is_well_formed(stored))
        co_return fail(ErrorCode::kUnknownServerError, "The stored state is malformed.");
    if (stored.start == kNoOffset) {
        const ShareReset reset = claimed->starts_at_first_record
                                     ? ShareReset{ShareReset::To::kEarliest}
                                     : settings_.reset;
        SEALANE_CO_TRY(stored.start, co_await first_start_offset(reset));
        SEALANE_CO_CHECK(check());
    }
    const Offset end = common_end(
        partition_->epochs(), partition_->log_end(), {stored.last_epoch, stored.last_epoch_start}
    );
    const kafka::ShareSnapshot kept = groups::truncated(stored, end);
    if (kept != stored)
        services_.world.log("broker.queues")
            .warning(
                "a share group was ahead of the log, and continues where the log was truncated",
                {{"group", group_.qualified},
                 {"partition", partition_->id().to_string()},
                 {"offset", end.value}}
            );
    window_.emplace(kept, limits_of(settings_));
    catch_up();
    co_return Status{};
}

Task<Result<Offset>> SharePartition::first_start_offset(ShareReset reset) {
    if (reset.to == ShareReset::To::kEarliest) co_return partition_->log_start();
    if (reset.to == ShareReset::To::kLatest) {
        // The group may have read this partition before, at a cluster whose last changes are lost.
        const Offset from =
            services_.end_at_recent_failover(partition_->id()).value_or(end_at_first_fetch_);
        co_return std::max(std::min(from, end_at_first_fetch_), partition_->log_start());
    }
    const WallTime since{std::max<std::int64_t>(services_.world.wall().ms - reset.age_ms, 0)};
    const auto found = co_await partition_->find_record(since, end_at_first_fetch_);
    SEALANE_CO_CHECK(check());
    if (!found) co_return fail(partition_->note_failed_read(found.error()));
    co_return *found ? (*found)->offset : end_at_first_fetch_;
}

// Returns the reason to close.
Task<Status> SharePartition::serve() {
    for (;;) {
        const Instant now = services_.world.now();
        const bool is_due = !confirmed_at_ || confirmed_at_ < confirmation_wanted_ ||
                            now >= *confirmed_at_ + kConfirmClaimEvery;
        // This comes before the check, so that a leader that has just handed over can still
        // confirm.
        if (is_due || stored_version_ < window_->version()) {
            SEALANE_CO_CHECK(co_await store());
        } else {
            wake_at_ = std::min(window_->next_expiry(), *confirmed_at_ + kConfirmClaimEvery);
            (void)co_await work_.wait_until(wake_at_);
            if (!closed_by_ && stored_version_ < window_->version()) continue;
        }
        SEALANE_CO_CHECK(check());
        catch_up();
        if (now >= used_at_ + kIdleWindowLasts && window_->next_expiry() == Instant::never())
            co_return fail(outdated("no member asks for it"));
    }
}

// It succeeds also if the coordinator was not reached, and the caller then tries again.
Task<Status> SharePartition::store() {
    std::int64_t version = 0;
    Instant sent;
    const auto outcome = co_await shard_.channel.exchange(group_, [&] {
        StateChannel::Write write = claim_request();
        write.value.version = version = window_->version();
        write.value.snapshot = window_->snapshot();
        write.value.snapshot.last_epoch = last_epoch_.epoch;
        write.value.snapshot.last_epoch_start = last_epoch_.start;
        sent = services_.world.now();
        return write;
    });
    if (!outcome) {
        if (group_.pair != nullptr && services_.pair_log_mode(group_.log()) != PairLogMode::kOpen)
            co_return fail(outdated("this cluster is no longer the pair's primary"));
        (void)co_await services_.tasks.sleep(kStoreBackoff);
        co_return Status{};
    }
    if (outcome->error_code != ErrorCode::kNone)
        co_return fail(outdated("the coordinator has fenced the claim"));
    const bool lets_members_in = confirmed_at_ < confirmation_wanted_;
    stored_version_ = version;
    confirmed_at_ = sent;
    stored_.notify_all();
    if (lets_members_in) openings_.tell();
    co_return Status{};
}

Task<Status> SharePartition::acquire(Fetch fetch, AcquiredRecords& into) {
    used_at_ = services_.world.now();
    settings_ = fetch.settings;
    if (!closed_by_ && confirmed_at_ < fetch.joined) {
        confirmation_wanted_ = std::max(confirmation_wanted_, std::optional(fetch.joined));
        work_.notify_all();
        co_return Status{};
    }
    // Otherwise the members that one append wakes would all read the same records.
    const auto turn = co_await reading_.take();
    Result<bool> may_have_more = true;
    for (int i = 0; i < kMostReadsOfVisit && may_have_more.value_or(false); ++i)
        may_have_more = co_await read_once(fetch, into);
    into.has_more = is_outdated() || may_have_more.value_or(false);
    if (!may_have_more && !into.has_more && into.deliveries.empty())
        co_return fail(may_have_more.error());
    co_return Status{};
}

Task<Result<bool>> SharePartition::read_once(Fetch fetch, AcquiredRecords& into) {
    SEALANE_CO_CHECK(check());
    catch_up();
    const std::optional<Offset> from = window_->next_offset();
    // The batches of a response must ascend, and a lock further down may have ended meanwhile.
    if (!into.deliveries.empty() && from < into.next_offset) co_return false;
    if (!from || *from >= visible_end(*partition_, fetch.reader.asker())) co_return false;
    const auto offsets =
        static_cast<std::size_t>(std::min<std::int64_t>(fetch.demand.records, settings_.max_locks));
    const std::size_t limit =
        std::clamp(offsets * bytes_per_offset_, kSmallestShareRead, kLargestShareRead);
    const FetchTarget target{
        .topic = {"", partition_->topic_id()},
        .partition = partition_->id().partition,
        .offset = *from,
        .max_bytes = INT32_MAX
    };
    const auto read = co_await fetch.reader.read(target, partition_, limit, true);
    SEALANE_CO_CHECK(check());
    if (*from < partition_->log_start()) co_return true;
    if (read.error_code != ErrorCode::kNone) co_return fail(read.error_code);
    SEALANE_CO_TRY(
        const auto batches, kafka::split_batches(read.records->joined(), kafka::Truncation::kIsEnd)
    );
    if (batches.empty()) co_return false;  // the tier wakes the fetch when it has the records
    const bool has_aborted = read.aborted_transactions && !read.aborted_transactions->empty();
    SEALANE_CO_TRY(const std::vector<LogBatch> found, co_await classify(batches, has_aborted));
    SEALANE_CO_CHECK(check());
    const auto span = static_cast<std::size_t>(found.back().last - found.front().first + 1);
    bytes_per_offset_ = read.records->size() / span + 1;
    const Acquisition acquired =
        window_->acquire(services_.world.now(), *from, found, fetch.demand);
    last_epoch_ = last_epoch_below(partition_->epochs(), window_->end());
    after_change();
    for (const std::size_t index : acquired.batches) into.batches.append(batches[index].bytes());
    into.deliveries.insert(
        into.deliveries.end(), acquired.deliveries.begin(), acquired.deliveries.end()
    );
    into.next_offset = found.back().last + 1;
    co_return acquired.wants_more;
}

Task<Result<std::vector<LogBatch>>> SharePartition::classify(
    const std::vector<kafka::RecordBatch>& batches, bool has_aborted
) {
    std::vector<AbortedRange> aborted;
    if (has_aborted) {
        const Offset first = std::max(batches.front()->base_offset(), partition_->log_start());
        SEALANE_CO_TRY(
            aborted, co_await partition_->aborted_in(first, batches.back()->next_offset())
        );
    }
    std::vector<LogBatch> found;
    found.reserve(batches.size());
    for (const kafka::RecordBatch& batch : batches) {
        const auto covers = [&batch](const AbortedRange& range) {
            return range.producer == batch->producer_id() && range.first <= batch->base_offset() &&
                   batch->base_offset() <= range.last;
        };
        const bool is_aborted = batch->is_transactional() && std::ranges::any_of(aborted, covers);
        const bool has_jobs = !batch->is_control() && batch->record_count() > 0 && !is_aborted;
        found.push_back({batch->base_offset(), batch->last_offset(), batch.size(), has_jobs});
    }
    co_return found;
}

Result<std::int64_t> SharePartition::acknowledge(
    Holder holder, std::span<const Acknowledgement> all
) {
    if (!window_ || !check())
        return fail(
            ErrorCode::kInvalidRecordState,
            "The locks have ended, because the partition's state was loaded again."
        );
    used_at_ = services_.world.now();
    catch_up();
    SEALANE_CHECK(window_->acknowledge(used_at_, holder, all));
    after_change();
    return window_->version();
}

Task<Status> SharePartition::await_stored(std::int64_t version, Instant deadline) {
    while (stored_version_ < version) {
        if (closed_by_) co_return fail(ErrorCode::kNotLeaderOrFollower, closed_by_->detail());
        if (services_.world.now() >= deadline)
            co_return fail(
                ErrorCode::kRequestTimedOut,
                "The group's coordinator has not stored the acknowledgements."
            );
        (void)co_await stored_.wait_until(deadline);
    }
    co_return Status{};
}

void SharePartition::release(Holder holder) {
    if (!window_ || closed_by_) return;
    window_->release(holder);
    after_change();
}

// Applies what has happened without a request: time, retention and new settings.
void SharePartition::catch_up() {
    window_->set_limits(limits_of(settings_));
    window_->expire(services_.world.now());
    window_->follow_log_start(partition_->log_start());
    last_epoch_ = last_epoch_below(partition_->epochs(), window_->end());
    after_change();
}

void SharePartition::after_change() {
    const std::optional<Offset> next = window_->next_offset();
    if (next && (!announced_ || next < announced_)) openings_.tell();
    announced_ = next;
    if (stored_version_ < window_->version() || window_->next_expiry() < wake_at_)
        work_.notify_all();
    const WindowTally tally = window_->take_tally();
    shard_.tally += tally;
    if (tally.expired > 0)
        services_.world.log("broker.queues")
            .warning(
                "records were deleted before a share group got them",
                {{"group", group_.qualified},
                 {"partition", partition_->id().to_string()},
                 {"offsets", tally.expired}}
            );
}

}  // namespace sealane::broker::queues
