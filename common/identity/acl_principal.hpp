#pragma once
// Every client is a User. Other types of principals need a Java plug-in in Kafka.

#include "common/base/result.hpp"

#include <string>

namespace sealane::identity {

// Fails with kInvalidRequest if no client can match the principal of an ACL.
[[nodiscard]] inline Status check_acl_principal(const std::string& principal) {
    if (principal.starts_with("User:")) return {};
    return fail(
        ErrorCode::kInvalidRequest,
        "no client can match the principal '" + principal +
            "'; replace the ACL with one for each User:NAME"
    );
}

}  // namespace sealane::identity
