#include "topology/deploy/certificates/local_renewal.hpp"

#include "common/identity/certificate_chain.hpp"
#include "common/identity/certificate_facts.hpp"
#include "common/identity/certificate_usage.hpp"
#include "common/identity/identity_files.hpp"
#include "topology/deploy/certificates/domain_keys.hpp"

#include <cerrno>
#include <cstdio>
#include <filesystem>
#include <set>
#include <sys/stat.h>
#include <unistd.h>

namespace sealane::topology {
namespace {

std::set<std::filesystem::path> sorted_entries(const std::filesystem::path& folder) {
    std::set<std::filesystem::path> entries;
    std::error_code absent;
    for (const auto& entry : std::filesystem::directory_iterator(folder, absent))
        entries.insert(entry.path());
    return entries;
}

// The service's user must be able to read the file from the moment at which it has its name.
Status replace_keeping_owner(const std::string& next, const std::string& file) {
    struct stat before{};
    if (::stat(file.c_str(), &before) == 0 &&
        ::chmod(next.c_str(), before.st_mode & ACCESSPERMS) == 0 &&
        ::lchown(next.c_str(), before.st_uid, before.st_gid) == 0 &&
        std::rename(next.c_str(), file.c_str()) == 0)
        return {};
    const std::error_code why(errno, std::generic_category());
    return fail(ErrorCode::kIo, "replacing " + file + ": " + why.message());
}

// The key is replaced first. After an interruption the certificate is still due, so a rerun
// replaces both.
Status reissue_role(
    const identity::Credential& authority,
    const Domain& domain,
    const IdentityFiles& files,
    const identity::Validity& validity
) {
    if (files.principal == operator_identity(domain).principal)
        return fail(ErrorCode::kBadConfig, "no host needs the operator's certificate; remove it");
    SEALANE_TRY(const std::string pem, identity::read_pem_file(files.certificate));
    SEALANE_TRY(const auto chain, identity::read_certificates(pem));
    // The service's user owns this file, and must not be able to obtain another identity.
    if (chain.front().principal() != files.principal ||
        !identity::check_issuers(pem, authority.certificate_pem, identity::CheckedUsage::kNone))
        return fail(
            ErrorCode::kBadConfig,
            "the domain's CA did not issue it to " + files.principal + "; deploy this host again"
        );
    RoleKeys role{files, {}, identity::permits_client_usage(pem)};
    for (const std::string& name : chain.front().names)
        role.names.push_back(name.substr(name.find(':') + 1));
    role.files.certificate += ".next";
    role.files.key += ".next";
    SEALANE_CHECK(issue_role(authority, domain, role, validity));
    SEALANE_CHECK(replace_keeping_owner(role.files.key, files.key));
    return replace_keeping_owner(role.files.certificate, files.certificate);
}

Status renew_domain_folder(const Domain& domain, const RenewalTimes& times, LocalRenewal& result) {
    const std::string trusted = client_identity(domain).ca;
    SEALANE_TRY(const auto authority, identity::read_credential(trusted, authority_key(domain)));
    SEALANE_TRY(const auto issuers, identity::read_certificates(authority.certificate_pem));
    if (times.now < issuers.front().not_before)
        return fail(
            ErrorCode::kBadConfig, trusted + " is not valid yet; correct this host's clock"
        );
    if (issuers.front().not_after < times.due)
        result.problems.push_back(
            identity::expiry_text(trusted, issuers.front(), times.now) + "; rotate the CA"
        );
    if (issuers.front().not_after < times.now) return {};
    for (const std::filesystem::path& entry : sorted_entries(domain.secrets.value)) {
        if (entry.extension() != ".key" || entry.stem() == "ca") continue;
        const IdentityFiles files = role_identity(domain, entry.stem());
        const auto pem = identity::read_pem_file(files.certificate);
        if (!pem && pem.error().code() == ErrorCode::kNotFound) continue;  // no TLS key
        const auto chain = pem ? identity::read_certificates(*pem) : fail(pem.error());
        // A certificate that is not valid yet was issued while the clock was ahead.
        if (chain && chain->front().not_after >= times.due && chain->front().is_valid_at(times.now))
            continue;
        if (const Status done = reissue_role(authority, domain, files, times.validity)) {
            result.renewed.push_back(files.certificate);
        } else {
            result.problems.push_back(
                files.certificate + " was not renewed: " + done.error().detail()
            );
        }
    }
    return {};
}

}  // namespace

Result<LocalRenewal> renew_local_certificates(
    const std::string& folder, const RenewalTimes& times
) {
    LocalRenewal result;
    bool has_authority = false;
    for (const std::filesystem::path& secrets : sorted_entries(folder + "/pki")) {
        Domain domain;
        domain.name.value = secrets.filename();
        domain.secrets.value = secrets;
        if (std::error_code absent; !std::filesystem::exists(authority_key(domain), absent))
            continue;
        has_authority = true;
        if (const Status done = renew_domain_folder(domain, times, result); !done)
            result.problems.push_back(
                "nothing in " + secrets.string() + " was renewed: " + done.error().detail()
            );
    }
    if (has_authority) return result;
    return fail(
        ErrorCode::kBadConfig,
        "no folder in " + folder +
            "/pki has a ca.key, so nothing was renewed. Set `renewal: hosts` for this host's "
            "domain, and deploy the host again"
    );
}

}  // namespace sealane::topology
