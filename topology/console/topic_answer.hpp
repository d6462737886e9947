#pragma once
// One topic for the console: its partitions, size and settings, and the links that replicate it.

#include "common/telemetry/http.hpp"
#include "topology/console/console_state.hpp"

namespace sealane::topology {

// GET /v1/topic?cluster=&name=
[[nodiscard]] runtime::Task<Result<boost::json::object>> answer_topic(
    ConsoleState& state, telemetry::HttpRequest request
);

// GET /v1/topic/origins?cluster=&name=
[[nodiscard]] runtime::Task<Result<boost::json::object>> answer_topic_origins(
    ConsoleState& state, telemetry::HttpRequest request
);

}  // namespace sealane::topology
