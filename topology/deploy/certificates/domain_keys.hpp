#pragma once
// The certificates of a security domain, where topology/model/identity_files.hpp puts them: an
// authority, and one identity for each role below it.

#include "common/identity/issue.hpp"
#include "topology/model/identity_files.hpp"

#include <set>
#include <string>
#include <vector>

namespace sealane::topology {

// Of `sealane console` beyond its own machine.
inline constexpr const char* kConsoleRole = "console";
// The extension of a file beside each certificate that was issued to a viewer.
inline constexpr const char* kViewerMark = ".viewer";
// The principals in such a file. The result is empty if it cannot be read.
[[nodiscard]] std::set<std::string> marked_viewers(const std::string& mark);
// Marks all viewers of the topology, also those whose certificates were issued for another role or
// by another tool. Returns a warning for each mark that cannot be written.
[[nodiscard]] std::vector<std::string> mark_viewers(const Topology& topology);
// The same extension for an admin, whose certificate is not renewed once the topology no longer
// lists it.
inline constexpr std::string_view kAdminMark = ".admin";

struct RoleKeys {
    IdentityFiles files;
    std::vector<std::string> names;  // of a server; none: a client
    bool is_client_too = true;       // of a server
};

// The domain's brokers, each identity once, then mirror, operator and client. Servers are named as
// their listeners are reached, and localhost.
[[nodiscard]] std::vector<RoleKeys> roles_of(const Topology& topology, const Domain& domain);

// <secrets>/ca.key: only where certificates are made.
[[nodiscard]] std::string authority_key(const Domain& domain);
// An authority that is there stays (kDuplicateResource). With `root`, it is an intermediate CA.
[[nodiscard]] Result<identity::Credential> make_domain_authority(
    const Domain& domain,
    const identity::Validity& validity,
    const std::optional<identity::Credential>& root = std::nullopt
);
[[nodiscard]] Status issue_role(
    const identity::Credential& authority,
    const Domain& domain,
    const RoleKeys& role,
    const identity::Validity& validity
);

}  // namespace sealane::topology
