#pragma once
// The state of synchronous replication and the standby's confirmations. The frames between mirrors
// hold only these parts of pair_sync.hpp.

#include "common/base/ids.hpp"
#include "common/kafka/codec/codec.hpp"
#include "common/kafka/messages/mirror_scope.hpp"

#include <cstdint>
#include <string>
#include <string_view>

namespace sealane::kafka {

// Leaders wait for the standby in every phase but kAlone.
enum class SyncPhase : std::uint8_t { kInSync, kLeaving, kAlone, kJoining };
inline constexpr std::int64_t kSyncPhases = 4;

[[nodiscard]] constexpr std::string_view name_of(SyncPhase phase) {
    if (phase == SyncPhase::kInSync) return "in sync";
    if (phase == SyncPhase::kLeaving) return "leaving";
    return phase == SyncPhase::kAlone ? "alone" : "joining";
}

// What the source side's configuration asks for. All of it is empty without synchronous topics.
struct SyncTerms {
    std::string pair;
    TopicPatterns scope;                 // the pair's topics
    TopicPatterns topics;                // the synchronous ones among them
    std::int32_t degrade_after_ms = -1;  // -1: never
    bool witnessed = false;
    [[nodiscard]] bool is_on() const { return !topics.include.empty(); }
    static void fields(auto& io, auto& m) {
        io.field("Pair", m.pair, Since{0});
        io.field("Scope", m.scope, Since{0});
        io.field("Topics", m.topics, Since{0});
        io.field("DegradeAfterMs", m.degrade_after_ms, Since{0});
        io.field("Witnessed", m.witnessed, Since{0});
    }
    friend bool operator==(const SyncTerms&, const SyncTerms&) = default;
};

// What a cluster's controller has decided about the link that leads to the other cluster.
struct SyncState {
    SyncTerms terms;
    std::string reverse_link;
    std::string standby_cluster_id;
    std::int32_t authority_epoch = 0;  // of the link; always even
    // Rises with every change. Its remainder by kSyncPhases is the phase.
    std::int64_t number = static_cast<std::int64_t>(SyncPhase::kAlone);
    // The first number with this authority epoch and standby. Earlier confirmations are void.
    std::int64_t first_number = 0;
    std::int64_t since_ms = -1;
    std::string reason;
    std::int32_t join_after_ms = 0;  // how long the standby must keep up before leaders wait again
    std::int64_t joined_ms = -1;     // when they last began to
    // An operator has waived the standby since it was last in sync. The witness may not know that.
    bool waived = false;
    bool confirms_changes = false;  // changes wait too (pair_changes.hpp)
    // Rises every few seconds at the primary of any pair. The other sites keep the highest one.
    std::int64_t mark = 0;  // 0: an earlier version has stored this state
    std::int64_t marked_ms = 0;
    std::int64_t seen_mark = 0;  // the last one that they have shown above `mark`

    [[nodiscard]] bool is_on() const { return terms.is_on(); }
    [[nodiscard]] SyncPhase phase() const { return static_cast<SyncPhase>(number % kSyncPhases); }
    [[nodiscard]] bool is_in_sync() const { return is_on() && phase() == SyncPhase::kInSync; }
    // Whether this state is older than one that the same cluster has shown to another site.
    [[nodiscard]] bool is_behind(std::int64_t seen) const { return mark > 0 && mark < seen; }
    [[nodiscard]] bool is_restored() const { return is_behind(seen_mark); }
    static void fields(auto& io, auto& m) {
        io.field("Terms", m.terms, Since{0});
        io.field("ReverseLink", m.reverse_link, Since{0});
        io.field("StandbyClusterId", m.standby_cluster_id, Since{0});
        io.field("AuthorityEpoch", m.authority_epoch, Since{0});
        io.field("Number", m.number, Since{0});
        io.field("FirstNumber", m.first_number, Since{0});
        io.field("SinceMs", m.since_ms, Since{0});
        io.field("Reason", m.reason, Since{0});
        io.field("JoinAfterMs", m.join_after_ms, Since{0});
        io.field("JoinedMs", m.joined_ms, Since{0});
        io.field("Waived", m.waived, Since{0}, Tagged{0});
        io.field("ConfirmsChanges", m.confirms_changes, Since{0}, Tagged{530});
        io.field("Mark", m.mark, Since{0}, Tagged{531});
        io.field("MarkedMs", m.marked_ms, Since{0}, Tagged{532});
        io.field("SeenMark", m.seen_mark, Since{0}, Tagged{533});
    }
    friend bool operator==(const SyncState&, const SyncState&) = default;
};

struct SyncPartition {
    Uuid topic_id;  // at the primary
    PartitionId partition{};
    static void fields(auto& io, auto& m) {
        io.field("TopicId", m.topic_id, Since{0});
        io.field("Partition", m.partition, Since{0});
    }
    friend auto operator<=>(const SyncPartition&, const SyncPartition&) = default;
};

// Every in-sync replica of the standby has the partition's records below `end`. With kNoOffset,
// the standby withdraws what it has confirmed.
struct Confirmation {
    SyncPartition of;
    Offset end{};
    LeaderEpoch last_epoch = kNoLeaderEpoch;  // of the record before `end`
    static void fields(auto& io, auto& m) {
        io.field("Of", m.of, Since{0});
        io.field("End", m.end, Since{0});
        io.field("LastEpoch", m.last_epoch, Since{0});
    }
    friend bool operator==(const Confirmation&, const Confirmation&) = default;
};

}  // namespace sealane::kafka
