#pragma once
// `sealane pair status` as text and as JSON.

#include "topology/links/pair_status.hpp"

#include <boost/json/value.hpp>

namespace sealane::topology {

// The column FAILOVER: "not ready", "at risk", "ready" or "automatic".
[[nodiscard]] std::string_view pair_failover_text(const PairStatus& pair);
[[nodiscard]] std::string pair_status_text(const std::vector<PairStatus>& pairs);
// The roles, the forecast and the last failover, for use below answer_text().
[[nodiscard]] std::string pair_summary_text(const std::vector<PairStatus>& pairs);
[[nodiscard]] boost::json::value pair_status_json(const std::vector<PairStatus>& pairs);

}  // namespace sealane::topology
