#include "topology/deploy/certificates/certificate_ends.hpp"

#include "common/identity/certificate_facts.hpp"
#include "common/identity/identity_files.hpp"
#include "topology/base/suggested_command.hpp"
#include "topology/deploy/certificates/certificate_names.hpp"
#include "topology/deploy/certificates/domain_keys.hpp"

#include <algorithm>
#include <filesystem>

namespace sealane::topology {

Result<std::vector<CertificateEnd>> certificate_ends(const Topology& topology, WallTime now) {
    std::vector<CertificateEnd> all;
    for (const Domain& domain : topology.domains) {
        std::error_code none;
        for (const auto& entry : std::filesystem::directory_iterator(domain.secrets.value, none)) {
            const std::string file = entry.path().string();
            // Only the chain has the root CA, without which librdkafka trusts no broker.
            if (entry.path().extension() != ".crt" && entry.path() != domain.chain_file) continue;
            SEALANE_TRY(const std::string pem, identity::read_pem_file(file));
            const auto certificates = identity::read_certificates(pem);
            if (!certificates) return fail(certificates.error().in(file));
            for (const identity::CertificateFacts& facts : *certificates) {
                const std::int64_t days = (facts.not_after.ms - now.ms) / kDayMs;
                all.push_back(
                    {domain.name.value, file, days, identity::to_utc_text(facts.not_after)}
                );
            }
        }
    }
    std::ranges::sort(all, {}, &CertificateEnd::days);
    return all;
}

std::vector<std::string> expired_role_warnings(const Topology& topology, WallTime now) {
    std::vector<std::string> warnings;
    for (const Domain& domain : topology.domains)
        for (const RoleKeys& role : roles_of(topology, domain))
            if (const auto chain = certificates_of_file(role.files.certificate);
                chain && chain->front().not_after < now)
                warnings.push_back(
                    "warning: " + role.files.certificate +
                    " has expired, so peers refuse it; renew it: " +
                    SuggestedCommand{"domain issue", {domain.name.value}}.text()
                );
    return warnings;
}

std::vector<std::string> certificate_warnings(const Topology& topology, WallTime now) {
    std::vector<std::string> warnings = shared_authority_warnings(topology);
    std::ranges::move(expired_role_warnings(topology, now), std::back_inserter(warnings));
    return warnings;
}

Status check_none_expired(const std::vector<PlannedProcess>& processes, WallTime now) {
    const auto has_expired = [now](const auto& facts) { return facts.not_after < now; };
    for (const PlannedProcess& process : processes) {
        if (process.trouble) continue;
        std::vector<const WantedFile*> files = process.changed();
        // New certificates are of no use under an expired CA.
        if (std::ranges::any_of(files, &WantedFile::is_key))
            for (const WantedFile& file : process.wanted)
                if (is_authority_file(file)) files.push_back(&file);
        for (const WantedFile* file : files) {
            if (!file->is_key || file->is_secret) continue;
            const auto chain = identity::read_certificates(file->content);
            if (!chain || chain->empty()) continue;
            // A bundle of CAs may keep an expired one.
            if (chain->front().is_authority ? !std::ranges::all_of(*chain, has_expired)
                                            : !has_expired(chain->front()))
                continue;
            return fail(
                ErrorCode::kBadConfig,
                "nothing was changed, because " + process.name + " would get the expired " +
                    file->path +
                    (chain->front().is_authority
                         ? "; rotate the CA"
                         : "; renew it with `sealane domain issue DOMAIN`") +
                    ", or use the current secrets folder"
            );
        }
    }
    return {};
}

}  // namespace sealane::topology
