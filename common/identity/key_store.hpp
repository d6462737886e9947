#pragma once
// Java's key stores and trust stores: PKCS#12, which OpenSSL reads, and JKS (jks.hpp). The format
// is recognized by the content, as Java does whatever ssl.keystore.type says.

#include "common/base/result.hpp"
#include "common/identity/openssl_owner.hpp"

#include <string>
#include <string_view>
#include <vector>

namespace sealane::identity {

struct KeyStore {
    KeyPtr key;                   // the first private key; null if there is none, or none was asked
    std::vector<X509Ptr> chain;   // the key's certificate, then its issuers
    std::vector<X509Ptr> others;  // certificates that belong to no key
};

struct KeyStoreAccess {
    // Empty: the integrity of a JKS store is not checked, as in Java.
    std::string store_password;
    std::string key_password = {};  // empty: the store's password
    bool wants_key = true;          // false for a trust store
};

// Whether the bytes begin like a binary store. PEM files do not.
[[nodiscard]] bool is_key_store(std::string_view bytes);

// kBadConfig says what is wrong and never quotes a password.
[[nodiscard]] Result<KeyStore> read_key_store(std::string_view bytes, const KeyStoreAccess& access);

}  // namespace sealane::identity
