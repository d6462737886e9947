#include "topology/demo/demo_domains.hpp"

#include "topology/deploy/certificates/domain_keys.hpp"
#include "topology/model/pair.hpp"

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <filesystem>
#include <sys/stat.h>
#include <unistd.h>

namespace sealane::topology {
namespace {

constexpr uid_t kFirstUser = 60'001;
constexpr gid_t kSharedGroup = 60'000;  // for the sockets where two domains' halves meet
// A rehearsal warns of a certificate that has fewer than 30 days left.
constexpr int kValidDays = 90;

Status give_to(const std::string& path, const DomainUser& user) {
    if (user.separate && chown(path.c_str(), user.user, user.group) != 0) {
        return fail(ErrorCode::kPermissionDenied, "chown " + path + ": " + std::strerror(errno));
    }
    return {};
}

// The key of a pair listener belongs to the domain of its brokers, not to the one that signed it.
DomainUser demo_key_owner(const Topology& topology, const Domain& domain, const RoleKeys& role) {
    for (const PairSide& side : all_pair_sides(topology))
        if (side.identity(domain).key == role.files.key)
            return demo_domain_user(topology, side.cluster.domain.value);
    return demo_domain_user(topology, domain.name.value);
}

}  // namespace

DomainUser demo_domain_user(const Topology& topology, std::string_view domain) {
    const auto at = std::ranges::find_if(topology.domains, [&](const Domain& d) {
        return d.name.value == domain;
    });
    return demo_domain_user(static_cast<std::size_t>(at - topology.domains.begin()));
}

DomainUser demo_domain_user(std::size_t index) {
    if (geteuid() != 0) return {false, geteuid(), getegid()};
    return {true, kFirstUser + static_cast<uid_t>(index), kSharedGroup};
}

Status make_owned_directory(const std::string& path, const DomainUser& user) {
    std::error_code failure;
    std::filesystem::create_directories(path, failure);
    if (failure) return fail(ErrorCode::kIo, "cannot create " + path + ": " + failure.message());
    if (chmod(path.c_str(), 0750) != 0)
        return fail(ErrorCode::kIo, "chmod " + path + ": " + std::strerror(errno));
    return give_to(path, user);
}

Status make_demo_domain(
    const Topology& topology, const Domain& domain, const DomainUser& user, WallTime now
) {
    const IdentityFiles last = client_identity(domain);
    if (access(last.key.c_str(), F_OK) == 0) return {};
    SEALANE_CHECK(make_owned_directory(domain.secrets.value, user));
    // What an attempt that broke off has left signs nothing yet.
    std::error_code none;
    std::filesystem::remove(last.ca, none);
    std::filesystem::remove(authority_key(domain), none);
    const auto validity = identity::Validity::days_from(now, kValidDays);
    SEALANE_TRY(const auto authority, make_domain_authority(domain, validity));
    for (const RoleKeys& role : roles_of(topology, domain)) {
        SEALANE_CHECK(issue_role(authority, domain, role, validity));
        // The operator's and the clients' keys stay with the person who runs the demo.
        const bool is_daemon = !role.names.empty() || role.files.key == mirror_identity(domain).key;
        if (is_daemon)
            SEALANE_CHECK(give_to(role.files.key, demo_key_owner(topology, domain, role)));
    }
    return {};
}

}  // namespace sealane::topology
