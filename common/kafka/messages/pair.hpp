#pragma once
// The private APIs of a pair: two clusters that show themselves to clients as one
// (broker/pair/README.md). Only brokers with a pair listener serve them.
//
//   DescribePair   to any broker: its cluster's view, and how this broker treats clients
//   UpdatePair     to each broker: the other cluster's view, or the standby's confirmations
//
// Mirrors relay a view as bytes, so a view can gain tagged fields without a new mirror.

#include "common/base/buffer.hpp"
#include "common/base/error_code.hpp"
#include "common/base/ids.hpp"
#include "common/kafka/codec/codec.hpp"
#include "common/kafka/messages/pair_changes.hpp"
#include "common/kafka/messages/pair_sync.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace sealane::kafka {

inline constexpr ApiKey kDescribePairApi{1010};
inline constexpr ApiKey kUpdatePairApi{1011};

// UpdatePair names the pair with this prefix if the view has come over a link to or from the far
// standby. A broker that knows no far standby would take such a view for its partner's.
inline constexpr std::string_view kFarViewPrefix = "far:";

struct DescribePairResponse;
struct UpdatePairResponse;

// What one cluster of a pair tells the others. Node ids are those that the pair's clients see.
struct PairView {
    static constexpr MessageSchema kSchema{"SealanePairView", MessageKind::kData, -1, {0, 0}, 0};

    struct Broker {
        BrokerId node_id{};
        std::string host;  // of the pair listener
        std::int32_t port = 0;
        std::optional<std::string> rack;
        static void fields(auto& io, auto& m) {
            io.field("NodeId", m.node_id, Since{0});
            io.field("Host", m.host, Since{0});
            io.field("Port", m.port, Since{0});
            io.field("Rack", m.rack, Since{0}, NullableSince{0});
        }
        friend bool operator==(const Broker&, const Broker&) = default;
    };
    struct Setting {
        std::string name;
        std::string value;
        static void fields(auto& io, auto& m) {
            io.field("Name", m.name, Since{0});
            io.field("Value", m.value, Since{0});
        }
        friend bool operator==(const Setting&, const Setting&) = default;
    };
    struct Partition {
        BrokerId leader = kNoBroker;  // kNoBroker or one of Brokers
        LeaderEpoch leader_epoch = kNoLeaderEpoch;
        std::vector<BrokerId> replicas;
        std::vector<BrokerId> isr;
        std::vector<BrokerId> elr = {};
        std::vector<BrokerId> last_known_elr = {};
        static void fields(auto& io, auto& m) {
            io.field("Leader", m.leader, Since{0});
            io.field("LeaderEpoch", m.leader_epoch, Since{0});
            io.field("Replicas", m.replicas, Since{0});
            io.field("Isr", m.isr, Since{0});
            io.field("Elr", m.elr, Since{0}, Tagged{0});
            io.field("LastKnownElr", m.last_known_elr, Since{0}, Tagged{1});
        }
        friend bool operator==(const Partition&, const Partition&) = default;
    };
    struct Topic {
        std::string name;
        Uuid id;
        std::vector<Partition> partitions;
        std::vector<Setting> settings = {};  // the explicit ones
        std::int32_t default_min_isr = 0;    // it depends on the number of replicas
        static void fields(auto& io, auto& m) {
            io.field("Name", m.name, Since{0});
            io.field("Id", m.id, Since{0});
            io.field("Partitions", m.partitions, Since{0});
            io.field("Settings", m.settings, Since{0}, Tagged{0});
            io.field("DefaultMinIsr", m.default_min_isr, Since{0}, Tagged{1});
        }
        friend bool operator==(const Topic&, const Topic&) = default;
    };
    std::string cluster_id;  // of the pair
    std::int32_t node_id_offset = 0;
    bool is_primary = false;
    // The sum of the authority epochs of the pair's links. Of two primaries, the one with the
    // higher number took over later.
    std::int32_t authority = 0;
    std::vector<Broker> brokers;  // the live ones, by id
    // Only a primary fills in the rest, so no client ever sees a standby's leader epochs.
    std::vector<Topic> topics;                 // by name
    std::vector<BrokerId> group_coordinators;  // by partition of the coordinator's topic
    std::vector<BrokerId> transaction_coordinators;
    // The SHA-256 of the PairIdentityRecords that the cluster stores; empty if it stores none.
    std::string identities_digest;
    // Those records, from a primary whose standby has others. Only mirrors are given them.
    std::optional<BufferSlice> identities;
    bool certificate_is_invalid = false;  // that of the pair listener, because of its dates
    bool has_coordinator_logs = false;    // its own or copies: the pair has been in use
    // A standby lists the originals of its copies that the primary's view lacks. The primary lists
    // those of them that it has deleted, which tells a deletion from lost or restored disks.
    std::vector<Uuid> deleted_topics;
    bool is_impaired = false;    // some partition of the pair cannot commit here
    std::int64_t seen_mark = 0;  // the highest SyncState::mark of the other cluster
    bool needs_join = false;     // this standby has restarted, perhaps from a snapshot
    bool has_settings = false;   // older brokers report neither defaults nor settings of topics
    std::vector<Setting> file_defaults = {};     // under the names that topics use
    std::vector<Setting> dynamic_defaults = {};  // under the names that brokers use
    bool serves_share_groups = false;            // the cluster is at share.version 1
    // The rest is set only in a pair with a far standby. There, IsPrimary of a near cluster
    // compares it with its partner alone.
    std::int32_t far_turn = -1;  // as in failover::FarRole
    bool is_writer = false;      // the primary among all three
    // The originals of this cluster's copies that the writer's view lacks, if the writer is on the
    // other side of the far link. The writer lists those that it has deleted in DeletedTopics.
    std::vector<Uuid> missing_topics = {};
    static void fields(auto& io, auto& m) {
        io.field("ClusterId", m.cluster_id, Since{0});
        io.field("NodeIdOffset", m.node_id_offset, Since{0});
        io.field("IsPrimary", m.is_primary, Since{0});
        io.field("Authority", m.authority, Since{0});
        io.field("Brokers", m.brokers, Since{0});
        io.field("Topics", m.topics, Since{0});
        io.field("GroupCoordinators", m.group_coordinators, Since{0});
        io.field("TransactionCoordinators", m.transaction_coordinators, Since{0});
        io.field("IdentitiesDigest", m.identities_digest, Since{0}, Tagged{30});
        io.field("Identities", m.identities, Since{0}, NullableSince{0}, Tagged{31});
        io.field("CertificateIsInvalid", m.certificate_is_invalid, Since{0}, Tagged{32});
        io.field("IsImpaired", m.is_impaired, Since{0}, Tagged{54});
        io.field("HasCoordinatorLogs", m.has_coordinator_logs, Since{0}, Tagged{72});
        io.field("DeletedTopics", m.deleted_topics, Since{0}, Tagged{73});
        io.field("SeenMark", m.seen_mark, Since{0}, Tagged{530});
        io.field("NeedsJoin", m.needs_join, Since{0}, Tagged{531});
        io.field("HasSettings", m.has_settings, Since{0}, Tagged{1018});
        io.field("FileDefaults", m.file_defaults, Since{0}, Tagged{1019});
        io.field("DynamicDefaults", m.dynamic_defaults, Since{0}, Tagged{1020});
        io.field("FarTurn", m.far_turn, Since{0}, Tagged{1990});
        io.field("IsWriter", m.is_writer, Since{0}, Tagged{1991});
        io.field("MissingTopics", m.missing_topics, Since{0}, Tagged{1992});
        io.field("ServesShareGroups", m.serves_share_groups, Since{0}, Tagged{2000});
    }
    friend bool operator==(const PairView&, const PairView&) = default;
};

// A request that administers users, ACLs or quotas applies to those of a pair if its client id is
// this text followed by the pair's name. Kafka's own tools can set a client id.
inline constexpr std::string_view kPairClientIdPrefix = "__pair.";
// As the iterations of a SCRAM upsertion for a pair: copy the cluster's credential of that user.
inline constexpr std::int32_t kCopyClusterCredential = -1;

// The users, ACLs and quotas of a pair, as both clusters store them.
struct PairIdentityRecords {
    static constexpr MessageSchema kSchema{
        "SealanePairIdentityRecords", MessageKind::kData, -1, {0, 0}, 0
    };

    struct Record {
        BufferSlice bytes;  // as in the metadata log
        static void fields(auto& io, auto& m) { io.field("Bytes", m.bytes, Since{0}); }
        friend bool operator==(const Record&, const Record&) = default;
    };
    std::int32_t authority = 0;  // of the primary that made the last change, as in PairView
    std::int64_t revision = 0;   // counts the changes
    std::vector<Record> records;
    std::int32_t far_turn = 0;        // of that primary, as in PairView
    std::int32_t first_far_turn = 0;  // in which the first revision was written
    static void fields(auto& io, auto& m) {
        io.field("Authority", m.authority, Since{0});
        io.field("Revision", m.revision, Since{0});
        io.field("Records", m.records, Since{0});
        io.field("FarTurn", m.far_turn, Since{0}, Tagged{0});
        io.field("FirstFarTurn", m.first_far_turn, Since{0}, Tagged{1});
    }
    friend bool operator==(const PairIdentityRecords&, const PairIdentityRecords&) = default;
};

// Values of Route: what a broker does with clients of its pair listener.
inline constexpr std::int8_t kPairServes = 0;     // its cluster is the primary
inline constexpr std::int8_t kPairRedirects = 1;  // it names the other cluster's brokers
inline constexpr std::int8_t kPairWaits = 2;      // it expects to know the primary in a moment
inline constexpr std::int8_t kPairCloses = 3;     // it may be out of date, so clients try another

struct DescribePairRequest {
    using Response = DescribePairResponse;
    static constexpr MessageSchema kSchema =
        request_schema("DescribePairRequest", kDescribePairApi);

    std::string pair;
    bool wants_view = false;
    std::int64_t known_stamp = 0;  // of the view that the caller has; 0: none
    std::string sync_link = {};    // from a source side: its link, for a report to the controller
    // From the controller, instead of a pair: a topic that it has been asked to delete.
    std::string topic_to_delete = {};
    ChangePoll poll = {};  // the response to a poll has only Pending
    // From a dedicated controller: the response waits until the standby has these changes.
    std::vector<Change> awaited = {};
    // From a transaction coordinator, instead of a pair: it asks for OffsetTopics.
    ProducerId producer_id{-1};
    PartitionId offsets_partition{};
    static void fields(auto& io, auto& m) {
        io.field("Pair", m.pair, Since{0});
        io.field("WantsView", m.wants_view, Since{0});
        io.field("KnownStamp", m.known_stamp, Since{0});
        io.field("SyncLink", m.sync_link, Since{0}, Tagged{70});
        io.field("TopicToDelete", m.topic_to_delete, Since{0}, Tagged{72});
        io.field("Poll", m.poll, Since{0}, Tagged{530});
        io.field("Awaited", m.awaited, Since{0}, Tagged{531});
        io.field("ProducerId", m.producer_id, Since{0}, Tagged{532});
        io.field("OffsetsPartition", m.offsets_partition, Since{0}, Tagged{533});
    }
    friend bool operator==(const DescribePairRequest&, const DescribePairRequest&) = default;
};

// Whether a cluster could serve the pair's clients, as one of its brokers sees it.
struct PairHealth {
    // Where several causes apply, the highest is sent. Brokers up to 0.3.0 send none.
    enum class Cause : std::int8_t { kNotSent, kOther, kFullDisk, kFailedDisk };
    std::string impairment = {};     // which partitions cannot commit, and why; empty: all can
    bool cannot_serve = false;       // at least half of them, or clients refuse its certificate
    bool other_is_impaired = false;  // the other cluster's last view shows any of these faults
    std::int8_t cause = 0;           // the Cause that `impairment` describes
    static void fields(auto& io, auto& m) {
        io.field("Impairment", m.impairment, Since{0});
        io.field("CannotServe", m.cannot_serve, Since{0});
        io.field("OtherIsImpaired", m.other_is_impaired, Since{0});
        io.field("Cause", m.cause, Since{0}, Tagged{770});
    }
    friend bool operator==(const PairHealth&, const PairHealth&) = default;
};

// What a broker of a pair with a far standby knows of the other side of the far link.
struct FarReport {
    std::int32_t turn = -1;  // the latest that it has heard of; -1: it knows no far standby
    std::int8_t route = kPairCloses;  // what it does with clients
    std::int64_t view_age_ms = -1;    // -1: no view has come from there
    bool has_identities = false;      // that view shows this cluster's digest
    static void fields(auto& io, auto& m) {
        io.field("Turn", m.turn, Since{0});
        io.field("Route", m.route, Since{0});
        io.field("ViewAgeMs", m.view_age_ms, Since{0});
        io.field("HasIdentities", m.has_identities, Since{0});
    }
    friend bool operator==(const FarReport&, const FarReport&) = default;
};

struct DescribePairResponse {
    static constexpr MessageSchema kSchema =
        response_schema("DescribePairResponse", kDescribePairApi);

    std::int32_t throttle_time_ms = 0;
    // ResourceNotFound: the broker has no listener for the pair. BrokerNotAvailable, if a view is
    // wanted: the broker has lost contact with its controller.
    ErrorCode error_code = ErrorCode::kNone;
    std::int8_t route = kPairCloses;      // at a near cluster, as if there were no far standby
    std::int64_t other_view_age_ms = -1;  // -1: the other cluster's view has never arrived
    std::int64_t stamp = 0;               // equal for equal views
    std::optional<BufferSlice> view;      // an encoded PairView; null if it is known or not wanted
    std::string identities_digest;        // as in PairView
    bool other_has_identities = false;    // the other cluster's last view shows the same digest
    bool certificate_is_invalid = false;  // this broker's, as in PairView
    PairHealth health = {};
    SyncReport sync = {};         // unless a view is wanted
    SyncState primary_sync = {};  // the other cluster's, as this one last heard it as its standby
    std::string deletion_refusal = {};  // why a pair needs TopicToDelete; empty if none does
    bool is_rebuilt = false;  // this cluster would be the primary, but only the other one has data
    // Neither cluster is the primary, and this one has never been promoted or fenced. That is how a
    // rebuilt primary looks, also after it has copied the topics from its standby.
    bool awaits_takeover = false;
    std::vector<Uuid> deleted_at_primary = {};  // at a standby, as in the primary's PairView
    PendingChanges pending = {};
    // The synchronous topics in which the producer's open transaction commits offsets.
    std::vector<std::string> offset_topics = {};
    FarReport far = {};
    bool has_damaged_copy = false;     // this broker of a standby leads one
    bool refuses_share_group = false;  // one that it coordinates, because a member lacks the level
    static void fields(auto& io, auto& m) {
        io.field("ThrottleTimeMs", m.throttle_time_ms, Since{0});
        io.field("ErrorCode", m.error_code, Since{0});
        io.field("Route", m.route, Since{0});
        io.field("OtherViewAgeMs", m.other_view_age_ms, Since{0});
        io.field("Stamp", m.stamp, Since{0});
        io.field("View", m.view, Since{0}, NullableSince{0});
        io.field("IdentitiesDigest", m.identities_digest, Since{0}, Tagged{30});
        io.field("OtherHasIdentities", m.other_has_identities, Since{0}, Tagged{31});
        io.field("CertificateIsInvalid", m.certificate_is_invalid, Since{0}, Tagged{32});
        io.field("Health", m.health, Since{0}, Tagged{54});
        io.field("Sync", m.sync, Since{0}, Tagged{70});
        io.field("PrimarySync", m.primary_sync, Since{0}, Tagged{71});
        io.field("DeletionRefusal", m.deletion_refusal, Since{0}, Tagged{72});
        io.field("IsRebuilt", m.is_rebuilt, Since{0}, Tagged{73});
        io.field("AwaitsTakeover", m.awaits_takeover, Since{0}, Tagged{74});
        io.field("DeletedAtPrimary", m.deleted_at_primary, Since{0}, Tagged{75});
        io.field("Pending", m.pending, Since{0}, Tagged{530});
        io.field("OffsetTopics", m.offset_topics, Since{0}, Tagged{531});
        io.field("Far", m.far, Since{0}, Tagged{990});
        io.field("HasDamagedCopy", m.has_damaged_copy, Since{0}, Tagged{991});
        io.field("RefusesShareGroup", m.refuses_share_group, Since{0}, Tagged{2000});
    }
    friend bool operator==(const DescribePairResponse&, const DescribePairResponse&) = default;
};

struct UpdatePairRequest {
    using Response = UpdatePairResponse;
    static constexpr MessageSchema kSchema = request_schema("UpdatePairRequest", kUpdatePairApi);

    std::string pair;
    std::int64_t stamp = 0;
    std::optional<BufferSlice> view;   // null: the view with this stamp is still current
    Confirmations confirmations = {};  // a request with these says nothing about the view
    static void fields(auto& io, auto& m) {
        io.field("Pair", m.pair, Since{0});
        io.field("Stamp", m.stamp, Since{0});
        io.field("View", m.view, Since{0}, NullableSince{0});
        io.field("Confirmations", m.confirmations, Since{0}, Tagged{70});
    }
    friend bool operator==(const UpdatePairRequest&, const UpdatePairRequest&) = default;
};

struct UpdatePairResponse {
    static constexpr MessageSchema kSchema = response_schema("UpdatePairResponse", kUpdatePairApi);

    std::int32_t throttle_time_ms = 0;
    ErrorCode error_code = ErrorCode::kNone;
    std::optional<std::string> error_message;
    bool needs_view = false;  // the broker does not have the view with that stamp
    static void fields(auto& io, auto& m) {
        io.field("ThrottleTimeMs", m.throttle_time_ms, Since{0});
        io.field("ErrorCode", m.error_code, Since{0});
        io.field("ErrorMessage", m.error_message, Since{0}, NullableSince{0});
        io.field("NeedsView", m.needs_view, Since{0});
    }
    friend bool operator==(const UpdatePairResponse&, const UpdatePairResponse&) = default;
};

}  // namespace sealane::kafka
