#pragma once
// Checks a secret that is about to be set or deployed. Running processes take the bytes of their
// files as they are, because a secret that is in use must not change.

#include "common/identity/secret_text.hpp"

namespace sealane::topology {

[[nodiscard]] inline Status check_no_byte_order_mark(
    const std::string& path, std::string_view text
) {
    if (!identity::has_byte_order_mark(text)) return {};
    return fail(
        ErrorCode::kBadConfig,
        path + " begins with a byte order mark, which would be part of the secret; save it as " +
            "UTF-8 without one"
    );
}

}  // namespace sealane::topology
