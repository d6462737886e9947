#pragma once
// SASL at the client (KIP-43, KIP-152, KIP-368): after the connection is made, and again before a
// session ends. Secrets are read from their file each time, so that they may be renewed; a file
// that others can read is refused.

#include "common/base/result.hpp"
#include "common/base/time.hpp"
#include "common/identity/sasl_mechanism.hpp"
#include "common/runtime/task.hpp"
#include "common/runtime/world.hpp"

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

namespace sealane::client {

class Connection;

using identity::SaslMechanism;

// Issues the tokens of OAUTHBEARER. All connections of a client share one.
class TokenSource {
 public:
    virtual ~TokenSource() = default;
    [[nodiscard]] virtual runtime::Task<Result<std::string>> token(runtime::World& world) = 0;
    // A broker has refused the current token.
    virtual void on_refused() = 0;
};

struct SaslOptions {
    SaslMechanism mechanism = SaslMechanism::kScramSha512;
    std::string user;         // not for OAUTHBEARER: the token names it
    std::string secret_file;  // the password, or the token; mode 0600; a newline at its end is none
    std::string secret = {};  // itself, instead of a file
    // Whether PLAIN and OAUTHBEARER may send the secret without TLS (Kafka's SASL_PLAINTEXT).
    bool allows_cleartext = false;
    // These two are for OAUTHBEARER.
    std::map<std::string, std::string> extensions = {};  // KIP-342
    std::shared_ptr<TokenSource> tokens = nullptr;       // null: the secret is the token
    // For GSSAPI, `user` is the principal and `secret_file` its keytab, and both may be empty.
    std::string kerberos_service = std::string(identity::kKerberosService);
    std::string kerberos_host = {};  // as the broker advertises it; empty: as it was dialed
    friend bool operator==(const SaslOptions&, const SaslOptions&) = default;
};

// Returns `secret` if it is set, and otherwise reads the file.
[[nodiscard]] Result<std::string> read_secret(
    const std::string& file, const std::string& secret = {}
);

// Authenticates an open connection; the answer is how long the session lasts (zero: for ever).
// kSaslAuthenticationFailed with the broker's words; kBadConfig: PLAIN or OAUTHBEARER without TLS,
// which would show the secret to everybody on the way. `nonce`: never used before.
[[nodiscard]] runtime::Task<Result<Duration>> authenticate(
    runtime::World& world,
    std::shared_ptr<Connection> connection,
    SaslOptions options,
    bool tls,
    std::string nonce,
    Instant deadline
);

}  // namespace sealane::client
