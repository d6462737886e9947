#include "common/identity/certificate_usage.hpp"

#include "common/identity/openssl_owner.hpp"

#include <openssl/pem.h>

namespace sealane::identity {

bool permits_client_usage(std::string_view pem) {
    const X509Ptr certificate(PEM_read_bio_X509(bio_over(pem).get(), nullptr, nullptr, nullptr));
    return certificate && (X509_get_extended_key_usage(certificate.get()) & XKU_SSL_CLIENT) != 0;
}

}  // namespace sealane::identity
