#pragma once
// A relay topic refuses producers, so all of its records come from links. Its cluster therefore has
// no records of its own for which a later tier would have to wait.

#include <string_view>

namespace sealane::config {

inline constexpr std::string_view kRelayOnly = "sealane.relay.only";

}  // namespace sealane::config
