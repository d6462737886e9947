#include "common/runtime/world.hpp"

#include "common/runtime/http_client.hpp"
#include "common/runtime/kerberos.hpp"
#include "common/runtime/peer_checks.hpp"
#include "common/runtime/resolver.hpp"

namespace sealane::runtime {

Task<void> World::sleep_until(Instant at) {
    (void)co_await waits().wait(at, nullptr);
}

Task<void> World::sleep(Duration delay) {
    co_await sleep_until(now() + delay);
}

PeerChecks& peer_checks_of(World& world) {
    return dynamic_cast<PeerChecks&>(world.network());
}

std::unique_ptr<HttpClient> open_http_client(World& world) {
    return dynamic_cast<HttpAccess&>(world).new_http_client();
}

Result<Kerberos*> kerberos_of(World& world) {
    auto* const access = dynamic_cast<KerberosAccess*>(&world);
    if (access == nullptr) return fail(ErrorCode::kUnsupported, "this World has no Kerberos");
    return access->kerberos();
}

Resolver& resolver_of(World& world) {
    return dynamic_cast<ResolverAccess&>(world.network()).resolver();
}

}  // namespace sealane::runtime
