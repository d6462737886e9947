#pragma once
// What the envelopes of a backup hold: manifests and sections, in the flexible encoding of the
// Kafka protocol. This is a stored format (common/backup/README.md). A field that older
// readers may ignore is added as a tagged field; any other change needs a new kBackupFormat.
//
// A log is one unbroken copy of a partition, named by a random id. When the source truncates a
// partition, or deletes records that were not copied yet, the partition gets a new log.

#include "common/base/ids.hpp"
#include "common/kafka/codec/codec.hpp"

#include <cstdint>
#include <string>
#include <vector>

namespace sealane::backup {

inline constexpr std::int64_t kAllCursorsEvery = 256;
inline constexpr std::int32_t kNotPairPrimary = -1;
// A longer time between two points is an outage.
inline constexpr int kIntervalsWithoutOutage = 3;

// Consecutive batches of one log, as the source stores them.
struct LogRun {
    Uuid log;
    Offset from{};  // where the log's previous run ended
    BufferSlice batches;
    static void fields(auto& io, auto& m) {
        io.field("Log", m.log, kafka::Since{0});
        io.field("From", m.from, kafka::Since{0});
        io.field("Batches", m.batches, kafka::Since{0});
    }
    friend bool operator==(const LogRun&, const LogRun&) = default;
};

// The runs of one topic in one pack.
struct Section {
    static constexpr kafka::MessageSchema kSchema{
        "SealaneBackupSection", kafka::MessageKind::kData, -1, {0, 0}, 0
    };
    std::vector<LogRun> runs;
    static void fields(auto& io, auto& m) { io.field("Runs", m.runs, kafka::Since{0}); }
    friend bool operator==(const Section&, const Section&) = default;
};

// What a manifest says about a run.
struct RunExtent {
    Uuid log;
    Offset from{};
    Offset to{};  // the offset after the last batch
    std::int64_t bytes = 0;
    std::int64_t hash = 0;  // from hash_of_run(); 0 if it is not known
    static void fields(auto& io, auto& m) {
        io.field("Log", m.log, kafka::Since{0});
        io.field("From", m.from, kafka::Since{0});
        io.field("To", m.to, kafka::Since{0});
        io.field("Bytes", m.bytes, kafka::Since{0});
        io.field("Hash", m.hash, kafka::Since{0}, kafka::Tagged{0});
    }
    friend bool operator==(const RunExtent&, const RunExtent&) = default;
};

// Where a section is stored.
struct SectionEntry {
    std::string pack;  // the key
    std::int64_t position = 0;
    std::int64_t size = 0;
    BufferSlice digest;
    std::vector<RunExtent> runs;
    static void fields(auto& io, auto& m) {
        io.field("Pack", m.pack, kafka::Since{0});
        io.field("Position", m.position, kafka::Since{0});
        io.field("Size", m.size, kafka::Since{0});
        io.field("Digest", m.digest, kafka::Since{0});
        io.field("Runs", m.runs, kafka::Since{0});
    }
    friend bool operator==(const SectionEntry&, const SectionEntry&) = default;
};

// What PartitionDigest must return for the batches from an offset up to a cursor.
struct TailDigest {
    Offset from{};
    std::int32_t batches = 0;
    Uuid hash;
    static void fields(auto& io, auto& m) {
        io.field("From", m.from, kafka::Since{0});
        io.field("Batches", m.batches, kafka::Since{0});
        io.field("Hash", m.hash, kafka::Since{0});
    }
    friend bool operator==(const TailDigest&, const TailDigest&) = default;
};

// Where the writer continues a log after a restart.
struct LogCursor {
    Uuid topic_id;
    PartitionId partition{};
    Uuid log;
    Offset begin{};
    Offset next{};
    LeaderEpoch epoch = kNoLeaderEpoch;  // of the last batch
    std::vector<ProducerId> open_transactions;
    std::int64_t last_crc = 0;           // of the last batch; 0 if it is not known
    std::vector<TailDigest> tails = {};  // the longest first
    static void fields(auto& io, auto& m) {
        io.field("TopicId", m.topic_id, kafka::Since{0});
        io.field("Partition", m.partition, kafka::Since{0});
        io.field("Log", m.log, kafka::Since{0});
        io.field("Begin", m.begin, kafka::Since{0});
        io.field("Next", m.next, kafka::Since{0});
        io.field("Epoch", m.epoch, kafka::Since{0});
        io.field("OpenTransactions", m.open_transactions, kafka::Since{0});
        io.field("LastCrc", m.last_crc, kafka::Since{0}, kafka::Tagged{0});
        io.field("Tails", m.tails, kafka::Since{0}, kafka::Tagged{1});
    }
    friend bool operator==(const LogCursor&, const LogCursor&) = default;
};

struct SavedSetting {
    std::string name;
    std::string value;
    bool is_default = false;  // set neither for the topic nor for its cluster
    static void fields(auto& io, auto& m) {
        io.field("Name", m.name, kafka::Since{0});
        io.field("Value", m.value, kafka::Since{0});
        io.field("IsDefault", m.is_default, kafka::Since{0});
    }
    friend bool operator==(const SavedSetting&, const SavedSetting&) = default;
};

// A transaction that is open at the end of a log, although it may have been committed.
struct InDoubtTransaction {
    ProducerId producer{};
    Offset from{};  // at or before its first record
    static void fields(auto& io, auto& m) {
        io.field("Producer", m.producer, kafka::Since{0});
        io.field("From", m.from, kafka::Since{0});
    }
    friend bool operator==(const InDoubtTransaction&, const InDoubtTransaction&) = default;
};

struct SavedPartition {
    Uuid log;
    Offset start{};
    Offset end{};
    // The source may have had records from `end` on.
    bool is_offline = false;
    std::vector<InDoubtTransaction> in_doubt = {};
    std::string offline_cause = {};  // empty if the partition had no leader
    static void fields(auto& io, auto& m) {
        io.field("Log", m.log, kafka::Since{0});
        io.field("Start", m.start, kafka::Since{0});
        io.field("End", m.end, kafka::Since{0});
        io.field("IsOffline", m.is_offline, kafka::Since{0}, kafka::Tagged{0});
        io.field("InDoubt", m.in_doubt, kafka::Since{0}, kafka::Tagged{1});
        io.field("OfflineCause", m.offline_cause, kafka::Since{0}, kafka::Tagged{2});
    }
    friend bool operator==(const SavedPartition&, const SavedPartition&) = default;
};

struct SavedTopic {
    std::string name;
    Uuid id;
    std::int16_t replication_factor = 0;
    std::vector<SavedSetting> settings;
    std::vector<SavedPartition> partitions;  // by index
    // The mirror could not read the settings, so they are those of an earlier point, or absent.
    bool has_stale_settings = false;
    static void fields(auto& io, auto& m) {
        io.field("Name", m.name, kafka::Since{0});
        io.field("Id", m.id, kafka::Since{0});
        io.field("ReplicationFactor", m.replication_factor, kafka::Since{0});
        io.field("Settings", m.settings, kafka::Since{0});
        io.field("Partitions", m.partitions, kafka::Since{0});
        io.field("HasStaleSettings", m.has_stale_settings, kafka::Since{0}, kafka::Tagged{0});
    }
    friend bool operator==(const SavedTopic&, const SavedTopic&) = default;
};

struct SavedOffset {
    std::string topic;
    PartitionId partition{};
    Offset offset{};
    std::string metadata;
    static void fields(auto& io, auto& m) {
        io.field("Topic", m.topic, kafka::Since{0});
        io.field("Partition", m.partition, kafka::Since{0});
        io.field("Offset", m.offset, kafka::Since{0});
        io.field("Metadata", m.metadata, kafka::Since{0});
    }
    friend bool operator==(const SavedOffset&, const SavedOffset&) = default;
};

struct SavedGroup {
    std::string name;
    std::vector<SavedOffset> offsets;  // start offsets for a share group
    std::string type = {};             // the name of a client::GroupType
    std::vector<SavedSetting> settings = {};
    [[nodiscard]] bool is_empty() const {
        return offsets.empty() && type.empty() && settings.empty();
    }
    static void fields(auto& io, auto& m) {
        io.field("Name", m.name, kafka::Since{0});
        io.field("Offsets", m.offsets, kafka::Since{0});
        io.field("Type", m.type, kafka::Since{0}, kafka::Tagged{95});
        io.field("Settings", m.settings, kafka::Since{0}, kafka::Tagged{96});
    }
    friend bool operator==(const SavedGroup&, const SavedGroup&) = default;
};

// The numbers are those of the Kafka protocol.
struct SavedAcl {
    std::int8_t resource_type = 0;
    std::string resource_name;
    std::int8_t pattern_type = 0;
    std::string principal;
    std::string host;
    std::int8_t operation = 0;
    std::int8_t permission = 0;
    static void fields(auto& io, auto& m) {
        io.field("ResourceType", m.resource_type, kafka::Since{0});
        io.field("ResourceName", m.resource_name, kafka::Since{0});
        io.field("PatternType", m.pattern_type, kafka::Since{0});
        io.field("Principal", m.principal, kafka::Since{0});
        io.field("Host", m.host, kafka::Since{0});
        io.field("Operation", m.operation, kafka::Since{0});
        io.field("Permission", m.permission, kafka::Since{0});
    }
    friend auto operator<=>(const SavedAcl&, const SavedAcl&) = default;
};

// How a restore point differs from the one before.
struct PointChanges {
    bool is_whole = false;  // true: it differs from an empty point
    std::vector<SavedTopic> topics;
    std::vector<std::string> removed_topics;
    std::vector<SavedGroup> groups;
    std::vector<std::string> removed_groups;
    std::vector<SavedAcl> acls;
    std::vector<SavedAcl> removed_acls;
    std::vector<std::string> replicas = {};
    std::vector<std::string> removed_replicas = {};
    std::vector<SavedTopic> copies = {};
    std::vector<std::string> removed_copies = {};
    static void fields(auto& io, auto& m) {
        io.field("IsWhole", m.is_whole, kafka::Since{0});
        io.field("Topics", m.topics, kafka::Since{0});
        io.field("RemovedTopics", m.removed_topics, kafka::Since{0});
        io.field("Groups", m.groups, kafka::Since{0});
        io.field("RemovedGroups", m.removed_groups, kafka::Since{0});
        io.field("Acls", m.acls, kafka::Since{0});
        io.field("RemovedAcls", m.removed_acls, kafka::Since{0});
        io.field("Replicas", m.replicas, kafka::Since{0}, kafka::Tagged{0});
        io.field("RemovedReplicas", m.removed_replicas, kafka::Since{0}, kafka::Tagged{1});
        io.field("Copies", m.copies, kafka::Since{0}, kafka::Tagged{2});
        io.field("RemovedCopies", m.removed_copies, kafka::Since{0}, kafka::Tagged{3});
    }
    friend bool operator==(const PointChanges&, const PointChanges&) = default;
};

// One link of a generation's chain.
struct Manifest {
    static constexpr kafka::MessageSchema kSchema{
        "SealaneBackupManifest", kafka::MessageKind::kData, -1, {0, 0}, 0
    };
    BufferSlice previous;  // the digest of the manifest before
    std::string source_cluster_id;
    std::int64_t began_ms = -1;        // when the generation began
    std::int64_t first_point_ms = -1;  // of the generation so far; -1: it has none
    std::int64_t last_point_ms = -1;
    std::vector<SectionEntry> sections;
    std::vector<LogCursor> cursors;  // those that moved; all in every 256th manifest
    bool has_point = false;          // true: `point` is a new one, at `last_point_ms`
    PointChanges point;
    std::int32_t pair_epoch = kNotPairPrimary;  // of that point, as in RestorePoint
    bool is_last = false;                       // an operator has closed the generation
    // From copy_for_successor(), so that the loss of one manifest loses nothing. It may be empty.
    BufferSlice copy_of_previous = {};
    // The last point of the earlier generations, so that the loss of their ends shows. 0: unknown.
    std::int64_t earlier_point_ms = 0;
    // The link could take no point from then until this one. 0: this point is on schedule.
    std::int64_t outage_since_ms = 0;
    std::string stale_groups_cause = {};  // of the point, as in RestorePoint
    // The source was still as the last point has it at this time. 0: unknown.
    std::int64_t current_as_of_ms = 0;
    std::int64_t keep_ms = 0;      // the link's `keep`; 0 if it is not known
    std::int64_t interval_ms = 0;  // the same for its `interval`
    static void fields(auto& io, auto& m) {
        io.field("Previous", m.previous, kafka::Since{0});
        io.field("SourceClusterId", m.source_cluster_id, kafka::Since{0});
        io.field("BeganMs", m.began_ms, kafka::Since{0});
        io.field("FirstPointMs", m.first_point_ms, kafka::Since{0});
        io.field("LastPointMs", m.last_point_ms, kafka::Since{0});
        io.field("Sections", m.sections, kafka::Since{0});
        io.field("Cursors", m.cursors, kafka::Since{0});
        io.field("HasPoint", m.has_point, kafka::Since{0});
        io.field("Point", m.point, kafka::Since{0});
        io.field("PairEpoch", m.pair_epoch, kafka::Since{0}, kafka::Tagged{0});
        io.field("IsLast", m.is_last, kafka::Since{0}, kafka::Tagged{1});
        io.field("CopyOfPrevious", m.copy_of_previous, kafka::Since{0}, kafka::Tagged{2});
        io.field("EarlierPointMs", m.earlier_point_ms, kafka::Since{0}, kafka::Tagged{3});
        io.field("OutageSinceMs", m.outage_since_ms, kafka::Since{0}, kafka::Tagged{4});
        io.field("StaleGroupsCause", m.stale_groups_cause, kafka::Since{0}, kafka::Tagged{5});
        io.field("CurrentAsOfMs", m.current_as_of_ms, kafka::Since{0}, kafka::Tagged{6});
        io.field("KeepMs", m.keep_ms, kafka::Since{0}, kafka::Tagged{7});
        io.field("IntervalMs", m.interval_ms, kafka::Since{0}, kafka::Tagged{8});
    }
    friend bool operator==(const Manifest&, const Manifest&) = default;
};

// Identifies the batches of a run, in whatever packs they are stored.
[[nodiscard]] std::int64_t hash_of_run(ByteView batches);

// Encodes what a restore needs of the manifest.
[[nodiscard]] BufferSlice copy_for_successor(Manifest manifest);

// "log/00000001/000000000042", and the prefix of a generation's packs: "data/00000001/".
[[nodiscard]] std::string manifest_key(std::int64_t generation, std::int64_t number);
[[nodiscard]] std::string packs_prefix(std::int64_t generation);
// This object says that the generations before this one were deleted on purpose.
[[nodiscard]] std::string expiry_mark_key(std::int64_t generation);
// The place of a section's envelope: "PACK@POSITION".
[[nodiscard]] std::string section_place(const SectionEntry& entry);

}  // namespace sealane::backup
