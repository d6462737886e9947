#pragma once
// A drill of moving a replica link to its standby: probes run, the primary is lost or hands over,
// the standby takes over, writers and readers move, and everything is counted. Each phase is noted
// in the standby before it begins, so a drill goes on when it is run again after the tool ended.

#include "topology/drill/drill_state.hpp"
#include "topology/links/cluster_pool.hpp"
#include "topology/links/pair_access.hpp"

#include <functional>

namespace sealane::topology {

// What the drill does to the outside; the caller knows how.
struct DrillHooks {
    // Ends the primary, or has somebody end it; what was done, in words. May be called again after
    // the tool ended, when that is done already. Only for failovers that move everything.
    std::function<runtime::Task<Result<std::string>>()> lose_primary;
    std::function<void(std::string)> tell;  // progress in words
    std::function<bool()> interrupted;
    PairLogin login;  // of the probes
};

// `state`: a new one has a plan only. Both clusters are reached as their operator. A run that
// another command dismisses may stop `pool`.
[[nodiscard]] runtime::Task<Result<DrillResult>> run_drill(
    ClusterPool& pool, const Link& link, DrillResult state, DrillHooks hooks
);

// The error of a drill that cannot be resumed, because the link has another authority epoch.
inline constexpr ErrorCode kPrimaryHasMoved = ErrorCode::kFencedStateEpoch;

// The error of a run that has done nothing, because another one began at the same time.
inline constexpr ErrorCode kOtherDrillRuns = ErrorCode::kLocked;

// The error of a run that has ended because another command has aborted or resumed its drill.
inline constexpr ErrorCode kDrillWasDismissed = ErrorCode::kFencedInstanceId;
// Call it after noting `state`. Of simultaneous runs, only the first in the standby's journal
// passes.
[[nodiscard]] runtime::Task<Status> check_first_run(
    client::ClusterClient& standby, const DrillResult& state, Instant deadline
);

// The newest drill of the link that has not ended, with its probes, as the standby has it.
[[nodiscard]] runtime::Task<Result<std::optional<DrillResult>>> find_open_drill(
    client::ClusterClient& standby, std::string link, Instant deadline
);

struct AbortedDrill {
    std::string text;          // it names the primary
    bool writes_wait = false;  // the primary is not seen to acknowledge writes
};
// Gives up the link's open drill: aborts a switchover whose target has not opened, finishes any
// other, and closes the drill. A run that is still alive can order nothing afterwards.
[[nodiscard]] runtime::Task<Result<AbortedDrill>> abort_drill(
    ClusterPool& pool, const Link& link, std::string drill, Instant deadline
);

// A drill that resumes after the primary was lost had no records in flight that it could count.
[[nodiscard]] bool has_missed_the_fault(const DrillResult& result);

// Objectives that the findings missed, in words; empty: all met, nothing lost or out of order.
[[nodiscard]] std::vector<std::string> missed_objectives(const DrillResult& result);

}  // namespace sealane::topology
