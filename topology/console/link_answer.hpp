#pragma once
// Everything about one link for the console.

#include "common/telemetry/http.hpp"
#include "topology/console/console_state.hpp"

namespace sealane::topology {

// GET /v1/link?name=
[[nodiscard]] runtime::Task<Result<boost::json::object>> answer_link(
    ConsoleState& state, telemetry::HttpRequest request
);
// GET /v1/history: what links were behind during the last minutes, by name.
[[nodiscard]] boost::json::object history_json(const ConsoleState& state);

}  // namespace sealane::topology
