#pragma once
// Checks a secret that is about to be set or deployed. Running processes take the bytes of their
// files as they are, because a secret that is in use must not change.

#include "common/base/result.hpp"

namespace sealane::topology {

// Some editors and Windows tools write such a mark, and do not show it.
[[nodiscard]] inline Status check_no_byte_order_mark(
    const std::string& path, std::string_view text
) {
    if (!text.starts_with("\xEF\xBB\xBF") && !text.starts_with("\xFF\xFE") &&
        !text.starts_with("\xFE\xFF"))
        return {};
    return fail(
        ErrorCode::kBadConfig,
        path + " begins with a byte order mark, which would be part of the secret; save it as " +
            "UTF-8 without one"
    );
}

}  // namespace sealane::topology
