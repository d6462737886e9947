#include "common/failover/loss.hpp"

#include "common/base/text.hpp"

namespace sealane::failover {

namespace {

std::string counted_noun(std::int64_t count, std::string_view noun) {
    return concat(count, " ", noun, count == 1 ? "" : "s");
}

std::optional<std::string> why_out_of_sync(const LossFacts& facts) {
    if (facts.primary && !facts.primary->in_sync) return facts.primary->reason;
    if (facts.was_waived) return "the link was waived";
    if (facts.record && !facts.record->in_sync) return facts.record->reason;
    // A standby lets a copy be deleted only after the primary has deleted the topic or left sync.
    // Only the primary can say which.
    if (!facts.primary && !facts.coverage.deleted_copy.empty())
        return "the standby has no copy of " + facts.coverage.deleted_copy;
    return std::nullopt;
}

// Returns an empty text if "in sync" proves that the standby has every acknowledged record.
std::string why_unproven(const LossFacts& facts) {
    const kafka::SyncCoverage& coverage = facts.coverage;
    if (coverage.synchronous_topics < 0)
        return "the standby has not reported which topics are synchronous, which earlier versions "
               "do not do";
    if (!coverage.weakness.empty()) return coverage.weakness;
    if (coverage.aborted_partitions > 0 && !facts.missing_records)
        return concat(
            "the failover aborted transactions of ordinary listeners in ",
            counted_noun(coverage.aborted_partitions, "partition"),
            ", which the old primary may have committed"
        );
    return {};
}

}  // namespace

LossVerdict judge_loss(const LossFacts& facts) {
    using Kind = LossVerdict::Kind;
    const auto out_of_sync = why_out_of_sync(facts);
    const auto verdict = [&](Kind kind, std::string reason) {
        const bool in_sync = facts.record && !out_of_sync && kind != Kind::kCounted;
        const bool unless_waived = !facts.is_witnessed && !facts.primary;
        return LossVerdict{kind, std::move(reason), in_sync, unless_waived, facts.coverage};
    };
    if (facts.missing_records > 0)
        return verdict(
            Kind::kCounted,
            concat(
                "the rejoin found ",
                counted_noun(*facts.missing_records, "committed record"),
                " that only the old primary had"
            )
        );
    if (out_of_sync) return verdict(Kind::kUnreplicated, *out_of_sync);
    if (!facts.record)
        return verdict(
            Kind::kUnknown,
            facts.is_witnessed ? "the witness's record cannot be read"
                               : "the standby's record cannot be read"
        );
    if (facts.coverage.synchronous_topics == 0 && facts.coverage.asynchronous_topics > 0)
        return verdict(Kind::kUnreplicated, "no topic matches the pair's `synchronous` patterns");
    const std::string doubt = why_unproven(facts);
    return verdict(doubt.empty() ? Kind::kNone : Kind::kUnknown, doubt);
}

LossFacts facts_of(const kafka::Takeover& takeover) {
    LossFacts facts;
    facts.record = SyncStatement{takeover.grant.in_sync, "it was not in sync"};
    if (takeover.was_alone && takeover.grant.in_sync)
        facts.record = SyncStatement{
            false,
            takeover.missing_records < 0
                ? "the old primary had continued alone, so records may be lost; the rejoin counts "
                  "them"
                : "the old primary had continued alone, and the rejoin has undone any changes of "
                  "topics that it made then"
        };
    facts.was_waived = takeover.was_waived;
    facts.coverage = takeover.coverage;
    if (takeover.missing_records >= 0) facts.missing_records = takeover.missing_records;
    return facts;
}

std::string LossVerdict::scope_text() const {
    const std::int64_t count = coverage.synchronous_topics;
    if (coverage.is_complete) return " (" + counted_noun(count, "topic") + ")";
    return concat(
        " in the synchronous topics (", count, " of ", count + coverage.asynchronous_topics, ")"
    );
}

}  // namespace sealane::failover
