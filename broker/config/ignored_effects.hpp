#pragma once
// What clients notice when this broker ignores a key of Kafka.

#include <string_view>

namespace sealane::broker {

// Returns what happens instead of what the key asks for, or an empty text if clients cannot tell.
// The key may have a listener's prefix.
[[nodiscard]] std::string_view effect_of_ignoring(std::string_view key);

}  // namespace sealane::broker
