#pragma once
// The private API between a mirror and a Sealane target cluster (keys 1000 to 1007, version 0,
// flexible). Advertised only to principals that may mirror; MirrorPromote only to the cluster's own
// nodes. What names partitions is for their leaders, and AlterMirrorLink for the active controller,
// to which every broker passes it on. Offsets named "source" are offsets in
// the partition of the source cluster, all others in the target's partition.
//
//   MirrorLinks       links with state, epoch and pinned topics
//   AlterMirrorLink   upsert, pause, resume, promote, pin and unpin topics, delete; to the source:
//                     fence, hold
//
// The other messages are in mirror_append.hpp, mirror_queries.hpp and mirror_promote.hpp.

#include "common/base/error_code.hpp"
#include "common/base/ids.hpp"
#include "common/kafka/codec/codec.hpp"
#include "common/kafka/messages/mirror_scope.hpp"
#include "common/kafka/messages/mirror_turns.hpp"
#include "common/kafka/messages/mirror_types.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace sealane::kafka {

inline constexpr ApiKey kMirrorLinksApi{1002};
inline constexpr ApiKey kAlterMirrorLinkApi{1003};

struct MirrorLinksResponse;
struct AlterMirrorLinkResponse;

struct MirrorLinksRequest {
    using Response = MirrorLinksResponse;
    static constexpr MessageSchema kSchema = request_schema("MirrorLinksRequest", kMirrorLinksApi);

    std::optional<std::string> link_name;  // null: all
    // If set, only the links from that cluster are wanted, without fences and holds. Older brokers
    // ignore it.
    std::string source_cluster_id;
    static void fields(auto& io, auto& m) {
        io.field("LinkName", m.link_name, Since{0}, NullableSince{0});
        io.field("SourceClusterId", m.source_cluster_id, Since{0}, Tagged{0});
    }
    friend bool operator==(const MirrorLinksRequest&, const MirrorLinksRequest&) = default;
};

// Values of Abilities: what targets of the first release cannot do.
inline constexpr std::int32_t kKeepsTimestamps = 1;  // also where the topic stamps append times
// Aggregate links can continue here after a failover: see AlterMirrorLinkRequest::target_authority.
inline constexpr std::int32_t kFollowsPrimary = 16;

// How far a link has carried a topic of its source, whose retention waits for it. The source's
// metadata log has it as it is here.
struct MirrorHold {
    static constexpr MessageSchema kSchema{"SealaneHold", MessageKind::kData, -1, {0, 0}, 0};
    struct Partition {
        PartitionId partition_index{};
        LeaderEpoch last_epoch = kNoLeaderEpoch;  // no record below `carried` had a later one
        Offset carried = kNoOffset;               // everything below is at the target
        Offset purge_baseline{0};                 // of an aggregate (purge_offset.hpp)
        static void fields(auto& io, auto& m) {
            io.field("PartitionIndex", m.partition_index, Since{0});
            io.field("Carried", m.carried, Since{0});
            io.field("PurgeBaseline", m.purge_baseline, Since{0}, Tagged{0});
            io.field("LastEpoch", m.last_epoch, Since{0}, Tagged{53});
        }
        friend bool operator==(const Partition&, const Partition&) = default;
    };
    std::string link;
    std::string topic;
    Uuid topic_id;
    std::vector<Partition> partitions;  // ascending
    static void fields(auto& io, auto& m) {
        io.field("Link", m.link, Since{0});
        io.field("Topic", m.topic, Since{0});
        io.field("TopicId", m.topic_id, Since{0});
        io.field("Partitions", m.partitions, Since{0});
    }
    friend bool operator==(const MirrorHold&, const MirrorHold&) = default;
};
// A link with two targets has one hold for each of them, named LINK@TARGET.
[[nodiscard]] inline std::string hold_name(const std::string& link, const std::string& target) {
    return target.empty() ? link : link + "@" + target;
}
[[nodiscard]] inline bool is_hold_of(const std::string& hold, const std::string& link) {
    return hold == link || hold.starts_with(link + "@");
}
// The place of a partition in a hold, made if it has none.
[[nodiscard]] MirrorHold::Partition& partition_of(MirrorHold& hold, PartitionId index);

struct MirrorLinksResponse {
    static constexpr MessageSchema kSchema =
        response_schema("MirrorLinksResponse", kMirrorLinksApi);

    struct Link {
        std::string name;
        std::int8_t kind = kReplicaLink;
        std::int8_t state = kLinkAbsent;
        std::int32_t epoch = -1;
        std::string source_cluster_id;
        std::vector<MirrorLinkTopic> topics;
        std::int32_t authority_epoch = 0;  // even: the source may write, odd: the target
        std::vector<MirrorLinkEnd> ends;   // promoted links
        bool switching_over = false;       // the target opens when it has all of the source
        std::string changed_by;            // who has paused or resumed it last, in words
        std::int64_t changed_at_ms = -1;
        std::vector<MirrorCut> cuts;             // by partition, the oldest first
        bool awaits_witness = false;             // promoting: it has not consented yet
        std::int32_t target_authority = 0;       // as in AlterMirrorLinkRequest
        TopicScope scope;                        // of a replica link, as its mirror registered it
        std::vector<TopicScope> reverse_scopes;  // as in kLinkStandBy
        std::string split_from;                  // the link that kLinkSplit took its topics from
        bool rejoined = false;  // the target was the primary once, and has followed since
        static void fields(auto& io, auto& m) {
            io.field("Name", m.name, Since{0});
            io.field("Kind", m.kind, Since{0});
            io.field("State", m.state, Since{0});
            io.field("Epoch", m.epoch, Since{0});
            io.field("SourceClusterId", m.source_cluster_id, Since{0});
            io.field("Topics", m.topics, Since{0});
            io.field("AuthorityEpoch", m.authority_epoch, Since{0}, Tagged{0});
            io.field("Ends", m.ends, Since{0}, Tagged{1});
            io.field("SwitchingOver", m.switching_over, Since{0}, Tagged{2});
            io.field("ChangedBy", m.changed_by, Since{0}, Tagged{3});
            io.field("ChangedAtMs", m.changed_at_ms, Since{0}, Tagged{4});
            io.field("Cuts", m.cuts, Since{0}, Tagged{5});
            io.field("AwaitsWitness", m.awaits_witness, Since{0}, Tagged{6});
            io.field("Scope", m.scope, Since{0}, Tagged{20});
            io.field("ReverseScopes", m.reverse_scopes, Since{0}, Tagged{21});
            io.field("SplitFrom", m.split_from, Since{0}, Tagged{22});
            io.field("Rejoined", m.rejoined, Since{0}, Tagged{23});
            io.field("TargetAuthority", m.target_authority, Since{0}, Tagged{30});
        }
        friend bool operator==(const Link&, const Link&) = default;
    };
    // Of a link whose source is the answering cluster: its clients may not write these topics. Or
    // whose target it is, when the source has gone on without it.
    struct Fence {
        std::string link;
        std::int32_t authority_epoch = 0;
        std::string writer_cluster_id;
        std::vector<MirrorLinkTopic> topics;
        bool planned = false;  // the writer has not taken over yet
        // Where the other cluster's own records begin, if this one has heard of it. Also when the
        // right has come back since.
        std::vector<MirrorLinkEnd> ends;
        LeaderEpoch since = kNoLeaderEpoch;  // the first one here after that
        std::vector<MirrorCut> cuts;         // of turns that it had before
        // The topics that were synchronous when the fence was set, and whether the cluster may have
        // acknowledged records in them without its standby.
        TopicPatterns synchronous = {};
        bool was_alone = false;
        bool is_switchover = false;  // it was set by a switchover, which may have ended since
        bool has_scope = false;      // it stands for all of the link's patterns, and was not lifted
        static void fields(auto& io, auto& m) {
            io.field("Link", m.link, Since{0});
            io.field("AuthorityEpoch", m.authority_epoch, Since{0});
            io.field("WriterClusterId", m.writer_cluster_id, Since{0});
            io.field("Topics", m.topics, Since{0});
            io.field("Planned", m.planned, Since{0});
            io.field("Ends", m.ends, Since{0}, Tagged{0});
            io.field("SinceEpoch", m.since, Since{0}, Tagged{1});
            io.field("Cuts", m.cuts, Since{0}, Tagged{2});
            io.field("Synchronous", m.synchronous, Since{0}, Tagged{3});
            io.field("WasAlone", m.was_alone, Since{0}, Tagged{4});
            io.field("IsSwitchover", m.is_switchover, Since{0}, Tagged{5});
            io.field("HasScope", m.has_scope, Since{0}, Tagged{990});
        }
        friend bool operator==(const Fence&, const Fence&) = default;
    };
    std::int32_t throttle_time_ms = 0;
    ErrorCode error_code = ErrorCode::kNone;
    std::string cluster_id;  // of the answering cluster
    std::vector<Link> links;
    std::int32_t abilities = 0;  // bits below
    std::vector<Fence> fences;
    std::vector<MirrorHold> holds;  // of links whose source is the answering cluster
    static void fields(auto& io, auto& m) {
        io.field("ThrottleTimeMs", m.throttle_time_ms, Since{0});
        io.field("ErrorCode", m.error_code, Since{0});
        io.field("ClusterId", m.cluster_id, Since{0});
        io.field("Links", m.links, Since{0});
        io.field("Abilities", m.abilities, Since{0}, Tagged{0});
        io.field("Fences", m.fences, Since{0}, Tagged{1});
        io.field("Holds", m.holds, Since{0}, Tagged{2});
    }
    friend bool operator==(const MirrorLinksResponse&, const MirrorLinksResponse&) = default;
};

// Values of Operation.
inline constexpr std::int8_t kLinkUpsert = 0;   // create, or find unchanged; never changes state
inline constexpr std::int8_t kLinkPause = 1;    // running -> paused
inline constexpr std::int8_t kLinkResume = 2;   // paused or broken -> running
inline constexpr std::int8_t kLinkPromote = 3;  // -> promoting -> promoted: targets become writable
inline constexpr std::int8_t kLinkPinTopics = 4;
inline constexpr std::int8_t kLinkUnpinTopics = 5;  // by source topic name
inline constexpr std::int8_t kLinkDelete = 6;       // paused or promoted links only
// To the source of a replica link: who has the right to write the topics.
inline constexpr std::int8_t kLinkFence = 7;
// A planned move: the source is fenced, and the target promoted when it has everything.
inline constexpr std::int8_t kLinkSwitchOver = 8;
// A switchover, until the target is promoted. Afterwards, with a later authority epoch: the source
// has gone on without the target, which closes.
inline constexpr std::int8_t kLinkCallOff = 9;
// Fenced topics of the target become replicas again, cut to Ends.
inline constexpr std::int8_t kLinkRejoin = 10;
// To the source: Holds has positions that moved; topics without partitions are carried no more.
inline constexpr std::int8_t kLinkHold = 11;
// To the source: nothing is kept for the link any more.
inline constexpr std::int8_t kLinkRelease = 12;
// Topics of a replica link go to a link of their own, Into, which can be promoted alone. Nothing
// else of the link notices.
inline constexpr std::int8_t kLinkSplit = 20;
// The target is the standby of a pair: ReverseScopes has the scopes of the idle links that lead
// back. Clients cannot create topics there under names that both directions cover.
inline constexpr std::int8_t kLinkStandBy = 21;
// The source has recreated the one topic in Topics, which has its present id. The target
// deletes its copy, and its brokers set the logs aside. For a fenced topic, AuthorityEpoch names
// the fence.
inline constexpr std::int8_t kLinkSetAside = 22;
// The same for a copy whose original, with that id, the source has deleted.
inline constexpr std::int8_t kLinkSetAsideDeleted = 23;
// A pair's standby truncates its copies to Ends, as in a rejoin. ExpectedEpoch is required.
inline constexpr std::int8_t kLinkTruncateCopies = 53;
// A target whose failover has not opened its topics yet becomes the standby again.
inline constexpr std::int8_t kLinkAbortFailover = 54;
// A standby raises its link epoch, so that it refuses orders that expect an earlier one.
inline constexpr std::int8_t kLinkVoidOrders = 55;

// The client ID of a mirror begins with this.
inline constexpr std::string_view kMirrorClientIdPrefix = "sealane-mirror-";
// The metadata of the offsets that a rejoin lowers, at a cluster that refuses other commits.
inline constexpr std::string_view kRejoinCommitMetadata = "sealane-link rejoin";

struct AlterMirrorLinkRequest {
    using Response = AlterMirrorLinkResponse;
    static constexpr MessageSchema kSchema =
        request_schema("AlterMirrorLinkRequest", kAlterMirrorLinkApi);

    std::string link_name;
    std::int8_t operation = kLinkUpsert;
    std::int32_t expected_epoch = -1;  // -1: whatever it is
    std::int8_t kind = kReplicaLink;   // upsert
    std::string source_cluster_id;     // upsert
    std::vector<MirrorLinkTopic> topics;
    bool takes_authority = false;  // promote: the source is to be fenced
    // Fence. Promote, call off: the end of the switchover that began in it, and of no other.
    // Pin: the switchover in which the source has fenced the topics.
    std::int32_t authority_epoch = 0;
    std::string writer_cluster_id;    // fence
    bool planned = false;             // fence: transactions that are open may still be committed
    std::vector<MirrorLinkEnd> ends;  // rejoin, fence
    std::string asked_by;             // pause, resume: who types it; the principal is known
    std::int64_t asked_at_ms = -1;    // set by the broker
    std::vector<MirrorHold> holds;    // hold
    std::string into;                 // split
    // Upsert of an aggregate whose source is a pair that takes turns: above 0, and rises whenever
    // the other one begins to write. Whoever reads from an earlier writer may not append any more.
    std::int32_t source_reign = 0;
    // Upsert of an aggregate link whose target is an active/passive pair. 1 only marks the link.
    // Higher values number this cluster's periods as the primary. The first upsert of a period
    // replaces the link's source cluster id and topics with those that the log holds.
    std::int32_t target_authority = 0;
    // Rejoin: the source's newest one. The next turn of the link's target begins above it, also
    // when no record of that epoch has come here.
    LeaderEpoch source_epoch = kNoLeaderEpoch;
    std::int32_t lease_ms = 0;   // upsert: as in LeaseTerms (mirror_lease.hpp)
    bool witnessed = false;      // upsert: likewise
    bool source_is_off = false;  // promote: the operator's word, so that no lease is waited for
    TopicScope scope;            // upsert, fence: the names that a replica link covers
    std::vector<TopicScope> reverse_scopes;  // stand by
    // Promote by force: the target has all that was acknowledged of a pair's coordinator logs and
    // transactions, so group members and open transactions continue.
    bool lossless = false;
    bool was_waived = false;  // promote by force: the source had continued without the target
    bool follows_log_start = false;  // upsert: the mirror applies the source's retention
    static void fields(auto& io, auto& m) {
        io.field("LinkName", m.link_name, Since{0});
        io.field("Operation", m.operation, Since{0});
        io.field("ExpectedEpoch", m.expected_epoch, Since{0});
        io.field("Kind", m.kind, Since{0});
        io.field("SourceClusterId", m.source_cluster_id, Since{0});
        io.field("Topics", m.topics, Since{0});
        io.field("TakesAuthority", m.takes_authority, Since{0}, Tagged{0});
        io.field("AuthorityEpoch", m.authority_epoch, Since{0}, Tagged{1});
        io.field("WriterClusterId", m.writer_cluster_id, Since{0}, Tagged{2});
        io.field("Planned", m.planned, Since{0}, Tagged{3});
        io.field("Ends", m.ends, Since{0}, Tagged{4});
        io.field("AskedBy", m.asked_by, Since{0}, Tagged{5});
        io.field("AskedAtMs", m.asked_at_ms, Since{0}, Tagged{6});
        io.field("Holds", m.holds, Since{0}, Tagged{7});
        io.field("SourceReign", m.source_reign, Since{0}, Tagged{8});
        io.field("SourceEpoch", m.source_epoch, Since{0}, Tagged{9});
        io.field("LeaseMs", m.lease_ms, Since{0}, Tagged{10});
        io.field("Witnessed", m.witnessed, Since{0}, Tagged{11});
        io.field("SourceIsOff", m.source_is_off, Since{0}, Tagged{12});
        io.field("Into", m.into, Since{0}, Tagged{20});
        io.field("Scope", m.scope, Since{0}, Tagged{21});
        io.field("ReverseScopes", m.reverse_scopes, Since{0}, Tagged{22});
        io.field("TargetAuthority", m.target_authority, Since{0}, Tagged{30});
        io.field("Lossless", m.lossless, Since{0}, Tagged{45});
        io.field("WasWaived", m.was_waived, Since{0}, Tagged{46});
        io.field("FollowsLogStart", m.follows_log_start, Since{0}, Tagged{47});
    }
    friend bool operator==(const AlterMirrorLinkRequest&, const AlterMirrorLinkRequest&) = default;
};

struct AlterMirrorLinkResponse {
    static constexpr MessageSchema kSchema =
        response_schema("AlterMirrorLinkResponse", kAlterMirrorLinkApi);

    struct TopicResult {
        std::string source_topic;
        ErrorCode error_code = ErrorCode::kNone;
        std::optional<std::string> error_message;
        static void fields(auto& io, auto& m) {
            io.field("SourceTopic", m.source_topic, Since{0});
            io.field("ErrorCode", m.error_code, Since{0});
            io.field("ErrorMessage", m.error_message, Since{0}, NullableSince{0});
        }
        friend bool operator==(const TopicResult&, const TopicResult&) = default;
    };
    // Promotion: where each partition was opened for writing.
    struct PromotedPartition {
        std::string topic;
        PartitionId partition_index{};
        Offset end_offset{};
        LeaderEpoch leader_epoch{};
        static void fields(auto& io, auto& m) {
            io.field("Topic", m.topic, Since{0});
            io.field("PartitionIndex", m.partition_index, Since{0});
            io.field("EndOffset", m.end_offset, Since{0});
            io.field("LeaderEpoch", m.leader_epoch, Since{0});
        }
        friend bool operator==(const PromotedPartition&, const PromotedPartition&) = default;
    };
    std::int32_t throttle_time_ms = 0;
    ErrorCode error_code = ErrorCode::kNone;
    std::optional<std::string> error_message;
    std::int8_t link_state = kLinkAbsent;
    std::int32_t link_epoch = -1;
    std::vector<TopicResult> topics;
    std::vector<PromotedPartition> promoted;
    // Fence: the fenced topics that exist, including those that only the scope covers.
    std::vector<MirrorLinkTopic> fenced;
    static void fields(auto& io, auto& m) {
        io.field("ThrottleTimeMs", m.throttle_time_ms, Since{0});
        io.field("ErrorCode", m.error_code, Since{0});
        io.field("ErrorMessage", m.error_message, Since{0}, NullableSince{0});
        io.field("LinkState", m.link_state, Since{0});
        io.field("LinkEpoch", m.link_epoch, Since{0});
        io.field("Topics", m.topics, Since{0});
        io.field("Promoted", m.promoted, Since{0});
        io.field("Fenced", m.fenced, Since{0}, Tagged{0});
    }
    friend bool operator==(const AlterMirrorLinkResponse&, const AlterMirrorLinkResponse&) =
        default;
};

}  // namespace sealane::kafka
