#pragma once
// The only place where the status reads meaning from the texts of mirrors and brokers, which send
// no codes for these facts.

#include "common/base/error_code.hpp"
#include "topology/judge/catalogue.hpp"

namespace sealane::topology {

// The finding for a mirror's verdict and cause.
[[nodiscard]] inline FindingKind kind_of_report(LinkHealth verdict, std::string_view cause) {
    switch (verdict) {
        case LinkHealth::kBroken:
            return cause.contains("SOURCE_TRUNCATED") ? FindingKind::kSourceTruncated
                                                      : FindingKind::kLinkBroken;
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

enum class Impairment : std::uint8_t { kFailedDisk, kFullDisk, kOther };

[[nodiscard]] inline Impairment impairment_in(std::string_view text) {
    if (text.contains("stalled disk") || text.contains("log offline"))
        return Impairment::kFailedDisk;
    return text.contains("has a full disk") ? Impairment::kFullDisk : Impairment::kOther;
}

[[nodiscard]] inline bool names_offline_log(std::string_view rejoin_problem) {
    return rejoin_problem.contains(name_of(ErrorCode::kKafkaStorageError));
}

}  // namespace sealane::topology
