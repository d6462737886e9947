#pragma once
// The hosts of the file and of the applied revision, as they are now.

#include "topology/deploy/revisions/applied_store.hpp"

namespace sealane::topology {

struct HostSurvey {
    // Those of the file, followed by the retired ones that are still configured or do not answer.
    std::vector<PlannedProcess> processes;
    AppliedCopies copies;
    AppliedTopology file;
    AppliedTopology departed;
};

// Changes nothing. The `forgotten` hosts have left the file and will never answer again.
[[nodiscard]] runtime::Task<Result<HostSurvey>> survey_hosts(
    OperationContext context,
    const Topology& topology,
    ProgressSink& progress,
    std::set<std::string> forgotten = {}
);

// The departures that remain when all steps have run, except those of the `unfinished` clusters.
[[nodiscard]] AppliedTopology remaining_departures(
    const HostSurvey& survey, const std::set<std::string>& unfinished
);

}  // namespace sealane::topology
