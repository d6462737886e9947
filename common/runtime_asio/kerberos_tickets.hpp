#pragma once
// The tickets of one Kerberos client. Those from a keytab are kept in memory, and are replaced
// after half of their lifetime. While that fails, as in an outage of the KDC, the old ones serve
// until they expire. Any thread may use it.

#include "common/base/time.hpp"
#include "common/runtime_asio/gss_library.hpp"

#include <mutex>
#include <optional>

namespace sealane::asio_runtime {

class KerberosTickets {
 public:
    using Credential = std::shared_ptr<const GssCredential>;

    // Without a keytab, it reads the user's ticket cache at each login.
    KerberosTickets(std::string principal, std::string keytab)
        : principal_(std::move(principal)), keytab_(std::move(keytab)) {}

    // Blocks while it asks the KDC.
    [[nodiscard]] Result<Credential> current(Instant now);
    // For a login that has failed with the current tickets.
    void renew_soon();

 private:
    [[nodiscard]] Result<Credential> from_keytab() const;
    [[nodiscard]] Result<Credential> from_ticket_cache() const;

    const std::string principal_;
    const std::string keytab_;
    std::mutex mutex_;  // guards what follows, and is never held while the KDC is asked
    Credential credential_;
    std::optional<Error> last_failure_;
    Instant asked_at_;
    Instant renew_at_;
    Instant expires_at_;
};

}  // namespace sealane::asio_runtime
