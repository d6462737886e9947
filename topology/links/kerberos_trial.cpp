#include "topology/links/kerberos_trial.hpp"

#include "common/client/connection.hpp"
#include "common/kafka/messages/sasl.hpp"
#include "common/runtime/at_once.hpp"
#include "common/runtime/kerberos.hpp"

#include <algorithm>

namespace sealane::topology {
namespace {

using runtime::Task;

// It stops after the first token, so the operator need not be a user of the listener.
Task<bool> refuses_ticket(client::Connection& connection, std::string token, Instant deadline) {
    kafka::SaslHandshakeRequest handshake;
    handshake.mechanism = name_of(identity::SaslMechanism::kGssapi);
    const auto offered = co_await connection.send(std::move(handshake), deadline);
    if (!offered || offered->error_code != ErrorCode::kNone) co_return false;
    kafka::SaslAuthenticateRequest request;
    request.auth_bytes = BufferSlice::copy_of(token);
    const auto response = co_await connection.send(std::move(request), deadline);
    // A standby closes the connection instead, so that clients go on to the primary.
    if (!response) co_return response.error().code() == ErrorCode::kConnectionReset;
    co_return response->error_code == ErrorCode::kSaslAuthenticationFailed;
}

}  // namespace

Task<std::vector<std::string>> brokers_refusing_tickets(
    runtime::World& world, client::ClientOptions options, Instant deadline
) {
    std::vector<std::string> refusing;
    const auto kerberos = runtime::kerberos_of(world);
    if (!kerberos) co_return refusing;
    runtime::TaskGroup tasks(world);
    const auto try_broker = [&](runtime::Endpoint broker) -> Task<void> {
        const auto login =
            (*kerberos)->initiate({"", "", std::string(identity::kKerberosService), broker.host});
        const auto ticket = co_await login->step("", deadline);
        if (!ticket) co_return;
        client::ConnectionSetup setup{world, tasks, broker, options.tls, {}};
        if (options.address_map.contains(broker)) setup.broker = options.address_map.at(broker);
        setup.options.client_id = options.client_id;
        setup.options.server_name = broker.host;
        const auto connection = co_await client::Connection::open(std::move(setup), deadline);
        if (!connection) co_return;
        if (co_await refuses_ticket(**connection, ticket->token, deadline))
            refusing.push_back(broker.to_string());
        (*connection)->close();
    };
    co_await runtime::for_each_at_once<runtime::Endpoint>(world, options.bootstrap, try_broker);
    co_await tasks.stop_and_join();
    std::ranges::sort(refusing);
    co_return refusing;
}

}  // namespace sealane::topology
