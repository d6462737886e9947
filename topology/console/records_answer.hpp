#pragma once
// Records of a topic for the console: few at a time, from any place.

#include "common/telemetry/http.hpp"
#include "topology/console/console_state.hpp"

namespace sealane::topology {

// GET /v1/records?cluster=&topic=&partition=&from=&count=
[[nodiscard]] runtime::Task<Result<boost::json::object>> answer_records(
    ConsoleState& state, telemetry::HttpRequest request
);

}  // namespace sealane::topology
