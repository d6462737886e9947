#include "topology/deploy/certificates/older_certificates.hpp"

#include "common/base/text.hpp"
#include "common/identity/certificate_chain.hpp"
#include "common/identity/certificate_facts.hpp"
#include "topology/deploy/hosts/host_facts.hpp"

#include <algorithm>
#include <filesystem>

namespace sealane::topology {
namespace {

// Returns the certificate of a process, or the newest one of a bundle of CAs.
std::optional<identity::CertificateFacts> leading_certificate(std::string_view pem) {
    const auto all = identity::read_certificates(pem);
    if (!all) return std::nullopt;
    if (!all->front().is_authority) return all->front();
    return std::ranges::max(*all, {}, &identity::CertificateFacts::not_before);
}

// A move to another CA may bring certificates that were issued some time ago. A certificate that is
// not valid yet comes from a wrong clock, and an expired one has a refusal of its own.
bool is_superseded(
    const identity::CertificateFacts& wanted, const identity::CertificateFacts& there, WallTime now
) {
    if (wanted.not_before >= there.not_before || now < there.not_before || wanted.not_after < now)
        return false;
    if (wanted.is_authority) return wanted.subject == there.subject;
    return wanted.issuer == there.issuer || wanted.not_after < there.not_after;
}

// Whether the CAs that the host is about to get accept the certificate that it has in this file.
bool stays_trusted(const PlannedProcess& process, const WantedFile& file) {
    const std::string path = std::filesystem::path(file.path).replace_filename("ca.crt");
    const auto trusted = std::ranges::find(process.wanted, path, &WantedFile::path);
    return trusted == process.wanted.end() ||
           identity::check_issuers(
               process.file_there(file)->text, trusted->content, identity::CheckedUsage::kNone
           )
               .has_value();
}

}  // namespace

bool renews_itself(const PlannedProcess& process) {
    return std::ranges::any_of(process.wanted, [](const WantedFile& file) {
        return file.path.ends_with("/ca.key");
    });
}

void keep_local_renewals(PlannedProcess& process, WallTime now) {
    if (!renews_itself(process)) return;
    std::set<std::string> kept;
    for (const WantedFile* file : renewed_certificates(process)) {
        if (file->is_secret || is_authority_file(*file) || !stays_trusted(process, *file)) continue;
        const auto wanted = leading_certificate(file->content);
        const auto there = leading_certificate(process.file_there(*file)->text);
        if (wanted && there && wanted->not_before < there->not_before && there->is_valid_at(now) &&
            wanted->subject == there->subject && wanted->names == there->names)
            kept.insert(
                {file->path, std::filesystem::path(file->path).replace_extension(".key").string()}
            );
    }
    std::erase_if(process.wanted, [&kept](const WantedFile& file) {
        return kept.contains(file.path);
    });
}

Status check_none_older(const std::vector<PlannedProcess>& processes, WallTime now) {
    for (const PlannedProcess& process : processes)
        for (const WantedFile* file : renewed_certificates(process)) {
            // A local renewal that was not kept has the wrong names or the wrong CA.
            if (file->is_secret || (renews_itself(process) && !is_authority_file(*file))) continue;
            const auto wanted = leading_certificate(file->content);
            const auto there = leading_certificate(process.file_there(*file)->text);
            if (!wanted || !there || !is_superseded(*wanted, *there, now)) continue;
            return fail(
                ErrorCode::kBadConfig,
                concat(
                    process.name,
                    " would get an older ",
                    file->path,
                    ", which is valid from ",
                    identity::to_utc_text(wanted->not_before),
                    " instead of ",
                    identity::to_utc_text(there->not_before)
                )
            );
        }
    return {};
}

}  // namespace sealane::topology
