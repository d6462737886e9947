#pragma once
// A target keeps its positions by cluster ID, so two sites must not share one.

#include "common/base/result.hpp"

#include <string>

namespace sealane::client {

[[nodiscard]] inline Error cloned_site_error(const std::string& link, const std::string& other) {
    return {
        ErrorCode::kPolicyViolation,
        "the sources of " + link + " and " + other +
            " have the same cluster ID, so one was started from a copy of the other's disk. Save "
            "that site's new records, and restart it with its own data or empty data directories"
    };
}

}  // namespace sealane::client
