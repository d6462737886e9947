#include "broker/server/kerberos_exchange.hpp"

namespace sealane::broker {

runtime::Task<void> KerberosExchange::verify(std::string token, Instant deadline) {
    verified_ = co_await login_->step(std::move(token), deadline);
}

Result<KerberosExchange::Step> KerberosExchange::step(std::string_view, WallTime) {
    SEALANE_ASSERT(verified_.has_value());
    auto verified = *std::exchange(verified_, std::nullopt);
    if (!verified) return fail(std::move(verified).error());
    user_ = verified->client_principal;
    if (verified->is_last) {
        SEALANE_TRY(user_, rules_.name(verified->client_principal, verified->local_realm));
    }
    return Step{std::move(verified->token), verified->is_last};
}

}  // namespace sealane::broker
