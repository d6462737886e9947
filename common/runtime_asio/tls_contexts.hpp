#pragma once
// TLS identities as OpenSSL contexts. Each is read once and again when one of its files changes, so
// certificates are renewed without a restart. TLS 1.2 and 1.3 with forward secrecy and AEAD ciphers
// only; no tickets, resumption or renegotiation, so that every connection proves itself once, with
// a certificate that is valid now.

#include "common/base/result.hpp"
#include "common/identity/file_stamp.hpp"
#include "common/runtime/log.hpp"
#include "common/runtime/peer_checks.hpp"
#include "common/runtime_asio/tls_versions.hpp"

#include <openssl/types.h>

#include <array>
#include <compare>
#include <cstdint>
#include <map>
#include <memory>
#include <mutex>
#include <string>

namespace sealane::asio_runtime {

enum class TlsRole { kServer, kClient };

using TlsContext = std::shared_ptr<SSL_CTX>;

class TlsContexts {
 public:
    TlsContexts(runtime::LogSink& sink, TlsVersions versions)
        : log_(sink, "tls"), versions_(versions) {}

    // kBadConfig or kPermissionDenied with the file and the remedy when the identity cannot be
    // used. A changed file that cannot be used (a renewal half done) is logged once and the
    // identity as it was before serves on.
    [[nodiscard]] Result<TlsContext> get(const runtime::TlsIdentity& identity, TlsRole role);
    // How often the identity's files have been read; it looks at them now.
    [[nodiscard]] std::uint64_t version(const runtime::TlsIdentity& identity, TlsRole role);

 private:
    using Stamps = std::array<identity::FileStamp, 4>;
    struct Entry {
        TlsContext context;
        Stamps seen;  // of the files when last looked into
        std::uint64_t version = 1;
    };
    [[nodiscard]] Result<Entry*> find(const runtime::TlsIdentity& identity, TlsRole role);
    [[nodiscard]] static Stamps stamps_of(const runtime::TlsIdentity& identity);
    void warn_of_missing_lists(const runtime::TlsIdentity& identity, SSL_CTX& context);

    runtime::Log log_;
    TlsVersions versions_;
    std::mutex mutex_;
    std::map<std::string, Entry> entries_;  // bounded by the identities in the configuration
};

// Whether a certificate that fails with `error` at `depth` of its chain is let pass. A revocation
// list counts wherever in the chain its authority stands, but only the authority that signed the
// peer itself must have one.
[[nodiscard]] bool is_excused(int error, int depth);
[[nodiscard]] runtime::Authority authority_from(const X509& certificate);
[[nodiscard]] std::vector<runtime::Authority> trusted_authorities(const SSL_CTX& context);
// Reads the files of an identity. Blocks for three small files.
[[nodiscard]] Result<TlsContext> load_tls_context(
    const runtime::TlsIdentity& identity, TlsRole role, TlsVersions versions = {}
);

}  // namespace sealane::asio_runtime
