#pragma once
// Synchronous replication between the clusters of a pair: the parts that DescribePair, UpdatePair,
// AlterMirrorLease and the mirror's frames share (ops/docs/design/synchronous-replication.md).

#include "common/base/ids.hpp"
#include "common/kafka/codec/codec.hpp"
#include "common/kafka/messages/mirror_scope.hpp"
#include "common/kafka/messages/pair_sync_state.hpp"

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace sealane::kafka {

// The client ID of a pair's source side. With it, a mirror reads up to the high watermark, where
// other clients read only what the standby has confirmed.
inline constexpr std::string_view kPairLinkClientId = "__pair_link";

// Operations of AlterMirrorLease. kSyncRecord goes to the standby, the others to the primary.
inline constexpr std::int8_t kSyncRound = 20;   // decides the next state from Round
inline constexpr std::int8_t kSyncWaive = 21;   // the operator lets the primary continue alone
inline constexpr std::int8_t kSyncEnd = 22;     // the link no longer belongs to a pair
inline constexpr std::int8_t kSyncRecord = 23;  // stores State, the primary's
inline constexpr std::int8_t kSyncMark = 24;  // raises the mark, which the standby has as in Round
inline constexpr std::int8_t kSyncBehind = 25;  // the standby has records that the primary has lost

struct Confirmations {
    std::string standby_cluster_id;  // empty: there are none
    std::int32_t authority_epoch = 0;
    bool is_repeat = false;  // from the mirror's memory, so the leader may have later ones
    std::vector<Confirmation> offsets;
    static void fields(auto& io, auto& m) {
        io.field("StandbyClusterId", m.standby_cluster_id, Since{0});
        io.field("AuthorityEpoch", m.authority_epoch, Since{0});
        io.field("IsRepeat", m.is_repeat, Since{0});
        io.field("Offsets", m.offsets, Since{0});
    }
    friend bool operator==(const Confirmations&, const Confirmations&) = default;
};

// Values of Role.
inline constexpr std::int8_t kSyncUndecided = 0;  // the cluster is fenced, or is taking over
inline constexpr std::int8_t kSyncPrimary = 1;
inline constexpr std::int8_t kSyncStandby = 2;

// One broker's account of the partitions that it leads, as of `state`.
struct SyncReport {
    SyncState state;
    std::int8_t role = kSyncUndecided;
    std::int32_t link_epoch = 0;  // the even authority epoch in which this cluster is the primary
    std::string reverse_link;
    std::int32_t partitions = 0;    // of the pair in the whole cluster
    std::int32_t led = 0;           // how many of them this broker leads
    std::int32_t caught_up_ms = 0;  // for how long all of these have lagged by less than a second
    std::int32_t stalled_ms = 0;    // the age of the oldest record that clients wait for
    std::string stalled_partition;  // where that record is
    std::string shrunk_partition;   // one of which the standby has less than it had confirmed
    std::int64_t unconfirmed = 0;   // records
    std::int64_t latency_p99_us = -1;  // from local commit to confirmation; -1: no recent record
    // These two are filled in for mirrors only.
    std::vector<SyncPartition> joined;   // while joining: the standby has what preceded that
    std::vector<SyncPartition> overdue;  // their confirmation may have gone to another leader
    std::int32_t change_stalled_ms = 0;  // how long changes have waited without progress
    std::int64_t seen_mark = 0;          // as in the standby's PairView
    bool needs_join = false;             // likewise
    static void fields(auto& io, auto& m) {
        io.field("State", m.state, Since{0});
        io.field("Role", m.role, Since{0});
        io.field("LinkEpoch", m.link_epoch, Since{0});
        io.field("ReverseLink", m.reverse_link, Since{0});
        io.field("Partitions", m.partitions, Since{0});
        io.field("Led", m.led, Since{0});
        io.field("CaughtUpMs", m.caught_up_ms, Since{0});
        io.field("StalledMs", m.stalled_ms, Since{0});
        io.field("StalledPartition", m.stalled_partition, Since{0});
        io.field("ShrunkPartition", m.shrunk_partition, Since{0});
        io.field("Unconfirmed", m.unconfirmed, Since{0});
        io.field("LatencyP99Us", m.latency_p99_us, Since{0});
        io.field("Joined", m.joined, Since{0});
        io.field("Overdue", m.overdue, Since{0});
        io.field("ChangeStalledMs", m.change_stalled_ms, Since{0}, Tagged{530});
        io.field("SeenMark", m.seen_mark, Since{0}, Tagged{531});
        io.field("NeedsJoin", m.needs_join, Since{0}, Tagged{532});
    }
    friend bool operator==(const SyncReport&, const SyncReport&) = default;
};

// The response of the witness, or without one the standby, to the note of one state.
struct SyncReceipt {
    std::int32_t authority_epoch = 0;
    std::int64_t number = -1;    // of the note; -1: there is no response
    bool accepted = false;       // its durable record is that state now
    std::int64_t recorded = -1;  // the number that it has in that epoch; -1: none
    std::int64_t seen_mark = 0;  // the highest SyncState::mark that the witness has
    static void fields(auto& io, auto& m) {
        io.field("AuthorityEpoch", m.authority_epoch, Since{0});
        io.field("Number", m.number, Since{0});
        io.field("Accepted", m.accepted, Since{0});
        io.field("Recorded", m.recorded, Since{0});
        io.field("SeenMark", m.seen_mark, Since{0}, Tagged{530});
    }
    friend bool operator==(const SyncReceipt&, const SyncReceipt&) = default;
};

// Values of ChangeSupport.
inline constexpr std::int8_t kChangesUnsupported = 0;  // one of the mirrors is an earlier version
inline constexpr std::int8_t kChangesSupported = 1;
inline constexpr std::int8_t kChangesUnknown = 2;  // the mirror has no session

// What a source side has collected for its cluster's controller. It may be late or repeated.
struct SyncRound {
    bool sets_terms = false;
    SyncTerms terms;
    std::string standby_cluster_id;  // empty: the standby has not been heard lately
    std::vector<SyncReport> reports;
    SyncReceipt receipt;
    std::int8_t change_support = kChangesUnsupported;
    std::int64_t changes_joined = -1;  // the standby has all changes from before this number
    static void fields(auto& io, auto& m) {
        io.field("SetsTerms", m.sets_terms, Since{0});
        io.field("Terms", m.terms, Since{0});
        io.field("StandbyClusterId", m.standby_cluster_id, Since{0});
        io.field("Reports", m.reports, Since{0});
        io.field("Receipt", m.receipt, Since{0});
        io.field("ChangeSupport", m.change_support, Since{0}, Tagged{530});
        io.field("ChangesJoined", m.changes_joined, Since{0}, Tagged{531});
    }
    friend bool operator==(const SyncRound&, const SyncRound&) = default;
};

}  // namespace sealane::kafka
