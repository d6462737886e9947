#pragma once
// All APIs that our programs know: those of Kafka and the private ones.

#include "common/kafka/codec/api_key.hpp"

#include <cstdint>
#include <optional>
#include <span>
#include <string_view>

namespace sealane::kafka {

// Returns the APIs in ascending order of their keys, except those that only our clients use.
[[nodiscard]] std::span<const ApiInfo> all_apis();

// Returns nothing for an unknown key.
[[nodiscard]] std::optional<ApiInfo> find_api(std::int16_t key);

// Returns "Unknown" for an unknown key.
[[nodiscard]] std::string_view name_of(ApiKey key);

}  // namespace sealane::kafka
