#include "common/identity/certificate_watch.hpp"

#include "common/identity/key_store.hpp"
#include "common/identity/secret_file.hpp"

#include <algorithm>
#include <filesystem>

namespace sealane::identity {
namespace {

constexpr Duration kRereadCertificatesEvery = 10s;

Result<std::vector<CertificateFacts>> certificates_in(
    const std::string& file, const KeyStoreAccess& access
) {
    SEALANE_TRY(const std::string bytes, read_small_file(file, FileSecrecy::kPublic));
    if (!identity::is_key_store(bytes)) return read_certificates(bytes);
    SEALANE_TRY(const KeyStore store, read_key_store(bytes, access));
    std::vector<CertificateFacts> all;
    for (const auto& one : access.wants_key ? store.chain : store.others)
        all.push_back(facts_of(*one));
    return all;
}

// The process does not trust the root in this file, but clients that use OpenSSL need it.
std::string chain_file_of(const runtime::TlsIdentity& tls) {
    return std::filesystem::path(tls.ca_file).replace_filename("chain.pem");
}

// Returns the CA that expires first on the way from `issuer` to the root. A bundle may hold expired
// CAs that nothing uses, and both CAs of a rotation.
std::optional<CertificateFacts> first_expiring_issuer(
    std::vector<CertificateFacts> bundle, std::string issuer
) {
    std::ranges::sort(bundle, std::greater{}, &CertificateFacts::not_after);
    std::optional<CertificateFacts> first;
    for (std::size_t depth = 0; depth < bundle.size(); ++depth) {
        const auto ca = std::ranges::find(bundle, issuer, &CertificateFacts::subject);
        if (ca == bundle.end()) break;
        if (!first || ca->not_after < first->not_after) first = *ca;
        issuer = ca->issuer;
    }
    return first;
}

}  // namespace

const CertificateWatch::ByFile& CertificateWatch::certificates() const {
    if (world_.now() < next_reading_) return certificates_;
    next_reading_ = world_.now() + kRereadCertificatesEvery;
    for (const runtime::TlsIdentity& tls : identities_) certificates_.erase(chain_file_of(tls));
    for (const runtime::TlsIdentity& tls : identities_) {
        const auto chain =
            certificates_in(tls.certificate_file, {tls.key_store_password, tls.key_password});
        if (!chain || chain->empty()) continue;
        certificates_[tls.certificate_file] =
            std::ranges::min(*chain, {}, &CertificateFacts::not_after);
        for (const std::string& file : {tls.ca_file, chain_file_of(tls)}) {
            if (file == tls.certificate_file) continue;
            const auto bundle = certificates_in(file, {tls.trust_store_password, "", false});
            if (!bundle) continue;
            if (const auto ca = first_expiring_issuer(*bundle, chain->back().issuer))
                certificates_[file] = *ca;
        }
    }
    return certificates_;
}

std::string CertificateWatch::expiring() const {
    for (const auto& [file, facts] : certificates()) {
        if (facts.needs_renewal_at(world_.wall())) return expiry_text(file, facts, world_.wall());
    }
    return {};
}

void CertificateWatch::collect(runtime::MetricSink& sink) const {
    for (const auto& [file, facts] : certificates()) {
        sink.gauge(
            "sealane_tls_certificate_expiry_timestamp_seconds",
            "When a certificate of this process, or its CA, expires.",
            static_cast<double>(facts.not_after.ms) / 1000,
            {{"file", file}}
        );
        sink.gauge(
            "sealane_tls_certificate_needs_renewal",
            "1 in the last sixth of the certificate's lifetime, from 15 days before its expiry at "
            "the earliest.",
            facts.needs_renewal_at(world_.wall()) ? 1 : 0,
            {{"file", file}}
        );
    }
}

}  // namespace sealane::identity
