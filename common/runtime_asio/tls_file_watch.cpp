#include "common/runtime_asio/tls_file_watch.hpp"

#include "common/base/text.hpp"
#include "common/runtime_asio/tls_contexts.hpp"

#include <openssl/ssl.h>

#include <algorithm>

namespace sealane::asio_runtime {

void TlsFileWatch::watch(const std::vector<runtime::TlsIdentity>& identities) {
    std::erase_if(watched_, [&identities](const Watched& one) {
        return std::ranges::count(identities, one.tls) == 0;
    });
    for (const runtime::TlsIdentity& tls : identities) {
        if (std::ranges::count(watched_, tls, &Watched::tls) > 0 ||
            identity::stamp_of(tls.certificate_file).size < 0)
            continue;
        if (const auto loaded = load(tls)) watched_.push_back({tls, loaded->principal(), loaded});
    }
}

std::string TlsFileWatch::problem() {
    const WallTime now = world_.wall();
    for (Watched& one : watched_) {
        refresh(one);
        const std::string& file = one.tls.certificate_file;
        if (!one.loaded)
            return concat(
                file, " cannot be reloaded, so a restart would fail: ", one.loaded.error().detail()
            );
        const identity::CertificateFacts& facts = *one.loaded;
        if (facts.not_after < now) return identity::expiry_text(file, facts, now);
        if (now < facts.not_before)
            return concat(file, " is not valid before ", identity::to_utc_text(facts.not_before));
        if (loses_rights_(one.first_principal, facts.principal())) {
            one.other_principal = facts.principal();
            return concat(
                file,
                " names ",
                facts.principal(),
                ", but the process started as ",
                one.first_principal,
                " and needs a restart once the name is right"
            );
        }
        if (!one.other_principal.empty())
            return concat(
                file,
                " named ",
                one.other_principal,
                " for a while, and connections from that time keep that name",
                kRestartRemedy
            );
    }
    return {};
}

Result<identity::CertificateFacts> TlsFileWatch::load(const runtime::TlsIdentity& tls) const {
    const TlsRole role = side_ == Side::kListener ? TlsRole::kServer : TlsRole::kClient;
    SEALANE_TRY(const TlsContext context, load_tls_context(tls, role));
    const X509* const certificate = SSL_CTX_get0_certificate(context.get());
    if (certificate == nullptr) return fail(ErrorCode::kBadConfig, "it holds no certificate");
    return identity::facts_of(*certificate);
}

void TlsFileWatch::refresh(Watched& watched) const {
    constexpr Duration kReloadUnchangedAfter = 10s;  // a stamp omits the file's owner and mode
    const runtime::TlsIdentity& tls = watched.tls;
    std::vector<identity::FileStamp> stamps;
    for (const std::string& file : {tls.ca_file, tls.certificate_file, tls.key_file, tls.crl_file})
        stamps.push_back(identity::stamp_of(file));
    if (stamps == watched.stamps && world_.now() < watched.next_load) return;
    watched.stamps = std::move(stamps);
    watched.next_load = world_.now() + kReloadUnchangedAfter;
    watched.loaded = load(tls);
}

}  // namespace sealane::asio_runtime
