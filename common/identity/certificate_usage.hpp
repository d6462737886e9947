#pragma once
// What a certificate's extended key usage permits (RFC 5280, 4.2.1.12).

#include <string_view>

namespace sealane::identity {

// Whether the first certificate of the text may authenticate a client. False if there is none.
[[nodiscard]] bool permits_client_usage(std::string_view pem);

}  // namespace sealane::identity
