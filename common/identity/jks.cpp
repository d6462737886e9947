#include "common/identity/jks.hpp"

#include "common/identity/certificate_facts.hpp"

#include <openssl/err.h>
#include <openssl/pkcs12.h>
#include <openssl/sha.h>

#include <algorithm>
#include <array>
#include <cstdint>

namespace sealane::identity {

namespace {

constexpr std::string_view kJksMagic = "\xFE\xED\xFE\xED";
constexpr std::string_view kJksDigestPhrase = "Mighty Aphrodite";
constexpr std::size_t kSha1Bytes = SHA_DIGEST_LENGTH;
constexpr std::uint32_t kKeyEntry = 1;
constexpr std::uint32_t kTrustedEntry = 2;

std::unexpected<Error> bad_jks(std::string_view why) {
    return fail(ErrorCode::kBadConfig, std::string(why));
}

std::string sha1_of(std::string_view bytes) {
    std::array<unsigned char, kSha1Bytes> digest{};
    EVP_Digest(bytes.data(), bytes.size(), digest.data(), nullptr, EVP_sha1(), nullptr);
    return {digest.begin(), digest.end()};
}

// Big-endian, as Java's characters are hashed.
std::string utf16_of(const std::string& password) {
    int size = 0;
    unsigned char* const units = OPENSSL_utf82uni(password.c_str(), -1, nullptr, &size);
    if (units == nullptr) return {};
    std::string bytes(units, units + size - 2);  // without the terminator
    OPENSSL_clear_free(units, static_cast<std::size_t>(size));
    return bytes;
}

// The protected key is an EncryptedPrivateKeyInfo around a salt, the PKCS#8 key XOR a chain of
// digests that begins at the salt, and a digest of the password and the key.
Result<KeyPtr> unprotect_key(std::string_view der, const std::string& password) {
    const std::unique_ptr<X509_SIG, Freer<X509_SIG_free>> info(
        d2i_PKCS8_bio(bio_over(der).get(), nullptr)
    );
    const ASN1_OCTET_STRING* octets = nullptr;
    if (info != nullptr) X509_SIG_get0(info.get(), nullptr, &octets);
    const auto size = static_cast<std::size_t>(octets == nullptr ? 0 : ASN1_STRING_length(octets));
    if (size <= 2 * kSha1Bytes) return bad_jks("the private key is damaged");
    const std::string data(ASN1_STRING_get0_data(octets), ASN1_STRING_get0_data(octets) + size);
    const std::string secret = utf16_of(password);
    std::string key = data.substr(kSha1Bytes, size - (2 * kSha1Bytes));
    std::string pad = data.substr(0, kSha1Bytes);
    for (std::size_t i = 0; i < key.size(); ++i) {
        if (i % kSha1Bytes == 0) pad = sha1_of(secret + pad);
        key[i] = static_cast<char>(key[i] ^ pad[i % kSha1Bytes]);
    }
    if (!equal_in_constant_time(sha1_of(secret + key), data.substr(size - kSha1Bytes)))
        return bad_jks("the key's password is wrong");
    KeyPtr parsed(d2i_PrivateKey_bio(bio_over(key).get(), nullptr));
    OPENSSL_cleanse(key.data(), key.size());
    if (parsed == nullptr) return bad_jks("the private key is damaged");
    return parsed;
}

class JksReader {
 public:
    JksReader(std::string_view bytes, const KeyStoreAccess& access)
        : rest_(bytes), access_(&access) {}

    Result<KeyStore> read() {
        SEALANE_TRY(version_, number(4));
        if (version_ != 1 && version_ != 2) return bad_jks("the JKS version is not 1 or 2");
        SEALANE_TRY(const std::uint32_t entries, number(4));
        for (std::uint32_t i = 0; i < entries; ++i) SEALANE_CHECK(entry());
        if (!rest_.empty()) return bad_jks("the JKS store has bytes after its last entry");
        return std::move(store_);
    }

 private:
    Result<std::string_view> take(std::size_t count) {
        if (count > rest_.size()) return bad_jks("the JKS store is truncated");
        const std::string_view taken = rest_.substr(0, count);
        rest_.remove_prefix(count);
        return taken;
    }
    Result<std::uint32_t> number(std::size_t width) {
        SEALANE_TRY(const std::string_view digits, take(width));
        std::uint32_t value = 0;
        for (const char digit : digits) value = (value << 8U) | static_cast<unsigned char>(digit);
        return value;
    }
    Result<std::string_view> with_length(std::size_t width) {
        SEALANE_TRY(const std::uint32_t length, number(width));
        return take(length);
    }

    Result<X509Ptr> certificate() {
        if (++certificates_ > kMostJksCertificates)
            return bad_jks("the JKS store has more than 2000 certificates");
        if (version_ == 2) SEALANE_CHECK(with_length(2));
        SEALANE_TRY(const std::string_view der, with_length(4));
        X509Ptr parsed(d2i_X509_bio(bio_over(der).get(), nullptr));
        if (parsed == nullptr) return bad_jks("a certificate in the JKS store is damaged");
        return parsed;
    }

    Status entry() {
        constexpr std::size_t kTimeBytes = 8;
        SEALANE_TRY(const std::uint32_t kind, number(4));
        SEALANE_CHECK(with_length(2));
        SEALANE_CHECK(take(kTimeBytes));
        if (kind == kKeyEntry) return key_entry();
        if (kind != kTrustedEntry) return bad_jks("the JKS store has an entry of an unknown kind");
        SEALANE_TRY(X509Ptr trusted, certificate());
        store_.others.push_back(std::move(trusted));
        return {};
    }

    Status key_entry() {
        SEALANE_TRY(const std::string_view key, with_length(4));
        SEALANE_TRY(const std::uint32_t count, number(4));
        std::vector<X509Ptr> chain;
        for (std::uint32_t i = 0; i < count; ++i) {
            SEALANE_TRY(X509Ptr next, certificate());
            chain.push_back(std::move(next));
        }
        if (!store_.chain.empty() || chain.empty()) return {};
        store_.chain = std::move(chain);
        if (!access_->wants_key) return {};
        const bool own = !access_->key_password.empty();
        SEALANE_TRY(
            store_.key, unprotect_key(key, own ? access_->key_password : access_->store_password)
        );
        return {};
    }

    std::string_view rest_;
    const KeyStoreAccess* access_;
    std::uint32_t version_ = 0;
    std::size_t certificates_ = 0;
    KeyStore store_;
};

}  // namespace

bool is_jks(std::string_view bytes) {
    return bytes.starts_with(kJksMagic);
}

Result<KeyStore> read_jks(std::string_view bytes, const KeyStoreAccess& access) {
    if (bytes.size() > kMostJksBytes) return bad_jks("the JKS store is larger than 1 MiB");
    if (!is_jks(bytes) || bytes.size() < kJksMagic.size() + kSha1Bytes)
        return bad_jks("not a JKS store");
    const std::string_view body = bytes.substr(0, bytes.size() - kSha1Bytes);
    if (!access.store_password.empty()) {
        const std::string digest =
            sha1_of(utf16_of(access.store_password).append(kJksDigestPhrase).append(body));
        if (!equal_in_constant_time(digest, bytes.substr(body.size())))
            return bad_jks("the store's password is wrong, or the store is damaged");
    }
    auto store = JksReader(body.substr(kJksMagic.size()), access).read();
    ERR_clear_error();
    return store;
}

}  // namespace sealane::identity
