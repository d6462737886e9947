#pragma once
// Answers and findings as text and JSON.

#include "topology/judge/status_answer.hpp"

#include <boost/json/array.hpp>
#include <boost/json/object.hpp>

namespace sealane::topology {

// Three lines with the worst of the answers, and then a line for each cause. Empty without answers.
[[nodiscard]] std::string answers_text(const std::vector<StatusAnswer>& answers);
// The first two of those lines, without their labels.
[[nodiscard]] std::string writes_answer_text(const std::vector<StatusAnswer>& answers);
[[nodiscard]] std::string protection_answer_text(const std::vector<StatusAnswer>& answers);

// The faults of the link that its column CAUSE does not show, one line each. Symptoms of the
// `related` findings are left out.
[[nodiscard]] std::vector<std::string> further_faults(
    const LinkStatus& link, const StatusFindings& related
);

[[nodiscard]] boost::json::array status_findings_json(const StatusFindings& findings);
[[nodiscard]] boost::json::object status_answer_json(const StatusAnswer& answer);

}  // namespace sealane::topology
