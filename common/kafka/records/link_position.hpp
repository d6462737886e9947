#pragma once
// What a link has carried into a cluster that cannot keep its offset map (Apache Kafka): records of
// one compacted topic per link. A position is committed together with the data, or announces the
// data as its intent. A record's key and value begin with int16 version 0; the rest is a
// LinkPositionKey and a LinkPosition, or a LinkOwner where the key's origin is empty.

#include "common/kafka/messages/mirror_types.hpp"
#include "common/kafka/records/record.hpp"

#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace sealane::kafka {

// `count` consecutive records lie from `source` on in the source and from `target` on here.
struct CarriedRange {
    Offset source{};
    Offset target{};
    std::int64_t count = 0;
    static void fields(auto& io, auto& m) {
        io.field("Source", m.source, Since{0});
        io.field("Target", m.target, Since{0});
        io.field("Count", m.count, Since{0});
    }
    friend bool operator==(const CarriedRange&, const CarriedRange&) = default;
};

// Identifies a replicated batch in the source's log. A source that was restored from a snapshot
// repeats offsets and leader epochs, and so does a recreated topic without an ID.
struct SourceMark {
    Offset offset = kNoOffset;  // its first one
    // An aggregate's copy has another header, so its mark has the other two fields instead of
    // `crc`. -1 means unknown.
    std::int64_t crc = 0;
    std::int64_t records_crc = -1;
    std::int64_t max_timestamp = -1;
    static void fields(auto& io, auto& m) {
        io.field("Offset", m.offset, Since{0});
        io.field("Crc", m.crc, Since{0});
        io.field("RecordsCrc", m.records_crc, Since{0}, Tagged{0});
        io.field("MaxTimestamp", m.max_timestamp, Since{0}, Tagged{1});
    }
    friend bool operator==(const SourceMark&, const SourceMark&) = default;
};

// Identifies the link's last batch in the target's log. Compaction and recompression change none of
// these fields.
struct TargetMark {
    Offset last_offset = kNoOffset;
    ProducerId producer = kNoProducerId;
    ProducerEpoch epoch = kNoProducerEpoch;
    std::int32_t next_sequence = 0;
    static void fields(auto& io, auto& m) {
        io.field("LastOffset", m.last_offset, Since{0});
        io.field("Producer", m.producer, Since{0});
        io.field("Epoch", m.epoch, Since{0});
        io.field("NextSequence", m.next_sequence, Since{0});
    }
    friend bool operator==(const TargetMark&, const TargetMark&) = default;
};

// Records that a mirror is about to write outside a transaction.
struct WriteIntent {
    ProducerId producer = kNoProducerId;
    ProducerEpoch epoch = kNoProducerEpoch;
    std::int32_t sequence = 0;         // of the first record
    std::int32_t worker = 0;           // whose transactional ID has the producer; 0: the leader's
    Offset from{};                     // the target has none of the records before this offset
    std::vector<CarriedRange> ranges;  // `target` counts the records from 0
    // The position after the last record.
    Offset next{};
    LeaderEpoch last_epoch = kNoLeaderEpoch;
    SourceMark mark;
    [[nodiscard]] bool is_open() const { return !ranges.empty(); }
    static void fields(auto& io, auto& m) {
        io.field("Producer", m.producer, Since{0});
        io.field("Epoch", m.epoch, Since{0});
        io.field("Sequence", m.sequence, Since{0});
        io.field("Worker", m.worker, Since{0});
        io.field("From", m.from, Since{0});
        io.field("Ranges", m.ranges, Since{0});
        io.field("Next", m.next, Since{0});
        io.field("LastEpoch", m.last_epoch, Since{0});
        io.field("Mark", m.mark, Since{0});
    }
    friend bool operator==(const WriteIntent&, const WriteIntent&) = default;
};

struct LinkPositionKey {
    static constexpr MessageSchema kSchema{
        "LinkPositionKey", MessageKind::kData, 0x5EA2, {0, 0}, 0
    };
    MirrorOrigin origin;
    static void fields(auto& io, auto& m) { io.field("Origin", m.origin, Since{0}); }
};

// How far one source partition is, and where some of it lies: every range is exact, and between
// two of them the later one's beginning is unknown (offset_ranges.hpp keeps them few).
struct LinkPosition {
    static constexpr MessageSchema kSchema{"LinkPosition", MessageKind::kData, 0x5EA3, {0, 0}, 0};
    std::string target_topic;
    Uuid target_topic_id;  // a topic made anew has nothing of it
    Offset next{};         // source offset to continue from
    LeaderEpoch last_epoch = kNoLeaderEpoch;
    std::vector<CarriedRange> ranges;  // ascending
    Offset others = kNoOffset;         // the first record of somebody else behind the link's first
    SourceMark mark;                   // one of the last batches replicated
    // A replica link: below this source offset, one cluster keeps a tail that the other lacks.
    Offset equal_from = kNoOffset;
    TargetMark written;
    bool has_lost_tail = false;  // stored because retention and compaction erase the evidence
    WriteIntent intent = {};
    bool is_in_doubt = false;  // the target may have had records of an intent after `next`
    bool ends_without_marker = false;
    std::int64_t intended_at_ms = -1;  // when the last intent was committed
    static void fields(auto& io, auto& m) {
        io.field("TargetTopic", m.target_topic, Since{0});
        io.field("TargetTopicId", m.target_topic_id, Since{0});
        io.field("Next", m.next, Since{0});
        io.field("LastEpoch", m.last_epoch, Since{0});
        io.field("Ranges", m.ranges, Since{0});
        io.field("Others", m.others, Since{0}, Tagged{0});
        io.field("Mark", m.mark, Since{0}, Tagged{1});
        io.field("EqualFrom", m.equal_from, Since{0}, Tagged{2});
        io.field("Written", m.written, Since{0}, Tagged{3});
        io.field("HasLostTail", m.has_lost_tail, Since{0}, Tagged{4});
        io.field("Intent", m.intent, Since{0}, Tagged{5});
        io.field("IsInDoubt", m.is_in_doubt, Since{0}, Tagged{6});
        io.field("EndsWithoutMarker", m.ends_without_marker, Since{0}, Tagged{7});
        io.field("IntendedAtMs", m.intended_at_ms, Since{0}, Tagged{8});
    }
    friend bool operator==(const LinkPosition&, const LinkPosition&) = default;
};

// Which running mirror fills the link: the last one to say so.
struct LinkOwner {
    static constexpr MessageSchema kSchema{"LinkOwner", MessageKind::kData, 0x5EA4, {0, 0}, 0};
    Uuid instance;          // drawn when the process starts
    std::int64_t turn = 0;  // grows each time the instance begins anew
    // How many transactional IDs the link has ever given to the workers of its leading mirror.
    std::int32_t workers = 0;
    bool reads_intents = false;  // workers write none for a leader of 0.4.0
    static void fields(auto& io, auto& m) {
        io.field("Instance", m.instance, Since{0});
        io.field("Turn", m.turn, Since{0});
        io.field("Workers", m.workers, Since{0}, Tagged{0});
        io.field("ReadsIntents", m.reads_intents, Since{0}, Tagged{1});
    }
    friend bool operator==(const LinkOwner&, const LinkOwner&) = default;
};

// The state of one link as the records of its topic tell it, in their order.
struct LinkPositions {
    std::map<MirrorOrigin, LinkPosition> positions;
    LinkOwner owner;
    std::int32_t most_workers = 0;  // of all owners
    // kMalformed: no record of ours.
    [[nodiscard]] Status apply(const Record& record);
    // Of a source partition in one target topic; null when nothing of it was carried there.
    [[nodiscard]] const LinkPosition* position_of(
        const std::string& source_cluster,
        const TopicPartition& source,
        const std::string& target_topic
    ) const;
    // An empty position if nothing of the origin was replicated into the topic with that ID.
    [[nodiscard]] LinkPosition position_in(const MirrorOrigin& origin, const Uuid& target_id) const;
};

// Several mirrors of one link are the members of a group with the name of its topic. The leader
// assigns each one of these words.
inline constexpr std::string_view kMirrorCarries = "carries";
inline constexpr std::string_view kMirrorStandsBy = "stands by";

[[nodiscard]] Result<Record> position_record(
    const MirrorOrigin& origin, const LinkPosition& position, WallTime at
);
[[nodiscard]] Result<Record> owner_record(const LinkOwner& owner, WallTime at);

// The topic of a link's positions. Links have characters in their names that topics cannot have:
// each is written as `_` and two hexadecimal digits.
[[nodiscard]] std::string positions_topic_of(std::string_view link);

}  // namespace sealane::kafka
