#include "common/runtime_asio/tls_contexts.hpp"

#include "common/identity/certificate_facts.hpp"
#include "common/identity/identity_files.hpp"
#include "common/identity/key_store.hpp"
#include "common/identity/open_to_others.hpp"
#include "common/identity/openssl_owner.hpp"
#include "common/runtime_asio/error_map.hpp"

#include <openssl/err.h>
#include <openssl/ssl.h>
#include <openssl/x509_vfy.h>

#include <cerrno>
#include <sys/stat.h>
#include <unistd.h>

namespace sealane::asio_runtime {
namespace {

using runtime::TlsIdentity;
using Auth = TlsIdentity::ClientAuth;

// AES-128 first: a sixth cheaper than AES-256 where the processor has AES instructions.
constexpr const char* kCipherSuites =
    "TLS_AES_128_GCM_SHA256:TLS_AES_256_GCM_SHA384:TLS_CHACHA20_POLY1305_SHA256";
// The same for TLS 1.2, where the key exchange is part of the name (RFC 9325, 4.2).
constexpr const char* kCiphers12 =
    "ECDHE-ECDSA-AES128-GCM-SHA256:ECDHE-RSA-AES128-GCM-SHA256:"
    "ECDHE-ECDSA-AES256-GCM-SHA384:ECDHE-RSA-AES256-GCM-SHA384:"
    "ECDHE-ECDSA-CHACHA20-POLY1305:ECDHE-RSA-CHACHA20-POLY1305";

std::string about(const TlsIdentity& identity) {
    return "TLS domain '" + identity.domain + "': ";
}

std::unexpected<Error> unusable(
    const TlsIdentity& identity, std::string_view kind, const std::string& path
) {
    return fail(
        ErrorCode::kBadConfig,
        about(identity) + std::string(kind) + " " + path + ": " + identity::take_openssl_error()
    );
}

// OpenSSL asks for the password of an encrypted PEM key here, and not on the terminal.
struct KeyPassword {
    std::string text;
    bool asked = false;
};
int give_password(char* into, int room, int /*writing*/, void* data) {
    auto* const password = static_cast<KeyPassword*>(data);
    if (password == nullptr || std::ssize(password->text) > room) return -1;
    password->asked = true;
    if (password->text.empty()) return -1;
    return static_cast<int>(password->text.copy(into, password->text.size()));
}

Status check_readable(const TlsIdentity& identity, std::string_view kind, const std::string& path) {
    if (::access(path.c_str(), R_OK) == 0) return {};
    return fail(file_error(errno, about(identity) + std::string(kind) + " " + path));
}

Status check_key_mode(const TlsIdentity& identity) {
    struct stat status{};
    if (::stat(identity.key_file.c_str(), &status) != 0 || !identity::open_to_others(status))
        return {};
    return fail(
        ErrorCode::kPermissionDenied,
        about(identity) + "key " + identity::describe_open_secret(identity.key_file)
    );
}

// Empty if the file is PEM.
Result<std::optional<identity::KeyStore>> open_store(
    const TlsIdentity& identity, const std::string& path, const identity::KeyStoreAccess& access
) {
    // A file that cannot be read here, such as a large bundle of CAs, is left to OpenSSL.
    const auto bytes = identity::read_pem_file(path);
    if (!bytes || !identity::is_key_store(*bytes)) return std::nullopt;
    auto store = identity::read_key_store(*bytes, access);
    if (store) return *std::move(store);
    return fail(ErrorCode::kBadConfig, about(identity) + path + ": " + store.error().detail());
}

Status use_key_store(
    SSL_CTX* context, const TlsIdentity& identity, const identity::KeyStore& store
) {
    if (store.key == nullptr || store.chain.empty()) {
        return fail(
            ErrorCode::kBadConfig,
            about(identity) + "key store " + identity.key_file + " holds no private key"
        );
    }
    if (identity.key_store_password.empty() && identity.key_password.empty())
        SEALANE_CHECK(check_key_mode(identity));
    bool used = SSL_CTX_use_certificate(context, store.chain.front().get()) == 1 &&
                SSL_CTX_use_PrivateKey(context, store.key.get()) == 1;
    for (std::size_t i = 1; used && i < store.chain.size(); ++i)
        used = SSL_CTX_add1_chain_cert(context, store.chain[i].get()) == 1;
    if (used && SSL_CTX_check_private_key(context) == 1) return {};
    return unusable(identity, "key store", identity.key_file);
}

// As in Java, each certificate of a trust store is an anchor, whether it is self-signed or not.
Status use_trust_store(
    SSL_CTX* context, const TlsIdentity& identity, identity::KeyStore store, TlsRole role
) {
    if (!store.chain.empty()) store.others.push_back(std::move(store.chain.front()));
    if (store.others.empty()) {
        return fail(
            ErrorCode::kBadConfig,
            about(identity) + "trust store " + identity.ca_file + " holds no certificate"
        );
    }
    X509_STORE* const trusted = SSL_CTX_get_cert_store(context);
    X509_STORE_set_flags(trusted, X509_V_FLAG_PARTIAL_CHAIN);
    for (const identity::X509Ptr& anchor : store.others) {
        if (X509_STORE_add_cert(trusted, anchor.get()) != 1 ||
            (role == TlsRole::kServer && SSL_CTX_add_client_CA(context, anchor.get()) != 1))
            return unusable(identity, "trust store", identity.ca_file);
    }
    return {};
}

Status load_own_certificate(SSL_CTX* context, const TlsIdentity& identity) {
    SEALANE_CHECK(check_readable(identity, "certificate", identity.certificate_file));
    SEALANE_CHECK(check_readable(identity, "key", identity.key_file));
    SEALANE_TRY(
        const auto store,
        open_store(
            identity, identity.key_file, {identity.key_store_password, identity.key_password}
        )
    );
    if (store) return use_key_store(context, identity, *store);
    KeyPassword password{
        identity.key_password.empty() ? identity.key_store_password : identity.key_password
    };
    if (password.text.empty()) SEALANE_CHECK(check_key_mode(identity));
    SSL_CTX_set_default_passwd_cb(context, &give_password);
    const char* const certificate = identity.certificate_file.c_str();
    if (SSL_CTX_use_certificate_chain_file(context, certificate) != 1)
        return unusable(identity, "certificate", identity.certificate_file);
    SSL_CTX_set_default_passwd_cb_userdata(context, &password);
    const int used =
        SSL_CTX_use_PrivateKey_file(context, identity.key_file.c_str(), SSL_FILETYPE_PEM);
    SSL_CTX_set_default_passwd_cb_userdata(context, nullptr);
    if (!password.asked) SEALANE_CHECK(check_key_mode(identity));
    if (used != 1) {
        ERR_clear_error();
        return fail(
            ErrorCode::kBadConfig,
            about(identity) + "key " + identity.key_file +
                (password.text.empty() ? " is not an unencrypted PEM key"
                                       : " is not a PEM key with this password") +
                " that belongs to the certificate " + identity.certificate_file
        );
    }
    if (SSL_CTX_check_private_key(context) != 1)
        return unusable(identity, "key", identity.key_file);
    return {};
}

// Such a CA is an anchor itself: its root would also admit the other intermediates below it.
bool has_intermediate_without_issuer(const SSL_CTX& context) {
    STACK_OF(X509)* const all = X509_STORE_get1_all_certs(SSL_CTX_get_cert_store(&context));
    bool found = false;
    for (int i = 0; i < sk_X509_num(all); ++i)
        found = found ||
                X509_find_by_subject(all, X509_get_issuer_name(sk_X509_value(all, i))) == nullptr;
    sk_X509_pop_free(all, &X509_free);
    return found;
}

Status load_trust(SSL_CTX* context, const TlsIdentity& identity, TlsRole role) {
    SEALANE_CHECK(check_readable(identity, "ca", identity.ca_file));
    SEALANE_TRY(
        auto store,
        open_store(
            identity,
            identity.ca_file,
            {.store_password = identity.trust_store_password, .wants_key = false}
        )
    );
    if (store) return use_trust_store(context, identity, *std::move(store), role);
    if (SSL_CTX_load_verify_file(context, identity.ca_file.c_str()) != 1)
        return unusable(identity, "ca", identity.ca_file);
    if (has_intermediate_without_issuer(*context))
        X509_STORE_set_flags(SSL_CTX_get_cert_store(context), X509_V_FLAG_PARTIAL_CHAIN);
    if (role == TlsRole::kServer) {
        // Tells clients with several certificates which one is wanted.
        SSL_CTX_set_client_CA_list(context, SSL_load_client_CA_file(identity.ca_file.c_str()));
    }
    return {};
}

// Peers, and the authorities between them and the root, are looked up in the lists of those who
// signed them. Without a list of its own authority a peer is refused; is_excused() has the rest.
Status load_revocations(SSL_CTX* context, const TlsIdentity& identity) {
    if (identity.crl_file.empty()) return {};
    SEALANE_CHECK(check_readable(identity, "crl", identity.crl_file));
    X509_STORE* const store = SSL_CTX_get_cert_store(context);
    X509_LOOKUP* const lookup = X509_STORE_add_lookup(store, X509_LOOKUP_file());
    SEALANE_ASSERT(lookup != nullptr);
    if (X509_load_crl_file(lookup, identity.crl_file.c_str(), X509_FILETYPE_PEM) <= 0)
        return unusable(identity, "crl", identity.crl_file);
    X509_STORE_set_flags(store, X509_V_FLAG_CRL_CHECK | X509_V_FLAG_CRL_CHECK_ALL);
    return {};
}

int number_of(TlsVersion version) {
    return version == TlsVersion::kTls12 ? TLS1_2_VERSION : TLS1_3_VERSION;
}

void set_policy(SSL_CTX* context, TlsVersions versions) {
    SEALANE_ASSERT(SSL_CTX_set_min_proto_version(context, number_of(versions.oldest)) == 1);
    SEALANE_ASSERT(SSL_CTX_set_max_proto_version(context, number_of(versions.newest)) == 1);
    SEALANE_ASSERT(SSL_CTX_set_ciphersuites(context, kCipherSuites) == 1);
    SEALANE_ASSERT(SSL_CTX_set_cipher_list(context, kCiphers12) == 1);
    SSL_CTX_set_session_cache_mode(context, SSL_SESS_CACHE_OFF);
    SSL_CTX_set_num_tickets(context, 0);
    SSL_CTX_set_options(
        context, SSL_OP_NO_TICKET | SSL_OP_NO_COMPRESSION | SSL_OP_NO_RENEGOTIATION
    );
    SSL_CTX_set_mode(context, SSL_MODE_RELEASE_BUFFERS);  // idle connections cost little
}

// Subjects of the authorities in `store` that have no revocation list there.
std::vector<std::string> authorities_without_list(const X509_STORE& store) {
    const STACK_OF(X509_OBJECT)* const all = X509_STORE_get0_objects(&store);
    const auto has_list = [all](const X509& authority) {
        for (int i = 0; i < sk_X509_OBJECT_num(all); ++i) {
            const X509_CRL* const list = X509_OBJECT_get0_X509_CRL(sk_X509_OBJECT_value(all, i));
            if (list != nullptr &&
                X509_NAME_cmp(X509_CRL_get_issuer(list), X509_get_subject_name(&authority)) == 0)
                return true;
        }
        return false;
    };
    std::vector<std::string> without;
    for (int i = 0; i < sk_X509_OBJECT_num(all); ++i) {
        const X509* const authority = X509_OBJECT_get0_X509(sk_X509_OBJECT_value(all, i));
        if (authority != nullptr && !has_list(*authority))
            without.push_back(identity::facts_of(*authority).subject);
    }
    return without;
}

}  // namespace

bool is_excused(int error, int depth) {
    return error == X509_V_ERR_UNABLE_TO_GET_CRL && depth > 0;
}

runtime::Authority authority_from(const X509& certificate) {
    identity::CertificateFacts facts = identity::facts_of(certificate);
    return {std::move(facts.subject), std::move(facts.key_fingerprint)};
}

// Handshakes on the pool use the store meanwhile, so this takes a copy under its lock.
std::vector<runtime::Authority> trusted_authorities(const SSL_CTX& context) {
    STACK_OF(X509)* const all = X509_STORE_get1_all_certs(SSL_CTX_get_cert_store(&context));
    std::vector<runtime::Authority> authorities;
    for (int i = 0; i < sk_X509_num(all); ++i)
        authorities.push_back(authority_from(*sk_X509_value(all, i)));
    sk_X509_pop_free(all, &X509_free);
    return authorities;
}

Result<TlsContext> load_tls_context(
    const TlsIdentity& identity, TlsRole role, TlsVersions versions
) {
    ERR_clear_error();
    TlsContext context(SSL_CTX_new(TLS_method()), &SSL_CTX_free);
    SEALANE_ASSERT(context != nullptr);
    set_policy(context.get(), versions);
    const bool wants_own = role == TlsRole::kServer || !identity.certificate_file.empty();
    if (wants_own) SEALANE_CHECK(load_own_certificate(context.get(), identity));
    const bool verifies = role == TlsRole::kClient || identity.client_auth != Auth::kNone;
    if (verifies) SEALANE_CHECK(load_trust(context.get(), identity, role));
    if (verifies) SEALANE_CHECK(load_revocations(context.get(), identity));
    int mode = verifies ? SSL_VERIFY_PEER : SSL_VERIFY_NONE;
    if (role == TlsRole::kServer && identity.client_auth == Auth::kRequired)
        mode |= SSL_VERIFY_FAIL_IF_NO_PEER_CERT;
    SSL_CTX_set_verify(context.get(), mode, nullptr);
    return context;
}

TlsContexts::Stamps TlsContexts::stamps_of(const TlsIdentity& identity) {
    return {
        identity::stamp_of(identity.ca_file),
        identity::stamp_of(identity.certificate_file),
        identity::stamp_of(identity.key_file),
        identity::stamp_of(identity.crl_file)
    };
}

Result<TlsContext> TlsContexts::get(const TlsIdentity& identity, TlsRole role) {
    const std::lock_guard guard(mutex_);
    SEALANE_TRY(const Entry* const entry, find(identity, role));
    return entry->context;
}

std::uint64_t TlsContexts::version(const TlsIdentity& identity, TlsRole role) {
    const std::lock_guard guard(mutex_);
    const auto entry = find(identity, role);
    return entry ? (*entry)->version : 0;
}

void TlsContexts::warn_of_missing_lists(const TlsIdentity& identity, SSL_CTX& context) {
    if (identity.crl_file.empty()) return;
    for (const std::string& authority :
         authorities_without_list(*SSL_CTX_get_cert_store(&context))) {
        log_.warning(
            "an authority has no revocation list: clients that it signed are refused, and "
            "authorities that it signed cannot be revoked",
            {{"domain", identity.domain}, {"authority", authority}, {"crl", identity.crl_file}}
        );
    }
}

Result<TlsContexts::Entry*> TlsContexts::find(const TlsIdentity& identity, TlsRole role) {
    std::string name = identity.domain;
    for (const std::string& part :
         {identity.ca_file, identity.certificate_file, identity.key_file, identity.crl_file}) {
        name.append(1, '\0').append(part);
    }
    name.append(1, static_cast<char>('0' + static_cast<int>(identity.client_auth)));
    name.append(1, role == TlsRole::kServer ? 's' : 'c');
    const Stamps now = stamps_of(identity);
    const auto found = entries_.find(name);
    if (found == entries_.end()) {
        SEALANE_TRY(TlsContext context, load_tls_context(identity, role, versions_));
        warn_of_missing_lists(identity, *context);
        return &entries_.emplace(std::move(name), Entry{context, now}).first->second;
    }
    Entry& entry = found->second;
    if (now == entry.seen) return &entry;
    entry.seen = now;
    auto renewed = load_tls_context(identity, role, versions_);
    if (renewed) {
        entry.context = *std::move(renewed);
        warn_of_missing_lists(identity, *entry.context);
        ++entry.version;
        log_.info("certificates reloaded", {{"domain", identity.domain}});
    } else {
        log_.warning(
            "changed certificates cannot be used; the old ones stay in use",
            {{"domain", identity.domain}, {"error", renewed.error()}}
        );
    }
    return &entry;
}

}  // namespace sealane::asio_runtime
