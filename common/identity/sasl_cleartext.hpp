#pragma once
// Which SASL mechanisms need TLS.

#include "common/identity/sasl_mechanism.hpp"

namespace sealane::identity {

// Whether the client sends the password or token itself, instead of a proof that it has it.
[[nodiscard]] constexpr bool sends_cleartext_secret(SaslMechanism mechanism) {
    return mechanism == SaslMechanism::kPlain || mechanism == SaslMechanism::kOauthBearer;
}

}  // namespace sealane::identity
