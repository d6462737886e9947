#include "broker/failover/pair_witness.hpp"

#include "broker/failover/witness.hpp"
#include "common/base/mutants.hpp"
#include "common/failover/authority_epoch.hpp"
#include "common/failover/lost_successor.hpp"
#include "common/kafka/codec/instantiate.hpp"

#include <algorithm>
#include <tuple>

template struct sealane::kafka::MessageCodec<sealane::kafka::WitnessRecord>;

namespace sealane::broker {
namespace {

using kafka::WitnessRecord;

constexpr std::int16_t kWitnessRecordVersion = 0;
// The requests of two mirrors overtake each other.
constexpr std::int64_t kLeasesInFlight = 2;
// More than a replaced primary can have added to its mark, and less than a promotion or a waiver
// adds.
constexpr std::int64_t kMarksOfSuccessor = 1'000;
// A call that a standby made before it took over may arrive this long after the grant.
constexpr std::int64_t kLateCallMs = 5'000;

WitnessRecord::Link& witnessed_link(WitnessRecord& record, const std::string& link) {
    const auto found = std::ranges::find(record.links, link, &WitnessRecord::Link::name);
    return found == record.links.end() ? record.links.emplace_back(link) : *found;
}

// Truncates at the start of a UTF-8 character.
std::string bounded_text(std::string text) {
    std::size_t size = std::min(text.size(), kafka::kLongestWitnessText);
    while (size > 0 && (static_cast<unsigned char>(text[size]) & 0xC0U) == 0x80U) --size;
    text.resize(size);
    return text;
}

void mark_out_of_sync(WitnessRecord::Link& link, std::string reason, WallTime now) {
    if (!link.note.in_sync) return;
    link.note.in_sync = false;
    link.note.reason = std::move(reason);
    link.since_ms = now.ms;
}

bool has_missed_note(const WitnessRecord::Link& link, const kafka::StandbyMemory& standby) {
    const kafka::SyncNote& heard = standby.out_of_sync;
    return link.note.mark > 0 &&
           std::tie(link.note.mark, link.note.number) < std::tie(heard.mark, heard.number);
}

// A switchover that did not open the standby has used two epochs, in which the primary could not
// continue alone without a newer note.
bool is_in_sync_for(
    const WitnessRecord::Link& link,
    const kafka::StandbyClaim& claim,
    const kafka::StandbyMemory& standby
) {
    const std::int32_t noted = link.note.authority_epoch;
    const bool is_current =
        noted == claim.authority_epoch - 1 ||
        (noted == claim.authority_epoch - 3 && noted == standby.interrupted_epoch);
    return link.note.in_sync && is_current && link.standby_id == claim.standby_id &&
           !has_missed_note(link, standby);
}

bool is_from_snapshot(const WitnessRecord::Link& link, const kafka::StandbyMemory& standby) {
    return standby.leases_given < link.leases_given - kLeasesInFlight;
}

// The standby would take an epoch that it has taken before, so it has started from a snapshot. An
// automatic grant is repeated instead, because the standby may not have received it.
bool has_forgotten_takeover(
    const WitnessRecord::Link& link, const kafka::StandbyClaim& claim, WallTime now
) {
    const kafka::StandbyClaim& granted = link.grant.claim;
    if (link.note.mark == 0 || claim.standby_id != link.standby_id ||
        now.ms - link.granted_ms < kLateCallMs)
        return false;
    return claim.authority_epoch < granted.authority_epoch ||
           (claim.authority_epoch == granted.authority_epoch && !link.grant.automatic &&
            link.note.authority_epoch < granted.authority_epoch);
}

bool has_unheard_grant(const WitnessRecord::Link& reverse, const kafka::StandbyMemory& standby) {
    return reverse.grant.claim.authority_epoch >
           std::max(reverse.note.authority_epoch, standby.reverse_epoch);
}

kafka::PairHold bounded_hold(kafka::PairHold hold) {
    hold.by = bounded_text(std::move(hold.by));
    hold.reason = bounded_text(std::move(hold.reason));
    return hold;
}

std::int64_t next_change_of(const kafka::PairHold& hold, WallTime now) {
    return std::max(now.ms, std::min(hold.changed_ms, INT64_MAX - 1) + 1);
}

Status check_standby_claim(const kafka::StandbyClaim& claim) {
    if (claim.authority_epoch > 0 && AuthorityEpoch{claim.authority_epoch}.target_writes())
        return {};
    return fail(ErrorCode::kInvalidRequest, "a standby claims odd authority epochs");
}

Result<MetadataRecord> witness_entry(const std::string& pair, const WitnessRecord& record) {
    ExtensionRecord entry{std::string(kPairWitnessFamily), pair, std::nullopt};
    if (record != WitnessRecord{}) {
        SEALANE_TRY(entry.value, kafka::encode(record, kWitnessRecordVersion));
    }
    return entry;
}

}  // namespace

Result<WitnessRecord> PairWitness::stored() const {
    if (pair_.empty())
        return fail(ErrorCode::kInvalidRequest, "the witness's mirror names no pair for this link");
    const auto& entries = image_.extensions(kPairWitnessFamily);
    const auto found = entries.find(pair_);
    if (found == entries.end()) return WitnessRecord{};
    return kafka::decode<WitnessRecord>(found->second, kWitnessRecordVersion);
}

Result<WitnessDecision> PairWitness::store(WitnessRecord record) const {
    SEALANE_TRY(const WitnessRecord before, stored());
    WitnessDecision decision;
    if (record != before) {
        SEALANE_TRY(MetadataRecord entry, witness_entry(pair_, record));
        decision.records.push_back(std::move(entry));
    }
    decision.answer.record = std::move(record);
    return decision;
}

Result<WitnessDecision> PairWitness::note(const std::string& link, kafka::SyncNote note) const {
    if (note.number < 0 || note.authority_epoch < 0 ||
        AuthorityEpoch{note.authority_epoch}.target_writes())
        return fail(ErrorCode::kInvalidRequest, "a note needs a number and the primary's epoch");
    SEALANE_TRY(WitnessRecord record, stored());
    const bool is_replaced = note.authority_epoch < witnessed_claim(image_, link);
    if (is_replaced && !SEALANE_MUTANT("note-after-grant")) return store(std::move(record));
    WitnessRecord::Link& known = witnessed_link(record, link);
    const auto order = std::tie(note.authority_epoch, note.number) <=>
                       std::tie(known.note.authority_epoch, known.note.number);
    const bool is_restored = note.mark > 0 && note.mark < known.note.mark;
    if (std::is_gteq(order)) known.note.mark = note.mark = std::max(note.mark, known.note.mark);
    const bool rises = (std::is_gt(order) && !is_restored) || SEALANE_MUTANT("overtaken-note");
    const bool accepted = rises || (std::is_eq(order) && note.in_sync == known.note.in_sync);
    if (rises) {
        if (known.since_ms < 0 || note.in_sync != known.note.in_sync) known.since_ms = now_.ms;
        note.reason = bounded_text(std::move(note.reason));
        known.note = std::move(note);
    }
    SEALANE_TRY(WitnessDecision decision, store(std::move(record)));
    decision.answer.accepted = accepted;
    return decision;
}

bool PairWitness::has_heard_target(const std::string& link) const {
    if (witnessed_claim(image_, link) > 0) return true;
    const auto record = stored();
    const WitnessRecord::Link* const known = record ? record->find(link) : nullptr;
    return known != nullptr && known->standby_id != 0;
}

std::int64_t PairWitness::seen_mark(const std::string& link) const {
    const auto record = stored();
    const WitnessRecord::Link* const known = record ? record->find(link) : nullptr;
    return known == nullptr ? 0 : known->note.mark;
}

std::int8_t PairWitness::verdict_on(
    const WitnessRecord& record, const std::string& link, const kafka::StandbyClaim& claim
) const {
    const WitnessRecord::Link* const known = record.find(link);
    if (known == nullptr) return kafka::kVerdictOutOfSync;
    if (known->grant.automatic && known->grant.claim == claim) return kafka::kVerdictGranted;
    if (!is_in_sync_for(*known, claim, standby_) && !SEALANE_MUTANT("grant-out-of-sync"))
        return kafka::kVerdictOutOfSync;
    if (is_from_snapshot(*known, standby_)) return kafka::kVerdictRestored;
    if (record.hold.since_ms >= 0) return kafka::kVerdictOnHold;
    if (now_.ms < record.next_automatic_ms) return kafka::kVerdictTooSoon;
    return kafka::kVerdictWouldGrant;
}

Result<WitnessDecision> PairWitness::describe(
    const std::string& link, const kafka::StandbyClaim& claim
) const {
    WitnessDecision decision;
    SEALANE_TRY(decision.answer.record, stored());
    if (check_standby_claim(claim))
        decision.answer.verdict = verdict_on(decision.answer.record, link, claim);
    return decision;
}

Result<WitnessDecision> PairWitness::grant(
    WitnessRecord record, const std::string& link, const kafka::FailoverGrant& granted
) const {
    SEALANE_TRY(Records claimed, record_claim(image_, link, granted.claim.authority_epoch));
    WitnessRecord::Link& known = witnessed_link(record, link);
    if (known.grant.claim != granted.claim) known.granted_ms = now_.ms;
    known.grant = granted;
    // An abandoned cluster may repeat its claim after the source has continued in a later epoch.
    if (known.note.authority_epoch < granted.claim.authority_epoch &&
        !SEALANE_MUTANT("in-sync-after-grant"))
        mark_out_of_sync(known, "the standby has taken over", now_);
    SEALANE_TRY(WitnessDecision decision, store(std::move(record)));
    for (MetadataRecord& one : claimed) decision.records.push_back(std::move(one));
    decision.answer.verdict = kafka::kVerdictGranted;
    return decision;
}

Result<WitnessDecision> PairWitness::claim_if_in_sync(
    const std::string& link, const kafka::StandbyClaim& claim, bool is_due
) const {
    SEALANE_CHECK(check_standby_claim(claim));
    SEALANE_TRY(WitnessRecord record, stored());
    WitnessRecord::Link& known = witnessed_link(record, link);
    // A rebuilt witness may know the target only from its time as the primary.
    if (known.standby_id == 0) known.standby_id = known.grant.claim.standby_id;
    const bool is_rebuilt = known.standby_id != 0 && known.standby_id != claim.standby_id;
    // If the primary was rebuilt earlier, neither cluster remembers the link's epochs. The standby
    // that made the recorded claim no longer exists, so the link may begin again.
    const bool has_forgotten = has_forgotten_takeover(known, claim, now_);
    const bool begins_again =
        has_forgotten || (is_rebuilt && claim.standby_id > known.standby_id &&
                          claim.authority_epoch <=
                              std::max(known.note.authority_epoch, witnessed_claim(image_, link)));
    if (has_forgotten) mark_out_of_sync(known, "the standby has started from a snapshot", now_);
    if (begins_again) {
        // A source that has not taken over since lacks what its successor acknowledged.
        if (known.note.mark > 0 && known.grant.claim.authority_epoch > known.note.authority_epoch) {
            known.note.mark += kMarksOfSuccessor;
            known.note.reason = failover::kLostSuccessor;
        }
        known.note.authority_epoch = claim.authority_epoch - 1;
        known.grant = {};
    }
    if (is_rebuilt) {
        mark_out_of_sync(known, "the standby was rebuilt", now_);
        known.leases_given = 0;
    }
    if (has_missed_note(known, standby_))
        mark_out_of_sync(known, "the standby knows of a later state than the witness", now_);
    known.standby_id = claim.standby_id;
    known.leases_given = std::max(known.leases_given, standby_.leases_given);
    // A rebuilt or restored witness gets the hold back. A standby cannot change or end one.
    const bool has_missed_hold =
        standby_.hold.since_ms >= 0 && standby_.hold.changed_ms > record.hold.changed_ms;
    if (record.hold.since_ms < 0 && (record.hold.changed_ms < 0 || has_missed_hold))
        record.hold = bounded_hold(standby_.hold);
    const std::int8_t verdict = verdict_on(record, link, claim);
    if (verdict == kafka::kVerdictWouldGrant && is_due) {
        record.next_automatic_ms = now_.ms + kafka::kAutomaticFailoverPauseMs;
        return grant(std::move(record), link, {claim, true, true});
    }
    SEALANE_TRY(WitnessDecision decision, store(std::move(record)));
    if (begins_again && witnessed_claim(image_, link) > 0)
        decision.records.emplace_back(
            ExtensionRecord{std::string(kWitnessFamily), link, std::nullopt}
        );
    if (is_due && SEALANE_MUTANT("refusal-recorded"))
        decision.records = record_claim(image_, link, claim.authority_epoch).value_or(Records{});
    decision.answer.verdict = verdict;
    return decision;
}

Result<WitnessDecision> PairWitness::claim_by_force(
    const std::string& link, const kafka::StandbyClaim& claim
) const {
    SEALANE_TRY(WitnessRecord record, stored());
    const WitnessRecord::Link& known = witnessed_link(record, link);
    kafka::FailoverGrant granted = known.grant;
    const bool in_sync =
        is_in_sync_for(known, claim, standby_) && !is_from_snapshot(known, standby_);
    for (WitnessRecord::Link& reverse : record.links) {
        if (reverse.name == link || standby_.reverse_epoch < 0) continue;
        if (!in_sync && !(granted.claim == claim && granted.in_sync) &&
            has_unheard_grant(reverse, standby_))
            return fail(ErrorCode::kFencedStateEpoch, "the other cluster is taking over");
        if (granted.claim != claim)
            mark_out_of_sync(reverse, "an operator has failed over to the other cluster", now_);
    }
    if (granted.claim != claim)
        granted = {claim, false, in_sync || SEALANE_MUTANT("forced-no-loss")};
    return grant(std::move(record), link, granted);
}

Result<WitnessDecision> PairWitness::hold(std::string by, std::string reason) const {
    SEALANE_TRY(WitnessRecord record, stored());
    const std::int64_t since_ms = record.hold.since_ms >= 0 ? record.hold.since_ms : now_.ms;
    record.hold =
        bounded_hold({since_ms, std::move(by), std::move(reason), next_change_of(record.hold, now_)}
        );
    return store(std::move(record));
}

Result<WitnessDecision> PairWitness::resume() const {
    SEALANE_TRY(WitnessRecord record, stored());
    record.hold = {.changed_ms = next_change_of(record.hold, now_)};
    record.next_automatic_ms = -1;
    return store(std::move(record));
}

Result<Records> forget_witnessed_link(const Image& image, std::string_view link) {
    Records records;
    for (const auto& [pair, value] : image.extensions(kPairWitnessFamily)) {
        SEALANE_TRY(auto record, kafka::decode<WitnessRecord>(value, kWitnessRecordVersion));
        const auto is_link = [link](const WitnessRecord::Link& one) { return one.name == link; };
        if (std::erase_if(record.links, is_link) == 0) continue;
        if (record.links.empty()) record = {};
        SEALANE_TRY(MetadataRecord entry, witness_entry(pair, record));
        records.push_back(std::move(entry));
    }
    return records;
}

}  // namespace sealane::broker
