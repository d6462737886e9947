#include "broker/pair/listener_certificate.hpp"

#include "common/identity/certificate_facts.hpp"
#include "common/identity/secret_file.hpp"

namespace sealane::broker {

bool ListenerCertificate::is_invalid() {
    const std::lock_guard guard(mutex_);
    if (!listener_.tls || world_.now() < next_reading_) return is_invalid_;
    next_reading_ = world_.now() + 1s;
    const auto pem =
        identity::read_small_file(listener_.tls->certificate_file, identity::FileSecrecy::kPublic);
    const auto chain = pem ? identity::read_certificates(*pem) : fail(pem.error());
    // The answer is kept for 1 s, and must not outlast the certificate.
    const WallTime now = world_.wall();
    const WallTime soon{now.ms + 1000};
    is_invalid_ = chain && !(chain->front().is_valid_at(now) && chain->front().is_valid_at(soon));
    if (!chain) return is_invalid_;
    const std::string host = listener_.advertised.value_or(listener_.address).host;
    const bool names_host = identity::names_host(chain->front(), host);
    has_named_host_ = has_named_host_ || names_host;
    is_invalid_ = is_invalid_ || (has_named_host_ && !names_host);
    return is_invalid_;
}

}  // namespace sealane::broker
