#pragma once
// The plan of a restore, as text and as JSON.

#include "common/backup/restore_target.hpp"
#include "topology/cli/cluster_session.hpp"

#include <boost/json/object.hpp>

namespace sealane::topology {

// One sentence for each thing that the point lacks.
[[nodiscard]] std::vector<std::string> losses_of(const backup::RestorePlan& plan);
[[nodiscard]] std::string losses_text(const backup::RestorePlan& plan);
[[nodiscard]] std::string differences_text(const backup::RestoreDifferences& differences);

[[nodiscard]] std::string restore_plan_text(
    const ClusterSession& session,
    const backup::RestorePlan& plan,
    const backup::RestoreTarget& target
);
[[nodiscard]] boost::json::object restore_plan_json(
    const backup::RestorePlan& plan,
    const backup::RestoreTarget& target,
    const backup::RestoreDifferences& differences
);

}  // namespace sealane::topology
