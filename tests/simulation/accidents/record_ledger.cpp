#include "tests/simulation/accidents/record_ledger.hpp"

#include <algorithm>
#include <ranges>

namespace sealane::simulation {

void set_record_number(kafka::Record& record, RecordNumber number) {
    record.headers = {{"number", BufferSlice::copy_of(std::to_string(number))}};
}

std::optional<RecordNumber> record_number(const kafka::Record& record) {
    if (record.headers.empty() || record.headers.front().key != "number") return std::nullopt;
    return std::stoul(std::string(record.headers.front().value->text()));
}

std::size_t RecordLedger::begin_transaction() {
    outcomes_.push_back(TransactionOutcome::kNotCommitted);
    return outcomes_.size() - 1;
}

void RecordLedger::set_outcome(std::size_t transaction, TransactionOutcome outcome) {
    outcomes_.at(transaction) = outcome;
}

RecordNumber RecordLedger::add(SentRecord record) {
    entries_.push_back({std::move(record)});
    return entries_.size() - 1;
}

void RecordLedger::acknowledge(RecordNumber number, Offset offset) {
    entries_.at(number).offset = offset;
}

void RecordLedger::note_read(RecordNumber number, const std::string& reader) {
    TransactionOutcome& outcome = outcomes_[entries_.at(number).record.transaction];
    if (outcome == TransactionOutcome::kNotCommitted) {
        report_.add("aborted-read", reader + " got " + describe(number));
    } else {
        outcome = TransactionOutcome::kCommitted;
    }
}

void RecordLedger::allow_setting_aside(
    const std::string& topic, const RecordNumbers& still_served
) {
    for (RecordNumber number = 0; number < entries_.size(); ++number) {
        Entry& entry = entries_[number];
        if (entry.record.topic != topic || !is_committed(entry)) continue;
        if (entry.obligation == Obligation::kServe && !still_served.contains(number))
            entry.obligation = Obligation::kServeOrSetAside;
    }
}

void RecordLedger::forget_destroyed(const RecordNumbers& on_disks) {
    for (RecordNumber number = 0; number < entries_.size(); ++number) {
        Obligation& obligation = entries_[number].obligation;
        if (obligation == Obligation::kServeOrSetAside && !on_disks.contains(number))
            obligation = Obligation::kNone;
    }
}

void RecordLedger::check(
    const ServedLog& log, const RecordNumbers& set_aside, const RecordNumbers& on_disks
) {
    for (const auto& [offset, number] : log.records) note_read(number, "a reader of " + log.host);
    for (RecordNumber number = 0; number < entries_.size(); ++number) {
        Entry& entry = entries_[number];
        if (entry.record.topic != log.topic || !is_committed(entry)) continue;
        if (is_served(number, log)) {
            entry.obligation = Obligation::kServe;
            continue;
        }
        if (entry.obligation == Obligation::kNone || may_be_deleted(number, log.read_at)) continue;
        const std::string what = log.host + " does not serve " + describe(number);
        if (!set_aside.contains(number)) {
            report_.add(on_disks.contains(number) ? "hidden-record" : "destroyed-record", what);
        } else if (entry.obligation == Obligation::kServe) {
            report_.add("not-repaired", what + ", which is only set aside");
        }
    }
    check_deleted_keys(log);
}

std::int64_t RecordLedger::committed() const {
    return std::ranges::count_if(entries_, [this](const Entry& entry) {
        return is_committed(entry);
    });
}

bool RecordLedger::is_committed(const Entry& entry) const {
    return outcomes_[entry.record.transaction] == TransactionOutcome::kCommitted;
}

bool RecordLedger::is_served(RecordNumber number, const ServedLog& log) const {
    const Offset offset = entries_[number].offset;
    if (offset == kNoOffset)
        return std::ranges::count(log.records | std::views::values, number) > 0;
    const auto found = log.records.find(offset);
    return found != log.records.end() && found->second == number;
}

bool RecordLedger::may_be_deleted(RecordNumber number, Instant now) {
    const Entry& entry = entries_[number];
    const SentRecord& record = entry.record;
    const DeletionRules& rules = rules_[record.topic];
    // Timestamps are rounded down to milliseconds.
    const Duration age = now - record.sent_at + 1ms;
    if (std::max(entry.offset, Offset(0)) < rules.trimmed_to) return true;
    if (rules.retention && age >= *rules.retention) return true;
    if (!rules.delete_retention) return false;
    if (record.is_tombstone && age >= *rules.delete_retention) return true;
    return std::ranges::any_of(entries_ | std::views::drop(number + 1), [&](const Entry& later) {
        if (later.record.key != record.key || later.record.topic != record.topic) return false;
        // A tombstone with an unknown outcome may have been committed, and removed since.
        const bool is_unknown = outcomes_[later.record.transaction] == TransactionOutcome::kUnknown;
        return is_committed(later) || (is_unknown && later.record.is_tombstone);
    });
}

void RecordLedger::check_deleted_keys(const ServedLog& log) {
    std::map<std::string, RecordNumber> latest;
    for (const auto& [offset, number] : log.records) latest[entries_[number].record.key] = number;
    for (RecordNumber number = 0; number < entries_.size(); ++number) {
        const Entry& entry = entries_[number];
        if (!entry.record.is_tombstone || entry.record.topic != log.topic || !is_committed(entry))
            continue;
        const auto served = latest.find(entry.record.key);
        if (served == latest.end() || served->second >= number) continue;
        if (entries_[served->second].record.is_tombstone) continue;
        report_.add(
            "deleted-key",
            log.host + " serves " + describe(served->second) + " without " + describe(number)
        );
    }
}

std::string RecordLedger::describe(RecordNumber number) const {
    const Entry& entry = entries_[number];
    return (entry.record.is_tombstone ? "tombstone " : "record ") + std::to_string(number) + " (" +
           entry.record.topic + ", offset " + std::to_string(entry.offset.value) + ", key " +
           entry.record.key + ", sent at " + std::to_string(entry.record.sent_at.ns / 1'000'000) +
           " ms)";
}

}  // namespace sealane::simulation
