#include "broker/replication/replica_condition_reasons.hpp"

#include "common/base/text.hpp"

#include <utility>

namespace sealane::broker {

SetAsideReason reason_for_retired_log(
    const TopicPartition& id, const RetiredLog& log, std::string_view damage
) {
    constexpr std::string_view kMayHaveMore = "may have records that its leader lacks";
    constexpr std::string_view kIsCopied = "is copied anew from its leader";
    const std::string name = id.to_string();
    const auto log_which = [&](std::string_view clause) {
        std::string text = concat("a damaged or outdated log of ", name, ", which ", clause);
        // This log is intact, so the cause tells the operator what to look for in it.
        if (log.fault == ReplicaFault::kOutdated) text += concat(": ", damage);
        return text;
    };
    switch (judge_retired_log(log)) {
        case RetirementReason::kRevertedRetention:
            return {
                SetAsideKind::kLost,
                "a log of " + name +
                    " with records that its leader may have deleted under a reverted retention"
            };
        case RetirementReason::kContradiction:
            return {
                SetAsideKind::kLost,
                "a log of " + name +
                    " whose committed records are intact but differ from its leader's; either may "
                    "be wrong"
            };
        case RetirementReason::kOverruled:
            return {SetAsideKind::kLost, log_which("an unclean election passed over")};
        case RetirementReason::kLostElection:
            return {SetAsideKind::kLost, log_which(kMayHaveMore)};
        case RetirementReason::kMissedElection:
            return {SetAsideKind::kDiverged, log_which(kMayHaveMore)};
        case RetirementReason::kSuspectEpochs:
            return {SetAsideKind::kDiverged, log_which(kIsCopied)};
        case RetirementReason::kReplacedDirectory:
            return {
                SetAsideKind::kDiverged,
                concat(
                    "a directory that was put in the place of ", name, ", and that ", kMayHaveMore
                )
            };
        case RetirementReason::kRedundant:
            return {SetAsideKind::kDamaged, log_which(kIsCopied)};
    }
    std::unreachable();
}

SetAsideReason reason_for_retired_tail(const TopicPartition& id, const RetiredTail& records) {
    const bool was_committed = records.first < records.committed;
    const bool was_forced = is_overruled(records.tail);
    std::string text = concat("offsets ", records.first.value, " to ", records.end.value - 1);
    text += " of " + id.to_string() + ", which its leader lacks";
    if (was_forced) text += " after an unclean election";
    text += was_committed
                ? concat(" (committed up to offset ", records.committed.value - 1, " at least)")
                : " (it is not known whether they were acknowledged)";
    if (records.copied_from < records.first) {
        text += concat(
            "; they end transactions that may now have the opposite outcome, so the copy begins at "
            "offset ",
            records.copied_from.value
        );
    }
    return {was_committed || was_forced ? SetAsideKind::kLost : SetAsideKind::kDiverged, text};
}

SetAsideReason reason_for_torn_write(const TopicPartition& id) {
    return {SetAsideKind::kDamaged, "batches of " + id.to_string() + " that followed a torn write"};
}

SetAsideReason reason_for_unfinished_copy(const TopicPartition& id) {
    return {SetAsideKind::kDamaged, "an unfinished copy of " + id.to_string()};
}

bool is_known_loss(const SetAsideReason& reason) {
    return reason.kind == SetAsideKind::kLost;
}

}  // namespace sealane::broker
