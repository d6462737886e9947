#pragma once
// Renews the certificates on a host of a domain with `renewal: hosts`. It needs no topology and no
// network: each new certificate has the subject, names and usage of the old one, and a new key.

#include "common/identity/issue.hpp"

#include <string>
#include <vector>

namespace sealane::topology {

struct LocalRenewal {
    std::vector<std::string> renewed;   // certificate files
    std::vector<std::string> problems;  // each is something due that stays as it is, with its fix
};

struct RenewalTimes {
    WallTime now;
    WallTime due;  // certificates that expire before this time are renewed
    identity::Validity validity;
};

// Covers each <folder>/pki/<domain> that has a ca.key. kBadConfig: there is none.
[[nodiscard]] Result<LocalRenewal> renew_local_certificates(
    const std::string& folder, const RenewalTimes& times
);

}  // namespace sealane::topology
