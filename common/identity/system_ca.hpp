#pragma once
// Finds the host's bundle of certificate authorities. The defaults of libcurl and OpenSSL are paths
// of the machine that built them.

#include <array>
#include <cstdlib>
#include <string>
#include <unistd.h>

namespace sealane::identity {

// Returns the first readable bundle below `root`, or else Debian's path.
[[nodiscard]] inline const char* installed_ca_bundle(const std::string& root = "") {
    constexpr std::array kBundles{
        "/etc/ssl/certs/ca-certificates.crt",                 // Debian, Ubuntu, Arch
        "/etc/pki/tls/certs/ca-bundle.crt",                   // RHEL, Amazon Linux
        "/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem",  // Fedora
        "/etc/ssl/ca-bundle.pem",                             // SUSE
        "/etc/ssl/cert.pem",                                  // Alpine
    };
    for (const char* const path : kBundles)
        if (::access((root + path).c_str(), R_OK) == 0) return path;
    return kBundles.front();
}

// SSL_CERT_FILE takes precedence.
[[nodiscard]] inline const char* system_ca_file() {
    const char* const named = ::secure_getenv("SSL_CERT_FILE");
    return named != nullptr && *named != 0 ? named : installed_ca_bundle();
}

}  // namespace sealane::identity
