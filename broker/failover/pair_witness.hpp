#pragma once
// The witness of a pair: one entry of the family "witness.pair" in the metadata log. Deciders.
//
// A  The record may say "out of sync" for too long, but never "in sync" wrongly. So it takes only
//    rising notes, and none from a primary that it has replaced.
// B  An automatic failover is granted only on an in-sync note of the epoch that it ends. The grant
//    is one batch with the claim (witness.hpp), and marks the standby as out of sync.
// C  A refused claim records nothing, because a recorded claim fences the primary.
// D  A standby that has given fewer leases than it once showed is from a snapshot, and so is not in
//    sync, whatever the note says.
// E  A witness gives a link's source no lease before it has heard the target. It may have been
//    rebuilt, and the target may have taken over.
// F  A note with a lower mark than an earlier one is from a primary's snapshot, and replaces
//    nothing.
// G  If the standby knows a later note than the record, the witness is from a snapshot.
// H  A rebuilt primary is refilled from its standby, and then either cluster can claim. An
//    operator's claim voids the note of the other link, and is refused after a grant on that link
//    of which the claimant has not heard.

#include "broker/failover/link_state.hpp"
#include "common/base/time.hpp"
#include "common/kafka/messages/pair_witness.hpp"

#include <string>

namespace sealane::broker {

inline constexpr std::string_view kPairWitnessFamily = "witness.pair";

struct WitnessDecision {
    Records records;
    kafka::WitnessAnswer answer;  // true once the records are committed
};

// Decides one request on one image. A stored record that does not decode fails every request.
class PairWitness {
 public:
    // `standby` comes with each request that has a claim.
    PairWitness(
        const Image& image, std::string pair, WallTime now, kafka::StandbyMemory standby = {}
    )
        : image_(image), pair_(std::move(pair)), now_(now), standby_(std::move(standby)) {}

    [[nodiscard]] Result<WitnessDecision> note(const std::string& link, kafka::SyncNote note) const;
    [[nodiscard]] bool has_heard_target(const std::string& link) const;
    [[nodiscard]] std::int64_t seen_mark(const std::string& link) const;
    // Returns the verdict that the claim would get, and records nothing.
    [[nodiscard]] Result<WitnessDecision> describe(
        const std::string& link, const kafka::StandbyClaim& claim
    ) const;
    // The standby's regular call. `is_due`: the standby wants the failover, and every lease that
    // this witness has given the primary has expired.
    [[nodiscard]] Result<WitnessDecision> claim_if_in_sync(
        const std::string& link, const kafka::StandbyClaim& claim, bool is_due
    ) const;
    // An operator's failover. Only rule H refuses it, and its grant tells whether the standby was
    // in sync.
    [[nodiscard]] Result<WitnessDecision> claim_by_force(
        const std::string& link, const kafka::StandbyClaim& claim
    ) const;
    [[nodiscard]] Result<WitnessDecision> hold(std::string by, std::string reason) const;
    // Ends the hold, and the pause after an automatic failover.
    [[nodiscard]] Result<WitnessDecision> resume() const;

 private:
    [[nodiscard]] Result<kafka::WitnessRecord> stored() const;
    [[nodiscard]] std::int8_t verdict_on(
        const kafka::WitnessRecord& record,
        const std::string& link,
        const kafka::StandbyClaim& claim
    ) const;
    [[nodiscard]] Result<WitnessDecision> store(kafka::WitnessRecord record) const;
    [[nodiscard]] Result<WitnessDecision> grant(
        kafka::WitnessRecord record, const std::string& link, const kafka::FailoverGrant& granted
    ) const;

    const Image& image_;
    std::string pair_;
    WallTime now_;
    kafka::StandbyMemory standby_;
};

// Removes the link from the record of its pair, and the record with its last link.
[[nodiscard]] Result<Records> forget_witnessed_link(const Image& image, std::string_view link);

}  // namespace sealane::broker
