#pragma once
// The reports of drills on the operator's disk.

#include "topology/drill/drill_state.hpp"

namespace sealane::topology {

// report.html and report.json.
[[nodiscard]] Status write_report(const std::string& directory, const DrillResult& result);
// Where reports of drills outside the demo lie.
[[nodiscard]] std::string drills_home();

}  // namespace sealane::topology
