#pragma once
// How the status commands show a deployment that has not finished.

#include "topology/cli/output.hpp"
#include "topology/judge/status_answer.hpp"

namespace sealane::topology {

// Only a terminal shows the answers, so other readers get the warning on standard error.
inline void warn_of_unfinished(const std::string& text, std::vector<StatusAnswer>& answers) {
    if (text.empty()) return;
    if (!on_terminal()) note("warning: " + text);
    answers.push_back(answer_for_findings(
        "topology", {{FindingKind::kOtherWarning, "", text, SuggestedCommand{"topology plan"}}}
    ));
}

}  // namespace sealane::topology
