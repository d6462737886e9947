#include "topology/links/pair_risks.hpp"

#include "common/client/handshake.hpp"
#include "common/identity/file_stamp.hpp"
#include "common/runtime/at_once.hpp"
#include "topology/base/response_timeout.hpp"
#include "topology/base/suggested_command.hpp"
#include "topology/links/kerberos_trial.hpp"
#include "topology/links/pair_access.hpp"

namespace sealane::topology {

using runtime::Task;

Task<std::string> pair_listener_problem(
    ClusterPool& pool, const Pair& pair, std::size_t side, Instant deadline
) {
    const client::ClientOptions options = pair_client_options(pool.topology(), pair, {}, side);
    if (pair.sasl && pair.sasl->keytab) {
        const auto refusing = co_await brokers_refusing_tickets(
            pool.world(), options, std::min(deadline, pool.world().now() + ResponseTimeout(2s))
        );
        if (!refusing.empty())
            co_return "the pair listener of " + pair.member(side).value + " at " +
                refusing.front() +
                " refuses Kerberos tickets; if that remains after kinit, put the host's current "
                "key into its keytab, and run: " +
                SuggestedCommand{"topology apply"}.text();
    }
    if (!options.tls) co_return "";
    const runtime::TlsIdentity& tls = *options.tls;
    for (const std::string& file : {tls.ca_file, tls.certificate_file, tls.key_file})
        if (!file.empty() && identity::stamp_of(file).size < 0) co_return "";
    deadline = std::min(deadline, pool.world().now() + ResponseTimeout(1s));
    std::string refusal;
    const auto try_broker = [&](runtime::Endpoint broker) -> Task<void> {
        const Status done =
            co_await client::try_handshake(pool.world(), options, std::move(broker), deadline);
        if (!done && done.error().code() == ErrorCode::kTlsFailed) refusal = done.error().detail();
    };
    co_await runtime::for_each_at_once<runtime::Endpoint>(
        pool.world(), options.bootstrap, try_broker
    );
    if (refusal.empty()) co_return "";
    co_return "a client cannot connect to the pair listener of " + pair.member(side).value + ": " +
        refusal + "; renew the certificates with sealane domain issue " + tls.domain +
        ", and run: " + SuggestedCommand{"topology apply"}.text();
}

}  // namespace sealane::topology
