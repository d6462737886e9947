#pragma once
// Abandons the target of a replica link that was lost after it had taken over and before the source
// had rejoined. The source becomes the primary again, with the records that it had when it was
// fenced.

#include "topology/judge/next_step.hpp"
#include "topology/recovery/fence.hpp"

namespace sealane::topology {

struct AbandonPlan {
    Link link;             // whose target is abandoned
    bool is_done = false;  // the source is the primary already
    bool target_is_lost = false;
    bool target_has_forgotten = false;  // it runs, with disks from before its takeover or none
    // The source is not fenced, but the lost target may have taken over in this authority epoch
    // while the source was away. 0: there is no such epoch that the source could pass.
    std::int32_t unheard_epoch = 0;
    // Records of the source that the target never got, which count again. Nothing: not known.
    std::optional<std::int64_t> records_kept;
};

// Changes nothing, except that it fences a source that has not heard of the takeover. Refuses with
// kInvalidRequest or kPolicyViolation, and says what to run instead.
[[nodiscard]] runtime::Task<Result<AbandonPlan>> plan_abandon_target(
    ClusterPool& pool, const Link& link, FailoverOptions options, Instant deadline
);
// Whether the link's target has been the standby of the source since the source last took over.
[[nodiscard]] runtime::Task<bool> target_has_followed(
    ClusterPool& pool, const Link& link, Instant deadline
);
// Returns whether the abandoned target is fenced.
[[nodiscard]] runtime::Task<Result<FenceOutcome>> run_abandon_target(
    ClusterPool& pool, const AbandonPlan& plan, Instant deadline
);

// The replica link whose reverse would have this default name; null if there is none.
[[nodiscard]] const Link* reversed_link(const Topology& topology, const std::string& name);

}  // namespace sealane::topology
