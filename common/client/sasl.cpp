#include "common/client/sasl.hpp"

#include "common/base/text.hpp"
#include "common/client/connection.hpp"
#include "common/identity/sasl_cleartext.hpp"
#include "common/identity/sasl_exchange.hpp"
#include "common/identity/secret_text.hpp"
#include "common/kafka/messages/sasl.hpp"
#include "common/runtime/kerberos.hpp"

namespace sealane::client {
namespace {

using identity::ScramMechanism;
using runtime::Task;

Error refused_login(const Connection& connection, ErrorCode code, std::string_view said) {
    return Error(code, concat("SASL at ", connection.broker().to_string(), ": ", said));
}

Task<Result<kafka::SaslAuthenticateResponse>> send_token(
    std::shared_ptr<Connection> connection, std::string token, Instant deadline
) {
    kafka::SaslAuthenticateRequest request;
    request.auth_bytes = BufferSlice::copy_of(token);
    SEALANE_CO_TRY(auto answer, co_await connection->send(std::move(request), deadline));
    if (answer.error_code != ErrorCode::kNone) {
        co_return fail(refused_login(
            *connection, answer.error_code, answer.error_message.value_or("no reason given")
        ));
    }
    co_return answer;
}

Task<Result<Duration>> by_scram(
    std::shared_ptr<Connection> connection, identity::ScramClient side, Instant deadline
) {
    SEALANE_CO_TRY(const auto first, co_await send_token(connection, side.first(), deadline));
    SEALANE_CO_TRY(std::string proof, side.final(first.auth_bytes.text()));
    SEALANE_CO_TRY(const auto last, co_await send_token(connection, std::move(proof), deadline));
    SEALANE_CO_CHECK(side.verify(last.auth_bytes.text()));
    co_return std::chrono::milliseconds(last.session_lifetime_ms);
}

Task<Result<Duration>> by_one_token(
    std::shared_ptr<Connection> connection, std::string token, Instant deadline
) {
    SEALANE_CO_TRY(const auto answer, co_await send_token(connection, std::move(token), deadline));
    // OAUTHBEARER says in a challenge what is wrong with a token.
    if (!answer.auth_bytes.empty()) {
        co_return fail(refused_login(
            *connection,
            ErrorCode::kSaslAuthenticationFailed,
            answer.auth_bytes.text().substr(0, 256)
        ));
    }
    co_return std::chrono::milliseconds(answer.session_lifetime_ms);
}

Task<Result<Duration>> by_kerberos(
    runtime::World& world,
    std::shared_ptr<Connection> connection,
    SaslOptions options,
    Instant deadline
) {
    if (options.kerberos_host.empty()) options.kerberos_host = connection->broker().host;
    SEALANE_CO_TRY(runtime::Kerberos* const kerberos, runtime::kerberos_of(world));
    const auto login = kerberos->initiate(
        {options.user, options.secret_file, options.kerberos_service, options.kerberos_host}
    );
    const std::string doing =
        concat("Kerberos login to ", options.kerberos_service, "/", options.kerberos_host);
    std::string challenge;
    while (true) {
        // The step gives up before its caller does, which would take the broker for unreachable.
        auto step = co_await login->step(challenge, world.now() + (deadline - world.now()) / 4 * 3);
        if (!step) co_return fail(step.error().in(doing));
        const auto answer = co_await send_token(connection, std::move(step->token), deadline);
        if (!answer) {
            login->on_refused();
            const Error& error = answer.error();
            if (error.code() != ErrorCode::kSaslAuthenticationFailed || step->is_last)
                co_return fail(error);
            co_return fail(
                error.code(),
                error.detail() + "; the broker's keytab may lack the ticket's key, so " +
                    (options.secret_file.empty() ? "run kinit, or " : "") + "see the broker's log"
            );
        }
        if (step->is_last) co_return std::chrono::milliseconds(answer->session_lifetime_ms);
        challenge = answer->auth_bytes.text();
    }
}

}  // namespace

Result<std::string> read_secret(const std::string& file, const std::string& secret) {
    if (!secret.empty()) return secret;
    return identity::read_secret_text(file);
}

Task<Result<Duration>> authenticate(
    runtime::World& world,
    std::shared_ptr<Connection> connection,
    SaslOptions options,
    bool tls,
    std::string nonce,
    Instant deadline
) {
    if (identity::sends_cleartext_secret(options.mechanism) && !tls && !options.allows_cleartext) {
        co_return fail(
            ErrorCode::kBadConfig,
            concat("SASL ", name_of(options.mechanism), " sends the secret itself: it needs TLS")
        );
    }
    std::string secret;
    if (options.tokens) {
        SEALANE_CO_TRY(secret, co_await options.tokens->token(world));
    } else if (options.mechanism != SaslMechanism::kGssapi || !options.secret_file.empty()) {
        SEALANE_CO_TRY(secret, read_secret(options.secret_file, options.secret));
    }
    kafka::SaslHandshakeRequest handshake;
    handshake.mechanism = name_of(options.mechanism);
    SEALANE_CO_TRY(const auto offered, co_await connection->send(std::move(handshake), deadline));
    if (offered.error_code != ErrorCode::kNone) {
        std::string list;
        for (const std::string& one : offered.mechanisms) list += " " + one;
        co_return fail(refused_login(
            *connection,
            offered.error_code,
            concat(name_of(options.mechanism), " is not offered; offered are:", list)
        ));
    }
    switch (options.mechanism) {
        case SaslMechanism::kPlain: {
            const std::string zero(1, '\0');
            co_return co_await by_one_token(
                connection, zero + options.user + zero + secret, deadline
            );
        }
        case SaslMechanism::kOauthBearer: {
            auto lifetime = co_await by_one_token(
                connection, identity::oauth_message(secret, options.extensions), deadline
            );
            if (!lifetime && options.tokens &&
                lifetime.error().code() == ErrorCode::kSaslAuthenticationFailed)
                options.tokens->on_refused();
            co_return lifetime;
        }
        case SaslMechanism::kGssapi:
            co_return co_await by_kerberos(world, connection, options, deadline);
        case SaslMechanism::kScramSha256:
        case SaslMechanism::kScramSha512:
            break;
    }
    const auto kind = options.mechanism == SaslMechanism::kScramSha256 ? ScramMechanism::kSha256
                                                                       : ScramMechanism::kSha512;
    co_return co_await by_scram(
        connection,
        identity::ScramClient(kind, options.user, std::move(secret), std::move(nonce)),
        deadline
    );
}

}  // namespace sealane::client
