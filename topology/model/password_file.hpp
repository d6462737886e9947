#pragma once
// Reads a password from a file of mode 0600.

#include "common/identity/secret_file.hpp"
#include "topology/model/byte_order_mark.hpp"

namespace sealane::topology {

[[nodiscard]] inline Result<std::string> read_password_file(const std::string& file) {
    SEALANE_TRY(
        std::string password, identity::read_small_file(file, identity::FileSecrecy::kSecret)
    );
    SEALANE_CHECK(check_no_byte_order_mark(file, password));
    while (password.ends_with('\n') || password.ends_with('\r')) password.pop_back();
    if (password.empty()) return fail(ErrorCode::kBadConfig, file + " contains no password");
    return password;
}

}  // namespace sealane::topology
