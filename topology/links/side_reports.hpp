#pragma once
// Reads a mirror's page /status, or its stored report, into plain values.

#include "topology/judge/survey_parts.hpp"

#include <boost/json/value.hpp>

namespace sealane::topology {

[[nodiscard]] SideReport side_report_of(const boost::json::object& entry);
// Fails without a page. A `link` that is not empty selects its sides.
[[nodiscard]] Result<std::vector<SideReport>> sides_on_page(
    const std::optional<boost::json::value>& page, std::string_view link = {}
);

}  // namespace sealane::topology
