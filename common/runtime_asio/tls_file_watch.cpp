#include "common/runtime_asio/tls_file_watch.hpp"

#include "common/base/text.hpp"
#include "common/identity/openssl_owner.hpp"
#include "common/runtime_asio/tls_contexts.hpp"

#include <openssl/err.h>
#include <openssl/ssl.h>

#include <algorithm>

namespace sealane::asio_runtime {
namespace {

// A client that logs in with SASL has only a CA file.
const std::string& main_tls_file(const runtime::TlsIdentity& tls) {
    return tls.certificate_file.empty() ? tls.ca_file : tls.certificate_file;
}

// Returns why a process with the same CA file would refuse the certificate, or an empty text.
std::string distrust_of_own_certificate(SSL_CTX* context) {
    STACK_OF(X509)* chain = nullptr;
    SSL_CTX_ctrl(context, SSL_CTRL_GET_CHAIN_CERTS, 0, static_cast<void*>(&chain));
    const std::unique_ptr<X509_STORE_CTX, identity::Freer<X509_STORE_CTX_free>> check(
        X509_STORE_CTX_new()
    );
    if (check == nullptr ||
        X509_STORE_CTX_init(
            check.get(), SSL_CTX_get_cert_store(context), SSL_CTX_get0_certificate(context), chain
        ) != 1)
        return identity::take_openssl_error();
    X509_STORE_CTX_set_verify_cb(check.get(), [](int is_good, X509_STORE_CTX* at) {
        return is_excused(X509_STORE_CTX_get_error(at), X509_STORE_CTX_get_error_depth(at))
                   ? 1
                   : is_good;
    });
    const bool is_trusted = X509_verify_cert(check.get()) == 1;
    ERR_clear_error();
    return is_trusted ? "" : X509_verify_cert_error_string(X509_STORE_CTX_get_error(check.get()));
}

}  // namespace

void collect_tls_problem(const std::string& problem, runtime::MetricSink& sink) {
    sink.gauge(
        "sealane_tls_files_unusable",
        "1 while a restart or a new connection would fail because of TLS files.",
        problem.empty() ? 0 : 1
    );
}

std::vector<identity::FileStamp> tls_file_stamps(const runtime::TlsIdentity& tls) {
    std::vector<identity::FileStamp> stamps;
    for (const std::string& file : {tls.ca_file, tls.certificate_file, tls.key_file, tls.crl_file})
        stamps.push_back(identity::stamp_of(file));
    return stamps;
}

void TlsFileWatch::watch(const std::vector<runtime::TlsIdentity>& identities) {
    std::erase_if(watched_, [&identities](const Watched& one) {
        return std::ranges::count(identities, one.tls) == 0;
    });
    for (const runtime::TlsIdentity& tls : identities) {
        if (std::ranges::count(watched_, tls, &Watched::tls) > 0 ||
            identity::stamp_of(main_tls_file(tls)).size < 0)
            continue;
        if (const auto loaded = load(tls)) watched_.push_back({tls, *loaded, loaded});
    }
}

std::string TlsFileWatch::problem() const {
    const WallTime now = world_.wall();
    for (Watched& one : watched_) {
        refresh(one);
        const std::string& file = main_tls_file(one.tls);
        if (!one.loaded)
            return concat(
                file, " cannot be reloaded, so a restart would fail: ", one.loaded.error().detail()
            );
        if (one.tls.certificate_file.empty()) continue;
        const identity::CertificateFacts& facts = one.loaded->facts;
        if (facts.not_after < now) return identity::expiry_text(file, facts, now);
        if (now < facts.not_before)
            return concat(file, " is not valid before ", identity::to_utc_text(facts.not_before));
        if (loses_rights_(one.first.facts.principal(), facts.principal())) {
            one.other_principal = facts.principal();
            return concat(
                file,
                " names ",
                facts.principal(),
                ", but the process started as ",
                one.first.facts.principal(),
                " and needs a restart once the name is right"
            );
        }
        // Listeners with one CA for both directions must keep trusting each other's certificates.
        if (side_ == Side::kListener && one.first.distrust.empty() && !one.loaded->distrust.empty())
            return concat(
                file,
                " is no longer accepted by the CAs in ",
                one.tls.ca_file,
                ": ",
                one.loaded->distrust
            );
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

Result<TlsFileWatch::Loaded> TlsFileWatch::load(const runtime::TlsIdentity& tls) const {
    const TlsRole role = side_ == Side::kListener ? TlsRole::kServer : TlsRole::kClient;
    SEALANE_TRY(const TlsContext context, load_tls_context(tls, role));
    const X509* const certificate = SSL_CTX_get0_certificate(context.get());
    if (certificate == nullptr) return Loaded{};
    return Loaded{identity::facts_of(*certificate), distrust_of_own_certificate(context.get())};
}

void TlsFileWatch::refresh(Watched& watched) const {
    constexpr Duration kReloadUnchangedAfter = 10s;  // a stamp omits the file's owner and mode
    const runtime::TlsIdentity& tls = watched.tls;
    std::vector<identity::FileStamp> stamps = tls_file_stamps(tls);
    if (stamps == watched.stamps && world_.now() < watched.next_load) return;
    watched.stamps = std::move(stamps);
    watched.loaded = load(tls);
    // A CA file without a key may be the system's bundle, which is slow to load.
    watched.next_load = watched.loaded && tls.key_file.empty()
                            ? Instant::never()
                            : world_.now() + kReloadUnchangedAfter;
}

}  // namespace sealane::asio_runtime
