#pragma once
// The value of a quota, as people write it: a size such as 10MB, or a number such as 0.5.

#include "common/config/scalar.hpp"

namespace sealane::topology {

[[nodiscard]] inline Result<double> parse_quota_value(std::string_view text) {
    const auto bytes = config::parse_bytes(text);
    if (bytes) return static_cast<double>(*bytes);
    if (const auto number = config::parse_double(text); number && *number > 0) return *number;
    return fail(bytes.error());
}

}  // namespace sealane::topology
