#pragma once
// The connected clients of a cluster, for the console.

#include "common/telemetry/http.hpp"
#include "topology/console/console_state.hpp"

namespace sealane::topology {

// GET /v1/clients?cluster=&match=: those with warnings come first.
[[nodiscard]] runtime::Task<Result<boost::json::object>> answer_clients(
    ConsoleState& state, telemetry::HttpRequest request
);

}  // namespace sealane::topology
