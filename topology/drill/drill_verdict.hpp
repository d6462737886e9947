#pragma once
// The verdict of each attempt at a drill, also of one that never started or did not end.

#include "common/audit/audit_event.hpp"
#include "topology/drill/drill_journal.hpp"
#include "topology/drill/drill_state.hpp"
#include "topology/links/cluster_pool.hpp"

#include <boost/json/value.hpp>

namespace sealane::topology {

// Ends the kind of a far standby's drill, whose verdict must not replace that of a near one.
inline constexpr std::string_view kFarDrillSuffix = "-far";

inline constexpr const char* kDrillNotStarted = "not started";
// The checks of a rehearsal have found that a failover would not work, so it moved no probes.
inline constexpr const char* kDrillChecksFailed = "checks failed";

[[nodiscard]] inline bool ends_before_probes(std::string_view verdict) {
    return verdict == kDrillNotStarted || verdict == kDrillChecksFailed;
}

[[nodiscard]] std::string verdict_key(const std::string& drill);
[[nodiscard]] std::string copied_verdict_key(const std::string& drill);
[[nodiscard]] audit::DrillVerdict drill_verdict(
    const DrillPlan& plan, std::string verdict, std::string reason, WallTime now
);
// For a drill that has ended or was aborted.
[[nodiscard]] audit::DrillVerdict final_verdict(const DrillResult& result, WallTime now);

// Stores the verdict in both clusters, and fails only if neither takes it.
[[nodiscard]] runtime::Task<Status> record_attempt(
    ClusterPool& pool, DrillPlan plan, audit::DrillVerdict verdict
);

// Returns an empty text if there is none. Earlier versions stored "objectives met" beside failed
// checks.
[[nodiscard]] std::string verdict_of_report(const boost::json::value& report);

}  // namespace sealane::topology
