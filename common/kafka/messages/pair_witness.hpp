#pragma once
// The parts of AlterMirrorLease that serve a pair with a witness: what the witness records of the
// pair, and what the standby knows about taking over (broker/failover/README.md).

#include "common/kafka/codec/codec.hpp"
#include "common/kafka/messages/mirror_scope.hpp"

#include <algorithm>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace sealane::kafka {

// Longer reasons and names are truncated before the witness stores them.
inline constexpr std::size_t kLongestWitnessText = 256;
// The least time between two automatic failovers of a pair.
inline constexpr std::int64_t kAutomaticFailoverPauseMs = std::int64_t{30} * 60 * 1000;

// The primary's statement on whether its standby has everything that it has acknowledged.
struct SyncNote {
    std::int32_t authority_epoch = 0;  // of the link from the primary to the standby
    std::int64_t number = -1;          // rises with each change of state; -1: there is no note
    bool in_sync = false;
    std::string reason = {};  // why the standby is out of sync
    std::int64_t mark = 0;    // as in SyncState
    static void fields(auto& io, auto& m) {
        io.field("AuthorityEpoch", m.authority_epoch, Since{0});
        io.field("Number", m.number, Since{0});
        io.field("InSync", m.in_sync, Since{0});
        io.field("Reason", m.reason, Since{0});
        io.field("Mark", m.mark, Since{0}, Tagged{530});
    }
    friend bool operator==(const SyncNote&, const SyncNote&) = default;
};

// The authority epoch that a standby would take.
struct StandbyClaim {
    std::int32_t authority_epoch = 0;  // 0: none
    // When the link was created at the standby. It tells a rebuilt standby from its predecessor.
    std::int64_t standby_id = 0;
    static void fields(auto& io, auto& m) {
        io.field("AuthorityEpoch", m.authority_epoch, Since{0});
        io.field("StandbyId", m.standby_id, Since{0});
    }
    friend bool operator==(const StandbyClaim&, const StandbyClaim&) = default;
};

// The witness's consent to a failover.
struct FailoverGrant {
    StandbyClaim claim;
    bool automatic = false;  // otherwise an operator has ordered it
    bool in_sync = false;    // nothing that was acknowledged in a synchronous topic is lost
    static void fields(auto& io, auto& m) {
        io.field("Claim", m.claim, Since{0});
        io.field("Automatic", m.automatic, Since{0});
        io.field("InSync", m.in_sync, Since{0});
    }
    friend bool operator==(const FailoverGrant&, const FailoverGrant&) = default;
};

// While it stands, the witness grants no automatic failover.
struct PairHold {
    std::int64_t since_ms = -1;  // -1: there is no hold
    std::string by = {};
    std::string reason = {};
    std::int64_t changed_ms = -1;  // rises with each hold and resume; -1: there has been none
    static void fields(auto& io, auto& m) {
        io.field("SinceMs", m.since_ms, Since{0});
        io.field("By", m.by, Since{0});
        io.field("Reason", m.reason, Since{0});
        io.field("ChangedMs", m.changed_ms, Since{0}, Tagged{0});
    }
    friend bool operator==(const PairHold&, const PairHold&) = default;
};

// What a standby stores and shows to the witness, so that each notices if the other has lost state.
// The standby's metadata log stores it in this form.
struct StandbyMemory {
    static constexpr MessageSchema kSchema{
        "SealaneStandbyMemory", MessageKind::kData, -1, {0, 0}, 0
    };
    std::int64_t standby_id = 0;    // as in StandbyClaim
    std::int64_t leases_given = 0;  // to the primary; only a restore from a snapshot lowers it
    PairHold hold = {};             // as the witness last reported it
    // The primary's epoch before a switchover that did not open the standby; -1: there is none.
    std::int32_t interrupted_epoch = -1;
    bool would_claim = false;   // if the primary fell silent now; it is never stored
    SyncNote out_of_sync = {};  // the last such note that the standby has heard of
    // While a failover waits for the witness: the reverse link's authority epoch as this cluster
    // knows it. Otherwise, and in earlier versions, it is -1. It is never stored.
    std::int32_t reverse_epoch = -1;
    static void fields(auto& io, auto& m) {
        io.field("StandbyId", m.standby_id, Since{0});
        io.field("LeasesGiven", m.leases_given, Since{0});
        io.field("Hold", m.hold, Since{0});
        io.field("InterruptedEpoch", m.interrupted_epoch, Since{0}, Tagged{0});
        io.field("WouldClaim", m.would_claim, Since{0}, Tagged{54});
        io.field("OutOfSync", m.out_of_sync, Since{0}, Tagged{530});
        io.field("ReverseEpoch", m.reverse_epoch, Since{0}, Tagged{531});
    }
    friend bool operator==(const StandbyMemory&, const StandbyMemory&) = default;
};

// All that a witness keeps of one pair. Its metadata log stores it in this form.
struct WitnessRecord {
    static constexpr MessageSchema kSchema{
        "SealaneWitnessRecord", MessageKind::kData, -1, {0, 0}, 0
    };
    struct Link {
        std::string name;
        SyncNote note = {};
        std::int64_t since_ms = -1;     // when `note.in_sync` last changed
        std::int64_t standby_id = 0;    // as in StandbyClaim; 0: the standby has not called yet
        FailoverGrant grant = {};       // the last one
        std::int64_t leases_given = 0;  // the most that this standby's StandbyMemory has shown
        std::int64_t granted_ms = 0;    // when `grant` was first made; 0: by an earlier version
        static void fields(auto& io, auto& m) {
            io.field("Name", m.name, Since{0});
            io.field("Note", m.note, Since{0});
            io.field("SinceMs", m.since_ms, Since{0});
            io.field("StandbyId", m.standby_id, Since{0});
            io.field("Grant", m.grant, Since{0});
            io.field("LeasesGiven", m.leases_given, Since{0}, Tagged{0});
            io.field("GrantedMs", m.granted_ms, Since{0}, Tagged{1});
        }
        friend bool operator==(const Link&, const Link&) = default;
    };
    std::vector<Link> links;
    PairHold hold;
    std::int64_t next_automatic_ms = -1;  // no automatic failover is granted before this time

    // Null if the witness has heard nothing of the link.
    [[nodiscard]] const Link* find(std::string_view link) const {
        const auto found = std::ranges::find(links, link, &Link::name);
        return found == links.end() ? nullptr : &*found;
    }
    static void fields(auto& io, auto& m) {
        io.field("Links", m.links, Since{0});
        io.field("Hold", m.hold, Since{0});
        io.field("NextAutomaticMs", m.next_automatic_ms, Since{0});
    }
    friend bool operator==(const WitnessRecord&, const WitnessRecord&) = default;
};

// Values of Verdict: the witness's response to a standby's claim.
inline constexpr std::int8_t kVerdictUnknown = 0;
inline constexpr std::int8_t kVerdictWouldGrant = 1;  // as soon as the primary falls silent
inline constexpr std::int8_t kVerdictGranted = 2;
inline constexpr std::int8_t kVerdictOutOfSync = 3;
inline constexpr std::int8_t kVerdictOnHold = 4;
inline constexpr std::int8_t kVerdictTooSoon = 5;   // after the last automatic failover
inline constexpr std::int8_t kVerdictRestored = 6;  // the standby is from an older snapshot

struct WitnessAnswer {
    bool accepted = false;  // the record holds exactly the note that was sent
    std::int8_t verdict = kVerdictUnknown;
    WitnessRecord record;
    static void fields(auto& io, auto& m) {
        io.field("Accepted", m.accepted, Since{0});
        io.field("Verdict", m.verdict, Since{0});
        io.field("Record", m.record, Since{0});
    }
    friend bool operator==(const WitnessAnswer&, const WitnessAnswer&) = default;
};

// What "in sync" is worth at a standby, judged from its own topics and the primary's running terms.
struct SyncCoverage {
    std::int32_t synchronous_topics =
        -1;  // -1: the standby does not know, or is an earlier version
    std::int32_t asynchronous_topics = 0;
    bool is_complete = false;  // the patterns leave no topic of the pair asynchronous
    std::vector<std::string> unmatched_patterns = {};
    std::string deleted_copy = {};  // a synchronous topic that the link binds and the standby lacks
    std::string weakness = {};      // why the standby may have lost records that it had confirmed
    // After a failover: the partitions in which it aborted transactions of ordinary listeners.
    std::int32_t aborted_partitions = 0;
    TopicPatterns patterns = {};  // of the synchronous topics
    static void fields(auto& io, auto& m) {
        io.field("SynchronousTopics", m.synchronous_topics, Since{0});
        io.field("AsynchronousTopics", m.asynchronous_topics, Since{0});
        io.field("IsComplete", m.is_complete, Since{0});
        io.field("UnmatchedPatterns", m.unmatched_patterns, Since{0});
        io.field("DeletedCopy", m.deleted_copy, Since{0});
        io.field("Weakness", m.weakness, Since{0});
        io.field("AbortedPartitions", m.aborted_partitions, Since{0});
        io.field("Patterns", m.patterns, Since{0});
    }
    friend bool operator==(const SyncCoverage&, const SyncCoverage&) = default;
};

// The last failover of a pair's link, as the link's target stores it.
struct Takeover {
    FailoverGrant grant;
    std::int64_t last_heard_ms = -1;  // when the old primary last renewed its lease; -1: unknown
    std::int64_t began_ms = -1;       // -1: there has been no such failover
    std::int64_t opened_ms = -1;      // when clients could write; -1: not yet, or unknown
    SyncCoverage coverage = {};       // when it opened
    bool was_waived = false;          // the old primary is known to have continued under a waiver
    // The protected records that the rejoin found only at the old primary; -1: it has not counted.
    std::int64_t missing_records = -1;
    std::int64_t compared_ms = -1;  // when the rejoin reported that
    bool was_alone = false;         // the rejoin found that the old primary had continued alone
    static void fields(auto& io, auto& m) {
        io.field("Grant", m.grant, Since{0});
        io.field("LastHeardMs", m.last_heard_ms, Since{0});
        io.field("BeganMs", m.began_ms, Since{0});
        io.field("OpenedMs", m.opened_ms, Since{0});
        io.field("Coverage", m.coverage, Since{0}, Tagged{0});
        io.field("WasWaived", m.was_waived, Since{0}, Tagged{1});
        io.field("MissingRecords", m.missing_records, Since{0}, Tagged{2});
        io.field("ComparedMs", m.compared_ms, Since{0}, Tagged{3});
        io.field("WasAlone", m.was_alone, Since{0}, Tagged{4});
    }
    friend bool operator==(const Takeover&, const Takeover&) = default;
};

// What a mirror of a link's target tells its own cluster twice a second.
struct MirrorWatch {
    bool automatic = false;  // it is configured to fail over by itself
    StandbyClaim asked;      // what `witness` responds to; none: the witness has not responded
    WitnessAnswer witness;
    std::string rejoin_problem = {};  // why this cluster, an old primary, has not rejoined
    std::int8_t rejoin_phase = 0;     // a failover::RejoinPhase, of the unattended rejoin
    ErrorCode rejoin_error = ErrorCode::kNone;  // of `rejoin_problem`; not sent up to 0.3.0
    static void fields(auto& io, auto& m) {
        io.field("Automatic", m.automatic, Since{0});
        io.field("Asked", m.asked, Since{0});
        io.field("Witness", m.witness, Since{0});
        io.field("RejoinProblem", m.rejoin_problem, Since{0});
        io.field("RejoinPhase", m.rejoin_phase, Since{0}, Tagged{530});
        io.field("RejoinError", m.rejoin_error, Since{0}, Tagged{770});
    }
    friend bool operator==(const MirrorWatch&, const MirrorWatch&) = default;
};

// Whether a link's target could take over, in the view of its active controller.
struct StandbyReport {
    StandbyClaim claim;      // none: the cluster is not the link's standby
    StandbyClaim awaited;    // of a failover that has begun and waits for the witness's consent
    std::string obstacle;    // why it could not take over now; empty: it could
    bool automatic = false;  // as in MirrorWatch
    bool primary_silent = false;  // every lease that this cluster has given it has expired
    // Without a verdict if no mirror of this cluster has heard the witness in the last seconds.
    WitnessAnswer witness;
    Takeover takeover;
    std::string rejoin_problem;  // as in MirrorWatch
    StandbyMemory memory;
    SyncCoverage coverage = {};  // for kStandbyDescribe only
    StandbyClaim held = {};      // the epoch in which this cluster is the primary; none: it is not
    StandbyClaim idle = {};      // what `claim` will be once the link replicates a topic
    std::int8_t rejoin_phase = 0;               // a failover::RejoinPhase, of the unattended rejoin
    ErrorCode rejoin_error = ErrorCode::kNone;  // of `rejoin_problem`; not sent up to 0.3.0
    [[nodiscard]] bool hears_witness() const { return witness.verdict != kVerdictUnknown; }
    static void fields(auto& io, auto& m) {
        io.field("Claim", m.claim, Since{0});
        io.field("Awaited", m.awaited, Since{0});
        io.field("Obstacle", m.obstacle, Since{0});
        io.field("Automatic", m.automatic, Since{0});
        io.field("PrimarySilent", m.primary_silent, Since{0});
        io.field("Witness", m.witness, Since{0});
        io.field("Takeover", m.takeover, Since{0});
        io.field("RejoinProblem", m.rejoin_problem, Since{0});
        io.field("Memory", m.memory, Since{0}, Tagged{0});
        io.field("Coverage", m.coverage, Since{0}, Tagged{1});
        io.field("Held", m.held, Since{0}, Tagged{2});
        io.field("Idle", m.idle, Since{0}, Tagged{3});
        io.field("RejoinPhase", m.rejoin_phase, Since{0}, Tagged{530});
        io.field("RejoinError", m.rejoin_error, Since{0}, Tagged{770});
    }
    friend bool operator==(const StandbyReport&, const StandbyReport&) = default;
};

}  // namespace sealane::kafka
