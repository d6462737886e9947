#include "mirror/link/partition_copy.hpp"

#include "common/base/assert.hpp"

#include <algorithm>

namespace sealane::mirror {
namespace {

constexpr Duration kFirstPause = 100ms;
constexpr Duration kLongestPause = 10s;
constexpr Duration kNothingRefused = 5s;
constexpr Duration kRestMayCome = 1s;  // of a transaction
constexpr Duration kQuiet = 10s;       // before it is noted what was passed over
// Deferred runs are sent again with each new one.
constexpr std::size_t kMostDeferredBytes = 4U << 10U;

// The credit that a queued run holds back. An ordinary run holds that of its records only.
std::size_t credit_held_by(const SourceRun& run) {
    constexpr std::size_t kOrdinaryOverhead = 2048;
    // The source side cannot cause more than a few such runs for one assignment.
    if (run.records.empty() && !run.root.is_set()) return 0;
    const std::size_t overhead = run.overhead();
    return run.records.size() +
           (run.records.empty() || overhead > kOrdinaryOverhead ? overhead : 0);
}

// The records are intact, and the partition continues once a registry or a setting is corrected.
bool waits_for_decoding(Cause cause) {
    return cause == Cause::kSchema || cause == Cause::kUndecodable || cause == Cause::kRules;
}

// Whether somebody may mend it without telling the mirror.
bool may_pass(Cause cause) {
    return cause == Cause::kRefused || cause == Cause::kTargetRefused ||
           cause == Cause::kTooLarge || waits_for_decoding(cause);
}

// What an answer of the target means for the partition.
enum class Meaning { kDone, kPasses, kStops };

Meaning meaning_of(ErrorCode error) {
    switch (error) {
        case ErrorCode::kNone:
            return Meaning::kDone;
        case ErrorCode::kMessageTooLarge:
        case ErrorCode::kRecordListTooLarge:
        case ErrorCode::kCorruptMessage:
        case ErrorCode::kInvalidRecord:
        case ErrorCode::kInvalidTimestamp:
        case ErrorCode::kInvalidTopicException:
        case ErrorCode::kInvalidRequest:
        case ErrorCode::kPolicyViolation:
        case ErrorCode::kInconsistentTopicId:
        case ErrorCode::kUnsupportedCompressionType:
            return Meaning::kStops;
        default:
            return Meaning::kPasses;
    }
}

Cause cause_of(ErrorCode error) {
    switch (error) {
        case ErrorCode::kMessageTooLarge:
        case ErrorCode::kRecordListTooLarge:
            return Cause::kTooLarge;
        case ErrorCode::kCorruptMessage:
            return Cause::kCorrupt;
        default:
            return Cause::kTargetRefused;
    }
}

// Apache Kafka judges a replicated record by the topic's current settings, as it does a new one.
std::string refusal_text(const PartitionCopy::Answer& answer) {
    std::string_view cure;
    if (cause_of(answer.error) == Cause::kTooLarge)
        cure =
            "raise max.message.bytes at the source, or in the link's topic_config.override; Apache "
            "Kafka measures a batch after it has applied compression.type";
    if (answer.error == ErrorCode::kInvalidRecord)
        cure =
            "if records without a key precede the topic's compaction, set cleanup.policy to delete "
            "in the link's topic_config.override until they are replicated";
    if (answer.error == ErrorCode::kInvalidTimestamp)
        cure =
            "raise message.timestamp.before.max.ms or message.timestamp.after.max.ms of the target "
            "topic (before Kafka 3.6, message.timestamp.difference.max.ms)";
    return answer.detail + (answer.detail.empty() || cure.empty() ? "" : "; ") + std::string(cure);
}

std::string trouble_text(const PartitionCopy::Answer& answer) {
    std::string text(name_of(answer.error));
    if (!answer.detail.empty()) text += ": " + answer.detail;
    if (answer.error == ErrorCode::kTopicAuthorizationFailed)
        text += "; grant the mirror Write on the topic at the target";
    if (answer.error == ErrorCode::kTransactionalIdAuthorizationFailed)
        text += "; grant the mirror Write on the transactional IDs sealane-link.* at the target";
    return text;
}

}  // namespace

bool is_replaced_log(Cause cause) {
    return cause == Cause::kTopicDeleted || cause == Cause::kTopicRecreated ||
           cause == Cause::kTruncated || cause == Cause::kDiverged ||
           cause == Cause::kPartitionGone;
}

PartitionCopy::PartitionCopy(RunSplitter::Rules rules, OnGap on_gap)
    : rules_(std::move(rules)), on_gap_(on_gap) {}

bool PartitionCopy::wants_position(Instant now) const {
    return state_ == State::kAsking && !asked_ && !is_remote_ && in_flight_.empty() &&
           now >= not_before_;
}

void PartitionCopy::on_position(std::int64_t assignment, TargetPosition position) {
    if (state_ != State::kAsking || !asked_) return;
    asked_ = false;
    SEALANE_ASSERT(in_flight_.empty() && queue_.empty());
    state_ = State::kReading;
    assignment_ = assignment;
    position_ = position;
    // A position that has moved back may lead to other records at the same offsets.
    if (position.next.value_or(kNoOffset) < carried_end_) skips_undecodable_to_ = Offset(0);
    carried_end_ = position.next.value_or(kNoOffset);
    // Where it began once it begins again, as long as the target does not know.
    if (!position_.begin) position_.begin = began_;
    const std::optional<Offset> from = position_.next ? position_.next : position_.begin;
    read_from_ = from.value_or(kNoOffset);
    if (gap_end_ && from && *from < *gap_end_) read_from_ = *gap_end_;
    splitter_.reset();
    if (position.next) {
        lag_.restart(*position.next);
        splitter_.emplace(rules_, position.next, read_from_);
        if (position.is_empty) splitter_->target_is_empty();
    }
}

void PartitionCopy::on_started(Instant now, const Started& started) {
    if (state_ != State::kReading) return;
    // A source side reports a fork once for each assignment, and each report is queued.
    if (std::exchange(started_assignment_, assignment_) == assignment_ && started.forked)
        return restart();
    record_rules_ = started.rules;
    if (started.forked && position_.next) go_back(started);
    if (!splitter_) {
        read_from_ = started.offset;
        lag_.restart(started.offset);
        const bool is_empty = started.high_watermark == started.offset;
        const bool begins = rules_.kind == LinkKind::kReplica && started.offset > Offset(0) &&
                            is_empty && can_begin_;
        if (begins) begin_empty(started.offset);
        splitter_.emplace(
            rules_, begins ? std::optional(started.offset) : std::nullopt, started.offset
        );
        lacks_beginning_ = started.offset > Offset(0);
        if (position_.begins_later) began_ = started.offset;
        const bool notes = position_.begins_later && rules_.kind == LinkKind::kAggregate;
        if (notes && can_begin_) queue_.push_back(splitter_->pass());
    }
    if (splitter_->read_position() == started.offset) splitter_->begin_within(started.run);
    moved_ = now;
    if (started.forked) lag_.on_source(now, started.high_watermark);
    lag_.on_source_at_least(now, started.high_watermark);
}

void PartitionCopy::go_back(const Started& started) {
    SourceRun run;
    run.expected = *position_.next;
    run.base = started.offset;
    run.end = started.offset;
    run.hole_reason = kafka::kForked;
    run.last_epoch = started.last_epoch;
    queue_.push_back(std::move(run));
    read_from_ = started.offset;
    gap_end_.reset();  // it lies in what was left
    skips_undecodable_to_ = Offset(0);
    lag_.restart(started.offset);
    splitter_.emplace(rules_, started.offset, started.offset);
}

void PartitionCopy::on_ends(Instant now, Offset high_watermark) {
    lag_.on_source(now, high_watermark);
    // Another mirror has appended what this one was refused.
    if (is_placed() && lag_.records() == 0) trouble_.clear();
    const bool nothing_to_refuse = lag_.records() == 0 && now - tried_ >= kNothingRefused;
    if (state_ == State::kReading && nothing_to_refuse) doubt_.reset();
}

void PartitionCopy::begin_empty(Offset at) {
    SourceRun run;
    run.expected = kNoOffset;
    run.base = at;
    run.end = at;
    queue_.push_back(std::move(run));
}

void PartitionCopy::on_data(Instant now, const Data& data, const Translate& translate) {
    const auto size = static_cast<std::int64_t>(data.records.size());
    if (state_ != State::kReading || !splitter_) {
        released_ += size;
        return;
    }
    lag_.on_source_at_least(now, data.high_watermark);
    RunSplitter::Outcome outcome = splitter_->split(
        data.records, {data.decided, data.aborted, !record_rules_.digest.empty(), data.unannounced}
    );
    if (outcome.earlier_are_whole && !queue_.empty()) queue_.back().torn = false;
    if (!outcome.runs.empty()) outcome.runs.back().mark = data.mark;
    arrived_ = now;
    std::int64_t kept = 0;
    for (SourceRun& run : outcome.runs) {
        if (translate && !run.records.empty()) {
            auto translated = translate(run.records);
            if (!translated) {
                outcome.stop =
                    StopCause{Cause::kSchema, translated.error().detail(), run.base, kNoOffset};
                splitter_.reset();  // it has read past the records that stay behind
                break;
            }
            run.records = *std::move(translated);
        }
        if (run.expected == kNoOffset && run.base < data.log_start) trimmed_start_ = data.log_start;
        run.purged_to = data.purged_to;
        run.records = run.records.trimmed();
        kept += static_cast<std::int64_t>(credit_held_by(run));
        queue_.push_back(std::move(run));
    }
    queued_bytes_ += static_cast<std::size_t>(kept);
    released_ += size - kept;
    note_passed_over();
    if (outcome.stop) cause_ = std::move(outcome.stop);
    if (cause_) assignment_ = 0;  // what was read before the stop is still appended
    if (cause_ && queue_.empty() && in_flight_.empty()) state_ = State::kStopped;
}

void PartitionCopy::date_backlog(Instant now, WallTime wall, const Data& data) {
    const auto first = kafka::RecordBatchView::parse(data.records.view());
    if (!first) return;
    const WallTime written = first->max_timestamp();
    const Duration age =
        std::chrono::milliseconds(written.ms > 0 && written < wall ? wall.ms - written.ms : 0);
    lag_.on_read(first->base_offset(), now + -age);
}

void PartitionCopy::on_stopped(const Stopped& stopped) {
    if (state_ != State::kReading || cause_) return;
    cause_ = StopCause{
        static_cast<Cause>(stopped.cause), stopped.detail, stopped.position, stopped.resume_offset
    };
    assignment_ = 0;
    if (queue_.empty() && in_flight_.empty()) state_ = State::kStopped;
}

// Nothing is queued before what was passed over: the position has moved as far as it can.
void PartitionCopy::note_passed_over() {
    if (splitter_ && queue_.empty() && in_flight_.empty())
        lag_.on_copied(splitter_->read_position(), {});
}

PartitionCopy::Portion PartitionCopy::portion(std::size_t max_bytes) const {
    Portion portion;
    std::size_t bytes = 0;
    for (const SourceRun& run : queue_) {
        bytes += run.records.size();
        if (portion.runs > 0 && bytes > max_bytes) break;
        ++portion.runs;
        if (!run.torn) portion.whole = portion.runs;
        if (run.records.empty() && !run.root.is_set()) break;  // alone in its request
    }
    return portion;
}

bool PartitionCopy::has_passed() const {
    return state_ == State::kReading && rules_.kind == LinkKind::kAggregate && can_begin_ &&
           queue_.empty() && in_flight_.empty() && splitter_ && splitter_->has_passed();
}

bool PartitionCopy::is_ready(Instant now, std::size_t max_bytes) const {
    // The next runs continue a position that the target may not store.
    if (!in_flight_.empty() && !in_flight_.back().deferrable.empty()) return false;
    if (deferral_ && !queue_.empty() && deferral_->runs == queue_.size())
        return cause_ || now >= deferral_->ends;
    if (queue_.empty())
        return has_passed() && now - arrived_ >= (notes_soon_ ? kRestMayCome : kQuiet);
    const bool rest_may_come = !cause_ && now - arrived_ < kRestMayCome;
    return !rest_may_come || queued_bytes_ >= max_bytes || portion(max_bytes).whole > 0;
}

bool PartitionCopy::at_rest() const {
    return (state_ != State::kAsking || is_remote_) && queue_.empty() && in_flight_.empty() &&
           released_ == 0 && !has_passed() && !gap_to_ledger();
}

bool PartitionCopy::allow_deferral(Instant now, std::size_t max_bytes, Duration longest) {
    const auto has_records = [](const SourceRun& run) { return !run.records.empty(); };
    next_is_deferrable_ =
        !cause_ && in_flight_.empty() && !queue_.empty() && queued_bytes_ <= kMostDeferredBytes &&
        (!deferral_ || now < deferral_->ends) && portion(max_bytes).whole == queue_.size() &&
        std::ranges::all_of(queue_, has_records);
    if (next_is_deferrable_ && !deferral_) deferral_ = {0, now + longest};
    return next_is_deferrable_;
}

void PartitionCopy::take_back(Instant now, const InFlight& part) {
    // The queue was dropped meanwhile, or the target has deferred what it must not.
    if (state_ != State::kReading || !deferral_ || part.deferrable.empty()) {
        released_ += part.bytes;
        return restart();
    }
    deferral_->runs = part.deferrable.size();
    queue_.insert(queue_.begin(), part.deferrable.begin(), part.deferrable.end());
    queued_bytes_ += static_cast<std::size_t>(part.bytes);
    moved_ = now;
    pause_ = Duration(0);
    trouble_.clear();
}

std::vector<SourceRun> PartitionCopy::take(std::size_t max_bytes) {
    std::vector<SourceRun> taken;
    InFlight part;
    std::size_t bytes = 0;
    if (has_passed()) queue_.push_back(splitter_->pass());
    const Portion next = portion(max_bytes);
    for (std::size_t left = next.whole > 0 ? next.whole : next.runs; left > 0; --left) {
        bytes += credit_held_by(queue_.front());
        part.record_bytes += static_cast<std::int64_t>(queue_.front().records.size());
        part.end = queue_.front().end;
        part.records += queue_.front().record_count;
        taken.push_back(std::move(queue_.front()));
        queue_.pop_front();
    }
    if (taken.empty()) return taken;
    part.begins = taken.front().records.empty() && !taken.front().root.is_set() &&
                  taken.front().hole_reason != kafka::kForked;
    SEALANE_ASSERT(queued_bytes_ >= bytes);
    queued_bytes_ -= bytes;
    part.bytes = static_cast<std::int64_t>(bytes);
    if (std::exchange(next_is_deferrable_, false)) {
        part.deferrable = taken;
    } else {
        deferral_.reset();
    }
    in_flight_.push_back(std::move(part));
    return taken;
}

void PartitionCopy::on_answer(Instant now, const Answer& answer) {
    SEALANE_ASSERT(!in_flight_.empty());
    const InFlight part = std::move(in_flight_.front());
    in_flight_.pop_front();
    const Meaning meaning = meaning_of(answer.error);
    if (meaning == Meaning::kDone && answer.is_deferred) return take_back(now, part);
    deferral_.reset();
    released_ += part.bytes;
    if (meaning == Meaning::kDone) {
        lag_.on_copied(part.end, {part.records, part.record_bytes});
        carried_end_ = part.end;
        if (state_ == State::kReading) note_passed_over();
        moved_ = now;
        if (!part.begins) doubt_.reset();
        if (state_ == State::kReading) {
            pause_ = Duration(0);
            trouble_.clear();
        }
    } else if (state_ == State::kReading && part.begins && meaning == Meaning::kStops) {
        // An older target: only records move its position.
        can_begin_ = false;
        restart();
    } else if (state_ == State::kReading && meaning == Meaning::kStops) {
        const Offset from = answer.next != kNoOffset ? answer.next : lag_.position();
        cause_ = StopCause{cause_of(answer.error), refusal_text(answer), from, kNoOffset};
        drop_queue();
        assignment_ = 0;
    } else if (state_ == State::kReading) {
        retry_later(now, Error(answer.error, answer.detail));
    }
    if (state_ == State::kReading && cause_ && queue_.empty() && in_flight_.empty())
        state_ = State::kStopped;
}

void PartitionCopy::retry_later(Instant now, const Error& why) {
    if (trouble_.empty()) failure_.clear();
    failure_.note(why, now);
    trouble(now, trouble_text({why.code(), why.detail()}));
}

void PartitionCopy::source_compacts() {
    rules_.source_compacts = true;
    if (splitter_) splitter_->source_compacts();
}

void PartitionCopy::set_remote(bool is_remote) {
    is_remote_ = is_remote;
    trouble_.clear();
    pause_ = Duration(0);
    not_before_ = {};
    restart();
}

void PartitionCopy::observe(Instant now, Offset position) {
    SEALANE_ASSERT(is_remote_);
    if (position > lag_.position()) moved_ = now;
    carried_end_ = std::max(carried_end_, position);
    lag_.on_copied(position, {});
}

// A worker gets only running partitions, and returns one that stops.
bool PartitionCopy::is_source_confirmed() const {
    if (cause()) return !is_replaced_log(cause()->cause);
    return is_remote_ || started_assignment_ == assignment_;
}

bool PartitionCopy::is_shareable() const {
    // The purge baselines of an aggregate are known only to the leading mirror's session.
    if (cause() || (rules_.kind == LinkKind::kAggregate && rules_.source_compacts)) return false;
    if (is_remote_) return true;
    if (!lag_.is_dated() || carried_end_ < skips_undecodable_to_) return false;
    const bool is_past_gap = !gap_end_ || carried_end_ > *gap_end_;
    return is_placed() && moved_ != Instant{} && carried_end_ != kNoOffset && is_past_gap;
}

void PartitionCopy::restart() {
    if (state_ == State::kStopped) return;
    state_ = State::kAsking;
    asked_ = false;
    assignment_ = 0;
    cause_.reset();  // it is found again if it still holds
    splitter_.reset();
    drop_queue();
}

void PartitionCopy::abandon_in_flight() {
    for (const InFlight& part : in_flight_) released_ += part.bytes;
    in_flight_.clear();
    restart();
}

void PartitionCopy::stop(StopCause cause) {
    if (state_ == State::kStopped && cause_ == cause) return;
    drop_queue();
    splitter_.reset();
    assignment_ = 0;
    asked_ = false;
    cause_ = std::move(cause);
    state_ = State::kStopped;
}

void PartitionCopy::forgive() {
    doubt_.reset();
    if (state_ != State::kStopped) return;
    state_ = State::kAsking;
    asked_ = false;
    cause_.reset();
}

void PartitionCopy::try_again(Instant now) {
    if (state_ != State::kStopped || !cause_ || !may_pass(cause_->cause) || gap_to_ledger()) return;
    const std::optional<StopCause> why = cause_;
    forgive();
    doubt_ = why;
    tried_ = now;
}

bool PartitionCopy::gap_to_ledger() const {
    return state_ == State::kStopped && on_gap_ == OnGap::kLedger && cause_ &&
           cause_->resume != kNoOffset && cause_->from < cause_->resume && cause_ != ledgered_;
}

void PartitionCopy::resume_after_gap() {
    SEALANE_ASSERT(gap_to_ledger());
    // A hole in a standby's log would look like a loss of records that the primary keeps.
    if (cause_->cause == Cause::kExpired && rules_.follows_log_start) {
        ledgered_ = cause_;
        return;
    }
    if (cause_->cause == Cause::kPurged) {
        accepted_purges_ = cause_->resume;  // the records that are left in the range are still read
    } else if (cause_->cause == Cause::kUndecodable) {
        skips_undecodable_to_ = cause_->resume;  // the other records of the batch are still read
    } else {
        gap_end_ = cause_->resume;
    }
    forgive();
}

bool PartitionCopy::is_at_undecodable() const {
    return state_ == State::kStopped && cause_ && cause_->cause == Cause::kUndecodable;
}

void PartitionCopy::skip_undecodable(Offset end) {
    SEALANE_ASSERT(is_at_undecodable());
    skips_undecodable_to_ = end;
    forgive();
}

Offset PartitionCopy::known_place(Offset source) const {
    const bool passed = carried_end_ != kNoOffset && source > carried_end_;
    return passed && source <= lag_.position() ? carried_end_ : source;
}

std::int64_t PartitionCopy::release() {
    return std::exchange(released_, 0);
}

Verdict PartitionCopy::verdict(Instant now, const Limits& limits) const {
    if (cause() && waits_for_decoding(cause()->cause)) return Verdict::kStalled;
    if (state_ == State::kStopped || doubt_) return Verdict::kBroken;
    if (state_ == State::kAsking && moved_ == Instant{}) return Verdict::kStarting;
    if (lag_.records() == 0) return Verdict::kOk;
    if (!trouble_.empty() && failure_.stalls(now, limits.stalled_after)) return Verdict::kStalled;
    if (now - moved_ >= limits.stalled_after && lag_.age(now) >= limits.stalled_after)
        return Verdict::kStalled;
    if (lag_.records() >= limits.lagging_records || lag_.age(now) >= limits.lagging_age)
        return Verdict::kLagging;
    return Verdict::kOk;
}

void PartitionCopy::drop_queue() {
    released_ += static_cast<std::int64_t>(queued_bytes_);
    queued_bytes_ = 0;
    queue_.clear();
    deferral_.reset();
}

void PartitionCopy::trouble(Instant now, std::string words) {
    trouble_ = std::move(words);
    pause_ = std::clamp(pause_ * 2, kFirstPause, kLongestPause);
    not_before_ = now + pause_;
    restart();
}

}  // namespace sealane::mirror
