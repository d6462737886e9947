#include "mirror/target/kafka/intent_writer.hpp"

#include "common/client/list_offsets.hpp"
#include "common/failover/carried_ranges.hpp"
#include "common/link/many_partitions.hpp"
#include "common/link/open_intents.hpp"
#include "common/link/record_stream.hpp"

namespace sealane::mirror {

using runtime::Task;

namespace {

using PartState = ForeignPart::State;

constexpr Duration kLogEndsTimeout = 15s;
constexpr Duration kIntentLookupTimeout = 3s;
constexpr Duration kQuickStep = 500ms;
constexpr Duration kSlowStep = 2s;
// An old mirror's batches cause such refusals only until they are below the high watermark.
constexpr int kRefusedSequencesBeforeFence = 4;

std::int32_t records_in(const ForeignBatch& batch) {
    return static_cast<std::int32_t>(failover::target_end(batch.ranges).value);
}

bool refuses_sequence(ErrorCode code) {
    return code == ErrorCode::kOutOfOrderSequenceNumber || code == ErrorCode::kUnknownProducerId ||
           code == ErrorCode::kDuplicateSequenceNumber || code == ErrorCode::kInvalidTxnState ||
           code == ErrorCode::kInvalidProducerEpoch;
}

}  // namespace

Task<void> IntentWriter::choose(std::vector<ForeignPart>& parts) {
    if (lacks_idempotent_write_ || !board_.foreign->may_write_intents()) co_return;
    std::map<TopicPartition, client::StartAt> places;
    for (ForeignPart& part : parts) {
        // A source's transaction must appear at once, which a single batch does by itself.
        if (part.error || part.batches.empty() ||
            (part.has_transactions && part.batches.size() > 1))
            continue;
        part.state = PartState::kForIntent;
        places.emplace(part.target(), client::StartAt::latest());
    }
    if (places.empty()) co_return;
    const auto ends = co_await client::list_offsets(
        board_.context.cluster, std::move(places), false, board_.world().now() + kLogEndsTimeout
    );
    for (ForeignPart& part : parts) {
        if (!part.is(PartState::kForIntent)) continue;
        const auto& end = ends.at(part.target());
        if (end) {
            part.log_end = end->offset;
        } else {
            part.error = end.error();
        }
    }
    co_await learn_access(parts);
    for (ForeignPart& part : parts)
        if (const auto known = is_readable_.find(part.moved.target_topic);
            known != is_readable_.end() && !known->second)
            part.state = PartState::kForTransaction;
}

// An interrupted intent must be read back, so a topic without READ gets transactions.
Task<void> IntentWriter::learn_access(const std::vector<ForeignPart>& parts) {
    if (std::exchange(access_turn_, board_.foreign->turn()) != board_.foreign->turn())
        is_readable_.clear();
    std::vector<const ForeignPart*> unknown;
    for (const ForeignPart& part : parts)
        if (part.is(PartState::kForIntent) &&
            is_readable_.emplace(part.moved.target_topic, true).second)
            unknown.push_back(&part);
    if (unknown.empty()) co_return;
    const auto try_one = [&](std::size_t i) -> Task<Status> {
        const auto fetched = co_await client::fetch_batch(
            board_.context.cluster,
            unknown[i]->target(),
            unknown[i]->log_end,
            client::Isolation::kReadUncommitted,
            kIntentLookupTimeout
        );
        if (fetched || fetched.error().code() == ErrorCode::kBusy) co_return Status{};
        if (fetched.error().code() != ErrorCode::kTopicAuthorizationFailed) {
            is_readable_.erase(unknown[i]->moved.target_topic);  // the next round asks again
            co_return Status{};
        }
        is_readable_[unknown[i]->moved.target_topic] = false;
        board_.world()
            .log("mirror.link")
            .warning(
                "the topic gets transaction markers; to avoid them, allow the mirror READ on it "
                "at the target, and restart the mirror",
                {{"link", board_.context.half.link}, {"topic", unknown[i]->moved.target_topic}}
            );
        co_return Status{};
    };
    (void)co_await client::for_each_index(
        board_.world(), unknown.size(), client::kShortReadsAtOnce, try_one
    );
}

std::optional<kafka::WriteIntent> IntentWriter::intent_for(
    const ForeignPart& part, const kafka::WriteIntent& open
) {
    kafka::WriteIntent wanted;
    if (part.is(PartState::kForIntent)) {
        std::vector<std::vector<kafka::CarriedRange>> batches;
        for (const ForeignBatch& batch : part.batches) batches.push_back(batch.ranges);
        wanted.ranges = failover::intended_ranges(batches);
        wanted.next = part.moved.next;
        wanted.last_epoch = part.moved.last_epoch;
        wanted.mark = part.moved.mark;
    }
    if (open.is_open() && !retired_.contains(open.producer)) {
        const auto refused = refused_sequences_.find(part.key);
        if (refused != refused_sequences_.end() && refused->second >= kRefusedSequencesBeforeFence)
            return std::nullopt;
        return failover::continued(open, std::move(wanted));
    }
    if (!wanted.is_open()) return wanted;
    client::TransactionalProducer& producer = board_.foreign->producer();
    // The topic may have been recreated in this epoch.
    if (part.log_end == Offset(0)) producer.restart_sequence(part.target());
    const auto stamp = producer.reserve(
        part.target(), static_cast<std::int32_t>(failover::target_end(wanted.ranges).value)
    );
    wanted.producer = stamp.id;
    wanted.epoch = stamp.epoch;
    wanted.sequence = stamp.sequence;
    wanted.worker = board_.foreign->worker();
    wanted.from = part.log_end;
    return wanted;
}

// Looks between the link's last record and the intent. StandbyGuard has done that for a standby.
Task<void> IntentWriter::note_others(const ForeignPart& part, kafka::LinkPosition& position) {
    const client::LogRange gap{failover::target_end(position.ranges), position.intent.from};
    if (board_.context.half.into_kafka || position.ranges.empty() || position.others != kNoOffset ||
        gap.from >= gap.to)
        co_return;
    const auto other = co_await client::first_committed(
        board_.context.cluster, part.target(), gap, kIntentLookupTimeout
    );
    // An unreadable gap counts as another producer's, so that groups reread instead of skipping.
    if (other) {
        position.others = other->value_or(kNoOffset);
    } else if (gap.to - gap.from > 1 || position.ends_without_marker) {
        position.others = gap.from;
    }
}

Task<Result<std::map<kafka::MirrorOrigin, kafka::LinkPosition>>> IntentWriter::plan(
    std::vector<ForeignPart>& parts, Instant deadline
) {
    client::IntentPositions planned;
    client::IntentPositions to_fence;
    std::vector<const ForeignPart*> intended;
    for (const ForeignPart& part : parts) {
        if (part.error) continue;
        SEALANE_CO_TRY(auto position, board_.foreign->position_before(part.moved));
        auto intent = intent_for(part, position.intent);
        if (!intent) {
            refused_sequences_.erase(part.key);
            to_fence.emplace(part.moved.origin, std::move(position));
        } else if (intent->is_open()) {
            if (position.ranges.empty() && position.next == kNoOffset)
                position.next = intent->ranges.front().source;
            position.intent = *std::move(intent);
            position.intended_at_ms = board_.world().wall().ms;
            position.is_in_doubt = false;  // RepeatGuard has let the part pass
            planned.emplace(part.moved.origin, std::move(position));
            intended.push_back(&part);
        }
    }
    if (!to_fence.empty()) {
        SEALANE_CO_TRY(
            auto retired,
            co_await client::fence_intents(
                board_.context.cluster, board_.context.half.link, to_fence, deadline
            )
        );
        retired_.merge(retired);
        co_return fail(ErrorCode::kBusy, "an interrupted write had to be fenced");
    }
    const auto look = [&](std::size_t i) -> Task<Status> {
        co_await note_others(*intended[i], planned.at(intended[i]->moved.origin));
        co_return Status{};
    };
    SEALANE_CO_CHECK(co_await client::for_each_index(
        board_.world(), intended.size(), client::kShortReadsAtOnce, look
    ));
    co_return planned;
}

Task<Status> IntentWriter::write(std::vector<ForeignPart>& parts, Instant deadline) {
    std::vector<Sent> all;
    for (ForeignPart& part : parts) {
        if (!part.is(PartState::kForIntent)) continue;
        SEALANE_CO_TRY(auto position, board_.foreign->position_before(part.moved));
        all.push_back({&part, std::move(position), {}});
    }
    if (all.empty()) co_return Status{};
    // Kafka checks sequence numbers only once it knows the producer. Until then, it would accept a
    // batch after one that it has refused.
    const auto has_unsent = [](const Sent& sent) {
        return !sent.part->error && sent.offsets.size() < sent.part->batches.size();
    };
    for (std::size_t limit = 1; std::ranges::any_of(all, has_unsent);) {
        const Instant began = board_.world().now();
        SEALANE_CO_CHECK(co_await send(all, limit, deadline));
        // A slow line or a quota gets smaller steps, and each step has the full timeout.
        const Instant now = board_.world().now();
        const Instant rested = std::max(now, board_.foreign->producer().rests_until());
        if (rested - began < kQuickStep) limit *= 16;
        if (rested - began > kSlowStep) limit = std::max<std::size_t>(1, limit / 4);
        if (now < deadline) deadline = rested + kForeignPatience;
    }
    Status status{};
    const auto confirm_one = [&](std::size_t i) -> Task<Status> {
        ForeignPart& part = *all[i].part;
        if (part.error) {
            status = fail(*part.error);
        } else if (const Status confirmed = co_await confirm(all[i]); !confirmed) {
            status = confirmed;
        } else {
            part.state = PartState::kWritten;
            refused_sequences_.erase(part.key);
        }
        co_return Status{};
    };
    SEALANE_CO_CHECK(co_await client::for_each_index(
        board_.world(), all.size(), client::kShortReadsAtOnce, confirm_one
    ));
    co_return status;
}

Task<Status> IntentWriter::send(std::vector<Sent>& all, std::size_t limit, Instant deadline) {
    std::vector<client::TransactionalProducer::Batches> requests;
    std::vector<Sent*> senders;
    for (Sent& sent : all) {
        ForeignPart& part = *sent.part;
        if (part.error || sent.offsets.size() == part.batches.size()) continue;
        const kafka::WriteIntent& intent = sent.position.intent;
        if (!intent.is_open() || !tails_.allows(part.key)) {
            part.error = Error(ErrorCode::kBusy, "the topic or its leader has changed");
            continue;
        }
        auto& request = requests.emplace_back();
        request.partition = part.target();
        std::int32_t sequence = intent.sequence;
        for (std::size_t i = 0; i < part.batches.size() && request.batches.size() < limit; ++i) {
            if (i < sent.offsets.size()) {
                sequence = kafka::advance_sequence(sequence, records_in(part.batches[i]));
            } else {
                request.batches.push_back(part.batches[i].bytes);
            }
        }
        request.stamp = {intent.producer, intent.epoch, sequence};
        senders.push_back(&sent);
    }
    if (requests.empty()) co_return Status{};
    SEALANE_CO_TRY(
        const auto responses,
        co_await board_.foreign->producer().write_idempotently(std::move(requests), deadline)
    );
    for (std::size_t i = 0; i < responses.size(); ++i) {
        Sent& sent = *senders[i];
        const std::vector<Offset>& offsets = responses[i].offsets;
        sent.offsets.insert(sent.offsets.end(), offsets.begin(), offsets.end());
        sent.part->error = responses[i].error;
        if (sent.part->error) note_refusal(*sent.part);
    }
    co_return Status{};
}

void IntentWriter::note_refusal(const ForeignPart& part) {
    if (refuses_sequence(part.error->code())) ++refused_sequences_[part.key];
    if (part.error->code() != ErrorCode::kClusterAuthorizationFailed ||
        std::exchange(lacks_idempotent_write_, true))
        return;
    board_.world()
        .log("mirror.link")
        .warning(
            "the link's topics get transaction markers; to avoid them, allow the mirror "
            "IDEMPOTENT_WRITE on the target cluster, and restart the mirror",
            {{"link", board_.context.half.link}}
        );
}

// The responses describe the log, unless it matters what else was written between the batches, or
// the leader may have lost some.
Task<Status> IntentWriter::confirm(Sent& sent) {
    const ForeignPart& part = *sent.part;
    ForeignTarget& target = *board_.foreign;
    kafka::LinkPosition& position = sent.position;
    const bool knows_others = !board_.context.half.into_kafka && position.others != kNoOffset;
    bool is_described = tails_.allows(part.key);
    std::vector<failover::TailBatch> tail;
    Offset end = position.intent.from;
    std::int32_t sequence = position.intent.sequence;
    for (std::size_t i = 0; i < part.batches.size(); ++i) {
        const Offset first = sent.offsets.at(i);
        const std::int32_t count = records_in(part.batches[i]);
        if (first < end || (first > end && !knows_others)) is_described = false;
        if (first > end) tail.push_back({end, first - end});
        tail.push_back({first, count, position.intent.producer, position.intent.epoch, sequence});
        end = first + count;
        sequence = kafka::advance_sequence(sequence, count);
    }
    const kafka::TargetMark last{
        end - 1, position.intent.producer, position.intent.epoch, sequence
    };
    if (is_described) {
        failover::compare_tail(position, tail, end, target.other_producers());
        target.advance(part.moved.origin, position);
    } else {
        SEALANE_CO_CHECK(co_await target.read_intent(part.moved.origin));
    }
    const auto* const reached = target.position_in(part.moved.target_topic, part.moved.origin);
    if (reached == nullptr || reached->written != last)
        co_return fail(ErrorCode::kBusy, part.target().to_string() + " has changed at the target");
    co_return Status{};
}

}  // namespace sealane::mirror
