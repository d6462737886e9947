#pragma once
// Answers and findings as text and JSON.

#include "topology/judge/status_answer.hpp"

#include <boost/json/array.hpp>
#include <boost/json/object.hpp>

namespace sealane::topology {

// A line for each cause, but only for the first few of one kind.
[[nodiscard]] std::vector<std::string> cause_lines(const std::vector<NamedCause>& causes);

// The faults of the link that its column CAUSE does not show, one line each. Symptoms of the
// `related` findings are left out.
[[nodiscard]] std::vector<std::string> further_faults(
    const LinkStatus& link, const StatusFindings& related
);
// The same for a table. Each line names its link, and a fault of many links gets only a few lines.
[[nodiscard]] std::vector<std::string> further_faults(const std::vector<LinkStatus>& links);

[[nodiscard]] boost::json::array status_findings_json(const StatusFindings& findings);
[[nodiscard]] boost::json::object status_answer_json(const StatusAnswer& answer);

}  // namespace sealane::topology
