#pragma once
// How often the two sides of a link look at schema IDs that no new record has raised.

#include "mirror/config/mirror_config.hpp"

namespace sealane::mirror {

// For samples of new records, and for IDs that are wrong or unknown. It is 6 s by default.
[[nodiscard]] inline Duration schema_sample_interval(const MirrorConfig& config) {
    return 3 * config.topic_interval;
}

// For IDs that were right. It is 40 s by default, so that the status shows a fault within a minute.
[[nodiscard]] inline Duration schema_check_interval(const MirrorConfig& config) {
    return 20 * config.topic_interval;
}

}  // namespace sealane::mirror
