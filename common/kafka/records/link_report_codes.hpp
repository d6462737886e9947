#pragma once
// The codes that a mirror sends beside the texts of a link's status. Codes are stable, and texts
// are not.

#include "common/kafka/codec/field_spec.hpp"

#include <string>
#include <string_view>

namespace sealane::kafka {

namespace report_code {
inline constexpr std::string_view kOther = "OTHER";
inline constexpr std::string_view kSourceTruncated = "SOURCE_TRUNCATED";
inline constexpr std::string_view kTopicDeleted = "TOPIC_DELETED";
inline constexpr std::string_view kTopicRecreated = "TOPIC_RECREATED";
inline constexpr std::string_view kTlsFiles = "TLS_FILES";
inline constexpr std::string_view kSourceCertificate = "SOURCE_CERTIFICATE";
// Copies have another replication factor than the primary's topics. With the first code they have
// too few replicas although the target has enough brokers.
inline constexpr std::string_view kTooFewReplicas = "TOO_FEW_REPLICAS";
inline constexpr std::string_view kReplicasDiffer = "REPLICAS_DIFFER";
// A standby of the link's source cannot be read. The warning has that cluster in place of a topic.
inline constexpr std::string_view kStandbyUnreadable = "STANDBY_UNREADABLE";
// A finding has one of these codes, kOther, or the name of the cause that has stopped a topic.
inline constexpr std::string_view kSourceSilent = "SOURCE_SILENT";
inline constexpr std::string_view kTargetSilent = "TARGET_SILENT";
inline constexpr std::string_view kBadAddress = "BAD_ADDRESS";
inline constexpr std::string_view kNoSession = "NO_SESSION";
inline constexpr std::string_view kNoTopics = "NO_TOPICS";
inline constexpr std::string_view kTopicBlocked = "TOPIC_BLOCKED";
inline constexpr std::string_view kTopicFailing = "TOPIC_FAILING";
inline constexpr std::string_view kSettingNotApplied = "SETTING_NOT_APPLIED";
inline constexpr std::string_view kNoProgress = "NO_PROGRESS";
inline constexpr std::string_view kGroupNotReplicated = "GROUP_NOT_REPLICATED";
inline constexpr std::string_view kAclsNotReplicated = "ACLS_NOT_REPLICATED";
inline constexpr std::string_view kSchemaMismatch = "SCHEMA_MISMATCH";
inline constexpr std::string_view kSourceWithholds = "SOURCE_WITHHOLDS";
inline constexpr std::string_view kStandbyNotFenced = "STANDBY_NOT_FENCED";
inline constexpr std::string_view kAwaitsRejoin = "AWAITS_REJOIN";
inline constexpr std::string_view kAwaitsRefill = "AWAITS_REFILL";
inline constexpr std::string_view kThrottled = "THROTTLED";
}  // namespace report_code

struct LinkWarningCode {
    std::string code = std::string(report_code::kOther);
    std::string topic = {};  // empty unless the warning is about one source topic
    static void fields(auto& io, auto& m) {
        io.field("Code", m.code, Since{0});
        io.field("Topic", m.topic, Since{0});
    }
    friend bool operator==(const LinkWarningCode&, const LinkWarningCode&) = default;
};

// One reason for a link's verdict.
struct LinkFinding {
    std::string code;
    std::string verdict;  // that this finding alone would give the link; OK for a note
    std::string topic;    // empty unless the finding is about one source topic
    std::string text;
    static void fields(auto& io, auto& m) {
        io.field("Code", m.code, Since{0});
        io.field("Verdict", m.verdict, Since{0});
        io.field("Topic", m.topic, Since{0});
        io.field("Text", m.text, Since{0});
    }
    friend bool operator==(const LinkFinding&, const LinkFinding&) = default;
};

}  // namespace sealane::kafka
