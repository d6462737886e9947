#pragma once
// Reads a password from a file of mode 0600.

#include "common/identity/secret_text.hpp"
#include "topology/model/byte_order_mark.hpp"

namespace sealane::topology {

[[nodiscard]] inline Result<std::string> read_password_file(const std::string& file) {
    SEALANE_TRY(std::string password, identity::read_secret_text(file));
    SEALANE_CHECK(check_no_byte_order_mark(file, password));
    return password;
}

}  // namespace sealane::topology
