#pragma once
// Fails a replica link over to its target. plan_failover() finds out whether the source is lost and
// what is lost with it; run_failover() promotes the target and fences the source. Both may be rerun
// after an interruption at any point.

#include "common/failover/loss.hpp"
#include "common/kafka/messages/mirror.hpp"
#include "topology/recovery/abandon_target.hpp"
#include "topology/recovery/failover_cost.hpp"

namespace sealane::topology {

struct FailoverPlan {
    Link link;
    FailoverOptions options;
    // The source had taken over from the target, which has not rejoined: the source is abandoned.
    std::optional<AbandonPlan> abandon;
    bool promotes = false;  // the link replicates topics, which become writable at the target
    bool is_fenced_by_hand = false;  // the source is Kafka with `fence: manual`
    bool has_begun = false;          // an earlier run has ordered the promotion
    bool was_primary = false;        // and the target has opened its topics since
    // Of a promotion that has not begun.
    std::optional<FailoverLoss> loss;
    failover::LossVerdict verdict;       // if the link has synchronous topics
    std::vector<std::string> following;  // aggregate links that resume at the new primary
    std::string source_text;             // "korea does not answer"
    std::string dropped_copy;            // as dropped_copy_advice() words it
    std::string obstacle;                // why it would not finish now; empty if it would
    std::int32_t expected_epoch = -1;    // the link's epoch for which the order holds; -1: any

    // Whether running it gives up records, so that an operator should confirm it.
    [[nodiscard]] bool loses_records() const { return loss || (abandon && !abandon->is_done); }
};

struct FailoverOutcome {
    std::optional<kafka::AlterMirrorLinkResponse> promoted;  // nothing: the plan only abandons
    FenceOutcome source;
    // Records that only the source has, counted after it was fenced.
    std::optional<LossCount> left_behind;
    failover::LossVerdict verdict;  // if the link has synchronous topics
    // The plan lost nothing, but the primary left sync while the failover waited for the witness.
    bool is_worse_than_planned = false;
};

// Refuses with kInvalidRequest or kPolicyViolation, and says what to run instead. A source that the
// pool knows to be silent is not asked again.
[[nodiscard]] runtime::Task<Result<FailoverPlan>> plan_failover(
    ClusterPool& pool, const Link& link, FailoverOptions options, Instant deadline
);
// The same by the link's name. To abandon a target, the reverse link need not be in the topology.
[[nodiscard]] runtime::Task<Result<FailoverPlan>> plan_named_failover(
    ClusterPool& pool, std::string name, FailoverOptions options, Instant deadline
);
// Takes up to the link's lease longer than `deadline`.
[[nodiscard]] runtime::Task<Result<FailoverOutcome>> run_failover(
    ClusterPool& pool, const FailoverPlan& plan, Instant deadline
);

}  // namespace sealane::topology
