#pragma once
// The JKS format of Java's keytool. Numbers are big-endian, `text` has a 16-bit length and `bytes`
// a 32-bit one:
//   FEEDFEED, version (1 or 2), number of entries, the entries, digest (20 bytes)
//   entry 1: alias text, time (8 bytes), protected key bytes, number of certificates, certificates
//   entry 2: alias text, time (8 bytes), a trusted certificate
//   certificate: type text (version 2 only), DER bytes
// The digest is SHA-1 of the password in UTF-16, a fixed phrase, and everything before the digest.

#include "common/identity/key_store.hpp"

#include <cstddef>

namespace sealane::identity {

inline constexpr std::size_t kMostJksBytes = std::size_t{1} << 20U;
inline constexpr std::size_t kMostJksCertificates = 2000;

[[nodiscard]] bool is_jks(std::string_view bytes);
// kBadConfig: damaged, over a limit, or a wrong password.
[[nodiscard]] Result<KeyStore> read_jks(std::string_view bytes, const KeyStoreAccess& access);

}  // namespace sealane::identity
