#pragma once
// Where to start in a topic, as people type it.

#include "common/client/fetch_positions.hpp"

#include <string>

namespace sealane::topology {

// "beginning", "end", an offset, or a time such as 2026-12-01T08:00Z: the first record since then.
[[nodiscard]] Result<client::StartAt> parse_start(const std::string& text);

}  // namespace sealane::topology
