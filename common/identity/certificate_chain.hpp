#pragma once
// Checks a certificate before it is deployed, as a TLS handshake would check it afterwards.

#include "common/identity/issue.hpp"

#include <string_view>

namespace sealane::identity {

// Which of a certificate's extended key usages its CAs must permit too.
enum class CheckedUsage : std::uint8_t { kNone, kServer, kAll };

// The first certificate of `chain_pem` must lead to one of `trusted_pem`, possibly through the
// certificates that follow it. Validity periods are not checked.
[[nodiscard]] Status check_issuers(
    std::string_view chain_pem, std::string_view trusted_pem, CheckedUsage usage
);

// The same for all usages. The certificate must also belong to the credential's key.
[[nodiscard]] Status check_chain(const Credential& credential, std::string_view trusted_pem);

// Whether the bundle leads from the first certificate of `authority_pem` to a self-signed root.
[[nodiscard]] bool reaches_root(std::string_view authority_pem, std::string_view bundle_pem);

}  // namespace sealane::identity
