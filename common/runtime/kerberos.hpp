#pragma once
// Kerberos logins, as the SASL mechanism GSSAPI without a security layer (RFC 4752). They read
// keytabs and ask a KDC, so they belong to the World. The real one uses MIT's library.

#include "common/base/result.hpp"
#include "common/base/time.hpp"
#include "common/runtime/task.hpp"

#include <memory>
#include <string>

namespace sealane::runtime {

class World;

struct KerberosClient {
    std::string principal;  // empty: the first one of the keytab, or that of the ticket cache
    std::string keytab;     // empty: the user's ticket cache
    std::string service;    // the server is SERVICE/HOST
    std::string host;
};

struct KerberosStep {
    std::string token;  // for the peer; it may be empty
    bool is_last = false;
    // These two are known at a server once it has verified the ticket.
    std::string client_principal = {};
    std::string local_realm = {};
};

// One side of one login. The client begins with a step on an empty token.
class KerberosLogin {
 public:
    virtual ~KerberosLogin() = default;
    // Fails with kSaslAuthenticationFailed, after which no step may follow.
    [[nodiscard]] virtual Task<Result<KerberosStep>> step(std::string token, Instant deadline) = 0;
    // The server has refused the ticket, perhaps because its key was replaced.
    virtual void on_refused() = 0;
};

class Kerberos {
 public:
    virtual ~Kerberos() = default;
    // Logins with the same principal and keytab share their tickets, which are renewed as needed.
    [[nodiscard]] virtual std::unique_ptr<KerberosLogin> initiate(KerberosClient client) = 0;
    // Accepts a ticket for any key of the keytab, so that aliases of a host work.
    [[nodiscard]] virtual std::unique_ptr<KerberosLogin> accept(std::string keytab) = 0;
};

// A World that has Kerberos is one.
class KerberosAccess {
 public:
    virtual ~KerberosAccess() = default;
    [[nodiscard]] virtual Result<Kerberos*> kerberos() = 0;
};

// kBadConfig: the library is not installed. kUnsupported: the World is simulated.
[[nodiscard]] Result<Kerberos*> kerberos_of(World& world);

}  // namespace sealane::runtime
