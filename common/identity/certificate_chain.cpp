#include "common/identity/certificate_chain.hpp"

#include "common/identity/openssl_owner.hpp"

#include <openssl/err.h>
#include <openssl/pem.h>
#include <openssl/x509_vfy.h>
#include <openssl/x509v3.h>

namespace sealane::identity {
namespace {

void free_certificate_stack(STACK_OF(X509) * stack) {
    sk_X509_pop_free(stack, X509_free);
}
using CertificateStack = std::unique_ptr<STACK_OF(X509), Freer<free_certificate_stack>>;

CertificateStack certificate_stack(std::string_view pem) {
    CertificateStack stack(sk_X509_new_null());
    const BioPtr text = bio_over(pem);
    while (X509* const next = PEM_read_bio_X509_AUX(text.get(), nullptr, nullptr, nullptr))
        if (sk_X509_push(stack.get(), next) == 0) X509_free(next);
    ERR_clear_error();
    return stack;
}

// OpenSSL would otherwise ask the terminal for the password of an encrypted key.
int no_key_password(char* /*buffer*/, int /*size*/, int /*writing*/, void* /*data*/) {
    return -1;
}

// A certificate without the extension has all bits of its extended key usage set.
Status check_usages(const STACK_OF(X509) * chain, CheckedUsage usage) {
    X509* const leaf = sk_X509_value(chain, 0);
    if (usage == CheckedUsage::kNone || (X509_get_extension_flags(leaf) & EXFLAG_XKUSAGE) == 0)
        return {};
    const std::uint32_t checked =
        usage == CheckedUsage::kServer ? XKU_SSL_SERVER : XKU_SSL_SERVER | XKU_SSL_CLIENT;
    for (int i = 1; i < sk_X509_num(chain); ++i) {
        const std::uint32_t missing = checked & X509_get_extended_key_usage(leaf) &
                                      ~X509_get_extended_key_usage(sk_X509_value(chain, i));
        if (missing != 0)
            return fail(
                ErrorCode::kBadConfig,
                std::string("the extended key usage of a CA lacks ") +
                    ((missing & XKU_SSL_SERVER) != 0 ? "serverAuth" : "clientAuth")
            );
    }
    return {};
}

Status verify_pem(
    std::string_view chain_pem, std::string_view trusted_pem, CheckedUsage usage, unsigned flags
) {
    const CertificateStack chain = certificate_stack(chain_pem);
    X509* const leaf = sk_X509_value(chain.get(), 0);
    if (leaf == nullptr) return fail(ErrorCode::kBadConfig, "it holds no certificate");
    const CertificateStack trusted = certificate_stack(trusted_pem);
    const std::unique_ptr<X509_STORE_CTX, Freer<X509_STORE_CTX_free>> context(X509_STORE_CTX_new());
    if (context == nullptr || X509_STORE_CTX_init(context.get(), nullptr, leaf, chain.get()) != 1)
        return fail(ErrorCode::kIo, take_openssl_error());
    X509_STORE_CTX_set0_trusted_stack(context.get(), trusted.get());
    X509_STORE_CTX_set_flags(context.get(), X509_V_FLAG_NO_CHECK_TIME | flags);
    const bool is_trusted = X509_verify_cert(context.get()) == 1;
    ERR_clear_error();
    if (is_trusted) return check_usages(X509_STORE_CTX_get0_chain(context.get()), usage);
    const std::string why = X509_verify_cert_error_string(X509_STORE_CTX_get_error(context.get()));
    return fail(ErrorCode::kBadConfig, "the CA did not sign it (" + why + ")");
}

}  // namespace

Status check_issuers(std::string_view chain_pem, std::string_view trusted_pem, CheckedUsage usage) {
    return verify_pem(chain_pem, trusted_pem, usage, X509_V_FLAG_PARTIAL_CHAIN);
}

bool reaches_root(std::string_view authority_pem, std::string_view bundle_pem) {
    return verify_pem(authority_pem, bundle_pem, CheckedUsage::kNone, 0).has_value();
}

Status check_chain(const Credential& credential, std::string_view trusted_pem) {
    const CertificateStack chain = certificate_stack(credential.certificate_pem);
    X509* const leaf = sk_X509_value(chain.get(), 0);
    if (leaf == nullptr) return fail(ErrorCode::kBadConfig, "it holds no certificate");
    const KeyPtr key(PEM_read_bio_PrivateKey(
        bio_over(credential.key_pem).get(), nullptr, no_key_password, nullptr
    ));
    const bool fits_key = key != nullptr && X509_check_private_key(leaf, key.get()) == 1;
    ERR_clear_error();
    if (!fits_key) return fail(ErrorCode::kBadConfig, "its key file does not hold its key");
    return check_issuers(credential.certificate_pem, trusted_pem, CheckedUsage::kAll);
}

}  // namespace sealane::identity
