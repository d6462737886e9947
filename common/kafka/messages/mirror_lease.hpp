#pragma once
// Leases to write: where a link says so, clients write its topics at the source only while the
// target or a witness has promised that nobody takes over (broker/failover/README.md).
//
//   MirrorLease        to each broker of the source: takes a promise, tells what is left
//   AlterMirrorLease   to an active controller: gives promises, records who needs them

#include "common/base/error_code.hpp"
#include "common/base/ids.hpp"
#include "common/kafka/codec/codec.hpp"
#include "common/kafka/messages/mirror_types.hpp"
#include "common/kafka/messages/pair_sync.hpp"
#include "common/kafka/messages/pair_witness.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace sealane::kafka {

inline constexpr ApiKey kMirrorLeaseApi{1008};
inline constexpr ApiKey kAlterMirrorLeaseApi{1009};

struct MirrorLeaseResponse;
struct AlterMirrorLeaseResponse;

inline constexpr std::int32_t kShortestLeaseMs = 5'000;
inline constexpr std::int32_t kLongestLeaseMs = 600'000;

// Which topics of a link's source are written with a lease only.
struct LeaseTerms {
    std::int32_t lease_ms = 0;  // 0: none
    bool witnessed = false;     // the target takes over with a witness's consent only
    std::string target_cluster_id;
    std::vector<std::string> topics_include;  // globs
    std::vector<std::string> topics_exclude;
    static void fields(auto& io, auto& m) {
        io.field("LeaseMs", m.lease_ms, Since{0});
        io.field("Witnessed", m.witnessed, Since{0});
        io.field("TargetClusterId", m.target_cluster_id, Since{0});
        io.field("TopicsInclude", m.topics_include, Since{0});
        io.field("TopicsExclude", m.topics_exclude, Since{0});
    }
    friend bool operator==(const LeaseTerms&, const LeaseTerms&) = default;
};

// A moment by the clocks of one broker.
struct LeaseToken {
    std::int64_t life = 0;  // random for each process
    std::int64_t steady_ns = 0;
    std::int64_t wall_ms = 0;
    static void fields(auto& io, auto& m) {
        io.field("Life", m.life, Since{0});
        io.field("SteadyNs", m.steady_ns, Since{0});
        io.field("WallMs", m.wall_ms, Since{0});
    }
    friend bool operator==(const LeaseToken&, const LeaseToken&) = default;
};

// What each mirror of a pair's three sites sends to every broker of its own cluster, where the
// operator reads it.
struct MirrorHeartbeat {
    std::int64_t id = 0;                    // random for each process; 0: there is no heartbeat
    std::string expiring_certificate = {};  // the file and the date; empty: there is none
    // What the mirror has not reached for 10 s: live brokers, and link ports at the other sites.
    std::vector<BrokerId> unreachable = {};
    std::vector<std::string> unreachable_mirrors = {};
    std::string host = {};  // empty: the broker fills in the peer's address
    static void fields(auto& io, auto& m) {
        io.field("Id", m.id, Since{0});
        io.field("ExpiringCertificate", m.expiring_certificate, Since{0});
        io.field("Unreachable", m.unreachable, Since{0});
        io.field("UnreachableMirrors", m.unreachable_mirrors, Since{0});
        io.field("Host", m.host, Since{0});
    }
    friend bool operator==(const MirrorHeartbeat&, const MirrorHeartbeat&) = default;
};

struct MirrorLeaseRequest {
    using Response = MirrorLeaseResponse;
    static constexpr MessageSchema kSchema = request_schema("MirrorLeaseRequest", kMirrorLeaseApi);

    std::string link_name;
    LeasePromise promise;  // none: this is only a question
    bool of_witness = false;
    LeaseToken token;  // that the broker gave before the promise was asked for
    MirrorHeartbeat heartbeat = {};
    bool wants_risks = false;
    bool has_successor = false;  // the witness has just told this mirror that the standby is ready
    static void fields(auto& io, auto& m) {
        io.field("LinkName", m.link_name, Since{0});
        io.field("Promise", m.promise, Since{0});
        io.field("OfWitness", m.of_witness, Since{0});
        io.field("Token", m.token, Since{0});
        io.field("Heartbeat", m.heartbeat, Since{0}, Tagged{540});
        io.field("WantsRisks", m.wants_risks, Since{0}, Tagged{541});
        io.field("HasSuccessor", m.has_successor, Since{0}, Tagged{542});
    }
    friend bool operator==(const MirrorLeaseRequest&, const MirrorLeaseRequest&) = default;
};

struct MirrorLeaseResponse {
    static constexpr MessageSchema kSchema =
        response_schema("MirrorLeaseResponse", kMirrorLeaseApi);

    std::int32_t throttle_time_ms = 0;
    ErrorCode error_code = ErrorCode::kNone;
    LeaseToken token;
    LeaseTerms terms;
    bool alone = false;  // it has taken over from the target, which does not follow yet
    std::int32_t target_left_ms = 0;
    std::int32_t witness_left_ms = 0;
    bool lacks_controller = false;  // the broker has lost contact with its active controller
    // These two are filled in for WantsRisks.
    std::vector<MirrorHeartbeat> mirrors = {};
    std::string expiring_certificate = {};  // the broker's own
    bool has_successor = false;             // a mirror's request of the last second has said so
    static void fields(auto& io, auto& m) {
        io.field("ThrottleTimeMs", m.throttle_time_ms, Since{0});
        io.field("ErrorCode", m.error_code, Since{0});
        io.field("Token", m.token, Since{0});
        io.field("Terms", m.terms, Since{0});
        io.field("Alone", m.alone, Since{0});
        io.field("TargetLeftMs", m.target_left_ms, Since{0});
        io.field("WitnessLeftMs", m.witness_left_ms, Since{0});
        io.field("LacksController", m.lacks_controller, Since{0}, Tagged{50});
        io.field("Mirrors", m.mirrors, Since{0}, Tagged{540});
        io.field("ExpiringCertificate", m.expiring_certificate, Since{0}, Tagged{541});
        io.field("HasSuccessor", m.has_successor, Since{0}, Tagged{542});
    }
    friend bool operator==(const MirrorLeaseResponse&, const MirrorLeaseResponse&) = default;
};

// Values of Operation. To the source:
inline constexpr std::int8_t kLeaseRequire = 0;  // Terms hold from now on
inline constexpr std::int8_t kLeaseResume = 1;   // it is alone no more
// To the target:
inline constexpr std::int8_t kLeasePromise = 2;
inline constexpr std::int8_t kLeaseConsent = 3;  // of the witness, to AuthorityEpoch
// To the witness, with the length in Terms:
inline constexpr std::int8_t kLeaseWitness = 4;  // asks for its promise
inline constexpr std::int8_t kLeaseClaim = 5;    // asks for its consent to AuthorityEpoch
// To the witness of a pair, which Pair names:
inline constexpr std::int8_t kWitnessNote = 50;           // records Note
inline constexpr std::int8_t kWitnessDescribe = 51;       // asks what Claim would get
inline constexpr std::int8_t kWitnessWatch = 52;          // the same, from the standby's mirror
inline constexpr std::int8_t kWitnessClaimIfInSync = 53;  // asks for an automatic failover
inline constexpr std::int8_t kWitnessHold = 54;
inline constexpr std::int8_t kWitnessResume = 55;
// From the primary's mirror. Consents says whether the standby would take over by itself now.
inline constexpr std::int8_t kWitnessProbe = 90;
// To the target of a pair's link. Each responds with Standby.
inline constexpr std::int8_t kStandbyDescribe = 56;
inline constexpr std::int8_t kStandbyWatch = 57;     // from its mirror, with Watch
inline constexpr std::int8_t kStandbyTakeOver = 58;  // with Grant
// From the rejoin after the failover of AuthorityEpoch, with MissingRecords.
inline constexpr std::int8_t kStandbyCompared = 59;

struct AlterMirrorLeaseRequest {
    using Response = AlterMirrorLeaseResponse;
    static constexpr MessageSchema kSchema =
        request_schema("AlterMirrorLeaseRequest", kAlterMirrorLeaseApi);

    std::string link_name;
    std::int8_t operation = kLeaseRequire;
    LeaseTerms terms;
    std::int32_t authority_epoch = 0;
    std::string pair;  // to a witness; empty: the link belongs to no pair
    SyncNote note;
    StandbyClaim claim;
    StandbyMemory memory;  // with Claim
    PairHold hold;
    MirrorWatch watch;
    FailoverGrant grant;   // take over; consent, if the link belongs to a pair
    SyncRound sync_round;  // these two for the operations in pair_sync.hpp
    SyncState sync_state;
    std::int64_t missing_records = -1;  // these two as in Takeover
    bool was_alone = false;
    static void fields(auto& io, auto& m) {
        io.field("LinkName", m.link_name, Since{0});
        io.field("Operation", m.operation, Since{0});
        io.field("Terms", m.terms, Since{0});
        io.field("AuthorityEpoch", m.authority_epoch, Since{0});
        io.field("Pair", m.pair, Since{0}, Tagged{50});
        io.field("Note", m.note, Since{0}, Tagged{51});
        io.field("Claim", m.claim, Since{0}, Tagged{52});
        io.field("Hold", m.hold, Since{0}, Tagged{53});
        io.field("Watch", m.watch, Since{0}, Tagged{54});
        io.field("Grant", m.grant, Since{0}, Tagged{55});
        io.field("Memory", m.memory, Since{0}, Tagged{56});
        io.field("MissingRecords", m.missing_records, Since{0}, Tagged{57});
        io.field("WasAlone", m.was_alone, Since{0}, Tagged{58});
        io.field("SyncRound", m.sync_round, Since{0}, Tagged{70});
        io.field("SyncState", m.sync_state, Since{0}, Tagged{71});
    }
    friend bool operator==(const AlterMirrorLeaseRequest&, const AlterMirrorLeaseRequest&) =
        default;
};

struct AlterMirrorLeaseResponse {
    static constexpr MessageSchema kSchema =
        response_schema("AlterMirrorLeaseResponse", kAlterMirrorLeaseApi);

    std::int32_t throttle_time_ms = 0;
    ErrorCode error_code = ErrorCode::kNone;
    std::optional<std::string> error_message;
    LeasePromise promise;   // resume: only its length, which is that of the source's terms
    bool consents = false;  // claim: what it had promised has run out
    WitnessAnswer witness;
    StandbyReport standby;
    SyncState sync_state;               // as it is stored now
    std::int64_t metadata_offset = -1;  // with SyncState: the end of the committed metadata
    static void fields(auto& io, auto& m) {
        io.field("ThrottleTimeMs", m.throttle_time_ms, Since{0});
        io.field("ErrorCode", m.error_code, Since{0});
        io.field("ErrorMessage", m.error_message, Since{0}, NullableSince{0});
        io.field("Promise", m.promise, Since{0});
        io.field("Consents", m.consents, Since{0});
        io.field("Witness", m.witness, Since{0}, Tagged{50});
        io.field("Standby", m.standby, Since{0}, Tagged{51});
        io.field("SyncState", m.sync_state, Since{0}, Tagged{70});
        io.field("MetadataOffset", m.metadata_offset, Since{0}, Tagged{530});
    }
    friend bool operator==(const AlterMirrorLeaseResponse&, const AlterMirrorLeaseResponse&) =
        default;
};

}  // namespace sealane::kafka
