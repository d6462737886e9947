#include "topology/deploy/isolation/isolation_check.hpp"

#include "common/client/connection.hpp"
#include "common/kafka/messages/metadata.hpp"
#include "common/kafka/messages/sasl.hpp"
#include "common/link/port_probe.hpp"
#include "common/runtime/at_once.hpp"
#include "common/runtime/peer_checks.hpp"
#include "topology/base/response_timeout.hpp"

#include <algorithm>
#include <numeric>

namespace sealane::topology {
namespace {

using runtime::Task;

constexpr ResponseTimeout kIsolationAttemptTime{5s};

struct TrialOutcome {
    IsolationResult result;
    std::string detail;
};

TrialOutcome outcome_of_failure(const Error& error) {
    if (runtime::is_refusal_by_peer(error)) return {IsolationResult::kRefused, error.detail()};
    switch (error.code()) {
        case ErrorCode::kConnectionRefused:
        case ErrorCode::kUnknownHost:
        case ErrorCode::kDeadlineExceeded:
        case ErrorCode::kNetworkException:
            return {IsolationResult::kUnreachable, error.detail()};
        case ErrorCode::kBadConfig:  // these three are about files on this machine
        case ErrorCode::kNotFound:
        case ErrorCode::kPermissionDenied:
            return {IsolationResult::kNotTried, error.detail()};
        default:
            return {IsolationResult::kUnknown, error.detail()};
    }
}

// It trusts the target's CA, so that it is the target that judges.
runtime::TlsIdentity trial_identity(const TrialTarget& target, const TrialCredential& credential) {
    return {target.domain, target.ca_file, credential.certificate, credential.key};
}

template <class Request>
Task<Result<typename Request::Response>> ask_listener_once(
    runtime::World& world,
    const TrialTarget& target,
    const TrialCredential& credential,
    Request request,
    Instant deadline
) {
    runtime::TaskGroup tasks(world);
    client::ConnectionSetup setup{world, tasks, target.address, std::nullopt, {}};
    if (target.kind == TrialTarget::Kind::kTlsListener)
        setup.tls = trial_identity(target, credential);
    setup.options.client_id = "sealane-domain-check";
    setup.options.server_name = target.server_name;
    const auto connection = co_await client::Connection::open(std::move(setup), deadline);
    Result<typename Request::Response> answer;
    if (connection) {
        answer = co_await (*connection)->send(std::move(request), deadline);
        (*connection)->close();
    } else {
        answer = fail(connection.error());
    }
    co_await tasks.stop_and_join();
    co_return answer;
}

Task<TrialOutcome> try_at_listener(
    runtime::World& world,
    const TrialTarget& target,
    const TrialCredential& credential,
    Instant deadline
) {
    const auto served =
        co_await ask_listener_once(world, target, credential, kafka::MetadataRequest{}, deadline);
    if (served)
        co_return TrialOutcome{
            IsolationResult::kAccepted,
            target.kind == TrialTarget::Kind::kPlainListener
                ? "a plaintext listener serves every client that reaches it"
                : "the listener served a Metadata request"
        };
    const TrialOutcome failed = outcome_of_failure(served.error());
    if (failed.result != IsolationResult::kUnknown) co_return failed;
    // A listener with SASL just closes the connection. Others answer ILLEGAL_SASL_STATE to this.
    kafka::SaslHandshakeRequest handshake;
    handshake.mechanism = "PLAIN";
    const auto sasl =
        co_await ask_listener_once(world, target, credential, std::move(handshake), deadline);
    if (sasl && (sasl->error_code == ErrorCode::kNone ||
                 sasl->error_code == ErrorCode::kUnsupportedSaslMechanism))
        co_return TrialOutcome{IsolationResult::kRefused, "the listener requires a SASL login"};
    co_return failed;
}

Task<TrialOutcome> try_at_link_port(
    runtime::World& world,
    const TrialTarget& target,
    const TrialCredential& credential,
    Instant deadline
) {
    const auto stream = co_await runtime::peer_checks_of(world).connect_expecting(
        target.address, trial_identity(target, credential), target.server_name, deadline
    );
    if (!stream) co_return outcome_of_failure(stream.error());
    const auto links = co_await client::probe_link_port(**stream, deadline);
    (*stream)->close();
    if (!links && links.error().code() == ErrorCode::kEndOfStream)
        co_return TrialOutcome{
            IsolationResult::kUnknown,
            "the mirror closed the connection without an answer, as older versions do"
        };
    if (!links) co_return outcome_of_failure(links.error());
    if (links->empty())
        co_return TrialOutcome{IsolationResult::kRefused, "no link admits this certificate"};
    std::string names;
    for (const std::string& link : *links) names += (names.empty() ? "admitted to " : ", ") + link;
    const bool are_its_own = std::ranges::includes(credential.own_links, *links);
    co_return TrialOutcome{
        are_its_own ? IsolationResult::kAllowed : IsolationResult::kAccepted, names
    };
}

Task<std::vector<IsolationAttempt>> try_at_target(
    const OperationContext& context, const TrialTarget& target, Instant deadline
) {
    std::vector<IsolationAttempt> attempts;
    std::optional<TrialOutcome> unreachable;  // the other credentials need not wait for it again
    for (const TrialCredential& credential : target.credentials) {
        const Instant now = context.world.now();
        TrialOutcome outcome{
            IsolationResult::kNotTried,
            target.obstacle.empty() ? credential.obstacle : target.obstacle
        };
        if (outcome.detail.empty() && unreachable) {
            outcome = *unreachable;
        } else if (outcome.detail.empty() && (now >= deadline || context.interrupted())) {
            outcome.detail = "no time was left";
        } else if (outcome.detail.empty()) {
            const auto attempt =
                target.kind == TrialTarget::Kind::kLinkPort ? try_at_link_port : try_at_listener;
            outcome = co_await attempt(
                context.world, target, credential, std::min(deadline, now + kIsolationAttemptTime)
            );
        }
        if (outcome.result == IsolationResult::kUnreachable && target.is_behind_nat &&
            target.kind == TrialTarget::Kind::kTlsListener &&
            std::ranges::all_of(attempts, [](const auto& one) {
                return one.result == IsolationResult::kNotTried;
            }))
            co_return std::vector<IsolationAttempt>{
                {"",
                 "all",
                 target.domain,
                 target.name,
                 target.address.to_string(),
                 IsolationResult::kBehindNat,
                 "no connection from here reaches it; to try its listener, run the check at the "
                 "site"}
            };
        if (outcome.result == IsolationResult::kUnreachable) unreachable = outcome;
        attempts.push_back(
            {credential.domain,
             credential.name,
             target.domain,
             target.name,
             target.address.port == 0 ? "" : target.address.to_string(),
             outcome.result,
             std::move(outcome.detail)}
        );
    }
    co_return attempts;
}

}  // namespace

Task<std::vector<IsolationAttempt>> check_isolation(
    OperationContext context, std::vector<TrialTarget> targets, Instant deadline
) {
    std::vector<std::size_t> indexes(targets.size());
    std::iota(indexes.begin(), indexes.end(), 0);
    std::vector<std::vector<IsolationAttempt>> by_target(targets.size());
    co_await runtime::for_each_at_once<std::size_t>(
        context.world,
        std::move(indexes),
        [&](std::size_t index) -> Task<void> {
            by_target[index] = co_await try_at_target(context, targets[index], deadline);
        }
    );
    std::vector<IsolationAttempt> attempts;
    for (auto& some : by_target) std::ranges::move(some, std::back_inserter(attempts));
    co_return attempts;
}

}  // namespace sealane::topology
