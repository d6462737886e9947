#pragma once
// What is noted about a link at its target beside its positions: what people have ordered, which
// topics it began with, and which rights it has set there. Records of partition 1 of the link's
// topic (link_position.hpp), compacted; key and value begin with int16 version 0.

#include "common/kafka/messages/mirror_types.hpp"
#include "common/kafka/records/link_report_codes.hpp"
#include "common/kafka/records/record.hpp"

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace sealane::kafka {

inline constexpr PartitionId kLinkNotes{1};

// An access control entry; numbers as in Kafka's requests.
struct LinkRight {
    std::int8_t resource_type = 0;
    std::string resource_name;
    std::int8_t pattern_type = 0;
    std::string principal;
    std::string host;
    std::int8_t operation = 0;
    std::int8_t permission = 0;
    static void fields(auto& io, auto& m) {
        io.field("ResourceType", m.resource_type, Since{0});
        io.field("ResourceName", m.resource_name, Since{0});
        io.field("PatternType", m.pattern_type, Since{0});
        io.field("Principal", m.principal, Since{0});
        io.field("Host", m.host, Since{0});
        io.field("Operation", m.operation, Since{0});
        io.field("Permission", m.permission, Since{0});
    }
    friend auto operator<=>(const LinkRight&, const LinkRight&) = default;
};

struct LinkNoteKey {
    static constexpr MessageSchema kSchema{"LinkNoteKey", MessageKind::kData, 0x5EA5, {0, 0}, 0};
    // Readers pass over kinds that they do not know.
    enum Kind : std::int8_t {
        kOrder = 0,
        kBeginning = 1,
        kRight = 2,
        kSettings = 3,
        kReport = 4,
        kUsedSchema = 5,
        kCatchUp = 6,
        kRules = 16,
        kSkipOrder = 24,  // its value names the operator, without a version
        kResent = 25,
        // These three are in common/link/copy_notes.hpp.
        kUnaskedCompaction = 7,
        kKeyTranslation = 8,
        kTranslatedId = 9,
        kGap = 10  // its value is a line of the gap ledger, without a version
    };
    std::int8_t kind = kOrder;
    // Of kRight. Released versions also expect the topic of kSettings as its resource name.
    LinkRight right;
    std::string subject = {};  // distinguishes the notes of any later kind
    static void fields(auto& io, auto& m) {
        io.field("Kind", m.kind, Since{0});
        io.field("Right", m.right, Since{0});
        io.field("Subject", m.subject, Since{0}, Tagged{0});
    }
};

// The newest one holds. Only where the target keeps no links itself.
struct LinkOrder {
    static constexpr MessageSchema kSchema{"LinkOrder", MessageKind::kData, 0x5EA6, {0, 0}, 0};
    std::int8_t state = kLinkRunning;
    std::int32_t epoch = 0;  // rises with every change
    std::string by;          // who has ordered it, in words
    std::int64_t at_ms = -1;
    static void fields(auto& io, auto& m) {
        io.field("State", m.state, Since{0});
        io.field("Epoch", m.epoch, Since{0});
        io.field("By", m.by, Since{0});
        io.field("AtMs", m.at_ms, Since{0});
    }
    friend bool operator==(const LinkOrder&, const LinkOrder&) = default;
};

// What the source had when the link began. Written before any of it is carried, so that a mirror
// that is restarted meanwhile begins where it was to.
struct LinkBeginning {
    static constexpr MessageSchema kSchema{"LinkBeginning", MessageKind::kData, 0x5EA7, {0, 0}, 0};
    struct Topic {
        std::string name;
        Uuid id;
        std::vector<Offset> ends;  // of its partitions; -1: it was not known
        static void fields(auto& io, auto& m) {
            io.field("Name", m.name, Since{0});
            io.field("Id", m.id, Since{0});
            io.field("Ends", m.ends, Since{0});
        }
        friend bool operator==(const Topic&, const Topic&) = default;
    };
    std::vector<Topic> topics;
    static void fields(auto& io, auto& m) { io.field("Topics", m.topics, Since{0}); }
    friend bool operator==(const LinkBeginning&, const LinkBeginning&) = default;
};

struct LinkRightSet {
    static constexpr MessageSchema kSchema{"LinkRightSet", MessageKind::kData, 0x5EA8, {0, 0}, 0};
    std::int64_t at_ms = -1;
    static void fields(auto& io, auto& m) { io.field("AtMs", m.at_ms, Since{0}); }
};

// Of a source topic, as they were last passed on to an aggregate, which has others of its own: what
// is taken back at the source while no mirror runs is to be taken back there too.
struct LinkSettings {
    static constexpr MessageSchema kSchema{"LinkSettings", MessageKind::kData, 0x5EA9, {0, 0}, 0};
    struct Setting {
        std::string name;
        std::string value;
        static void fields(auto& io, auto& m) {
            io.field("Name", m.name, Since{0});
            io.field("Value", m.value, Since{0});
        }
        friend bool operator==(const Setting&, const Setting&) = default;
    };
    std::vector<Setting> settings;
    static void fields(auto& io, auto& m) { io.field("Settings", m.settings, Since{0}); }
    friend bool operator==(const LinkSettings&, const LinkSettings&) = default;
};

// What a mirror reports of a link. It serves this over HTTP, and also stores it at the target if
// other hosts cannot reach its admin address.
struct LinkReport {
    static constexpr MessageSchema kSchema{"LinkReport", MessageKind::kData, 0x5EAA, {0, 0}, 0};
    static constexpr std::int64_t kRepeatMs = 15'000;
    std::int64_t at_ms = -1;
    std::string verdict;
    std::string cause;
    std::vector<std::string> warnings;
    std::vector<std::string> missing_topics;
    // Both are empty from mirrors up to 0.3.0. Each warning has one code.
    std::string cause_code = {};
    std::vector<LinkWarningCode> warning_codes = {};
    // Mirrors up to 0.4.0 send none of the following. The worst finding comes first, and has the
    // link's verdict.
    std::vector<LinkFinding> findings = {};
    std::int32_t unlisted_findings = 0;
    bool connected = true;              // the link's two sides to each other
    std::int64_t bandwidth_limit = -1;  // bytes per second; 0 is no limit, and -1 is unknown
    bool throttled = false;
    std::string acl_trouble = {};
    std::int64_t line_rate = -1;    // bytes per second between the mirrors; -1 is unknown
    std::int64_t catch_up_ms = -1;  // until the backlog is replicated; -1 is unknown
    static void fields(auto& io, auto& m) {
        io.field("AtMs", m.at_ms, Since{0});
        io.field("Verdict", m.verdict, Since{0});
        io.field("Cause", m.cause, Since{0});
        io.field("Warnings", m.warnings, Since{0});
        io.field("MissingTopics", m.missing_topics, Since{0});
        io.field("CauseCode", m.cause_code, Since{0}, Tagged{0});
        io.field("WarningCodes", m.warning_codes, Since{0}, Tagged{1});
        io.field("Findings", m.findings, Since{0}, Tagged{2});
        io.field("UnlistedFindings", m.unlisted_findings, Since{0}, Tagged{3});
        io.field("Connected", m.connected, Since{0}, Tagged{4});
        io.field("BandwidthLimit", m.bandwidth_limit, Since{0}, Tagged{5});
        io.field("Throttled", m.throttled, Since{0}, Tagged{6});
        io.field("AclTrouble", m.acl_trouble, Since{0}, Tagged{7});
        io.field("LineRate", m.line_rate, Since{0}, Tagged{8});
        io.field("CatchUpMs", m.catch_up_ms, Since{0}, Tagged{9});
    }
};

// An ID of the target's schema registry that the link writes into the records of a target topic.
struct LinkUsedSchema {
    static constexpr MessageSchema kSchema{"LinkUsedSchema", MessageKind::kData, 0x5EAB, {0, 0}, 0};
    std::string topic;
    Uuid topic_id;
    std::string subject_prefix;
    std::int32_t id = 0;
    std::int64_t checksum = 0;  // of the schema and its references, as that registry returns them
    static void fields(auto& io, auto& m) {
        io.field("Topic", m.topic, Since{0});
        io.field("TopicId", m.topic_id, Since{0});
        io.field("SubjectPrefix", m.subject_prefix, Since{0});
        io.field("Id", m.id, Since{0});
        io.field("Checksum", m.checksum, Since{0});
    }
};

// The copy of a compacted source topic lacks no tombstone that was written before `at_ms`.
struct LinkCatchUp {
    static constexpr MessageSchema kSchema{"LinkCatchUp", MessageKind::kData, 0x5EAC, {0, 0}, 0};
    std::string topic;
    std::int32_t authority_epoch = 0;
    std::int64_t at_ms = -1;
    static void fields(auto& io, auto& m) {
        io.field("Topic", m.topic, Since{0});
        io.field("AuthorityEpoch", m.authority_epoch, Since{0});
        io.field("AtMs", m.at_ms, Since{0});
    }
};

// The record rules under which a source partition is replicated. A partition that never had any
// has no such note.
struct LinkRules {
    static constexpr MessageSchema kSchema{"LinkRules", MessageKind::kData, 0x5EC0, {0, 0}, 0};
    std::string digest = {};      // empty if the rules were removed
    std::string key_digest = {};  // empty if they leave keys unchanged
    Offset from{0};               // the source's records before this offset had other rules
    static void fields(auto& io, auto& m) {
        io.field("Digest", m.digest, Since{0});
        io.field("KeyDigest", m.key_digest, Since{0});
        io.field("From", m.from, Since{0});
    }
    friend bool operator==(const LinkRules&, const LinkRules&) = default;
};
[[nodiscard]] std::string rules_subject(
    const TopicPartition& source, const std::string& target_topic
);

// An operator's order to skip one source record that the record rules cannot decode. The mirror
// responds with an entry in the gap ledger, and the operator's command then removes the order.
[[nodiscard]] std::string skip_order_subject(const TopicPartition& source, Offset offset);
// Without `by`, the note removes the order.
[[nodiscard]] Result<Record> skip_order_note(
    const std::string& subject, const std::optional<std::string>& by, WallTime at
);

// Skipped source records that an operator has written to the target, in this note's transaction.
struct LinkResent {
    static constexpr MessageSchema kSchema{"LinkResent", MessageKind::kData, 0x5EC8, {0, 0}, 0};
    Uuid topic_id;
    PartitionId partition{};
    Offset from{};
    Offset to{};  // exclusive
    std::string by;
    static void fields(auto& io, auto& m) {
        io.field("TopicId", m.topic_id, Since{0});
        io.field("Partition", m.partition, Since{0});
        io.field("From", m.from, Since{0});
        io.field("To", m.to, Since{0});
        io.field("By", m.by, Since{0});
    }
};
[[nodiscard]] Result<Record> note_of(const LinkResent& resent, WallTime at);

// As the records tell it, in their order.
struct LinkNotes {
    LinkOrder order;
    std::optional<LinkBeginning> beginning;
    std::set<LinkRight> rights;                    // that the link has set at the target
    std::map<std::string, LinkSettings> settings;  // by source topic
    std::optional<LinkReport> report;
    std::map<std::string, std::map<std::int32_t, LinkUsedSchema>> schemas;  // by topic and ID
    std::map<std::string, LinkCatchUp> catch_ups;                           // by topic
    std::map<std::string, LinkRules> rules;                                 // by rules_subject()
    // kMalformed: no record of ours.
    [[nodiscard]] Status apply(const Record& record);
};

[[nodiscard]] Result<Record> note_of(const LinkOrder& order, WallTime at);
[[nodiscard]] Result<Record> note_of(const LinkBeginning& beginning, WallTime at);
[[nodiscard]] Result<Record> note_of(
    const std::string& source_topic, const LinkSettings& settings, WallTime at
);
[[nodiscard]] Result<Record> note_of(const LinkReport& report, WallTime at);
[[nodiscard]] Result<Record> note_of(const LinkUsedSchema& schema, WallTime at);
[[nodiscard]] Result<Record> note_of(const LinkCatchUp& catch_up, WallTime at);
[[nodiscard]] Result<Record> note_of(
    const std::string& subject, const LinkRules& rules, WallTime at
);
// Without `set` it is none of the link's any more.
[[nodiscard]] Result<Record> note_of(const LinkRight& right, bool set, WallTime at);

}  // namespace sealane::kafka
