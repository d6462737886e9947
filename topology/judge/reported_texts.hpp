#pragma once
// The only place that reads meaning from the texts of mirrors and brokers. A code decides where
// there is one; versions up to 0.3.0 send none. Their command lines still match these phrases, so
// the senders must keep them.

#include "common/base/error_code.hpp"
#include "common/base/own_topics.hpp"
#include "common/kafka/messages/broker_conditions.hpp"
#include "common/kafka/messages/cluster.hpp"
#include "common/kafka/messages/mirror_restore.hpp"
#include "common/kafka/messages/pair.hpp"
#include "common/kafka/messages/pair_witness.hpp"
#include "common/kafka/records/link_report_codes.hpp"
#include "topology/judge/catalogue.hpp"

#include <charconv>

namespace sealane::topology {

// The finding for a mirror's verdict and cause.
[[nodiscard]] inline FindingKind kind_of_report(
    LinkHealth verdict, std::string_view code, std::string_view cause
) {
    const bool is_truncated = code.empty() ? cause.contains("SOURCE_TRUNCATED")
                                           : code == kafka::report_code::kSourceTruncated;
    switch (verdict) {
        case LinkHealth::kBroken:
            return is_truncated ? FindingKind::kSourceTruncated : FindingKind::kLinkBroken;
        case LinkHealth::kStarting:
            return FindingKind::kMirrorStarting;
        case LinkHealth::kOk:
            return FindingKind::kNote;
        case LinkHealth::kLagging:
            return FindingKind::kLagging;
        case LinkHealth::kStalled:
            return FindingKind::kLinkStalled;
        case LinkHealth::kPaused:
            return FindingKind::kPaused;
        case LinkHealth::kPromoted:
            return FindingKind::kPromoted;
        case LinkHealth::kSourceLost:
            return FindingKind::kSourceLost;
        case LinkHealth::kTargetLost:
            return FindingKind::kTargetLost;
        case LinkHealth::kStandby:
            return FindingKind::kMirrorStandby;
        case LinkHealth::kUnreachable:
            break;
    }
    return FindingKind::kCheckFailed;
}

[[nodiscard]] inline kafka::LinkWarningCode code_of_released_warning(std::string_view text) {
    if (text.starts_with("TLS at the mirror of domain "))
        return {std::string(kafka::report_code::kTlsFiles)};
    kafka::LinkWarningCode found;
    if (const auto head = text.substr(0, text.find(':')); !head.contains(' ')) found.topic = head;
    if (text.contains("the source has no topic")) found.code = kafka::report_code::kTopicDeleted;
    return found;
}

// The target topic of a mirror's warning that equal keys do not meet, which has no code of its own.
// It is empty for any other warning.
[[nodiscard]] inline std::string topic_with_split_keys(std::string_view warning) {
    if (!warning.contains("equal keys from writers with different counts do not meet")) return "";
    const std::string_view head = warning.substr(0, warning.find(" has "));
    return std::string(head.substr(head.rfind(' ') + 1));
}

// The offset at which the finding says that this partition has stopped. Only the suggested command
// at the end of the text has the partition and the offset.
[[nodiscard]] inline std::optional<Offset> undecodable_offset_in(
    const kafka::LinkFinding& finding, const TopicPartition& source
) {
    const std::string flags =
        " --partition=" + std::to_string(source.partition.value) + " --offset=";
    const std::string& text = finding.text;
    const std::size_t at = text.rfind(flags);
    if (finding.code != "RECORD_UNDECODABLE" || finding.topic != source.topic ||
        at == std::string::npos)
        return std::nullopt;
    std::int64_t offset = 0;
    const auto read =
        std::from_chars(text.data() + at + flags.size(), text.data() + text.size(), offset);
    return read.ec == std::errc() ? std::optional(Offset(offset)) : std::nullopt;
}

using Impairment = kafka::PairHealth::Cause;

[[nodiscard]] inline Impairment impairment_in(const kafka::PairHealth& health) {
    if (health.cause != 0) return static_cast<Impairment>(health.cause);
    const std::string& text = health.impairment;
    if (text.contains("stalled disk") || text.contains("log offline"))
        return Impairment::kFailedDisk;
    return text.contains("has a full disk") ? Impairment::kFullDisk : Impairment::kOther;
}

[[nodiscard]] inline bool names_offline_log(const kafka::StandbyReport& report) {
    // A mirror relays every error of a released peer as kInvalidRequest.
    if (report.rejoin_error != ErrorCode::kNone &&
        report.rejoin_error != ErrorCode::kInvalidRequest)
        return report.rejoin_error == ErrorCode::kKafkaStorageError;
    return report.rejoin_problem.contains(name_of(ErrorCode::kKafkaStorageError));
}

// For a broker's condition that may be about another node.
[[nodiscard]] bool is_about_node(const auto& condition, BrokerId node) {
    if (condition.node != kNoBroker) return condition.node == node;
    return condition.message.starts_with(kafka::condition::about(node));
}

[[nodiscard]] inline bool is_about_audit_log(
    const kafka::DescribeLogDirsResponse::Condition& set_aside
) {
    return set_aside.directory.empty() ? set_aside.message.contains(kAuditTopic)
                                       : set_aside.directory.starts_with(kAuditTopic);
}

// No version sends a code for the next two facts. No status depends on them.

// The details of the audit event `pair.sync` begin with the name of the phase.
[[nodiscard]] inline bool records_in_sync(std::string_view details) {
    return details.starts_with("in sync");
}

// Kafka's protocol gives every refused setting the same error code.
[[nodiscard]] inline bool refuses_restore_mark(const Error& error) {
    return error.code() == ErrorCode::kPolicyViolation &&
           error.detail().contains(kafka::kUnfinishedRestore);
}

}  // namespace sealane::topology
