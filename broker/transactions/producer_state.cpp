#include "broker/transactions/producer_state.hpp"

#include "broker/transactions/drawn_producer_id.hpp"
#include "broker/transactions/producer_snapshot.hpp"
#include "broker/transactions/refused_batches.hpp"
#include "common/base/coverage_marks.hpp"
#include "common/base/endian.hpp"
#include "common/base/mutants.hpp"
#include "common/kafka/records/control_record.hpp"
#include "common/kafka/records/record_batch.hpp"

#include <algorithm>
#include <utility>

namespace sealane::broker {

void ProducerEntry::add(const ProducedBatch& batch) {
    if (count == kKept) {
        std::ranges::rotate(batches, batches.begin() + 1);
        --count;
    }
    batches.at(count++) = batch;
    last_timestamp = batch.timestamp;
}

namespace {

std::string batch_text(const kafka::RecordBatchView& batch) {
    return "producer " + std::to_string(batch.producer_id().value) + " epoch " +
           std::to_string(batch.producer_epoch().value);
}

bool is_client_append(AppendOrigin origin) {
    return origin == AppendOrigin::kClient || origin == AppendOrigin::kClientRetry;
}

// refused_batches.hpp says why a gap is not judged before this holds.
Status require_oldest_batch(const kafka::RecordBatchView& batch, AppendOrigin origin) {
    if (origin == AppendOrigin::kClientRetry) return {};
    return fail(
        ErrorCode::kNotEnoughReplicas,
        batch_text(batch) + ": the batch before sequence " + std::to_string(batch.base_sequence()) +
            " is missing; retry from the oldest unacknowledged batch"
    );
}

}  // namespace

Result<std::optional<DuplicateAppend>> ProducerState::admit(
    std::span<const kafka::RecordBatchView> batches, AppendOrigin origin
) {
    if (origin == AppendOrigin::kAsIs) return std::nullopt;
    for (const kafka::RecordBatchView& batch : batches) {
        if (!batch.has_producer()) continue;
        if (batch.is_control()) {
            SEALANE_CHECK(admit_marker(batch, origin));
            continue;
        }
        SEALANE_TRY(auto duplicate, admit_data(batch, origin));
        // Clients send one batch per partition; a duplicate answers for all of them.
        if (duplicate) return duplicate;
    }
    return std::nullopt;
}

Result<std::optional<DuplicateAppend>> ProducerState::admit_data(
    const kafka::RecordBatchView& batch, AppendOrigin origin
) {
    const auto found = entries_.find(batch.producer_id());
    if (found == entries_.end()) {
        // A forgotten producer may continue anywhere, but a new one must not skip its first batch.
        if (is_client_append(origin) && batch.base_sequence() > 0) {
            SEALANE_MARK("unknown-producer-continues");
            SEALANE_CHECK(admit_after_gap(batch, origin));
        }
    } else {
        const ProducerEntry& entry = found->second;
        if (batch.producer_epoch() < entry.epoch) {
            return fail(
                ErrorCode::kInvalidProducerEpoch,
                batch_text(batch) + ": the current epoch is " + std::to_string(entry.epoch.value)
            );
        }
        // Where this cluster has taken over from another one, it may still have to abort what was
        // open. Both would end with one marker.
        if (batch.producer_epoch() > entry.epoch && entry.in_transaction()) {
            return fail(
                ErrorCode::kNotEnoughReplicas,
                batch_text(batch) + ": a transaction of epoch " +
                    std::to_string(entry.epoch.value) + " has not ended yet"
            );
        }
        // What a coordinator writes for a producer has no sequence.
        if (is_client_append(origin)) {
            SEALANE_TRY(const auto duplicate, check_sequence(batch, entry, origin));
            if (duplicate) return duplicate;
        }
    }
    if (batch.is_transactional()) SEALANE_CHECK(check_verified(batch));
    return std::nullopt;
}

// Epochs are not below the entry's.
Result<std::optional<DuplicateAppend>> ProducerState::check_sequence(
    const kafka::RecordBatchView& batch, const ProducerEntry& entry, AppendOrigin origin
) const {
    const std::int32_t first = batch.base_sequence();
    if (batch.producer_epoch() > entry.epoch) {
        SEALANE_CHECK(check_gap(batch, 0, origin));
        return std::nullopt;
    }
    for (std::size_t i = 0; i < entry.count; ++i) {
        const ProducedBatch& kept = entry.batches.at(i);
        if (kept.first_sequence == first && kept.last_sequence == batch.last_sequence()) {
            SEALANE_MARK("retry-of-stored-batch");
            return DuplicateAppend{kept.base_offset(), kept.last_offset, kept.timestamp};
        }
    }
    if (entry.in_transaction() && !batch.is_transactional()) {
        return fail(ErrorCode::kInvalidTxnState, batch_text(batch) + ": a transaction is open");
    }
    const ProducedBatch* latest = entry.latest();
    if (latest != nullptr && latest->last_sequence < 0) return std::nullopt;
    // Without a batch its epoch came with a marker.
    const std::int32_t expected =
        latest == nullptr ? 0 : kafka::advance_sequence(latest->last_sequence, 1);
    SEALANE_CHECK(check_gap(batch, expected, origin));
    return std::nullopt;
}

Status ProducerState::check_gap(
    const kafka::RecordBatchView& batch, std::int32_t expected, AppendOrigin origin
) const {
    const std::int32_t first = batch.base_sequence();
    if (first == expected) return {};
    if (is_later_sequence(first, expected)) {
        if (may_lack_batches(batch.producer_id())) return admit_after_gap(batch, origin);
        // A transactional producer aborts before it bumps its epoch, which duplicates nothing.
        if (!batch.is_transactional()) SEALANE_CHECK(require_oldest_batch(batch, origin));
    }
    return fail(
        ErrorCode::kOutOfOrderSequenceNumber,
        batch_text(batch) + ": sequence " + std::to_string(first) + ", expected " +
            std::to_string(expected)
    );
}

// The producer cannot know that its earlier batches are forgotten, or are only in the other
// cluster's salvage, so it may continue. But a transaction may have lost its beginning there. On
// kUnknownProducerId, clients abort it and continue in a new epoch.
Status ProducerState::admit_after_gap(const kafka::RecordBatchView& batch, AppendOrigin origin)
    const {
    if (!batch.is_transactional() || writes_since_ == kNoOffset)
        return require_oldest_batch(batch, origin);
    return fail(
        ErrorCode::kUnknownProducerId,
        batch_text(batch) + ": the records before sequence " +
            std::to_string(batch.base_sequence()) +
            " were written to another cluster and are not here"
    );
}

bool ProducerState::may_lack_batches(ProducerId producer) const {
    const auto found = entries_.find(producer);
    if (found == entries_.end()) return true;
    const ProducedBatch* latest = found->second.latest();
    return writes_since_ != kNoOffset && (latest == nullptr || latest->last_offset < writes_since_);
}

Status ProducerState::check_verified(const kafka::RecordBatchView& batch) const {
    if (!needs_verification(batch.producer_id(), batch.producer_epoch())) return {};
    const auto found = verifications_.find(batch.producer_id());
    const bool verified = found != verifications_.end() && found->second.confirmed &&
                          found->second.epoch == batch.producer_epoch();
    if (verified) return {};
    return fail(
        ErrorCode::kInvalidTxnState, batch_text(batch) + ": the transaction has ended meanwhile"
    );
}

Status ProducerState::admit_marker(const kafka::RecordBatchView& batch, AppendOrigin origin) const {
    if (is_client_append(origin))
        return fail(ErrorCode::kInvalidRecord, "clients may not write control batches");
    SEALANE_TRY(const auto marker, kafka::transaction_marker_of(batch));
    const auto found = entries_.find(batch.producer_id());
    if (!marker || found == entries_.end()) return {};
    const ProducerEntry& entry = found->second;
    // With transaction.version 2 each transaction has an epoch of its own, below its marker's: an
    // equal one is of the next transaction, and this marker is late.
    const bool late = origin == AppendOrigin::kStrictMarker && entry.in_transaction() &&
                      batch.producer_epoch() == entry.epoch;
    if (batch.producer_epoch() < entry.epoch || late) {
        return fail(
            ErrorCode::kInvalidProducerEpoch,
            batch_text(batch) + ": a marker below the current epoch " +
                std::to_string(entry.epoch.value)
        );
    }
    if (marker->coordinator_epoch >= entry.coordinator_epoch) return {};
    return fail(
        ErrorCode::kTransactionCoordinatorFenced,
        batch_text(batch) + ": a marker of coordinator epoch " +
            std::to_string(marker->coordinator_epoch) + ", there was one of " +
            std::to_string(entry.coordinator_epoch)
    );
}

void ProducerState::apply(const kafka::RecordBatchView& batch, AppendOrigin origin) {
    if (!batch.has_producer()) return;
    if (SEALANE_MUTANT("sequences-not-replicated") && origin == AppendOrigin::kAsIs) return;
    if (batch.producer_id().value < kFirstDrawnProducerId)
        next_unused_id_ = std::max(next_unused_id_, batch.producer_id().value + 1);
    if (batch.is_control()) {
        apply_marker(batch, origin);
    } else {
        apply_data(batch);
    }
    if (entries_.size() > kMaxProducers) forget_oldest();
}

void ProducerState::apply_marker(const kafka::RecordBatchView& batch, AppendOrigin origin) {
    const auto marker = kafka::transaction_marker_of(batch);
    if (!marker || !*marker) return;
    take_back(batch, origin);
    const auto [at, fresh] = entries_.try_emplace(batch.producer_id());
    ProducerEntry& entry = at->second;
    if (fresh || batch.producer_epoch() > entry.epoch) {
        entry.count = 0;
        entry.epoch = batch.producer_epoch();
    }
    entry.last_timestamp = batch.max_timestamp();
    entry.coordinator_epoch = std::max(entry.coordinator_epoch, (*marker)->coordinator_epoch);
    if (!entry.in_transaction()) return;
    const Offset first = std::exchange(entry.open_transaction_start, kNoOffset);
    const Offset last = batch.base_offset();
    open_.erase(first);
    unreplicated_.insert_or_assign(first, last);
    if ((*marker)->commit) return;
    const Offset stable = open_.empty() ? last + 1 : open_.begin()->first;
    aborted_.add(AbortedTransaction{batch.producer_id(), first, last, stable}.entry());
}

// What the coordinator said of a transaction is no longer true when its marker is here. A strict
// one ends transactions of lower epochs than its own: with an equal one it is late, and of the
// transaction before.
void ProducerState::take_back(const kafka::RecordBatchView& marker, AppendOrigin origin) {
    const auto found = verifications_.find(marker.producer_id());
    if (found == verifications_.end()) return;
    const ProducerEpoch asked = found->second.epoch;
    const bool is_late = origin == AppendOrigin::kStrictMarker && marker.producer_epoch() <= asked;
    if (!is_late) verifications_.erase(found);
}

void ProducerState::apply_data(const kafka::RecordBatchView& batch) {
    const bool sequenced = batch.base_sequence() >= 0;
    if (!sequenced && !batch.is_transactional()) return;
    const auto [at, fresh] = entries_.try_emplace(batch.producer_id());
    ProducerEntry& entry = at->second;
    if (fresh || batch.producer_epoch() != entry.epoch) {
        entry.count = 0;
        entry.epoch = batch.producer_epoch();
    }
    if (sequenced) {
        entry.add(ProducedBatch{
            .first_sequence = batch.base_sequence(),
            .last_sequence = batch.last_sequence(),
            .last_offset = batch.last_offset(),
            .offset_delta = batch.last_offset_delta(),
            .timestamp = batch.max_timestamp(),
        });
    }
    entry.last_timestamp = batch.max_timestamp();
    if (!batch.is_transactional()) return;
    verifications_.erase(batch.producer_id());
    if (entry.in_transaction()) return;
    entry.open_transaction_start = batch.base_offset();
    open_.insert_or_assign(batch.base_offset(), batch.producer_id());
}

Offset ProducerState::last_stable(Offset high_watermark) const {
    Offset stable = high_watermark;
    if (!open_.empty()) stable = std::min(stable, open_.begin()->first);
    for (const auto& [first, marker] : unreplicated_) {
        if (first >= stable) break;
        if (marker >= high_watermark) return first;
    }
    return stable;
}

void ProducerState::on_high_watermark(Offset high_watermark) {
    std::erase_if(unreplicated_, [high_watermark](const auto& each) {
        return each.second < high_watermark;
    });
}

bool ProducerState::needs_verification(ProducerId producer, ProducerEpoch epoch) const {
    const auto found = entries_.find(producer);
    return found == entries_.end() || !found->second.in_transaction() ||
           found->second.epoch != epoch;
}

std::uint64_t ProducerState::begin_verification(ProducerId producer, ProducerEpoch epoch) {
    if (verifications_.size() >= kMaxVerifications) verifications_.clear();
    Verification& running = verifications_[producer];
    if (running.token == 0 || running.epoch != epoch) running = {epoch, next_token_++, false};
    return running.token;
}

bool ProducerState::is_outdated(ProducerId producer, std::int32_t coordinator_epoch) const {
    const auto found = entries_.find(producer);
    return found != entries_.end() && found->second.coordinator_epoch > coordinator_epoch;
}

bool ProducerState::confirm(ProducerId producer, ProducerEpoch epoch, std::uint64_t token) {
    const auto found = verifications_.find(producer);
    // One that asked at the same time has begun the transaction already.
    if (found == verifications_.end()) return !needs_verification(producer, epoch);
    if (found->second.token != token) return false;
    found->second.confirmed = true;
    return true;
}

// Those without an open transaction that wrote longest ago; a tenth at once, so that the search
// is paid rarely.
void ProducerState::forget_oldest() {
    std::vector<std::pair<Offset, ProducerId>> by_age;
    by_age.reserve(entries_.size());
    for (const auto& [id, entry] : entries_) {
        if (entry.in_transaction()) continue;
        const ProducedBatch* latest = entry.latest();
        by_age.emplace_back(latest == nullptr ? kNoOffset : latest->last_offset, id);
    }
    std::ranges::sort(by_age);
    const std::size_t many = std::min(by_age.size(), kMaxProducers / 10);
    for (std::size_t i = 0; i < many; ++i) entries_.erase(by_age[i].second);
}

bool ProducerState::keeps_header(const kafka::RecordBatchView& batch) const {
    if (!batch.has_producer()) return false;
    const auto found = entries_.find(batch.producer_id());
    if (found == entries_.end()) return false;
    const ProducedBatch* latest = found->second.latest();
    if (latest != nullptr) return latest->last_offset == batch.last_offset();
    return batch.is_control() && batch.producer_epoch() == found->second.epoch;
}

std::unique_ptr<LogState> ProducerState::make_empty() const {
    return std::make_unique<ProducerState>();
}

std::optional<HistoryScan> ProducerState::find_aborted(
    Offset from, Offset to, std::vector<AbortedRange>& found
) const {
    return scan_for_aborted(from, to, found);
}

void ProducerState::write_for_tools(ByteWriter& out, const HistoryEntry& entry) const {
    constexpr std::int16_t kIndexVersion = 0;
    append_be(out, kIndexVersion);
    AbortedTransaction::of(entry).write(out);
}

Offset ProducerState::open_transaction_start(ProducerId producer) const {
    const auto found = entries_.find(producer);
    return found == entries_.end() ? kNoOffset : found->second.open_transaction_start;
}

void ProducerState::clear() {
    entries_.clear();
    open_.clear();
    unreplicated_.clear();
    aborted_.clear();
    verifications_.clear();
    next_unused_id_ = 0;
}

BufferSlice ProducerState::snapshot(Offset /*end*/) const {
    ProducerSnapshot snapshot{entries_, next_unused_id_, {}, aborted_.stored()};
    for (const HistoryEntry& entry : aborted_.recent())
        snapshot.aborted.push_back(AbortedTransaction::of(entry));
    return write_producer_snapshot(snapshot);
}

Status ProducerState::load(BufferSlice bytes) {
    SEALANE_TRY(ProducerSnapshot snapshot, read_producer_snapshot(bytes));
    clear();
    entries_ = std::move(snapshot.entries);
    for (const auto& [id, entry] : entries_)
        if (entry.in_transaction()) open_.emplace(entry.open_transaction_start, id);
    aborted_.note_stored(snapshot.stored);
    for (const AbortedTransaction& aborted : snapshot.aborted) aborted_.add(aborted.entry());
    next_unused_id_ = snapshot.next_unused_id;
    return {};
}

void ProducerState::expire(WallTime at, WallTime now) {
    for (auto& [id, entry] : entries_) {
        if (entry.last_timestamp.ms < 0) entry.last_timestamp = now;
    }
    std::erase_if(entries_, [at](const auto& item) {
        const ProducerEntry& entry = item.second;
        return !entry.in_transaction() && entry.last_timestamp < at;
    });
}

}  // namespace sealane::broker
