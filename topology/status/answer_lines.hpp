#pragma once
// The answer for a topology as text and JSON.

#include "topology/judge/topology_answer.hpp"

#include <boost/json/object.hpp>

namespace sealane::topology {

// The lines Writes, Protected and Next, of at most 100 characters. A command is never cut, so one
// that does not fit gets a line of its own.
[[nodiscard]] std::string three_lines_text(const TopologyAnswer& answer);
// Those lines, and then a line for each cause. Each part ends with an empty line.
[[nodiscard]] std::string answer_text(const TopologyAnswer& answer);
// The same for the tables of a script, which name most causes themselves.
[[nodiscard]] std::string answer_beside(TopologyAnswer answer, const std::string& tables);
// The first two lines without their labels.
[[nodiscard]] std::string writes_line(const TopologyAnswer& answer);
[[nodiscard]] std::string protection_line(const TopologyAnswer& answer);

[[nodiscard]] boost::json::object topology_answer_json(const TopologyAnswer& answer);

}  // namespace sealane::topology
