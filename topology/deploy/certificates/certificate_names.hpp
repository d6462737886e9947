#pragma once
// Clients refuse a broker whose certificate does not name the host at which they look for it.

#include "common/base/result.hpp"
#include "common/identity/certificate_facts.hpp"
#include "topology/model/topology.hpp"

namespace sealane::topology {

// Of all brokers that the file runs. The error names the broker and the way to mend it.
[[nodiscard]] Status check_certificate_names(const Topology& topology);
// kBadConfig if a domain trusts the issuer of another domain's CA, and with it that whole domain.
[[nodiscard]] Status check_separate_authorities(const Topology& topology);
// kBadConfig if the domain's CA is an intermediate, and its chain.pem does not lead from that CA to
// a root. Clients that use OpenSSL need that.
[[nodiscard]] Status check_authority_chain(const Domain& domain);
// One warning for any two domains that trust the same CA. Released versions deploy such domains.
[[nodiscard]] std::vector<std::string> shared_authority_warnings(const Topology& topology);
// Whether a CA of some domain has another organization than the domain's name, or none. Mirrors
// cannot tell whose CA that is unless their configuration says so.
[[nodiscard]] bool has_anonymous_authority(const Topology& topology);

[[nodiscard]] Result<std::vector<identity::CertificateFacts>> certificates_of_file(
    const std::string& path
);

}  // namespace sealane::topology
