#include "common/runtime_asio/kerberos_tickets.hpp"

#include "common/base/text.hpp"

#include <atomic>

namespace sealane::asio_runtime {
namespace {

constexpr Duration kAskKdcAtMostEvery = std::chrono::seconds(3);

// A cache in memory outlives its handles, so it has to be destroyed by name.
struct CachedCredential : GssCredential {
    CachedCredential() = default;
    CachedCredential(const CachedCredential&) = delete;
    CachedCredential& operator=(const CachedCredential&) = delete;
    ~CachedCredential() {
        handle.reset();
        destroy_ticket_cache(cache);
    }

    static inline std::atomic<std::uint64_t> caches = 0;
    const std::string cache = concat("MEMORY:sealane-", ++caches);
};

}  // namespace

Result<KerberosTickets::Credential> KerberosTickets::current(Instant now) {
    if (keytab_.empty()) return from_ticket_cache();
    std::unique_lock lock(mutex_);
    if (now < renew_at_ && now < expires_at_) return credential_;
    if (now < renew_at_ && last_failure_) return fail(*last_failure_);
    asked_at_ = now;
    renew_at_ = now + kAskKdcAtMostEvery;
    lock.unlock();
    auto renewed = from_keytab();
    lock.lock();
    if (!renewed) {
        last_failure_ = renewed.error();
        if (now < expires_at_) return credential_;
        return renewed;
    }
    const Duration lifetime = std::chrono::seconds((*renewed)->seconds_left);
    credential_ = *renewed;
    last_failure_.reset();
    renew_at_ = now + lifetime / 2;
    expires_at_ = now + lifetime;
    return renewed;
}

void KerberosTickets::renew_soon() {
    const std::lock_guard guard(mutex_);
    renew_at_ = std::min(renew_at_, asked_at_ + kAskKdcAtMostEvery);
}

Result<KerberosTickets::Credential> KerberosTickets::from_keytab() const {
    auto cached = std::make_shared<CachedCredential>();
    const std::string keytab = "FILE:" + keytab_;
    auto acquired = acquire_gss_credential(
        principal_,
        GSS_C_INITIATE,
        {{"client_keytab", keytab.c_str()}, {"ccache", cached->cache.c_str()}}
    );
    if (!acquired) {
        // For a client, the library reports a missing key as a missing ticket cache.
        const auto keys =
            acquire_gss_credential(principal_, GSS_C_ACCEPT, {{"keytab", keytab.c_str()}});
        return fail((keys ? acquired.error() : keys.error()).in("with the keytab " + keytab_));
    }
    static_cast<GssCredential&>(*cached) = *std::move(acquired);
    return cached;
}

Result<KerberosTickets::Credential> KerberosTickets::from_ticket_cache() const {
    auto acquired = acquire_gss_credential(principal_, GSS_C_INITIATE, {});
    if (acquired && acquired->seconds_left > 0)
        return std::make_shared<const GssCredential>(*std::move(acquired));
    return fail(
        ErrorCode::kSaslAuthenticationFailed,
        (acquired ? "your ticket has expired" : acquired.error().detail()) +
            "; run kinit, or name a keytab as the secret file"
    );
}

}  // namespace sealane::asio_runtime
