#include "broker/log/repair/lost_markers.hpp"

#include "common/kafka/records/control_record.hpp"

#include <algorithm>

namespace sealane::broker {

LostMarkers::Outcome LostMarkers::outcome_at(ProducerId producer, Offset offset) const {
    if (offset < snapshot_.start || offset >= snapshot_.end) return Outcome::kUnknown;
    const Offset open = snapshot_.producers->open_transaction_start(producer);
    if (open != kNoOffset && open <= offset) return Outcome::kOpen;
    std::vector<AbortedRange> aborted;
    if (const auto scan = snapshot_.producers->find_aborted(offset, offset + 1, aborted))
        snapshot_.producers->history()->scan_recent(*scan);
    return std::ranges::count(aborted, producer, &AbortedRange::producer) > 0 ? Outcome::kAborted
                                                                              : Outcome::kCommitted;
}

bool LostMarkers::precedes_hole(const Open& open) const {
    return !holes_.empty() && holes_.back().to > open.records.to;
}

// Transactions are settled in the order in which their producers write again. So taking the first
// free offset leaves room for every marker that the holes had.
void LostMarkers::settle(Open open, Outcome next) {
    const Outcome own = outcome_at(open.marker.producer, open.records.to - 1);
    if (own == Outcome::kOpen && holes_.back().to <= snapshot_.end) return;
    const bool has_ended = own == Outcome::kCommitted || own == Outcome::kAborted;
    if (has_ended && own == next) return;
    const auto hole = std::ranges::find_if(holes_, [&open](const Range& one) {
        return one.from >= open.records.to && one.from < one.to;
    });
    if (!has_ended || hole == holes_.end()) {
        doubts_.emplace(open.marker.producer, open.records);
        return;
    }
    open.marker.commits = own == Outcome::kCommitted;
    markers_.emplace(hole->from, open.marker);
    hole->from = hole->from + 1;
    open_.erase(open.marker.producer);
}

void LostMarkers::on_batch(const kafka::RecordBatchView& batch) {
    if (!batch.is_transactional()) return;
    const ProducerId producer = batch.producer_id();
    const auto known = open_.find(producer);
    const bool follows_hole = known != open_.end() && precedes_hole(known->second);
    if (batch.is_control()) {
        const auto marker = kafka::transaction_marker_of(batch);
        if (!marker || !*marker) return;
        if (follows_hole)
            settle(known->second, (*marker)->commit ? Outcome::kCommitted : Outcome::kAborted);
        open_.erase(producer);
        return;
    }
    if (follows_hole) settle(known->second, outcome_at(producer, batch.last_offset()));
    const auto [open, is_new] = open_.try_emplace(producer);
    open->second = {
        {is_new ? batch.base_offset() : open->second.records.from, batch.next_offset()},
        {producer, batch.producer_epoch(), batch.max_timestamp()}
    };
}

void LostMarkers::on_end() {
    for (const auto& [producer, open] : std::exchange(open_, {}))
        if (precedes_hole(open)) settle(open, Outcome::kOpen);
}

bool LostMarkers::is_in_doubt(const kafka::RecordBatchView& batch) const {
    const auto [first, last] = doubts_.equal_range(batch.producer_id());
    return std::any_of(first, last, [&batch](const auto& doubt) {
        return doubt.second.from <= batch.base_offset() && batch.base_offset() < doubt.second.to;
    });
}

}  // namespace sealane::broker
