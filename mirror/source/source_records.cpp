// RecordFeed: the data path. Fetched records wait in a fair queue until the bandwidth limit, the
// target side's credit and a connection with room let them go.

#include "common/kafka/records/purge_offset.hpp"
#include "common/link/source_mark.hpp"
#include "mirror/source/record_feed.hpp"

#include <algorithm>
#include <ranges>
#include <utility>

namespace sealane::mirror {

using runtime::Task;

namespace {

constexpr Duration kLookAtLimit = 1s;
// Records for other target brokers wait this long at most behind those for a slow one.
constexpr Duration kSlowBrokerWait = 100ms;
constexpr Duration kLookAtParked = 20ms;

// Records that wait while others pass them must not keep the whole response in memory.
void detach_from_response(std::vector<kafka::RecordBatch>& batches) {
    for (kafka::RecordBatch& batch : batches)
        batch = *kafka::RecordBatch::parse(batch.bytes().trimmed());
}

// A Kafka target stores this mark with its position, which may end before markers and aborted
// records.
kafka::SourceMark last_committed_mark(
    std::span<const kafka::RecordBatch> batches, const std::vector<Offset>& aborted
) {
    for (const kafka::RecordBatch& batch : std::views::reverse(batches))
        if (!batch->is_control() && !std::ranges::binary_search(aborted, batch->base_offset()))
            return client::source_mark_of(batch.view()).value_or(kafka::SourceMark{});
    return {};
}

kafka::SourceMark last_transformed_mark(std::span<const kafka::RecordBatch> batches) {
    for (const kafka::RecordBatch& batch : std::views::reverse(batches))
        if (!batch->is_control() && batch->record_count() > 0)
            return client::source_mark_of_transformed(batch, batch->base_offset());
    return {};
}

}  // namespace

// A replica is the source's log, open transactions included; an aggregate has no place for those.
std::unique_ptr<client::Consumer> RecordFeed::make_consumer() const {
    client::ConsumerOptions options;
    if (context_.half.reads_committed()) options.isolation = client::Isolation::kReadCommitted;
    options.max_wait = 250ms;
    options.copies_log = true;
    options.quiet_wait = 1s;
    options.gather = context_.half.linger;
    // Writers wait for these records, also in a partition that has just been assigned.
    if (context_.half.is_synchronous()) options.gather = options.quiet_wait = Duration(0);
    // A follower lags behind its leader, which would add to what a pair's failover loses.
    if (context_.half.common_pair().empty() && !session_.pair) options.rack = context_.config.rack;
    return std::make_unique<client::Consumer>(context_.cluster, options);
}

// A link that shares its line reads no ranges, because pausing a topic would discard them.
void RecordFeed::follow_pace() {
    const Instant now = context_.world.now();
    consumer_->resize(pace_.fetch_bytes(now), !pace_.needs_fair_shares(now));
    out_.set_frame_bytes(static_cast<std::size_t>(pace_.frame_bytes(now)));
    charge_limit(out_.take_overhead());
}

void RecordFeed::charge_limit(std::int64_t bytes) {
    limiter_.on_sent(context_.world.now(), bytes);
    if (yielding_ != nullptr) yielding_->limiter_.on_sent(context_.world.now(), bytes);
}

Task<void> RecordFeed::poll_loop() {
    while (!tasks_.stopping()) {
        if (limiter_.limit() != session_.bandwidth_limit()) {
            co_await change_limit();
            continue;
        }
        recheck_idle_partitions();
        follow_pace();
        const Instant now = context_.world.now();
        const auto unparked = std::ranges::find_if(parked_, [this](const auto& entry) {
            return !window_.exceeds_share(entry.first);
        });
        const auto released = find_released();
        const bool is_idle = backlog_.empty() && unparked == parked_.end() && !released;
        const Instant due = is_idle ? Instant::never() : limiter_.ask(now);
        // The connections compress what was sent last, and only then is its cost known.
        if (!is_idle && due > now && std::exchange(has_sent_, false)) {
            co_await context_.world.waits().give_way();
            continue;
        }
        const bool has_waiting = !parked_.empty() || !withheld_.empty();
        const Instant wake = std::min(due, now + (has_waiting ? kLookAtParked : kLookAtLimit));
        const bool is_shared = pace_.needs_fair_shares(now);
        if (backlog_.empty() || (is_shared && backlog_.bytes() < LinePace::kMostQueueBytes)) {
            const bool fetched = co_await fetch_until(wake);
            if (fetched && is_shared) co_await fill_backlog();
            if (fetched && session_.pair && session_.has_pair_logs)
                co_await drop_backlog_unless_primary();
        } else if (wake > now) {
            co_await tasks_.sleep(wake - now);
        }
        if (due > now) continue;
        // The next frame is chosen after the wait, so that records which arrive meanwhile can pass.
        if (pace_.is_window_full(context_.world.now())) {
            co_await wait_for_receipt();
            continue;
        }
        if (released) co_await serve_released(*released);
        if (unparked != parked_.end()) co_await serve_parked(unparked->first);
        if (!backlog_.empty()) co_await serve_backlog();
    }
}

Task<void> RecordFeed::wait_for_receipt() {
    const Instant began = context_.world.now();
    if (tasks_.stopping() || !co_await sendable_.wait_until(began + kLookAtLimit)) co_return;
    pace_.on_wait_ended(began, context_.world.now());
}

Task<void> RecordFeed::serve_backlog() {
    Fetched& fetched = backlog_.front();
    const std::string topic = fetched.data.partition.topic;
    if (needs_barrier(fetched) || withheld_.contains(fetched.data.partition)) {
        detach_from_response(fetched.data.batches);
        withhold(std::move(fetched));
        backlog_.serve(0, true);
    } else if (const auto slow = co_await slow_broker_of(fetched)) {
        detach_from_response(fetched.data.batches);
        parked_[*slow].push_back(std::move(fetched));
        backlog_.serve(0, true);
        if (parked_[*slow].size() == 1)
            for (const auto& [partition, assigned] : assigned_) apply_pause(partition, assigned);
    } else {
        const std::int64_t sent = co_await send_frame(fetched);
        backlog_.serve(sent, sent == 0 || fetched.sent_batches == fetched.data.batches.size());
    }
    if (steered_topics_.contains(topic)) steer_fetches(topic);
}

Task<std::optional<BrokerId>> RecordFeed::slow_broker_of(const Fetched& fetched) {
    if (current(fetched) == nullptr) co_return std::nullopt;
    const BrokerId broker = current(fetched)->what.route.broker;
    if (parked_.contains(broker)) co_return broker;
    const Instant deadline = context_.world.now() + kSlowBrokerWait;
    while (window_.exceeds_share(broker))
        if (!co_await sendable_.wait_until(deadline)) co_return broker;
    co_return std::nullopt;
}

Task<void> RecordFeed::serve_parked(BrokerId broker) {
    std::deque<Fetched>& parked = parked_.at(broker);
    Fetched& fetched = parked.front();
    const std::int64_t sent = co_await send_frame(fetched);
    if (sent == 0 || fetched.sent_batches == fetched.data.batches.size()) parked.pop_front();
    if (!parked.empty()) co_return;
    parked_.erase(broker);
    for (const auto& [partition, assigned] : assigned_) apply_pause(partition, assigned);
}

// What was fetched under the old limit is dropped: sending it first could take a long time.
Task<void> RecordFeed::change_limit() {
    limiter_.set_limit(context_.world.now(), session_.bandwidth_limit());
    pace_.set_limit(limiter_.limit());
    log_.info(
        "bandwidth limit applied",
        {{"link", context_.half.link}, {"bytes_per_second", limiter_.limit()}}
    );
    backlog_ = {};
    parked_.clear();
    withheld_.clear();
    steered_topics_.clear();
    const auto old = std::exchange(consumer_, make_consumer());
    follow_pace();
    for (auto& [partition, assigned] : assigned_) {
        assigned.paused = false;
        fetch_from_unsent(partition, assigned);
    }
    co_await old->stop();
}

Task<bool> RecordFeed::fetch_until(Instant deadline) {
    auto polled = co_await consumer_->poll_batches(deadline);
    if (!polled) {
        if (!polled.error().is_stopped())
            log_.warning("fetching failed", {{"error", polled.error()}});
        co_await tasks_.sleep(1s);
        co_return false;
    }
    if (!*polled || !session_.check_source_id()) co_return false;
    const auto found = assigned_.find((*polled)->partition);
    if (found == assigned_.end() || !found->second.started) co_return false;
    if ((*polled)->error) {
        consumer_->unassign(found->first);
    } else if (needs_recheck(found->first, found->second)) {
        queue_recheck(found->first, found->second);
        co_return true;
    }
    Fetched fetched{**std::move(polled), found->second.what.assignment, {}, 0};
    if (!fetched.data.error) fetched.aborted = client::aborted_batches(fetched.data);
    const auto bytes = static_cast<std::int64_t>(fetched.data.bytes);
    const bool is_shared = pace_.needs_fair_shares(context_.world.now());
    if (is_shared) detach_from_response(fetched.data.batches);
    backlog_.push(found->first.topic, std::move(fetched), bytes);
    found->second.had_turn = true;
    if (is_shared) steer_fetches(found->first.topic);
    co_return true;
}

Task<void> RecordFeed::fill_backlog() {
    for (bool more = true; more && backlog_.bytes() < LinePace::kMostQueueBytes;)
        more = co_await fetch_until(context_.world.now());
}

// A fenced primary shows the records that its synchronous standby never confirmed, for the salvage.
// Their producers send them again at the new primary, so a link that follows the pair must not take
// them. One request covers all that has been fetched so far.
Task<void> RecordFeed::drop_backlog_unless_primary() {
    co_await fill_backlog();
    const Status known = co_await session_.pair->look(context_.world.now() + kPatience);
    if (known && session_.pair->word().writes) co_return;
    backlog_ = {};
    tasks_.stop();
}

// A topic that has its share of the backlog is not fetched, so that the others get their turn.
// Its partitions take turns too: a broker fills a small fetch from the first partition with
// records, and forgets its own rotation when they are paused. A topic without a backlog is always
// fetched.
void RecordFeed::steer_fetches(const std::string& topic) {
    const std::int64_t whole = pace_.queue_bytes(context_.world.now());
    const auto topics =
        std::max<std::int64_t>(1, static_cast<std::int64_t>(backlog_.waiting_topics()));
    const std::int64_t queued = backlog_.bytes_of(topic);
    const bool has_share = queued > whole / topics;
    if (has_share) steered_topics_.insert(topic);
    if (!steered_topics_.contains(topic)) return;
    if (queued == 0) steered_topics_.erase(topic);
    const std::ranges::subrange partitions(
        assigned_.lower_bound({topic, PartitionId(0)}),
        assigned_.upper_bound({topic, PartitionId(INT32_MAX)})
    );
    const bool round_is_over = std::ranges::none_of(partitions, [this](const auto& entry) {
        return !entry.second.had_turn && consumer_->lag(entry.first).value_or(0) > 0;
    });
    for (auto& [partition, assigned] : partitions) {
        if (round_is_over) assigned.had_turn = false;
        const bool pauses = has_share || (queued > 0 && assigned.had_turn);
        if (std::exchange(assigned.paused, pauses) != pauses) apply_pause(partition, assigned);
    }
}

bool RecordFeed::accept_fetch(const Fetched& fetched, Assigned& assigned) {
    const client::FetchedPartition& data = fetched.data;
    const auto stop = [this, &fetched](Cause cause, std::string detail, Offset position) {
        stop_assignment(fetched.assignment, stopped(cause, std::move(detail), position));
    };
    if (fetched.is_recheck) {
        assigned.started = false;
        changed_.notify_all();
        return false;
    }
    if (data.error) {
        const ErrorCode code = data.error->code();
        if (code == ErrorCode::kFencedLeaderEpoch && data.cut_at && session_.pair) {
            begin_anew(data.partition);
        } else if (code == ErrorCode::kFencedLeaderEpoch && data.cut_at) {
            stop(Cause::kTruncated, data.error->to_string(), *data.cut_at);
        } else if (code == ErrorCode::kCorruptMessage) {
            stop(Cause::kCorrupt, data.error->to_string(), data.from);
        } else {
            look_afresh(assigned, *data.error, data.from);
        }
        return false;
    }
    assigned.failures = 0;
    if (!data.topic_id.is_zero() && data.topic_id != assigned.what.topic_id) {
        stop(Cause::kTopicRecreated, "the source's topic id changed", data.from);
        return false;
    }
    if (!fetched.aborted) stop(Cause::kCorrupt, fetched.aborted.error().to_string(), data.from);
    return fetched.aborted.has_value();
}

// An aggregate has other sources too, so it cannot be emptied and copied again like a replica.
// It needs no markers, and no tombstone of the range that was compacted when it began.
Task<bool> RecordFeed::accept_purges(const Fetched& fetched) {
    const client::FetchedPartition& data = fetched.data;
    Status loaded;
    if (std::max(data.purged_to, data.compacted_to) > data.from)
        loaded = co_await session_.hold.load();
    Assigned* assigned = current(fetched);
    if (assigned == nullptr) co_return false;
    if (!loaded) {
        log_.warning(
            "cannot read the retention hold, reconnecting",
            {{"link", context_.half.link}, {"error", loaded.error()}}
        );
        tasks_.stop();
        co_return false;
    }
    const Assign& what = assigned->what;
    const SourceHold::PartitionKey key{what.topic_id, what.partition};
    const Offset stored = session_.hold.purge_baseline(key).value_or(Offset(0));
    // If the source offers no holds, the target side infers missed tombstones. Otherwise a missing
    // hold, such as at a new primary, excuses no purge.
    Offset baseline = session_.hold.is_offered() ? stored : data.purged_to;
    if (what.offset == kNoOffset) baseline = std::max(data.purged_to, data.compacted_to);
    baseline = std::max(baseline, what.accepted_purges);
    session_.hold.raise_purge_baseline(key, baseline);
    if (!kafka::has_missed_purge(data.from, baseline, data.purged_to)) {
        if (baseline > std::max(stored, data.from))
            co_await session_.hold.store_purge_baseline(data.partition, key.first, data.from);
        co_return current(fetched) != nullptr;
    }
    const std::string detail =
        "compaction at the source may have removed tombstones between offsets " +
        std::to_string(data.from.value) + " and " + std::to_string(data.purged_to.value) +
        " before they were replicated, so the target may keep deleted keys. Set on_gap: ledger to "
        "continue" +
        (context_.half.kind == LinkKind::kReplica ? ", or delete the target topic to copy it again"
                                                  : "");
    stop_assignment(fetched.assignment, stopped(Cause::kPurged, detail, data.from, data.purged_to));
    co_return false;
}

Task<std::size_t> RecordFeed::add_schemas(const Fetched& fetched, std::size_t end, Data& frame) {
    const client::FetchedPartition& source = fetched.data;
    // The assignment may end while the registry is asked.
    std::set<schemas::UsedId> sent = std::exchange(current(fetched)->sent_schemas, {});
    std::size_t at = fetched.sent_batches;
    for (; at < end && frame.schemas.empty(); ++at) {
        const kafka::RecordBatch& batch = source.batches[at];
        if (std::ranges::binary_search(*fetched.aborted, batch->base_offset())) continue;
        auto found =
            co_await schemas_->new_schemas(source.partition.topic, batch, source.from, sent);
        if (schemas_->is_outdated()) tasks_.stop();
        if (!found && at == fetched.sent_batches && !tasks_.stopping())
            stop_assignment(
                fetched.assignment,
                stopped(Cause::kSchema, found.error().detail(), batch->base_offset())
            );
        if (!found) break;
        frame.schemas = *std::move(found);
    }
    if (Assigned* const assigned = current(fetched)) assigned->sent_schemas = std::move(sent);
    co_return at;
}

Task<std::int64_t> RecordFeed::send_frame(Fetched& fetched) {
    const client::FetchedPartition& source = fetched.data;
    Assigned* assigned = current(fetched);
    if (assigned == nullptr || !assigned->started || !accept_fetch(fetched, *assigned)) co_return 0;
    const bool checks_purges =
        assigned->what.accepted_purges != kNoOffset && fetched.sent_batches == 0;
    if (checks_purges && !co_await accept_purges(fetched)) co_return 0;
    const auto most = static_cast<std::size_t>(pace_.frame_bytes(context_.world.now()));
    std::size_t& next = fetched.sent_batches;
    std::size_t end = next;
    for (std::size_t size = 0; end < source.batches.size(); ++end) {
        size += source.batches[end].size();
        if (end > next && size > most) break;
    }
    if (current(fetched)->gate) end = co_await apply_rules(fetched, end);
    if (end == next) co_return 0;
    Data data;
    data.unannounced = fetched.unannounced;
    if (schemas_ && context_.half.schemas.framing_of(source.partition.topic).has_ids())
        end = co_await add_schemas(fetched, end, data);
    BufferChain records;
    const auto batches = std::span(source.batches).subspan(next, end - next);
    while (next < end) records.append(source.batches[next++].bytes());
    const auto bytes = static_cast<std::int64_t>(records.size());
    if (bytes == 0 || !co_await wait_to_send(fetched, bytes)) co_return 0;
    assigned = current(fetched);
    if (assigned == nullptr) co_return 0;
    window_.on_sent(assigned->what.route.broker, bytes);
    sent_bytes_ += bytes;
    pace_.on_sent(context_.world.now(), bytes);
    charge_limit(bytes);
    has_sent_ = true;
    data.route = assigned->what.route;
    data.assignment = fetched.assignment;
    data.log_start = source.log_start_offset;
    data.high_watermark =
        context_.half.reads_committed() ? source.last_stable_offset : source.high_watermark;
    data.records = records.joined();
    data.decided = context_.half.reads_committed();
    data.aborted = *fetched.aborted;
    data.purged_to = source.purged_to;
    const kafka::RecordBatch& last = source.batches[next - 1];
    if (assigned->gate) {
        data.mark = assigned->what.mark = last_transformed_mark(batches);
    } else {
        data.mark = last_committed_mark(batches, data.aborted);
        if (const auto mark = client::source_mark_of(last.view())) assigned->what.mark = *mark;
    }
    out_.send(std::move(data));
    assigned->what.offset = next == source.batches.size() ? source.next : last->last_offset() + 1;
    assigned->what.last_epoch = last->leader_epoch();
    assigned->unsent = client::StartAt::at(assigned->what.offset, assigned->what.last_epoch);
    co_return bytes;
}

Task<bool> RecordFeed::wait_to_send(const Fetched& fetched, std::int64_t bytes) {
    const Instant began = context_.world.now();
    while (!tasks_.stopping() && !out_.has_room()) co_await sendable_.wait_until(Instant::never());
    out_.adapt(context_.world.now() - began);
    while (!tasks_.stopping() && current(fetched) != nullptr) {
        if (window_.has_credit(bytes)) {
            pace_.on_wait_ended(began, context_.world.now());
            co_return true;
        }
        co_await sendable_.wait_until(Instant::never());
    }
    co_return false;
}

}  // namespace sealane::mirror
