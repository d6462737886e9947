#include "common/identity/key_store.hpp"

#include "common/identity/jks.hpp"

#include <openssl/err.h>
#include <openssl/pkcs12.h>
#include <openssl/provider.h>

#include <algorithm>
#include <optional>

namespace sealane::identity {

namespace {

using Pkcs12Ptr = std::unique_ptr<PKCS12, Freer<PKCS12_free>>;
using ProviderPtr = std::unique_ptr<OSSL_PROVIDER, Freer<OSSL_PROVIDER_unload>>;

constexpr std::string_view kJceksMagic = "\xCE\xCE\xCE\xCE";

// A DER sequence of more than 127 bytes. No text has such a second byte after an ASCII one.
bool is_pkcs12(std::string_view bytes) {
    if (bytes.size() < 2 || bytes[0] != '\x30') return false;
    const auto length = static_cast<unsigned char>(bytes[1]);
    return length >= 0x80 && length <= 0x84;
}

// PKCS#12 does not say which certificates form the key's chain.
void take_issuers(KeyStore& store) {
    while (!store.chain.empty()) {
        X509* const last = store.chain.back().get();
        if (X509_check_issued(last, last) == X509_V_OK) return;
        const auto issuer = std::ranges::find_if(store.others, [last](const X509Ptr& other) {
            return X509_check_issued(other.get(), last) == X509_V_OK;
        });
        if (issuer == store.others.end()) return;
        store.chain.push_back(std::move(*issuer));
        store.others.erase(issuer);
    }
}

std::optional<KeyStore> decrypt_pkcs12(PKCS12& file, const KeyStoreAccess& access) {
    EVP_PKEY* key = nullptr;
    X509* own = nullptr;
    STACK_OF(X509)* others = nullptr;
    if (PKCS12_parse(&file, access.store_password.c_str(), &key, &own, &others) != 1)
        return std::nullopt;
    KeyStore store;
    store.key.reset(key);
    if (own != nullptr) store.chain.emplace_back(own);
    while (sk_X509_num(others) > 0) store.others.emplace_back(sk_X509_shift(others));
    sk_X509_free(others);
    if (access.wants_key) {
        take_issuers(store);
    } else {
        store.key.reset();
    }
    return store;
}

Result<KeyStore> read_pkcs12(std::string_view bytes, const KeyStoreAccess& access) {
    const Pkcs12Ptr file(d2i_PKCS12_bio(bio_over(bytes).get(), nullptr));
    if (file == nullptr)
        return fail(ErrorCode::kBadConfig, "not a PKCS#12 store: " + take_openssl_error());
    if (auto store = decrypt_pkcs12(*file, access)) return *std::move(store);
    const bool wrong_password =
        ERR_GET_REASON(ERR_peek_last_error()) == PKCS12_R_MAC_VERIFY_FAILURE;
    ERR_clear_error();
    if (wrong_password)
        return fail(
            ErrorCode::kBadConfig, "the store's password is wrong, or the store is damaged"
        );
    // Before 8u301 and 11.0.12, Java encrypted certificates with RC2.
    const ProviderPtr legacy(OSSL_PROVIDER_try_load(nullptr, "legacy", 1));
    if (auto store = decrypt_pkcs12(*file, access)) return *std::move(store);
    return fail(ErrorCode::kBadConfig, "cannot decrypt the store: " + take_openssl_error());
}

}  // namespace

bool is_key_store(std::string_view bytes) {
    return is_pkcs12(bytes) || is_jks(bytes) || bytes.starts_with(kJceksMagic);
}

Result<KeyStore> read_key_store(std::string_view bytes, const KeyStoreAccess& access) {
    if (is_jks(bytes)) return read_jks(bytes, access);
    if (!bytes.starts_with(kJceksMagic)) return read_pkcs12(bytes, access);
    return fail(
        ErrorCode::kBadConfig,
        "JCEKS stores are not supported: convert it with keytool -importkeystore "
        "-deststoretype PKCS12"
    );
}

}  // namespace sealane::identity
