#include "mirror/target/kafka/foreign_appender.hpp"

#include "common/failover/carried_ranges.hpp"
#include "common/link/many_partitions.hpp"

#include <algorithm>
#include <charconv>

namespace sealane::mirror {

using runtime::Task;

namespace {

constexpr std::size_t kForeignPartBytes = 8U << 20U;
// Each round costs the target transactions, so what trickles in is gathered.
constexpr Duration kGathered = 50ms;
constexpr std::size_t kWorthOne = 1U << 20U;
constexpr std::size_t kCombinedBytes = 128U << 10U;
// Of a transaction, before it counts as too large for the line.
constexpr Duration kLateTransaction = 20s;
constexpr Duration kLastPositionsTimeout = 3s;
constexpr Duration kPauseAfterJoin = 500ms;  // after the target could not be joined

// Batches are not joined beyond what the topic takes.
std::size_t combined_bytes(const CarriedTopic& topic) {
    std::size_t bytes = kCombinedBytes;
    for (const Topics::Config& config : topic.configs) {
        std::size_t limit = 0;
        const char* const end = config.value.data() + config.value.size();
        const bool number = std::from_chars(config.value.data(), end, limit).ec == std::errc{};
        if (config.name == "max.message.bytes" && number) bytes = std::min(bytes, limit);
    }
    return bytes;
}

}  // namespace

bool has_small_batch_limit(const CarriedTopic& topic) {
    return combined_bytes(topic) < kCombinedBytes;
}

Task<void> await_transaction(LinkBoard& board, Instant deadline) {
    while (board.in_transaction && board.world().now() < deadline)
        co_await board.changed.wait_until(deadline);
    if (board.in_transaction)
        board.world()
            .log("mirror.link")
            .warning(
                "the target has not completed the last write in time; its read_uncommitted "
                "consumers may get records of the source's transactions twice",
                {{"link", board.context.half.link}}
            );
}

std::size_t ForeignAppender::part_bytes() const {
    return pace_.is_slow() ? pace_.bytes() : kForeignPartBytes;
}

bool ForeignAppender::is_ready(const Key& key, const CarriedPartition& carried, Instant now) const {
    if (board_.context.half.into_kafka && (!guard_.allows(key) || board_.moved.contains(key.first)))
        return false;
    return carried.copy.is_ready(now, part_bytes()) && tails_.allows(key);
}

std::optional<std::size_t> ForeignAppender::ready_bytes() const {
    std::optional<std::size_t> bytes;
    const Instant now = board_.world().now();
    board_.in_turn({}, [&](const Key& key, const CarriedPartition& carried) {
        if (is_ready(key, carried, now)) bytes = bytes.value_or(0) + carried.copy.queued_bytes();
        return true;
    });
    return bytes;
}

Task<void> ForeignAppender::loop() {
    if (!tasks_.stopping()) tasks_.spawn([this] { return tails_.loop(tasks_); });
    RepeatGuard repeats(board_);
    Instant next;
    while (!tasks_.stopping()) {
        if (!has_backlog()) co_await store_positions(kForeignPatience);
        if (!board_.running() || board_.is_leaving) {
            co_await board_.flow.wait_until(board_.world().now() + 1s);
            continue;
        }
        ForeignTarget& target = *board_.foreign;
        if (target.must_join()) {
            guard_.forget();
            const Status joined = co_await target.join(board_.world().now() + kForeignPatience);
            board_.tell();
            if (!joined) co_await tasks_.sleep(kPauseAfterJoin);
            continue;
        }
        co_await target.follow_workers();
        Status checked = co_await tails_.store_findings();
        if (checked && board_.context.half.into_kafka) checked = co_await guard_.check();
        if (!checked) target.lose(checked.error().code());
        if (!target.joined() || board_.is_leaving) continue;
        const std::optional<std::size_t> ready = ready_bytes();
        const Instant now = board_.world().now();
        if (!ready || (now < next && *ready < kWorthOne)) {
            if (target.has_unstored()) continue;
            co_await board_.flow.wait_until(
                ready ? next : now + (target.shares().empty() ? Duration(1s) : kGathered * 5)
            );
            continue;
        }
        co_await write_round(repeats);
        const Instant ended = board_.world().now();
        const Instant rested = target.producer().rests_until();
        next = ended + kGathered;
        if (rested <= ended) continue;
        co_await store_positions(kForeignPatience);
        co_await tasks_.sleep(rested - ended);
    }
    co_await store_positions(kLastPositionsTimeout);
}

bool ForeignAppender::has_backlog() const {
    return board_.running() && !board_.is_leaving && board_.foreign->has_unstored() &&
           !board_.foreign->must_join() && ready_bytes() >= kWorthOne;
}

Task<void> ForeignAppender::store_positions(Duration timeout) {
    if (board_.foreign != nullptr && board_.foreign->has_unstored()) {
        board_.in_transaction = true;
        const Status stored = co_await board_.foreign->commit({}, board_.world().now() + timeout);
        if (!stored) board_.foreign->lose(stored.error().code());
    }
    if (std::exchange(board_.in_transaction, false)) board_.changed.notify_all();
}

Task<void> ForeignAppender::write_round(RepeatGuard& repeats) {
    ForeignTarget& target = *board_.foreign;
    const Instant began = board_.world().now();
    board_.in_transaction = true;
    std::vector<Part> parts = collect();
    co_await refuse_repeats(repeats, parts);
    const Status carried = co_await carry(target, parts);
    if (!carried) target.lose(carried.error().code());
    if (!has_backlog()) co_await store_positions(kForeignPatience);
    settle(parts, carried);
    std::size_t sent = 0;
    for (const Part& part : parts)
        for (const ForeignBatch& batch : part.batches)
            if (part.is(Part::State::kWritten)) sent += batch.bytes.size();
    const Instant ended = board_.world().now();
    const Instant rested = std::max(ended, target.producer().rests_until());
    if (carried && sent > 0) pace_.on_done(sent, rested - began);
    if (!carried && ended - began >= kLateTransaction) pace_.on_late();
}

// A partition that was refused goes on in a transaction of its own until it has succeeded: one that
// is refused again and again keeps nobody else from going on.
std::vector<ForeignAppender::Part> ForeignAppender::collect() {
    std::vector<Part> parts;
    std::set<TopicPartition> targets;
    std::size_t bytes = 0;
    const Instant now = board_.world().now();
    board_.in_turn(last_, [&](const Key& key, CarriedPartition& carried) {
        const std::size_t queued = carried.copy.queued_bytes();
        const bool alone = refused_.contains(key);
        if (!is_ready(key, carried, now) || (alone && !parts.empty())) return true;
        if (!targets.insert({carried.target_topic, key.second}).second) return true;
        parts.push_back(part_of(key, carried));
        bytes += queued - carried.copy.queued_bytes();
        last_ = key;
        return !alone && bytes < pace_.bytes();
    });
    return parts;
}

ForeignAppender::Part ForeignAppender::part_of(const Key& key, CarriedPartition& carried) const {
    Part part;
    part.key = key;
    // Only a source's transaction may exceed what the line has shown to take in good time.
    const std::size_t queued = carried.copy.queued_bytes();
    std::vector<SourceRun> runs = carried.copy.take(std::min(part_bytes(), pace_.bytes()));
    const std::size_t left = carried.copy.queued_bytes();
    if (runs.back().torn && !runs.back().records.empty() && left > 0 &&
        queued - left < part_bytes() && !pace_.is_slow())
        for (SourceRun& run : carried.copy.take(part_bytes() - (queued - left)))
            runs.push_back(std::move(run));
    part.moved.origin = carried.origin;
    part.moved.target_topic = carried.target_topic;
    part.moved.next = runs.back().end;
    part.moved.last_epoch = runs.back().last_epoch;
    for (const SourceRun& run : runs) {
        if (run.mark.offset != kNoOffset) part.moved.mark = run.mark;
        if (run.has_transactions) part.has_transactions = true;
    }
    const auto topic = board_.topics.find(key.first);
    const std::size_t combined =
        topic == board_.topics.end() ? kCombinedBytes : combined_bytes(topic->second);
    auto batches = foreign_batches(runs, combined);
    if (batches) {
        part.batches = *std::move(batches);
    } else {
        part.error = batches.error();
    }
    return part;
}

Task<void> ForeignAppender::refuse_repeats(RepeatGuard& guard, std::vector<Part>& parts) {
    std::vector<Part*> due;
    for (Part& part : parts)
        if (!part.batches.empty() && guard.is_due(part.key)) due.push_back(&part);
    if (due.empty()) co_return;
    const auto check = [&](std::size_t i) -> Task<Status> {
        const Status checked = co_await guard.check(due[i]->key, due[i]->batches);
        if (!checked) due[i]->error = checked.error();
        co_return Status{};
    };
    (void
    )co_await client::for_each_index(board_.world(), due.size(), client::kShortReadsAtOnce, check);
}

Task<Status> ForeignAppender::carry(ForeignTarget& target, std::vector<Part>& parts) {
    const bool is_standby = board_.context.half.into_kafka;
    co_await intents_.choose(parts);
    for (Part& part : parts)
        if (is_standby && part.is(Part::State::kForIntent) &&
            !guard_.admit_end(part.key, part.log_end))
            part.error = Error(ErrorCode::kBusy, "the standby's log has grown, and is checked");
    const Instant deadline = board_.world().now() + kForeignPatience;
    SEALANE_CO_TRY(auto planned, co_await intents_.plan(parts, deadline));
    SEALANE_CO_TRY(auto moved, co_await write_transaction(target, parts, deadline));
    SEALANE_CO_CHECK(co_await target.end(std::move(moved), std::move(planned), deadline));
    std::vector<const Part*> intended;
    for (Part& part : parts) {
        if (part.is(Part::State::kForTransaction)) part.state = Part::State::kWritten;
        if (part.is(Part::State::kForIntent)) intended.push_back(&part);
    }
    SEALANE_CO_CHECK(co_await intents_.write(parts, deadline));
    for (const Part* part : intended)
        if (const auto* position = target.position_in(part->moved.target_topic, part->moved.origin);
            is_standby && position != nullptr)
            guard_.note_written(part->key, failover::target_end(position->ranges));
    co_return Status{};
}

Task<Result<std::vector<ForeignTarget::Moved>>> ForeignAppender::write_transaction(
    ForeignTarget& target, std::vector<Part>& parts, Instant deadline
) {
    std::vector<client::TransactionalProducer::Batches> sent;
    std::vector<Part*> written;
    for (Part& part : parts) {
        if (!part.is(Part::State::kForTransaction) || part.batches.empty()) continue;
        auto& one = sent.emplace_back();
        one.partition = part.target();
        for (const ForeignBatch& batch : part.batches) one.batches.push_back(batch.bytes);
        written.push_back(&part);
    }
    SEALANE_CO_TRY(const auto answers, co_await target.producer().write(std::move(sent), deadline));
    std::optional<Error> refused;
    for (std::size_t i = 0; i < answers.size(); ++i) {
        Part& part = *written[i];
        part.error = answers[i].error;
        if (part.error) refused = part.error;
        if (refused) continue;
        for (std::size_t b = 0; b < part.batches.size(); ++b) {
            const Offset first = answers[i].offsets[b];
            for (const kafka::CarriedRange& range : part.batches[b].ranges)
                part.moved.ranges.push_back({range.source, first + range.target.value, range.count}
                );
        }
    }
    if (refused) co_return fail(*refused);
    for (const Part* part : written)
        if (!tails_.allows(part->key) ||
            (board_.context.half.into_kafka && !guard_.admit(part->key, part->moved.ranges)))
            co_return fail(
                ErrorCode::kBusy, part->key.first + " or its leader has changed at the target"
            );
    std::vector<ForeignTarget::Moved> moved;
    for (const Part& part : parts)
        if (part.is(Part::State::kForTransaction)) moved.push_back(part.moved);
    co_return moved;
}

void ForeignAppender::settle(const std::vector<Part>& parts, const Status& committed) {
    for (const Part& part : parts) {
        const auto carried = board_.copies.find(part.key);
        if (carried == board_.copies.end()) continue;
        if (part.error) refused_.insert(part.key);
        PartitionCopy::Answer answer;
        if (part.is(Part::State::kWritten)) {
            refused_.erase(part.key);
        } else {
            answer.error = part.error ? part.error->code() : ErrorCode::kNetworkException;
            answer.detail = part.error
                                ? part.error->detail()
                                : "the write was interrupted: " + committed.error().to_string();
        }
        while (carried->second.copy.parts_in_flight() > 0)
            carried->second.copy.on_answer(board_.world().now(), answer);
        board_.stir(carried->second);
    }
}

}  // namespace sealane::mirror
