#pragma once
// When the certificates in the folders of the domains end.

#include "common/base/result.hpp"
#include "common/base/time.hpp"
#include "topology/deploy/hosts/host_plan.hpp"
#include "topology/model/topology.hpp"

#include <string>
#include <vector>

namespace sealane::topology {

inline constexpr std::int64_t kDayMs = 86'400'000;

struct CertificateEnd {
    std::string domain;
    std::string file;
    std::int64_t days = 0;
    std::string at;
};

// The soonest first.
[[nodiscard]] Result<std::vector<CertificateEnd>> certificate_ends(
    const Topology& topology, WallTime now
);

// One warning for each expired certificate that the topology needs.
[[nodiscard]] std::vector<std::string> expired_role_warnings(
    const Topology& topology, WallTime now
);

// What a deployment warns of: shared CAs, former admins and expired certificates.
[[nodiscard]] std::vector<std::string> certificate_warnings(const Topology& topology, WallTime now);

// Fails if a host would get an expired certificate, as from an old copy of the secrets folder.
[[nodiscard]] Status check_none_expired(const std::vector<PlannedProcess>& processes, WallTime now);

}  // namespace sealane::topology
